import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, constants, openSync, writeSync } from "node:fs";
import { access } from "node:fs/promises";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { describe, expect, it, onTestFinished } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { pageText } from "../../support/fetch-page.ts";
import { freePort } from "../../support/free-port.ts";
import { fullOnly } from "../../support/full-only.ts";
import { commandOf } from "../../support/programs.ts";
import { newFolder } from "../../support/test-members.ts";
import { AcknowledgedPuts, startProbed } from "./bad-input-node.ts";

const NOTICE = "log lines were dropped";

/** The ways in which our programs log. Each defines `log`, and may use `src`. */
const LOGS = {
  logger: `const { createLogger } = await import(new URL("utils/logger.ts", src));
    const logger = createLogger({ level: "info", name: "test" });
    const log = (line) => logger.info(line);`,
  raftctl: `const { processTerminal } = await import(new URL("cli/raftctl/shell/terminal.ts", src));
    const terminal = processTerminal({});
    terminal.beginLog();
    const log = (line) => terminal.out(line);`,
};

/** Shell commands that run `$PROGRAM` with each kind of output, which they pass on to a socket. */
const OUTPUTS = {
  socket: 'exec node --import tsx --input-type=module -e "$PROGRAM" 2>&1',
  pipe: 'set -o pipefail; node --import tsx --input-type=module -e "$PROGRAM" 2>&1 | cat',
  terminal: `exec script -qec 'node --import tsx --input-type=module -e "$PROGRAM"' /dev/null`,
};

/** Resolves once a program has logged 4 MB that nobody reads, and is about to exit with 70. */
async function logUnread(log: keyof typeof LOGS, output: keyof typeof OUTPUTS) {
  const marker = join(await newFolder(), "logged");
  const PROGRAM = `const src = ${JSON.stringify(new URL("../../../src/", import.meta.url))};
    ${LOGS[log]}
    log("the first line");
    // A child process makes the outputs that it inherits block.
    (await import("node:child_process")).spawnSync("true", { stdio: "inherit" });
    for (let count = 0; count < 4000; count += 1) log("x".repeat(1000));
    log("the last line");
    (await import("node:fs")).writeFileSync(${JSON.stringify(marker)}, "");
    process.exitCode = 70;`;
  const child = spawn("bash", ["-c", OUTPUTS[output]], {
    env: { ...process.env, PROGRAM },
    stdio: ["pipe", "pipe", "ignore"],
  });
  onTestFinished(() => {
    child.stdout.destroy();
    child.kill("SIGKILL");
  });
  // Node.js discards the output of a child that has exited, unless somebody listens for it.
  child.stdout.on("readable", () => undefined);
  const exited = once(child, "exit").then(([code]: unknown[]) => code);
  await eventually(() => access(marker));
  return { stdout: child.stdout, exited };
}

function openFullPipe(path: string): number {
  expect(spawnSync("mkfifo", [path]).status).toBe(0);
  const pipe = openSync(path, constants.O_RDWR | constants.O_NONBLOCK);
  onTestFinished(() => closeSync(pipe));
  expect(() => {
    for (;;) {
      writeSync(pipe, "x".repeat(4096));
    }
  }).toThrow("EAGAIN");
  return pipe;
}

describe.skipIf(process.platform !== "linux")("a log that nobody reads (needs Linux)", () => {
  // At its exit, the program waits only a few seconds for its reader. Also, `script` stops for good
  // when its child is paused.
  it.each([
    ["logger", "socket"],
    ["logger", "pipe"],
    ["logger", "terminal"],
    ["raftctl", "pipe"],
    ["raftctl", "terminal"],
  ] as const)(
    "does not stop the %s on a %s, which still gets the last line (real time)",
    async (log, output) => {
      const { stdout, exited } = await logUnread(log, output);

      const lines = (await text(stdout)).trimEnd().split("\n");

      expect(await exited).toBe(70);
      expect(lines[0]).toContain("the first line");
      expect(lines[0]?.startsWith("{")).toBe(log === "logger" && output !== "terminal");
      expect(lines.filter((line) => line.includes(NOTICE)).length).toBeGreaterThan(0);
      expect(lines.at(-1)).toContain("the last line");
    },
  );

  it("does not prevent the exit", async () => {
    const { exited } = await logUnread("logger", "socket");

    expect(await exited).toBe(70);
  });

  fullOnly?.it.each(["archive", "mirror"])(
    "does not keep raftctl %s from running or ending",
    async (name) => {
      const folder = await newFolder();
      const { client } = (await startProbed(folder)).process.addresses;
      const address = `127.0.0.1:${await freePort()}`;
      const words = name === "archive" ? [`${folder}/archive/`] : [`--from=${client}`];
      const [program, ...args] = commandOf("raftctl");
      const pipe = openFullPipe(join(folder, "pipe"));
      const options = [`--endpoint=${client}`, `--listen=${address}`, `--dir=${folder}`];
      const child = spawn(program, [...args, name, ...words, ...options], {
        stdio: ["ignore", pipe, pipe],
      });
      onTestFinished(() => void child.kill("SIGKILL"));
      const exited = once(child, "exit");

      await eventually(async () => {
        const metrics = await pageText(`http://${address}/metrics`);
        expect(metrics).toContain("raft_log_lines_dropped_total 0");
      });
      child.kill("SIGTERM");

      expect((await exited)[1]).toBeNull();
    },
  );

  it("does not stop a member, which counts the audit lines that it drops", async () => {
    const node = await startProbed(await newFolder(), {
      args: ["--audit-write-prefixes=*"],
    });
    const { child, addresses, logLines } = node.process;
    const droppedCount = async (): Promise<number> => {
      const metrics = await pageText(`http://${addresses.http}/metrics`);
      return Number(/^raft_log_lines_dropped_total (\d+)$/m.exec(metrics)?.[1]);
    };
    expect(await droppedCount()).toBe(0);

    child.stderr?.pause();
    while ((await droppedCount()) === 0) {
      const puts = { prefix: "k".repeat(200), count: 500 };
      expect(await new AcknowledgedPuts().write(node, puts)).toEqual([]);
    }
    const count = await droppedCount();
    let rest = "";
    child.stderr?.on("data", (data: Buffer) => {
      rest += data.toString();
    });
    child.stderr?.resume();

    await eventually(() => expect(rest).toContain(`"count":${count},"msg":"${NOTICE}`));
    expect(logLines.some((line) => line.includes("kkk"))).toBe(true);
  });
});
