import { execFileSync } from "node:child_process";
import { assert, expect, it } from "vitest";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import {
  type Command,
  parseCommandLine,
} from "../../../../../src/cli/raftctl/shell/command-line.ts";
import { runAmended } from "../../../../../src/cli/raftctl/shell/refusal.ts";

const invocation = "raftctl";

function parse(...args: readonly string[]): Command {
  const line = parseCommandLine(args, { invocation, commands: COMMANDS });
  assert(line.kind === "command");
  return line.command;
}

/** Returns the command that raftctl gets if the suggestion is pasted into a shell. */
function pasted(suggestion: string): Command {
  const line = suggestion.slice(suggestion.indexOf("run: ") + "run: ".length);
  const script = `raftctl() { printf '%s\\0' "$@"; }; ${line}`;
  return parse(
    ...execFileSync("sh", ["-c", script], { encoding: "utf8" }).split("\0").slice(0, -1),
  );
}

it.each([
  [
    [
      "kv",
      "restore",
      "it's $HOME/*",
      "~/a b",
      "-y",
      "-n",
      "team",
      "--endpoint=a:1",
      "--endpoint=b:1",
    ],
  ],
  [["kv", "restore", "--data-dir=-tmp", "-o", "json", "--", "-prefix", "-"]],
  [["kv", "restore", "~", "--to-time=2026-03-10 14:31:59 UTC"]],
  [["snapshot", "restore", "backups/", "back"]],
])("repeats %j so that a shell passes it on unchanged", (args) => {
  const command = parse(...args);

  const suggestion = runAmended({ invocation, command }, { options: { "accept-data-loss": true } });

  expect(pasted(suggestion)).toEqual({
    ...command,
    flags: new Set([...command.flags, "accept-data-loss"]),
  });
});

it.each([[["--login=ann:hunter:2"]], [["--login=ann", "--password=hunter2"]]])(
  "leaves out the password of %j, and says where it belongs",
  (login) => {
    const server = "--s3-endpoint=https://me:hunter2@s3.example";
    const command = parse("tenant", "restore", "ann", "file", server, ...login);

    expect(runAmended({ invocation, command }, { options: { "from-tenant": "bob" } })).toBe(
      "put the password into ETCDCTL_PASSWORD and run: raftctl tenant restore ann file --s3-endpoint https://s3.example --login ann --from-tenant bob",
    );
  },
);
