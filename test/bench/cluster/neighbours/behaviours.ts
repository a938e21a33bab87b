import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import type { BusyTenant } from "./busy-tenant.ts";
import { failedCall, times } from "./client.ts";
import { FILLED, type Filling } from "./store.ts";

/** One way in which a careless tenant loads the cluster. */
export interface Behaviour {
  readonly title: string;
  /** What the busy tenant counts, or null if it reads nothing and so cannot make progress. */
  readonly unit: string | null;
  /** The keys that are written before anything is measured. */
  readonly filling?: Filling;
  /** The memory of our members, if it is not 1Gi. */
  readonly memory?: string;
  /** Whether a third tenant must be able to connect, log in and watch during the load. */
  readonly hasNewcomer?: true;
  /** Makes the load last this many times as long, because it takes time to build up. */
  readonly timeFactor?: number;
  /** Sets up what the load needs, before the quiet tenant is measured beside it. */
  readonly prepare?: (busy: BusyTenant) => Promise<void>;
  /** Causes the load until the tenant is stopped, or until its work is complete. */
  readonly run: (busy: BusyTenant) => Promise<void>;
}

const KIB = 1024;
const SMALL_VALUE = Buffer.alloc(256, "x");
/** A response of 3.4 MiB is just below the size from which a member reads a range in parts. */
const LARGE_LIST: Filling = { tenant: "busy", keys: 340, valueBytes: 10 * KIB };
/** A client that reads nothing cannot see that its watches exist, so it waits for this long. */
const WATCHES_CREATED_MS = 500;
const FLOOD_CONNECTIONS = 3000;

function leaveUnread(method: "Range" | "RangeStream"): Behaviour["run"] {
  return async (busy) => {
    const client = busy.connect();
    await busy.repeat(12, async () => {
      await client.leaveUnread(method, client.range(FILLED)).ended;
      await busy.pause(100);
    });
  };
}

export const BEHAVIOUR_NAMES = [
  "range-compares",
  "unread-streams",
  "unread-watches",
  "sorted-ranges",
  "unread-ranges",
  "deletion",
  "hot-key",
  "connections",
  "old-password",
  "no-login",
  "puts",
  "old-watches",
] as const;
export type BehaviourName = (typeof BEHAVIOUR_NAMES)[number];

