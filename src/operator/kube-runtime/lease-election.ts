import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { whenAborted } from "../../utils/on-abort.ts";
import { HostError } from "../crd/host-error.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";
import { pause } from "../../utils/pause.ts";
import type { KubeClient } from "./kube-client.ts";
import { LEASES } from "./kube-kinds.ts";
import { describeRef, type ObjectRef } from "./kube-object.ts";
import { microTime } from "./micro-time.ts";
import type { RuntimeMetrics } from "./runtime-metrics.ts";
import type { Lease, LeaseSpec } from "./kube-types.ts";

export interface LeaseElectionOptions {
  readonly namespace: string;
  readonly name: string;
  /** The name under which this process holds the Lease. It must be unique to the process. */
  readonly identity: string;
  /** Others may take the Lease if they have seen no change of it for this long. */
  readonly leaseDurationMs: number;
  /**
   * The leader's work is aborted after this time without a successful renewal of the Lease. It must
   * be less than `leaseDurationMs`; the difference is the time that the work has to end.
   */
  readonly renewDeadlineMs: number;
  /** Interval between two attempts to take or renew the Lease. */
  readonly retryPeriodMs: number;
}

export const LEASE_DEFAULTS: Pick<
  LeaseElectionOptions,
  "leaseDurationMs" | "renewDeadlineMs" | "retryPeriodMs"
> = { leaseDurationMs: 15_000, renewDeadlineMs: 10_000, retryPeriodMs: 2_000 };

/** The abort reason that the leader's work gets when this process loses the Lease. */
export class LeaseLostError extends Error {
  override readonly name = "LeaseLostError";
}

/**
 * The observed state of the Lease, and when it was observed by our own clock. The times in the
 * Lease come from another machine's clock and are never compared with ours.
 */
interface Sighting {
  readonly resourceVersion: string;
  readonly holder: string;
  readonly durationMs: number;
  readonly transitions: number;
  readonly sinceMs: number;
}

type Attempt = "held" | "refused";

/**
 * Each API request for the Lease times out after the renew deadline divided by this number, such as
 * 2.5 s of 10 s. A request that hangs on a dead connection then leaves time to retry before the
 * leader has to give up the Lease.
 */
const REQUESTS_IN_DEADLINE = 4;

/**
 * Leader election with a Kubernetes Lease. It ensures that at most one process works at a time,
 * provided that every process ends its work within `leaseDurationMs - renewDeadlineMs` after the
 * abort.
 *
 * - A candidate that takes the Lease becomes the leader.
 * - If the leader does not renew the Lease in time, or another process takes it, the work is
 *   aborted and awaited, and the process is a candidate again.
 * - When the leader is told to stop, its work ends and it releases the Lease.
 */
export class LeaseElection {
  readonly #options: LeaseElectionOptions;
  readonly #client: KubeClient;
  readonly #clock: Clock;
  readonly #unixMs: () => number;
  readonly #random: () => number;
  readonly #logger: Logger;
  readonly #metrics: RuntimeMetrics;
  readonly #ref: ObjectRef;
  #seen: Sighting | null = null;
  #isLeader = false;
  #failure: string | null = null;

