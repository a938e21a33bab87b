import type { FairBudgetDependencies } from "../../fairness/fair-budget.ts";
import type { Party } from "../../fairness/party.ts";
import type { HttpExchange, LocalCalls } from "../../grpc/http/http-exchange.ts";
import { messageUnits } from "../../grpc/limits.ts";
import type { LocalCall } from "../../grpc/local-call.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { Clock } from "../../utils/clock.ts";
import { consume } from "../../utils/relay.ts";
import { asRpcError, metadataOf, openCall, writeAnswer, writePiece } from "./http-calls.ts";
import { answerError, errorLine, httpStatusOf, jsonHead } from "./json-errors.ts";
import { messageFromJson } from "./json-reader.ts";
import { PIECE_CHARACTERS, jsonFromMessage } from "./json-writer.ts";
import { type MessageType, MessageTypes, type MethodType } from "./message-types.ts";
import { ParsingPermits } from "./parsing-permits.ts";
import { RequestBody } from "./request-body.ts";

interface Requested {
  readonly exchange: HttpExchange;
  readonly calls: LocalCalls;
  readonly path: string;
  readonly method: MethodType;
}

export interface JsonCallsDependencies {
  readonly fairness: FairBudgetDependencies;
  /** Returns the party of a call with these credentials, or null if it has no neighbours. */
  readonly partyOf: (
    metadata: Readonly<Record<string, string>>,
    identity: LocalCalls["identity"],
  ) => Party | null;
}

/** Calls gRPC methods for requests in JSON, as etcd's gateway does. */
export class JsonCalls {
  readonly #clock: Clock;
  readonly #permits: ParsingPermits;
  readonly #partyOf: JsonCallsDependencies["partyOf"];
  readonly #types = new MessageTypes();
  readonly #methods = new Map<string, MethodType | null>();

  constructor({ fairness, partyOf }: JsonCallsDependencies) {
    this.#clock = fairness.clock;
    this.#permits = new ParsingPermits(fairness);
    this.#partyOf = partyOf;
  }

  /**
   * Serves one HTTP request by calling the method at `path`, which is `/PACKAGE.SERVICE/METHOD`.
   * Resolves when the service has finished the call.
   */
  async serve(exchange: HttpExchange, calls: LocalCalls, path: string): Promise<void> {
    const method = this.#method(path);
    if (method === null) {
      const sentence = `The server does not implement the method ${path}`;
      answerError(exchange, new RpcError(RPC_CODE.UNIMPLEMENTED, sentence));
    } else if (method.isRequestStream) {
      await serveStream({ exchange, calls, path, method });
    } else {
      await this.#serveOne({ exchange, calls, path, method });
    }
  }

  async #serveOne(requested: Requested): Promise<void> {
    const { exchange, calls, method } = requested;
    let call: LocalCall;
    try {
      using body = new RequestBody(requested);
      const text = (await body.readWhole(this.#clock)).toString();
      const party = (): Party | null => this.#partyOf(metadataOf(exchange), calls.identity);
      const request = await this.#permits.run(
        { characters: text.length, party, memory: calls.requestMemory },
        () => messageFromJson(method.request, text),
      );
      // The HTTP request's JSON body has been parsed, and is now passed to an in-process gRPC call.
      // From here on, that call counts the request against the memory budget that all requests
      // share, and the buffered HTTP body no longer does.
      call = openCall(requested);
      void call.send(request);
    } catch (error) {
      answerError(exchange, asRpcError(error));
      return;
    }
    call.endRequests();
    await (method.isResponseStream
      ? answerStream(exchange, { call, type: method.response, refusal: () => null })
      : answerOnce(exchange, { call, type: method.response }));
    await call.released();
  }

  #method(path: string): MethodType | null {
    let method = this.#methods.get(path);
    if (method === undefined) {
      method = this.#types.method(path);
      this.#methods.set(path, method);
    }
    return method;
  }
}

/** Serves a method with a request stream, reading requests and writing responses concurrently. */
async function serveStream(requested: Requested): Promise<void> {
  const { exchange, calls, method } = requested;
  const call = openCall(requested);
  let refusal: RpcError | null = null;
  const send = async (): Promise<void> => {
    try {
      using body = new RequestBody(requested);
      for await (const text of body.readDocuments()) {
        while (!calls.messageAllowance.take(messageUnits(text.length))) {
          await calls.messageAllowance.renewal();
        }
        await call.send(messageFromJson(method.request, text));
      }
      call.endRequests();
    } catch (error) {
      refusal = asRpcError(error);
      call.cancel();
    }
  };
  await Promise.all([
    send(),
    answerStream(exchange, { call, type: method.response, refusal: () => refusal }),
  ]);
  await call.released();
}

async function answerOnce(
  exchange: HttpExchange,
  { call, type }: { readonly call: LocalCall; readonly type: MessageType },
): Promise<void> {
  try {
    for await (const answer of call.answers()) {
      await writeAnswer(exchange, jsonFromMessage(type, answer));
    }
  } catch (error) {
    answerError(exchange, asRpcError(error));
  }
}

/** Writes the responses of a streaming call, one JSON line for each response. */
async function answerStream(
  exchange: HttpExchange,
  stream: {
    readonly call: LocalCall;
    readonly type: MessageType;
    /**
     * Returns the error that ended the call if the client's HTTP request was at fault, for example
     * with invalid JSON, and otherwise null.
     */
    readonly refusal: () => RpcError | null;
  },
): Promise<void> {
  let hasBegun = false;
  const begin = (status: number): void => {
    if (!hasBegun) {
      hasBegun = true;
      exchange.begin(jsonHead(status));
    }
  };
  try {
    await consume(stream.call.answers(), async (answer) => {
      begin(200);
      // Each response of the stream is one line of JSON. Clients parse a line in one step if it
      // arrives in one HTTP chunk, so pieces of text are collected here and only long lines are
      // split.
      let line = '{"result":';
      for (const piece of jsonFromMessage(stream.type, answer)) {
        if (line.length >= PIECE_CHARACTERS) {
          await writePiece(exchange, line);
          line = "";
        }
        line += piece;
      }
      await exchange.write(`${line}}\n`);
    });
    begin(200);
  } catch (error) {
    const failure = stream.refusal() ?? asRpcError(error);
    begin(httpStatusOf(failure));
    await exchange.write(errorLine(failure));
  }
  exchange.end();
}
