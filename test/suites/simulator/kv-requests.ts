import { decodeKvResult, encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import {
  decodeOpenResult,
  encodeOpenSession,
  encodePlainProposal,
  encodeSessionProposal,
} from "../../../src/state-machine/sessions/session-envelope.ts";
import type { Random } from "../../support/random.ts";
import type { GroupRequests } from "./group-client.ts";
import type { History } from "./history.ts";
import { fromResult, type GroupInput, type GroupOutput, toCommand } from "./kv-model.ts";
import { NodeCalls, type Outcome } from "./node-calls.ts";
import type { Simulation } from "./simulation.ts";

/** A session's request is repeated this often before its client gives up. */
const REPEATS_MAX = 20;

interface Session {
  readonly clientId: number;
  sequence: number;
  acknowledged: number;
}

/** Requests of one client to the default state machine, at any node. */
export class KvRequests implements GroupRequests {
  readonly #simulation: Simulation;
  readonly #history: History;
  readonly #random: Random;
  readonly #usesSession: boolean;
  readonly #calls: NodeCalls;
  #session: Session | null = null;

  constructor(
    options: { readonly number: number },
    dependencies: {
      readonly simulation: Simulation;
      readonly history: History;
      readonly random: Random;
    },
  ) {
    this.#simulation = dependencies.simulation;
    this.#history = dependencies.history;
    this.#random = dependencies.random;
    this.#calls = new NodeCalls({ client: options.number }, dependencies);
    this.#usesSession = this.#random.chance(this.#simulation.options.clients.sessionPercent);
  }

  send(input: GroupInput): Promise<Outcome<GroupOutput>> {
    return input.kind === "read" ? this.#read(input) : this.#write(input);
  }

  async #read(input: GroupInput): Promise<Outcome<GroupOutput>> {
    const { application, checks } = this.#simulation;
    const isSerializable = this.#random.chance(15);
    const outcome = await this.#calls.ask(
      JSON.stringify(input),
      async ({ node, machine }, deadlineMs, life) => {
        if (!isSerializable) {
          const read = { deadlineMs, failsFast: true };
          checks.reading(life, read);
          checks.hasRead(life, read, await node.read(read));
        }
        const { signal } = new AbortController();
        const query = application.encodeRead(input.group);
        return application.decodeRead(await machine.query(query, { signal }));
      },
    );
    if (outcome.kind !== "answered") {
      // A read that was not answered has had no effect.
      return { kind: "refused", reason: outcome.reason };
    }
    if (isSerializable) {
      this.#history.checkOnceWritten(outcome.value, (sentence) => {
        this.#simulation.world.violate("serializable-read", sentence);
      });
      return { kind: "refused", reason: "a serializable read tells nothing of the order" };
    }
    return { kind: "answered", value: { kind: "state", state: outcome.value } };
  }

  async #write(input: GroupInput): Promise<Outcome<GroupOutput>> {
    const command = toCommand(input);
    if (command === null) {
      return { kind: "refused", reason: "a read is no command" };
    }
    const { keysPerGroup } = this.#simulation.options.clients;
    const data = encodeKvCommand(command);
    const outcome = this.#usesSession
      ? await this.#proposeInSession(data, JSON.stringify(input))
      : await this.#propose(encodePlainProposal(data), JSON.stringify(input));
    return outcome.kind === "answered"
      ? { kind: "answered", value: fromResult(decodeKvResult(outcome.value), keysPerGroup) }
      : outcome;
  }

  /** Repeated at another node until it is known; the session has it applied once. */
  async #proposeInSession(data: Uint8Array, text: string): Promise<Outcome<Uint8Array>> {
    if (this.#session === null) {
      const opened = await this.#propose(encodeOpenSession(), "open a session");
      if (opened.kind !== "answered") {
        return { kind: "refused", reason: `no session: ${opened.reason}` };
      }
      this.#session = { clientId: decodeOpenResult(opened.value), sequence: 0, acknowledged: 0 };
    }
    const session = this.#session;
    const { losses } = this.#simulation;
    session.sequence += 1;
    const proposal = encodeSessionProposal({ ...session }, data);
    let isUnknown = false;
    for (let tries = 0; tries < REPEATS_MAX; tries++) {
      const outcome = await this.#propose(proposal, `${text} in session ${session.clientId}`);
      if (outcome.kind === "answered") {
        session.acknowledged = session.sequence;
        return outcome;
      }
      isUnknown ||= outcome.kind === "unknown";
      await this.#pause();
      if (this.#simulation.losses !== losses) {
        // The cluster may have forgotten the session, and what it was asked in it.
        break;
      }
    }
    this.#session = null;
    return { kind: isUnknown ? "unknown" : "refused", reason: "given up" };
  }

  async #propose(data: Uint8Array, text: string): Promise<Outcome<Uint8Array>> {
    return await this.#calls.ask(text, async ({ node }, deadlineMs, life) => {
      const { index, term, result } = await node.propose(data, { deadlineMs, failsFast: true });
      if (!life.isDead) {
        this.#simulation.checks.answered(life, { index, term, data });
      }
      if (result.kind === "rejected") {
        throw new Error(`the state machine rejected a request: ${result.message}`);
      }
      return result.result;
    });
  }

  async #pause(): Promise<void> {
    const { world, options } = this.#simulation;
    await new Promise<void>((resolve) => {
      world.schedule(this.#random.exponential(options.tickMs * 1000), resolve);
    });
  }
}
