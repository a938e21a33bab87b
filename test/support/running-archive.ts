import { expect } from "vitest";
import type { RaftctlProcess, Running } from "./raftctl-process.ts";
import { eventually } from "./eventually.ts";
import { pageText } from "./fetch-page.ts";
import { poll } from "./poll.ts";

export interface ArchiveStatus {
  readonly reason: string;
  readonly message: string;
  readonly revision: number | null;
  readonly clusterRevision: number | null;
  readonly recoverableUntil: string | null;
  readonly bufferedBytes: number;
  readonly gaps: readonly { readonly from: string; readonly until: string | null }[];
}

/** A process of `raftctl archive`, until the test ends. */
export class RunningArchive {
  readonly process: Running;
  readonly #url: string;

  private constructor(process: Running, url: string) {
    this.process = process;
    this.#url = url;
  }

  static async start(
    raftctl: RaftctlProcess,
    args: readonly string[],
    environment: Readonly<Record<string, string>> = {},
  ): Promise<RunningArchive> {
    const all = ["archive", ...args, "--listen=127.0.0.1:0"];
    const process = raftctl.start(all, { TMPDIR: raftctl.root, ...environment });
    const url = await poll("the archive serves its status", () => {
      const notes = process.printed("stderr");
      expect(process.child.exitCode, notes).toBeNull();
      return /(http:\S+)\/status/.exec(notes)?.[1] ?? null;
    });
    return new RunningArchive(process, url);
  }

  async page(path: string): Promise<string> {
    return await pageText(`${this.#url}${path}`);
  }

  async until(expected: Partial<Record<keyof ArchiveStatus, unknown>>): Promise<ArchiveStatus> {
    return await eventually(async () => {
      const status = JSON.parse(await this.page("/status")) as ArchiveStatus;
      expect(status).toMatchObject(expected);
      return status;
    });
  }

  async stop(): Promise<void> {
    this.process.child.kill("SIGTERM");
    const { code, stderr } = await this.process.finished;
    expect(code, stderr).toBe(0);
  }
}
