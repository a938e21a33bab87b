import { prefixRange } from "../../../etcd-client/kv-client.ts";
import type { CommandContext } from "../shell/context.ts";
import { UsageReader } from "../top/usage-reader.ts";
import { type UsagePage, usageTables } from "../top/usage-tables.ts";
import { listDeleted, listKeys, readValue } from "./key-browser.ts";
import { readHistory } from "./key-history.ts";
import { keyOf } from "./key-names.ts";
import { type Deletions, KeyReader } from "./key-reader.ts";
import type { KeyRange } from "./key-store.ts";
import type { KeyHistory, KeyList, KeyView, RowList } from "./key-views.ts";
import { LiveFeed } from "./live-feed.ts";
import type { Questions } from "./live-server.ts";
import type { LiveSource, LiveState, Reply } from "./live-state.ts";
import { MemberChoice } from "./member-choice.ts";
import { RowBrowser } from "./row-browser.ts";
import { type ReadsDependencies, SharedReads } from "./shared-reads.ts";

const PAGE_ROWS = 100;
const USAGE_ROWS = 10;
const USAGE_SECONDS = 2;
/** Measuring costs the members some work, so it is done only half of the time. */
const USAGE_EVERY_MS = 2 * USAGE_SECONDS * 1000;

/** The parameters of a question, from its URL. */
interface Asked {
  readonly query: URLSearchParams;
  readonly prefix: string;
  readonly key: Uint8Array;
  readonly revision: number;
}

type Route = (asked: Asked) => Promise<Reply<unknown>>;

/** Returns the function that replies to all questions of the dashboard. */
export function createQuestions(
  context: CommandContext,
  { source, failed }: { readonly source: LiveSource } & Pick<ReadsDependencies, "failed">,
): Questions {
  const { signal } = context;
  const shared = { unixMs: Date.now, signal, failed };
  const feed = new LiveFeed({ source, asker: context, unixMs: Date.now });
  const members = new MemberChoice({ signal });
  const keys = new KeyReader({ store: source.keys, members });
  const rows = new RowBrowser(context);
  const usage = new UsageReader(context);
  let clusterId: string | null = null;

  const route = <T>(
    read: (asked: Asked, previous: T | null) => Promise<T>,
    everyMs = source.intervalMs,
  ): ((asked: Asked) => Promise<Reply<T>>) => {
    const reads = new SharedReads<T>(shared);
    return (asked) => {
      // After a restore, the same revision may stand for another value, so no result is reused.
      const id = JSON.stringify([clusterId, [...asked.query].filter(([name]) => name !== "first")]);
      const isFirst = asked.query.has("first");
      return reads.ask(id, { everyMs, isFirst, read: (previous) => read(asked, previous) });
    };
  };
  const deletionsIn = (
    rangeOf: (asked: Asked) => Pick<KeyRange, "key" | "rangeEnd">,
  ): ((asked: Asked) => Promise<Reply<Deletions>>) =>
    route<Deletions>((asked, previous) =>
      keys.deletions({ ...rangeOf(asked), revision: asked.revision }, previous),
    );
  const deletionsOfKey = deletionsIn(({ key }) => ({ key }));
  const deletionsOfPrefix = deletionsIn(({ prefix }) => prefixRange(Buffer.from(prefix)));

  const states = new SharedReads<LiveState>(shared);
  const readState = async (): Promise<LiveState> => {
    const state = await feed.read(signal);
    members.update(state.members);
    ({ clusterId } = state);
    return state;
  };

  const routes: Readonly<Record<string, Route>> = {
    state: ({ query }) =>
      states.ask("", { everyMs: source.intervalMs, isFirst: query.has("first"), read: readState }),
    usage: route<UsagePage>(async () => {
      const view = await usage.read({ seconds: USAGE_SECONDS, tenant: "", sort: null, signal });
      return { tables: usageTables(view, USAGE_ROWS), problems: view.problems };
    }, USAGE_EVERY_MS),
    keys: route<KeyList>(({ query, prefix, revision }, previous) => {
      const start = query.get("start");
      const page = { prefix: Buffer.from(prefix), start: start === null ? null : keyOf(start) };
      return listKeys(keys, { ...page, revision }, previous);
    }),
    deleted: async (asked) => {
      const reply = await deletionsOfPrefix(asked);
      return reply.kind === "answer" ? { ...reply, value: listDeleted(reply.value) } : reply;
    },
    value: route<KeyView>(({ query, key, revision }, previous) =>
      readValue(keys, { key, revision, isWhole: query.has("whole") }, previous),
    ),
    history: route<KeyHistory>((asked, previous) =>
      readHistory(keys, { ...asked, previous, deletions: () => deletionsOfKey(asked) }),
    ),
    rows: route<RowList>(({ query, prefix }) => {
      const limit = query.has("one") ? 1 : PAGE_ROWS;
      const request = { prefix, start: query.get("start") ?? "", limit };
      return members.ask(async (member) => ({
        isOutdated: !members.hasLeader,
        ...(await rows.read(request, member)),
      }));
    }),
  };
  return async (path, query) => {
    const reply = Object.hasOwn(routes, path) ? routes[path] : undefined;
    const revision = query.get("revision") ?? "0";
    if (reply === undefined) {
      return null;
    }
    if (!/^\d{1,15}$/.test(revision)) {
      return { kind: "problem", sentence: "the revision must be a whole number" };
    }
    const [prefix, key] = [query.get("prefix") ?? "", keyOf(query.get("key") ?? "")];
    return await reply({ query, prefix, key, revision: Number(revision) });
  };
}
