/** Converts between the messages of `raft.v1.Spaces` and the commands of the log. */
import { mvccpb, raft } from "../../gen/proto.js";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { checkInteger } from "../../grpc/rpc.ts";
import {
  type CloseKeyspace,
  type CopiedChange,
  type CopyToKeyspace,
  GATE_STATES,
  type OpenKeyspace,
  type KeyspaceFacts,
} from "../../model/keyspaces.ts";
import { COPY_PARTS } from "../../state-machine/kv/commands/keyspace-commands.ts";

const { PUT, DELETE } = mvccpb.Event.EventType;

/** Converts the request to its command, or throws an RpcError that names the invalid field. */
export function toClose(request: raft.v1.CloseSpaceRequest): CloseKeyspace {
  const { space, copiesUsers, plan } = request;
  const attempt = checkInteger(request.attempt, "attempt");
  const state = checkWord(request.state, ["target", "fenced"], "state");
  return { type: "closeSpace", space, attempt, state, copiesUsers, plan };
}

/** Converts the request to its command, or throws an RpcError that names the invalid field. */
export function toOpen(request: raft.v1.OpenSpaceRequest): OpenKeyspace {
  return {
    type: "openSpace",
    space: request.space,
    attempt: checkInteger(request.attempt, "attempt"),
    step: checkInteger(request.step, "step"),
    revision: checkInteger(request.revision, "revision"),
    hidesHistory: request.hidesHistory,
    plan: request.plan,
  };
}

/** Converts the request to its command, or throws an RpcError that names the invalid field. */
export function toCopy(request: raft.v1.CopyToSpaceRequest): CopyToKeyspace {
  return {
    type: "copyToSpace",
    space: request.space,
    attempt: checkInteger(request.attempt, "attempt"),
    step: checkInteger(request.step, "step"),
    note: request.note,
    users: request.users.map((row) => new raft.v1.StateRow(row)),
    leases: request.leases.map(({ ID, ttl, owner }) => ({
      id: ID ?? 0,
      ttl: checkInteger(ttl ?? 0, "ttl"),
      owner: checkInteger(owner ?? 0, "owner"),
    })),
    changes: request.changes.map(toCopiedChange),
    part: checkWord(request.part, COPY_PARTS, "part"),
    through: checkInteger(request.through, "through"),
    compacts: request.compacts,
  };
}

/** Converts a watch event, or a record of a range without `type`. @throws RpcError */
export function toCopiedChange({ type, kv }: mvccpb.Event.$Properties): CopiedChange {
  const none = new Uint8Array(0);
  return {
    revision: checkInteger(kv?.modRevision ?? 0, "mod_revision"),
    key: kv?.key?.length ? kv.key : none,
    record:
      type === DELETE
        ? null
        : {
            createRevision: checkInteger(kv?.createRevision ?? 0, "create_revision"),
            version: checkInteger(kv?.version ?? 0, "version"),
            lease: kv?.lease ?? 0,
            value: kv?.value?.length ? kv.value : none,
          },
  };
}

export function toCopyRequest(copy: CopyToKeyspace): raft.v1.CopyToSpaceRequest.$Properties {
  return {
    ...copy,
    users: [...copy.users],
    leases: copy.leases.map(({ id, ttl, owner }) => ({ ID: id, ttl, owner })),
    changes: copy.changes.map(({ revision, key, record }) => ({
      type: record === null ? DELETE : PUT,
      kv: { key, modRevision: revision, ...record },
    })),
  };
}

export function toDescription(facts: KeyspaceFacts): raft.v1.DescribeSpaceResponse.$Shape {
  const { gate, progress, spareBytes, earlierClusterIds = [], identity = "", ...others } = facts;
  const changed = { spareBytes: spareBytes ?? -1, earlierClusterIds: [...earlierClusterIds] };
  return { ...others, ...gate, ...progress, ...changed, identity };
}

export function toKeyspaceFacts(response: raft.v1.DescribeSpaceResponse): KeyspaceFacts {
  const { attempt, closedAt, historyFrom, copiesUsers, plan, step, isShifted, note } = response;
  const state = checkWord(response.state, GATE_STATES, "state");
  return {
    space: response.space,
    clusterId: response.clusterId,
    earlierClusterIds: response.earlierClusterIds,
    identity: response.identity || undefined,
    revision: response.revision,
    gate: { state, attempt, closedAt, historyFrom, copiesUsers, plan },
    progress: { step, isShifted, note },
    isClusterClosed: response.isClusterClosed,
    isSupported: response.isSupported,
    authMode: response.authMode,
    ...(response.clientTls !== "" && {
      clientTls: response.clientTls,
      clientCertificates: response.clientCertificates,
    }),
    requestBytesMax: response.requestBytesMax,
    limitBytes: response.limitBytes,
    spareBytes: response.spareBytes < 0 ? null : response.spareBytes,
  };
}

function checkWord<Word extends string>(text: string, words: readonly Word[], field: string): Word {
  const word = words.find((one) => one === text);
  if (word === undefined) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be one of ${words.join(", ")}, found ${JSON.stringify(text.slice(0, 100))}`,
    );
  }
  return word;
}
