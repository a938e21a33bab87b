/**
 * Says from which state a command was computed. Only a leader appends such a command, and only if
 * no entry in between has changed that state. The entry itself has no condition, so members of
 * every release can apply it.
 */
export interface Premise {
  /** A log index that the state had reached, such as the result of `read`. */
  readonly index: number;
  /** Is called in the run loop with each later command, and must not throw. */
  readonly isBrokenBy: (command: Uint8Array) => boolean;
}
