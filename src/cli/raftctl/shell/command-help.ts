import {
  type CommandSpec,
  commandsIn,
  type Program,
  TIMEOUT_SECONDS_DEFAULT,
} from "./command-spec.ts";
import { OPTION_TOPICS, type OptionName, OPTIONS, spellingsOf } from "./options.ts";
import { definitions, wrapCommand, wrapText } from "./wrap.ts";

/** What the user wants help with. A group is the first word of several commands, such as `kv`. */
export type HelpTopic =
  | { readonly kind: "program" }
  | { readonly kind: "group"; readonly group: string }
  | { readonly kind: "command"; readonly spec: CommandSpec };

/** Longer lines are hard to read, however wide the terminal is. */
const COLUMNS_MAX = 100;
const COLUMNS_MIN = 40;
/** The width of the column with the options. The few longer ones get a line of their own. */
const TERM_COLUMNS = 26;

const EXIT_CODES =
  "Exit codes: 0 done; 1 not done; 64 wrong arguments; 69 no answer; 71 no file descriptors or inodes are left; 74 a volume cannot be written, or data is damaged; 75 outcome unknown; 78 a file or setting is wrong; 130 ended by Ctrl-C.";

type Paragraph = readonly string[];

/** Returns the help on a topic, in lines that fit into a terminal with so many columns. */
export function helpText(topic: HelpTopic, program: Program, columns: number): string {
  const width = Math.max(COLUMNS_MIN, Math.min(columns, COLUMNS_MAX));
  const paragraphs =
    topic.kind === "command"
      ? commandHelp(topic.spec, program.invocation, width)
      : topic.kind === "group"
        ? groupHelp(topic.group, program, width)
        : programHelp(program, width);
  return paragraphs.map((lines) => lines.join("\n")).join("\n\n");
}

/** Returns what an option means in a command. */
export function optionHelp(spec: CommandSpec, option: OptionName): string {
  const isArgument = option === "cluster" && spec.arguments.kinds.includes("cluster");
  const help =
    spec.explains?.[option] ??
    (isArgument ? "the same as the argument NAME" : OPTIONS[option].help);
  if (help === undefined) {
    throw new Error(`the command ${spec.name} does not explain its option --${option}`);
  }
  const seconds = spec.timeoutSeconds ?? TIMEOUT_SECONDS_DEFAULT;
  const duration = seconds % 60 === 0 ? `${seconds / 60}m` : `${seconds}s`;
  return option === "timeout" ? `${help} (default ${duration})` : help;
}

/** Returns the summary of a command and its details, as sentences. */
export function describeCommand({ summary, details }: CommandSpec): string {
  const first = `${summary.charAt(0).toUpperCase()}${summary.slice(1)}.`;
  return details === undefined ? first : `${first} ${details}`;
}

function programHelp({ invocation, commands }: Program, width: number): readonly Paragraph[] {
  const tasks = [...new Set(commands.map(({ task }) => task))];
  const termWidth = Math.max(...commands.map(({ name }) => name.length));
  const aliases = commands.flatMap(({ alias }) => alias ?? []).join(", ");
  return [
    wrapText("Read, write, check and back up Raft clusters, and run them on this machine.", width),
    wrapText(`Usage: ${invocation} COMMAND [ARGUMENTS] [OPTIONS]`, width),
    ...tasks.map((task) => [
      `${task}:`,
      ...definitions(
        commands.filter((spec) => spec.task === task).map(({ name, summary }) => [name, summary]),
        { width, termWidth },
      ),
    ]),
    [
      invocation === "kubectl raft"
        ? "Commands use the Kubernetes cluster of kubectl. Choose a RaftCluster with --cluster and -n."
        : "Commands use the local cluster that is running. If there are several, choose one with --cluster. For Kubernetes, add --kubernetes.",
      `As in etcdctl, you can leave out kv before ${aliases}.`,
      `${invocation} COMMAND --help shows a command's examples and options.`,
      `${invocation} --version shows the version.`,
    ].flatMap((sentence) => wrapText(sentence, width)),
    wrapText(EXIT_CODES, width),
  ];
}

function groupHelp(group: string, program: Program, width: number): readonly Paragraph[] {
  const { invocation, commands } = program;
  const rows = commandsIn(commands, group).map(({ name, summary }) => [name, summary] as const);
  return [
    wrapText(`Usage: ${invocation} ${group} COMMAND [ARGUMENTS] [OPTIONS]`, width),
    ["Commands:", ...definitions(rows, { width })],
    wrapText(`${invocation} ${group} COMMAND --help shows its examples and options.`, width),
  ];
}

function commandHelp(spec: CommandSpec, invocation: string, width: number): readonly Paragraph[] {
  const examples = Object.entries(spec.examples).flatMap(([what, line], at) => [
    ...(at === 0 ? [] : [""]),
    ...wrapText(what, width - 4).map((part) => `  # ${part}`),
    ...wrapCommand(
      line.replaceAll(/\braftctl /g, () => `${invocation} `),
      width - 2,
    ).map((part) => `  ${part}`),
  ]);
  const options = spec.options.length === 0 ? "" : "[OPTIONS]";
  return [
    wrapText(describeCommand(spec), width),
    wrapText(`Usage: ${invocation} ${spec.name} ${spec.usage} ${options}`, width),
    ["Examples:", ...examples],
    ...optionParagraphs(spec, width),
  ];
}

/** Lists the command's own options first, and then the shared ones by their topics. */
function optionParagraphs(spec: CommandSpec, width: number): readonly Paragraph[] {
  const headingOf = (option: OptionName): string => {
    const { topic } = OPTIONS[option];
    const isOwn = topic === undefined || (topic !== "cluster" && option in (spec.explains ?? {}));
    return isOwn ? "Options" : OPTION_TOPICS[topic];
  };
  return ["Options", ...Object.values(OPTION_TOPICS)].flatMap((heading) => {
    const rows = spec.options
      .filter((option) => headingOf(option) === heading)
      .map((option) => [optionTerm(option), optionHelp(spec, option)] as const);
    return rows.length === 0
      ? []
      : [[`${heading}:`, ...definitions(rows, { width, termWidth: TERM_COLUMNS })]];
  });
}

function optionTerm(option: OptionName): string {
  const { short, placeholder = "" } = OPTIONS[option];
  return `${short === undefined ? "    " : ""}${spellingsOf(option).join(", ")} ${placeholder}`.trimEnd();
}
