import { isIP } from "node:net";
import { raft } from "../gen/proto.js";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";
import {
  HISTORY_AGE_SECONDS_MAX,
  HISTORY_AGE_SECONDS_MIN,
  HISTORY_REVISIONS_MAX,
  HISTORY_REVISIONS_MIN,
  type HistoryBounds,
} from "../state-machine/kv/history-window.ts";
import {
  type HoldPolicy,
  READER_LAG_SECONDS_MAX,
  READER_LAG_SECONDS_MIN,
} from "../model/history-holds.ts";
import { isMetricsKey, METRICS_KEY_DIGITS } from "../model/metrics-key.ts";
import { REVOKED_NAMES_RULE, type RevokedName, revokedNamesIn } from "../tls/revoked-names.ts";
import type { PeerPlace } from "../transport/types.ts";
import { parseHostPort } from "../utils/host-port.ts";
import { checkTlsPolicy } from "./tls-messages.ts";
import { checkAbandoned, checkClusterId, checkPeerAddress } from "./identity-request.ts";
import { checkSchedule } from "./integrity/integrity-messages.ts";
import { checkAdvisedCommand } from "./limits/advised-command.ts";
import { checkBound } from "./limits/bounded-field.ts";
import { checkPrefix } from "./tenants/user-messages.ts";

/**
 * The smallest accepted size of a PersistentVolumeClaim. `--disk-limit-mb` has the same minimum.
 */
const CLAIM_BYTES_MIN = 64 * 1024 * 1024;
/** The most peer addresses that a Status request may list. No cluster has this many members. */
const PLACES_MAX = 64;
const FOUND_AT_LENGTH_MAX = 60;
/** `spec.auth.tenants` has the same limit. */
const SUSPENDED_MAX = 1000;

/**
 * The settings that the operator sends with each `Status` call, so that changing them needs no
 * restart. `admin.proto` describes them. A member keeps its present value of a setting that is
 * null. `src/process/settings/stored-settings.ts` says how each survives a restart.
 */
export type MemberSettings = Readonly<ReturnType<typeof decodeSettings>>;

/**
 * Checks all settings before any is applied. They take effect in the order of this record.
 *
 * @throws RpcError INVALID_ARGUMENT
 */
export function decodeSettings(request: raft.v1.StatusRequest) {
  const { claimBytes, peerPlaces, holdPolicy, replacedClusterId } = request;
  const bounds = checkHistoryBounds(request.historyBounds);
  if (replacedClusterId !== "") {
    checkClusterId(replacedClusterId, "replaced_cluster_id");
  }
  return {
    revokedNames: request.revokedNames ? checkRevoked(request.revokedNames.names ?? []) : null,
    claimBytes: claimBytes > 0 ? checkClaim(claimBytes) : null,
    peerPlaces: peerPlaces.length > 0 ? checkPlaces(peerPlaces) : null,
    scaleCommand: checkAdvisedCommand("scale_command", request.scaleCommand) || null,
    history: bounds && { bounds, areDefault: request.historyBoundsAreDefault },
    holdPolicy: holdPolicy ? checkHoldPolicy(holdPolicy) : null,
    formatLimit: request.formatLimit ? (request.formatLimit.version ?? 0) : null,
    rulesLimit: rulesLimitIn(request),
    tlsPolicy: checkTlsPolicy(request.tlsPolicy),
    abandonedClusterIds: checkAbandoned(request.abandonedClusters),
    suspendedTenants: request.suspendedTenants
      ? checkSuspended(request.suspendedTenants.keyPrefixes ?? [])
      : null,
    checkSchedule: checkSchedule(request.checkSchedule),
    metricsKey: request.userLabels ? checkMetricsKey(request.userLabels.metricsKey ?? "") : null,
    replacedClusterId: replacedClusterId || null,
    admittedClusterId: request.admittedClusterId || null,
    admission: request.admission ? checkAdmission(new raft.v1.Admission(request.admission)) : null,
  };
}

/** An operator of release 0.7.0 sends only the limit of the format, and holds no switch back. */
function rulesLimitIn({
  rulesLimit,
  formatLimit,
}: raft.v1.StatusRequest): { readonly version: number; readonly isHeld: boolean } | null {
  return (rulesLimit ?? formatLimit)
    ? { version: rulesLimit?.version ?? 0, isHeld: rulesLimit?.isHeld ?? false }
    : null;
}

export type AdmissionSetting = Pick<raft.v1.Admission, "id" | "isComplete" | "closesPort">;

