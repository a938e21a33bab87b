/**
 * Serves the commands and queries of a definition over HTTP. Each request becomes a call of
 * `raft.v1.Client` within the process, so it passes the same pipeline as one over gRPC.
 */
import { Buffer } from "node:buffer";
import { StringDecoder } from "node:string_decoder";
import { CLIENT } from "../../gen/methods.ts";
import type { HttpExchange, LocalCalls } from "../../grpc/http/http-exchange.ts";
import type { LocalCall } from "../../grpc/local-call.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { objectionToSize } from "../../state-machine/rows/json-scan.ts";
import { callWithJson } from "../../utils/call-json.ts";
import type { Clock } from "../../utils/clock.ts";
import { withoutByteOrderMark } from "../../utils/json-text.ts";
import { errorText } from "../../utils/thrown.ts";
import type { NodeAccess } from "../node-access.ts";
import { failureOf, type Stage } from "./definition-errors.ts";
import { asRpcError, openCall, writeAnswer } from "./http-calls.ts";
import { JSON_FIELDS } from "./json-errors.ts";
import { RequestBody } from "./request-body.ts";

/** A result is written in such pieces, so that it counts as unread until its client has read it. */
const PIECE_BYTES = 16 * 1024;
/** An idle stream gets a comment this often, so that proxies keep it open. */
const COMMENT_EVERY_MS = 15_000;
const EVENT_FIELDS = { "content-type": "text/event-stream", "cache-control": "no-store" };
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
  // The header's specification puts the key in quotes, but most clients leave them out.
  const idempotencyKey = exchange.header("idempotency-key")?.replace(/^"(.*)"$/, "$1");
  const fields = route === "commands" ? { command: decoded, idempotencyKey } : { query: decoded };
  const call = callWithJson(fields, hasInput ? input : null);
  const tooLarge = objectionToSize(call);
  if (tooLarge !== null) {
    throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, tooLarge.sentence);
  }
  try {
    JSON.parse(hasInput ? text : "null");
  } catch (error) {
    throw invalid("the body must be JSON, or empty", error);
  }
  return call;
}

/** A failure before the first result is an ordinary response, and a later one is an event. */
async function sendEvents(exchange: HttpExchange, call: LocalCall, clock: Clock): Promise<void> {
  let comments: Disposable | null = null;
  // The writes wait for each other, so that a comment never comes in the middle of an event.
  let [written, waiting] = [Promise.resolve(), 0];
  const write = (pieces: Iterable<string>): Promise<void> => {
    waiting += 1;
    written = written.then(async () => {
      for (const piece of pieces) {
        await exchange.write(piece);
      }
      waiting -= 1;
      return undefined;
    });
    return written;
  };
  try {
    for await (const answer of call.answers()) {
      if (comments === null) {
        exchange.begin({ status: 200, fields: EVENT_FIELDS });
        comments = clock.every(COMMENT_EVERY_MS, () => void (waiting === 0 && write([":\n\n"])));
      }
      await write(piecesOf(CLIENT.LiveQuery.response.decode(answer).result, ["data: ", "\n\n"]));
    }
  } catch (error) {
    if (comments === null) {
      answerFailure(exchange, asRpcError(error), "query");
      return;
    }
    const { body } = failureOf(asRpcError(error), "query");
    await write([`event: error\ndata: ${JSON.stringify(body)}\n\n`]);
  } finally {
    comments?.[Symbol.dispose]();
  }
  exchange.end();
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
  const fields = status === 405 ? { ...JSON_FIELDS, allow: "POST" } : JSON_FIELDS;
  exchange.answer({ status, fields }, `${JSON.stringify(body)}\n`);
}
