import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import {
  type Command,
  parseCommandLine,
} from "../../../../../src/cli/raftctl/shell/command-line.ts";
import type { CommandContext } from "../../../../../src/cli/raftctl/shell/context.ts";
import { callFailed } from "../../../../../src/etcd-client/call-failure.ts";
import type { KvClient } from "../../../../../src/etcd-client/kv-client.ts";
import { explainingSpace } from "../../../../../src/cli/raftctl/kv/kv-space.ts";

/** What a put with these options prints if the volume of member 3 is full. */
async function refusalOf(options: string): Promise<string> {
  const line = parseCommandLine(["kv", "put", "a", "1", ...options.split(" ")], {
    invocation: "raftctl",
    commands: COMMANDS,
  });
  if (line.kind !== "command") {
    throw new Error(`no command: ${options}`);
  }
  const cause = Object.assign(new Error("refused"), {
    code: 8,
    details: "etcdserver: mvcc: database space exceeded",
    metadata: new Metadata(),
  });
  const command: Command = line.command;
  const context = { command, invocation: "raftctl" } as CommandContext;
  const client = { shortMembers: async () => [3] } as unknown as KvClient;
  const refused = explainingSpace(context, { client, cluster: null }, async () => {
    throw callFailed({ method: "Put", writes: true, endpoint: "member", error: cause });
  });
  return await refused.then(
    () => "accepted",
    (error: unknown) => String(error),
  );
}

it.each([
  "--cluster demo --kubernetes",
  "--cluster demo --context production",
  "--endpoint 127.0.0.1:2379 --cacert ca.crt --cert tls.crt --key tls.key",
])(
  "a refusal for lack of space names the remedies for the same cluster, with %s",
  async (options) => {
    const message = await refusalOf(options);

    expect(message).toContain("the volume of member 3 is nearly full");
    expect(message).toContain(`raftctl kv compact ${options} removes old values`);
    expect(message).toContain(`raftctl kv del KEY ${options} deletes a key`);
  },
);
