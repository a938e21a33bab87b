/**
 * The coordinator of a message queue. It knows which broker leads each partition of a topic, and
 * which consumer of a group reads it. The messages themselves never pass through it.
 */
import {
  ApplicationError,
  type Context,
  defineStateMachine,
  defineTable,
  defineTimer,
  type ReadableRows,
} from "raftcluster/define";

const PARTITIONS_MAX = 1000;
const CONSUMERS_MAX = 1000;
const SESSION_MS = { min: 1000, default: 10_000, max: 300_000 };

/** A broker or a consumer. Only the caller that has registered it may speak for it. */
type Session = { caller: string | null; sessionMs: number };
/** `broker` leads the partition. It is empty while there is no broker. */
type Partition = { topic: string; at: number; broker: string };
/** `owners` has the consumer of each partition. It changes only together with `generation`. */
type Group = { topic: string; generation: number; owners: (string | null)[] };
type Consumer = { group: string; consumer: string };

const brokers = defineTable<Session & { address: string }>("brokers");
const partitions = defineTable<Partition>("partitions").indexed({
  byTopic: { on: ["topic", "at"] },
  byBroker: { on: ["broker"] },
});
const groups = defineTable<Group>("groups");
const consumers = defineTable<Consumer & Session>("consumers").indexed({ of: { on: ["group"] } });
const offsets = defineTable<number>("offsets");

const brokerTimeout = defineTimer("broker", (broker: string, context) => {
  brokers.delete(context.rows, broker);
  replaceLeader(broker, context);
});
const consumerTimeout = defineTimer("consumer", remove);

// oxlint-disable-next-line import/no-default-export -- raft-node runs the default export
export default defineStateMachine({
  version: 1,
  tables: [partitions, consumers],
  timers: [brokerTimeout, consumerTimeout],
  freeingSpace: ["leaveGroup", brokerTimeout, consumerTimeout],
  commands: {
    /** A broker repeats this as its heartbeat. */
    registerBroker(input: { broker: string; address: string; sessionMs?: number }, context) {
      const { rows, timers, now } = context;
      const [broker, address] = [name("broker", input.broker), name("address", input.address)];
      const known = brokers.get(rows, broker);
      const session = sessionOf(input, known, context);
      timers.set(brokerTimeout, broker, { at: now + session.sessionMs, input: broker });
      if (known?.address !== address) {
        brokers.put(rows, broker, { ...session, address });
        replaceLeader("", context);
      }
    },

    createTopic(input: { topic: string; partitions: number }, context) {
      const { rows, caller } = context;
      if (caller !== null && caller !== "root" && caller !== "admin") {
        throw new ApplicationError("NOT_ALLOWED", `${caller} may not create topics`);
      }
      const topic = name("topic", input.topic);
      if (partitions.get(rows, `${topic}/0`) !== undefined) {
        throw new ApplicationError("TOPIC_EXISTS", `the topic ${topic} exists`);
      }
      const count = integer("partitions", input.partitions, { min: 1, max: PARTITIONS_MAX });
      for (let at = 0; at < count; at += 1) {
        partitions.put(rows, `${topic}/${at}`, { topic, at, broker: "" });
      }
      replaceLeader("", context);
    },

    joinGroup(input: Consumer & { topic: string; sessionMs?: number }, context) {
      const [{ rows }, { topic, group, consumer }] = [context, input];
      const fresh = { topic, generation: 0, owners: leadersOf(topic, rows).map(() => null) };
      const stored = groups.get(rows, name("group", group)) ?? fresh;
      if (stored.topic !== topic) {
        throw new ApplicationError("OTHER_TOPIC", `the group reads the topic ${stored.topic}`);
      }
      const known = consumers.get(rows, keyOf(input));
      const session = sessionOf(input, known, context);
      consumers.put(rows, keyOf(input), { group, consumer, ...session });
      keepAlive(input, session, context);
      if (known === undefined) {
        rebalance(group, stored, context);
      }
      return assignmentOf(input, rows);
    },

    heartbeat: (input: Consumer, context) => keepAlive(input, own(input, context), context),

    leaveGroup(input: Consumer, context) {
      own(input, context);
      remove(input, context);
    },

    /** The generation fences a consumer that has not yet learned of a rebalance. */
    commit(input: Consumer & { generation: number; partition: number; offset: number }, context) {
      own(input, context);
      const { generation, partitions: owned } = assignmentOf(input, context.rows);
      if (generation !== input.generation || !owned.includes(input.partition)) {
        throw new ApplicationError("REBALANCED", `the group is in generation ${generation}`);
      }
      const offset = integer("offset", input.offset, { min: 0, max: Number.MAX_SAFE_INTEGER });
      offsets.put(context.rows, `${input.group}/${input.partition}`, offset);
    },
  },
  queries: {
    /** A consumer watches this. A heartbeat changes no row that it reads, so it stays idle. */
    assignment: (input: Consumer, { rows }) => assignmentOf(input, rows),
    offset: ({ group, partition }: { group: string; partition: number }, { rows }) =>
      offsets.get(rows, `${group}/${partition}`) ?? 0,
    leaders: ({ topic }: { topic: string }, { rows }) => leadersOf(topic, rows),
  },
});

