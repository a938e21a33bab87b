/**
 * The kinds of custom state machine. A backup of one kind means nothing to another:
 * - `rows`: `apply` and `query` on rows of JSON.
 * - `full`: `createStateMachine`, with its rows in the node's store.
 * - `ownStore`: `createStateMachine` with `keepsOwnStore`.
 */
const KINDS = ["rows", "full", "ownStore"] as const;

const KIND_TEXTS: Readonly<Record<SavedMachine["kind"], string>> = {
  rows: "row state machine",
  full: "full-interface state machine",
  ownStore: "state machine with its own store",
};

const MODULE_NAME = /^[\w.-]{1,80}$/;

/** What a backup records about a custom state machine. The key-value store has no such record. */
export interface SavedMachine {
  readonly kind: (typeof KINDS)[number];
  /** The version of the rules that was in force. For a module, it is the newest that it knows. */
  readonly rulesVersion: number;
  /** The module's file name. It is only shown, because a later version may have another name. */
  readonly module?: string;
  /** A hash of the indexes of that version. It is missing if there are none. */
  readonly indexes?: string;
  /** Whether the cluster refused anonymous clients. Backups of 0.7.0 do not record that. */
  readonly requiresLogin?: boolean;
}

/** Returns a form of a module's file name that is safe to print and fits a snapshot's header. */
export function savedModuleName(fileName: string): string {
  return fileName.replaceAll(/[^\w.-]/g, "_").slice(-80);
}

/** Returns null unless the value is a valid `SavedMachine`. */
export function parseSavedMachine(value: unknown): SavedMachine | null {
  const field = (name: string): unknown =>
    typeof value === "object" && value !== null ? Reflect.get(value, name) : undefined;
  const kind = KINDS.find((one) => one === field("kind"));
  const [rulesVersion, module] = [field("rulesVersion"), field("module")];
  if (kind === undefined || typeof rulesVersion !== "number") {
    return null;
  }
  const isNamed = typeof module === "string" && MODULE_NAME.test(module);
  const indexes = field("indexes");
  const hasIndexes = typeof indexes === "string";
  const requiresLogin = field("requiresLogin");
  return {
    kind,
    rulesVersion,
    ...(isNamed && { module }),
    ...(hasIndexes && { indexes }),
    ...(typeof requiresLogin === "boolean" && { requiresLogin }),
  };
}

/** Describes a state machine, as in "the row state machine queue.js with rules of version 2". */
export function machineText(machine: SavedMachine | null): string {
  return machine === null
    ? "the key-value store"
    : `${nameOf(machine)} with rules of version ${machine.rulesVersion}`;
}

function nameOf({ kind, module }: SavedMachine): string {
  return module === undefined ? `a ${KIND_TEXTS[kind]}` : `the ${KIND_TEXTS[kind]} ${module}`;
}

/**
 * Returns why the state machine `present` cannot continue from a backup of `saved`, or null if it
 * can. A machine that is null stands for the key-value store.
 */
export function whyNotContinued(
  saved: SavedMachine | null,
  present: SavedMachine | null,
): string | null {
  const backup = `the backup is of ${machineText(saved)}`;
  if (saved?.kind !== present?.kind) {
    return `${backup}, which ${present === null ? machineText(null) : nameOf(present)} cannot read`;
  }
  if (saved === null || present === null) {
    return null;
  }
  if (saved.rulesVersion === present.rulesVersion && saved.indexes !== present.indexes) {
    return `${backup}, and the present module has other indexes at that version: use the earlier module, or raise the version`;
  }
  return saved.rulesVersion > present.rulesVersion
    ? `${backup}, and the present module knows only the rules up to version ${present.rulesVersion}`
    : null;
}
