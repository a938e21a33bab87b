import { describe, expect, it } from "vitest";
import { MemberAuth, needOf } from "../../../../src/api/auth/member-auth.ts";
import { CLIENT, MAINTENANCE } from "../../../../src/gen/methods.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";

function create(mode: "Allow" | "Require") {
  const time = { nowMs: 1_000_000_000 };
  const auth = new MemberAuth({
    setting: { mode, set: async () => undefined },
    adminToken: { accepts: () => false },
    wallMs: () => time.nowMs,
  });
  return { auth, time };
}

function callOf(name: string | null, peer = "10.0.0.1:5000") {
  const identity = name === null ? null : ({ kind: "client", name, notBeforeSeconds: 0 } as const);
  return { header: () => null, identity, peer };
}

describe("a member with a custom state machine", () => {
  it.each(["Allow", "Require"] as const)("gives snapshots only to root in the mode %s", (mode) => {
    const { auth } = create(mode);
    const need = needOf(MAINTENANCE.name, MAINTENANCE.Snapshot.name);
    const codes = [null, "", "broker", "root"].map(
      (name) => auth.admit(callOf(name), "Snapshot", need).refusal?.code,
    );
    const { UNAUTHENTICATED, PERMISSION_DENIED } = RPC_CODE;
    expect(codes).toEqual([UNAUTHENTICATED, UNAUTHENTICATED, PERMISSION_DENIED, undefined]);
  });

  it("remembers the latest 16 anonymous hosts for an hour", () => {
    const { auth, time } = create("Allow");
    const hosts = Array.from({ length: 20 }, (_, at) => `10.0.0.${at}`);
    for (const host of hosts) {
      auth.admit(callOf(null, `${host}:5000`), "Query", needOf(CLIENT.name, CLIENT.Query.name));
    }
    expect(auth.status().anonymousHosts).toEqual(hosts.slice(4));
    time.nowMs += 3_600_000;
    expect(auth.status().anonymousHosts).toEqual([]);
  });
});
