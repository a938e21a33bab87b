import { createHash } from "node:crypto";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { HostError } from "../crd/host-error.ts";
import { isRecord, valueAt } from "../../utils/json.ts";
import type { KubeClient } from "./kube-client.ts";
import type { ResourceKind } from "./kube-object.ts";
import { CallDeadline } from "../../utils/call-deadline.ts";

/**
 * The TokenReview kind, with which the operator authenticates requests for its metrics. The
 * operator is only permitted to create TokenReviews if the Helm chart's value
 * `metrics.authentication` is set.
 */
const TOKEN_REVIEWS: ResourceKind = {
  group: "authentication.k8s.io",
  version: "v1",
  plural: "tokenreviews",
  kind: "TokenReview",
};
const SUBJECT_ACCESS_REVIEWS: ResourceKind = {
  group: "authorization.k8s.io",
  version: "v1",
  plural: "subjectaccessreviews",
  kind: "SubjectAccessReview",
};

interface MetricsAccessOptions {
  /**
   * How long a successful authorization of a bearer token is cached. A token that is revoked still
   * works for this long.
   */
  readonly rememberMs: number;
  readonly rememberedMax: number;
  /**
   * The most token reviews that may run at once. While this limit is reached, requests with other
   * tokens get status 503.
   */
  readonly reviewsMax: number;
  readonly timeoutMs: number;
}

export const METRICS_ACCESS_DEFAULTS: MetricsAccessOptions = {
  rememberMs: 60_000,
  rememberedMax: 100,
  reviewsMax: 8,
  // The timeout for checking a metrics request's token with the API server. It is shorter than
  // Prometheus' default scrape timeout of 10 s.
  timeoutMs: 5000,
};

/**
 * The HTTP status for a metrics request: 200 if it is allowed, 401 without a valid token, 403
 * without permission, and 503 if the token cannot be checked now.
 */
export type AccessStatus = 200 | 401 | 403 | 503;

/** Asks the API server who may read the metrics, as kube-rbac-proxy does. */
export class MetricsAccess {
  readonly #options: MetricsAccessOptions;
  readonly #client: KubeClient;
  readonly #clock: Clock;
  readonly #logger: Logger;
  /**
   * When each cached authorization expires, keyed by the hash of its bearer token, oldest first.
   */
  readonly #allowedUntilMs = new Map<string, number>();
  /** The token reviews that are in progress, keyed by the token's hash. */
  readonly #reviews = new Map<string, Promise<AccessStatus>>();
  #failure: string | null = null;

  constructor(
    options: MetricsAccessOptions,
    dependencies: {
      readonly client: KubeClient;
      readonly clock: Clock;
      readonly logger: Logger;
    },
  ) {
    this.#options = options;
    this.#client = dependencies.client;
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
  }

  /** Decides from the request's `Authorization` header whether it may read the metrics. */
  async statusFor(authorization: string | undefined): Promise<AccessStatus> {
    const token = /^Bearer +(\S+)$/i.exec(authorization ?? "")?.[1];
    if (token === undefined) {
      return 401;
    }
    const hash = createHash("sha256").update(token).digest("base64");
    if (this.#clock.now() < (this.#allowedUntilMs.get(hash) ?? Number.NEGATIVE_INFINITY)) {
      return 200;
    }
    const running = this.#reviews.get(hash);
    if (running !== undefined) {
      return running;
    }
    if (this.#reviews.size >= this.#options.reviewsMax) {
      return 503;
    }
    const review = this.#review(token);
    this.#reviews.set(hash, review);
    try {
      const status = await review;
      if (status === 200) {
        this.#remember(hash);
      }
      return status;
    } finally {
      this.#reviews.delete(hash);
    }
  }

  async #review(token: string): Promise<AccessStatus> {
    using deadline = new CallDeadline({ timeoutMs: this.#options.timeoutMs });
    const { signal } = deadline;
    try {
      const status = await this.#ask(token, signal);
      this.#failure = null;
      return status;
    } catch (error) {
      if (!(error instanceof HostError) && !signal.aborted) {
        throw error;
      }
      // Redact the token, because the API server's error may quote it.
      const failure = errorText(error).replaceAll(token, "[token]");
      if (failure !== this.#failure) {
        this.#logger.warn("access to the metrics cannot be checked", { failure });
      }
      this.#failure = failure;
      return 503;
    }
  }

  async #ask(token: string, signal: AbortSignal): Promise<AccessStatus> {
    const identity = await this.#client.review(TOKEN_REVIEWS, { token }, signal);
    const found = valueAt(identity, "user");
    if (valueAt(identity, "authenticated") !== true || !isRecord(found)) {
      return 401;
    }
    const { username: user, uid, groups, extra } = found;
    const nonResourceAttributes = { path: "/metrics", verb: "get" };
    const access = await this.#client.review(
      SUBJECT_ACCESS_REVIEWS,
      { user, uid, groups, extra, nonResourceAttributes },
      signal,
    );
    return valueAt(access, "allowed") === true ? 200 : 403;
  }

  #remember(hash: string): void {
    this.#allowedUntilMs.delete(hash);
    this.#allowedUntilMs.set(hash, this.#clock.now() + this.#options.rememberMs);
    const [oldest] = this.#allowedUntilMs.keys();
    if (this.#allowedUntilMs.size > this.#options.rememberedMax && oldest !== undefined) {
      this.#allowedUntilMs.delete(oldest);
    }
  }
}
