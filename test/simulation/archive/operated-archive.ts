import { Registry } from "prom-client";
import { statusOf as statusPage } from "../../../src/backup/archive/archive-status.ts";
import { ArchiveReconciler } from "../../../src/operator/backup/archive-reconciler.ts";
import { type ArchiveReport, reportOf } from "../../../src/operator/backup/archive-report.ts";
import type { ArchiveStatus } from "../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../src/operator/crd/host-error.ts";
import { ARCHIVE_LABEL, HTTP_PORT } from "../../../src/operator/crd/names.ts";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../src/operator/kube-runtime/kube-client.ts";
import type {
  KubeRequest,
  KubeResponse,
} from "../../../src/operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../../src/operator/kube-runtime/runtime-metrics.ts";
import { integerAt, valueAt } from "../../../src/utils/json.ts";
import { type FakeAnswer, FakeApiAnswers, statusOf } from "../../support/fake-api-answers.ts";
import {
  FakeApiObjects,
  FakeRefusal,
  type Json,
  mergePatch,
  type WriteScope,
} from "../../support/fake-api-objects.ts";
import { ManualClock } from "../../support/manual-clock.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { MapDestination } from "./world.ts";
import { FOLDER, LATENCY_MAX_MS, type World, Writer, type WriterSettings } from "./writer.ts";

const KEY = { namespace: "default", name: "demo" };
const METRICS = new RuntimeMetrics({ registry: new Registry() });
const CONTROLLER_INTERVAL_MS = 1000;
/** For so long an old pod runs beside the one that replaces it. */
const OVERLAP_MS = 4000;
const TAKEOVER_MAX_MS = 15_000;

class Bucket extends MapDestination {
  override locationOf(key: string): string {
    return `s3://b/${key}`;
  }
}

interface Pod {
  readonly name: string;
  readonly address: string;
  readonly template: string;
  readonly writer: Writer;
  readonly startedMs: number;
}

/**
 * A cluster with a continuous backup on a played Kubernetes. The real operator keeps the
 * Deployment, whose pods are real writers. Operators die at random requests, before or after these
 * take effect.
 */
export class OperatedArchive {
  /** Of the operator's requests. */
  killedPercent = 0;
  operatorsKilled = 0;
  /** Bugs of operators. */
  readonly failures: unknown[] = [];
  /** Also those that have ended. */
  readonly writers: Writer[] = [];
  readonly #world: World;
  readonly #settings: WriterSettings;
  readonly #objects = new FakeApiObjects();
  readonly #answers = new FakeApiAnswers({ objects: this.#objects });
  #pods: readonly Pod[] = [];

  constructor(world: World, settings: WriterSettings) {
    this.#world = world;
    this.#settings = settings;
    const scope = this.#scope("raftclusters", KEY.name);
    const destination = { s3: { bucket: "b" } };
    const backup = { schedule: "0 3 * * *", destination, keep: 7, suspend: false };
    this.#objects.create(scope, raftCluster(KEY.name));
    this.changeSpec({ backup: { ...backup, continuous: { days: 7 } } });
    const status = { clusterID: "c1", image: "node:1" };
    this.#objects.update(scope, (old) => ({ ...old, status }), "status");
    this.#inBackground(this.#runOperator(0));
    this.#inBackground(this.#runController());
  }

  get status(): ArchiveStatus | undefined {
    const cluster = this.#objects.get(this.#scope("raftclusters", KEY.name));
    return valueAt(cluster, "status", "archive") as ArchiveStatus | undefined;
  }

  get running(): readonly Writer[] {
    return this.#pods.map(({ writer }) => writer);
  }

  changeSpec(spec: object): void {
    const scope = this.#scope("raftclusters", KEY.name);
    this.#objects.update(scope, (old) => mergePatch(old, { spec }) as Json, "main");
  }

  deleteDeployment(): void {
    const scope = this.#scope("deployments", "demo-archive");
    if (this.#objects.get(scope) !== null) {
      this.#objects.delete(scope, {});
    }
  }

  /** With their buffers, as when a machine dies. */
  losePods(): void {
    for (const pod of this.#pods) {
      pod.writer.kill();
      this.#remove(pod);
    }
  }

