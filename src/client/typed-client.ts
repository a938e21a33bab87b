import type { StateMachineDefinition } from "../state-machine/definition/types.ts";
import { decodeError, encodeCall, RESERVED_NAMES } from "../state-machine/definition/wire.ts";
import { whyNotIdempotencyKey } from "../utils/idempotency-key.ts";
import { RaftClientError } from "./client-error.ts";
import type { RequestLimits } from "./types.ts";

export interface CommandOptions extends RequestLimits {
  /**
   * Commands with the same key count once, even if different processes send them, and all get the
   * first result. Without a key, that holds only for the client's own retries.
   */
  readonly idempotencyKey?: string | undefined;
}

export interface QueryOptions extends RequestLimits {
  /** If true, a member responds from its own state, which may be outdated. */
  readonly serializable?: boolean | undefined;
}

/** The type of a result after it has travelled as JSON. */
export type Received<Value> = unknown extends Value
  ? Value
  : Value extends void
    ? null
    : Value extends { toJSON(): infer Json }
      ? Json
      : Value extends readonly unknown[]
        ? { [At in keyof Value]: Received<Value[At]> }
        : Value extends object
          ? { [Name in keyof Value]: ReceivedProperty<Value[Name]> }
          : Value;

/** JSON leaves out a property that is undefined. */
type ReceivedProperty<Value> = Value extends undefined ? undefined : Received<Value>;

type InputOf<Call> = Call extends (input: infer Input, context: never) => unknown ? Input : never;
type ResultOf<Call> = Call extends (...given: never) => infer Result ? Received<Result> : never;
type Arguments<Call, Options> =
  undefined extends InputOf<Call>
    ? [input?: InputOf<Call>, options?: Options]
    : [input: InputOf<Call>, options?: Options];

/**
 * The client of a state machine from `defineStateMachine`, with one method for each command. A
 * failed call throws an `ApplicationError` or a `RaftClientError`.
 */
export type StateMachineClient<Definition extends StateMachineDefinition> = {
  readonly [Name in keyof Definition["commands"]]: (
    ...given: Arguments<Definition["commands"][Name], CommandOptions>
  ) => Promise<ResultOf<Definition["commands"][Name]>>;
} & {
  /** The queries. A result includes every command that completed before the call. */
  readonly query: {
    readonly [Name in keyof Definition["queries"]]: (
      ...given: Arguments<Definition["queries"][Name], QueryOptions>
    ) => Promise<ResultOf<Definition["queries"][Name]>>;
  };
  /** The same queries, as iterators that yield the current result and then newer ones. */
  readonly watch: {
    readonly [Name in keyof Definition["queries"]]: (
      ...given: Arguments<Definition["queries"][Name], RequestLimits>
    ) => AsyncGenerator<ResultOf<Definition["queries"][Name]>, void, void>;
  };
  /** Ends all calls, watches and connections. */
  close(): void;
} & Disposable;

/** How a typed client reaches its state machine. */
export interface Calls {
  propose(data: Uint8Array, options: CommandOptions): Promise<Uint8Array>;
  query(data: Uint8Array, options: QueryOptions): Promise<Uint8Array>;
  watch(data: Uint8Array, options: RequestLimits): AsyncIterable<Uint8Array>;
  close(): void;
}

export function typedClient<Definition extends StateMachineDefinition>(
  calls: Calls,
): StateMachineClient<Definition> {
  const queries = methods({}, (query) => async (input: unknown, options: QueryOptions = {}) => {
    return await resultOf(calls.query(encodeCall({ query, input }), options));
  });
  const watches = methods(
    {},
    (query) =>
      async function* (input: unknown, options: RequestLimits = {}) {
        try {
          for await (const result of calls.watch(encodeCall({ query, input }), options)) {
            yield parse(result);
          }
        } catch (error) {
          throw explain(error);
        }
      },
  );
  const close = (): void => calls.close();
  const client = methods(
    { query: queries, watch: watches, close, [Symbol.dispose]: close },
    (command) =>
      async (input: unknown, options: CommandOptions = {}) => {
        const { idempotencyKey } = options;
        const problem = whyNotIdempotencyKey(idempotencyKey);
        if (problem !== null) {
          throw new TypeError(problem);
        }
        return await resultOf(
          calls.propose(encodeCall({ command, input, idempotencyKey }), options),
        );
      },
  );
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- the proxy has every method
  return client as StateMachineClient<Definition>;
}

/** Returns `fixed` with a method for every other name, since only the compiler knows the names. */
function methods(fixed: object, create: (name: string) => unknown): object {
  return new Proxy(fixed, {
    get: (target, name) =>
      typeof name === "string" && !RESERVED_NAMES.has(name)
        ? create(name)
        : Reflect.get(target, name),
  });
}

async function resultOf(answer: Promise<Uint8Array>): Promise<unknown> {
  try {
    return parse(await answer);
  } catch (error) {
    throw explain(error);
  }
}

function parse(bytes: Uint8Array): unknown {
  return JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString());
}

function explain(error: unknown): unknown {
  return error instanceof RaftClientError && error.outcome === "notDone"
    ? (decodeError(error) ?? error)
    : error;
}
