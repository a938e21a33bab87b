import type { Buffer } from "node:buffer";
import { MessageReader } from "../grpc/grpc-wire.ts";
import { RpcError } from "../grpc/rpc-error.ts";
import { malformed } from "./transport-error.ts";

/**
 * Splits a stream of gRPC responses into messages. Peers' responses are small and never compressed.
 */
export class GrpcAnswerReader {
  readonly #messages: MessageReader;

  constructor(options: { readonly answerBytesMax: number }) {
    this.#messages = new MessageReader({ messageBytesMax: options.answerBytesMax });
  }

  /**
   * Takes the next bytes of the stream, and returns the messages that are now complete.
   *
   * @throws TransportError MALFORMED
   */
  read(bytes: Buffer): readonly Uint8Array[] {
    try {
      return Array.from(this.#messages.read(bytes), (message) => {
        if (message.isCompressed) {
          throw malformed("answer", "must be uncompressed");
        }
        return message.bytes;
      });
    } catch (error) {
      throw error instanceof RpcError ? malformed("answer", `is refused: ${error.message}`) : error;
    }
  }
}
