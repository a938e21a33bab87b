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

/** Returns the product's client, with some of the addresses and with limits of its own. */
export function createMemberClient(
  options: { readonly number: number },
  dependencies: { readonly simulation: Simulation; readonly random: Random },
): MemberClient {
  const { simulation, random } = dependencies;
  const { voters, spares, clients, membershipMeanUs } = simulation.options;
  // If members come and go, any of the places may be the last that has one.
  const places = Number.isFinite(membershipMeanUs)
    ? random.take(simulation.processes.slice(0, voters + spares), voters + spares)
    : random.some(simulation.processes.slice(0, voters));
  return new MemberClient(
    {
      endpoints: places.map(clientAddressOf),
      security: null,
      timeoutMs: clients.timeoutMs * random.pick([1, 10, 100]),
      inFlightMax: random.pick([1, 256]),
      pendingBytesMax: Infinity,
    },
    new SimClientEnvironment({ client: options.number }, dependencies),
  );
}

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
    this.#client = createMemberClient(options, dependencies);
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
    const { effects, definition } = this.#simulation;
    const id = effects.begin();
    const fillingBytes = this.#random.chance(5) ? LONG_RESULT_BYTES : 0;
    const command: GroupCommand = { id, write, fillingBytes };
    const proposer = this.#random.chance(80) ? this.#session : this.#client;
    try {
      const call = definition === null ? command : { command: "group", input: command };
      const answer = await proposer.propose(JSON.stringify(call));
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
