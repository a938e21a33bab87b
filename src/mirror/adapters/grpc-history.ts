import { unless } from "../../etcd-client/call-failure.ts";
import { holdHistory, holdName } from "../../etcd-client/history-holds.ts";
import { KV } from "../../gen/methods.ts";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { HELD_HISTORY_HEADER } from "../../model/history-holds.ts";
import type { HistoryPort } from "../history-keeper.ts";
import type { Source } from "../ports.ts";
import { connectSource } from "./grpc-source.ts";
import { GrpcStore } from "./grpc-store.ts";
import type { MemberLink } from "./member-link.ts";

/** Connects the history keeper of the mirror with this name and key prefix to both sides. */
export function historyPort(
  links: { readonly source: MemberLink; readonly target: MemberLink },
  { name, prefix }: { readonly name: string; readonly prefix: string },
): HistoryPort {
  const target = new GrpcStore(links.target);
  const { key } = new GrpcStore(links.source, prefix).range;
  const compacted = [RPC_CODE.OUT_OF_RANGE];
  let source: Promise<Source> | null = null;
  return {
    describeTarget: () => target.describe(),
    compactTarget: async (revision) => {
      await unless(compacted, links.target.read("root", KV.Compact, { revision }));
    },
    sourceId: async () => (await (source ??= connectSource(links.source, prefix))).id,
    isCompactedAtSource: async (revision) => {
      const request = { key, revision, countOnly: true };
      // The target follows what the source's clients see, even while other readers hold more.
      const reading = links.source.repeat(({ keys }) =>
        keys.with(HELD_HISTORY_HEADER, "0").call(KV.Range, request),
      );
      return (await unless(compacted, reading)) === null;
    },
    hold: ({ clusterId, space }, revisions) => {
      const hold = { name: holdName(`mirror-${name}-`, `${clusterId} ${space}`), revisions };
      return links.source.repeat(({ root }) => holdHistory(root, hold));
    },
  };
}
