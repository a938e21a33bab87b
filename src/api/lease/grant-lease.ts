import { randomInt } from "node:crypto";
import type { etcdserverpb } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { LOSS_MARK } from "../../model/after-loss.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import type { ServedNode } from "../served-node.ts";
import { type ProposalCall, proposeCommand } from "../propose-command.ts";
import type { ResponseHeaders } from "../response-header.ts";
import { type KeyTranslation, translationOf } from "../tenants/key-translation.ts";
import type { NodeLeases } from "./node-leases.ts";

/** The longest TTL of a lease in seconds. It is about 285 years, as in etcd. */
const TTL_MAX = 9_000_000_000;
/**
 * The upper bound of the lease ids that this server chooses. They are safe integers, so that every
 * client can represent them.
 */
const CHOSEN_ID_MAX: number = 2 ** 47;
/**
 * The fraction of the maximum number of leases that one tenant (a user confined to its own key
 * prefix) may have, so that it cannot use up the leases of the others.
 */
const TENANT_SHARE = 0.1;

/**
 * The grants that each member of this process has proposed and that are still pending, by the
 * secret of their tenant. The key null counts all. They count against the limits, which a burst of
 * grants would otherwise pass together.
 */
const GRANTING = new WeakMap<LeaseGrantDependencies["machine"], Map<number | null, number>>();

export interface LeaseGrant {
  /** The lease id. In a request, 0 lets the server choose the id. */
  readonly id: LeaseId;
  /** The lease's time to live, in seconds. */
  readonly ttl: number;
}

export interface LeaseGrantDependencies {
  readonly machine: Pick<KvStateMachine, "leases">;
  readonly leases: Pick<NodeLeases, "ttlMin" | "leasesMax">;
}

/**
 * @throws RpcError if the TTL exceeds etcd's maximum, or if there is no memory for another lease.
 */
export function checkLeaseGrant(
  { id, ttl }: LeaseGrant,
  { machine, leases }: LeaseGrantDependencies,
): void {
  if (ttl > TTL_MAX) {
    throw new RpcError(RPC_CODE.OUT_OF_RANGE, "etcdserver: too large lease TTL");
  }
  // The number of leases is limited, because every member loads all leases into memory at startup.
  // A loss mark is exempt, so that the limit cannot stop a restore or a failover.
  if (id !== LOSS_MARK.id && machine.leases().size + grantsOf(null, machine) >= leases.leasesMax) {
    throw new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `the memory of this node is enough for ${leases.leasesMax} leases, and that many exist: revoke some, let more keys share a lease, or give the nodes more memory`,
    );
  }
}

/**
 * Grants a lease, and raises its TTL to the minimum if necessary. The ids in the request and the
 * result are those that the caller sees, which for a tenant differ from the stored ids.
 *
 * @throws RpcError if the TTL is too large or a limit on the number of leases is reached; what
 * `proposeCommand` throws.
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
  const translation = translationOf(call);
  const granting = GRANTING.get(machine) ?? new Map<number | null, number>();
  GRANTING.set(machine, granting);
  checkNotLossMark(translation.lease(wanted));
  checkLeaseGrant({ id: wanted, ttl }, dependencies);
  if (translation.kind === "tenant" && wanted !== LOSS_MARK.id) {
    checkShare(translation.tenant.secret, dependencies);
  }
  const id = wanted === 0 ? unusedId(machine.leases(), translation) : wanted;
  const granted = { id, ttl: Math.max(ttl, leases.ttlMin) };
  const owned =
    translation.kind === "tenant"
      ? { id: translation.lease(id), owner: translation.tenant.secret }
      : {};
  const command = { type: "leaseGrant", ...granted, ...owned } as const;
  const count = (change: number): void => {
    for (const owner of translation.kind === "tenant"
      ? [null, translation.tenant.secret]
      : [null]) {
      const grants = grantsOf(owner, machine) + change;
      if (grants === 0) {
        granting.delete(owner);
      } else {
        granting.set(owner, grants);
      }
    }
  };
  count(1);
  try {
    const { node, headers } = dependencies;
    const { header } = await proposeCommand(command, call, { node, headers });
    return { ...granted, header };
  } finally {
    count(-1);
  }
}

/**
 * Refuses a client's use of the whole cluster's loss mark, which would end the leases of all other
 * clients or revive them. A tenant may use its own mark, as a restore with its login does.
 *
 * @throws RpcError
 */
export function checkNotLossMark(storedId: LeaseId): void {
  if (storedId === LOSS_MARK.id) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `the lease id ${storedId} is reserved for restores and failovers: use any other id`,
    );
  }
}

function grantsOf(owner: number | null, machine: LeaseGrantDependencies["machine"]): number {
  return GRANTING.get(machine)?.get(owner) ?? 0;
}

function checkShare(owner: number, { machine, leases }: LeaseGrantDependencies): void {
  const max = Math.ceil(leases.leasesMax * TENANT_SHARE);
  if ((machine.leases().owned.get(owner)?.size ?? 0) + grantsOf(owner, machine) >= max) {
    throw new RpcError(
      RPC_CODE.RESOURCE_EXHAUSTED,
      `a tenant may have ${max} leases, and this one has that many: revoke some, or let more keys share a lease`,
    );
  }
}

/** Returns a random lease id that is not in use, as far as this node knows. */
function unusedId(
  table: ReturnType<KvStateMachine["leases"]>,
  translation: KeyTranslation,
): LeaseId {
  for (;;) {
    const id = randomInt(1, CHOSEN_ID_MAX);
    if (table.get(translation.lease(id)) === null) {
      return id;
    }
  }
}
