import { readdirSync, readFileSync } from "node:fs";
import { expect, it } from "vitest";

/** The modules that serve clients. */
const FOLDERS = ["api", "grpc", "tls", "process"];
/** The signs of a shared budget: a refusal for lack of capacity, or a list of waiting work. */
const BUDGET =
  /new RpcError\(\s*RPC_CODE\.RESOURCE_EXHAUSTED|#(?:waiters|waiting|line)\b|\bmaxConnections\b/;
const MECHANISM = /from "[./]+\/fairness\/fair-(?:budget|queue)\.ts"/;

/** The files that limit or queue something without the mechanism, each with its reason. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "api/admin/hash-state.ts": "Only the cluster itself may call it.",
  "api/gateway/request-body.ts": "It limits the size of one request.",
  "api/lease/grant-lease.ts": "Leases are replicated state, of which a tenant gets a fixed share.",
  "api/lease/lease-times.ts": "All waiting renewals go to the leader in one batch.",
  "api/maintenance/serial-reads.ts": "Only root may hash the store.",
  "api/maintenance/snapshot-readers.ts": "Only root may read snapshots.",
  "api/tenants/call-limit.ts": "Each user has its own.",
  "api/usage/activity.ts": "Only the cluster itself may call it.",
  "api/watch/watch-stream.ts": "Each stream has its own.",
  "grpc/grpc-wire.ts": "It limits the size of one request.",
  "grpc/inflate-queue.ts": "A request is decompressed before its user is known.",
  "tls/entrance.ts": "A TLS handshake comes before its user is known.",
};

function bypasses(source: string): boolean {
  return BUDGET.test(source) && !MECHANISM.test(source);
}

it("has no shared budget that bypasses the fair mechanism", () => {
  const found = FOLDERS.flatMap((folder) =>
    readdirSync(`src/${folder}`, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts"))
      .map((file) => `${folder}/${file}`),
  ).filter((file) => bypasses(readFileSync(`src/${file}`, "utf8")));

  expect(found.toSorted()).toEqual(Object.keys(EXCEPTIONS));
});

it("recognizes a budget that is served in order of arrival", () => {
  const gate = "class Gate { readonly #waiters: (() => void)[] = []; }";

  expect(bypasses(gate)).toBe(true);
  expect(bypasses(`import { FairQueue } from "../fairness/fair-queue.ts";\n${gate}`)).toBe(false);
});