export const BEHAVIOURS: Readonly<Record<BehaviourName, Behaviour>> = {
  "range-compares": {
    title: "20 workers compare a range of 90,000 keys",
    unit: "transactions",
    filling: { tenant: "busy", keys: 90_000, valueBytes: 100 },
    run: async (busy) => {
      const client = busy.connect();
      const { CompareTarget, CompareResult } = pb.Compare;
      const unchanged = { target: CompareTarget.MOD, result: CompareResult.LESS, modRevision: 1e9 };
      await busy.repeat(20, async (worker) => {
        await client.txn({
          compare: [{ ...client.range(FILLED), ...unchanged }],
          success: [{ requestPut: { key: client.key(`result/${worker}`), value: SMALL_VALUE } }],
        });
        busy.count(1);
      });
    },
  },
  "unread-streams": {
    title: "12 unread `RangeStream`s of 3.4 MiB",
    unit: null,
    filling: LARGE_LIST,
    run: leaveUnread("RangeStream"),
  },
  "unread-watches": {
    title: "60 unread watches on a value of 1 MiB",
    unit: null,
    run: async (busy) => {
      const writer = busy.connect();
      const key = writer.key("hot");
      times(60, () => busy.connect().watch({ key }, null));
      await busy.pause(WATCHES_CREATED_MS);
      await busy.retry(() => writer.put({ key, value: Buffer.alloc(KIB * KIB) }));
    },
  },
  "sorted-ranges": {
    title: "20 workers sort 100,000 keys with `limit: 1`",
    unit: "ranges",
    filling: { tenant: "busy", keys: 100_000, valueBytes: 100 },
    run: async (busy) => {
      const client = busy.connect();
      const { SortOrder, SortTarget } = pb.RangeRequest;
      const newest = { sortOrder: SortOrder.DESCEND, sortTarget: SortTarget.MOD, limit: 1 };
      await busy.repeat(20, async () => {
        await client.get({ ...client.range(FILLED), ...newest });
        busy.count(1);
      });
    },
  },
  "unread-ranges": {
    title: "12 unread `Range` responses of 3.4 MiB",
    unit: null,
    filling: LARGE_LIST,
    run: leaveUnread("Range"),
  },
  deletion: {
    title: "one deletion of 400,000 keys",
    unit: "keys",
    filling: { tenant: "busy", keys: 400_000, valueBytes: 20 },
    run: async (busy) => {
      const client = busy.connect();
      const codecs = [pb.DeleteRangeRequest, pb.DeleteRangeResponse] as const;
      await busy.retry(async () => {
        const path = "etcdserverpb.KV/DeleteRange";
        busy.count((await client.call(path, codecs, client.range(FILLED))).deleted);
      });
    },
  },
  "hot-key": {
    title: "900 watches on a key that gets 512 KiB a second",
    unit: "events",
    prepare: async (busy) => {
      const reader = busy.connect();
      const key = reader.key("hot");
      const watch = (): Promise<unknown> =>
        reader.watchUntil({ key }, ({ created, events }) => {
          busy.count(events.length);
          return created;
        });
      await Promise.all(times(900, () => busy.retry(watch)));
    },
    run: async (busy) => {
      const writer = busy.connect();
      const key = writer.key("hot");
      await busy.repeat(1, async () => {
        await writer.put({ key, value: Buffer.alloc(512 * KIB) });
        await busy.pause(1000);
      });
    },
  },
  connections: {
    title: "3,000 connections to a member with 256Mi",
    unit: "connections",
    // A member with 1Gi accepts more connections than a client can open during a row.
    memory: "256Mi",
    timeFactor: 2,
    hasNewcomer: true,
    run: async (busy) => {
      const workers = 100;
      const leak = async (): Promise<void> => {
        for (let count = 0; count < FLOOD_CONNECTIONS / workers && !busy.isStopped; count += 1) {
          const client = busy.connect();
          await busy.retry(() => client.get({ key: client.key("key"), serializable: true }));
          busy.count(1);
        }
      };
      await Promise.all(times(workers, leak));
    },
  },
  "old-password": {
    title: "200 clients retry an old password",
    unit: "refusals",
    hasNewcomer: true,
    run: async (busy) => {
      const clients = times(200, () => busy.connect({ headers: {} }));
      await busy.repeat(clients.length, async (worker) => {
        await clients[worker]?.logIn("busy", "outdated").catch((error: unknown) => {
          busy.count(failedCall(error).isAnswered ? 1 : 0);
        });
        await busy.pause(100);
      });
    },
  },
  "no-login": {
    title: "8,000 watch streams without a login",
    unit: null,
    hasNewcomer: true,
    run: async (busy) => {
      for (let count = 0; count < 8 && !busy.isStopped; count += 1) {
        const client = busy.connect({ headers: {} });
        times(1000, () => client.watch({ key: client.key("key") }, () => undefined));
        await busy.pause(100);
      }
    },
  },
  puts: {
    title: "256 workers put values of 256 bytes",
    unit: "puts",
    run: async (busy) => {
      const client = busy.connect();
      await busy.repeat(256, async (worker) => {
        await client.put({ key: client.key(`flood/${worker}`), value: SMALL_VALUE });
        busy.count(1);
      });
    },
  },
  "old-watches": {
    title: "300 watches resume from before 200,000 changes",
    unit: "watches",
    filling: { tenant: "newcomer", keys: 200_000, valueBytes: 20 },
    run: async (busy) => {
      const client = busy.connect();
      // A watch has caught up when it delivers this put, which follows all changes of the others.
      await busy.retry(() => client.put({ key: client.key("own/last"), value: SMALL_VALUE }));
      await busy.repeat(300, async () => {
        const request = { ...client.range("own"), startRevision: 1 };
        (await client.watchUntil(request, ({ events }) => events.length > 0)).cancel();
        busy.count(1);
      });
    },
  },
};
