import { ALIASES, COMMAND_NAMES, COMMANDS, OPTIONS } from "./commands.ts";
import type { CommandName } from "./commands.ts";
import { table } from "./terminal.ts";

/**
 * The help of the whole program, or of the commands that begin with the same word, such as `kv`.
 */
export function helpText(program: string, group?: string): string {
  const names = COMMAND_NAMES.filter((name) => group === undefined || isIn(name, group));
  const rows = table(
    names.map((name) => {
      const { usage, summary } = COMMANDS[name];
      return [`  ${program} ${name} ${usage}`.trimEnd(), summary];
    }),
  );
  const short = Object.entries(ALIASES).filter(([, name]) => names.includes(name));
  const aliases = short.map(([alias, name]) => `${alias} is ${name}`).join(", ");
  return [
    ...(group === undefined ? ["Runs local Raft clusters, and reads and writes any.", ""] : []),
    ...rows,
    "",
    ...(aliases === "" ? [] : [`As in etcdctl: ${aliases}.`]),
    `${program} COMMAND --help shows a command's options${group === undefined ? `, ${program} --version the version` : ""}.`,
    ...(group === undefined
      ? [
          "Exit codes: 0 done; 1 not done; 64 wrong arguments; 69 no answer; 74 a volume cannot be written, or data is damaged; 75 outcome unknown; 78 a file or setting is wrong; 130 ended by Ctrl-C.",
        ]
      : []),
  ].join("\n");
}

export function commandHelp(name: CommandName, program: string): string {
  const spec = COMMANDS[name];
  const rows = spec.options.map((option) => {
    const known = OPTIONS[option];
    const short = known.short === undefined ? "    " : `-${known.short}, `;
    const long = known.placeholder === undefined ? option : `${option} ${known.placeholder}`;
    return `  ${short}--${long.padEnd(26)}${known.help}`;
  });
  const first = `${program} ${name} ${spec.usage}`.trimEnd();
  return [`${first}: ${spec.summary}`, ...(rows.length === 0 ? [] : ["", ...rows])].join("\n");
}

/** `kv put` belongs to the group `kv`; a command of one word belongs to none. */
export function isIn(name: CommandName, group: string): boolean {
  return name.startsWith(`${group} `);
}
