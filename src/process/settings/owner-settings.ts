import type { MemberSettings, SettingEffects } from "../../api/member-settings.ts";
import type { Clock } from "../../utils/clock.ts";
import type { Logger } from "../../utils/logger.ts";
import { HistorySetting } from "../chores/history-setting.ts";
import type { RulesLimit } from "../hosting/rules-choice.ts";
import { FormatLimit } from "./format-limit.ts";
import type { NodeProcessOptions } from "../options.ts";
import { StoredMetricsKey } from "./stored-metrics-key.ts";
import { StoredRevocations } from "./stored-revocations.ts";
import { StoredSettings } from "./stored-settings.ts";

/** What the cluster's owner has chosen. The operator's values replace those of the options. */
export class OwnerSettings {
  readonly history: HistorySetting;
  readonly formatLimit: FormatLimit;
  readonly stored: StoredSettings;
  readonly revocations: StoredRevocations;
  readonly metricsKey: StoredMetricsKey;
  scaleCommand: string | null = null;
  suspendedTenants: readonly string[] = [];
  readonly #maxRulesVersion: number;
  #givenRulesLimit: MemberSettings["rulesLimit"] = null;

  readonly effects: Pick<
    SettingEffects,
    | "scaleCommand"
    | "history"
    | "holdPolicy"
    | "formatLimit"
    | "rulesLimit"
    | "metricsKey"
    | "suspendedTenants"
  > = {
    scaleCommand: (command) => {
      this.scaleCommand = command;
    },
    history: ({ bounds, areDefault }) => this.history.set(bounds, { areDefault }),
    holdPolicy: (policy) => {
      this.history.holdPolicy = policy;
    },
    formatLimit: (version) => this.formatLimit.set(version),
    rulesLimit: (limit) => {
      this.#givenRulesLimit = limit;
    },
    metricsKey: (key) => this.metricsKey.set(key),
    suspendedTenants: (prefixes) => {
      this.suspendedTenants = prefixes;
    },
  };

  constructor(
    options: NodeProcessOptions,
    dependencies: {
      readonly clock: Clock;
      readonly logger: Logger;
      readonly hasTenants: () => boolean;
    },
  ) {
    const maxLagSeconds = options.readerLagSecondsMax;
    this.history = new HistorySetting(options.history, { ...dependencies, maxLagSeconds });
    this.formatLimit = new FormatLimit(options, dependencies);
    this.#maxRulesVersion = options.maxRulesVersion;
    this.stored = new StoredSettings(options, dependencies);
    this.revocations = new StoredRevocations(options, dependencies);
    this.metricsKey = new StoredMetricsKey(options, dependencies);
  }

  /**
   * A member that has an operator allows no switch from its start until that operator has called,
   * because it may be a canary. So this limit needs no file, which an earlier release would lack.
   */
  get rulesLimit(): RulesLimit {
    const { version = 0, isHeld = this.scaleCommand !== null } = this.#givenRulesLimit ?? {};
    return { version: Math.min(version || Infinity, this.#maxRulesVersion || Infinity), isHeld };
  }

  /** The stored settings, which a member applies before it opens its ports. */
  get remembered(): MemberSettings {
    return { ...this.stored.current, revokedNames: this.revocations.names };
  }

  async close(): Promise<void> {
    const files = [this.formatLimit, this.stored, this.revocations, this.metricsKey];
    await Promise.all(files.map((file) => file.close()));
  }
}
