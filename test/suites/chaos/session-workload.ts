import { RaftClientError } from "../../../src/client/client-error.ts";
import { connect } from "../../../src/client/connect.ts";
import type { ClientSession, RaftClient } from "../../../src/client/types.ts";
import { type Attempt, LedgerWriter, type Outcome } from "../../support/ledger-writer.ts";
import type { RegisterInput, RegisterOutput } from "../../support/register-model.ts";
import type { RegisterHistory } from "./register-history.ts";
import type { ClientDependencies } from "./roaming-client.ts";
import { ChaosViolation } from "./violation.ts";
import { type Load, NO_ANSWER_MS_MAX } from "./workload.ts";

/** Of one program, that share its session. */
const AT_ONCE_MAX = 3;

interface Program {
  readonly client: RaftClient;
  readonly session: ClientSession;
}

/** Programs that use `connect`, each with a session, on the state machine of registers.mjs. */
export class SessionWorkload implements Load {
  readonly #options: { readonly clients: number };
  readonly #dependencies: ClientDependencies & { readonly history: RegisterHistory };

  constructor(
    options: { readonly clients: number },
    dependencies: ClientDependencies & { readonly history: RegisterHistory },
  ) {
    this.#options = options;
    this.#dependencies = dependencies;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clients: loops } = this.#options;
    const programs = Array.from({ length: loops }, (): Program => {
      const client = this.#connect();
      return { client, session: client.session() };
    });
    const requestSome = async ({ loop }: Attempt): Promise<Outcome> => {
      const count = 1 + this.#dependencies.random(AT_ONCE_MAX);
      const outcomes = await Promise.all(
        Array.from({ length: count }, () => this.#request(programs[loop]!)),
      );
      return outcomes.find((outcome) => outcome !== "acknowledged") ?? "acknowledged";
    };
    await new LedgerWriter(requestSome, { loops, pauseMs: 0, signal })
      .ended()
      .finally(() => programs.forEach(({ client }) => client[Symbol.dispose]()));
  }

  async readAll(): Promise<void> {
    const { history } = this.#dependencies;
    using client = this.#connect();
    for (const key of history.keyNames) {
      const asked = history.ask({ kind: "get", key });
      try {
        const answer = await client.query(JSON.stringify(key), { timeoutMs: NO_ANSWER_MS_MAX });
        asked.answered(decode(answer));
      } catch (error) {
        throw new ChaosViolation(
          `all faults are over, and a read of ${key} fails: ${String(error)}`,
        );
      }
    }
  }

  #connect(): RaftClient {
    const { places, clientAddress, random } = this.#dependencies;
    // The client finds the others.
    const address = clientAddress(places[random(places.length)] ?? 0);
    return connect(address === null ? [] : [address]);
  }

  async #request(program: Program): Promise<Outcome> {
    const { history } = this.#dependencies;
    const input = history.draw();
    const asked = history.ask(input);
    try {
      asked.answered(decode(await this.#send(program, input)));
      return "acknowledged";
    } catch (error) {
      if (!(error instanceof RaftClientError)) {
        throw error;
      }
      history.noteFailure(`${error.code} ${error.message}`);
      if (error.outcome === "notDone") {
        return "refused";
      }
      asked.unknown();
      return "unknown";
    }
  }

  async #send({ client, session }: Program, input: RegisterInput): Promise<Buffer> {
    if (input.kind === "get") {
      return await client.query(JSON.stringify(input.key));
    }
    const proposer = this.#dependencies.random(10) === 0 ? client : session;
    return await proposer.propose(JSON.stringify(input));
  }
}

function decode(answer: Buffer): RegisterOutput {
  return JSON.parse(answer.toString()) as RegisterOutput;
}
