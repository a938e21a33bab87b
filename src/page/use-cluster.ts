import { useEffect, useState } from "preact/hooks";
import type { LiveState } from "../cli/raftctl/live/live-state.ts";
import { followCluster } from "./live-stream.ts";

export interface Seen {
  /** The latest state that is known; null before the first one. */
  readonly state: LiveState | null;
  /**
   * The time at which raftctl read the cluster state that the page shows, in milliseconds since the
   * Unix epoch.
   */
  readonly unixMs: number;
  /**
   * A message that says why the displayed cluster state may be outdated, such as a lost connection
   * to raftctl. Null if the state is current.
   */
  readonly trouble: string | null;
}

const NOTHING: Seen = { state: null, unixMs: 0, trouble: null };

/**
 * A hook that returns the cluster's current state, and renders the component again on each update.
 */
export function useCluster(): Seen {
  const [seen, setSeen] = useState<Seen>(NOTHING);
  useEffect(() => {
    const stop = new AbortController();
    const lost = (trouble: string): void => setSeen((before) => ({ ...before, trouble }));
    void followCluster(
      {
        received: (message) => {
          if (message.kind === "state") {
            setSeen({ state: message.state, unixMs: message.unixMs, trouble: null });
          } else {
            lost(message.sentence);
          }
        },
        lost,
      },
      stop.signal,
    );
    return () => stop.abort();
  }, []);
  return seen;
}
