import { KubernetesRestores } from "./backup/kubernetes-restores.ts";
import { restoreVersion } from "./crd/restore.ts";
import type { ListingDependencies } from "./backup/list-backups.ts";
import { checkFounding, restoreSnapshot } from "./backup/restore-snapshot.ts";
import { randomUUID } from "node:crypto";
import { setMaxListeners } from "node:events";
import { hostname } from "node:os";
import { collectDefaultMetrics, Registry } from "prom-client";
import type { Clock } from "../utils/clock.ts";
import { registerLogMetrics } from "../utils/log-metrics.ts";
import type { Logger } from "../utils/logger.ts";
import { AdminClient } from "./admin/admin-client.ts";
import { API_GROUP } from "./crd/api-types.ts";
import { createBackupLoops } from "./backup/backup-loops.ts";
import { ClusterReconciler } from "./reconcile/cluster-reconciler.ts";
import { Fleet } from "./reconcile/fleet.ts";
import { isOfKind } from "./kube-runtime/kube-object.ts";
import { closureVersion } from "./crd/closed-cluster.ts";
import { type ClusterKey, keyText, OPERATOR_NAME } from "./crd/names.ts";
import { rotationVersion } from "./crd/rotation.ts";
import { EVENT_RECORDER_DEFAULTS, EventRecorder } from "./kube-runtime/event-recorder.ts";
import { HealthServer } from "./kube-runtime/http.ts";
import { INFORMER_DEFAULTS } from "./kube-runtime/informer.ts";
import { KUBE_CLIENT_DEFAULTS, KubeClient } from "./kube-runtime/kube-client.ts";
import type { KubeTransport } from "./kube-runtime/kube-transport.ts";
import { RAFT_CLUSTERS, VOLUME_CLAIMS } from "./kube-runtime/kube-kinds.ts";
import { isLeaseHeld } from "./kube-runtime/lease-holder.ts";
import { LEASE_DEFAULTS, LeaseElection } from "./kube-runtime/lease-election.ts";
import { LEADER_WATCH_DEFAULTS, LeaderWatch } from "./reconcile/leader-watch.ts";
import { MainLoop } from "./kube-runtime/main-loop.ts";
import { METRICS_ACCESS_DEFAULTS, MetricsAccess } from "./kube-runtime/metrics-access.ts";
import { keyOf } from "./kube-runtime/optional-watches.ts";
import { RuntimeMetrics } from "./kube-runtime/runtime-metrics.ts";
import { registerClusterMetrics } from "./kubernetes-host/cluster-metrics.ts";
import { checkProtection } from "./kubernetes-host/deletion-protection.ts";
import { EndingNamespaces } from "./kubernetes-host/ending-namespaces.ts";
import { KubernetesHost } from "./kubernetes-host/kubernetes-host.ts";
import { KubernetesRotation } from "./kubernetes-host/kubernetes-rotation.ts";
import { KubernetesUsers } from "./kubernetes-host/kubernetes-users.ts";
import type { AdminDial } from "./kubernetes-host/observation.ts";
import { OwnedObjects } from "./kubernetes-host/owned-objects.ts";
import { WATCHED_KINDS } from "./kubernetes-host/watched-kinds.ts";
import { registerMirrorMetrics } from "./mirrors/mirror-metrics.ts";
import { MirrorReconciler } from "./mirrors/mirror-reconciler.ts";
import { WATCHED_FOR_MIRRORS } from "./mirrors/watched-mirrors.ts";
import { askStatus } from "./raftctl-pods/ask-status.ts";
import { createAdminToken } from "./rotation/new-credentials.ts";
import { UserAdminClient } from "./admin/user-admin.ts";
import { RulesReconciler } from "./users/rules-reconciler.ts";
import { SharedClusters } from "./users/shared-clusters.ts";
import { findUndeclaredUsers } from "./kubernetes-host/undeclared-users.ts";
import { registerUserMetrics } from "./kubernetes-host/user-metrics.ts";
import { AdmissionClient } from "./users/admission-calls.ts";
import { userNameOf } from "./users/raft-user.ts";
import type { AdmissionHost } from "./facts/admission-host.ts";
import { SharedSecret } from "./kubernetes-host/shared-secret.ts";
import { UserReconciler } from "./users/user-reconciler.ts";
import {
  clusterOfWatched,
  declaredOfWatched,
  liveOfWatched,
  progressOfWatched,
  WATCHED_FOR_RULES,
  WATCHED_USERS,
} from "./kubernetes-host/watched-users.ts";

