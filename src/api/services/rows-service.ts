import { ROWS } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { type RpcContext, type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { asBuffer } from "../../state-machine/bytes.ts";
import { ADMINISTRATOR, type RowAdministration } from "../../state-machine/row-inspection.ts";
import { encodeResolution } from "../../state-machine/rows/row-entry.ts";
import { MIB } from "../../utils/byte-units.ts";
import type { RunningNode } from "../node-access.ts";
import { checkServedState } from "../served-state.ts";
import type { ServiceEnvironment, ServiceRegistration } from "../service-environment.ts";
import { toRaftStatus } from "../status.ts";

const LIMIT_MAX = 100;
const VALUE_LENGTH_MAX = 8192;
const COMMAND_BYTES_SHOWN: number = MIB;

export const registration: ServiceRegistration = { port: "admin", create: createRowsService };

/** Creates `raft.v1.Rows`. `Browse` needs no leader, so it also works during an outage. */
function createRowsService(
  environment: Pick<ServiceEnvironment, "running" | "customMachine">,
): RpcService {
  return {
    name: ROWS.name,
    toStatus: toRaftStatus,
    methods: [
      unaryMethod(ROWS.Browse, async ({ prefix, start, limit }) => {
        if (limit < 1 || limit > LIMIT_MAX) {
          const sentence = `limit must be from 1 to ${LIMIT_MAX}, found ${limit}`;
          throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence);
        }
        checkServedState(environment.running().node.appliedState());
        const page = environment.customMachine()?.browse({ prefix, start, limit }) ?? null;
        if (page === null) {
          const sentence = "this member's state machine does not keep its state in rows";
          throw new RpcError(RPC_CODE.FAILED_PRECONDITION, sentence);
        }
        return {
          rows: page.rows.map(({ key, value }) => ({
            key,
            // The cut must not leave half of a surrogate pair, which has no UTF-8 form.
            value: value.slice(0, VALUE_LENGTH_MAX).replace(/[\uD800-\uDBFF]$/, ""),
            isCut: value.length > VALUE_LENGTH_MAX,
          })),
          next: page.next ?? "",
        };
      }),
      unaryMethod(ROWS.ListFailedTimers, async ({ after }, { deadlineMs }) => {
        const running = environment.running();
        const administration = administrationOf(running);
        await running.node.read({ deadlineMs });
        const timers = administration.failedTimers(after).map(({ json, ...timer }) => ({
          ...timer,
          command: asBuffer(json).toString("utf8", 0, COMMAND_BYTES_SHOWN),
          isCut: json.length > COMMAND_BYTES_SHOWN,
        }));
        return { timers };
      }),
      unaryMethod(ROWS.ResolveTimer, (request, context) =>
        resolveTimer(request, context, environment.running()),
      ),
    ],
  };
}

function administrationOf({ application }: RunningNode): RowAdministration {
  const administration = application?.rows?.administration;
  if (administration === undefined) {
    throw new RpcError(RPC_CODE.FAILED_PRECONDITION, "this member's state machine has no timers");
  }
  return administration;
}

async function resolveTimer(
  { name, discard }: raft.v1.ResolveTimerRequest,
  { deadlineMs, peer }: RpcContext,
  running: RunningNode,
): Promise<raft.v1.ResolveTimerResponse.$Shape> {
  const { node, application } = running;
  const administration = administrationOf(running);
  const missing = new RpcError(
    RPC_CODE.NOT_FOUND,
    `no failed timer with the name ${JSON.stringify(name)} is kept`,
  );
  await node.read({ deadlineMs });
  // A cluster that keeps any timer uses the format version that has this entry.
  if (application === null || administration.keptTimers() === 0) {
    throw missing;
  }
  const entry = encodeResolution(discard ? "discard" : "retry", name);
  const data = await application.prepare(entry, { deadlineMs, caller: ADMINISTRATOR });
  if ("code" in data) {
    return { failure: data.message };
  }
  const { result } = await node.propose(data, { deadlineMs, client: peer });
  if (result.kind === "rejected") {
    return { failure: result.message || result.code };
  }
  if (asBuffer(result.result).toString() !== "true") {
    throw missing;
  }
  return {};
}
