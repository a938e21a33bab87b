import { join } from "node:path";
import { existsSync } from "node:fs";
import { secretsFolder } from "../../../operator/local-host/local-certificates.ts";
import { keyText, userSecretName } from "../../../operator/crd/names.ts";
import type { LocalUser } from "../../../operator/local-host/local-store.ts";
import { readinessOf } from "../../../operator/local-host/user-loop.ts";
import { CERTIFICATE_FILE, KEY_FILE, TRUSTED_FILE } from "../../../tls/certificate-folder.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { clientUrls, type LocalCluster } from "../clusters/local-clusters.ts";
import { LOCAL_USER_VARIABLE } from "../connect/login.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { quoteWord } from "../shell/invocation.ts";
import { credentialsFolder, readUserFiles } from "../../../operator/local-host/user-files.ts";
import { notReadySentence } from "./users-ready.ts";

/**
 * Returns the output of `raftctl local env --user NAME`.
 *
 * @throws CliError if the cluster has no such user, or the user has no credentials yet.
 */
export async function userEnvironment(
  context: CommandContext,
  cluster: LocalCluster,
  name: string,
): Promise<string> {
  const isListed = cluster.resource.spec.auth?.certificates?.includes(name) === true;
  const hasUser = cluster.state.users?.some(({ metadata }) => metadata.name === name) === true;
  const access =
    isListed && !hasUser ? listedAccess(cluster, name) : await userAccess(context, cluster, name);
  const endpoints = clientUrls(cluster);
  return context.command.flags.has("json")
    ? JSON.stringify({ endpoints, ...access.options })
    : exportLines(endpoints, access);
}

interface Access {
  readonly name: string;
  readonly folder: string;
  /** The values of etcdctl's options, by their names. */
  readonly options: Readonly<
    Record<"cacert" | "cert" | "key" | "user" | "password", string | undefined>
  >;
}

/** Returns the files of a name in `spec.auth.certificates`. @throws CliError */
function listedAccess(cluster: LocalCluster, name: string): Access {
  const folder = join(secretsFolder(cluster.folder), userSecretName(cluster.key.name, name));
  const cert = join(folder, CERTIFICATE_FILE);
  if (!existsSync(cert)) {
    const why = cluster.resource.status?.tls === undefined ? ": it needs spec.tls" : " yet";
    throw new CliError(
      `the certificate of ${name} is not in ${folder}${why}`,
      EXIT_CODE.unavailable,
    );
  }
  const files = { cacert: join(folder, TRUSTED_FILE), cert, key: join(folder, KEY_FILE) };
  return { name, folder, options: { ...files, user: undefined, password: undefined } };
}

async function userAccess(
  { terminal }: CommandContext,
  cluster: LocalCluster,
  name: string,
): Promise<Access> {
  const user = chooseUser(cluster, name);
  const folder = credentialsFolder(cluster.folder, user);
  const files = await readUserFiles(cluster.folder, user);
  if (readinessOf(user).reason !== "Ready") {
    terminal.note(notReadySentence(user));
  }
  const needed =
    user.spec.authentication.type === "Password"
      ? ["username", "password"]
      : [CERTIFICATE_FILE, KEY_FILE];
  if (files === null || needed.some((file) => files[file] === undefined)) {
    throw new CliError(
      `the credentials of ${name} are not in ${folder} yet`,
      EXIT_CODE.unavailable,
    );
  }
  const pathOf = (file: string): string | undefined =>
    files[file] === undefined ? undefined : join(folder, file);
  const options = {
    cacert: pathOf(TRUSTED_FILE),
    cert: pathOf(CERTIFICATE_FILE),
    key: pathOf(KEY_FILE),
    user: files["username"],
    password: files["password"],
  };
  return { name: keyText(user.metadata), folder, options };
}

function exportLines(endpoints: readonly string[], { name, folder, options }: Access): string {
  // Variables that are left from another user would let a client log in as that user.
  const unset: string[] = [];
  const exported = [`${LOCAL_USER_VARIABLE}=${name}`, `ETCDCTL_ENDPOINTS=${endpoints.join(",")}`];
  for (const [option, value] of Object.entries(options)) {
    const variable = `ETCDCTL_${option.toUpperCase()}`;
    if (value === undefined) {
      unset.push(variable);
    } else if (option === "password") {
      // The shell reads the password from its file, so that it does not appear on the screen.
      exported.push(`${variable}="$(cat ${quoteWord(join(folder, "password"))})"`);
    } else {
      exported.push(`${variable}=${quoteWord(value)}`);
    }
  }
  return `unset ${unset.join(" ")}; export ${exported.join(" ")}`;
}

function chooseUser({ key, state }: LocalCluster, name: string): LocalUser {
  const users = (state.users ?? []).filter(
    ({ metadata }) => metadata.deletionTimestamp === undefined,
  );
  const namesOf = (some: readonly LocalUser[]): string =>
    someNames(some.map(({ metadata }) => keyText(metadata)));
  const found = users.filter(({ metadata }) => [metadata.name, keyText(metadata)].includes(name));
  const [user, another] = found;
  if (user === undefined) {
    const advice =
      users.length === 0
        ? "add it to the manifest of local up -f"
        : `choose from ${namesOf(users)}`;
    throw new CliError(
      `local cluster ${key.name} has no RaftUser ${JSON.stringify(name)}: ${advice}`,
      EXIT_CODE.failure,
    );
  }
  if (another !== undefined) {
    throw usage(`--user ${name} matches several RaftUsers: choose from ${namesOf(found)}`);
  }
  return user;
}
