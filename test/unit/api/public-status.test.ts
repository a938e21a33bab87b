import { expect, it } from "vitest";
import { publicStatus } from "../../../src/api/admin/public-status.ts";
import { raft } from "../../../src/gen/proto.js";

it("names no key, user or client, and keeps what a verdict needs", () => {
  const bytes = Buffer.from("secret");
  const shown = publicStatus({
    term: 3,
    closedAs: "fenced",
    metricsKey: "secret",
    notReadyReason: "the key secret is damaged",
    members: [{ nodeId: 2, address: "secret", pace: raft.v1.Pace.PACE_SILENT }],
    tls: { revokedNames: { names: [{ name: "secret" }] } },
    carriedAccess: { differences: ["the user secret is new"] },
    integrity: {
      damage: {
        kind: raft.v1.Damage.Kind.NO_GOOD_COPY,
        values: 1,
        description: "secret",
        keys: [{ key: bytes }],
      },
      lastComparison: {
        outcome: raft.v1.Comparison.Outcome.DIFFERENT,
        members: [{ nodeId: 1, hash: bytes, problem: "secret" }],
      },
    },
    machine: { indexes: [{ name: "byEmail", state: "failed", problem: "the row secret" }] },
  });

  expect(JSON.parse(JSON.stringify(shown))).toEqual({
    term: 3,
    closedAs: "fenced",
    members: [{ nodeId: 2, pace: 2 }],
    integrity: { damage: { kind: 2, values: 1 }, lastComparison: { outcome: 2 } },
    machine: { indexes: [{ name: "byEmail", state: "failed" }] },
  });
});
