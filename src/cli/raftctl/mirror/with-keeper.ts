import { historyPort } from "../../../mirror/adapters/grpc-history.ts";
import { MemberLink, type Side } from "../../../mirror/adapters/member-link.ts";
import { HistoryKeeper } from "../../../mirror/history-keeper.ts";
import type { Mirror, MirrorOptions } from "../../../mirror/mirror.ts";
import { WALL_CLOCK } from "./target-side.ts";

/**
 * Runs a mirror and the keeper of its history until the signal is aborted. If one of them fails,
 * the other is stopped and awaited.
 */
export async function runWithKeeper(
  mirror: Mirror,
  parts: {
    readonly options: MirrorOptions;
    readonly source: Side;
    readonly target: Side;
    readonly prefix: string;
    readonly event: (message: string) => void;
  },
  signal: AbortSignal,
): Promise<void> {
  const { options, source, target, prefix, event } = parts;
  const keeper = new HistoryKeeper(options, {
    connect: (until) =>
      historyPort(
        { source: new MemberLink(source, until), target: new MemberLink(target, until) },
        { name: options.name, prefix },
      ),
    status: () => mirror.status(),
    clock: WALL_CLOCK,
    event,
  });
  const ended = new AbortController();
  const stop = AbortSignal.any([signal, ended.signal]);
  const runs = [mirror, keeper].map((loop) => loop.run(stop).finally(() => ended.abort()));
  await Promise.allSettled(runs);
  await Promise.all(runs);
}