  constructor(
    options: LeaseElectionOptions,
    dependencies: {
      readonly client: KubeClient;
      readonly clock: Clock;
      /** Unix time in milliseconds, for people who read the Lease. */
      readonly unixMs: () => number;
      readonly random: () => number;
      readonly logger: Logger;
      readonly metrics: RuntimeMetrics;
    },
  ) {
    this.#options = options;
    this.#client = dependencies.client;
    this.#clock = dependencies.clock;
    this.#unixMs = dependencies.unixMs;
    this.#random = dependencies.random;
    this.#logger = dependencies.logger;
    this.#metrics = dependencies.metrics;
    this.#ref = { kind: LEASES, namespace: options.namespace, name: options.name };
    this.#measure(false);
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  /** Why the last attempt to take or renew the Lease failed; null while the API server answers. */
  get failure(): string | null {
    return this.#failure;
  }

  /**
   * Calls `lead` each time the Lease is taken, until the signal aborts. `lead` receives a second
   * signal (the fence), which aborts when the Lease is lost, and must end when either aborts.
   *
   * @throws LeaseLostError if the work did not end before others may take the Lease. The process
   * must then exit at once.
   * @throws whatever `lead` throws; the Lease is released first.
   */
  async run(signal: AbortSignal, lead: (fence: AbortSignal) => Promise<void>): Promise<void> {
    while (!signal.aborted) {
      const startMs = this.#clock.now();
      if ((await this.#attempt(signal)) === "held") {
        await this.#lead({ signal, heldSinceMs: startMs, lead });
      } else {
        const delayMs = this.#options.retryPeriodMs * (1 + 0.2 * this.#random());
        await pause(delayMs, signal, this.#clock);
      }
    }
  }

  async #lead(term: {
    readonly signal: AbortSignal;
    readonly heldSinceMs: number;
    readonly lead: (fence: AbortSignal) => Promise<void>;
  }): Promise<void> {
    const fence = new AbortController();
    const ended = new AbortController();
    this.#isLeader = true;
    this.#measure(true);
    this.#logger.info("leading", { lease: this.#options.name, identity: this.#options.identity });
    const work = term.lead(fence.signal).finally(() => ended.abort());
    const renewal = this.#renewUntilLost({
      ended: ended.signal,
      heldSinceMs: term.heldSinceMs,
      fence,
    });
    try {
      await Promise.race([work, this.#overdue(fence.signal, ended.signal)]);
      await work;
    } finally {
      ended.abort();
      await renewal;
      this.#isLeader = false;
      this.#measure(false);
      this.#logger.info("no longer leading", { lease: this.#options.name });
      if (!fence.signal.aborted) {
        await this.#release();
      }
    }
  }

  /**
   * Rejects if this process has lost the Lease (`fence` aborts) and its work as leader is still
   * running (`ended` has not aborted) by the time another process may take over.
   */
  async #overdue(fence: AbortSignal, ended: AbortSignal): Promise<void> {
    await whenAborted(fence, ended);
    if (ended.aborted) {
      return;
    }
    const graceMs = this.#options.leaseDurationMs - this.#options.renewDeadlineMs;
    await pause(graceMs, ended, this.#clock);
    if (!ended.aborted) {
      throw new LeaseLostError(
        `the lease ${this.#options.namespace}/${this.#options.name} was lost and the work did not end within ${graceMs} ms`,
      );
    }
  }

  async #renewUntilLost(term: {
    readonly ended: AbortSignal;
    readonly heldSinceMs: number;
    readonly fence: AbortController;
  }): Promise<void> {
    const { ended, fence } = term;
    const { renewDeadlineMs, retryPeriodMs } = this.#options;
    const lose = (why: string): void => {
      this.#logger.error("the lease is lost: all work is aborted", {
        lease: this.#options.name,
        why,
      });
      fence.abort(new LeaseLostError(`the lease ${this.#options.name} is lost: ${why}`));
    };
    // The time from which the leader's deadline for renewing the Lease counts. It is when the last
    // successful request was sent, not when its response arrived, because the API server may have
    // stored the renewal at any moment in between.
    let renewedMs = term.heldSinceMs;
    const leftMsNow = (): number => renewedMs + renewDeadlineMs - this.#clock.now();
    while (!ended.aborted) {
      const pauseMs = Math.min(retryPeriodMs, leftMsNow());
      if (pauseMs > 0) {
        await pause(pauseMs, ended, this.#clock);
      }
      if (ended.aborted) {
        return;
      }
      const leftMs = leftMsNow();
      if (leftMs <= 0) {
        lose(this.#failure ?? `not renewed for ${renewDeadlineMs} ms`);
        return;
      }
      const startMs = this.#clock.now();
      // Limit this attempt to renew the Lease to the time left until the renew deadline, so that a
      // request that hangs cannot keep this process acting as leader beyond it.
      const deadline = new CallDeadline(
        { timeoutMs: leftMs },
        { parent: ended, clock: this.#clock },
      );
      try {
        const attempt = await this.#attempt(deadline.signal);
        if (attempt === "held") {
          renewedMs = startMs;
        } else if (this.#takenByAnother()) {
          lose(`held by ${this.#seen?.holder ?? "nobody"}`);
          return;
        }
      } finally {
        deadline[Symbol.dispose]();
      }
    }
  }

  /**
   * Tries once to take or renew the Lease. Never throws, because the caller repeats failed
   * attempts.
   */
  async #attempt(signal: AbortSignal): Promise<Attempt> {
    try {
      const attempt = await this.#takeOrRenew(signal);
      this.#failure = null;
      return attempt;
    } catch (error) {
      if (error instanceof HostError && error.code === "CONFLICT") {
        // A conflict means that another candidate has written the Lease since this process read it.
        // That is not an error, and the next attempt reads who holds the Lease now.
        this.#failure = null;
        return "refused";
      }
      const failure = errorText(error);
      if (!signal.aborted && failure !== this.#failure) {
        this.#logger.warn("lease not taken or renewed: trying again", {
          lease: this.#options.name,
          failure,
        });
      }
      this.#failure = failure;
      return "refused";
    }
  }

  async #takeOrRenew(signal: AbortSignal): Promise<Attempt> {
    const lease = await this.#request(signal, (limit) => this.#client.get(this.#ref, limit));
    if (lease === null) {
      const manifest = this.#manifest({ transitions: 0 });
      this.#observe(
        await this.#request(signal, (limit) => this.#client.create(LEASES, manifest, limit)),
      );
      return "held";
    }
    const seen = this.#observe(lease);
    const mine = seen.holder === this.#options.identity;
    const expired = this.#clock.now() - seen.sinceMs >= seen.durationMs;
    if (!mine && seen.holder !== "" && !expired) {
      return "refused";
    }
    const nowText = microTime(this.#unixMs());
    const patch = {
      metadata: { resourceVersion: seen.resourceVersion },
      spec: {
        holderIdentity: this.#options.identity,
        leaseDurationSeconds: Math.ceil(this.#options.leaseDurationMs / 1000),
        renewTime: nowText,
        ...(mine ? {} : { acquireTime: nowText, leaseTransitions: seen.transitions + 1 }),
      },
    };
    this.#observe(
      await this.#request(signal, (limit) => this.#client.mergePatch(this.#ref, patch, limit)),
    );
    return "held";
  }

  async #request<T>(signal: AbortSignal, send: (limit: AbortSignal) => Promise<T>): Promise<T> {
    const timeoutMs = this.#options.renewDeadlineMs / REQUESTS_IN_DEADLINE;
    const deadline = new CallDeadline({ timeoutMs }, { parent: signal, clock: this.#clock });
    try {
      return await send(deadline.signal);
    } catch (error) {
      throw deadline.expired
        ? new HostError(
            `${describeRef(this.#ref)}: no answer from the API server within ${timeoutMs} ms`,
            { code: "UNAVAILABLE", retryAfterMs: null },
            { cause: error },
          )
        : error;
    } finally {
      deadline[Symbol.dispose]();
    }
  }

  #takenByAnother(): boolean {
    return this.#failure === null && this.#seen?.holder !== this.#options.identity;
  }

  /**
   * Records the state of the Lease. Whenever the Lease has changed, its expiry is counted anew from
   * now, by this process's own clock.
   */
  #observe(lease: Lease): Sighting {
    const { resourceVersion } = lease.metadata;
    if (this.#seen?.resourceVersion !== resourceVersion) {
      this.#seen = {
        resourceVersion,
        holder: lease.spec?.holderIdentity ?? "",
        // How long the Lease must stay unchanged before this process may take it over: the duration
        // that its holder has written into it, or this process's own setting if that is longer.
        durationMs: Math.max(
          this.#options.leaseDurationMs,
          (lease.spec?.leaseDurationSeconds ?? 0) * 1000,
        ),
        transitions: lease.spec?.leaseTransitions ?? 0,
        sinceMs: this.#clock.now(),
      };
    }
    return this.#seen;
  }

  /**
   * Releases the Lease so that the next leader need not wait. If this fails, the Lease expires by
   * itself.
   */
  async #release(): Promise<void> {
    const deadline = new CallDeadline(
      { timeoutMs: this.#options.retryPeriodMs },
      { clock: this.#clock },
    );
    try {
      // Read the Lease again to get its current resourceVersion before releasing it. This process's
      // last renewal may have been stored even though its request was aborted, so the remembered
      // version may be outdated.
      const lease = await this.#client.get(this.#ref, deadline.signal);
      if (lease === null || this.#observe(lease).holder !== this.#options.identity) {
        return;
      }
      await this.#client.mergePatch(
        this.#ref,
        {
          metadata: { resourceVersion: lease.metadata.resourceVersion },
          spec: {
            holderIdentity: "",
            leaseDurationSeconds: 1,
            renewTime: microTime(this.#unixMs()),
          },
        },
        deadline.signal,
      );
    } catch (error) {
      const failure = error instanceof HostError ? error.message : String(error);
      this.#logger.warn("lease not released: it expires automatically", {
        lease: this.#options.name,
        failure,
      });
    } finally {
      deadline[Symbol.dispose]();
    }
  }

  #manifest(facts: { readonly transitions: number }): LeaseManifest {
    const nowText = microTime(this.#unixMs());
    return {
      apiVersion: "coordination.k8s.io/v1",
      kind: "Lease",
      metadata: { name: this.#options.name, namespace: this.#options.namespace },
      spec: {
        holderIdentity: this.#options.identity,
        leaseDurationSeconds: Math.ceil(this.#options.leaseDurationMs / 1000),
        acquireTime: nowText,
        renewTime: nowText,
        leaseTransitions: facts.transitions,
      },
    };
  }

  #measure(leading: boolean): void {
    this.#metrics.leaderElectionMasterStatus.set({ name: this.#options.name }, leading ? 1 : 0);
  }
}

interface LeaseManifest {
  readonly apiVersion: "coordination.k8s.io/v1";
  readonly kind: "Lease";
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: LeaseSpec;
}
