import type { Registry } from "prom-client";
import { MetricSet, type Series } from "../../utils/metric-set.ts";

const SECONDS_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60];

/**
 * Uses the metric names and labels of controller-runtime, so that existing dashboards work
 * unchanged, and a few of our own (`raft_operator_*`). The metrics registry belongs to the process
 * and is passed in.
 */
export class RuntimeMetrics {
  #isReady = (): boolean => false;
  #leftToOthers = (): number => 0;
  #closedNamespaces = (): readonly string[] => [];
  readonly #runningWork = new Map<string, () => readonly number[]>();
  readonly #set = new MetricSet();
  readonly reconcileTotal = this.#set.counter(
    "controller_runtime_reconcile_total",
    "Reconciles by result",
    ["controller", "result"],
  );
  readonly reconcileErrorsTotal = this.#set.counter(
    "controller_runtime_reconcile_errors_total",
    "Reconciles that failed",
    ["controller"],
  );
  readonly reconcilePanicsTotal = this.#set.counter(
    "controller_runtime_reconcile_panics_total",
    "Reconciles that ended with a bug of this program",
    ["controller"],
  );
  readonly reconcileTimeSeconds = this.#set.histogram(
    "controller_runtime_reconcile_time_seconds",
    "Time of one reconcile",
    { buckets: SECONDS_BUCKETS, labels: ["controller"] },
  );
  readonly activeWorkers = this.#set.gauge(
    "controller_runtime_active_workers",
    "Workers that reconcile now",
    ["controller"],
  );
  readonly maxConcurrentReconciles = this.#set.gauge(
    "controller_runtime_max_concurrent_reconciles",
    "Maximum number of workers",
    ["controller"],
  );
  readonly queueDepth = this.#set.gauge("workqueue_depth", "Keys ready for a worker", ["name"]);
  readonly queueAddsTotal = this.#set.counter("workqueue_adds_total", "Keys that became ready", [
    "name",
  ]);
  readonly queueRetriesTotal = this.#set.counter(
    "workqueue_retries_total",
    "Keys put back with backoff",
    ["name"],
  );
  readonly queueDurationSeconds = this.#set.histogram(
    "workqueue_queue_duration_seconds",
    "Time that a key waits for a worker",
    { buckets: SECONDS_BUCKETS, labels: ["name"] },
  );
  readonly queueWorkDurationSeconds = this.#set.histogram(
    "workqueue_work_duration_seconds",
    "Time that a worker spends on a key",
    { buckets: SECONDS_BUCKETS, labels: ["name"] },
  );
  readonly queueRefusedTotal = this.#set.counter(
    "raft_operator_workqueue_refused_total",
    "Resources that were not queued for a reconcile, because their namespace already has too many in the queue",
    ["name"],
  );
  readonly queueUnfinishedSeconds = this.#set.readGauge(
    "workqueue_unfinished_work_seconds",
    "Total time that workers have spent on their current keys",
    this.#perQueue((seconds) => seconds.reduce((sum, value) => sum + value, 0)),
  );
  readonly queueLongestRunningSeconds = this.#set.readGauge(
    "workqueue_longest_running_processor_seconds",
    "Longest time that a worker has spent on its current key",
    this.#perQueue((seconds) => Math.max(0, ...seconds)),
  );
  readonly restClientRequestsTotal = this.#set.counter(
    "rest_client_requests_total",
    "Requests to the API server by status code",
    ["code", "method"],
  );
  readonly leaderElectionMasterStatus = this.#set.gauge(
    "leader_election_master_status",
    "1 while this process holds the Lease",
    ["name"],
  );
  readonly informerSynced = this.#set.gauge(
    "raft_operator_informer_synced",
    "1 once the operator has listed all Kubernetes objects of this kind",
    ["kind"],
  );
  readonly informerObjects = this.#set.gauge(
    "raft_operator_informer_objects",
    "Kubernetes objects of this kind that the operator knows",
    ["kind"],
  );
  readonly informerRelistsTotal = this.#set.counter(
    "raft_operator_informer_relists_total",
    "Times that the operator has listed all Kubernetes objects of this kind",
    ["kind"],
  );
  readonly informerErrorsTotal = this.#set.counter(
    "raft_operator_informer_errors_total",
    "Failed attempts to list or watch Kubernetes objects of this kind",
    ["kind"],
  );
  readonly eventsTotal = this.#set.counter(
    "raft_operator_events_total",
    "Kubernetes events by result: written, series (counted as a repetition of an earlier event), dropped or failed",
    ["result"],
  );

  constructor(dependencies: { readonly registry: Registry }) {
    this.#set.addTo(dependencies.registry);
    const metrics = new MetricSet(dependencies.registry);
    metrics.readGauge(
      "raft_operator_namespace_forbidden",
      "1 for each namespace of --watch-namespaces in which the operator has no permissions",
      {
        labels: ["namespace"],
        read: () => this.#closedNamespaces().map((namespace) => [{ namespace }, 1]),
      },
    );
    metrics.readGauge(
      "raft_operator_ready",
      "1 while this pod is ready, and 0 while it cannot list or watch a kind of object or cannot use its Lease",
      () => Number(this.#isReady()),
    );
    metrics.readGauge(
      "raft_operator_left_to_others",
      "RaftClusters that this operator leaves alone, because another operator manages them",
      () => this.#leftToOthers(),
    );
  }

  /**
   * Sets the function that is called at each metrics scrape to tell whether the operator is ready.
   */
  followReadiness(isReady: () => boolean): void {
    this.#isReady = isReady;
  }

  /**
   * Sets the function that is called at each metrics scrape to count the RaftClusters that this
   * operator leaves alone because another operator works on them.
   */
  followOthers(count: () => number): void {
    this.#leftToOthers = count;
  }

  /**
   * Sets the function that is asked at each scrape for the watched namespaces in which the operator
   * has no permissions.
   */
  followClosedNamespaces(names: () => readonly string[]): void {
    this.#closedNamespaces = names;
  }

  /**
   * Registers a work queue's function that is called at each metrics scrape. It returns how many
   * seconds each running reconcile has taken so far.
   */
  followQueue(name: string, runningSeconds: () => readonly number[]): void {
    this.#runningWork.set(name, runningSeconds);
  }

  #perQueue(reduce: (seconds: readonly number[]) => number): Series<"name"> {
    return {
      labels: ["name"],
      read: () => [...this.#runningWork].map(([name, running]) => [{ name }, reduce(running())]),
    };
  }
}
