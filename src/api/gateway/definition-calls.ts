/**
 * Serves the commands and queries of a definition over HTTP. Each request becomes a call of
 * `raft.v1.Client` within the process, so it passes the same pipeline as one over gRPC.
 */
import { Buffer, isUtf8 } from "node:buffer";
import { StringDecoder } from "node:string_decoder";
import { CLIENT } from "../../gen/methods.ts";
import { parseTimeout } from "../../grpc/grpc-wire.ts";
import type { HttpExchange, LocalCalls } from "../../grpc/http/http-exchange.ts";
import type { LocalCall } from "../../grpc/local-call.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { objectionToSize } from "../../state-machine/rows/json-scan.ts";
import { callWithJson } from "../../utils/call-json.ts";
import type { Clock } from "../../utils/clock.ts";
import { keyInHeader } from "../../utils/idempotency-key.ts";
import { withoutByteOrderMark } from "../../utils/json-text.ts";
import { consume } from "../../utils/relay.ts";
import { errorText } from "../../utils/thrown.ts";
import type { NodeAccess } from "../node-access.ts";
import { failureOf, type Stage } from "./definition-errors.ts";
import { asRpcError, openCall, writeAnswer } from "./http-calls.ts";
import { jsonHead } from "./json-errors.ts";
import { RequestBody } from "./request-body.ts";

/** A result is written in such pieces, so that it counts as unread until its client has read it. */
const PIECE_BYTES = 16 * 1024;
/** An idle stream gets a comment this often, so that proxies keep it open. */
const COMMENT_EVERY_MS = 15_000;
const EVENT_FIELDS = {
  // Without a charset, Python's requests decodes the events as Latin-1.
  "content-type": "text/event-stream; charset=utf-8",
  "cache-control": "no-store",
  // Without this header, nginx holds the events back until its buffer is full.
  "x-accel-buffering": "no",
};
/** JSON allows these characters in a string, but Python ends a line at each of them. */
const UNICODE_LINE_ENDS = /[\u0085\u2028\u2029]/g;
const COMPRESSIONS = /\b(?:gzip|deflate|br|zstd|compress)\b/i;
const METHODS = { commands: CLIENT.Propose, queries: CLIENT.Query, watch: CLIENT.LiveQuery };

export interface DefinitionRequest {
  readonly exchange: HttpExchange;
  readonly calls: LocalCalls;
  readonly route: "commands" | "queries" | "watch";
  /** The rest of the path, which is still percent-encoded. */
  readonly name: string;
  /** Why the request is refused in any case, or null. */
  readonly refusal: RpcError | null;
}

interface Dependencies {
  readonly access: Pick<NodeAccess, "running">;
  readonly clock: Clock;
}

/** Resolves when the service has finished the call. */
export async function serveDefinition(
  request: DefinitionRequest,
  dependencies: Dependencies,
): Promise<void> {
  const { exchange, route } = request;
  const method = METHODS[route];
  let call: LocalCall;
  try {
    checkRequest(request, dependencies);
    using body = new RequestBody(request);
    const data = encodeCall(request, await body.readWhole(dependencies.clock));
    call = openCall({ ...request, path: method.path });
    void call.send(method.request.encode({ data }).finish());
  } catch (error) {
    answerFailure(exchange, asRpcError(error), "request");
    return;
  }
  call.endRequests();
  if (route === "watch") {
    await sendEvents(exchange, call, dependencies.clock);
  } else {
    try {
      for await (const answer of call.answers()) {
        await writeAnswer(exchange, piecesOf(method.response.decode(answer).result, ["", "\n"]));
      }
    } catch (error) {
      answerFailure(exchange, asRpcError(error), route === "commands" ? "command" : "query");
    }
  }
  await call.released();
}

function checkRequest({ exchange, refusal }: DefinitionRequest, { access }: Dependencies): void {
  if (refusal !== null) {
    throw refusal;
  }
  if (access.running().application?.rows?.needsStamps !== true) {
    const sentence = "only a state machine from defineStateMachine can be called over HTTP";
    throw new RpcError(RPC_CODE.NOT_FOUND, sentence);
  }
  // A browser sends no Origin with some other methods, and caches would keep their responses.
  if (exchange.method !== "POST") {
    throw new RpcError(RPC_CODE.UNIMPLEMENTED, `the method must be POST, found ${exchange.method}`);
  }
  checkTimeout(exchange.header("grpc-timeout"));
}

/** The gRPC server refuses a malformed timeout with INTERNAL, which implies an unknown outcome. */
function checkTimeout(timeout: string | null): void {
  try {
    if (timeout !== null) {
      parseTimeout(timeout);
    }
  } catch (error) {
    const sentence = `the header grpc-timeout must be up to 8 digits and a unit, such as 5S or 500m, found ${JSON.stringify(timeout)}`;
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence, { cause: error });
  }
}

