import { Buffer } from "node:buffer";
import type { RaftClusterStatus } from "../../../../src/operator/crd/api-types.ts";
import {
  RESTORED_ANNOTATION,
  RESTORED_FOR_ANNOTATION,
  retainedSecretNames,
} from "../../../../src/operator/crd/names.ts";
import { recordOn } from "../../../../src/operator/kubernetes-host/secret-record.ts";
import { KV_RANGE_DEFAULTS } from "../../../../src/state-machine/kv/commands/query.ts";
import { listAt, textAt } from "../../../../src/utils/json.ts";
import type { FakeObject } from "../../../support/fake-api-objects.ts";
import type { Life } from "../node.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import { KEY } from "./api-state.ts";
import type { KubeObject } from "../../../../src/operator/kube-runtime/kube-object.ts";

/** In each snapshot, with the path of the snapshot as its value. */
export const SNAPSHOT_KEY: Uint8Array = Buffer.from("restored");

/**
 * What holds when a cluster begins with a backup, besides `one-bootstrap`.
 * - `restore-spares-claims`: only a claim that was made for this restore is filled.
 * - `restore-before-members`: no pod of a member starts before the first volume is filled.
 * - `restored-data`: the cluster begins with the snapshot that its claim names, and keeps it.
 * - `restore-is-progress`: a restore without a problem is not reported as a failed step.
 * - `secrets-owned`: in the end, the Secrets that an earlier cluster left belong to this one. A
 *   retained Secret has the cluster's id instead of an owner.
 */
export class RestoreChecks {
  readonly #simulation: Simulation;
  readonly #api: ApiServer;
  #path: string | null = null;

  constructor(dependencies: { readonly simulation: Simulation; readonly api: ApiServer }) {
    this.#simulation = dependencies.simulation;
    this.#api = dependencies.api;
  }

  /** A Job writes to the first volume. */
  filling(): void {
    const { cluster, claims } = this.#api.state;
    const claim = claims.get(0);
    if (claim?.annotations?.[RESTORED_FOR_ANNOTATION] !== cluster?.metadata.uid) {
      this.#simulation.world.violate(
        "restore-spares-claims",
        `a snapshot is restored to ${claim?.name}, which was not made for it`,
      );
    }
  }

  startingPod(name: string): void {
    const isBegun = this.#simulation.processes.some(({ nodeId }) => nodeId !== null);
    if (this.#isAsked && !isBegun && !this.#simulation.process(0).volume.isFilled) {
      this.#simulation.world.violate(
        "restore-before-members",
        `${name} starts before there is any data in the first volume`,
      );
    }
  }

  bootstrapping({ process, volume }: Life): void {
    if (!this.#isAsked) {
      return;
    }
    const claim = this.#api.state.claims.get(process.place);
    this.#path = claim?.annotations?.[RESTORED_ANNOTATION] ?? null;
    if (!volume.isFilled || this.#path === null) {
      this.#simulation.world.violate(
        "restored-data",
        `the cluster begins on ${claim?.name}, to which no snapshot was restored`,
      );
    }
  }

  writingStatus({ conditions = [] }: RaftClusterStatus): void {
    // A problem would follow the claim's name after a colon.
    const failed = conditions.find(
      ({ reason, message }) =>
        reason === "StepFailed" && /restoring the snapshot \S+ to [^\s:]+$/.test(message),
    );
    if (failed !== undefined) {
      this.#simulation.world.violate(
        "restore-is-progress",
        `${failed.type} reports a failed step: ${failed.message}`,
      );
    }
  }

  /** In the end. */
  settled(secrets: readonly FakeObject[]): void {
    const { metadata, spec, status } = this.#api.state.cluster ?? {};
    const isRetained = spec?.storage.retentionPolicy.whenDeleted === "Retain";
    const orphan = secrets.find((secret) => {
      const owner = textAt(listAt(secret, "metadata", "ownerReferences")[0], "uid");
      // An operator that lost the race to bootstrap may have recorded its unused id too.
      const ids = recordOn(secret as unknown as KubeObject)?.retained.clusterIDs ?? [];
      return isRetained && retainedSecretNames(KEY.name).includes(secret.metadata.name)
        ? owner !== null || !ids.includes(status?.clusterID ?? "")
        : owner !== metadata?.uid;
    });
    if (orphan !== undefined) {
      this.#simulation.world.violate(
        "secrets-owned",
        `the Secret ${orphan.metadata.name} does not belong to the cluster`,
      );
    }
    const kv = this.#simulation.leader?.parts?.kv ?? null;
    if (this.#path === null || kv === null) {
      return;
    }
    const found = kv.range({ ...KV_RANGE_DEFAULTS, key: SNAPSHOT_KEY });
    const [record] = found.kind === "rejected" ? [] : found.kvs;
    const shown = record === undefined ? "nothing" : Buffer.from(record.value).toString();
    if (shown !== this.#path) {
      this.#simulation.world.violate(
        "restored-data",
        `the cluster has begun with ${this.#path}, and shows ${shown} of it`,
      );
    }
  }

  get #isAsked(): boolean {
    return this.#api.state.cluster?.spec.bootstrap?.restore !== undefined;
  }
}
