import { describe, expect, it } from "vitest";
import { checkRawCommand } from "../../../../src/api/services/raw-command.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { LeaseTable } from "../../../../src/state-machine/kv/rows/leases.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";

const KEY = Buffer.from("k");
const PUT: KvCommand = {
  type: "put",
  key: KEY,
  value: KEY,
  lease: 0,
  prevKv: false,
  ignoreValue: false,
  ignoreLease: false,
};

function check(command: KvCommand, options: { readonly leases?: number } = {}): void {
  const table = new LeaseTable();
  const count = options.leases ?? 0;
  table.take({
    changes: Array.from({ length: count }, (_, at) => [at + 1, { number: at + 1, ttl: 5 }]),
    lastNumber: count,
  });
  checkRawCommand(encodeKvCommand(command), {
    machine: { leases: () => table },
    leases: { ttlMin: 2, leasesMax: 3 },
  });
}

describe("a command that a client has encoded itself", () => {
  it.each<KvCommand>([
    PUT,
    { type: "deleteRange", key: KEY, rangeEnd: KEY, prevKv: false },
    { type: "txn", compares: [], success: [PUT], failure: [] },
    { type: "compact", revision: 5 },
    { type: "leaseGrant", id: 7, ttl: 10 },
    { type: "leaseRevoke", id: 7 },
  ])("may be $type, as in etcd's API", (command) => {
    expect(() => check(command)).not.toThrow();
  });

  it.each<KvCommand>([
    { type: "sweep" },
    { type: "leaseExpire", term: 3, leases: [{ id: 7, number: 1 }] },
    { type: "leaseCheckpoint", term: 3, clockMs: 0, leases: [] },
    { type: "deleteLargeRange", key: KEY, rangeEnd: KEY, counted: { revision: 1, keys: 0 } },
  ])("may not be $type, which only members propose", (command) => {
    expect(() => check(command)).toThrow(
      expect.objectContaining({
        code: RPC_CODE.PERMISSION_DENIED,
        message: `only members may propose the command ${command.type}: use the etcd API`,
      }),
    );
  });

  it("may grant no more leases than etcd's API, nor longer ones", () => {
    const grant = { type: "leaseGrant", id: 7, ttl: 10 } as const;

    expect(() => check(grant, { leases: 2 })).not.toThrow();
    expect(() => check(grant, { leases: 3 })).toThrow(
      expect.objectContaining({ code: RPC_CODE.RESOURCE_EXHAUSTED }),
    );
    expect(() => check({ ...grant, ttl: 9_000_000_001 })).toThrow("too large lease TTL");
  });

  it("is left to the node if it is none", () => {
    const dependencies = {
      machine: { leases: () => new LeaseTable() },
      leases: { ttlMin: 2, leasesMax: 3 },
    };

    expect(() => checkRawCommand(Buffer.from("garbage"), dependencies)).not.toThrow();
  });
});
