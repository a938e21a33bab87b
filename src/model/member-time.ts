/**
 * A backup sends this header to ask for the member's clock. The response then has a trailer of the
 * same name, in Unix milliseconds. Older releases send no such trailer.
 */
export const TIME_HEADER = "raft-time-ms";
