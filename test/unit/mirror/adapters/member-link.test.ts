import { status } from "@grpc/grpc-js";
import { expect, it, onTestFinished } from "vitest";
import { KV } from "../../../../src/gen/methods.ts";
import { failureText } from "../../../../src/cli/raftctl/connect/failure-texts.ts";
import { MemberLink } from "../../../../src/mirror/adapters/member-link.ts";
import { serve } from "../../../support/fake-kv-server.ts";

/** Returns a link that has connected with the token "old", which the member then refuses. */
async function start(code: status) {
  const tokens = { stored: "old", accepted: "old", received: [] as string[] };
  const endpoint = await serve({
    Put: ({ metadata }, done) => {
      const token = String(metadata.get("authorization")[0]).replace("Bearer ", "");
      tokens.received.push(token);
      done(token === tokens.accepted ? null : { code }, {});
    },
  });
  const ending = new AbortController();
  onTestFinished(() => ending.abort());
  const { signal } = ending;
  const options = async () => ({
    endpoints: [endpoint],
    token: tokens.stored,
    timeoutMs: 600_000,
    signal,
  });
  const side = { tenant: "", options, describe: failureText, firstEndpoint: 0 };
  const link = new MemberLink({ name: "Target", ...side }, signal);
  const write = () => link.once(({ root }) => root.call(KV.Put, {}));
  await write();
  tokens.accepted = "new";
  tokens.received = [];
  return { tokens, write };
}

it("switches to a rotated admin token without reporting a problem", async () => {
  const { tokens, write } = await start(status.UNAUTHENTICATED);
  tokens.stored = "new";

  await write();

  expect(tokens.received).toEqual(["old", "new"]);
});

it("reports the refusal if its Secret still has the old token", async () => {
  const { tokens, write } = await start(status.UNAUTHENTICATED);

  await expect(write()).rejects.toMatchObject({ reason: "TargetRefused" });
  expect(tokens.received).toEqual(["old", "old"]);
});

it("does not repeat a write that may have taken effect", async () => {
  const { tokens, write } = await start(status.UNAVAILABLE);

  await expect(write()).rejects.toMatchObject({ reason: "TargetUnreachable" });
  expect(tokens.received).toEqual(["old"]);
});
