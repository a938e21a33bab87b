import { type CommandSpec, commandsIn, type Program } from "./command-spec.ts";
import { OPTIONS } from "./options.ts";
import { table } from "./terminal.ts";

/**
 * The help of the whole program, or of the commands that begin with the same word, such as `kv`.
 */
export function helpText({ invocation, commands }: Program, group?: string): string {
  const shown = group === undefined ? commands : commandsIn(commands, group);
  const rows = table(
    shown.map(({ name, usage, summary }) => [
      `  ${invocation} ${name} ${usage}`.trimEnd(),
      summary,
    ]),
  );
  const aliases = shown
    .flatMap(({ alias, name }) => (alias === undefined ? [] : [`${alias} is ${name}`]))
    .join(", ");
  return [
    ...(group === undefined
      ? ["Runs local Raft clusters, and reads, writes, checks and backs up any cluster.", ""]
      : []),
    ...rows,
    "",
    ...(aliases === "" ? [] : [`As in etcdctl: ${aliases}.`]),
    `${invocation} COMMAND --help shows a command's options${group === undefined ? `, ${invocation} --version the version` : ""}.`,
    ...(group === undefined
      ? [
          "Exit codes: 0 done; 1 not done; 64 wrong arguments; 69 no answer; 71 no file descriptors or inodes are left; 74 a volume cannot be written, or data is damaged; 75 outcome unknown; 78 a file or setting is wrong; 130 ended by Ctrl-C.",
        ]
      : []),
  ].join("\n");
}

export function commandHelp(spec: CommandSpec, invocation: string): string {
  const rows = spec.options.map((option) => {
    const known = OPTIONS[option];
    const short = known.short === undefined ? "    " : `-${known.short}, `;
    const long = known.placeholder === undefined ? option : `${option} ${known.placeholder}`;
    return `  ${short}--${long.padEnd(26)}${known.help}`;
  });
  const first = `${invocation} ${spec.name} ${spec.usage}`.trimEnd();
  return [`${first}: ${spec.summary}`, ...(rows.length === 0 ? [] : ["", ...rows])].join("\n");
}
