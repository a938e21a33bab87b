import { describe, expect, it } from "vitest";
import { COMMANDS } from "../../../../src/cli/raftctl/commands.ts";
import { findCandidates } from "../../../../src/cli/raftctl/completion/candidates.ts";
import {
  type HelpTopic,
  helpText,
  optionHelp,
} from "../../../../src/cli/raftctl/shell/command-help.ts";
import {
  type Command,
  parseCommandLine,
  secondsOption,
} from "../../../../src/cli/raftctl/shell/command-line.ts";
import type { CommandSpec } from "../../../../src/cli/raftctl/shell/command-spec.ts";
import { OPTIONS, spellingsOf } from "../../../../src/cli/raftctl/shell/options.ts";

const PROGRAM = { invocation: "raftctl", commands: COMMANDS };
/** These commands work on files, on a volume, or on a temporary cluster of their own. */
const WITHOUT_CLUSTER = [
  "demo",
  "snapshot keep",
  "snapshot release",
  "snapshot folders",
  "snapshot status",
  "snapshot verify",
  "snapshot export",
  "member recover",
  "completion",
];

function parse(args: readonly string[]): Command {
  const line = parseCommandLine(args, PROGRAM);
  if (line.kind !== "command") {
    throw new Error(`${args.join(" ")} is no command`);
  }
  return line.command;
}

/** Parses a command with these options, and with as many arguments as it needs. */
function parseWith({ name, arguments: { min } }: CommandSpec, ...options: string[]): Command {
  return parse([...name.split(" "), ...Array.from({ length: min }, () => "a"), ...options]);
}

function offered(...before: string[]): readonly string[] {
  const found = findCandidates(
    { before: before.slice(0, -1), current: before.at(-1) ?? "" },
    COMMANDS,
  );
  return found.kind === "words" ? found.words.map(({ word }) => word) : [];
}

describe.each(COMMANDS.map((spec) => [spec.name, spec] as const))("%s", (name, spec) => {
  it("accepts --cluster if it works on a cluster", () => {
    const given = spec.options.includes("cluster") ? parseWith(spec, "--cluster", "a") : null;

    expect(given?.values.get("cluster")).toBe(WITHOUT_CLUSTER.includes(name) ? undefined : "a");
  });

  it("has the spellings of kubectl: -o json, -y, and durations", () => {
    const outputs = name === "completion" ? [] : ["--json", "-o json", "-ojson", "--output=json"];
    for (const output of outputs) {
      expect(parseWith(spec, ...output.split(" ")).flags).toContain("json");
    }
    for (const option of spec.options.filter((one) => one === "yes")) {
      expect(parseWith(spec, "-y").flags).toContain(option);
    }
    for (const option of spec.options.filter((one) => OPTIONS[one].placeholder === "DURATION")) {
      const seconds = ["5", "5s", "1m", "0.5s"].map((text) =>
        secondsOption(parseWith(spec, `--${option}`, text), option, { max: 60, otherwise: 0 }),
      );
      expect(seconds).toEqual([5, 5, 60, 1]);
    }
    const spellings = spec.options.flatMap(spellingsOf);
    expect(spellings).toEqual([...new Set(spellings)]);
  });

  it("has examples that the parser accepts as this command", () => {
    const names = Object.values(spec.examples).map((line) => {
      const [, words = ""] = /raftctl ([^<>)]*)/.exec(line) ?? [];
      return parse(words.trim().split(" ")).name;
    });

    expect(new Set(names)).toEqual(new Set([name]));
  });

  it("describes only its own options", () => {
    const own = spec.options.map((option) => `--${option}`);
    const texts = spec.options.map((option) => optionHelp(spec, option));
    const others = COMMANDS.map((other) => other.name).filter((other) => other.includes(" "));

    expect(own).toEqual(
      expect.arrayContaining(`${spec.details} ${texts.join(" ")}`.match(/--[\w-]+/g) ?? []),
    );
    expect(spec.options).toEqual(expect.arrayContaining(Object.keys(spec.explains ?? {})));
    expect(others.filter((other) => texts.some((text) => text.includes(other)))).toEqual([]);
  });

  it("is offered by the completion, with all its options", () => {
    const words = name.split(" ");

    expect(offered(...words.slice(0, -1), "")).toContain(words.at(-1));
    expect(offered(...words, "-")).toEqual([...spec.options.map((one) => `--${one}`), "--help"]);
  });
});

it("reads the value of every option that is a time as a duration", () => {
  const options = Object.entries(OPTIONS).filter(([name]) => /timeout|interval|seconds/.test(name));

  expect(options.map(([, { placeholder }]) => placeholder)).toEqual(["DURATION", "DURATION"]);
});

describe("the help", () => {
  const topics: readonly HelpTopic[] = [
    { kind: "program" },
    { kind: "group", group: "snapshot" },
    ...COMMANDS.map((spec) => ({ kind: "command", spec }) as const),
  ];

  it.each([
    ["raftctl", 50],
    ["raftctl", 80],
    ["kubectl raft", 60],
    ["node dist/cli/raftctl.js", 80],
    ["raftctl", 100],
  ])("of %s fits into %i columns, and loses no word", (invocation, columns) => {
    const program = { ...PROGRAM, invocation };
    const words = (width: number): readonly string[] =>
      topics.flatMap((topic) => helpText(topic, program, width).match(/[^\s\\#]+/g) ?? []);
    const lines = topics.flatMap((topic) => helpText(topic, program, columns).split("\n"));

    expect(lines.filter((line) => line.length > columns)).toEqual([]);
    expect(words(columns)).toEqual(words(1000));
  });

  it("has one line for each command in 80 columns, and begins with status", () => {
    const lines = helpText({ kind: "program" }, PROGRAM, 80).split("\n");
    const listed = lines.filter((line) => line.startsWith(" "));

    expect(listed.map((line) => line.trim().split("  ")[0])).toEqual(
      COMMANDS.map(({ name }) => name),
    );
    expect(listed[0]).toMatch(/^ +status /);
  });
});
