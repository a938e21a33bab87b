import { SEMI_SPACE_MIB } from "../../utils/heap-plan.ts";

/**
 * This environment variable marks a process that has restarted itself with a heap limit, so that it
 * never does so a second time.
 */
const RESTARTED_VARIABLE = "RAFT_HEAP_LIMITED";

/**
 * Limits the C library's malloc to two arenas (memory pools). By default it keeps up to eight for
 * each processor, and each holds on to freed memory. With two, a loaded node uses a tenth less
 * memory and is as fast. The variable is only read when a process starts.
 */
const MEMORY_POOLS = { MALLOC_ARENA_MAX: "2" };

/**
 * Makes malloc return each freed block of this size to the operating system. By default it raises
 * that threshold up to 32 MiB, and keeps the memory of past spikes.
 */
const THRESHOLD = { variable: "MALLOC_MMAP_THRESHOLD_", bytes: "131072" } as const;
/** The value of `RESTARTED_VARIABLE` if the restart has set that threshold, and not the user. */
const WITH_THRESHOLD = "small";

/** The parts of `process` that a restart needs. `execve` exists since Node.js 22.15. */
export interface RestartHost {
  readonly execPath: string;
  readonly execArgv: readonly string[];
  readonly argv: readonly string[];
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly execve?: (
    file: string,
    args: readonly string[],
    env: Readonly<Record<string, string>>,
  ) => void;
}

const YOUNG_SPACE_FLAG: string = `--max-semi-space-size=${SEMI_SPACE_MIB}`;

/**
 * The Node.js flags in the shebang line of `raft-node`. V8's memory reducer takes a lightly loaded
 * member for an idle one, and its collections discard optimized code.
 */
export const START_FLAGS: readonly string[] = [YOUNG_SPACE_FLAG, "--no-memory-reducer"];

/**
 * Returns the Node.js flags that limit the heap. The limit is the old space plus three semi-spaces,
 * so the semi-space size is set too: its default differs between versions of Node.js.
 */
export function heapFlags(oldSpaceMib: number): readonly string[] {
  return [`--max-old-space-size=${oldSpaceMib}`, YOUNG_SPACE_FLAG];
}

/** Whether the size of the heap was given, by the user or by an earlier restart. */
export function hasHeapFlag({ execArgv, env }: RestartHost): boolean {
  return /--max[-_]old[-_]space[-_]size/.test([...execArgv, env["NODE_OPTIONS"]].join(" "));
}

/**
 * Replaces this process with a new run of its original command line, for example after its memory
 * limit has changed.
 *
 * @returns only if Node.js is too old for `execve`. The parent must then start the process again.
 */
export function startAgain(host: RestartHost): void {
  const wasRestarted = host.env[RESTARTED_VARIABLE] !== undefined;
  const execArgv = wasRestarted ? host.execArgv.slice(0, -heapFlags(0).length) : host.execArgv;
  const { [RESTARTED_VARIABLE]: mark, ...rest } = host.env;
  const env = mark === WITH_THRESHOLD ? { ...rest, [THRESHOLD.variable]: undefined } : rest;
  host.execve?.(
    host.execPath,
    [host.execPath, ...execArgv, ...host.argv.slice(1)],
    definedOnly(env),
  );
}

/**
 * Replaces this process with itself (same pid, same command line) and a heap of
 * `oldSpaceMib`. V8 reads that limit only at its start. A child process would also do, but if its
 * parent were killed by SIGKILL it would live on with the database open.
 *
 * @returns only if the restart is impossible, because Node.js is too old, or was done already.
 */
export function restartWithHeap(
  { oldSpaceMib, isSmall }: { readonly oldSpaceMib: number; readonly isSmall: boolean },
  host: RestartHost,
): void {
  if (host.execve === undefined || host.env[RESTARTED_VARIABLE] !== undefined) {
    return;
  }
  const added =
    isSmall && host.env[THRESHOLD.variable] === undefined
      ? { [RESTARTED_VARIABLE]: WITH_THRESHOLD, [THRESHOLD.variable]: THRESHOLD.bytes }
      : { [RESTARTED_VARIABLE]: "1" };
  host.execve(
    host.execPath,
    [host.execPath, ...host.execArgv, ...heapFlags(oldSpaceMib), ...host.argv.slice(1)],
    { ...MEMORY_POOLS, ...added, ...definedOnly(host.env) },
  );
}

function definedOnly(env: RestartHost["env"]): Record<string, string> {
  return Object.fromEntries(
    Object.entries(env).flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])),
  );
}
