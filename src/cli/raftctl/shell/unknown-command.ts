import { closestWord } from "../../../utils/closest-word.ts";
import { type CommandSpec, commandsIn, type Program } from "./command-spec.ts";

/**
 * Words that users may type because other tools have such a command, each with the raftctl command
 * to suggest instead.
 */
const ELSEWHERE: Readonly<Record<string, string>> = {
  apply: "local up -f FILE",
  backup: "snapshot save FILE",
  compact: "kv compact",
  create: "local up -f FILE",
  delete: "local delete NAME for a cluster, or kv del KEY for a key",
  down: "local stop",
  endpoint: "status",
  health: "status",
  list: "local get",
  "local restart": "local stop, then local up",
  logs: "local logs",
  ls: "local get",
  "member add": "local scale or kubectl scale, which add members",
  "member promote": "local scale or kubectl scale, which promote members automatically",
  "member remove": "local scale or kubectl scale, which remove members",
  members: "member list",
  ps: "local get",
  remove: "local delete NAME for a cluster, or kv del KEY for a key",
  restore: "snapshot restore FILE",
  rm: "local delete NAME for a cluster, or kv del KEY for a key",
  run: "local up",
  save: "snapshot save FILE",
  scale: "local scale NAME --replicas N",
  set: "kv put KEY VALUE",
  start: "local up",
  stop: "local stop",
  up: "local up",
};

const ONLY_IN_ETCDCTL: ReadonlySet<string> = new Set(
  "alarm auth elect lease lock move-leader role txn".split(" "),
);

/**
 * Returns the message for an unknown command, which suggests the command that was most likely
 * meant.
 */
export function unknownCommand(
  words: readonly string[],
  { invocation, commands }: Program,
): string {
  const [first = "", second] = words;
  const group = commandsIn(commands, first);
  if (group.length > 0 && (second === undefined || second.startsWith("-"))) {
    const verbs = group.map(({ name }) => name.split(" ")[1]).join(", ");
    return seeHelp(`${first} needs one of: ${verbs}`, `${invocation} ${first}`);
  }
  if (group.length > 0) {
    const meant = elsewhere(`${first} ${second}`) ?? closestCommand(second ?? "", group);
    const names = group.map(({ name }) => name).join(", ");
    const advice = meant === null ? `choose from ${names}` : `did you mean ${meant}?`;
    const typed = JSON.stringify(`${first} ${second}`);
    return seeHelp(`unknown command ${typed}: ${advice}`, `${invocation} ${first}`);
  }
  if (ONLY_IN_ETCDCTL.has(first)) {
    return `unknown command ${JSON.stringify(first)}: use etcdctl for that; for a local cluster, first run eval "$(${invocation} local env)"`;
  }
  const meant = meantBy(commands, first, second);
  const advice = meant === null ? "" : `: did you mean ${meant}?`;
  return seeHelp(`unknown command ${JSON.stringify(first)}${advice}`, invocation);
}

/** Ends a message with a pointer to the help of `command`, such as `raftctl kv`. */
export function seeHelp(message: string, command: string): string {
  return `${message}${message.endsWith("?") ? " See" : "; see"} ${command} --help`;
}

function meantBy(
  commands: readonly CommandSpec[],
  first: string,
  second: string | undefined,
): string | null {
  const known = [
    ...commands.map(({ name }) => name.split(" ")[0] ?? ""),
    ...commands.flatMap(({ alias }) => alias ?? []),
    ...Object.keys(ELSEWHERE),
  ];
  const word = closestWord(first, known);
  if (word === null) {
    return null;
  }
  const inGroup = second === undefined ? null : closestCommand(second, commandsIn(commands, word));
  return inGroup ?? elsewhere(word) ?? word;
}

function elsewhere(words: string): string | null {
  return Object.hasOwn(ELSEWHERE, words) ? (ELSEWHERE[words] ?? null) : null;
}

/**
 * Returns the subcommand in `group` (such as the `kv` commands) whose name, or a synonym of it, is
 * closest to what was typed.
 */
function closestCommand(typed: string, group: readonly CommandSpec[]): string | null {
  const wordsOf = ({ name, synonyms }: CommandSpec): readonly string[] => [
    name.split(" ")[1] ?? "",
    ...(synonyms?.split(" ") ?? []),
  ];
  const word = closestWord(typed, group.flatMap(wordsOf));
  return group.find((spec) => word !== null && wordsOf(spec).includes(word))?.name ?? null;
}
