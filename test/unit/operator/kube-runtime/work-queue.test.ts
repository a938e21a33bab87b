import { Registry } from "prom-client";
import { describe, expect, it } from "vitest";
import { RuntimeMetrics } from "../../../../src/operator/kube-runtime/runtime-metrics.ts";
import { WorkQueue } from "../../../../src/operator/kube-runtime/work-queue.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { metricValue } from "./api-harness.ts";

function createQueue(options: { readonly keysMax?: number } = {}): {
  readonly queue: WorkQueue;
  readonly clock: ManualClock;
  readonly registry: Registry;
  readonly take: () => Promise<string | null>;
  readonly stop: AbortController;
} {
  const clock = new ManualClock();
  const registry = new Registry();
  const queue = new WorkQueue(
    {
      name: "q",
      backoff: { baseMs: 200, maxMs: 300_000 },
      keysMax: options.keysMax ?? 100,
      workers: 4,
    },
    {
      clock,
      metrics: new RuntimeMetrics({ registry }),
      // In these tests, the key `a/x@c` belongs to the cluster `c`.
      clusterOf: (key) => key.split("@")[1] ?? null,
    },
  );
  const stop = new AbortController();
  return { queue, clock, registry, take: () => queue.take(stop.signal), stop };
}

describe("work queue", () => {
  it("gives a key once however often it was added", async () => {
    const { queue, take } = createQueue();

    queue.add("a");
    queue.add("b");
    queue.add("a");

    expect([await take(), await take()]).toEqual(["a", "b"]);
    expect(queue.depth).toBe(0);
  });

  it("never gives a key to two workers, and gives it again when it was added meanwhile", async () => {
    const { queue, take } = createQueue();
    queue.add("a");
    expect(await take()).toBe("a");

    queue.add("a");
    queue.add("a");
    expect(queue.depth).toBe(0);

    queue.done("a");
    expect(await take()).toBe("a");
    queue.done("a");
    expect(queue.depth).toBe(0);
  });

  it("wakes a waiting worker", async () => {
    const { queue, take } = createQueue();
    const waiting = take();

    queue.add("a");

    expect(await waiting).toBe("a");
    expect(queue.takenCount).toBe(1);
  });

  it("lets waiting workers go when their signal aborts, and loses no key by it", async () => {
    const { queue, take, stop } = createQueue();
    const waiting = take();

    stop.abort();
    queue.add("a");

    expect(await waiting).toBeNull();
    expect(queue.depth).toBe(1);
  });

  it("delays a key and takes the sooner of two delays", async () => {
    const { queue, clock } = createQueue();

    queue.addAfter("a", 5000);
    queue.addAfter("a", 1000);
    queue.addAfter("a", 9000);

    clock.advance(999);
    expect(queue.depth).toBe(0);
    clock.advance(1);
    expect(queue.depth).toBe(1);
    clock.advance(10_000);
    expect(queue.depth).toBe(1);
  });

  it("forgets the delay of a key that is added at once", async () => {
    const { queue, clock, take } = createQueue();
    queue.addAfter("a", 1000);

    queue.add("a");
    await take();
    queue.done("a");
    clock.advance(5000);

    expect(queue.depth).toBe(0);
  });

  it("makes a key that becomes due while a worker has it wait for that worker", async () => {
    const { queue, clock, take } = createQueue();
    queue.add("a");
    await take();

    queue.addAfter("a", 1000);
    clock.advance(1000);
    expect(queue.depth).toBe(0);

    queue.done("a");
    expect(queue.depth).toBe(1);
  });

  it("doubles the backoff of each key from 200 ms to 5 min, until it is forgotten", () => {
    const { queue } = createQueue();

    const delays = Array.from({ length: 14 }, () => queue.retry("a"));

    expect(delays.slice(0, 4)).toEqual([200, 400, 800, 1600]);
    expect(delays.at(-1)).toBe(300_000);
    expect(queue.retry("b")).toBe(200);
    queue.forget("a");
    expect(queue.retry("a")).toBe(200);
  });

  it("waits at least as long as the server asked for", () => {
    const { queue, clock } = createQueue();

    expect(queue.retry("a", 30_000)).toBe(30_000);
    clock.advance(29_999);
    expect(queue.depth).toBe(0);
    clock.advance(1);
    expect(queue.depth).toBe(1);
  });

  it("refuses keys beyond its bound, but never one that it knows", async () => {
    const { queue, registry, take } = createQueue({ keysMax: 3 });
    queue.add("a");
    await take();
    queue.addAfter("b", 1000);
    queue.add("c");

    expect(queue.add("d")).toBe(false);
    expect(queue.addAfter("d", 5)).toBe(false);
    expect([queue.add("a"), queue.add("b"), queue.add("c")]).toEqual([true, true, true]);
    expect(await metricValue(registry, "raft_operator_workqueue_refused_total")).toBe(2);
  });

  it("drops what waits when it is cleared, and takes keys again", async () => {
    const { queue, clock, take } = createQueue();
    queue.add("a");
    queue.addAfter("b", 10);
    queue.retry("c");

    queue.clear();
    clock.advance(100_000);
    expect(queue.depth).toBe(0);
    expect(clock.timerCount).toBe(0);

    queue.add("d");
    expect(await take()).toBe("d");
    expect(queue.retry("c")).toBe(200);
  });

  it("refuses everything once closed and releases those who wait", async () => {
    const { queue, take } = createQueue();
    const waiting = take();

    queue.close();

    expect(await waiting).toBeNull();
    expect(queue.add("a")).toBe(false);
    expect(await take()).toBeNull();
  });

  it("measures depth, adds, retries and the time that keys wait and are worked on", async () => {
    const { queue, clock, registry, take } = createQueue();
    queue.add("a");
    queue.add("b");
    clock.advance(2000);
    await take();
    clock.advance(3000);
    expect(await metricValue(registry, "workqueue_unfinished_work_seconds")).toBe(3);
    expect(await metricValue(registry, "workqueue_longest_running_processor_seconds")).toBe(3);
    queue.done("a");
    queue.retry("a");

    expect(await metricValue(registry, "workqueue_depth")).toBe(1);
    expect(await metricValue(registry, "workqueue_adds_total")).toBe(2);
    expect(await metricValue(registry, "workqueue_retries_total")).toBe(1);
    const text = await registry.metrics();
    expect(text).toContain('workqueue_queue_duration_seconds_sum{name="q"} 2');
    expect(text).toContain('workqueue_work_duration_seconds_sum{name="q"} 3');
  });
});

