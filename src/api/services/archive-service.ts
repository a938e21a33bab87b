import { createHash } from "node:crypto";
import { ARCHIVE } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { asBuffer, compareBytes } from "../../state-machine/bytes.ts";
import { authWrites } from "../../state-machine/kv/auth/auth-rows.ts";
import { AuthState } from "../../state-machine/kv/auth/auth-state.ts";
import type { LeaseId } from "../../state-machine/kv/commands/operations.ts";
import { encodeLease, leaseKey } from "../../state-machine/kv/rows/lease-rows.ts";
import { toInt64 } from "../../utils/bytes.ts";
import type { KeyValue } from "../../model/key-value.ts";
import { checkRoot } from "../auth/key-rights.ts";
import { type NodeAccess, runningKv } from "../node-access.ts";
import type { ServiceRegistration } from "../service-environment.ts";
import { checkOpen } from "../keyspaces/closed-calls.ts";
import { toEtcdStatus } from "../status.ts";

const LEASES_MAX = 10_000;
const ID_BYTES = 8;

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: createArchiveService,
};

/**
 * Creates `raft.v1.Archive`, which gives a continuous backup the state that watch events do not
 * carry: users and leases.
 */
export function createArchiveService({ access }: { readonly access: NodeAccess }): RpcService {
  const startedMs = performance.now();
  return {
    name: ARCHIVE.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(ARCHIVE.Observe, async (request, context) => ({
        ...(await observe(request, context, access)),
        uptimeMs: Math.floor(performance.now() - startedMs),
      })),
    ],
  };
}

async function observe(
  request: raft.v1.ObserveRequest,
  context: RpcContext,
  access: NodeAccess,
): Promise<raft.v1.ObserveResponse.$Shape> {
  const ids = leaseIds(request.leases);
  const { node, machine } = runningKv(access);
  const { deadlineMs } = context;
  await node.read({ deadlineMs });
  checkRoot(context, machine);
  checkOpen(context, machine.auth.state, "unary");
  const revision = machine.revision();
  const { version, rows } = usersOf(machine.auth.state);
  const leases = ids.flatMap((id) => {
    const lease = machine.leases().get(id);
    return lease === null ? [] : [{ key: leaseKey(id), value: encodeLease(lease) }];
  });
  const isKnown = version === request.usersVersion;
  if (!isKnown) {
    // The response will include the list of users, and must report a data format version that is
    // new enough to read them. The users may come from a batch of log entries that is still being
    // applied and is the first to use a newer format. A second linearizable read waits for that
    // batch, so that the node's status shows the newer version.
    await node.read({ deadlineMs });
  }
  const { clusterId, formats } = node.status();
  return {
    clusterId,
    revision,
    formatVersion: formats.used,
    usersVersion: version,
    users: isKnown ? [] : [...rows],
    leases,
  };
}

/** @throws RpcError */
function leaseIds(bytes: Uint8Array): readonly LeaseId[] {
  if (bytes.length % ID_BYTES !== 0 || bytes.length > ID_BYTES * LEASES_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `leases must be at most ${LEASES_MAX} ids of ${ID_BYTES} bytes, found ${bytes.length} bytes`,
    );
  }
  const ids = asBuffer(bytes);
  return Array.from({ length: ids.length / ID_BYTES }, (_, at) =>
    toInt64(ids.readBigInt64BE(at * ID_BYTES)),
  );
}

interface UserRows {
  readonly version: string;
  readonly rows: readonly KeyValue[];
}

/**
 * Caches the encoded users, because a continuous backup asks for them several times a second and
 * users rarely change.
 */
const USER_ROWS = new WeakMap<AuthState, UserRows>();

function usersOf(auth: AuthState): UserRows {
  const known = USER_ROWS.get(auth);
  if (known !== undefined) {
    return known;
  }
  const rows = [...authWrites(AuthState.EMPTY, auth)]
    .flatMap((write) => (write.op === "put" ? [{ key: write.key, value: write.value }] : []))
    .sort((left, right) => compareBytes(left.key, right.key));
  const digest = createHash("sha256");
  for (const { key, value } of rows) {
    digest.update(`${key.length} ${value.length} `).update(key).update(value);
  }
  const found = { version: digest.digest("hex"), rows };
  USER_ROWS.set(auth, found);
  return found;
}
