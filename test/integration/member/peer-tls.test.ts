import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { type Member, type MemberOptions, startMember } from "../../../src/index.ts";
import { PLAINTEXT_WARNING } from "../../../src/tls/policy.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import {
  hasReleasedHistory,
  releasedBuild,
  SUPPORTED_RELEASE,
} from "../../suites/roll/released-build.ts";
import { eventually } from "../../support/eventually.ts";
import { freePort } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { note } from "../../support/note.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { PATIENT_CALL, propose } from "./patient-calls.ts";

const TOKEN = "a-token-of-enough-letters";
const COMMAND = "a confidential value";
const RELEASED_PROGRAM = `
  const { startMember } = await import(process.argv[1]);
  const stateMachine = { apply: () => 1, query: () => 1 };
  await startMember({ ...JSON.parse(process.argv[2]), stateMachine });`;

/** Prepares four members behind recording proxies, each with a certificate for its own host. */
async function prepare() {
  const folder = await createTestFolder("member-tls-");
  const authority = await TestCa.create("members");
  await writeFile(join(folder, "token"), TOKEN);
  const hosts = [1, 2, 3, 4].map((last) => `127.0.0.${last}`);
  const issue = async (at: number, ips = hosts.slice(at, at + 1)): Promise<void> => {
    const pair = await authority.issue({ ips });
    await writeCertificates(join(folder, `tls-${at}`), { pair, trusted: [authority] });
  };
  let traffic = "";
  const addresses: string[] = [];
  const ports: number[] = [];
  for (const [at, host] of hosts.entries()) {
    const port = await freePort();
    const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }), { host });
    onTestFinished(() => proxy.close());
    proxy.tamper((bytes) => {
      traffic += bytes.toString("latin1");
      return bytes;
    }, "forward");
    addresses.push(`${host}:${proxy.port}`);
    ports.push(port);
    await issue(at);
  }
  const error = vi.fn<(message: string) => void>();
  const optionsOf = (at: number, peers: readonly number[], mode?: string) => ({
    folder: join(folder, `data-${at}`),
    address: addresses[at] ?? "",
    peers: addresses.filter((_address, index) => peers.includes(index)),
    nodeOptions: {
      "admin-token-file": join(folder, "token"),
      "tls-dir": join(folder, `tls-${at}`),
      "listen-peer": `127.0.0.1:${ports[at]}`,
      "shutdown-grace-ms": "200",
      ...(mode === undefined ? {} : { "peer-tls": mode }),
    },
  });
  return {
    hosts,
    issue,
    error,
    optionsOf,
    start: (...args: Parameters<typeof optionsOf>) =>
      startWith({ ...optionsOf(...args), logger: { ...SILENT_LOGGER, error } }),
    /** Returns the secrets that were readable since the last call. */
    takeReadable: (): readonly string[] => {
      const readable = [TOKEN, COMMAND].filter((secret) => traffic.includes(secret));
      traffic = "";
      return readable;
    },
  };
}

async function startWith(options: Omit<MemberOptions, "stateMachine">): Promise<Member> {
  const member = await startMember({
    ...options,
    stateMachine: { apply: () => 1, query: () => 1 },
  });
  onTestFinished(() => member.close());
  return member;
}

async function writeThrough(...members: readonly Member[]): Promise<void> {
  for (const member of members) {
    // A new member must get its snapshot first, which would hide the outcome of a proposal.
    await member.query(null, PATIENT_CALL);
    expect(await propose(member, COMMAND)).toBe(1);
  }
}

it("encrypts a new cluster, a member that joins through a follower, and a restart", async () => {
  const { start, takeReadable, error } = await prepare();
  const members = await Promise.all([0, 1, 2].map((at) => start(at, [0, 1, 2])));
  await writeThrough(...members);
  const follower = members.findIndex(({ node }) => node.status().role === "follower");
  const joiner = await start(3, [follower]);
  await writeThrough(joiner);
  await joiner.close();
  await writeThrough(await start(3, [follower]));

  expect(takeReadable()).toEqual([]);
  expect(error).not.toHaveBeenCalledWith(PLAINTEXT_WARNING);
});

