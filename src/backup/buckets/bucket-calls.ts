import type { Attempts } from "./bucket-attempts.ts";
import type { BucketStore } from "./bucket-store.ts";

/**
 * What giving up a request would lose:
 * - `costly`: the work of earlier requests, such as the uploaded parts of a snapshot
 * - `cheap`: only this request, which the caller could repeat
 * - `cleanup`: nothing, because the operation has failed already
 */
export type Stake = "costly" | "cheap" | "cleanup";

/** What an upload or a download needs for the requests about its object. */
export interface ObjectCalls {
  readonly store: BucketStore;
  readonly key: string;
  readonly location: string;
  /** Makes one attempt. @throws BackupError, which is a BucketFailure unless it is final. */
  readonly once: <T>(request: () => Promise<T>) => Promise<T>;
  /** Begins the attempts of a request. */
  readonly attempts: (stake: Stake) => Attempts;
}
