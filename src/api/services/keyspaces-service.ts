import { SPACES } from "../../gen/methods.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import {
  type KeyspaceCommand,
  type KeyspaceFacts,
  type OpenKeyspace,
  WHOLE_KEYSPACE,
} from "../../model/keyspaces.ts";
import { storedGate } from "../../state-machine/kv/auth/auth-rows.ts";
import { userOfTenant } from "../../state-machine/kv/auth/managed-users.ts";
import { identityOf } from "../../state-machine/kv/auth/tenants.ts";
import { OUTDATED_ENTRY } from "../../state-machine/kv/commands/keyspace-commands.ts";
import { ANCESTORS_KEY, decodeAncestors } from "../../state-machine/kv/rows/ancestor-row.ts";
import { storedProgress } from "../../state-machine/kv/rows/keyspace-rows.ts";
import { checkRoot } from "../auth/key-rights.ts";
import { checkLeaseGrant } from "../lease/grant-lease.ts";
import { runningKv } from "../node-access.ts";
import { proposeCommand } from "../propose-command.ts";
import { etcdClusterId, ResponseHeaders } from "../response-header.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toClose, toCopy, toDescription, toOpen } from "../keyspaces/keyspace-messages.ts";
import { entriesToOpen } from "../keyspaces/standby-suspensions.ts";
import { toEtcdStatus } from "../status.ts";

export const registration: ServiceRegistration = {
  port: "client",
  isEtcd: true,
  create: createKeyspacesService,
};

/** Creates `raft.v1.Spaces`, which closes, fills and opens the whole cluster or one tenant. */
function createKeyspacesService(environment: ServiceEnvironment): RpcService {
  const headers = new ResponseHeaders();
  const propose = async (
    command: KeyspaceCommand,
    context: RpcContext,
    identity = "",
  ): Promise<{ readonly revision: number }> => {
    const running = runningKv(environment);
    if (identity !== "") {
      await running.node.read({ deadlineMs: context.deadlineMs });
      checkRoot(context, running.machine);
      if ((identityOf(running.machine.auth.state, command.space) ?? identity) !== identity) {
        throw new RpcError(RPC_CODE.ABORTED, OUTDATED_ENTRY.message);
      }
    }
    for (const lease of command.type === "copyToSpace" ? command.leases : []) {
      if (lease.ttl > 0) {
        checkLeaseGrant(lease, running);
      }
    }
    try {
      return (await proposeCommand(command, context, { node: running.node, headers })).result;
    } catch (error) {
      throw error instanceof RpcError && error.message === OUTDATED_ENTRY.message
        ? new RpcError(RPC_CODE.ABORTED, error.message)
        : error;
    }
  };
  return {
    name: SPACES.name,
    toStatus: toEtcdStatus,
    methods: [
      unaryMethod(SPACES.Describe, async ({ tenant }, context) =>
        toDescription(await describe(tenant, context, environment)),
      ),
      unaryMethod(SPACES.Close, (request, context) =>
        propose(toClose(request), context, request.identity),
      ),
      unaryMethod(SPACES.Copy, (request, context) => propose(toCopy(request), context)),
      unaryMethod(SPACES.Open, async (request, context) => {
        const { suspensions, open } = await planOpening(toOpen(request), context, environment);
        for (const entry of suspensions) {
          await propose(entry, context);
        }
        return await propose(open, context, request.identity);
      }),
    ],
  };
}

async function planOpening(
  open: OpenKeyspace,
  context: RpcContext,
  environment: ServiceEnvironment,
): Promise<ReturnType<typeof entriesToOpen>> {
  if (open.space !== WHOLE_KEYSPACE) {
    return { suspensions: [], open };
  }
  const { node, machine } = runningKv(environment);
  await node.read({ deadlineMs: context.deadlineMs });
  checkRoot(context, machine);
  const { suspendedTenants: suspended = [] } = environment.control.status();
  // If the users in memory are ahead of the stored progress, the entries are refused as outdated.
  return machine.readRows(({ past, revision }) => {
    const progress = storedProgress(past().view, WHOLE_KEYSPACE);
    return entriesToOpen(open, { auth: machine.auth.state, progress, revision, suspended });
  });
}

async function describe(
  name: string,
  context: RpcContext,
  environment: ServiceEnvironment,
): Promise<KeyspaceFacts> {
  const { node, machine } = runningKv(environment);
  await node.read({ deadlineMs: context.deadlineMs });
  checkRoot(context, machine);
  const auth = machine.auth.state;
  const keyspace =
    name === "" ? WHOLE_KEYSPACE : (auth.tenantOf(name) ?? auth.tenants.get(name))?.prefix;
  if (keyspace === undefined) {
    const shown = JSON.stringify(name.slice(0, 100));
    throw new RpcError(RPC_CODE.NOT_FOUND, `there is no tenant ${shown}`);
  }
  const user = userOfTenant(auth.users, keyspace);
  const { clusterId } = node.status();
  const { spareBytes, earlierClusterIds = [], tls } = environment.control.status();
  const replaced = earlierClusterIds.filter((id) => id !== clusterId).map(etcdClusterId);
  return {
    // The gate in memory may be ahead of the stored progress, so both are read from one view.
    ...machine.readRows(({ past, revision }) => {
      const { view } = past();
      return {
        revision,
        gate: storedGate(view, keyspace),
        progress: storedProgress(view, keyspace),
        earlierClusterIds: [...new Set([...decodeAncestors(view.get(ANCESTORS_KEY)), ...replaced])],
      };
    }),
    space: keyspace,
    identity: identityOf(auth, keyspace),
    clusterId: etcdClusterId(clusterId),
    isClusterClosed: auth.gateOf(WHOLE_KEYSPACE).state !== "open",
    isSupported: true,
    authMode: auth.mode,
    clientTls: tls.policy.client,
    clientCertificates: tls.policy.clientCertificates,
    requestBytesMax: environment.requestBytesMax,
    limitBytes: user === null ? 0 : auth.limitsOf(user).storageBytes,
    spareBytes,
  };
}