describe("a work queue that namespaces and clusters share", () => {
  /** Returns the keys that four workers get, none of which finishes. It is updated later. */
  async function occupy(take: () => Promise<string | null>): Promise<(string | null)[]> {
    const taken: (string | null)[] = [];
    for (let worker = 0; worker < 4; worker += 1) {
      void take().then((key) => taken.push(key));
    }
    await Promise.resolve();
    return taken;
  }

  it("admits and serves another namespace at once when one has filled its share", async () => {
    const { queue, take } = createQueue({ keysMax: 10_000 });
    for (let number = 0; number < 10_000; number += 1) {
      queue.add(`flood/${number}`);
    }

    expect([queue.add("flood/more"), queue.add("team/revoked")]).toEqual([false, true]);
    expect([await take(), await take()]).toEqual(["flood/0", "team/revoked"]);
  });

  it("frees a namespace's places when its keys are done or cleared, but not while delayed", async () => {
    const { queue, take } = createQueue({ keysMax: 1 });
    queue.add("a/1");
    await take();
    queue.done("a/1");
    expect(queue.add("a/2")).toBe(true);
    await take();
    queue.addAfter("a/2", 10);
    queue.done("a/2");
    expect(queue.add("a/3")).toBe(false);
    queue.clear();
    expect(queue.add("a/3")).toBe(true);
  });

  it("keeps a worker free while two clusters do not respond, even within their namespaces", async () => {
    const { queue, take } = createQueue();
    for (const cluster of ["down", "stuck"]) {
      for (let number = 0; number < 20; number += 1) {
        queue.add(`team-${number}/user@${cluster}`);
      }
    }
    const taken = await occupy(take);
    expect(taken).toHaveLength(3);

    queue.add("team-9/revoked@healthy");
    await Promise.resolve();

    expect(taken.slice(3)).toEqual(["team-9/revoked@healthy"]);
  });

  it("gives one namespace half of the workers, however many clusters it uses", async () => {
    const { queue, take } = createQueue();
    for (const cluster of ["a", "b", "c", "d"]) {
      queue.add(`team/user@${cluster}`);
    }
    const taken = await occupy(take);
    expect(taken).toEqual(["team/user@a", "team/user@b"]);

    queue.done("team/user@a");
    await Promise.resolve();

    expect(taken.slice(2)).toEqual(["team/user@c"]);
  });

  it("serves namespaces round-robin with the workers of a cluster that they share", async () => {
    const { queue, take } = createQueue();
    for (let number = 0; number < 50; number += 1) {
      queue.add(`flood/${number}@shared`);
      queue.add(`torrent/${number}@shared`);
    }
    const taken = await occupy(take);
    queue.add("team/revoked@shared");

    for (let round = 0; round < 3; round += 1) {
      queue.done(taken[round] ?? "");
      void take().then((key) => taken.push(key));
      await Promise.resolve();
    }

    expect(taken).toContain("team/revoked@shared");
  });
});