export interface OperatorProcessOptions {
  /** The namespaces to watch. An empty list means all namespaces. */
  readonly namespaces: readonly string[];
  readonly defaultNodeImage: string;
  /** The operator's image, if it is not `defaultNodeImage`. */
  readonly ownImage?: string | null;
  /**
   * The CPU architectures that the default node image runs on, named as in the label
   * `kubernetes.io/arch`.
   */
  readonly defaultNodeArchitectures: readonly string[];
  /** The hosts beside Azure's and Google's own to which backup pods may send their tokens. */
  readonly tokenHosts?: readonly string[];
  /** The namespace of the pod that this process runs in; null outside of the cluster. */
  readonly podNamespace: string | null;
  /**
   * The Lease for leader election among operators. Null turns leader election off, which is only
   * safe if no other operator runs.
   */
  readonly lease: { readonly namespace: string; readonly name: string } | null;
  readonly listenHttp: { readonly host: string; readonly port: number };
  /**
   * Whether requests for metrics must be authenticated and authorized through the Kubernetes API
   * server.
   */
  readonly metricsAuthentication: boolean;
  /** How long a canary must run if the cluster's spec does not say. */
  readonly canarySeconds: number;
  /** The most clusters that roll out one image at the same time. */
  readonly rolloutsMax: number;
  readonly workers: number;
  readonly adminDial: AdminDial;
  readonly resyncMs: number;
  readonly reconcileTimeoutMs: number;
  readonly drainMs: number;
}

export interface OperatorProcessDependencies {
  readonly transport: KubeTransport;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly crashPoint: (name: string) => void;
}

/** The most resources of one kind and namespace that are queued. */
const KEYS_MAX = 10_000;
/** How long the operator may take to write its last Kubernetes events when the process stops. */
const EVENTS_DRAIN_MS = 3_000;

/** Creates and connects all parts of the operator in one process. */
export class OperatorProcess {
  readonly #options: OperatorProcessOptions;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #http: HealthServer;
  readonly #events: EventRecorder;
  readonly #reconciler: ClusterReconciler;
  readonly #loop: MainLoop;
  readonly #backups: readonly MainLoop[];
  readonly #users: MainLoop;
  readonly #rules: RulesReconciler;
  readonly #sharedClusters: SharedClusters;
  readonly #rulesLoop: MainLoop;
  readonly #mirrors: MainLoop;
  readonly #ending: EndingNamespaces;
  readonly #admin: AdminClient = new AdminClient();
  readonly #leaders: LeaderWatch;
  readonly #election: LeaseElection | null;

