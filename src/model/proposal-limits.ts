/**
 * The largest proposal, and so the largest request of a client, unless a member is told otherwise.
 */
export const PROPOSAL_BYTES_DEFAULT: number = 1.5 * 1024 * 1024;
