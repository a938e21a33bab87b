import { randomUUID } from "node:crypto";
import { SPEC_SCHEMA } from "../../../gen/raftuser.js";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { type ClusterKey, keyText } from "../../../operator/crd/names.ts";
import { rfc3339 } from "../../../operator/crd/rfc3339.ts";
import { whyNotMeetingChangeRules } from "../../../operator/crd/rules.ts";
import type { SchemaProblem } from "../../../operator/crd/schema.ts";
import type { LocalState, LocalUser } from "../../../operator/local-host/local-store.ts";
import { PASSWORD_BYTES_MAX, passwordIn } from "../../../operator/users/credentials.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import type { DeclaredUser } from "./manifest-users.ts";
import { passwordFile, readChosenPassword } from "../../../operator/local-host/user-files.ts";
import { hasUsers, refusesClientTls } from "../../../operator/crd/access.ts";
import { asksOnlyForName, NAME_ONLY_ADVICE } from "../../../operator/users/name-only.ts";

interface Target {
  readonly folder: string;
  /** The RaftCluster as it will be once the manifest is applied. */
  readonly cluster: RaftCluster;
  readonly stored: readonly LocalUser[];
  /** False if the cluster runs a custom state machine. */
  readonly runsKeys: boolean;
  /** True if leaving a user out of the manifest may delete its keys. */
  readonly mayDeleteKeys: boolean;
}

/**
 * Checks that each user can become ready in this cluster. Kubernetes reports these problems later
 * in a condition, but here the cluster and its users come from one file.
 *
 * @throws CliError with a sentence for each problem.
 */
export async function checkUsers(users: readonly DeclaredUser[], target: Target): Promise<void> {
  const problems: string[] = [];
  for (const user of users) {
    problems.push(...(await problemsOf(user, target)).map(user.explain));
  }
  // A misspelled name or an older file also leaves a user out, and that must not cost its keys.
  for (const { metadata, spec } of target.mayDeleteKeys ? [] : target.stored) {
    const isLeftOut = metadata.deletionTimestamp === undefined && !findUser(users, metadata);
    if (isLeftOut && spec.retentionPolicy.whenDeleted === "Delete") {
      problems.push(
        `the manifest leaves out the RaftUser ${keyText(metadata)}, whose keys would be deleted with it: add it again, or confirm the deletion with --yes`,
      );
    }
  }
  if (problems.length > 0) {
    throw new CliError(problems.join("\n"), EXIT_CODE.configuration);
  }
}

async function problemsOf(
  { metadata, spec }: DeclaredUser,
  { folder, cluster, stored, runsKeys }: Target,
): Promise<readonly SchemaProblem[]> {
  const problems: SchemaProblem[] = [];
  const refuse = (path: string, rest: string): void => {
    problems.push({ path, message: `${path} ${rest}` });
  };
  const before = findUser(stored, metadata);
  if (before !== undefined) {
    const change = { value: { spec }, before: { spec: before.spec }, path: "" };
    problems.push(
      ...whyNotMeetingChangeRules({ type: "object", properties: { spec: SPEC_SCHEMA } }, change),
    );
  }
  const mode = cluster.spec.auth?.mode ?? cluster.status?.auth?.mode;
  if (!runsKeys && !asksOnlyForName(spec)) {
    refuse(
      "spec.clusterName",
      `must name a key-value store, found ${spec.clusterName}, whose --state-machine only knows names: ${NAME_ONLY_ADVICE}`,
    );
  }
  if (spec.ranges?.length === 0) {
    refuse("spec.ranges", "must have at least 1 item, found 0");
  }
  if (spec.access !== "Tenant" && metadata.namespace !== cluster.metadata.namespace) {
    refuse(
      "spec.access",
      `must be Tenant outside the namespace ${cluster.metadata.namespace}, found ${spec.access}`,
    );
  }
  // As on Kubernetes, a cluster may change to Allow once its tenants have their credentials.
  const mayStay = mode === "Allow" && before?.status?.secretName !== undefined;
  if (spec.access === "Tenant" && mode !== "Require" && !mayStay) {
    refuse(
      "spec.access",
      `Tenant needs spec.auth.mode Require in the RaftCluster, found ${mode ?? "none"}`,
    );
  }
  const { type, passwordSecretName } = spec.authentication;
  const hasTls =
    (cluster.spec.tls ?? cluster.status?.tls) !== undefined && !refusesClientTls(cluster);
  if (type === "Certificate" && (!hasUsers(cluster) || !hasTls)) {
    refuse(
      "spec.authentication.type",
      "Certificate, the default, needs spec.auth and TLS for clients in the RaftCluster, such as tls: {client: {mode: Require}}: add them, or use the type Password",
    );
  }
  // A file that was lost later must not block the manifest's caps, suspensions and revocations.
  if (
    passwordSecretName !== undefined &&
    passwordSecretName !== before?.spec.authentication.passwordSecretName &&
    passwordIn(await readChosenPassword(folder, passwordSecretName)) === ""
  ) {
    refuse(
      "spec.authentication.passwordSecretName",
      `names the Secret ${passwordSecretName}, which is a folder for a local cluster: put a password of 1 to ${PASSWORD_BYTES_MAX} bytes into ${passwordFile(folder, passwordSecretName)}`,
    );
  }
  return problems;
}

function findUser<User extends { readonly metadata: ClusterKey }>(
  users: readonly User[],
  key: ClusterKey,
): User | undefined {
  return users.find(({ metadata }) => keyText(metadata) === keyText(key));
}

/** Returns the state with the users of a manifest. All other users are marked for deletion. */
export function withUsers(
  state: LocalState,
  declared: readonly DeclaredUser[],
  nowMs: number,
): LocalState {
  const { users: stored = [] } = state;
  const leaving = stored
    .filter(({ metadata }) => findUser(declared, metadata) === undefined)
    .map((user) => ({
      ...user,
      metadata: { deletionTimestamp: rfc3339(nowMs), ...user.metadata },
    }));
  const staying = declared.map(({ metadata, spec }) => {
    const before = findUser(stored, metadata);
    const { uid, generation } = before?.metadata ?? { uid: randomUUID(), generation: 0 };
    return { ...before, metadata: { ...metadata, uid, generation }, spec };
  });
  return withUsersDue({ ...state, users: [...leaving, ...staying] });
}

/** Returns the state in which every user's status is outdated, so that all are reconciled now. */
export function withUsersDue(state: LocalState): LocalState {
  const users = (state.users ?? []).map((user) => ({
    ...user,
    metadata: { ...user.metadata, generation: user.metadata.generation + 1 },
  }));
  return { ...state, users };
}

export function announceRemovals(
  { terminal }: Pick<CommandContext, "terminal">,
  { users = [] }: LocalState,
): void {
  for (const { metadata, spec } of users) {
    if (metadata.deletionTimestamp !== undefined) {
      const keys =
        spec.retentionPolicy.whenDeleted === "Delete" ? " with its keys" : "; its keys are kept";
      terminal.note(
        `RaftUser ${keyText(metadata)} is no longer in the manifest, so it is deleted${keys}`,
      );
    }
  }
}