  constructor(options: OperatorProcessOptions, dependencies: OperatorProcessDependencies) {
    const { clock, logger } = dependencies;
    this.#options = options;
    this.#clock = clock;
    this.#logger = logger;
    const registry = new Registry();
    collectDefaultMetrics({ register: registry });
    registerLogMetrics(registry);
    const metrics = new RuntimeMetrics({ registry });
    const client = new KubeClient(KUBE_CLIENT_DEFAULTS, {
      transport: dependencies.transport,
      clock,
      metrics,
    });
    const shared = { client, clock, unixMs: Date.now, random: Math.random, logger, metrics };
    const identity = `${hostname()}_${randomUUID()}`;
    this.#events = new EventRecorder(
      {
        ...EVENT_RECORDER_DEFAULTS,
        controller: `${API_GROUP}/${OPERATOR_NAME}`,
        instance: identity,
      },
      shared,
    );
    this.#leaders = new LeaderWatch(LEADER_WATCH_DEFAULTS, {
      connect: (target) => this.#admin.connect(target),
      clock,
    });
    const host = new KubernetesHost(
      { adminDial: options.adminDial, operatorNamespace: options.podNamespace },
      {
        client,
        events: this.#events,
        clock,
        unixMs: Date.now,
        newToken: createAdminToken,
        hasSeen: (ref) => this.#loop.hasSeen(ref),
        restoreSnapshot: (cluster, facts, signal) =>
          restoreSnapshot(cluster, { ...facts, ...this.#jobSettings }, signal),
      },
    );
    this.#reconciler = this.#createReconciler({ client, host, users: () => users }, dependencies);
    metrics.followOthers(() => this.#reconciler.leftToOthers);
    metrics.followClosedNamespaces(() => this.#loop.closedNamespaces);
    metrics.followReadiness(() => this.#notReadyCauses().length === 0);
    registerClusterMetrics({
      registry,
      clusters: () => this.#loop.objects,
      claims: () => this.#loop.objectsOf(VOLUME_CLAIMS),
    });
    registerUserMetrics({ registry, users: () => this.#users.objects });
    registerMirrorMetrics({ registry, mirrors: () => this.#mirrors.objects });
    const userHost = new KubernetesUsers({ client, host, events: this.#events });
    const { rules, users, clusters } = this.#createUserReconcilers(userHost, host);
    this.#rules = rules;
    this.#sharedClusters = clusters;
    // When a namespace is deleted, the operator can lose its permissions there before it has
    // removed its finalizers. That only concerns its own namespace and those that it was told to
    // watch, so only these get special care. In all others, it keeps its permissions until
    // everything is cleaned up.
    const own = options.lease?.namespace;
    this.#ending = new EndingNamespaces({
      ...shared,
      releaseUsers: async (namespace, signal) =>
        await users.releaseAll(await userHost.heldUsers(namespace, signal), signal),
      namespaces: () =>
        [...this.#loop.resources, ...this.#users.resources, ...this.#mirrors.resources].flatMap(
          ({ namespace }) =>
            options.namespaces.length > 0 || namespace === own ? [namespace] : [],
        ),
    });
    const loop = {
      namespaces: options.namespaces,
      resyncMs: options.resyncMs,
      reconcileTimeoutMs: options.reconcileTimeoutMs,
      drainMs: options.drainMs,
      informer: INFORMER_DEFAULTS,
      // The backoff after a failed reconcile is at most the interval between two reconciles of a
      // healthy cluster, so that one write that the API server keeps refusing does not delay other
      // repairs.
      queue: { backoff: { baseMs: 200, maxMs: 30_000 }, keysMax: KEYS_MAX },
    };
    this.#backups = createBackupLoops(loop, {
      ...shared,
      events: this.#events,
      defaultImage: this.#jobSettings.operatorImage,
      tokenHosts: options.tokenHosts,
    });
    this.#users = new MainLoop(
      { ...loop, controller: "raftuser", workers: options.workers, watched: [WATCHED_USERS] },
      {
        ...shared,
        reconciler: this.#ending.spare(users),
        // A cluster that does not exist cannot keep a worker waiting.
        clusterOf: (user) => {
          const cluster = clusterOfWatched(user);
          return this.#loop.hasSeen({ kind: RAFT_CLUSTERS, ...cluster }) ? cluster : null;
        },
      },
    );
    this.#rulesLoop = new MainLoop(
      {
        ...loop,
        controller: "tenantrules",
        workers: options.workers,
        watched: [WATCHED_FOR_RULES],
      },
      { ...shared, reconciler: this.#ending.spare(rules) },
    );
    const mirrors = new MirrorReconciler({
      client,
      events: this.#events,
      nowMs: Date.now,
      ask: askStatus,
    });
    this.#mirrors = new MainLoop(
      { ...loop, controller: "raftmirror", workers: options.workers, watched: WATCHED_FOR_MIRRORS },
      { ...shared, reconciler: this.#ending.spare(mirrors) },
    );
    this.#loop = new MainLoop(
      {
        ...loop,
        controller: "raftcluster",
        workers: options.workers,
        watched: WATCHED_KINDS,
      },
      {
        ...shared,
        reconciler: this.#ending.spare(this.#reconciler),
        onChange: (key, { hidden, primary }, object) => {
          this.#reconciler.noticeChange(key, { isHidden: hidden === true });
          const version =
            closureVersion(object) ?? rotationVersion(object) ?? restoreVersion(object);
          if (primary && version !== null) {
            this.#lookAtDependents(key);
          }
        },
      },
    );
    this.#election =
      options.lease === null
        ? null
        : new LeaseElection({ ...LEASE_DEFAULTS, ...options.lease, identity }, shared);
    this.#http = new HealthServer(options.listenHttp, {
      registry,
      readiness: () => this.#notReadyCauses(),
      logger: this.#logger,
      access: options.metricsAuthentication
        ? new MetricsAccess(METRICS_ACCESS_DEFAULTS, shared)
        : null,
    });
  }

  /**
   * Runs the operator until the signal aborts. It then starts no new reconciles, waits for the
   * running ones, releases the Lease, and writes the last events.
   *
   * @throws ListenError if the HTTP port is taken, LeaseLostError if work continued after the Lease
   * was lost, InvariantError for a bug.
   */
  async run(signal: AbortSignal): Promise<void> {
    const port = await this.#http.listen();
    this.#logger.info("operator started", { httpPort: port, namespaces: this.#options.namespaces });
    const background = new AbortController();
    const drain = new AbortController();
    const watching = Promise.all(
      [this.#loop, this.#users, this.#rulesLoop, this.#mirrors, ...this.#backups].map((loop) =>
        loop.watch(background.signal),
      ),
    );
    const releasing = this.#ending.run(background.signal);
    const recording = this.#events.run(background.signal, drain.signal);
    try {
      await this.#lead(signal);
    } finally {
      background.abort();
      const timer = this.#clock.after(EVENTS_DRAIN_MS, () => drain.abort());
      await Promise.all([watching, releasing, recording]);
      timer[Symbol.dispose]();
      await this.#http.close();
      this.#logger.info("operator stopped");
    }
  }

  async #lead(signal: AbortSignal): Promise<void> {
    if (this.#election === null) {
      await this.#reconcile({ stop: signal, fence: new AbortController().signal });
      return;
    }
    await this.#election.run(signal, (fence) => this.#reconcile({ stop: signal, fence }));
  }

  async #reconcile(signals: Parameters<MainLoop["reconcile"]>[0]): Promise<void> {
    // This operator has just become the active one. It drops its cached observations of the
    // clusters, because another operator may have changed them while it held the leader election
    // Lease.
    this.#reconciler.forgetLooks();
    const ended = new AbortController();
    // The operator polls the Raft leaders of many clusters at once. Each of these calls adds a
    // listener to this abort signal, and Node.js would warn of more than ten.
    setMaxListeners(0, ended.signal);
    const watching = this.#leaders.run(ended.signal, (key) => this.#loop.look(key));
    try {
      await this.#reconcileAll(signals);
    } finally {
      ended.abort();
      await watching;
    }
  }

  /**
   * Runs the reconcile loops of all resource kinds. If one loop throws, which means a bug, all of
   * them are stopped.
   */
  async #reconcileAll({ stop, fence }: Parameters<MainLoop["reconcile"]>[0]): Promise<void> {
    const failed = new AbortController();
    const ending = AbortSignal.any([stop, failed.signal]);
    // Each loop adds several listeners to both signals, and Node.js would warn of more than ten.
    setMaxListeners(0, ending, fence);
    const results = await Promise.allSettled(
      [this.#loop, this.#users, this.#rulesLoop, this.#mirrors, ...this.#backups].map((loop) =>
        loop.reconcile({ stop: ending, fence }).catch((error: unknown) => {
          failed.abort();
          throw error;
        }),
      ),
    );
    for (const result of results) {
      if (result.status === "rejected") {
        throw result.reason;
      }
    }
  }

  /**
   * Queues the RaftUsers and RaftMirrors of a cluster that was closed, opened, rotated or restored,
   * or whose rules for tenants have changed.
   */
  #lookAtDependents(cluster: ClusterKey): void {
    for (const loop of [this.#users, this.#mirrors]) {
      for (const object of loop.objects) {
        if (keyText(clusterOfWatched(object)) === keyText(cluster)) {
          loop.look(keyOf(object));
        }
      }
    }
  }

  get #jobSettings(): Pick<ListingDependencies, "operatorImage" | "tokenHosts"> {
    const { ownImage, defaultNodeImage, tokenHosts } = this.#options;
    return { operatorImage: ownImage ?? defaultNodeImage, tokenHosts };
  }

  #notReadyCauses(): readonly string[] {
    const causes = [...this.#loop.failures];
    if (!this.#loop.hasSynced) {
      causes.push("not every kind has been listed yet");
    }
    if (this.#election !== null && this.#election.failure !== null) {
      causes.push(this.#election.failure);
    }
    return causes;
  }

  #createUserReconcilers(
    host: KubernetesUsers,
    { certificates }: KubernetesHost,
  ): {
    readonly rules: RulesReconciler;
    readonly users: UserReconciler;
    readonly clusters: SharedClusters;
  } {
    const shared = { host, users: new UserAdminClient(), logger: this.#logger, nowMs: Date.now };
    const clusters = new SharedClusters({ ...shared, certificates, admin: this.#admin });
    const onChanged = (cluster: ClusterKey): void => {
      this.#loop.look(cluster);
      this.#lookAtDependents(cluster);
    };
    const onCreated = (cluster: ClusterKey): void => {
      this.#loop.look(cluster);
      this.#rulesLoop.look(cluster);
    };
    const rules = new RulesReconciler({ ...shared, clusters, onChanged });
    return {
      rules,
      clusters,
      users: new UserReconciler({ ...shared, admin: this.#admin, clusters, rules, onCreated }),
    };
  }

  #createAdmissions(client: KubeClient, users: () => UserReconciler): AdmissionHost {
    const secret = new SharedSecret({ client });
    const usersOf = (cluster: ClusterKey) =>
      liveOfWatched(this.#users.objects, cluster).map((key) => ({
        key,
        name: userNameOf({ metadata: key }),
      }));
    return {
      change: (...request) => secret.changeAdmission(...request),
      users: async (cluster, admission) =>
        this.#users.seesAll
          ? usersOf(cluster.metadata).map(({ key, name }) => ({
              name,
              ...users().standingOf(key, admission),
            }))
          : null,
      wakeUsers: ({ metadata }, names) => {
        this.#sharedClusters.forget(metadata);
        const wanted = new Set(names);
        for (const { key } of usersOf(metadata).filter(({ name }) => wanted.has(name))) {
          this.#users.look(key);
        }
      },
      applyRules: async ({ metadata }, signal) =>
        (await this.#rules.reconcile(metadata, signal)).outcome,
      calls: new AdmissionClient(),
    };
  }

  #createReconciler(
    {
      client,
      host,
      users,
    }: {
      readonly client: KubeClient;
      readonly host: KubernetesHost;
      readonly users: () => UserReconciler;
    },
    dependencies: OperatorProcessDependencies,
  ): ClusterReconciler {
    const { lease, canarySeconds, rolloutsMax } = this.#options;
    const clusters = () =>
      this.#loop.seesAll ? this.#loop.objects.filter((one) => isOfKind(one, RAFT_CLUSTERS)) : null;
    const fleet = new Fleet({ rolloutsMax }, { clusters, now: Date.now });
    const objects = new OwnedObjects({ client });
    return new ClusterReconciler(
      {
        defaultImage: this.#options.defaultNodeImage,
        defaultArchitectures: this.#options.defaultNodeArchitectures,
        name: lease && `${lease.namespace}/${lease.name}`,
      },
      {
        host,
        isWatched: () => this.#loop.seesAll,
        admin: this.#admin,
        leaders: this.#leaders,
        rollouts: { canarySeconds, askFleet: (cluster, image) => fleet.ask(cluster, image) },
        undeclaredUsers: (question, signal) =>
          findUndeclaredUsers(
            question,
            {
              users: new UserAdminClient(),
              raftUsers: () => (this.#users.seesAll ? this.#users.objects : null),
            },
            signal,
          ),
        admissions: this.#createAdmissions(client, users),
        tenantRules: (cluster) => this.#rules.outcomeOf(cluster),
        restores: new KubernetesRestores({
          client,
          tokenHosts: this.#options.tokenHosts,
          users: (cluster) =>
            this.#users.seesAll
              ? declaredOfWatched(this.#users.objects, cluster.metadata, (user) =>
                  users().outcomeOf(user, cluster),
                )
              : null,
        }),
        checkFounding: (cluster, signal) =>
          checkFounding(
            cluster,
            { ...this.#jobSettings, client, objects, nowMs: Date.now() },
            signal,
          ),
        checkProtection: (question, signal) =>
          checkProtection(question, { client, nowMs: this.#clock.now() }, signal),
        rotation: new KubernetesRotation({
          client,
          users: async ({ metadata }) =>
            this.#users.seesAll ? progressOfWatched(this.#users.objects, metadata) : null,
        }),
        isRunning: (path, signal) => isLeaseHeld(client, { path, nowMs: Date.now() }, signal),
        logger: dependencies.logger,
        now: Date.now,
        newClusterId: randomUUID,
        crashPoint: dependencies.crashPoint,
      },
    );
  }
}
