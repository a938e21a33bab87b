import { execFileSync, spawn } from "node:child_process";
import { mkdir, symlink, writeFile } from "node:fs/promises";
import { delimiter, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { findTool } from "../../../scripts/tools.mjs";
import { plainDocument } from "../../../src/cli/raftctl/local/local-prepare.ts";
import { mergeFile } from "../../../src/operator/local-host/apply-file.ts";
import { LocalStore } from "../../../src/operator/local-host/local-store.ts";
import { eventually } from "../../support/eventually.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const PROGRAM = join(import.meta.dirname, "../../../dist/cli/raftctl.js");
const has = (program: string): boolean => findTool(program) !== null;
/** `script` from util-linux gives a shell a terminal, without which it completes nothing. */
const hasScript = process.platform === "linux" && has("script");

/** Creates a home folder with a file, a local cluster, and the programs that npm would install. */
async function createHome(): Promise<{ readonly cwd: string; readonly env: NodeJS.ProcessEnv }> {
  const home = await createTestFolder("completion-");
  await mkdir(join(home, "bin"));
  for (const name of ["raftctl", "kubectl-raft", "kubectl_complete-raft"]) {
    await symlink(PROGRAM, join(home, "bin", name));
  }
  await writeFile(join(home, "monday.snapshot"), "");
  const manifest = mergeFile(null, plainDocument({ namespace: "default", name: "orders" }));
  const folder = join(home, ".raftctl/default/orders");
  await new LocalStore({ folder }).apply(manifest, 0, new AbortController().signal);
  const PATH = [join(home, "bin"), process.env["PATH"]].join(delimiter);
  // A shell that loses its terminal would otherwise save its history while the folder is removed.
  return { cwd: home, env: { HOME: home, PATH, TERM: "xterm", HISTFILE: "" } };
}

/** Each line is typed with its Tab keys, and must become the second text. */
const LINES = [
  ["raftctl sna\tres\tmon\t--js\t", "raftctl snapshot restore monday.snapshot --json"],
  ["raftctl status o\t-o \t", "raftctl status orders -o json"],
  ["raftctl get a --endpoint=h:1 --cluster=\t", "raftctl get a --endpoint=h:1 --cluster=orders"],
  ["raftctl get mon\t", "raftctl get mon"],
] as const;

describe.each([
  ["bash", "bash --norc -i"],
  ["zsh", "zsh -f -i"],
])("%s", (shell, command) => {
  const missing = [...(has(shell) ? [] : [shell]), ...(hasScript ? [] : ["script"])];

  it.skipIf(missing.length > 0)(
    `completes what is typed${missing.map((name) => ` (needs ${name})`).join("")}`,
    async () => {
      const child = spawn("script", ["-qec", command, "/dev/null"], await createHome());
      onTestFinished(() => void child.kill("SIGKILL"));
      let printed = "";
      child.stdout.on("data", (chunk: Buffer) => (printed += chunk.toString()));
      const shown = (): readonly string[] =>
        [...printed.matchAll(/<<(\w.*?)>>/g)].map(([, line = ""]) => line);

      child.stdin.write(
        `bindkey -e; show() { echo "<<$*>>"; }; source <(raftctl completion ${shell}); show ready\r`,
      );
      await eventually(async () => expect(shown()).toEqual(["ready"]));
      for (const [at, [typed]] of LINES.entries()) {
        // Ctrl-A moves to the start of the line, so that the line is shown instead of being run.
        child.stdin.write(`${typed}\u0001show \r`);
        await eventually(async () => expect(shown()).toHaveLength(at + 2));
      }

      expect(shown().slice(1)).toEqual(LINES.map(([, completed]) => completed));
    },
  );
});

const kubectl = findTool("kubectl");

it.skipIf(kubectl === null)("kubectl completes the plugin's commands (needs kubectl)", async () => {
  const home = await createHome();

  const printed = execFileSync(kubectl ?? "", ["__complete", "raft", "snapshot", "sa"], {
    ...home,
    encoding: "utf8",
    stdio: "pipe",
  });

  expect(printed).toBe("save\tback up all keys and their history, or all rows\n:4\n");
});
