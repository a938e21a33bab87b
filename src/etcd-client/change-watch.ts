import type { Client, ClientDuplexStream, Metadata } from "@grpc/grpc-js";
import { WATCH } from "../gen/methods.ts";
import { etcdserverpb, mvccpb } from "../gen/proto.js";
import { isCallError } from "../grpc/unary-client.ts";
import type { Change, WatchStep } from "../model/changes.ts";
import { onAbort } from "../utils/on-abort.ts";
import { WakeUp } from "../utils/wake-up.ts";
import { EtcdError } from "./etcd-error.ts";

/**
 * The most bytes of received watch events that are queued. Beyond this, the gRPC stream is paused,
 * and the member keeps further changes in its MVCC history.
 */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;
/**
 * The most bytes of changes in one revision that are held in memory, which corresponds to deleting
 * about half a million keys. After a larger revision, it is cheaper to read all keys again.
 */
const REVISION_BYTES_MAX = 128 * 1024 * 1024;
/** The estimated memory that one change takes in addition to its key and value. */
const CHANGE_BYTES = 200;
/**
 * How often a waiting reader asks for the watch's progress, which is the only way to learn that the
 * revision has risen without an event. A member may answer with an older revision, or not at all.
 */
const PROGRESS_INTERVAL_MS = 50;

interface Received {
  readonly revision: number;
  readonly changes: Change[];
  bytes: number;
}

interface WatchOptions {
  readonly firstRevision: number;
  readonly signal: AbortSignal;
  /** The watched keys. The default is all keys. */
  readonly range?: { readonly key: Uint8Array; readonly rangeEnd: Uint8Array };
  /** Whether the server may divide a revision into several responses, which is the default. */
  readonly isFragmented?: boolean;
  readonly progressIntervalMs?: number;
  /** If this is true, the watch reports only deletions, and leaves out all puts. */
  readonly isOnlyDeletions?: boolean;
  /** Whether the watch ends when its member has no leader, which is the default. */
  readonly needsLeader?: boolean;
  /** Converts the failure of the watch into the error that `next` and `check` throw. */
  readonly toError?: (error: EtcdError) => Error;
}

/** Watches keys over gRPC, and returns the changes one complete revision at a time. */
export class GrpcChangeWatch implements Disposable {
  readonly #call: ClientDuplexStream<
    etcdserverpb.WatchRequest.$Properties,
    etcdserverpb.WatchResponse
  >;
  readonly #endpoint: string;
  readonly #progressIntervalMs: number;
  readonly #toError: (error: EtcdError) => Error;
  readonly #listening: Disposable;
  readonly #woken = new WakeUp();
  /**
   * The watch's complete revisions that `next()` is returning one at a time. They are stored newest
   * first, so that `pop` returns the oldest. Revisions that arrive meanwhile are queued in a
   * separate array until this one is empty.
   */
  #taken: Received[] = [];
  #waiting: Received[] = [];
  #waitingBytes = 0;
  /**
   * The changes received so far for the watch's newest revision. A large revision is split across
   * several watch responses, so more of its changes may follow.
   */
  #partial: Received | null = null;
  /** The last revision that has been received completely. */
  #revision: number;
  #end: WatchStep | Error | null = null;
  #compactedRevision = 0;

