import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import type { CallTrace } from "../../model/call-trace.ts";
import type { Caller } from "../../model/caller.ts";
import { toByteString } from "../../state-machine/bytes.ts";
import type { KvStateMachine } from "../../state-machine/kv/kv-state-machine.ts";
import { pause } from "../../utils/pause.ts";
import type { Clock } from "../../utils/clock.ts";
import { BYTES_A_CALL } from "../tenants/call-limit.ts";
import type { HeldBack, UserMeter, UserMeters } from "../tenants/user-meters.ts";
import { ROWS_A_CALL } from "../tenants/work-share.ts";
import type { WatchHubs } from "../watch/watch-hubs.ts";
import { addFigures, type Figures, noFigures } from "./figures.ts";
import { KEY_START_BYTES, PrefixTable, type PrefixUsage, tenantUsers } from "./prefix-table.ts";

const MEASUREMENTS_MAX = 8;
const KEPT_PREFIXES = 1000;
/** A response has at most this many users for each of the figures in `RANKED`. */
const USERS_MAX = 1000;
const RANKED = ["work", "storedBytes", "watches", "connections"] as const;

export interface ActivityDependencies {
  readonly clock: Clock;
  readonly meters: Pick<UserMeters, "all" | "connections">;
  readonly hubs: Pick<WatchHubs, "of">;
}

interface Measurement {
  /** The key prefix of the only tenant that is measured, or "" for everybody. */
  readonly tenantPrefix: string;
  readonly prefixes: PrefixTable;
  /** The figures of all clients that are not a user, and so have no meter. */
  readonly others: Figures;
  readonly before: ReadonlyMap<UserMeter, Figures>;
}

/** One user in a response. `usage.proto` describes its fields. */
interface UserRow {
  readonly name?: string;
  readonly tenantPrefix?: string;
  readonly figures: Figures;
  readonly storageLimitBytes?: number;
  readonly isCounted?: boolean;
}

/** Measures this member's calls by user and by key prefix. It costs nothing while nobody asks. */
export class Activity {
  readonly #dependencies: ActivityDependencies;
  readonly #running = new Set<Measurement>();

  constructor(dependencies: ActivityDependencies) {
    this.#dependencies = dependencies;
  }

  /** Counts a call that has ended. */
  note(
    trace: Pick<CallTrace, "keys" | "bytes" | "rowsRead">,
    caller: Caller | null,
    heldBack: HeldBack | null,
  ): void {
    if (this.#running.size === 0) {
      return;
    }
    const work = 1 + trace.bytes / BYTES_A_CALL + trace.rowsRead / ROWS_A_CALL;
    const figures = {
      calls: 1,
      work,
      delayed: Number(heldBack === "delayed"),
      refused: Number(heldBack === "refused"),
    };
    const key = trace.keys && toByteString(trace.keys.key.subarray(0, KEY_START_BYTES));
    for (const { tenantPrefix, prefixes, others } of this.#running) {
      if (key?.startsWith(tenantPrefix) === true) {
        addFigures(prefixes.of(key), figures);
      }
      if (caller?.kind !== "user") {
        addFigures(others, figures);
      }
    }
  }

  /** @throws RpcError RESOURCE_EXHAUSTED, or the signal's abort reason. */
  async measure(
    machine: KvStateMachine,
    request: {
      readonly seconds: number;
      readonly tenantPrefix: string;
      readonly signal: AbortSignal;
    },
  ): Promise<{ seconds: number; users: UserRow[]; prefixes: PrefixUsage[] }> {
    const { seconds, tenantPrefix, signal } = request;
    const { clock, meters, hubs } = this.#dependencies;
    if (this.#running.size >= MEASUREMENTS_MAX) {
      const sentence = `${MEASUREMENTS_MAX} measurements are running already: close another "top" or dashboard`;
      throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, sentence);
    }
    const prefixes = new PrefixTable(
      { kept: KEPT_PREFIXES, weightOf: ({ work, watches }) => work + watches },
      tenantUsers(machine.auth.state),
    );
    const before = new Map([...meters.all().values()].map((meter) => [meter, totalsOf(meter)]));
    const measurement = { tenantPrefix, prefixes, others: noFigures(), before };
    const startMs = clock.now();
    this.#running.add(measurement);
    await pause(seconds * 1000, signal, clock);
    this.#running.delete(measurement);
    signal.throwIfAborted();
    for (const { range, party } of hubs.of(machine).watches) {
      measurement.others.watches += party.kind === "user" ? 0 : 1;
      if (range.start.startsWith(tenantPrefix)) {
        prefixes.of(range.start).watches += 1;
      }
    }
    const users = this.#usersOf(machine, measurement).filter(
      (user) => tenantPrefix === "" || user.tenantPrefix === tenantPrefix,
    );
    const ranked = RANKED.flatMap((name) =>
      users.toSorted((one, other) => other.figures[name] - one.figures[name]).slice(0, USERS_MAX),
    );
    return {
      seconds: (clock.now() - startMs) / 1000,
      users: [...new Set(ranked)],
      prefixes: prefixes.list(tenantPrefix),
    };
  }

  #usersOf(machine: KvStateMachine, { before, others }: Measurement): UserRow[] {
    const { connections } = this.#dependencies.meters;
    const meters = this.#dependencies.meters.all();
    const { state } = machine.auth;
    const rowOf = (name: string, tenantPrefix: string): UserRow => {
      const meter = meters.get(name);
      const figures = meter === undefined ? noFigures() : totalsOf(meter, before.get(meter));
      const storedBytes = machine.storedBytes(tenantPrefix);
      addFigures(figures, {
        storedBytes,
        keys: machine.storedKeys(tenantPrefix),
        watches: meter?.watches ?? 0,
        connections: meter === undefined ? 0 : connections.of(meter.party),
      });
      const storageLimitBytes =
        name === "" || tenantPrefix === "" ? 0 : state.limitsOf(name).storageBytes;
      return { name, tenantPrefix, figures, storageLimitBytes, isCounted: storedBytes !== null };
    };
    const rows = [
      ...[...tenantUsers(state)].map(([prefix, name]) => rowOf(name ?? "", prefix)),
      ...[...meters.keys()]
        .filter((name) => state.tenantOf(name) === null)
        .map((name) => rowOf(name, "")),
    ];
    const unowned = rows.reduce(
      (left, { figures }) => left - figures.connections,
      connections.all(),
    );
    return [...rows, { figures: { ...others, connections: unowned } }];
  }
}

/** Returns what a meter has counted since it had the totals `before`. */
function totalsOf({ work, heldBack }: UserMeter, before: Figures = noFigures()): Figures {
  return {
    ...noFigures(),
    calls: work.requests - before.calls,
    work: work.total - before.work,
    delayed: heldBack.delayed - before.delayed,
    refused: heldBack.refused - before.refused,
  };
}
