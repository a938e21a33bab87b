import type { NodeId } from "../../raft/index.ts";
import { assert } from "../../utils/assert.ts";
import { readUint64, writeUint64 } from "../../utils/bytes.ts";

/**
 * Identifies a request forever: the node that received it, the run of that node (`startNonce` is
 * random for each start) and a sequence number. An index cannot identify a proposal, because
 * another leader may put a different entry there.
 */
export interface RequestId {
  readonly nodeId: NodeId;
  /** A random number of 48 bits that is drawn at each start of the node. */
  readonly startNonce: number;
  readonly sequence: number;
}

/**
 * At each start, a node draws a random nonce that makes its request ids differ from those of
 * earlier runs. The nonce consists of two random halves below this bound. That gives 2^48 values,
 * so two starts are very unlikely to get the same nonce.
 */
const NONCE_BOUND_HALF = 2 ** 24;

const REQUEST_ID_VERSION = 1;
const NODE_ID_OFFSET = 1;
const NONCE_OFFSET = 9;
const SEQUENCE_OFFSET = 17;
export const REQUEST_ID_BYTES = 25;

export function drawStartNonce(random: (bound: number) => number): number {
  return random(NONCE_BOUND_HALF) * NONCE_BOUND_HALF + random(NONCE_BOUND_HALF);
}

/**
 * Creates and recognises the request ids of one run of a node, from its start to its stop. The
 * constant part is encoded only once, because this runs for every entry.
 */
export class RequestIds {
  readonly #prefix: Uint8Array;
  #lastSequence = 0;

  constructor(options: { readonly nodeId: NodeId; readonly startNonce: number }) {
    this.#prefix = new Uint8Array(SEQUENCE_OFFSET);
    this.#prefix[0] = REQUEST_ID_VERSION;
    writeId(this.#prefix, NODE_ID_OFFSET, options.nodeId);
    writeId(this.#prefix, NONCE_OFFSET, options.startNonce);
  }

  /** Returns the next sequence number, which is never returned twice. */
  nextSequence(): number {
    this.#lastSequence += 1;
    return this.#lastSequence;
  }

  encode(sequence: number): Uint8Array {
    const bytes = new Uint8Array(REQUEST_ID_BYTES);
    bytes.set(this.#prefix);
    writeId(bytes, SEQUENCE_OFFSET, sequence);
    return bytes;
  }

  /**
   * Returns the sequence number in `context` if it is a request id from this run of this node.
   * Returns null for ids of other nodes or runs, and for any other bytes.
   */
  sequenceOf(context: Uint8Array): number | null {
    if (context.length !== REQUEST_ID_BYTES) {
      return null;
    }
    for (let offset = 0; offset < SEQUENCE_OFFSET; offset++) {
      if (context[offset] !== this.#prefix[offset]) {
        return null;
      }
    }
    return readUint64(context, SEQUENCE_OFFSET);
  }
}

/** Decodes the request id in an entry's context. Returns null if the bytes are not a request id. */
export function decodeRequestId(context: Uint8Array): RequestId | null {
  if (!isRequestId(context)) {
    return null;
  }
  return {
    nodeId: readUint64(context, NODE_ID_OFFSET),
    startNonce: readUint64(context, NONCE_OFFSET),
    sequence: readUint64(context, SEQUENCE_OFFSET),
  };
}

/** Returns the node that has proposed the entry with this context, or null if it has no id. */
export function requesterOf(context: Uint8Array): NodeId | null {
  return isRequestId(context) ? readUint64(context, NODE_ID_OFFSET) : null;
}

function isRequestId(context: Uint8Array): boolean {
  return context.length === REQUEST_ID_BYTES && context[0] === REQUEST_ID_VERSION;
}

function writeId(bytes: Uint8Array, offset: number, value: number): void {
  assert(
    Number.isSafeInteger(value) && value >= 0,
    "an id must be a safe integer, found {}",
    value,
  );
  writeUint64(bytes, offset, value);
}
