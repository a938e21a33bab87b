import { encodeCalled, encodeKvCommand } from "../../../src/state-machine/kv/commands/command.ts";
import type { KvCommand } from "../../../src/state-machine/kv/commands/operations.ts";
import type { CommandResult } from "../../../src/state-machine/types.ts";
import { type Caller, CLUSTER } from "../../../src/model/caller.ts";
import type { Random } from "../../support/random.ts";
import { toCommand } from "./kv-model.ts";
import { NodeCalls } from "./node-calls.ts";
import type { Simulation } from "./simulation.ts";

/** Above that of every change in a run, so that no login is older than its user. */
const REVISION = 1e9;
/** Other clients use groups below it. */
const GROUP = 100;

/** A user, its role, and the key that the role may permit to write. */
interface Subject {
  readonly name: string;
  readonly command: KvCommand;
  readonly key: string;
  /** What the last answer says. */
  mayWrite: boolean;
}

/**
 * Grants and revokes a permission, and writes as its user, at any member. `user-rights`: each
 * member permits exactly what the last answered change does.
 */
export class UserClient {
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #calls: NodeCalls;
  #subject: Subject | null = null;
  #created = 0;
  /** How often the cluster had been made to lose data when the last request began. */
  #losses = 0;

  constructor(
    options: { readonly number: number },
    dependencies: { readonly simulation: Simulation; readonly random: Random },
  ) {
    this.#simulation = dependencies.simulation;
    this.#random = dependencies.random;
    this.#calls = new NodeCalls({ client: options.number }, dependencies);
  }

  async request(): Promise<void> {
    const { losses } = this.#simulation;
    // Volumes may also be set back between two requests.
    const kept = losses === this.#losses ? this.#subject : null;
    this.#losses = losses;
    const subject = kept ?? (await this.#create());
    const isKnown =
      subject !== null &&
      (this.#random.chance(30) ? await this.#change(subject) : await this.#write(subject, losses));
    // A change of unknown outcome may take effect at any time.
    this.#subject = isKnown ? subject : null;
  }

  /** Null if it is not certain that all of it has happened. */
  async #create(): Promise<Subject | null> {
    this.#created += 1;
    const name = `user-${this.#created}`;
    const group = GROUP + this.#created;
    const command = toCommand({ kind: "put", group, at: 0, value: "v" });
    const changes = [
      { type: "setMode", mode: "Allow", command: "kubectl edit raft demo" },
      { type: "userAdd", name, hash: null },
      { type: "roleAdd", name },
      { type: "userGrantRole", name, role: name },
    ] as const;
    for (const change of changes) {
      if ((await this.#propose(CLUSTER, { type: "auth", change }))?.kind !== "applied") {
        return null;
      }
    }
    return command?.type === "put"
      ? { name, command, key: Buffer.from(command.key).toString(), mayWrite: false }
      : null;
  }

  async #change(subject: Subject): Promise<boolean> {
    const { name, key } = subject;
    const keys = { key, rangeEnd: "" };
    const result = await this.#propose(CLUSTER, {
      type: "auth",
      change: subject.mayWrite
        ? { type: "roleRevokePermission", name, ...keys }
        : { type: "roleGrantPermission", name, permission: { type: "readwrite", ...keys } },
    });
    subject.mayWrite = !subject.mayWrite;
    return result?.kind === "applied";
  }

  async #write({ name, command, mayWrite }: Subject, losses: number): Promise<boolean> {
    const { world, coverage } = this.#simulation;
    const result = await this.#propose({ kind: "user", name, revision: REVISION }, command);
    if (result !== null && losses === this.#simulation.losses) {
      coverage.add(mayWrite ? "writesPermitted" : "writesForbidden");
      if ((result.kind === "applied") !== mayWrite) {
        const found = result.kind === "applied" ? "was permitted" : result.message;
        const sentence = `${name} ${mayWrite ? "may" : "may not"} write, but its write ${found}`;
        world.violate("user-rights", sentence);
      }
    }
    return true;
  }

  /** Null without an answer. */
  async #propose(caller: Caller, command: KvCommand): Promise<CommandResult | null> {
    const data = encodeCalled(caller, encodeKvCommand(command));
    const who = caller.kind === "user" ? caller.name : caller.kind;
    const outcome = await this.#calls.ask(
      `${command.type} by ${who}`,
      async ({ node }, deadlineMs) => (await node.propose(data, { deadlineMs })).result,
    );
    return outcome.kind === "answered" ? outcome.value : null;
  }
}