/** Returns the address of each partition's broker. */
function leadersOf(topic: string, rows: ReadableRows) {
  found(partitions.get(rows, `${topic}/0`), "topic", topic);
  const all = [...partitions.byTopic.entries(rows, { where: { topic } })];
  return all.map(([, { broker }]) => brokers.get(rows, broker)?.address ?? null);
}

function assignmentOf({ group, consumer }: Consumer, rows: ReadableRows) {
  const { generation, owners } = found(groups.get(rows, group), "group", group);
  return { generation, partitions: owners.flatMap((owner, at) => (owner === consumer ? at : [])) };
}

function keepAlive(input: Consumer, { sessionMs }: Session, { timers, now }: Context): void {
  const { group, consumer } = input;
  timers.set(consumerTimeout, keyOf(input), { at: now + sessionMs, input: { group, consumer } });
}

function remove(input: Consumer, context: Context): void {
  const [{ rows, timers }, { group }] = [context, input];
  timers.cancel(consumerTimeout, keyOf(input));
  consumers.delete(rows, keyOf(input));
  rebalance(group, found(groups.get(rows, group), "group", group), context);
}

/** Deals the partitions out to the consumers, and begins a generation with a new number. */
function rebalance(group: string, { topic, owners }: Group, { rows, index }: Context): void {
  const { items, next } = consumers.of.page(rows, { where: { group }, limit: CONSUMERS_MAX });
  if (next !== null) {
    throw new ApplicationError("GROUP_FULL", `a group has at most ${CONSUMERS_MAX} consumers`);
  }
  const dealt = owners.map((_owner, at) => items[at % items.length]?.value.consumer ?? null);
  groups.put(rows, group, { topic, generation: index, owners: dealt });
}

/** Deals the partitions of a broker that is gone, or of none, out to those that are alive. */
function replaceLeader(broker: string, { rows, index }: Context): void {
  const alive = [...brokers.entries(rows)].map(([key]) => key);
  for (const [key, row] of partitions.byBroker.entries(rows, { where: { broker } })) {
    partitions.put(rows, key, { ...row, broker: alive[(index + row.at) % alive.length] ?? "" });
  }
}

function own(input: Consumer, context: Context): Session {
  const known = found(consumers.get(context.rows, keyOf(input)), "consumer", input.consumer);
  return sessionOf({}, known, context);
}

function sessionOf(input: { sessionMs?: number }, known: Session | undefined, { caller }: Context) {
  if (known !== undefined && known.caller !== caller) {
    throw new ApplicationError("NOT_ALLOWED", "another caller has registered this name");
  }
  const { sessionMs = known?.sessionMs ?? SESSION_MS.default } = input;
  return { caller, sessionMs: integer("sessionMs", sessionMs, SESSION_MS) };
}

function keyOf({ group, consumer }: Consumer): string {
  return `${name("group", group)}/${name("consumer", consumer)}`;
}

function found<Row>(row: Row | undefined, kind: string, key: string): Row {
  if (row === undefined) {
    throw new ApplicationError(`NO_SUCH_${kind.toUpperCase()}`, `there is no ${kind} ${key}`);
  }
  return row;
}

// With a schema library such as Zod, `validated` would replace these two checks.

function name(field: string, value: unknown): string {
  if (typeof value !== "string" || !/^[^/]{1,200}$/.test(value)) {
    const rule = `${field} must be 1 to 200 characters without a slash`;
    throw new ApplicationError("INVALID_ARGUMENT", `${rule}, found ${JSON.stringify(value)}`);
  }
  return value;
}

function integer(field: string, value: number, { min, max }: { min: number; max: number }): number {
  if (!Number.isInteger(value) || value < min || value > max) {
    const rule = `${field} must be an integer from ${min} to ${max}`;
    throw new ApplicationError("INVALID_ARGUMENT", `${rule}, found ${JSON.stringify(value)}`);
  }
  return value;
}
