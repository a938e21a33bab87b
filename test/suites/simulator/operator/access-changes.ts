import { CLUSTER } from "../../../../src/model/caller.ts";
import type { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import {
  encodeCalled,
  encodeKvCommand,
} from "../../../../src/state-machine/kv/commands/command.ts";
import { NO_LIMITS } from "../../../../src/state-machine/kv/commands/managed-change.ts";
import type { KvCommand } from "../../../../src/state-machine/kv/commands/operations.ts";
import type { Random } from "../../../support/random.ts";
import type { Life } from "../node.ts";
import { NodeCalls } from "../node-calls.ts";
import type { Simulation } from "../simulation.ts";

const CLIENT = 90;
const PAUSE_TICKS = 5;

/** A change that a member has acknowledged, and that nothing takes back. */
export interface AcknowledgedChange {
  readonly text: string;
  readonly by: Life;
  readonly atUs: number;
  readonly isIn: (state: AuthState) => boolean;
}

/** An administrator who keeps creating and fencing tenants, and creating and revoking users. */
export class AccessChanges {
  readonly acknowledged: AcknowledgedChange[] = [];
  readonly #simulation: Simulation;
  readonly #random: Random;
  readonly #calls: NodeCalls;
  readonly #openTenants: string[] = [];
  readonly #users: string[] = [];
  #count = 0;

  constructor(dependencies: { readonly simulation: Simulation }) {
    const { simulation } = dependencies;
    this.#simulation = simulation;
    this.#random = simulation.world.random("access-changes");
    this.#calls = new NodeCalls({ client: CLIENT }, { simulation, random: this.#random });
  }

  /** Makes one change after another whenever `isWanted` is true. */
  start(isWanted: () => boolean): void {
    const { world, options } = this.#simulation;
    world.schedule(PAUSE_TICKS * options.tickMs * 1000, () => {
      if (isWanted()) {
        void this.#change().then(() => this.start(isWanted));
      } else {
        this.start(isWanted);
      }
    });
  }

  async #change(): Promise<void> {
    this.#count += 1;
    const isOfTenant = this.#random.chance(50);
    const list = isOfTenant ? this.#openTenants : this.#users;
    const old = list.length > 1 ? list.shift() : undefined;
    if (old !== undefined) {
      await (isOfTenant ? this.#fence(old) : this.#revoke(old));
      return;
    }
    const name = `access-${this.#count}`;
    const command: KvCommand = isOfTenant
      ? tenantCreation(name, this.#count)
      : { type: "auth", change: { type: "userAdd", name, hash: "leaked" } };
    if (await this.#propose(command, `${name} is created`, null)) {
      list.push(name);
    }
  }

  async #fence(name: string): Promise<void> {
    const space = prefixOf(name);
    await this.#propose(
      { type: "closeSpace", space, attempt: 0, state: "fenced", copiesUsers: false, plan: "" },
      `${space} is fenced`,
      (state) => state.gateOf(space).state === "fenced",
    );
  }

  async #revoke(name: string): Promise<void> {
    const isDeleted = this.#random.chance(50);
    const change = isDeleted
      ? ({ type: "userDelete", name } as const)
      : ({ type: "userChangePassword", name, hash: "fresh" } as const);
    await this.#propose(
      { type: "auth", change },
      isDeleted ? `${name} is deleted` : `${name} has a new password`,
      (state) => state.users.get(name)?.hash === (isDeleted ? undefined : "fresh"),
    );
  }

  async #propose(
    command: KvCommand,
    text: string,
    isIn: AcknowledgedChange["isIn"] | null,
  ): Promise<boolean> {
    const data = encodeCalled(CLUSTER, encodeKvCommand(command));
    const outcome = await this.#calls.ask(text, async ({ node }, deadlineMs, by) => {
      const { result } = await node.propose(data, { deadlineMs });
      if (result.kind === "applied" && isIn !== null) {
        this.acknowledged.push({ text, by, isIn, atUs: this.#simulation.world.nowUs });
      }
      return result.kind === "applied";
    });
    return outcome.kind === "answered" && outcome.value;
  }
}

function prefixOf(name: string): string {
  return `tenants/${name}/`;
}

function tenantCreation(name: string, secret: number): KvCommand {
  const declaration = {
    access: { kind: "tenant", prefix: prefixOf(name) },
    limits: NO_LIMITS,
    acceptsCertificates: false,
    notBeforeSeconds: 0,
    revocation: "",
    command: "kubectl edit raftuser",
  } as const;
  return {
    type: "auth",
    change: { type: "putUser", name, declaration, hash: "h", secret, overlapUntilSeconds: 0 },
  };
}
