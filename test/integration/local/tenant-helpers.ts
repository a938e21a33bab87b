import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { pipeline } from "node:stream";
import { expect, onTestFinished } from "vitest";
import { etcdserverpb as pb } from "../../../src/gen/proto.js";
import { type Finished, RaftctlProcess } from "../../support/raftctl-process.ts";
import { textOf, type UserClient } from "../../support/user-client.ts";
import type { SharedNode } from "../tenants/shared-node.ts";

export async function done(finished: Promise<Finished>): Promise<string> {
  const { code, stdout, stderr } = await finished;
  expect(code, stderr).toBe(0);
  return stdout;
}

export async function leasedKeys(client: UserClient, ID: number): Promise<readonly string[]> {
  const codecs = [pb.LeaseTimeToLiveRequest, pb.LeaseTimeToLiveResponse] as const;
  const answer = await client.call("etcdserverpb.Lease/LeaseTimeToLive", codecs, {
    ID,
    keys: true,
  });
  expect(answer.grantedTTL).toBe(3600);
  return answer.keys.map(textOf);
}

/** Returns an address that leads to the member, until it has sent or got so many bytes. */
export async function droppingAfter(
  bytes: number,
  endpoint: string,
  counter: "bytesRead" | "bytesWritten" = "bytesRead",
): Promise<string> {
  const server = createServer((client) => {
    const member = connect(Number(endpoint.split(":")[1]), "127.0.0.1");
    for (const socket of [member, client]) {
      socket.on("data", () => member[counter] > bytes && client.destroy());
    }
    // Both sockets end with an error, which is the purpose of this proxy.
    pipeline(client, member, client, () => member.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** Returns an address that leads to the member, and holds a client's bytes back for `action`. */
export async function pausingAfter(
  bytes: number,
  endpoint: string,
  action: () => Promise<unknown>,
): Promise<string> {
  async function* gate(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer, void, void> {
    let sent = 0;
    for await (const chunk of chunks) {
      if (sent < bytes && sent + chunk.length >= bytes) {
        await action();
      }
      sent += chunk.length;
      yield chunk;
    }
  }
  const server = createServer((client) => {
    const member = connect(Number(endpoint.split(":")[1]), "127.0.0.1");
    pipeline(client, gate, member, client, () => member.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** The program, with the cluster's token. */
export async function asRoot({ node }: SharedNode): Promise<{
  readonly raftctl: RaftctlProcess;
  readonly environment: Readonly<Record<string, string>>;
  readonly run: (...args: readonly string[]) => Promise<Finished>;
}> {
  const raftctl = await RaftctlProcess.create();
  const tokenFile = join(raftctl.root, "token");
  await writeFile(tokenFile, node.token);
  const environment = {
    RAFT_ADMIN_TOKEN_FILE: tokenFile,
    ETCDCTL_ENDPOINTS: node.addresses.client,
    TMPDIR: raftctl.root,
  };
  const run = (...args: readonly string[]): Promise<Finished> =>
    raftctl.start([...args, "--timeout=600"], environment).finished;
  return { raftctl, environment, run };
}
