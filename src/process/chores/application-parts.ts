import { FORMAT_VERSION_STAMPS } from "../../model/format-versions.ts";
import type { RaftNode } from "../../node.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { FormatSwitch } from "./format-switch.ts";
import { RulesSwitch } from "./rules-switch.ts";
import { TimerFiring } from "./timer-firing.ts";
import { Application, type ApplicationDependencies } from "../hosting/application.ts";

export interface ApplicationParts {
  readonly application: Application;
  readonly chores: readonly Disposable[];
}

/** Creates what a member needs beside a custom state machine, and starts its periodic work. */
export function createApplicationParts(
  options: { readonly keepsOwnStore: boolean; readonly newFormatsAfterMs: number },
  dependencies: ApplicationDependencies & {
    readonly node: Pick<RaftNode, "isLeader" | "useFormat">;
    readonly clock: Clock;
    readonly logger: Logger;
  },
): ApplicationParts {
  const { rules, rows } = dependencies;
  const application = new Application(options, dependencies);
  const wrap = (command: Uint8Array): Uint8Array | null => application.stampSwitch(command);
  const format = { version: FORMAT_VERSION_STAMPS, delayMs: options.newFormatsAfterMs };
  return {
    application,
    chores: [
      ...(rules === null ? [] : [new RulesSwitch({ ...dependencies, rules, wrap })]),
      ...(rows === null
        ? []
        : [
            new FormatSwitch(format, dependencies),
            new TimerFiring({ ...dependencies, application }),
          ]),
    ],
  };
}
