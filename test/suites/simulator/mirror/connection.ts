/** Implements the ports of a mirror on simulated clusters. */
import type {
  AlarmPort,
  EtcdPort,
  Source,
  SourceControl,
  SourceId,
  SourceWatch,
  Target,
} from "../../../../src/mirror/ports.ts";
import { MirrorProblem } from "../../../../src/mirror/problems.ts";
import type { KeyValue } from "../../../../src/model/key-value.ts";
import type {
  CopiedChange,
  CopiedLease,
  Gate,
  KeyspaceCommand,
  KeyspaceFacts,
} from "../../../../src/model/keyspaces.ts";
import { compareBytes } from "../../../../src/state-machine/bytes.ts";
import { encodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import { OUTDATED_ENTRY } from "../../../../src/state-machine/kv/commands/keyspace-commands.ts";
import type { Int64 } from "../../../../src/utils/bytes.ts";
import type { Call, SimProcess } from "./process.ts";
import { REQUEST_BYTES_MAX, type SimKeyspace } from "./keyspace.ts";
import { newsFrom } from "./watch-news.ts";
import { freesSpace } from "../../../../src/state-machine/kv/commands/space-use.ts";

export const CALL_KINDS = { closeSpace: "change", copyToSpace: "copy", openSpace: "open" } as const;

export class Connection implements Source, Target {
  readonly id: SourceId;
  readonly earlierClusterIds: readonly number[];
  readonly text: string;
  readonly control: SourceControl;
  readonly etcd: EtcdPort | null;
  readonly hasUsers: boolean;
  readonly authMode = "Allow";
  readonly isConsecutive: boolean;
  readonly #process: SimProcess;
  readonly #keyspace: SimKeyspace;
  readonly #link: Omit<Call, "kind">;

  constructor(process: SimProcess, keyspace: SimKeyspace, link: Pick<Call, "side" | "signal">) {
    const { cluster, kind } = keyspace;
    this.#process = process;
    this.#keyspace = keyspace;
    this.#link = { ...link, cluster };
    this.id = { clusterId: cluster.id, space: keyspace.name, prefix: keyspace.prefix };
    this.earlierClusterIds = keyspace.earlierClusterIds;
    this.text = `${kind} ${cluster.id}`;
    this.hasUsers = kind === "cluster";
    this.isConsecutive = kind === "etcd";
    this.etcd = cluster.isEtcd ? this.#etcd() : null;
    const fenced: SourceControl = cluster.isEtcd
      ? { kind: "alarm", alarms: this.#alarms() }
      : { kind: "gate", keyspace: this };
    this.control = kind === "prefix" ? { kind: "none", why: "it has neighbours" } : fenced;
  }

  async describe(): Promise<KeyspaceFacts> {
    return await this.call(this.#link.side === "Source" ? "inspect" : "read", () =>
      this.#keyspace.facts(),
    );
  }

  async gate(): Promise<Gate | null> {
    return this.etcd === null ? (await this.describe()).gate : null;
  }

  async apply(command: KeyspaceCommand): Promise<number | null> {
    const { world, name } = this.#process;
    const { cluster } = this.#keyspace;
    const { length } = encodeKvCommand(command);
    world.expect(length <= REQUEST_BYTES_MAX, "entries-valid", `an entry has ${length} bytes`);
    return await this.call(CALL_KINDS[command.type], async () => {
      world.note(`${name} at cluster ${cluster.id}: ${describeEntry(command)}`);
      if (this.#keyspace.isFull && !freesSpace(encodeKvCommand(command))) {
        throw new MirrorProblem("TargetTooSmall", "database space exceeded");
      }
      const result = await cluster.apply(command);
      if (result.kind === "applied") {
        return cluster.revision;
      }
      world.note("the entry is refused");
      world.expect(result.message === OUTDATED_ENTRY.message, "entries-valid", result.message);
      return null;
    });
  }

  async revision(): Promise<number> {
    return await this.read(() => this.#keyspace.cluster.revision);
  }

  async *pages(
    revision: number,
    last: Uint8Array = new Uint8Array(0),
  ): AsyncGenerator<readonly CopiedChange[], void, void> {
    for (let after: Uint8Array | undefined = last; after !== undefined;) {
      const all = await this.read(() => this.#keyspace.records(revision));
      const start: Uint8Array = after;
      const rest = all.filter(({ key }) => compareBytes(key, start) > 0);
      const keys = 5 + this.#process.world.random.below(all.length);
      const page = rest.slice(0, Math.min(keys, this.#keyspace.pageKeysMax));
      yield page;
      after = page.length < rest.length ? page.at(-1)?.key : undefined;
    }
  }

  async record(key: Uint8Array, revision: number): Promise<CopiedChange | null> {
    const all = await this.read(() => this.#keyspace.records(revision));
    return all.find((one) => compareBytes(one.key, key) === 0) ?? null;
  }

  async count(revision: number): Promise<number> {
    return await this.read(() => this.#keyspace.records(revision).length);
  }

  async leaseIds(): Promise<readonly Int64[]> {
    return await this.read(() => this.#keyspace.leases().map(({ id }) => id));
  }

  async leases(ids: readonly Int64[]): Promise<readonly CopiedLease[]> {
    return await this.read(() => this.#keyspace.leases().filter(({ id }) => ids.includes(id)));
  }

  async users(): Promise<readonly KeyValue[]> {
    return await this.read(() => this.#keyspace.users());
  }

  /** No simulated cluster requires anything of its clients. */
  access(): ReturnType<Source["access"]> {
    return Promise.resolve({});
  }

  watch(firstRevision: number): SourceWatch {
    let from = firstRevision;
    return {
      open: () => Promise.resolve(),
      next: async () => {
        const news = await this.read(() => newsFrom(this.#process.world, this.#keyspace, from));
        from = news.kind === "changes" ? news.through + 1 : from;
        return news;
      },
      [Symbol.dispose]: () => undefined,
    };
  }

  /** Simulated leases end only when they are revoked, so renewing one changes nothing. */
  async renewLease(id: Int64): Promise<boolean> {
    return (await this.leases([id])).length > 0;
  }

  #etcd(): EtcdPort {
    return {
      isBehindProxy: false,
      corruptMembers: () => this.read(() => [...this.#keyspace.cluster.alarms]),
      requiresLogin: () => this.read(() => false),
      exportedRevision: () => this.read(() => null),
      leaseTimes: () => this.read(() => ({ grantedMs: 0, leftMs: -1000 })),
    };
  }

  #alarms(): AlarmPort {
    const { cluster } = this.#keyspace;
    const list = () => [...cluster.alarms].map((memberId) => ({ memberId, type: "CORRUPT" }));
    return {
      list: () => this.call("alarms", list),
      raise: (id) => this.call("change", () => cluster.changeAlarm("add", id)),
      disarm: (id) => this.call("change", () => cluster.changeAlarm("delete", id)),
      refusesWrites: () => this.call("inspect", () => cluster.alarms.size > 0),
    };
  }

  protected async read<Result>(read: () => Result): Promise<Result> {
    return await this.call("read", () => {
      if (this.#link.side === "Source" && this.#keyspace.gate.state === "target") {
        throw new MirrorProblem("SourceClosed", `${this.text} is closed`);
      }
      return read();
    });
  }

  protected async call<Result>(
    kind: Call["kind"],
    work: () => Result | Promise<Result>,
  ): Promise<Result> {
    return await this.#process.call({ ...this.#link, kind }, work);
  }
}

function describeEntry(command: KeyspaceCommand): string {
  const start = `${command.type} in attempt ${command.attempt}`;
  if (command.type !== "copyToSpace") {
    return `${start} ${command.plan.replace(/^.*"stage":/, "")}`;
  }
  const { step, part, changes, note } = command;
  return `${start}, step ${step}, ${changes.length} changes (${part}) ${note}`;
}
