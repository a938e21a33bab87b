import type { Login } from "../../../etcd-client/kv-client.ts";
import type { CommandContext } from "../shell/context.ts";
import { usage } from "../shell/command-line.ts";

/**
 * `local env --user` sets this variable. It makes raftctl connect as etcdctl would, because a
 * command that is meant for one tenant must not reach the keys of all with the owner's token.
 */
export const LOCAL_USER_VARIABLE = "RAFTCTL_LOCAL_USER";

/**
 * Returns the user and password from `--login`, or else from etcdctl's environment variables, or
 * null if there is no user. As in etcdctl, the password follows the name after a colon, or is given
 * separately.
 *
 * @throws CliError if there is a name without a password, or the reverse.
 */
export function givenLogin({
  command: { values },
  environment,
}: Pick<CommandContext, "command" | "environment">): Login | null {
  const user = values.get("login") ?? environment["ETCDCTL_USER"] ?? "";
  const given = values.get("password");
  if (user === "") {
    if (given !== undefined || values.has("login")) {
      throw usage("--login must be the name of a user, found none");
    }
    return null;
  }
  const colon = user.indexOf(":");
  // A password in `--login` overrides ETCDCTL_PASSWORD, as every option overrides the environment.
  const isGivenApart =
    given !== undefined || (!values.has("login") && (environment["ETCDCTL_PASSWORD"] ?? "") !== "");
  if (!isGivenApart && colon > 0) {
    return { name: user.slice(0, colon), password: user.slice(colon + 1) };
  }
  const password = given ?? environment["ETCDCTL_PASSWORD"];
  if (password === undefined) {
    throw usage(
      `user ${user} has no password: add it as NAME:PASSWORD, with --password, or as ETCDCTL_PASSWORD`,
    );
  }
  return { name: user, password };
}
