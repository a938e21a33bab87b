/** The sizes and rates of the gRPC server that depend on each other. */
import { assert } from "../utils/assert.ts";
import { KIB, MIB } from "../utils/byte-units.ts";

/** The calls that one party may begin from its bursts in one iteration of the event loop. */
export const CALLS_PER_ITERATION = 16;
/**
 * The units that all streams of a port may spend on their requests in one iteration. A client can
 * send 100,000 tiny messages at once, and nothing else would run until all are processed.
 */
export const MESSAGE_UNITS_PER_ITERATION = 1000;
assert(CALLS_PER_ITERATION < MESSAGE_UNITS_PER_ITERATION, "one burst must not pause all streams");

/** A message costs one unit, plus one for each KiB of its size. */
export function messageUnits(bytes: number): number {
  return 1 + Math.floor(bytes / KIB);
}

/**
 * The default HTTP/2 flow control windows: how many unconsumed bytes a client may send on one
 * stream and on the whole connection. A stream carries at most one window in each round trip.
 */
export const STREAM_WINDOW_BYTES: number = 512 * KIB;
export const CONNECTION_WINDOW_BYTES: number = 8 * STREAM_WINDOW_BYTES;
/**
 * The stream window of a connection that has sent a request larger than its window. Later requests
 * of the default size limit then need one round trip instead of several. Other connections keep the
 * small window, which holds back a stream that sends faster than the member works.
 */
export const UPLOAD_WINDOW_BYTES: number = CONNECTION_WINDOW_BYTES / 2;

/** The default memory limit for all unary requests of a port together. */
export const REQUESTS_BYTES_MAX: number = 64 * MIB;
assert(CONNECTION_WINDOW_BYTES < REQUESTS_BYTES_MAX, "one window must not fill a port's memory");

/** The size limits for the headers of a request: decoded, and as an encoded block. */
export const HEADER_LIST_BYTES_MAX: number = 16 * KIB;
export const HEADER_BLOCK_BYTES_MAX: number = 2 * HEADER_LIST_BYTES_MAX;

/** The largest DATA frame, even if the client allows more, so that streams alternate. */
export const DATA_FRAME_BYTES_MAX: number = 64 * KIB;
/**
 * While a connection has this many bytes of frames that are not yet written to its socket, no more
 * response data is put into frames. That data stays in its stream's queue, where a reset of the
 * stream can still discard it.
 */
export const OUTPUT_HIGH_BYTES: number = 2 * DATA_FRAME_BYTES_MAX;
/**
 * While this many bytes are unsent, the socket is not read. So a client that does not read its
 * responses cannot send more requests.
 */
export const OUTPUT_PAUSE_BYTES: number = 512 * KIB;
assert(
  OUTPUT_HIGH_BYTES + DATA_FRAME_BYTES_MAX < OUTPUT_PAUSE_BYTES,
  "a large response alone must not stop the reading of its connection",
);
