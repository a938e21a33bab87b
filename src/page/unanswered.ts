/** These messages tell the user why a request of the page failed, and what to do. */
export const NO_ANSWER = "raftctl does not answer: if it has ended, start it again";
export const WRONG_ADDRESS = "this address is not valid: use the one that raftctl printed last";
