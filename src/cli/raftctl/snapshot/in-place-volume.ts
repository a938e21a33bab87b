import { machineText, type SavedMachine } from "../../../model/saved-machine.ts";
import { AUTH_MODES, type RestoreReport } from "../../../operator/crd/api-types.ts";
import { rfc3339 } from "../../../operator/crd/rfc3339.ts";
import type { PresentAccess } from "../../../operator/facts/restore-host.ts";
import { barClients } from "../../../process/identity/client-bar.ts";
import { fitOf } from "../../../snapshot-files/file-fit.ts";
import { lockingUsers, type SavedUsers } from "../../../snapshot-files/locked-users.ts";
import { restoreVolume } from "../../../snapshot-files/restored-volume.ts";
import { type OpenedSnapshot, type Snapshot, verified } from "../../../snapshot-files/snapshot.ts";
import { isRecord, listAt, parseJson } from "../../../utils/json.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { asCliError } from "./snapshot-status.ts";

/** The report has three lists, and has to fit into a pod's termination message of 4096 bytes. */
const LIST_BYTES_MAX = 1150;
const ORIGIN_CHARACTERS_MAX = 120;

export const KEEPS_NO_INDEX =
  "--keep-revision and keepRevision are only for the key-value store: a custom state machine would hand out the ids of lost commands again";

/** Parses the value of `--in-place`. @throws CliError */
export function parseAccess(text: string): PresentAccess {
  const found = parseJson(text);
  const given = isRecord(found) ? found["mode"] : null;
  const mode = AUTH_MODES.find((one) => one === given);
  if (!isRecord(found) || mode !== given) {
    throw usage(
      `--in-place must be a JSON object whose mode, if any, is Off, Allow or Require, found ${JSON.stringify(text.slice(0, 80))}`,
    );
  }
  const names = (field: string): readonly string[] => listAt(found, field).map(String);
  return {
    ...(mode === undefined ? {} : { mode }),
    ...("users" in found ? { users: names("users"), tenants: names("tenants") } : {}),
    ...(found["hasTenants"] === true ? { hasTenants: true } : {}),
  };
}

/**
 * Fills the new volume of a restore in place. Its member serves no client until the operator admits
 * them, and no managed user can log in until the operator has sent its present credentials.
 *
 * @throws CliError
 */
export async function restoreInPlace(
  dataDir: string,
  order: {
    readonly snapshot: OpenedSnapshot;
    readonly access: PresentAccess;
    readonly signal: AbortSignal;
  },
): Promise<RestoreReport> {
  const { access, signal } = order;
  if (order.snapshot.stateMachine !== undefined) {
    return await restoreCustom(dataDir, { ...order, machine: order.snapshot.stateMachine });
  }
  const hasTenants = access.hasTenants ?? (access.tenants ?? []).length > 0;
  const fit = fitOf(order.snapshot, { kind: "cluster", hasTenants });
  if (fit.kind !== "fits") {
    throw new CliError(fit.why, EXIT_CODE.configuration);
  }
  const found: SavedUsers[] = [];
  const mode = access.mode ?? null;
  const snapshot = lockingUsers(order.snapshot, { mode, found: (users) => found.push(users) });
  let notes: readonly string[];
  try {
    notes = await restoreVolume(dataDir, { snapshot, signal });
    if (found.length === 0) {
      // An earlier attempt has filled the volume, so the backup is only read for the report.
      notes = await snapshot.stageTo({ write: async () => signal.throwIfAborted() });
    }
    await barClients(dataDir);
  } catch (error) {
    throw asCliError(error, dataDir);
  }
  const {
    managed = [],
    others = [],
    tenants = [],
    closed = [],
    savedMode = "Off",
  } = found[0] ?? {};
  const [declared, saved] = [new Set(access.users), new Set(tenants)];
  const isCompared = access.users !== undefined;
  // The operator drops these warnings once it has carried the present users and fences over.
  const accessWarnings = [
    mode === null &&
      `no member reports the present authentication mode, so that of the backup applies, which is ${savedMode}${savedMode === "Require" ? "" : " and lets anonymous clients in"}`,
    mode === "Require" &&
      others.length === 0 &&
      declared.size === 0 &&
      "authentication stays required, but the backup has no user that can log in: afterwards only the admin token works, until you add a RaftUser or set spec.auth.mode to Allow",
    !isCompared &&
      managed.length > 0 &&
      "the RaftUsers are not known, so they were not compared with the users of the backup",
    others.length > 0 &&
      `these users were not created from a RaftUser, and get the passwords and roles of the backup again: ${someNames(others, 10)}`,
    closed.length > 0 &&
      `these tenants were fenced or receiving a copy when the backup was made, and stay closed: ${someNames(closed, 10)}`,
  ].filter((warning) => warning !== false);
  const warnings = shortened([...accessWarnings, ...notes]);
  return {
    revision: snapshot.revision,
    backupRevision: snapshot.raisedFrom ?? snapshot.revision,
    ...factsOf(await verified(snapshot)),
    authMode: mode ?? savedMode,
    disabledUsers: shortened(isCompared ? managed.filter((name) => !declared.has(name)) : []),
    missingTenants: shortened((access.tenants ?? []).filter((prefix) => !saved.has(prefix))),
    warnings,
    accessWarnings: warnings.filter((warning) => accessWarnings.includes(warning)).length,
  };
}

/** A custom state machine has no users. The node checks later whether its module fits. */
async function restoreCustom(
  dataDir: string,
  order: { snapshot: OpenedSnapshot; machine: SavedMachine; signal: AbortSignal },
): Promise<RestoreReport> {
  const { revision, raisedFrom } = order.snapshot;
  if (raisedFrom === undefined) {
    throw usage(KEEPS_NO_INDEX);
  }
  try {
    await restoreVolume(dataDir, order);
    await barClients(dataDir);
  } catch (error) {
    throw asCliError(error, dataDir);
  }
  return {
    revision,
    backupRevision: raisedFrom,
    ...factsOf(await verified(order.snapshot)),
    stateMachine: machineText(order.machine),
    disabledUsers: [],
    missingTenants: [],
    warnings: [],
  };
}

function factsOf({ origin, bytes, savedAtMs, fileTimeMs }: Snapshot): Partial<RestoreReport> {
  return {
    origin: origin.slice(0, ORIGIN_CHARACTERS_MAX),
    bytes,
    ...(savedAtMs === undefined ? {} : { savedAt: rfc3339(savedAtMs) }),
    ...(fileTimeMs === undefined ? {} : { fileTime: rfc3339(fileTimeMs) }),
  };
}

function shortened(items: readonly string[]): readonly string[] {
  let bytes = 0;
  const kept = items.filter((item) => {
    bytes += Buffer.byteLength(JSON.stringify(item)) + 1;
    return bytes <= LIST_BYTES_MAX;
  });
  return kept.length === items.length ? items : [...kept, `and ${items.length - kept.length} more`];
}