it("founds and joins a cluster that requires TLS", async () => {
  const { start, takeReadable, issue, hosts } = await prepare();
  await Promise.all([0, 1, 2].map((at) => issue(at, hosts)));
  await writeThrough(...(await Promise.all([0, 1].map((at) => start(at, [0, 1], "Require")))));
  await writeThrough(await start(2, [0], "Require"));

  expect(takeReadable()).toEqual([]);
});

it("waits for a wrong certificate to be corrected, instead of using plaintext", async () => {
  const { start, takeReadable, issue, error } = await prepare();
  await issue(1, ["127.0.0.9"]);
  const starting = Promise.all([0, 1].map((at) => start(at, [0, 1])));
  await eventually(() =>
    expect(error).toHaveBeenCalledWith(expect.stringMatching(/by TLS yet.*127\.0\.0\.9/)),
  );
  await issue(1);
  await writeThrough(...(await starting));

  expect(takeReadable()).toEqual([]);
  expect(error).not.toHaveBeenCalledWith(PLAINTEXT_WARNING);
});

it("joins a plaintext cluster whatever its certificates are, warns, and can switch", async () => {
  const { start, takeReadable, issue, error } = await prepare();
  await issue(0, ["127.0.0.9"]);
  await (await start(0, [], "Off")).close();
  const members = [await start(0, [1], "Off")];
  expect(error).not.toHaveBeenCalledWith(PLAINTEXT_WARNING);
  // The last member can reach its one peer by TLS, but not the leader.
  for (const at of [1, 2]) {
    members.push(await start(at, [at - 1]));
    await writeThrough(...members);
  }
  expect(takeReadable()).toEqual([TOKEN, COMMAND]);
  expect(error).toHaveBeenCalledWith(PLAINTEXT_WARNING);

  await issue(0);
  for (const [at, member] of members.entries()) {
    await member.close();
    members[at] = await start(at, [0, 1], "Prefer");
  }
  takeReadable();
  await writeThrough(...members);
  expect(takeReadable()).toEqual([]);
});

it("warns a program without a logger whose existing cluster sends plaintext", async () => {
  const { start, optionsOf } = await prepare();
  await (await start(0, [], "Off")).close();
  const warned = vi.fn<(warning: Error) => void>();
  process.on("warning", warned);
  onTestFinished(() => void process.off("warning", warned));

  await startWith(optionsOf(0, []));

  await eventually(() =>
    expect(warned.mock.calls.map(([{ message }]) => message)).toContain(PLAINTEXT_WARNING),
  );
});

it("refuses TLS between members without a certificate folder", async () => {
  const nodeOptions = { "peer-tls": "Prefer" };
  await expect(
    startWith({ folder: "unused", address: "127.0.0.1:1", peers: [], nodeOptions }),
  ).rejects.toThrow("--peer-tls=Prefer needs a certificate");
});

fullOnly?.it.skipIf(!(await hasReleasedHistory()))(
  "founds and joins beside the supported release (needs the repository's history)",
  async () => {
    const library = join(await releasedBuild(SUPPORTED_RELEASE, note), "dist/index.js");
    const { start, optionsOf, error } = await prepare();
    const options = JSON.stringify(optionsOf(0, [0, 1]));
    const args = ["--eval", `(async () => {${RELEASED_PROGRAM}})()`, library, options];
    const released = spawn(process.execPath, args, { stdio: "inherit" });
    const exited = once(released, "exit");
    onTestFinished(async () => {
      released.kill("SIGKILL");
      await exited;
    });

    await writeThrough(await start(1, [0, 1]));
    await writeThrough(await start(2, [0]));

    expect(error).not.toHaveBeenCalledWith(PLAINTEXT_WARNING);
  },
);

it("warns if a member of an encrypted cluster restarts without its tls-dir", async () => {
  const { start, optionsOf, error } = await prepare();
  await (await start(0, [0])).close();
  const options = optionsOf(0, [0]);
  const { "tls-dir": _removed, ...nodeOptions } = options.nodeOptions;

  await startWith({ ...options, nodeOptions, logger: { ...SILENT_LOGGER, error } });

  expect(error).toHaveBeenCalledWith(expect.stringMatching(/cannot reach its peers.*peer-tls=Off/));
});