  constructor(
    connection: { readonly client: Client; readonly endpoint: string; readonly metadata: Metadata },
    options: WatchOptions,
  ) {
    const { firstRevision, signal, range, isFragmented = true } = options;
    this.#progressIntervalMs = options.progressIntervalMs ?? PROGRESS_INTERVAL_MS;
    this.#toError = options.toError ?? ((error) => error);
    this.#endpoint = connection.endpoint;
    this.#revision = firstRevision - 1;
    const metadata = connection.metadata.clone();
    if (options.needsLeader !== false) {
      // With this header, a member that has no leader ends the watch instead of staying silent.
      metadata.set("hasleader", "true");
    }
    this.#call = connection.client.makeBidiStreamRequest(
      WATCH.Watch.path,
      (request: etcdserverpb.WatchRequest.$Properties) =>
        Buffer.from(WATCH.Watch.request.encode(request).finish()),
      (bytes: Buffer) => WATCH.Watch.response.decode(bytes),
      metadata,
    );
    this.#call.on("data", (response: etcdserverpb.WatchResponse) => this.#receive(response));
    this.#call.on("error", (error) =>
      this.#fail(isCallError(error) ? error.details : error.message),
    );
    this.#call.on("end", () => this.#fail("the member has ended it"));
    this.#listening = onAbort(signal, () => this.#fail("stopped"));
    const keys = range ?? { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    const { NOPUT } = etcdserverpb.WatchCreateRequest.FilterType;
    const filters = options.isOnlyDeletions === true ? [NOPUT] : [];
    this.#call.write({
      createRequest: { ...keys, startRevision: firstRevision, fragment: isFragmented, filters },
    });
  }

  /** The revision up to which the history is compacted, if that has ended the watch, or else 0. */
  get compactedRevision(): number {
    return this.#compactedRevision;
  }

  async next(): Promise<WatchStep> {
    for (;;) {
      if (this.#taken.length === 0) {
        [this.#taken, this.#waiting] = [this.#waiting.reverse(), []];
        this.#waitingBytes = 0;
        this.#call.resume();
      }
      const received = this.#taken.pop();
      if (received !== undefined) {
        return { kind: "revision", revision: received.revision, changes: received.changes };
      }
      if (this.#end instanceof Error) {
        throw this.#end;
      }
      if (this.#end !== null) {
        return this.#end;
      }
      const asking = setInterval(() => this.#askForProgress(), this.#progressIntervalMs).unref();
      await this.#woken.wait();
      clearInterval(asking);
    }
  }

  /** Returns the further revisions that had arrived together with the last one of `next`. */
  takeReceived(): readonly { readonly revision: number; readonly changes: readonly Change[] }[] {
    return this.#taken.splice(0).reverse();
  }

  check(): void {
    if (this.#end instanceof Error) {
      throw this.#end;
    }
  }

  [Symbol.dispose](): void {
    this.#listening[Symbol.dispose]();
    this.#call.cancel();
  }

  #askForProgress(): void {
    if (this.#call.writableLength === 0) {
      this.#call.write({ progressRequest: {} });
    }
  }

  #receive(response: etcdserverpb.WatchResponse): void {
    if (this.#end !== null) {
      return;
    }
    if (response.compactRevision > 0) {
      this.#compactedRevision = response.compactRevision;
      this.#lose(`the history is compacted up to revision ${response.compactRevision}`);
    } else if (response.canceled) {
      this.#fail(response.cancelReason, "watchRefused");
    } else if (response.events.length > 0 || response.fragment || this.#partial !== null) {
      this.#take(response);
    } else if (!response.created) {
      this.#takeProgress(response.header?.revision ?? 0);
    }
  }

  #takeProgress(revision: number): void {
    if (revision > this.#revision) {
      this.#partial = { revision, changes: [], bytes: 0 };
      this.#complete();
    }
  }

  #take({ events, fragment }: etcdserverpb.WatchResponse): void {
    for (const change of events.map(toChange)) {
      if (this.#partial?.revision !== change.revision) {
        this.#complete();
      }
      this.#partial ??= { revision: change.revision, changes: [], bytes: 0 };
      this.#partial.changes.push(change);
      this.#partial.bytes += CHANGE_BYTES + change.key.length + (change.record?.value.length ?? 0);
    }
    if (!fragment) {
      this.#complete();
    } else if (this.#partial !== null && this.#partial.bytes > REVISION_BYTES_MAX) {
      this.#lose(`revision ${this.#partial.revision} changes too many keys at once`);
    }
    if (this.#waitingBytes >= WAITING_BYTES_MAX) {
      this.#call.pause();
    }
  }

  #complete(): void {
    if (this.#partial !== null) {
      this.#revision = this.#partial.revision;
      this.#waiting.push(this.#partial);
      this.#waitingBytes += this.#partial.bytes;
      this.#partial = null;
      this.#woken.ring();
    }
  }

  #lose(why: string): void {
    this.#end ??= { kind: "lost", why };
    this.#woken.ring();
  }

  #fail(details: string, kind: "watchBroken" | "watchRefused" = "watchBroken"): void {
    this.#end ??= this.#toError(new EtcdError({ kind, endpoint: this.#endpoint, details }));
    this.#woken.ring();
  }
}

function toChange({ type, kv }: etcdserverpb.WatchResponse["events"][number]): Change {
  const { key, modRevision, createRevision, version, lease, value } = new mvccpb.KeyValue(kv ?? {});
  const isDeleted = type === mvccpb.Event.EventType.DELETE;
  return {
    revision: modRevision,
    key,
    record: isDeleted ? null : { createRevision, version, lease, value },
  };
}
