import { randomInt } from "node:crypto";
import type { etcdserverpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { ServedNode } from "../served-node.ts";
import { type ProposalCall, proposeCommand } from "../propose-command.ts";
import type { ResponseHeaders } from "../response-header.ts";
import { type KeySpace, keySpaceOf } from "../tenants/key-space.ts";
import type { NodeLeases } from "./node-leases.ts";

/** As in etcd: about 285 years, in seconds. */
const TTL_MAX = 9_000_000_000;
/** Ids that this server chooses are safe integers, which every client can represent. */
const CHOSEN_ID_MAX: number = 2 ** 47;
/** Of all leases, so that one tenant cannot leave the others without any. */
const TENANT_SHARE = 0.1;

export interface LeaseGrant {
  /** 0: one is chosen. */
  readonly id: LeaseId;
  /** In seconds. */
  readonly ttl: number;
}

export interface LeaseGrantDependencies {
  readonly machine: Pick<KvStateMachine, "leases">;
  readonly leases: Pick<NodeLeases, "ttlMin" | "leasesMax">;
}

/** @throws RpcError if there is no such lease in etcd, or no memory for it. */
export function checkLeaseGrant(
  { ttl }: Pick<LeaseGrant, "ttl">,
  { machine, leases }: LeaseGrantDependencies,
): void {
  if (ttl > TTL_MAX) {
    throw new RpcError(RPC_CODE.OUT_OF_RANGE, "etcdserver: too large lease TTL");
  }
  // All members load all leases when they start.
  if (machine.leases().size >= leases.leasesMax) {
    throw new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `the memory of this node is enough for ${leases.leasesMax} leases, and that many exist: revoke some, let more keys share a lease, or give the nodes more memory`,
    );
  }
}

/**
 * Grants a lease, for a longer time if it would be too short. Its id is as the caller sees it.
 *
 * @throws RpcError if there is no such lease in etcd, or no memory for it; what `proposeCommand`
 * throws.
 */
export async function grantLease(
  { id: wanted, ttl }: LeaseGrant,
  call: ProposalCall,
  dependencies: LeaseGrantDependencies & {
    readonly node: Pick<ServedNode, "propose" | "position">;
    readonly headers: ResponseHeaders;
  },
): Promise<LeaseGrant & { readonly header: etcdserverpb.ResponseHeader.$Shape }> {
  const { machine, leases } = dependencies;
  const space = keySpaceOf(call);
  checkLeaseGrant({ ttl }, dependencies);
  if (space.kind === "tenant") {
    checkShare(space.tenant.secret, dependencies);
  }
  const id = wanted === 0 ? unusedId(machine.leases(), space) : wanted;
  const granted = { id, ttl: Math.max(ttl, leases.ttlMin) };
  const owned = space.kind === "tenant" ? { id: space.lease(id), owner: space.tenant.secret } : {};
  const command = { type: "leaseGrant", ...granted, ...owned } as const;
  const { header } = await proposeCommand(command, call, dependencies);
  return { ...granted, header };
}

function checkShare(owner: number, { machine, leases }: LeaseGrantDependencies): void {
  const max = Math.ceil(leases.leasesMax * TENANT_SHARE);
  if ((machine.leases().owned.get(owner)?.size ?? 0) >= max) {
    throw new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `a tenant may have ${max} leases, and this one has that many: revoke some, or let more keys share a lease`,
    );
  }
}

/** One that no lease has, as far as this node knows. */
function unusedId(table: ReturnType<KvStateMachine["leases"]>, space: KeySpace): LeaseId {
  for (;;) {
    const id = randomInt(1, CHOSEN_ID_MAX);
    if (table.get(space.lease(id)) === null) {
      return id;
    }
  }
}
