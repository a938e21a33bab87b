import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Logger } from "../../utils/logger.ts";
import type { StoredCertificates } from "../cluster-certificates/certificate-store.ts";
import type { Credential, RaftCluster, RotationStatus } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { rotationSecretName } from "../crd/names.ts";
import { rfc3339 } from "../crd/rfc3339.ts";
import {
  activeRotation,
  currentRequest,
  newRequest,
  ROTATE,
  STILL_VALID,
  unfinishedCredentials,
} from "../crd/rotation.ts";
import type { ClusterObservation } from "../facts/ask.ts";
import type { Host } from "../facts/host.ts";
import { applyPhase, replaceMissing } from "./apply-phase.ts";
import {
  createNewCredentials,
  type NewCredentials,
  parseNewCredentials,
} from "./new-credentials.ts";
import { FIRST_STEP, planRotation, type Progress, whyNotRotate } from "./plan-rotation.ts";
import type { RotationHost } from "./rotation-host.ts";
import { whyTooOld } from "../facts/old-members.ts";
import { retainedRotationFor } from "../crd/retention.ts";
import { secretsOf } from "../crd/credential-secrets.ts";

/** A kubelet may refresh a mount before it has seen the new Secret, so it is asked again. */
const REFRESH_EVERY_MS = 15_000;

interface Dependencies {
  readonly host: Pick<Host, "certificates" | "writeStatus" | "recordEvent">;
  readonly rotation: RotationHost;
  readonly logger: Logger;
  readonly nowMs: number;
  /** Renews the cluster's certificates. The members must also trust `nextCa`, which is in PEM. */
  readonly keepCertificates: (
    nextCa: string,
    missing: readonly Credential[],
  ) => Promise<KeptCertificates>;
}

export interface KeptCertificates extends Pick<ClusterObservation, "certificateState"> {
  readonly files?: StoredCertificates | null;
}

/**
 * Does what a rotation needs in one round of a reconcile. Each phase is recorded in the status
 * before its credentials are written, so the operator may die at any moment.
 */
export class RotationRound {
  readonly #dependencies: Dependencies;
  readonly #signal: AbortSignal;
  #observation: ClusterObservation;

  constructor(observation: ClusterObservation, dependencies: Dependencies, signal: AbortSignal) {
    this.#observation = observation;
    this.#dependencies = dependencies;
    this.#signal = signal;
  }

  /**
   * Returns the observation with the state of the certificates and the updated resource. A refusal
   * by the host is only reported, because repairs of the cluster must not wait for a rotation.
   */
  async run(): Promise<ClusterObservation> {
    if (!(await this.#takeOverRecord())) {
      await this.#keepCertificates(this.#observation.retained?.rotation ? this.#trusted : "");
      return this.#observation;
    }
    // A rotation cannot end while a Secret is missing, so it must not block the one that helps.
    const isOvertaken = this.#missing.length > 0 && newRequest(this.#cluster) !== null;
    const rotation = isOvertaken ? null : activeRotation(this.#cluster);
    if (rotation === null) {
      await this.#keepCertificates(newRequest(this.#cluster) === null ? "" : this.#trusted);
      await this.#attempt(() => this.#followRequest());
      await this.#attempt(() => this.#followCaChange());
    } else {
      await this.#attempt(() => this.#advance(rotation));
    }
    return this.#observation;
  }

  get #cluster(): RaftCluster {
    return this.#observation.cluster;
  }

  get #missing(): readonly Credential[] {
    return this.#observation.missingCredentials ?? [];
  }

  /**
   * Continues the record of the last rotation if the resource has taken over the credentials of an
   * earlier one. Returns false while the status does not tell which rotation came last.
   */
  async #takeOverRecord(): Promise<boolean> {
    const { status } = this.#cluster;
    if (status?.clusterID === undefined) {
      return false;
    }
    const retained = retainedRotationFor(this.#observation.retained, status);
    if (status.rotation !== undefined || retained === undefined) {
      return true;
    }
    // The phase begins anew, so that a confirmation in a saved manifest revokes nothing.
    const isActive = activeRotation({ status: { rotation: retained } }) !== null;
    const since = isActive ? rfc3339(this.#dependencies.nowMs) : retained.since;
    await this.#attempt(() => this.#record({ ...retained, since }));
    return this.#cluster.status?.rotation !== undefined;
  }

  /** The CAs that the members trust now. They may include the new CA of a rotation. */
  get #trusted(): string {
    return this.#observation.certificates?.trusted ?? "";
  }

