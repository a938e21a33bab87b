import { closestWord } from "../../../utils/closest-word.ts";
import type { CliError } from "./cli-error.ts";
import { isIn } from "./command-help.ts";
import { ALIASES, COMMAND_NAMES } from "./commands.ts";
import type { CommandName } from "./commands.ts";

/**
 * Synonyms of a command's name. Without them, a word could be taken for a similar command with the
 * opposite meaning, such as start for stop.
 */
const OTHER_WORDS: Partial<Record<CommandName, string>> = {
  "local up":
    "add apply begin boot create deploy init launch make new open recover resume run start undelete unpause",
  "local stop": "close down end exit halt kill pause quit shutdown suspend terminate",
  "local get": "describe info inspect list logs ls ps show status view",
  "local scale": "grow replicas resize shrink",
  "local delete": "clean del destroy drop erase purge remove reset rm uninstall",
  "kv put": "add create insert save set store update write",
  "kv get": "cat find list ls range read show",
  "kv del": "clear delete drop erase remove rm unset",
  "kv compact": "clean compaction defrag prune",
  "snapshot save": "backup create download dump make put store take write",
  "snapshot status": "check describe get info inspect ls list show",
  "snapshot restore": "apply import load recover",
  "snapshot export": "convert",
  "snapshot verify": "test trial validate",
  "tenant save": "backup dump snapshot",
  "tenant restore": "fill import load",
  "user remove": "del delete drop rm",
  "member list": "get info ls show status",
};

/** Commands of other programs, or parts of commands, with what to use here. */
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

/** The error names the command that was most likely meant. */
export function unknownCommand(
  words: readonly string[],
  { program, usage }: { readonly program: string; readonly usage: (text: string) => CliError },
): CliError {
  const [first = "", second] = words;
  const group = commandsOf(first);
  if (group.length > 0 && second === undefined) {
    const verbs = group.map((name) => name.split(" ")[1]).join(", ");
    return usage(`${first} needs one of: ${verbs}; see ${program} ${first} --help`);
  }
  if (group.length > 0) {
    const meant = elsewhere(`${first} ${second}`) ?? closestCommand(second ?? "", group);
    return usage(
      `unknown command ${JSON.stringify(`${first} ${second}`)}: ${meant === null ? `choose from ${group.join(", ")}` : `did you mean ${meant}?`}; see ${program} ${first} --help`,
    );
  }
  const meant = meantBy(first, second);
  return usage(
    `unknown command ${JSON.stringify(first)}${meant === null ? "" : `: did you mean ${meant}?`}; see ${program} --help`,
  );
}

function commandsOf(group: string): readonly CommandName[] {
  return COMMAND_NAMES.filter((name) => isIn(name, group));
}

function meantBy(first: string, second: string | undefined): string | null {
  const known = [
    ...COMMAND_NAMES.map((name) => name.split(" ")[0] ?? ""),
    ...Object.keys(ALIASES),
    ...Object.keys(ELSEWHERE),
  ];
  const word = closestWord(first, known);
  if (word === null) {
    return null;
  }
  const inGroup = second === undefined ? null : closestCommand(second, commandsOf(word));
  return inGroup ?? elsewhere(word) ?? word;
}

function elsewhere(words: string): string | null {
  return Object.hasOwn(ELSEWHERE, words) ? (ELSEWHERE[words] ?? null) : null;
}

/** The command of a group whose name, or another word for it, is closest to what was typed. */
function closestCommand(typed: string, group: readonly CommandName[]): CommandName | null {
  const wordsOf = (name: CommandName): readonly string[] => [
    name.split(" ")[1] ?? "",
    ...(OTHER_WORDS[name]?.split(" ") ?? []),
  ];
  const word = closestWord(typed, group.flatMap(wordsOf));
  return group.find((name) => word !== null && wordsOf(name).includes(word)) ?? null;
}
