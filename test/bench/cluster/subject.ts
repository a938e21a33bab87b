import { etcdserverpb } from "../../../src/gen/proto.js";
import { connect } from "./endpoint.ts";
import { poll } from "../../support/poll.ts";

/** One process of a subject. */
export interface SubjectMember {
  /** Where clients connect to: `host:port`, and before it `https://` if that means TLS. */
  readonly endpoint: string;
  readonly pid: number;
}

/** A server of the etcd v3 API under measurement, on fresh volumes. */
export interface Subject {
  readonly name: string;
  /** All that run. */
  members(): readonly SubjectMember[];
  /** The member that leads, by the word of one that answers; waits for it. */
  leader(): Promise<SubjectMember>;
  /** SIGKILL. */
  kill(member: SubjectMember): Promise<void>;
  /** Starts what was killed on its old volume; resolves when all have caught up. */
  restartKilled(): Promise<void>;
  /** Starts a further member. Resolves when that member has caught up and votes. */
  grow(): Promise<SubjectMember>;
  stop(): Promise<void>;
}

/** A member that a cluster of several never elects within this is broken. */
export const SETTLE_MS_MAX = 30_000;
const POLL_MS = 25;
/** A long wait asks less often, so that asking takes little CPU from the members. */
const LONG_POLL_MS = 100;

/** Waits for the first answer that is not null, and returns it. */
export async function settle<T>(
  what: string,
  ask: () => Promise<T | null>,
  waitMs: number = SETTLE_MS_MAX,
): Promise<T> {
  const everyMs = waitMs > SETTLE_MS_MAX ? LONG_POLL_MS : POLL_MS;
  return await poll(what, ask, { waitMs, everyMs });
}

/** A call that writes. */
export interface Probe {
  readonly path: string;
  readonly request: Uint8Array;
}

const PUT: Probe = {
  path: "/etcdserverpb.KV/Put",
  request: etcdserverpb.PutRequest.encode({
    key: Buffer.from("ready"),
    value: Buffer.from("1"),
  }).finish(),
};

/** Waits until a put, or another write, is acknowledged there. */
export async function waitForPut(
  endpoint: string,
  { path, request }: Probe = PUT,
  waitMs: number = SETTLE_MS_MAX,
): Promise<void> {
  const write = async (): Promise<Uint8Array | null> => {
    const connection = await connect(endpoint).catch(() => null);
    if (connection === null) {
      return null;
    }
    const answer = await connection.unary(path, request);
    connection.close();
    return answer.message;
  };
  await settle(`a put at ${endpoint}`, write, waitMs);
}
