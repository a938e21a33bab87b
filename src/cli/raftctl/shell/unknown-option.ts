import { closestWord } from "../../../utils/closest-word.ts";
import type { CommandSpec, Program } from "./command-spec.ts";
import { findOption, KUBECTL_OPTIONS, type OptionName } from "./options.ts";
import { seeHelp } from "./unknown-command.ts";

/** Options of etcdctl and kubectl that a command may lack, each with the one to suggest instead. */
const ELSEWHERE: Readonly<Record<string, OptionName>> = {
  "--command-timeout": "timeout",
  "--dial-timeout": "timeout",
  "--request-timeout": "timeout",
  "--write-out": "json",
  "-w": "json",
};

/** Returns the message for an option that the command does not have. */
export function unknownOption(
  typed: string,
  { name, options }: CommandSpec,
  { commands }: Program,
): string {
  if (/^-\d/.test(typed)) {
    return `unknown option ${typed}: write -- before arguments that begin with a dash`;
  }
  if (typed === "--consistency" && options.includes("serializable")) {
    return `unknown option ${typed}: reads are linearizable unless --serializable is given`;
  }
  if (/^--(ttl|lease)$/.test(typed) && name === "kv put") {
    return `unknown option ${typed}: for a key that expires, use etcdctl lease grant and etcdctl put --lease`;
  }
  if (/^--endpoints?$/.test(typed) && options.includes("admin-endpoint")) {
    return `${name} uses the admin port of the members, so it has no option ${typed}: give --admin-endpoint and --admin-token-file`;
  }
  if (findOption(typed, KUBECTL_OPTIONS) !== undefined) {
    return `${name} does not connect to Kubernetes, so it has no option ${typed}`;
  }
  const word = typed.replace(/^-+/, "");
  const [owner, anotherOwner] = commands.filter((spec) =>
    spec.options.some((option) => option === word),
  );
  if (owner !== undefined && anotherOwner === undefined) {
    return `unknown option ${typed}: it belongs to ${owner.name}`;
  }
  const other = Object.hasOwn(ELSEWHERE, typed) ? ELSEWHERE[typed] : undefined;
  const meant = other !== undefined && options.includes(other) ? other : closestWord(word, options);
  return `unknown option ${typed}${meant === null ? "" : `: did you mean --${meant}?`}`;
}

/** Returns the message for a command line that has only options. */
export function missingCommand(args: readonly string[], { invocation, commands }: Program): string {
  const [typed = ""] = (args[0] ?? "").split("=");
  const known = commands.flatMap(({ options }) => options);
  if (findOption(typed, known) !== undefined) {
    return seeHelp(`${typed} needs a command, such as status`, invocation);
  }
  const word = typed.replace(/^-+/, "");
  const meant = /^v$/i.test(word) ? "version" : closestWord(word, ["help", "version"]);
  const advice = meant === null ? "" : `: did you mean --${meant}?`;
  return seeHelp(`unknown option ${typed}${advice}`, invocation);
}
