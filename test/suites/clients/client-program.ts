import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { HANGS_AFTER_MS } from "../../support/patience.ts";

/** One call of the table; what was wrong with it, or null. */
export interface CallResult {
  readonly call: string;
  readonly fault: string | null;
}

export interface ClientProgram {
  readonly command: readonly [string, ...string[]];
  /** Of the members, as `host:port`. */
  readonly addresses: readonly string[];
  /** Where a node runs that has no cluster. */
  readonly strangerAddress: string;
  /** For the program, with those of `TlsCluster`. */
  readonly environment: Readonly<Record<string, string>>;
  /** Kills each member once, and starts it again. */
  readonly killMembers: () => Promise<void>;
  readonly report: (result: CallResult) => void;
}

/**
 * Runs a program that uses the cluster through a client library. For each call it prints a line
 * `passed⇥call` or `failed⇥call⇥what is wrong`. With `kill members` it asks for that, and is told
 * by a line on its input when all of them are back.
 *
 * @returns all that it reported, and a fault of its own if it broke off or reported nothing.
 */
export async function runClientProgram(program: ClientProgram): Promise<readonly CallResult[]> {
  const [file, ...args] = program.command;
  const child = spawn(file, [...args, ...program.addresses], {
    stdio: ["pipe", "pipe", "inherit"],
    env: {
      ...process.env,
      NODE_WITHOUT_CLUSTER: program.strangerAddress,
      ...program.environment,
    },
  });
  const results: CallResult[] = [];
  const report = (result: CallResult): void => {
    results.push(result);
    program.report(result);
  };
  const exit = once(child, "close");
  // A program that ends early does not read what it asked for; its exit code tells.
  child.stdin.on("error", () => undefined);
  let isSilent = false;
  const silence = setTimeout(() => {
    isSilent = true;
    child.kill("SIGKILL");
  }, HANGS_AFTER_MS);
  try {
    for await (const line of createInterface({ input: child.stdout })) {
      silence.refresh();
      const [word, call, fault] = line.split("\t");
      if (line === "kill members") {
        await program.killMembers();
        child.stdin.write("members are back\n");
      } else if (word === "passed" && call !== undefined) {
        report({ call, fault: null });
      } else if (word === "failed" && call !== undefined && fault !== undefined) {
        report({ call, fault });
      } else {
        report({ call: "what the program prints", fault: `unknown line: ${line}` });
      }
    }
    const [code, signal] = await exit;
    if (code !== 0 || results.length === 0) {
      const end = isSilent
        ? `it said nothing for ${HANGS_AFTER_MS / 60_000} minutes, and was killed`
        : `it ended with ${signal ?? `exit code ${code}`} after ${results.length} calls`;
      report({ call: "the program as a whole", fault: end });
    }
    return results;
  } finally {
    clearTimeout(silence);
    child.kill("SIGKILL");
  }
}
