/** What the member that proposed a command adds to it. No client can set these values. */
export interface Stamp {
  /** The Unix time of the proposal. It may be earlier than that of the previous command. */
  readonly timeMs: number;
  /** The name of the authenticated caller, or null if the caller is anonymous. */
  readonly caller: string | null;
  /** True from format version 18 on, which changes the effect of some commands. */
  readonly hasChecks?: boolean;
  /**
   * True from format version 19 on. The command then reads an index with the fields that are in
   * force, even if this member's module has already changed them for its next version.
   */
  readonly readsStoredIndexes?: boolean;
  /**
   * True from format version 20 on. The message of a refusal is then cut, and a cluster or a
   * version that begins with this entry guards the clocks and random sources of Node.js.
   */
  readonly hasGuards?: boolean;
}
