import { it, type TestAPI } from "vitest";
import { isFullRun } from "./test-size.ts";

/**
 * `fullOnly?.it(...)` declares a slow test that only runs with `RAFT_FULL=1`. Other runs do not
 * know the test at all, so that a skipped test always means that the machine lacks something.
 */
export const fullOnly: { readonly it: TestAPI } | null = isFullRun ? { it } : null;