function idempotencyKeyOf(exchange: HttpExchange): string | undefined {
  const value = exchange.header("idempotency-key");
  if (value === null) {
    return undefined;
  }
  // Both HTTP servers give one character for each byte.
  const bytes = Buffer.from(value, "latin1");
  if (!isUtf8(bytes)) {
    const sentence = `the header Idempotency-Key must be UTF-8, found the Latin-1 text ${JSON.stringify(value)}: encode it as UTF-8, or use only ASCII`;
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence);
  }
  return keyInHeader(bytes.toString());
}

/** @throws RpcError INVALID_ARGUMENT or RESOURCE_EXHAUSTED. */
function encodeCall({ exchange, route, name }: DefinitionRequest, body: Uint8Array): Uint8Array {
  const invalid = (sentence: string, cause: unknown): RpcError =>
    new RpcError(RPC_CODE.INVALID_ARGUMENT, `${sentence}: ${errorText(cause)}`, { cause });
  let decoded: string;
  try {
    decoded = decodeURIComponent(name);
  } catch (error) {
    throw invalid("the name in the path must be percent-encoded UTF-8", error);
  }
  const input = withoutByteOrderMark(body);
  const text = Buffer.from(input.buffer, input.byteOffset, input.length).toString();
  const hasInput = /\S/.test(text);
  const fields =
    route === "commands"
      ? { command: decoded, idempotencyKey: idempotencyKeyOf(exchange) }
      : { query: decoded };
  const call = callWithJson(fields, hasInput ? input : null);
  const tooLarge = objectionToSize(call);
  if (tooLarge !== null) {
    throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, tooLarge.sentence);
  }
  try {
    JSON.parse(hasInput ? text : "null");
  } catch (error) {
    // The header alone is no reason to refuse, because some clients put a charset into it.
    const encoding = exchange.header("content-encoding") ?? "";
    if (COMPRESSIONS.test(encoding)) {
      const sentence = `the body must be JSON without compression, found Content-Encoding: ${encoding}`;
      throw new RpcError(RPC_CODE.INVALID_ARGUMENT, sentence, { cause: error });
    }
    throw invalid("the body must be JSON, or empty", error);
  }
  return call;
}

/** A failure before the first result is an ordinary response, and a later one is an event. */
async function sendEvents(exchange: HttpExchange, call: LocalCall, clock: Clock): Promise<void> {
  let hasBegun = false;
  // The writes wait for each other, so that a comment never comes in the middle of an event.
  let [written, waiting] = [Promise.resolve(), 0];
  const write = (pieces: Iterable<string>): Promise<void> => {
    waiting += 1;
    written = written.then(async () => {
      for (const piece of pieces) {
        await exchange.write(escapeLineEnds(piece));
      }
      waiting -= 1;
      return undefined;
    });
    return written;
  };
  using _comments = clock.every(COMMENT_EVERY_MS, () => {
    if (hasBegun && waiting === 0) {
      void write([":\n\n"]);
    }
  });
  try {
    await consume(call.answers(), async (answer) => {
      if (!hasBegun) {
        hasBegun = true;
        exchange.begin({ status: 200, fields: EVENT_FIELDS });
      }
      await write(piecesOf(CLIENT.LiveQuery.response.decode(answer).result, ["data: ", "\n\n"]));
    });
  } catch (error) {
    if (!hasBegun) {
      answerFailure(exchange, asRpcError(error), "query");
      return;
    }
    const { body } = failureOf(asRpcError(error), "query");
    await write([`event: error\ndata: ${JSON.stringify(body)}\n\n`]);
  }
  exchange.end();
}

function escapeLineEnds(json: string): string {
  return json.replaceAll(
    UNICODE_LINE_ENDS,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}

function* piecesOf(json: Uint8Array, [before, after]: readonly [string, string]): Iterable<string> {
  const decoder = new StringDecoder();
  for (let at = 0; at < json.length; at += PIECE_BYTES) {
    const text = decoder.write(json.subarray(at, at + PIECE_BYTES));
    yield `${at === 0 ? before : ""}${text}${at + PIECE_BYTES >= json.length ? after : ""}`;
  }
}

function answerFailure(exchange: HttpExchange, error: RpcError, stage: Stage): void {
  const { status, body } = failureOf(error, stage);
  const fields = { ...jsonHead(status).fields, ...(status === 405 && { allow: "POST" }) };
  exchange.answer({ status, fields }, `${JSON.stringify(body)}\n`);
}