function checkAdmission({ id, isComplete, closesPort }: AdmissionSetting): AdmissionSetting {
  // A cluster that has never needed an admission has no id.
  return {
    id: id === "" && isComplete ? id : checkClusterId(id, "admission.id"),
    isComplete,
    closesPort,
  };
}

/** Like `decodeSettings`, for a request that has only the given fields. */
export function settingsFrom(fields: raft.v1.StatusRequest.$Properties): MemberSettings {
  return decodeSettings(new raft.v1.StatusRequest(fields));
}

type Given = { [Name in keyof MemberSettings]: NonNullable<MemberSettings[Name]> };

/** What a process does with each setting. The compiler asks for the effect of a new one. */
export type SettingEffects = {
  readonly [Name in keyof Given]: (value: Given[Name]) => void | Promise<void>;
};

/** No other call runs between two settings, unless the effect of the first is asynchronous. */
export async function applySettings(
  settings: MemberSettings,
  effects: SettingEffects,
): Promise<void> {
  const apply = <Name extends keyof Given>(name: Name, value: Given[Name] | null) =>
    value === null ? undefined : effects[name](value);
  for (const name of Object.keys(settings).filter((key): key is keyof Given => key in effects)) {
    const pending = apply(name, settings[name]);
    if (pending !== undefined) {
      await pending;
    }
  }
}

function checkRevoked(list: unknown): readonly RevokedName[] {
  const names = revokedNamesIn(list);
  if (names === null) {
    throw new RpcError(RPC_CODE.INVALID_ARGUMENT, `revoked_names must be ${REVOKED_NAMES_RULE}`);
  }
  return names;
}

/** The error leaves out the value, because it is a secret. */
function checkMetricsKey(key: string): string {
  if (key !== "" && !isMetricsKey(key)) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `user_labels.metrics_key must be empty or ${METRICS_KEY_DIGITS} lowercase hexadecimal digits, found ${key.length} characters`,
    );
  }
  return key;
}

function checkSuspended(prefixes: readonly string[]): readonly string[] {
  const field = "suspended_tenants.key_prefixes";
  if (prefixes.length > SUSPENDED_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `${field} must be at most ${SUSPENDED_MAX}, found ${prefixes.length}`,
    );
  }
  return prefixes.map((prefix) => checkPrefix(prefix, `each of ${field}`));
}

function checkClaim(bytes: number): number {
  if (!Number.isSafeInteger(bytes) || bytes < CLAIM_BYTES_MIN) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `claim_bytes must be 0 or an integer from ${CLAIM_BYTES_MIN} to 2^53 - 1, found ${bytes}`,
    );
  }
  return bytes;
}

function checkHistoryBounds(
  message: raft.v1.HistoryBounds.$Properties | null | undefined,
): HistoryBounds | null {
  return message === null || message === undefined
    ? null
    : {
        maxAgeSeconds: checkBound("history_bounds.max_age_seconds", message.maxAgeSeconds, {
          min: HISTORY_AGE_SECONDS_MIN,
          max: HISTORY_AGE_SECONDS_MAX,
        }),
        maxRevisions: checkBound("history_bounds.max_revisions", message.maxRevisions, {
          min: HISTORY_REVISIONS_MIN,
          max: HISTORY_REVISIONS_MAX,
        }),
      };
}

function checkHoldPolicy(message: raft.v1.HoldPolicy.$Properties): HoldPolicy {
  return {
    maxLagSeconds: checkBound("hold_policy.max_lag_seconds", message.maxLagSeconds, {
      min: READER_LAG_SECONDS_MIN,
      max: READER_LAG_SECONDS_MAX,
    }),
    removedArchiverHost: message.removedArchiverHost ?? "",
  };
}

function checkPlaces(places: readonly raft.v1.PeerPlace.$Properties[]): readonly PeerPlace[] {
  if (places.length > PLACES_MAX) {
    throw new RpcError(
      RPC_CODE.INVALID_ARGUMENT,
      `peer_places must be at most ${PLACES_MAX}, found ${places.length}`,
    );
  }
  return places.map((place) => {
    const address = place.address ?? "";
    const foundAt = place.foundAt ?? "";
    const found = foundAt.length > FOUND_AT_LENGTH_MAX ? null : parseHostPort(foundAt);
    if (found === null || found.port === 0 || isIP(found.host) === 0) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `found_at of peer_places must be an IP address and a port, such as 10.0.0.7:2380 or [fd00::7]:2380, found ${JSON.stringify(foundAt.slice(0, 100))}`,
      );
    }
    return { address: checkPeerAddress(address), foundAt };
  });
}
