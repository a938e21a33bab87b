import { type CommandOutcome, RaftClientError } from "../../../../src/client/client-error.ts";
import { RaftError } from "../../../../src/core/errors.ts";
import { ApplicationError } from "../../../../src/state-machine/definition/wire.ts";
import { type Action, type ActionInput, NAMES } from "./alarm-machine.ts";
import {
  type AlarmClient,
  createAlarmClient,
  type TypedClientDependencies,
  watchOf,
} from "./typed-clients.ts";

/** A command, and all that its attempts have told about it. */
interface Sent {
  readonly input: ActionInput;
  readonly idempotencyKey: string | undefined;
  /** The first result or refusal of the state machine. */
  answer: string | null;
  outcome: CommandOutcome;
}

/**
 * Sets alarms and changes slots. Commands with an idempotency key are repeated by new clients, at
 * the same time and much later. It checks `same-result`, and tells `Effects` what to expect.
 */
export class ActionClient {
  readonly #options: { readonly number: number };
  readonly #dependencies: TypedClientDependencies;
  readonly #client: AlarmClient;
  readonly #keyed: Sent[] = [];

  constructor(options: { readonly number: number }, dependencies: TypedClientDependencies) {
    this.#options = options;
    this.#dependencies = dependencies;
    this.#client = createAlarmClient(options, dependencies);
  }

  async request(): Promise<void> {
    const { random } = this.#dependencies;
    await random.weighted<() => Promise<unknown>>([
      [6, () => this.#send(this.#draw({ isKeyed: false }), this.#client)],
      [2, () => this.#postponeDueAlarm()],
      [6, () => this.#sendKeyed()],
      [this.#keyed.length > 0 ? 4 : 0, () => this.#sendFromNewClient(random.pick(this.#keyed))],
      [1, async () => this.#proposeUnstamped()],
    ])();
  }

  /** The leader may find the alarm due while the command that moves it is not applied yet. */
  async #postponeDueAlarm(): Promise<void> {
    const name = this.#dependencies.random.pick(NAMES);
    for (const afterMs of [0, 500, 0, 500]) {
      const action = { kind: "set", alarm: { name, afterMs, repeats: 0, throws: false } } as const;
      const sent = this.#draw({ isKeyed: false, action });
      await this.#send(sent, this.#client);
      if (sent.answer === null) {
        return;
      }
    }
  }

  async #sendKeyed(): Promise<void> {
    const sent = this.#draw({ isKeyed: true });
    this.#keyed.push(sent);
    const isDoubled = this.#dependencies.random.chance(30);
    await Promise.all([
      this.#send(sent, this.#client),
      ...(isDoubled ? [this.#sendFromNewClient(sent)] : []),
    ]);
    if (sent.outcome === "unknown") {
      await this.#sendFromNewClient(sent);
    }
  }

  async #sendFromNewClient(sent: Sent): Promise<void> {
    using client = createAlarmClient(this.#options, this.#dependencies);
    await this.#send(sent, client);
  }

  async #send(sent: Sent, client: AlarmClient): Promise<void> {
    const { simulation } = this.#dependencies;
    const watch = watchOf(simulation);
    const { input, idempotencyKey } = sent;
    try {
      const result = await client.act(input, { idempotencyKey });
      const [answer, recorded] = [result, watch.journal.entryAt(result.index)].map((entry) =>
        JSON.stringify(entry),
      );
      if (answer !== recorded) {
        const sentence = `command ${input.id} has the result ${answer}, but the journal has ${recorded}`;
        simulation.world.violate("same-result", sentence);
      }
      watch.acknowledgedIndex = Math.max(watch.acknowledgedIndex, result.index);
      this.#answered(sent, { answer: JSON.stringify(result), outcome: "done" });
    } catch (error) {
      if (error instanceof ApplicationError) {
        this.#answered(sent, { answer: `${error.code}: ${error.message}`, outcome: "notDone" });
      } else if (!(error instanceof RaftClientError) || error.code === "INVALID_ARGUMENT") {
        throw error;
      } else if (sent.answer === null && error.outcome !== "notDone") {
        sent.outcome = error.outcome;
      }
    }
    simulation.effects.end(input.id, sent.outcome);
  }

  #answered(sent: Sent, { answer, outcome }: Pick<Sent, "answer" | "outcome">): void {
    const { world, coverage } = this.#dependencies.simulation;
    if (sent.answer !== null) {
      coverage.add("keysRepeated");
      if (sent.answer !== answer) {
        const sentence = `the idempotency key ${sent.idempotencyKey} got ${sent.answer}, and then ${answer}`;
        world.violate("same-result", sentence);
      }
    }
    sent.answer = answer;
    sent.outcome = outcome;
  }

  /** A program may call its embedded RaftNode directly. Such a command needs a time too. */
  #proposeUnstamped(): void {
    const { simulation, random } = this.#dependencies;
    const life = random.pick(simulation.lives);
    life.schedule(0, () => {
      const deadlineMs = life.clock.now() + simulation.options.clients.timeoutMs;
      life.parts?.node
        .propose(simulation.application.probe, { deadlineMs })
        .catch((error: unknown) => {
          if (!life.isDead && !(error instanceof RaftError)) {
            simulation.world.violate("client-understands", `a proposal failed: ${String(error)}`);
          }
        });
    });
  }

  #draw(given: { readonly isKeyed: boolean; readonly action?: Action }): Sent {
    const { isKeyed, action = this.#drawAction() } = given;
    const { simulation, random } = this.#dependencies;
    const id = simulation.effects.begin();
    return {
      input: { id, action, mayRefuse: random.chance(isKeyed ? 50 : 15) },
      idempotencyKey: isKeyed ? `key-${id}` : undefined,
      answer: null,
      outcome: "notDone",
    };
  }

  #drawAction(): Action {
    const { simulation, random } = this.#dependencies;
    const name = random.pick(NAMES);
    const kind = random.pick(["set", "set", "set", "set", "cancel", "fill", "empty"] as const);
    if (kind !== "set") {
      return { kind, name };
    }
    const afterMs = Math.floor(
      random.exponential(simulation.options.tickMs * random.pick([1, 10])),
    );
    const alarm = { name, afterMs, repeats: random.pick([0, 0, 2]), throws: random.chance(10) };
    return { kind, alarm };
  }
}
