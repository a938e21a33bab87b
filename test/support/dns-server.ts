import { createSocket, type RemoteInfo } from "node:dgram";
import { once } from "node:events";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { isIPv4 } from "node:net";
import { join } from "node:path";
import { onTestFinished } from "vitest";
import { mountForTest } from "./private-system.ts";
import { createTestFolder } from "./test-folder.ts";

/** As in Kubernetes, a name is only found by appending a search domain. */
const DOMAIN = "cluster.test";
const HEADER_BYTES = 12;
const TYPE = { A: 1, AAAA: 28 } as const;
const RESPONSE_CODE = { found: 0, failing: 2, missing: 3 } as const;

const SYSTEM_FILES = {
  hosts: "127.0.0.1 localhost listed.test\n",
  "nsswitch.conf": "hosts: files dns\n",
  // With these settings, the lookup of a silent name outlasts every wait of a test.
  "resolv.conf": `${"nameserver 127.0.0.1\n".repeat(3)}search ${DOMAIN}\noptions ndots:5 timeout:30 attempts:5\n`,
};

/** The addresses of a name, of which `::1` is the only one for IPv6, or how it fails. */
export type DnsRecord = readonly string[] | "missing" | "failing" | "silent";

export interface DnsServer {
  /** Changes a name, and responds to the queries that were held while it was silent. */
  set(name: string, record: DnsRecord): void;
}

/** Starts the DNS server that the system's resolver asks until the test has finished. */
export async function startDnsServer(): Promise<DnsServer> {
  const folder = await createTestFolder("dns-");
  for (const [name, content] of Object.entries(SYSTEM_FILES)) {
    await writeFile(join(folder, name), content);
    mountForTest(["--bind", join(folder, name)], `/etc/${name}`);
  }
  if (existsSync("/run/nscd")) {
    // The machine's name cache would ask its real DNS server.
    mountForTest(["-t", "tmpfs", "none"], "/run/nscd");
  }
  const records = new Map<string, DnsRecord>();
  const held: (() => void)[] = [];
  const respond = (query: Buffer, from: RemoteInfo): void => {
    const { name, question } = readQuestion(query);
    const record = records.get(name) ?? "missing";
    if (record === "silent") {
      held.push(() => respond(query, from));
    } else {
      socket.send(responseTo(query.subarray(0, 2), question, record), from.port, from.address);
    }
  };
  const socket = createSocket("udp4", respond).bind(53, "127.0.0.1");
  await once(socket, "listening");
  onTestFinished(() => socket[Symbol.asyncDispose]());
  return {
    set: (name, record) => {
      records.set(`${name}.${DOMAIN}`, record);
      for (const retry of held.splice(0)) {
        retry();
      }
    },
  };
}

function readQuestion(query: Buffer): { readonly name: string; readonly question: Buffer } {
  const labels: string[] = [];
  let at = HEADER_BYTES;
  for (let length = query.readUInt8(at); length > 0; length = query.readUInt8(at)) {
    labels.push(query.toString("latin1", at + 1, at + 1 + length));
    at += 1 + length;
  }
  return { name: labels.join(".").toLowerCase(), question: query.subarray(HEADER_BYTES, at + 5) };
}

/** Encodes a response as in RFC 1035, section 4.1. Its records may not be cached. */
function responseTo(id: Buffer, question: Buffer, record: Exclude<DnsRecord, "silent">): Buffer {
  const type = question.readUInt16BE(question.length - 4);
  const code = RESPONSE_CODE[typeof record === "string" ? record : "found"];
  const answers = (typeof record === "string" ? [] : record)
    .filter((ip) => type === (isIPv4(ip) ? TYPE.A : TYPE.AAAA))
    .map((ip) => (isIPv4(ip) ? ip.split(".").map(Number) : [...Buffer.alloc(15), 1]))
    .map((bytes) => [0xc0, HEADER_BYTES, 0, type, 0, 1, 0, 0, 0, 0, 0, bytes.length, ...bytes]);
  const counts = [0, 1, 0, answers.length, 0, 0, 0, 0];
  return Buffer.from([...id, 0x85, 0x80 | code, ...counts, ...question, ...answers.flat()]);
}
