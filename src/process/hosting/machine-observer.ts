import type {
  ExchangeAnswer,
  ExchangePeers,
  MachinePort,
  MachineStatus,
  RowPage,
  RowPageRequest,
} from "../../api/integrity/machine-port.ts";
import type { MemberChannelsDependencies } from "../../api/member-channel.ts";
import type { LogIndex, NodeId } from "../../raft/types.ts";
import type { RowInspection } from "../../state-machine/row-inspection.ts";
import type { RulesVersions, StateMachine } from "../../state-machine/types.ts";
import type { Storage } from "../../storage/types.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { MemberExchange } from "../integrity/member-exchange.ts";
import type { MachineCallMetrics } from "./call-metrics.ts";
import { codeHashOf } from "./code-hash.ts";
import { newestUpTo, NO_RULES_LIMIT, type RulesLimit } from "./rules-choice.ts";
import type { CustomChoice } from "./trial-machine.ts";

interface Identity {
  readonly nodeId: NodeId;
  readonly clusterId: string;
}

type Code = Pick<MachineStatus, "codeHash" | "isEmbedded" | "timeZone" | "locale">;

interface ObserverDependencies extends MemberChannelsDependencies {
  readonly stateMachine: Pick<StateMachine, "appliedIndex">;
  readonly rows: RowInspection | null;
  readonly rulesVersions: RulesVersions | null;
  readonly rulesLimit?: (() => RulesLimit) | undefined;
  readonly callMetrics: Pick<MachineCallMetrics, "totals">;
  readonly storage: Pick<Storage, "initialState" | "memberBook">;
  readonly clock: Clock;
  readonly logger: Logger;
}

export async function createObserver(
  options: { readonly identity: Identity; readonly choice: CustomChoice },
  dependencies: ObserverDependencies,
): Promise<MachineObserver> {
  const { identity, choice } = options;
  // Node.js reports no time zone if TZ names one that it does not know, and then uses UTC.
  const { timeZone, locale } = new Intl.DateTimeFormat().resolvedOptions();
  const code = {
    codeHash: await codeHashOf(choice),
    isEmbedded: choice.kind === "function",
    timeZone: timeZone || "UTC",
    locale,
  };
  // The key-value store does not need the gRPC client. Here it is loaded before the node runs,
  // because the first command waits for the exchange and must not spend its timeout on that.
  const { RemoteExchange } = await import("../../api/integrity/remote-exchange.ts");
  const peers = new RemoteExchange(identity, dependencies);
  return new MachineObserver({ identity, code }, { ...dependencies, peers });
}

/** Shows a custom state machine to administrators, to the metrics and to the other members. */
export class MachineObserver implements MachinePort {
  readonly exchange: MemberExchange;
  readonly #code: Code;
  readonly #dependencies: ObserverDependencies;
  /** The version that was last read from the store. */
  #rulesVersion = 0;

  constructor(
    { identity, code }: { readonly identity: Identity; readonly code: Code },
    dependencies: ObserverDependencies & { readonly peers: ExchangePeers },
  ) {
    const { storage, stateMachine, rows } = dependencies;
    this.#code = code;
    this.#dependencies = dependencies;
    this.exchange = new MemberExchange(identity, {
      ...dependencies,
      members: () => ({
        voters: storage.initialState().confState.voters,
        all: storage.memberBook().members.map(({ nodeId }) => nodeId),
      }),
      digests: {
        latest: () => {
          // The last write's digest still holds at the applied index, which idle members share.
          const digest = rows?.latestDigest()?.digest;
          return digest === undefined ? null : { index: stateMachine.appliedIndex(), digest };
        },
        at: (index) => rows?.digestAt(index) ?? null,
      },
      ownWallMs: () => Date.now(),
    });
  }

  status(): MachineStatus {
    const { rulesVersions, rulesLimit, rows, callMetrics, logger } = this.#dependencies;
    try {
      this.#rulesVersion = rulesVersions?.used() ?? 0;
    } catch (err) {
      // A member whose store is damaged or awaits a snapshot must still be able to say so.
      logger.debug("the version of the rules cannot be read", { err });
    }
    const known = rulesVersions?.known ?? 0;
    const { version: limit, isHeld } = rulesLimit?.() ?? NO_RULES_LIMIT;
    const allowed = rulesVersions === null ? 0 : newestUpTo(rulesVersions, limit);
    return {
      ...this.#code,
      rulesVersion: this.#rulesVersion,
      timers: rows && { ...rows.timers(), kept: rows.administration?.keptTimers() ?? 0 },
      indexes: rows?.administration?.indexes() ?? [],
      calls: callMetrics.totals(),
      knownRulesVersion: known,
      allowedRulesVersion: allowed < known ? allowed : 0,
      awaitsRollout: isHeld && allowed > this.#rulesVersion,
      clockSkewMs: this.exchange.clockSkewMs,
      writeDifferences: this.exchange.writeDifferences(),
    };
  }

  answer(indexes: readonly LogIndex[]): ExchangeAnswer {
    return this.exchange.answer(indexes);
  }

  browse({ prefix, start, limit }: RowPageRequest): RowPage | null {
    const { rows } = this.#dependencies;
    if (rows === null) {
      return null;
    }
    const page = rows.browse({ prefix, start, limit });
    // A page of large rows ends before the limit, so only another read tells whether more follow.
    const last = page.at(-1);
    const [next] =
      last === undefined ? [] : rows.browse({ prefix, start: `${last.key}\0`, limit: 1 });
    return { rows: page, next: next?.key ?? null };
  }
}
