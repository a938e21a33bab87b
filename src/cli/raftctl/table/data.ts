import {
  CLIENT,
  type CommandRow,
  EARLIER,
  forTask,
  JSON_LINES,
  BUCKETS,
  TRANSFER_TIMEOUT,
  UNFINISHED_COPY,
} from "./row.ts";

const ONE_KEY = { usage: "KEY", arguments: { min: 1, kinds: ["text"] } } as const;

export const DATA_COMMANDS: readonly CommandRow[] = forTask("Read and write", [
  {
    name: "kv put",
    alias: "put",
    usage: "KEY [VALUE]",
    arguments: { min: 1, kinds: ["text", "text"] },
    options: CLIENT,
    summary: "store a value",
    details:
      "Without VALUE, the value is read from standard input. For keys that expire, use a lease with etcdctl, which works with every cluster.",
    examples: {
      "Store a text": "raftctl kv put greeting hello",
      "Store a file, as a user of another cluster":
        "raftctl kv put config --endpoint 10.0.0.1:2379 --login ann:secret <config.json",
    },
    synonyms: "add create insert save set store update write",
    run: async (context) => (await import("../kv/kv.ts")).kvPut(context),
  },
  {
    name: "kv get",
    alias: "get",
    ...ONE_KEY,
    options: ["prefix", "keys-only", "print-value-only", "raw", "limit", "serializable", ...CLIENT],
    explains: { limit: "the maximum number of keys with --prefix (default 1000)" },
    summary: "print a value, or all keys with a prefix",
    details:
      "With --prefix, each line has a key, a tab and the value. Without it, the exit code is 1 if the key does not exist.",
    examples: {
      "Print one value": "raftctl kv get greeting",
      "List the keys that begin with app/": "raftctl kv get app/ --prefix --keys-only",
    },
    synonyms: "cat find list ls range read show",
    run: async (context) => (await import("../kv/kv.ts")).kvGet(context),
  },
  {
    name: "kv del",
    alias: "del",
    ...ONE_KEY,
    options: ["prefix", ...CLIENT],
    summary: "delete a key, or all keys with a prefix",
    details: "The result is the number of deleted keys.",
    examples: {
      "Delete one key": "raftctl kv del greeting",
      "Delete the keys that begin with tmp/": "raftctl kv del tmp/ --prefix",
    },
    synonyms: "clear delete drop erase remove rm unset",
    run: async (context) => (await import("../kv/kv.ts")).kvDelete(context),
  },
  {
    name: "kv watch",
    alias: "watch",
    ...ONE_KEY,
    options: ["prefix", "rev", ...CLIENT],
    explains: { json: JSON_LINES },
    summary: "print changes as they happen",
    details:
      "Each line has PUT or DELETE, the key and the new value, separated by tabs. Bytes that are not printable appear as \\xNN, so use --json in programs. The command runs until Ctrl-C. If a member fails, it continues at another one and misses no change. The exit code is 1 if the changes that it needs have been compacted.",
    examples: {
      "Follow the keys that begin with app/": "raftctl kv watch app/ --prefix",
      "Print the history of a key since revision 2, and then follow it":
        "raftctl kv watch greeting --rev 2 --json",
    },
    synonyms: "events follow listen subscribe tail",
    run: async (context) => (await import("../kv/kv-watch.ts")).kvWatch(context),
  },
  {
    name: "kv compact",
    usage: "[REVISION]",
    arguments: { min: 0, kinds: ["text"] },
    options: CLIENT,
    summary: "free the space of overwritten and deleted values",
    details:
      "Afterwards, the history before REVISION cannot be read or watched. The default is the latest revision.",
    examples: { "Keep only the current values": "raftctl kv compact" },
    synonyms: "clean compaction defrag prune",
    run: async (context) => (await import("../kv/kv-compact.ts")).kvCompact(context),
  },
  {
    name: "kv holds",
    usage: "",
    arguments: { min: 0, kinds: [] },
    options: ["release", ...CLIENT],
    summary: "list the archivers and mirrors that compaction waits for",
    details:
      "Release the hold of a reader that is gone for good. A reader that still runs renews its hold.",
    examples: { "See which reader is behind": "raftctl kv holds" },
    synonyms: "readers slots",
    run: async (context) => (await import("../kv/kv-holds.ts")).kvHolds(context),
  },
  {
    name: "kv restore",
    usage: "PREFIX [FILE]",
    arguments: { min: 1, kinds: ["text", "path"] },
    options: [
      ...EARLIER,
      "dry-run",
      "prune",
      "include-leased",
      "accept-data-loss",
      "yes",
      "skip-hash-check",
      "data-dir",
      "encryption-key",
      ...BUCKETS,
      ...CLIENT,
    ],
    explains: {
      "to-revision": "use the state at this revision; without FILE, read it from the history",
      "dry-run": "list the differences, and change nothing",
      "accept-data-loss": UNFINISHED_COPY,
      json: JSON_LINES,
      timeout: TRANSFER_TIMEOUT,
    },
    summary: "bring back the keys under one prefix from a backup",
    details:
      "FILE is a snapshot of raftctl or etcd, or a FOLDER/ of backups. The keys are restored by ordinary writes, and no lease is changed. Keys that have a lease, now or in the backup, are skipped and listed. The exit code is 1 if a key was left out because a client wrote it during the restore.",
    examples: {
      "See how app/ differs from a backup": "raftctl kv restore app/ demo.snapshot --dry-run",
      "Set app/ back to revision 815 of the history":
        "raftctl kv restore app/ --to-revision 815 --prune",
    },
    synonyms: "revert rollback undelete undo",
    run: async (context) => (await import("../kv/kv-restore.ts")).kvRestore(context),
  },
  {
    name: "call",
    usage: "NAME [INPUT | -f FILE]",
    arguments: { min: 1, kinds: ["text", "text"] },
    options: ["file", "watch", "idempotency-key", "kind", "serializable", ...CLIENT],
    explains: {
      file: "the file with the input, or - for standard input",
      watch: "follow a query, and print each new result until Ctrl-C",
      json: "print JSON, as the command always does",
    },
    summary: "run a command or a query of your definition",
    details:
      "The state machine must come from defineStateMachine. INPUT is JSON, and so is the result, which takes one line. Standard input is only read with -f -. The exit code is 1 if the call is refused, and 75 if it is unknown whether a command has taken effect. If a repeated command has taken effect before, but its result was too large to keep, it is 0 without a result.",
    examples: {
      "Run a command": `raftctl call acquire '{"lock":"report","by":"ann"}'`,
      "Follow a query": `raftctl call holder '"report"' --watch`,
    },
    synonyms: "invoke",
    run: async (context) => (await import("../kv/call.ts")).call(context),
  },
  {
    name: "propose",
    usage: "[COMMAND | -f FILE]",
    arguments: { min: 0, kinds: ["text"] },
    options: ["file", "raw", ...CLIENT],
    explains: { file: "the file with the command, or - for standard input" },
    summary: "send a command to your own state machine",
    details:
      "The state machine's result is printed. Without COMMAND or --file, the command is read from standard input.",
    examples: { "Add 1 to a counter": `raftctl propose '{"counter":"hits","add":1}'` },
    run: async (context) => (await import("../kv/own-state-machine.ts")).propose(context),
  },
  {
    name: "query",
    usage: "[REQUEST | -f FILE]",
    arguments: { min: 0, kinds: ["text"] },
    options: ["file", "raw", "serializable", ...CLIENT],
    explains: { file: "the file with the request, or - for standard input" },
    summary: "read from your own state machine",
    details: "Without REQUEST or --file, the request is empty.",
    examples: { "Read a counter": `raftctl query '"hits"'` },
    run: async (context) => (await import("../kv/own-state-machine.ts")).query(context),
  },
]);
