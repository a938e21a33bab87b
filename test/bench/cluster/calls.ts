/** What the load generators do: this one and the one in `go/` follow the same rule. */
export interface Work {
  /** In turn. */
  readonly calls: readonly ("put" | "get" | "renew" | "grant")[];
  /**
   * How many keys, or leases to renew, exist before the measurement. A prime number, so that each
   * is used, whichever of the calls take them.
   */
  readonly known: number;
  /** Above 1, a put is a transaction of so many puts, and a get lists so many keys. */
  readonly keysPerCall: number;
  /** Half of the puts write new keys, and not only known ones. */
  readonly hasNewKeys: boolean;
  readonly valueBytes: number;
  /** Random bytes, which storage cannot compress. */
  readonly hasRandomValues: boolean;
  /** The load generator watches the first known key so often, with a stream per connection. */
  readonly watches: number;
}

export interface OperationSettings extends Work {
  readonly title: string;
  /** Unless the options name others. */
  readonly clientCounts: readonly number[];
  /** On fresh members, whose state holds nothing else. */
  readonly isAlone: boolean;
  /** In the one thread of Node.js, the events of watches would hold up the answers to the calls. */
  readonly isGoOnly: boolean;
  /** The number of further clients that keep putting meanwhile. Their calls are not counted. */
  readonly writers: number;
}

export const OPERATION_NAMES = [
  "put",
  "get",
  "mixed",
  "get-beside-puts",
  "overwrite",
  "overwrite-4k",
  "overwrite-16k",
  "txn",
  "list",
  "list-100k",
  "mixed-1k",
  "watched",
  "renew",
] as const;
export type Operation = (typeof OPERATION_NAMES)[number];

const TOGETHER: Omit<OperationSettings, "title" | "calls"> = {
  known: 9973,
  keysPerCall: 1,
  hasNewKeys: true,
  valueBytes: 256,
  hasRandomValues: false,
  watches: 0,
  clientCounts: [1, 16, 64, 256, 1000],
  isAlone: false,
  isGoOnly: false,
  writers: 0,
};
const ALONE: typeof TOGETHER = {
  ...TOGETHER,
  known: 19_997,
  hasNewKeys: false,
  hasRandomValues: true,
  clientCounts: [64],
  isAlone: true,
};

export const OPERATIONS: Readonly<Record<Operation, OperationSettings>> = {
  put: {
    ...TOGETHER,
    title: "durable puts of 256 B, half of them of new keys",
    calls: ["put"],
  },
  get: { ...TOGETHER, title: "linearizable gets of 256 B", calls: ["get"] },
  mixed: { ...TOGETHER, title: "as many gets as puts", calls: ["put", "get"] },
  "get-beside-puts": {
    ...ALONE,
    title: "linearizable gets of 256 B beside four writers, whose work is in the CPU time",
    calls: ["get"],
    clientCounts: [1],
    writers: 4,
  },
  overwrite: { ...ALONE, title: "puts of 256 B that overwrite 20,000 keys", calls: ["put"] },
  "overwrite-4k": {
    ...ALONE,
    title: "puts of 4,000 B that overwrite 20,000 keys",
    calls: ["put"],
    valueBytes: 4000,
  },
  "overwrite-16k": {
    ...ALONE,
    title: "puts of 16,000 B that overwrite 20,000 keys",
    calls: ["put"],
    valueBytes: 16_000,
  },
  txn: {
    ...ALONE,
    title: "transactions of 10 puts of 256 B that overwrite 20,000 keys",
    calls: ["put"],
    keysPerCall: 10,
  },
  list: {
    ...ALONE,
    title: "linearizable lists of 500 out of 20,000 keys of 256 B",
    calls: ["get"],
    keysPerCall: 500,
    clientCounts: [16],
  },
  "list-100k": {
    ...ALONE,
    title: "linearizable lists of 100,000 keys of 256 B",
    calls: ["get"],
    known: 100_003,
    keysPerCall: 100_000,
    clientCounts: [1],
  },
  "mixed-1k": {
    ...ALONE,
    title: "as many gets as puts of 1,000 B that overwrite 20,000 keys",
    calls: ["put", "get"],
    valueBytes: 1000,
  },
  watched: {
    ...ALONE,
    title: "puts of 256 B to one key with 100 watches, one stream per connection; only by go",
    calls: ["put"],
    known: 1,
    watches: 100,
    isGoOnly: true,
  },
  renew: {
    ...ALONE,
    title: "20,000 leases renewed, each time on a new stream",
    calls: ["renew"],
  },
};

/** Its first `known` calls write each known key once, or grant each known lease. */
export function fillingFor(work: Work): Work {
  const calls = work.calls.includes("renew") ? (["grant"] as const) : (["put"] as const);
  return { ...work, calls, keysPerCall: 1, hasNewKeys: false };
}

/** Far from each other in turn, as the keys of different clients are. */
const STRIDE = 7919;

export interface Call {
  readonly kind: Work["calls"][number];
  readonly number: number;
  /** 0 for what exists before the measurement. */
  readonly run: number;
  /** Of the first key; those of the others follow. */
  readonly first: number;
}

/**
 * The `number`th call of a run. `run` is from 1 and differs from all runs before on the same
 * cluster, so that new keys are new.
 */
export function callAt(
  { calls, known, keysPerCall, hasNewKeys }: Work,
  at: { readonly run: number; readonly number: number },
): Call {
  const { run, number } = at;
  const kind = calls[number % calls.length] ?? "get";
  const round = Math.floor(number / calls.length);
  return kind === "put" && hasNewKeys && round % 2 === 0
    ? { kind, number, run, first: number * keysPerCall }
    : { kind, number, run: 0, first: (number * STRIDE) % (known - keysPerCall + 1) };
}

export function keyOf(run: number, number: number): Buffer {
  const key = Buffer.alloc(8);
  key.writeUInt32BE(run, 0);
  key.writeUInt32BE(number, 4);
  return key;
}
