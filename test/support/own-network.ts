import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

const IS_INSIDE = "RAFT_TEST_OWN_NETWORK";

/** The program gives up the capabilities that started loopback, and ends when its parent does. */
const UNSHARE_ARGUMENTS = [
  "--net",
  ...(process.getuid?.() === 0 ? [] : ["--map-current-user", "--keep-caps"]),
  "sh",
  "-c",
  'ip link set lo up && exec setpriv --ambient-caps=-all --pdeathsig=TERM "$@"',
  "sh",
];

/**
 * Starts this program again in its own network namespace, and exits with its code. The function
 * returns only in that second process. Suites that play pods need this, because the operator
 * expects every pod to listen on the default ports.
 *
 * The namespace has only loopback, so `download` runs before it is entered, and its result is
 * passed on as JSON. If the system allows no namespace, the program continues where it is.
 */
export function enterOwnNetwork<T extends object | null>(download: () => T): T {
  if (process.env[IS_INSIDE] !== undefined) {
    return JSON.parse(readFileSync(0, "utf8")) as T;
  }
  const downloaded = download();
  if (spawnSync("unshare", [...UNSHARE_ARGUMENTS, "true"]).status !== 0) {
    process.stderr.write("unshare gives no network namespace here: pods use the default ports\n");
    return downloaded;
  }
  const program = [process.execPath, ...process.execArgv, ...process.argv.slice(1)];
  const { status } = spawnSync("unshare", [...UNSHARE_ARGUMENTS, ...program], {
    input: JSON.stringify(downloaded),
    stdio: ["pipe", "inherit", "inherit"],
    env: { ...process.env, [IS_INSIDE]: "1" },
  });
  return process.exit(status ?? 1);
}
