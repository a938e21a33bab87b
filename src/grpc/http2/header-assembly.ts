import { HEADER_BLOCK_BYTES_MAX } from "../limits.ts";
import { connectionError } from "./http2-error.ts";
import { ERROR_CODE } from "./protocol.ts";

/**
 * The most CONTINUATION frames in one header block. Real clients need fewer; only attacks use more
 * (CVE-2024-27983 and similar).
 */
const CONTINUATIONS_MAX = 16;

/** A header section, as announced by its HEADERS frame. */
export interface HeaderSection {
  readonly streamId: number;
  readonly isEndStream: boolean;
  /**
   * True if the stream's priority names itself as its dependency, which HTTP/2 forbids (RFC 9113
   * section 5.3.1).
   */
  readonly isSelfDependent: boolean;
}

/**
 * Joins a header block that arrives in several frames, RFC 9113 section 4.3. No other frame may
 * arrive in between.
 */
export class HeaderAssembly {
  #section: HeaderSection | null = null;
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  /** The stream whose header block is incomplete; null if there is none. */
  get openStreamId(): number | null {
    return this.#section?.streamId ?? null;
  }

  /** The number of bytes that are buffered for an incomplete header block. */
  get heldBytes(): number {
    return this.#bytes;
  }

  begin(section: HeaderSection, part: Buffer): void {
    this.#section = section;
    this.#add(part);
  }

  /**
   * Adds a CONTINUATION frame's payload. Returns the complete header block if `part` was its last,
   * or else null. @throws Http2Error for the connection.
   */
  continue(
    part: Buffer,
    { isLast }: { readonly isLast: boolean },
  ): { readonly section: HeaderSection; readonly block: Buffer } | null {
    const section = this.#section;
    if (section === null) {
      throw connectionError(ERROR_CODE.PROTOCOL_ERROR, "a CONTINUATION continues nothing");
    }
    this.#add(part);
    if (!isLast) {
      return null;
    }
    const block = Buffer.concat(this.#parts);
    this.#section = null;
    this.#parts.length = 0;
    this.#bytes = 0;
    return { section, block };
  }

  #add(part: Buffer): void {
    this.#bytes += part.length;
    if (this.#bytes > HEADER_BLOCK_BYTES_MAX || this.#parts.length > CONTINUATIONS_MAX) {
      throw connectionError(
        ERROR_CODE.ENHANCE_YOUR_CALM,
        `a header block is above ${HEADER_BLOCK_BYTES_MAX} bytes or ${CONTINUATIONS_MAX} CONTINUATION frames`,
      );
    }
    // The part is copied, because it shares its memory with all that was read at the same time.
    this.#parts.push(Buffer.from(part));
  }
}
