import { spawnSync } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateIdentity, identityToRecipient } from "age-encryption";
import { expect } from "vitest";
import { quoteWord } from "../../../src/cli/raftctl/shell/invocation.ts";
import { commandOf } from "../../support/programs.ts";
import {
  type Finished,
  RaftctlProcess,
  type RaftctlProcessOptions,
} from "../../support/raftctl-process.ts";

export function hasProgram(name: string): boolean {
  return spawnSync("sh", ["-c", `command -v ${name}`]).status === 0;
}

/** Runs command lines in bash, in a folder of its own, as the manual prints them. */
export class SnapshotShell {
  readonly raftctl: RaftctlProcess;
  readonly environment: Record<string, string> = {};

  private constructor(raftctl: RaftctlProcess) {
    this.raftctl = raftctl;
  }

  static async create(options: RaftctlProcessOptions = {}): Promise<SnapshotShell> {
    return new SnapshotShell(await RaftctlProcess.create("  replicas: 1\n", options));
  }

  /** Starts a cluster that has the key `secret` with the value `hunter2`, at revision 2. */
  static async withCluster(): Promise<SnapshotShell> {
    const shell = await SnapshotShell.create();
    await shell.ok("raftctl local up -f raftcluster.yaml --detach --timeout=600");
    await shell.ok("raftctl put secret hunter2");
    return shell;
  }

  path(name: string): string {
    return join(this.raftctl.root, name);
  }

  run(script: string): Promise<Finished> {
    const program = commandOf("raftctl").map(quoteWord).join(" ");
    const start = `set -eo pipefail; cd ${quoteWord(this.raftctl.root)}; raftctl() { ${program} "$@"; }`;
    return this.raftctl.start(["-c", `${start}\n${script}`], this.environment, ["bash"]).finished;
  }

  /** Returns the standard output of a script that must succeed. */
  async ok(script: string): Promise<string> {
    const { code, stdout, stderr } = await this.run(script);
    expect(code, `${script}\n${stderr}`).toBe(0);
    return stdout;
  }

  /** Expects a script to fail with this message, and without a stack trace. */
  async fails(script: string, code: number, message: string): Promise<void> {
    const finished = await this.run(script);
    expect(finished, script).toMatchObject({ code, stderr: expect.stringContaining(message) });
    expect(finished.stderr).not.toMatch(/^ {4}at /m);
  }

  /** Writes a new identity to a file, and returns its public key. */
  async newKey(name: string): Promise<string> {
    const identity = await generateIdentity();
    await writeFile(this.path(name), `${identity}\n`);
    return await identityToRecipient(identity);
  }
}
