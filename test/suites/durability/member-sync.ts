import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";
import { freePort } from "../../support/free-port.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const PROGRAM = fileURLToPath(new URL("member-program.ts", import.meta.url));

interface Run {
  readonly child: ChildProcess;
  /** Each line that the program prints, as a word and its value. */
  readonly lines: AsyncIterable<readonly [word: string, value: string]>;
}

function run(wrapper: readonly string[], args: readonly string[]): Run {
  const [file = "", ...rest] = [...wrapper, process.execPath, "--import=tsx", PROGRAM, ...args];
  const child = spawn(file, rest, { stdio: ["ignore", "pipe", "inherit"] });
  async function* read(): AsyncGenerator<readonly [string, string]> {
    for await (const line of createInterface({ input: child.stdout })) {
      const [word = "", value = ""] = line.split("\t");
      yield [word, value];
    }
  }
  return { child, lines: read() };
}

/** @throws Error when the member goes on, its program ends, or an acknowledged write is lost. */
export async function failedSyncStopsTheMember(): Promise<string> {
  const folder = await createTempFolder("raft-member-");
  try {
    const args = [join(folder, "data"), `127.0.0.1:${await freePort()}`];
    const inject = ["-e", "trace=fdatasync", "-e", "inject=fdatasync:error=EIO:when=30+"];
    const first = run(["strace", "-f", "-o", join(folder, "trace"), ...inject], args);
    const closed = once(first.child, "close");
    const seen = new Map<string, string>();
    for await (const [word, value] of first.lines) {
      seen.set(word, value);
    }
    const [code] = (await closed) as [number | null];
    const cause = seen.get("ended by") ?? "nothing";
    if (code !== 0 || cause === "nothing") {
      throw new Error(`the member ended by ${cause}, and its program with ${code}, expected 0`);
    }
    const acknowledged = Number(seen.get("acknowledged") ?? 0);
    const held = await whatItHolds(args);
    // The last one may have been stored although its answer was not given.
    if (acknowledged === 0 || held < acknowledged) {
      throw new Error(`${acknowledged} writes were acknowledged, but ${held} are there`);
    }
    return `${cause}; ${acknowledged} acknowledged, all there after a restart`;
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

async function whatItHolds(args: readonly string[]): Promise<number> {
  const { child, lines } = run([], args);
  const exited = once(child, "exit");
  try {
    for await (const [word, value] of lines) {
      if (word === "holds") {
        return Number(value);
      }
    }
    throw new Error("the member did not start again");
  } finally {
    child.kill("SIGKILL");
    // The member writes until it has exited, and the caller removes its folder.
    await exited;
  }
}