  #inBackground(work: Promise<void>): void {
    work.catch((error: unknown) => this.failures.push(error));
  }

  async #runOperator(afterMs: number): Promise<void> {
    const { time } = this.#world;
    await time.sleep(afterMs);
    const transport = { send: (request: KubeRequest) => this.#send(request) };
    const reconciler = new ArchiveReconciler({
      client: new KubeClient(KUBE_CLIENT_DEFAULTS, {
        transport,
        clock: new ManualClock(),
        metrics: METRICS,
      }),
      events: { record: () => undefined },
      nowMs: () => time.now(),
      ask: async (address) => this.#reportAt(address),
    });
    for (;;) {
      let waitMs = CONTROLLER_INTERVAL_MS;
      try {
        const { requeueAfterMs } = await reconciler.reconcile(KEY, new AbortController().signal);
        // Stands for the events of its watches.
        waitMs = Math.min(requeueAfterMs ?? Infinity, this.#world.random.below(10_000));
      } catch (error) {
        if (!(error instanceof HostError && error.code === "CONFLICT")) {
          throw error;
        }
      }
      await time.sleep(waitMs);
    }
  }

  async #send(request: KubeRequest): Promise<KubeResponse> {
    const { time, random } = this.#world;
    await time.sleep(random.below(LATENCY_MAX_MS));
    await this.#maybeDie();
    const { status, body } = this.#answer(request);
    await this.#maybeDie();
    return { status, headers: {}, text: async () => JSON.stringify(body), chunks: () => null };
  }

  async #maybeDie(): Promise<void> {
    const { random } = this.#world;
    if (random.chance(this.killedPercent)) {
      this.operatorsKilled += 1;
      this.#inBackground(this.#runOperator(random.below(TAKEOVER_MAX_MS)));
      await new Promise(() => undefined);
    }
  }

  #answer({ method, url, body, contentType = "" }: KubeRequest): FakeAnswer {
    const { pathname: path, searchParams: query } = new URL(url, "http://simulation");
    const json = body === undefined ? null : (JSON.parse(body) as Json);
    const request = { method, path, query, contentType, body: json };
    try {
      return this.#answers.answer(request, this.#answers.route(path)!);
    } catch (error) {
      if (error instanceof FakeRefusal) {
        return { status: error.status, body: statusOf(error) };
      }
      throw error;
    }
  }

  #reportAt(address: string): ArchiveReport | null {
    const state = this.#pods.find((pod) => pod.address === address)?.writer.archiver?.state();
    const folder = { destination: new Bucket(this.#world.bucket), key: FOLDER };
    return state === undefined ? null : reportOf(statusPage(state, folder));
  }

  /** Plays the controller of Deployments: a new pod first, and then the old one ends. */
  async #runController(): Promise<void> {
    const { time } = this.#world;
    for (;;) {
      await time.sleep(CONTROLLER_INTERVAL_MS);
      const deployment = this.#objects.get(this.#scope("deployments", "demo-archive"));
      const isWanted = integerAt(deployment, "spec", "replicas") === 1;
      const template = JSON.stringify(valueAt(deployment, "spec", "template") ?? null);
      const current = isWanted
        ? (this.#pods.find((pod) => pod.template === template) ?? this.#start(template))
        : null;
      if (current === null || time.now() - current.startedMs >= OVERLAP_MS) {
        for (const old of this.#pods.filter((pod) => pod !== current)) {
          old.writer.stop();
          this.#remove(old);
        }
      }
    }
  }

  #start(template: string): Pod {
    const writer = new Writer(this.#world, this.#settings);
    const number = this.writers.push(writer);
    const [name, podIP] = [`demo-archive-${number}`, `10.0.0.${number}`];
    this.#objects.create(this.#scope("pods", name), {
      metadata: { labels: { [ARCHIVE_LABEL]: KEY.name } },
      status: {
        phase: "Running",
        podIP,
        containerStatuses: [{ name: "node", state: { running: {} } }],
      },
    });
    const address = `${podIP}:${HTTP_PORT}`;
    const pod = { name, address, template, writer, startedMs: this.#world.time.now() };
    this.#pods = [...this.#pods, pod];
    return pod;
  }

  #remove(pod: Pod): void {
    this.#objects.delete(this.#scope("pods", pod.name), {});
    this.#pods = this.#pods.filter((other) => other !== pod);
  }

  #scope(plural: string, name: string): WriteScope {
    return { kind: this.#answers.kind(plural), namespace: KEY.namespace, name };
  }
}
