import { FORMAT_VERSION_GUARDS } from "../../model/format-versions.ts";
import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { FormatSwitch } from "./format-switch.ts";
import { buildIndexes } from "./index-building.ts";
import { RulesSwitch } from "./rules-switch.ts";
import { TimerFiring } from "./timer-firing.ts";
import {
  Application,
  type ApplicationDependencies,
  type ApplicationOptions,
} from "../hosting/application.ts";
import { whyIndexesMayDiffer } from "../hosting/changed-indexes.ts";

export interface ApplicationParts {
  readonly application: Application;
  readonly chores: readonly Disposable[];
}

/** Creates what a member needs beside a custom state machine, and starts its periodic work. */
export function createApplicationParts(
  options: ApplicationOptions & { readonly newFormatsAfterMs: number },
  dependencies: ApplicationDependencies & {
    readonly node: Pick<RaftNode, "isLeader" | "useFormat">;
    /** The version of the rules that this member announces to its peers. */
    readonly announced?: number;
    readonly clock: Clock;
    readonly logger: Logger;
  },
): ApplicationParts {
  const { rules, rows } = dependencies;
  const application = new Application(options, dependencies);
  const chores: Disposable[] = [];
  if (rules !== null) {
    const encode = (version: number): Uint8Array | null => application.encodeSwitch(rules, version);
    chores.push(new RulesSwitch({ ...dependencies, rules, encode }));
  }
  if (rows !== null) {
    chores.push(new TimerFiring({ ...dependencies, application }));
  }
  if (rows?.administration !== undefined) {
    const { administration } = rows;
    chores.push(buildIndexes({ ...dependencies, administration }));
    const warning = whyIndexesMayDiffer({
      declared: administration.declaredIndexes,
      resolvesIndexes: administration.resolvesIndexes === true,
      stored: administration.indexes(),
      formatVersion: dependencies.formatUsed(),
    });
    if (warning !== null) {
      dependencies.logger.warn(warning);
    }
  }
  // The formats of custom state machines concern stamps and sessions, which an own store lacks.
  if (!options.keepsOwnStore) {
    const delayMs = options.newFormatsAfterMs;
    chores.push(new FormatSwitch({ version: FORMAT_VERSION_GUARDS, delayMs }, dependencies));
  }
  return { application, chores };
}
