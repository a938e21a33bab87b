import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { type MemberSettings, settingsFrom } from "../../api/member-settings.ts";
import { integerAt, isRecord, textAt, valueAt } from "../../utils/json.ts";
import type { NodeProcessOptions } from "../options.ts";
import { SettingsFile, type SettingsFileDependencies } from "./settings-file.ts";

/** This file lies in the data folder, beside the database, which ignores it. */
const FILE_NAME = "settings.json";

/** Every setting is stored here unless it is listed below, so the compiler asks for a new one. */
type Stored = Omit<
  MemberSettings,
  // These settings have files of their own, which existing volumes hold.
  | "claimBytes"
  | "formatLimit"
  | "tlsPolicy"
  | "abandonedClusterIds"
  | "replacedClusterId"
  | "admittedClusterId"
  | "admission"
  // These settings have files of their own, because they hold whatever the member's options are.
  | "revokedNames"
  | "metricsKey"
  // The IP addresses of pods are only true for the moment. With stored ones, a copy of the volume
  // in another Kubernetes cluster would connect to the original members.
  | "peerPlaces"
  // A member that has started waits for the present value.
  | "rulesLimit"
>;

const NO_SETTINGS = settingsFrom({});

/** Keeps the settings of the operator's `Status` calls on the volume. */
export class StoredSettings {
  readonly #file: SettingsFile;
  /**
   * The options with which the member got the settings. Another address means that the volume was
   * copied, and other limits mean that its owner has made a later choice. In both cases, the stored
   * settings could compact history that is wanted now.
   */
  readonly #startedWith: object;
  #stored: Stored;

  constructor(options: NodeProcessOptions, dependencies: SettingsFileDependencies) {
    const { advertisePeerAddress, history, readerLagSecondsMax, checks } = options;
    this.#startedWith = { advertisePeerAddress, history, readerLagSecondsMax, checks };
    this.#file = new SettingsFile(join(options.dataDir, FILE_NAME), dependencies);
    const found = this.#file.read((text) => parseSettings(text, this.#startedWith));
    this.#stored = merge(NO_SETTINGS, found ?? NO_SETTINGS);
  }

  get current(): MemberSettings {
    return { ...NO_SETTINGS, ...this.#stored };
  }

  async add(given: MemberSettings): Promise<void> {
    this.#stored = merge(this.#stored, given);
    if (Object.values(this.#stored).some((value) => value !== null)) {
      const contents = { startedWith: this.#startedWith, ...this.#stored };
      await this.#file.store(`${JSON.stringify(contents)}\n`);
    }
  }

  async close(): Promise<void> {
    await this.#file.close();
  }
}

function merge(before: Stored, given: Stored): Stored {
  return {
    scaleCommand: given.scaleCommand ?? before.scaleCommand,
    history: given.history ?? before.history,
    holdPolicy: given.holdPolicy ?? before.holdPolicy,
    checkSchedule: given.checkSchedule ?? before.checkSchedule,
    suspendedTenants: given.suspendedTenants ?? before.suspendedTenants,
  };
}

/** Checks the file's values like those of a request. Fields of later releases are left out. */
function parseSettings(text: string, startedWith: object): Stored {
  const found: unknown = JSON.parse(text);
  const before = valueAt(found, "startedWith");
  if (!isDeepStrictEqual(before, startedWith)) {
    throw new Error(
      `they are for a member with the options ${JSON.stringify(before ?? null)}, and this member has ${JSON.stringify(startedWith)}`,
    );
  }
  const has = (name: keyof Stored): boolean => isRecord(valueAt(found, name));
  // A request would take a missing number for 0, which turns its limit off. NaN is refused.
  const numberAt = (...path: readonly string[]): number => integerAt(found, ...path) ?? Number.NaN;
  const historyBounds = {
    maxAgeSeconds: numberAt("history", "bounds", "maxAgeSeconds"),
    maxRevisions: numberAt("history", "bounds", "maxRevisions"),
  };
  const holdPolicy = {
    maxLagSeconds: numberAt("holdPolicy", "maxLagSeconds"),
    removedArchiverHost: textAt(found, "holdPolicy", "removedArchiverHost"),
  };
  const checkSchedule = {
    intervalSeconds: numberAt("checkSchedule", "intervalSeconds"),
    bytesPerSecond: numberAt("checkSchedule", "bytesPerSecond"),
  };
  const suspended = valueAt(found, "suspendedTenants");
  return settingsFrom({
    suspendedTenants: Array.isArray(suspended) ? { keyPrefixes: suspended.map(String) } : null,
    scaleCommand: textAt(found, "scaleCommand"),
    historyBounds: has("history") ? historyBounds : null,
    historyBoundsAreDefault: valueAt(found, "history", "areDefault") === true,
    holdPolicy: has("holdPolicy") ? holdPolicy : null,
    checkSchedule: has("checkSchedule") ? checkSchedule : null,
  });
}
