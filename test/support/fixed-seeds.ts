import { configureGlobal } from "fast-check";
import { isFullRun } from "./test-size.ts";

// The gate must judge a commit the same way each time. The full run draws new seeds, and fast-check
// prints the seed of a failure.
if (!isFullRun) {
  configureGlobal({ seed: 1 });
}
