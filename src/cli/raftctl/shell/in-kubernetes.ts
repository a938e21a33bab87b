import { type Command, usage } from "./command-line.ts";
import { KUBECTL_OPTIONS } from "./options.ts";
import type { CommandContext } from "./context.ts";

/**
 * The options that select a cluster outside Kubernetes: a local one, or one given by its address.
 */
const ELSEWHERE = ["endpoint", "endpoints", "admin-endpoint", "dir"] as const;

/**
 * Whether the command is for a cluster in Kubernetes: an option says so, or it is run as a plugin
 * of kubectl.
 *
 * @throws CliError if the options contradict each other.
 */
export function isInKubernetes({
  command,
  invocation,
}: Pick<CommandContext, "command" | "invocation">): boolean {
  const there = command.flags.has("kubernetes")
    ? "kubernetes"
    : KUBECTL_OPTIONS.find((option) => command.values.has(option));
  const elsewhere = ELSEWHERE.find((option) => command.values.has(option));
  if (there !== undefined && elsewhere !== undefined) {
    throw usage(
      `--${there} is for a cluster in Kubernetes, and --${elsewhere} for another one: give one of them${loginHint(command)}`,
    );
  }
  if (
    command.values.has("user") &&
    command.values.has("password") &&
    !command.values.has("login")
  ) {
    throw usage(`--password is for --login, which is missing${loginHint(command)}`);
  }
  return there !== undefined || (invocation === "kubectl raft" && elsewhere === undefined);
}

/**
 * Returns a line to add to an error if the user has given `--user`, which logs in with etcdctl but
 * selects a user of the kubeconfig here.
 */
export function loginHint({ spec, values }: Command): string {
  if (!values.has("user")) {
    return "";
  }
  const how = spec.options.includes("login")
    ? "to log in as with etcdctl, use --login USER:PASSWORD instead"
    : `${spec.name} needs no login, so leave it out`;
  return `\n--user selects a user of the kubeconfig, as in kubectl: ${how}`;
}
