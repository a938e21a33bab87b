import { MIRROR_LABEL } from "../crd/names.ts";
import { PODS, RAFT_MIRRORS } from "../kube-runtime/kube-kinds.ts";
import type { WatchedKind } from "../kube-runtime/main-loop.ts";
import {
  keeping,
  optionalWatch,
  versionWithoutStatus,
  watchByLabel,
} from "../kube-runtime/optional-watches.ts";
import { shownMirror } from "./mirror-metrics.ts";

/** The kinds whose changes trigger the reconcile of a RaftMirror. */
export const WATCHED_FOR_MIRRORS: readonly WatchedKind[] = [
  optionalWatch(RAFT_MIRRORS, {
    primary: true,
    versionOf: versionWithoutStatus,
    keeps: keeping(RAFT_MIRRORS, shownMirror),
  }),
  watchByLabel(PODS, MIRROR_LABEL),
];
