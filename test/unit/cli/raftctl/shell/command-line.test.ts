import { describe, expect, it } from "vitest";
import { CliError } from "../../../../../src/cli/raftctl/shell/cli-error.ts";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import { parseCommandLine } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import type { Command } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import { helpText } from "../../../../../src/cli/raftctl/shell/command-help.ts";

function parse(line: string): Command | string {
  try {
    const parsed = parseCommandLine(line === "" ? [] : line.split(" "), {
      invocation: "raftctl",
      commands: COMMANDS,
    });
    return parsed.kind === "command" ? parsed.command : parsed.kind;
  } catch (error) {
    if (error instanceof CliError) {
      return error.message;
    }
    throw error;
  }
}

function helpOf(line: string): string {
  const program = { invocation: "raftctl", commands: COMMANDS };
  const parsed = parseCommandLine(line.split(" "), program);
  return parsed.kind === "help" ? helpText(parsed.topic, program, 80) : parsed.kind;
}

describe("what was meant is named", () => {
  it.each([
    ["stauts", 'unknown command "stauts": did you mean status? See raftctl --help'],
    ["lcoal up", 'unknown command "lcoal": did you mean local up? See raftctl --help'],
    ["kv gte a", 'unknown command "kv gte": did you mean kv get? See raftctl kv --help'],
    ["gte a", 'unknown command "gte": did you mean get? See raftctl --help'],
    ["apply -f x", 'unknown command "apply": did you mean local up -f FILE? See raftctl --help'],
    ["endpoint health", 'unknown command "endpoint": did you mean status? See raftctl --help'],
    [
      "lease grant 10",
      'unknown command "lease": use etcdctl for that; for a local cluster, first run eval "$(raftctl local env)"',
    ],
    ["--bogus", "unknown option --bogus; see raftctl --help"],
    ["-v", "unknown option -v: did you mean --version? See raftctl --help"],
    ["--hlep", "unknown option --hlep: did you mean --help? See raftctl --help"],
    ["--cluster demo", "--cluster needs a command, such as status; see raftctl --help"],
    ["--bogus status", "unknown option --bogus; see raftctl status --help"],
    [
      "status --endpoint h:1",
      "status uses the admin port of the members, so it has no option --endpoint: give --admin-endpoint and --admin-token-file; see raftctl status --help",
    ],
    [
      "get a -o yaml",
      '--output must be json, found "yaml": without the option, the result is text',
    ],
    [
      "status a --cluster b",
      "NAME cannot be combined with --cluster or --admin-endpoint: give one of them",
    ],
    [
      "reopen demo",
      "raftctl reopen takes no argument, found 1 argument: name a cluster with --cluster",
    ],
    ["constructor", 'unknown command "constructor"; see raftctl --help'],
    ["kv", "kv needs one of: put, get, del, watch, compact, holds, restore; see raftctl kv --help"],
    [
      "kv get a --prefx",
      "unknown option --prefx: did you mean --prefix? See raftctl kv get --help",
    ],
    [
      "local up --tail 5",
      "unknown option --tail: it belongs to local logs; see raftctl local up --help",
    ],
    [
      "local get --kubeconfig f",
      "local get does not connect to Kubernetes, so it has no option --kubeconfig; see raftctl local get --help",
    ],
    ["get a -w json", "unknown option -w: did you mean --json? See raftctl kv get --help"],
    [
      "put a -5",
      "unknown option -5: write -- before arguments that begin with a dash; see raftctl kv put --help",
    ],
    [
      "put a b c",
      "raftctl kv put takes KEY [VALUE], found 3 arguments: write a value with spaces in quotes",
    ],
  ])("%s", (line, message) => {
    expect(parse(line)).toBe(message);
  });
});

describe("what does the opposite is never suggested", () => {
  it.each([
    ["local start", "local up"],
    ["local strat", "local up"],
    ["local rm demo", "local delete"],
    ["local down", "local stop"],
    ["local restart", "local stop, then local up"],
    ["lcoal start", "local up"],
    ["start", "local up"],
    ["stop", "local stop"],
    ["kv set a b", "kv put"],
    ["kv rm a", "kv del"],
    ["snapshot store x", "snapshot save"],
    ["snapshot load x", "snapshot restore"],
    ["member add x", "local scale or kubectl scale, which add members"],
  ])("%s means %s", (line, meant) => {
    expect(parse(line)).toContain(`: did you mean ${meant}?`);
  });

  it("for a kind of read neither", () => {
    expect(parse("get a --consistency=l")).toMatch(/linearizable unless --serializable is given/);
  });
});

describe("etcdctl's spelling works", () => {
  it.each([
    ["put a b", "kv put", ["a", "b"]],
    ["get a --prefix", "kv get", ["a"]],
    ["del a", "kv del", ["a"]],
    ["put -- a -5", "kv put", ["a", "-5"]],
    ["kv get get", "kv get", ["get"]],
    ["get help", "kv get", ["help"]],
  ])("%s", (line, name, words) => {
    expect(parse(line)).toMatchObject({ name, arguments: words });
  });

  it.each([
    "--endpoints=h:1,h:2 get a",
    "--endpoints h:1,h:2 get a",
    "get a --endpoints h:1 --endpoints h:2",
    "get --endpoints=h:1 a --endpoints=h:2",
  ])("%s", (line) => {
    const command = parse(line);

    expect(command).toMatchObject({ name: "kv get", arguments: ["a"] });
    expect(typeof command === "string" ? "" : command.values.get("endpoints")).toBe("h:1,h:2");
  });
});

describe("an option's value", () => {
  it.each([
    ["snapshot save b/ --keep -1", "keep", "-1"],
    ["--timeout -0.5 get a", "timeout", "-0.5"],
    ["archive b/ --buffer-mib -1 --json", "buffer-mib", "-1"],
  ] as const)(
    "may be negative in %s, so that the command can name its range",
    (line, name, text) => {
      const command = parse(line);

      expect(typeof command === "string" ? command : command.values.get(name)).toBe(text);
    },
  );

  it.each([
    ["snapshot save b/ --keep", "--keep needs a value; see"],
    ["snapshot save b/ --keep --json", "--keep needs a value; if the value begins with a dash"],
    ["local up -f", "--file needs a value; see"],
    ["snapshot save b/ --json=1", "--json takes no value; see"],
  ])("is reported in %s", (line, message) => {
    expect(parse(line)).toContain(message);
  });

  it("is not taken from the arguments after --", () => {
    expect(parse("put -- --timeout -5")).toMatchObject({ arguments: ["--timeout", "-5"] });
  });
});

describe("help", () => {
  it.each(["kv --help", "kv -h", "kv help", "help kv"])("%s shows its commands only", (line) => {
    expect(helpOf(line)).toMatch(/^ {2}kv put +store a value$/m);
    expect(helpOf(line)).not.toMatch(/local|status|demo/);
  });

  it.each(["local up --help", "help local up", "local up -h"])("%s shows its options", (line) => {
    expect(helpOf(line)).toMatch(/^Usage: raftctl local up [^]*--file FILE/m);
  });

  it("on something unknown says so", () => {
    expect(parse("help stauts")).toMatch(/^unknown command "stauts": did you mean status\?/);
    expect(parse("stauts --help")).toMatch(/^unknown command "stauts": did you mean status\?/);
  });
});

it("refuses a second encryption key instead of dropping the first", () => {
  expect(parse("snapshot save f --encryption-key a --encryption-key=b")).toContain("only once");
});
