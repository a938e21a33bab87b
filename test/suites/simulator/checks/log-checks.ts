import type { ConfState, LogIndex, Term } from "../../../../src/raft/index.ts";
import type { MemberBook } from "../../../../src/storage/types.ts";
import type { Coverage } from "../coverage.ts";
import type { World } from "../world.ts";
import type { Check } from "./check.ts";
import { Configurations } from "./configurations.ts";
import { Durability } from "./durability.ts";
import { Elections } from "./elections.ts";
import { Ledger } from "./ledger.ts";
import { Logs } from "./logs.ts";
import { ReadFreshness } from "./read-freshness.ts";
import { SyncRules } from "./syncs.ts";

/** What the first member of a cluster has applied. */
export interface FirstState {
  readonly index: LogIndex;
  readonly term: Term;
  readonly confState: ConfState;
  readonly memberBook: MemberBook;
}

/** The checks of one cluster's log, from its first member on. */
export interface LogChecks {
  readonly ledger: Ledger;
  readonly configurations: Configurations;
  readonly all: readonly Check[];
}

export function createLogChecks(
  first: FirstState,
  {
    world,
    coverage,
    options,
  }: {
    readonly world: World;
    readonly coverage: Coverage;
    readonly options: { readonly tickMs: number };
  },
): LogChecks {
  const ledger = new Ledger({ initialIndex: first.index, initialTerm: first.term }, { world });
  const configurations = new Configurations(
    {
      index: first.memberBook.configurationIndex,
      confState: first.confState,
      memberBook: first.memberBook,
    },
    {
      world,
      coverage,
      isChange: (index) => (ledger.entry(index)?.type ?? "normal") !== "normal",
    },
  );
  return {
    ledger,
    configurations,
    all: [
      ledger,
      configurations,
      new Elections({ world, ledger, coverage, configurations }),
      new Logs({ world }),
      new Durability({ world }),
      new SyncRules(options, { world }),
      new ReadFreshness({ world, ledger }),
    ],
  };
}
