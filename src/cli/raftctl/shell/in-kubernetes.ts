import { usage } from "./command-line.ts";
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
      `--${there} is for a cluster in Kubernetes, and --${elsewhere} for another one: give one of them`,
    );
  }
  return there !== undefined || (invocation === "kubectl raft" && elsewhere === undefined);
}
