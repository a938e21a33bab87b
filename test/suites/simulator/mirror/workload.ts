import type {
  KvCommand,
  KvPutCommand,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { put, remove } from "../../../support/kv-driver.ts";
import { declareTenant, largeDeletion, txnOf } from "../../../support/keyspace-commands.ts";
import { CLIENT_PREFIX, REQUEST_BYTES_MAX, type SimKeyspace } from "./keyspace.ts";
import { restoreStep } from "./tenant-restores.ts";
import type { World } from "./world.ts";

const LEASE_IDS = [1, 2, -3, 2n ** 62n];

/** The clients of one keyspace, their neighbours, and the chores of the cluster's leader. */
export class Workload {
  /** While this is false, the clients only try writes that a closed keyspace must refuse. */
  isWriting = false;
  /** A cluster with tenants can only be mirrored to a whole cluster. */
  declaresTenants = false;
  readonly #world: World;
  readonly #keyspace: SimKeyspace;
  #values = 0;

  constructor(world: World, keyspace: SimKeyspace) {
    this.#world = world;
    this.#keyspace = keyspace;
  }

  start(): void {
    const world = this.#world;
    const { cluster } = this.#keyspace;
    world.repeat(world.random.pick([150, 600]), () => this.write());
    world.repeat(400, () => cluster.serially(() => this.#doChores()));
  }

  async write(): Promise<void> {
    const keyspace = this.#keyspace;
    await keyspace.cluster.serially(async () => {
      const { isWritable } = keyspace;
      if (this.isWriting || !isWritable) {
        const command = this.#clientCommand();
        const { kind } = await keyspace.cluster.apply(command);
        const isFine = isWritable || kind === "rejected" || command.type === "auth";
        this.#world.expect(isFine, "closed-refuses", `a closed space applied a ${command.type}`);
      }
    });
  }

  #clientCommand(): KvCommand {
    const { random } = this.#world;
    const keyspace = this.#keyspace;
    const at = keyspace.name + CLIENT_PREFIX;
    const key = `${at}key/${random.below(8)}`;
    const number = random.below(LEASE_IDS.length);
    const id = keyspace.leaseId(LEASE_IDS[number]!);
    const owner = keyspace.tenant === null ? {} : { owner: keyspace.tenant.secret };
    const lease = random.chance(40) ? id : 0;
    const write = (to: string, bytes = 0): KvPutCommand =>
      put(to, `${(this.#values += 1)}`.padEnd(bytes, "abc"), { lease });
    const bulk = (first: number): readonly KvPutCommand[] =>
      Array.from({ length: 50 }, (_, offset) => write(`${at}bulk/${first + offset}`));
    return random.weighted<() => KvCommand>([
      [40, () => write(key)],
      [8, () => remove(key)],
      [8, () => txnOf(write(key), write(`${at}left`), remove(`${at}right`))],
      [4, () => txnOf(write(`${at}right`), remove(`${at}left`))],
      [3, () => write(key, REQUEST_BYTES_MAX - key.length - random.pick([0, 100, 4150, 4250]))],
      [2, () => txnOf(...bulk(random.below(80)))],
      [3, () => remove(`${at}bulk/`, `${at}bulk0`)],
      [3, () => largeDeletion(keyspace.cluster.kv, `${at}bulk/`)],
      [12, () => ({ type: "leaseGrant", id, ttl: 60 + number, ...owner })],
      [5, () => ({ type: "leaseRevoke", id })],
      [keyspace.kind === "etcd" ? 3 : 0, () => txnOf(write(`${at}z`), remove(`${at}z`, "\0"))],
      [keyspace.kind === "cluster" ? 6 : 0, () => this.#userCommand()],
    ])();
  }

  #userCommand(): KvCommand {
    const { random } = this.#world;
    const number = random.between(1, 3);
    const name = `name${number}`;
    const change = random.pick([
      { type: "userAdd", name, hash: "first" },
      { type: "userChangePassword", name, hash: `hash${this.#values}` },
      { type: "userDelete", name },
      { type: "roleAdd", name },
      { type: "userGrantRole", name, role: name },
      { type: "roleDelete", name },
    ] as const);
    return random.chance(15) && this.declaresTenants
      ? declareTenant(`inner${number}/`, number)
      : { type: "auth", change };
  }

  async #doChores(): Promise<void> {
    const world = this.#world;
    const { random } = world;
    const { cluster, kind } = this.#keyspace;
    const { machine, term } = cluster.kv;
    if ((kind === "tenant" || kind === "prefix") && random.chance(50)) {
      const result = await cluster.apply(put(`neighbour/${random.below(3)}`));
      world.expect(result.kind === "applied", "neighbours-write", "a neighbour's put was refused");
    }
    if (kind === "cluster" && this.isWriting && this.declaresTenants) {
      await restoreStep(cluster, random);
    }
    if (random.chance(5)) {
      const all = [...machine.leases().entries()].map(([id, { number }]) => ({ id, number }));
      await cluster.apply({ type: "leaseExpire", term, leases: random.take(all, 1) });
    }
    if (world.hasFault(4)) {
      await cluster.apply({ type: "compact", revision: cluster.revision - random.below(3) });
    }
    // Until the sweep, a mirror still reads what a client has compacted.
    const isHeld = machine.settledRevision() === cluster.revision && random.chance(90);
    if (!machine.compaction().isSwept && (cluster.isEtcd || !isHeld)) {
      await cluster.apply({ type: "sweep" });
    }
    if (world.hasFault(0.7)) {
      cluster.downUntilMs = world.time.now() + random.below(8000);
      world.note(`cluster ${cluster.id}: outage`);
    }
  }
}
