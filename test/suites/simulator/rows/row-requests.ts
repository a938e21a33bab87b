import { RaftClientError } from "../../../../src/client/client-error.ts";
import { MemberClient } from "../../../../src/client/member-client.ts";
import type { ClientSession, RaftClient } from "../../../../src/client/types.ts";
import type { Random } from "../../../support/random.ts";
import type { GroupRequests } from "../group-client.ts";
import type { History } from "../history.ts";
import type { GroupInput, GroupOutput, GroupState } from "../kv-model.ts";
import type { Outcome } from "../node-calls.ts";
import type { Simulation } from "../simulation.ts";
import { clientAddressOf, SimClientEnvironment } from "./client-environment.ts";
import type { GroupCommand, GroupResult, GroupWrite } from "./group-rules.ts";

/** Too much for a session to keep. */
const LONG_RESULT_BYTES = 9000;

/** Requests of one program to a row-based state machine, by the product's own client. */
export class RowRequests implements GroupRequests {
  readonly #simulation: Simulation;
  readonly #history: History;
  readonly #random: Random;
  readonly #client: RaftClient;
  readonly #session: ClientSession;

  constructor(
    options: { readonly number: number },
    dependencies: {
      readonly simulation: Simulation;
      readonly history: History;
      readonly random: Random;
    },
  ) {
    const { simulation, random } = dependencies;
    this.#simulation = simulation;
    this.#history = dependencies.history;
    this.#random = random;
    const { voters, clients } = simulation.options;
    this.#client = new MemberClient(
      {
        endpoints: random.some(simulation.processes.slice(0, voters)).map(clientAddressOf),
        security: null,
        timeoutMs: clients.timeoutMs * random.pick([1, 10, 100]),
        inFlightMax: random.pick([1, 256]),
        pendingBytesMax: Infinity,
      },
      new SimClientEnvironment({ client: options.number }, dependencies),
    );
    this.#session = this.#client.session();
  }

  async send(input: GroupInput): Promise<Outcome<GroupOutput | null>> {
    return input.kind === "read" ? await this.#read(input.group) : await this.#write(input);
  }

  async #read(group: number): Promise<Outcome<GroupOutput>> {
    const { application, world } = this.#simulation;
    const serializable = this.#random.chance(15);
    try {
      const answer = await this.#client.query(application.encodeRead(group), { serializable });
      const state = application.decodeRead(answer);
      if (!serializable) {
        return { kind: "answered", value: { kind: "state", state } };
      }
      this.#history.checkOnceWritten(state, (sentence) => {
        world.violate("serializable-read", sentence);
      });
      return { kind: "refused", reason: "a serializable read tells nothing of the order" };
    } catch (error) {
      return { kind: "refused", reason: expectClientError(error).message };
    }
  }

  async #write(write: GroupWrite): Promise<Outcome<GroupOutput | null>> {
    const { effects } = this.#simulation;
    const id = effects.begin();
    const fillingBytes = this.#random.chance(5) ? LONG_RESULT_BYTES : 0;
    const command: GroupCommand = { id, write, fillingBytes };
    const proposer = this.#random.chance(80) ? this.#session : this.#client;
    try {
      const answer = await proposer.propose(JSON.stringify(command));
      effects.end(id, "done");
      const { output } = JSON.parse(answer.toString()) as GroupResult;
      return { kind: "answered", value: output };
    } catch (error) {
      const { outcome, message } = expectClientError(error);
      effects.end(id, outcome);
      if (message.startsWith("[")) {
        const state = JSON.parse(message) as GroupState;
        return { kind: "answered", value: { kind: "txn", state } };
      }
      return outcome === "done"
        ? { kind: "answered", value: null }
        : { kind: outcome === "unknown" ? "unknown" : "refused", reason: message };
    }
  }
}

function expectClientError(error: unknown): RaftClientError {
  if (error instanceof RaftClientError) {
    return error;
  }
  throw error;
}
