import { Buffer } from "node:buffer";
import { EXIT_CODE } from "../../../../src/cli/exit-codes.ts";
import type { RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import {
  CLUSTER_LABEL,
  RESTORED_FOR_ANNOTATION,
  TOKEN_KEY,
  tokenSecretName,
} from "../../../../src/operator/crd/names.ts";
import { listAt } from "../../../../src/utils/json.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { KvStateMachine } from "../../../../src/state-machine/kv/kv-state-machine.ts";
import { MemoryStorage } from "../../../../src/storage/memory/memory-storage.ts";
import type { KeyValueWrite } from "../../../../src/model/key-value.ts";
import { OrderedRows } from "../../../../src/model/ordered-rows.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { Random } from "../../../support/random.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import type { PodEnd } from "./jobs.ts";
import type { KubeApi } from "./kube-api.ts";
import type { OperatorChecks } from "./operator-checks.ts";
import type { Pods } from "./pods.ts";
import { SNAPSHOT_KEY } from "./restore-checks.ts";

const SNAPSHOT = "old/1.snapshot";
const MISSING = "old/mistyped.snapshot";
const PLACE = { volume: { claimName: "backups" } };
const BACKUP = "nightly";
/** Between two looks of the person who makes the cluster. */
const LOOK_TICKS = 10;

/**
 * A person who makes a cluster from a backup, and does what the operator asks for meanwhile; and
 * the program that fills the first volume.
 */
export class Restoration {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  readonly #kube: KubeApi;
  readonly #pods: Pods;
  readonly #checks: OperatorChecks;
  readonly #random: Random;
  #isChosen = false;
  #isHeld = false;
  #rows = OrderedRows.EMPTY;

  constructor(dependencies: {
    readonly simulation: Simulation;
    readonly api: ApiServer;
    readonly kube: KubeApi;
    readonly pods: Pods;
    readonly checks: OperatorChecks;
  }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
    this.#kube = dependencies.kube;
    this.#pods = dependencies.pods;
    this.#checks = dependencies.checks;
    this.#random = dependencies.simulation.world.random("restoration");
  }

  /** Before the resource is made. */
  start(): void {
    this.#isChosen = true;
    this.#simulation.coverage.add("restores");
    snapshotRows().then(
      (rows) => {
        this.#rows = rows;
      },
      (error: unknown) => {
        this.#simulation.world.violate("restored-data", `there is no snapshot: ${String(error)}`);
      },
    );
    this.#kube.create("raftbackups", {
      metadata: { name: BACKUP },
      spec: { clusterName: "old", destination: PLACE, timeoutSeconds: 60 },
      status: { phase: "Complete", location: SNAPSHOT },
    });
    // The earlier cluster was deleted with --cascade=orphan, as the manual says for a restore.
    this.#kube.create("secrets", {
      metadata: { name: tokenSecretName(KEY.name), labels: { [CLUSTER_LABEL]: KEY.name } },
      data: { [TOKEN_KEY]: Buffer.from("token").toString("base64") },
    });
    if (this.#random.chance(30)) {
      // Somebody has forgotten a volume of an earlier cluster.
      this.#pods.addClaim(this.#random.below(3));
    }
    this.#look();
  }

  rest(): void {
    this.#isHeld = true;
  }

  goOn(): void {
    this.#isHeld = false;
  }

  /** Of a new resource. Once there is a cluster, its volumes are worth more than the backup. */
  specOf(spec: RaftClusterSpec): RaftClusterSpec {
    if (!this.#isChosen || this.#isBegun) {
      return spec;
    }
    const restore = this.#random.weighted([
      [2, { backupName: BACKUP }],
      [2, { source: PLACE, path: SNAPSHOT }],
      [1, { source: PLACE, path: MISSING }],
    ]);
    return { ...spec, bootstrap: { restore } };
  }

  /** `raftctl snapshot restore` in the pod of a Job. */
  fill(job: FakeObject): PodEnd {
    const { volume, life } = this.#simulation.process(0);
    const [container] = listAt(job, "spec", "template", "spec", "containers");
    const path = String(listAt(container, "args")[2]).replace("/backup/", "");
    if (path !== SNAPSHOT) {
      return { exitCode: EXIT_CODE.configuration, message: `raftctl: ${path} does not exist` };
    }
    if (!this.#api.state.claims.has(0)) {
      return { exitCode: EXIT_CODE.failure, message: "raftctl: the volume is gone" };
    }
    this.#checks.restore.filling();
    if (volume.isFilled) {
      // There is only this snapshot, so it is the same restore again.
      return { exitCode: EXIT_CODE.ok, message: "" };
    }
    if (volume.identity.kind === "assigned" || life !== null) {
      return { exitCode: EXIT_CODE.configuration, message: "raftctl: /data is not empty" };
    }
    volume.fill(this.#rows);
    return { exitCode: EXIT_CODE.ok, message: "/data holds revision 2" };
  }

  get #isBegun(): boolean {
    return this.#simulation.processes.some(({ nodeId }) => nodeId !== null);
  }

  #look(): void {
    if (!this.#isHeld && !this.#isBegun) {
      const { cluster } = this.#api.state;
      const messages = cluster?.status?.conditions?.map(({ message }) => message) ?? [];
      for (const message of new Set(messages)) {
        this.#help(message);
      }
    }
    const { world, options } = this.#simulation;
    world.schedule(LOOK_TICKS * options.tickMs * 1000, () => this.#look());
  }

  /** Does what the message of a condition says. */
  #help(message: string): void {
    const { cluster, claims } = this.#api.state;
    const job = /delete the Job (\S+) to try again/.exec(message)?.[1];
    if (job !== undefined && cluster?.spec.bootstrap?.restore?.path === MISSING) {
      this.#tell("corrects the path of the snapshot");
      const restore = { source: PLACE, path: SNAPSHOT };
      this.#api.changeSpec((spec) => ({ ...spec, bootstrap: { restore } }));
    } else if (job !== undefined) {
      this.#tell(`deletes the Job ${job}, as the operator asks`);
      this.#kube.remove("jobs", job);
    }
    const inTheWay = /^.*volume claims (.+) exist already/.exec(message)?.[1]?.split(", ") ?? [];
    for (const claim of claims.values()) {
      const isOwn = claim.annotations?.[RESTORED_FOR_ANNOTATION] === cluster?.metadata.uid;
      if (inTheWay.includes(claim.name) && !isOwn) {
        this.#tell(`deletes ${claim.name}, as the operator asks`);
        this.#api.putClaim({ ...claim, isTerminating: true });
      }
    }
  }

  #tell(text: string): void {
    this.#simulation.world.trace.emit({ kind: "operator", text: `user ${text}` });
  }
}

/** The rows of a key-value store in which one key was written. */
async function snapshotRows(): Promise<OrderedRows> {
  const storage = new MemoryStorage({ storeId: "old" });
  const machine = new KvStateMachine({}, { store: { view: () => storage.stateView() } });
  const writes: KeyValueWrite[] = [];
  const data = encodeKvCommand({
    type: "put",
    key: SNAPSHOT_KEY,
    value: Buffer.from(SNAPSHOT),
    lease: 0,
    prevKv: false,
    ignoreValue: false,
    ignoreLease: false,
  });
  await machine.apply([{ index: 1, term: 1, data }], { write: (write) => void writes.push(write) });
  return OrderedRows.EMPTY.written(writes);
}
