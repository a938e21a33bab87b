import { MIB } from "../../utils/byte-units.ts";

/** The size of the parts of an upload. One part at a time is held in memory. */
export const PART_BYTES: number = 16 * MIB;
