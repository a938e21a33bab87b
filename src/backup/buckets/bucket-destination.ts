import type { BackupDestination, ListedObject, ListingOptions } from "../backup-destination.ts";
import { BackupError, hasCode } from "../backup-error.ts";
import { Attempts, PATIENCE_MS } from "./bucket-attempts.ts";
import type { ObjectCalls, Stake } from "./bucket-calls.ts";
import { downloadObject } from "./bucket-download.ts";
import { asBucketFailure, type FailedRequest } from "./bucket-failure.ts";
import { BucketNetwork } from "./bucket-network.ts";
import type { BucketStore, OpenStore, Page, PageRequest, StoreSettings } from "./bucket-store.ts";
import { uploadObject } from "./bucket-upload.ts";

export interface BucketOptions extends Omit<StoreSettings, "agents"> {
  /** Ends the retries of failed requests. */
  readonly signal?: AbortSignal;
  readonly note?: (sentence: string) => void;
  /** How long temporary errors are retried. The default is a minute. */
  readonly patienceMs?: number;
  /**
   * True if the caller reports a failure and repeats the operation by itself, as the archiver does.
   * Then only transfers that have begun are retried for long.
   */
  readonly isRetriedByCaller?: boolean;
}

/** Stores backups in a bucket of any provider, whose `BucketStore` makes the single requests. */
export class BucketDestination implements BackupDestination, Disposable {
  readonly #scheme: string;
  readonly #options: BucketOptions;
  readonly #network: BucketNetwork;
  readonly #store: BucketStore;
  readonly #closed = new AbortController();
  readonly #signal: AbortSignal;

  /** @throws BackupError if a setting is wrong. */
  static async open(
    { scheme, open }: { readonly scheme: string; readonly open: OpenStore },
    options: BucketOptions,
  ): Promise<BucketDestination> {
    const network = new BucketNetwork(options.environment);
    const store = await open({ ...options, agents: network });
    return new BucketDestination({ scheme, network, store }, options);
  }

  private constructor(
    parts: {
      readonly scheme: string;
      readonly network: BucketNetwork;
      readonly store: BucketStore;
    },
    options: BucketOptions,
  ) {
    this.#scheme = parts.scheme;
    this.#options = options;
    this.#network = parts.network;
    this.#store = parts.store;
    const { signal } = this.#closed;
    this.#signal =
      options.signal === undefined ? signal : AbortSignal.any([signal, options.signal]);
  }

  locationOf(key: string): string {
    return `${this.#scheme}://${this.#options.bucket}/${key}`;
  }

  write(key: string, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    return uploadObject(this.#callsFor(key, { isConditional: true }), pieces);
  }

  read(key: string): AsyncGenerator<Uint8Array, void, void> {
    return downloadObject(this.#callsFor(key));
  }

  async *listing(
    prefix: string,
    { after = "", wantsCold = false }: ListingOptions = {},
  ): AsyncGenerator<ListedObject, void, void> {
    const { once, attempts, location } = this.#callsFor(prefix);
    const tokens = new Set<string>();
    let token: string | null = null;
    do {
      const request: PageRequest = { prefix, after: after < prefix ? "" : after, token, wantsCold };
      const page: Page = await attempts("cheap").run(() => once(() => this.#store.list(request)));
      token = page.next;
      if (token !== null && tokens.size === tokens.add(token).size) {
        const message = `${this.#store.server} repeats a page of the listing of ${location}: see its log`;
        throw new BackupError("UNAVAILABLE", message);
      }
      yield* page.objects.filter(({ key }) => key > after);
    } while (token !== null);
  }

  async delete(key: string): Promise<void> {
    const { once, attempts } = this.#callsFor(key);
    try {
      await attempts("cheap").run(() => once(() => this.#store.delete(key)));
    } catch (error) {
      if (!hasCode(error, "MISSING")) {
        throw error;
      }
    }
  }

  [Symbol.dispose](): void {
    this.#closed.abort();
    this.#store[Symbol.dispose]?.();
    this.#network[Symbol.dispose]();
  }

  #callsFor(key: string, { isConditional = false } = {}): ObjectCalls {
    const location = this.locationOf(key);
    return {
      store: this.#store,
      key,
      location,
      once: (request) => this.#once({ location, isConditional }, request),
      attempts: (stake) => this.#attempts(stake),
    };
  }

  async #once<T>(
    { location, isConditional }: Pick<FailedRequest, "location" | "isConditional">,
    request: () => Promise<T>,
  ): Promise<T> {
    const store = this.#store;
    const { requests } = this.#network;
    // An interrupted upload would otherwise look its object up, and keep the process alive.
    if (this.#closed.signal.aborted) {
      throw new BackupError("UNAVAILABLE", `the request for ${location} was given up`);
    }
    try {
      return await request();
    } catch (error) {
      throw asBucketFailure(error, {
        isConditional,
        server: store.server,
        name: store.name,
        location,
        explain: (one) => store.explain(one),
        // A failure without a request, such as a missing key file, is not the fault of a proxy.
        proxy: this.#network.requests === requests ? null : this.#network.lastProxy,
      });
    }
  }

  #attempts(stake: Stake): Attempts {
    const { note, patienceMs = PATIENCE_MS, isRetriedByCaller = false } = this.#options;
    const isPatient = stake === "costly" || (stake === "cheap" && !isRetriedByCaller);
    return new Attempts({
      signal: this.#signal,
      note: (sentence) => note?.(sentence),
      patienceMs: isPatient ? patienceMs : 0,
    });
  }
}