  async #followRequest(): Promise<void> {
    const { rotation: host, nowMs } = this.#dependencies;
    const { metadata } = this.#cluster;
    if (metadata.annotations?.[ROTATE] === undefined) {
      return;
    }
    if (currentRequest(this.#cluster) !== null) {
      await this.#attempt(() => host.writePending(this.#cluster, "", this.#signal));
      await this.#forgetRequest(null);
      return;
    }
    const request = newRequest(this.#cluster);
    if (request === null) {
      await this.#forgetRequest(
        `the annotation ${ROTATE} is invalid or outdated: use kubectl raft rotate`,
      );
      return;
    }
    const { id, credentials } = request;
    const unfinished = unfinishedCredentials(this.#cluster).filter(
      (one) => !credentials.includes(one),
    );
    await this.#record({ id, credentials, unfinished, since: rfc3339(nowMs), ...FIRST_STEP });
    if (this.#cluster.status?.rotation === undefined) {
      await this.#forgetRequest(
        "the CRD has no status.rotation: apply the CRDs that came with the operator",
      );
    }
  }

  async #followCaChange(): Promise<void> {
    const { nowMs } = this.#dependencies;
    const { credentials = [] } = this.#observation.certificateState?.caChange ?? {};
    const isFree = activeRotation(this.#cluster) === null && this.#missing.length === 0;
    if (credentials.length > 0 && isFree) {
      const unfinished = unfinishedCredentials(this.#cluster).filter(
        (one) => !credentials.includes(one),
      );
      const begun = { id: `auto-${nowMs}`, credentials, unfinished, since: rfc3339(nowMs) };
      await this.#record(this.#withCause({ ...begun, ...FIRST_STEP }));
    }
  }

  /** A deadline is dropped again if the old CA has come back. */
  #withCause(rotation: RotationStatus): RotationStatus {
    const state = this.#observation.certificateState;
    const { credentials = [], cause = "", continuesAtMs = null } = state?.caChange ?? {};
    const { continuesAt: _earlier, ...timeless } = rotation;
    if (!credentials.some((one) => rotation.credentials.includes(one))) {
      return state?.problem === null || state?.unaffectedCa === "members-ca" ? timeless : rotation;
    }
    const deadline = continuesAtMs === null ? {} : { continuesAt: rfc3339(continuesAtMs) };
    return { ...timeless, cause, ...deadline };
  }

  async #advance(rotation: RotationStatus): Promise<void> {
    let progress: Progress;
    try {
      progress = await this.#step(rotation);
    } catch (error) {
      if (!(error instanceof HostError) || error.code === "CONFLICT") {
        throw error;
      }
      // A rotation that is stuck must not let the certificates expire.
      await this.#keepCertificates(this.#trusted);
      progress = { phase: rotation.phase, message: `the operator keeps trying: ${error.message}` };
    }
    const since =
      progress.phase === rotation.phase ? rotation.since : rfc3339(this.#dependencies.nowMs);
    await this.#record(this.#withCause({ ...rotation, ...progress, since }));
  }

  async #step(rotation: RotationStatus): Promise<Progress> {
    const { rotation: host, nowMs } = this.#dependencies;
    const { phase } = rotation;
    const cluster = this.#cluster;
    const request = currentRequest(cluster);
    if (request?.isCancelled === true && phase !== "Revoking") {
      return { phase: "Cancelled", message: STILL_VALID };
    }
    const isMeant = request?.skipsWait === true || phase === "Revoking";
    if (!this.#missing.every((one) => isMeant && rotation.credentials.includes(one))) {
      return await this.#waitForSecrets(rotation);
    }
    const tooOld = whyTooOld(this.#observation);
    // Only a request that clients have not been told of fails. Any other rotation is still needed.
    if (tooOld !== null && (phase !== "Trusting" || rotation.cause !== undefined)) {
      await this.#keepCertificates(this.#trusted);
      return { phase, message: `waiting for an upgrade, because ${tooOld}` };
    }
    const obstacle = tooOld ?? whyNotRotate(this.#observation, rotation);
    const next = obstacle === null ? await this.#newCredentials(rotation) : null;
    if (next === null && this.#missing.length > 0) {
      return await this.#waitForSecrets(rotation);
    }
    if (next === null) {
      const lost = `the Secret ${rotationSecretName(cluster.metadata.name)} was deleted or changed`;
      return { phase: "Failed", message: `${obstacle ?? lost}; ${STILL_VALID}` };
    }
    const store = this.#dependencies.host.certificates;
    await replaceMissing(cluster, { missing: this.#missing, next }, { store, host }, this.#signal);
    this.#observation = { ...this.#observation, missingCredentials: [] };
    await applyPhase(cluster, { phase, next }, { store, host }, this.#signal);
    const files = await this.#keepCertificates(next.membersCa?.certificate ?? "");
    if (phase === "Trusting" || phase === "Issuing" || phase === "Revoking") {
      const state = [
        phase,
        files?.certificate,
        files?.trusted,
        Math.floor(nowMs / REFRESH_EVERY_MS),
      ];
      const version = createHash("sha256").update(state.join()).digest("hex").slice(0, 16);
      await this.#attempt(async () => host.refreshMounts?.(cluster, version, this.#signal));
    }
    // With cert-manager, it is the issuer that brings the members' new CA.
    const certificate = this.#observation.certificateState?.issuerCa;
    const isIssued = next.membersCa !== null && certificate !== undefined;
    return planRotation({
      observation: this.#observation,
      rotation,
      request,
      next: isIssued ? { ...next, membersCa: { certificate, key: "" } } : next,
      stored: files,
      users: await host.users(cluster),
      mountDelayMs: host.mountDelayMs,
      nowMs,
    });
  }

  async #waitForSecrets({ phase }: RotationStatus): Promise<Progress> {
    await this.#keepCertificates(this.#trusted);
    const names = secretsOf(this.#cluster, this.#missing).join(", ");
    const message = `waiting until you put ${names} back, or run rotate all --skip-client-wait`;
    return { phase, message };
  }

  /** Returns null if the credentials were lost after clients may have received them. */
  async #newCredentials(rotation: RotationStatus): Promise<NewCredentials | null> {
    const { rotation: host, nowMs } = this.#dependencies;
    const stored = parseNewCredentials(
      await host.readPending(this.#cluster, this.#signal),
      rotation,
    );
    if (stored !== null || rotation.phase !== "Trusting") {
      return stored;
    }
    const created = await createNewCredentials(this.#cluster, rotation, nowMs);
    await host.writePending(this.#cluster, JSON.stringify(created), this.#signal);
    return created;
  }

  async #keepCertificates(nextCa: string): Promise<StoredCertificates | null> {
    const { files = null, ...state } = await this.#dependencies.keepCertificates(
      nextCa,
      this.#missing,
    );
    this.#observation = { ...this.#observation, ...state };
    return files;
  }

  async #record(rotation: RotationStatus): Promise<void> {
    const { host } = this.#dependencies;
    const { status } = this.#cluster;
    if (isDeepStrictEqual(rotation, status?.rotation)) {
      return;
    }
    const cluster = await host.writeStatus(this.#cluster, { ...status, rotation }, this.#signal);
    this.#observation = { ...this.#observation, cluster };
    const { phase, credentials, message, cause } = rotation;
    const alarm = phase === "Trusting" && cause !== undefined ? `${cause}, so ` : "";
    if (phase !== status?.rotation?.phase) {
      host.recordEvent(cluster, {
        type: phase === "Failed" || alarm !== "" ? "Warning" : "Normal",
        reason: "Rotation",
        action: "Rotate",
        message: `${phase} (${credentials.join(", ")}): ${alarm}${message}`,
      });
    }
  }

  async #forgetRequest(refusal: string | null): Promise<void> {
    const { host, rotation } = this.#dependencies;
    const cluster = await rotation.forgetRequest(this.#cluster, this.#signal);
    this.#observation = { ...this.#observation, cluster };
    if (refusal !== null) {
      host.recordEvent(cluster, {
        type: "Warning",
        reason: "RotationRefused",
        action: "Rotate",
        message: refusal,
      });
    }
  }

  async #attempt(work: () => Promise<void>): Promise<void> {
    try {
      await work();
    } catch (error) {
      this.#signal.throwIfAborted();
      if (!(error instanceof HostError)) {
        throw error;
      }
      const { namespace, name } = this.#cluster.metadata;
      const level = error.code === "CONFLICT" ? "debug" : "warn";
      const fields = { namespace, name, reason: error.message };
      this.#dependencies.logger[level]("a step of a rotation will be repeated", fields);
    }
  }
}
