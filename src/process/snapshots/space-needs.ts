/** What raftctl must know of a member's storage to tell in advance whether a restore fits. */
export { COPIES } from "../../core/volume-space.ts";
export { encodeKvCommand } from "../../state-machine/kv/commands/command.ts";
export { STORED_OVERHEAD_BYTES } from "../../state-machine/kv/counting/stored-bytes.ts";
