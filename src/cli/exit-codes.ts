/**
 * The exit codes of all programs of this package, as in sysexits.h. They tell a supervisor what
 * would help: another command line, another machine, or a person.
 */
export const EXIT_CODE = {
  ok: 0,
  /** The command ran but did not succeed. */
  failure: 1,
  /** EX_USAGE: an invalid option or argument; nothing was started. */
  usage: 64,
  /** EX_UNAVAILABLE: something that the program depends on did not answer. */
  unavailable: 69,
  /** EX_SOFTWARE: a bug in this program, such as a broken invariant. */
  software: 70,
  /** EX_OSERR: no file descriptors or no inodes are left. The disk and its data are intact. */
  exhausted: 71,
  /** EX_IOERR: storage failed or is damaged. */
  io: 74,
  /**
   * EX_TEMPFAIL: the program stopped before all pending requests were answered. It can be started
   * again.
   */
  temporary: 75,
  /** EX_CONFIG: the platform, a file or the environment must be changed first. */
  configuration: 78,
  /** 128 + SIGINT, as in shells: interrupted at the terminal. */
  interrupted: 130,
} as const;

export type ExitCode = (typeof EXIT_CODE)[keyof typeof EXIT_CODE];
