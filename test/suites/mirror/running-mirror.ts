import assert from "node:assert/strict";
import { isDeepStrictEqual } from "node:util";
import type { MirrorStatus } from "../../../src/mirror/mirror-status.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { poll } from "../../support/poll.ts";
import type { Running } from "../../support/raftctl-child.ts";
import type { RaftStore } from "./raft-store.ts";
import { report, type Scene } from "./scene.ts";

/** These refusals only mean that the machine is busy. */
const TOO_SLOW = /were not copied within|faster than the mirror can follow/;
const NO_MIRROR_AT_WORK = 69;
/** Matches a progress note such as "wrote 10 of 20 changes". */
const COUNT = /(\w+) (\d+) of \d+/g;

export interface MirrorSpec {
  readonly name?: string;
  readonly from: readonly string[];
  readonly target: RaftStore;
  /** The addresses of proxies through which the mirror reaches its target. */
  readonly through?: readonly string[];
  readonly tenant?: string;
  readonly args?: readonly string[];
}

/** The output of `raftctl promote --json`. */
export interface PromoteResult {
  readonly outcome: "promoted" | "checked" | "cancelled" | "refused";
  readonly message: string;
  readonly position: number;
  readonly revision: number;
  readonly fencedMs: number;
  readonly caughtUpAt: string;
}

/** A process of `raftctl mirror`, and the commands that a user runs for it. */
export class RunningMirror {
  /** For each verb of the progress notes, the highest count so far. */
  readonly #counts = new Map<string, number>();
  readonly #scene: Scene;
  readonly #spec: MirrorSpec;
  readonly #name: string;
  readonly #selection: readonly string[];
  #process: Running | null = null;
  #url: string | null = null;

  constructor(scene: Scene, spec: MirrorSpec) {
    this.#scene = scene;
    this.#spec = spec;
    this.#name = spec.name ?? "move";
    this.#selection = [this.#name, "--json", ...(spec.tenant ? [`--tenant=${spec.tenant}`] : [])];
    this.start();
  }

  get pid(): number {
    return this.#process?.child.pid ?? 0;
  }

  /** Starts the process again, as a Deployment replaces a pod. */
  start(): void {
    const { from, through, args = [] } = this.#spec;
    const own = [`--from=${from.join(",")}`, `--id=${this.#name}`, "--listen=127.0.0.1:0"];
    this.#url = null;
    this.#process = this.#run("mirror", [...own, ...args], through);
    this.#process.child.stderr?.on("data", (text: string) => {
      this.#url ??= /http:\S+\/status/.exec(text)?.[0] ?? null;
    });
  }

  async kill(): Promise<void> {
    this.#checkRuns();
    this.#process?.child.kill("SIGKILL");
    await this.#process?.finished;
  }

  async until(expected: Partial<MirrorStatus>): Promise<MirrorStatus> {
    let status: MirrorStatus | null = null;
    const ask = async (): Promise<MirrorStatus | null> => {
      this.#checkRuns();
      status =
        this.#url === null ? null : ((await (await fetchPage(this.#url)).json()) as MirrorStatus);
      this.#noteCounts(status?.message ?? "");
      return isDeepStrictEqual({ ...status, ...expected }, status) ? status : null;
    };
    return await poll(`the mirror reports ${JSON.stringify(expected)}`, ask, {
      everyMs: 100,
      progress: () => this.#progress(),
      explain: () => `, but it reports ${JSON.stringify(status)}`,
    });
  }

  /** Waits until the target has every write that the source has acknowledged by now. */
  async catchUp(): Promise<void> {
    const nowMs = Date.now();
    const ask = async (): Promise<boolean> =>
      Date.parse((await this.until({ reason: "Following" })).caughtUpAt ?? "") > nowMs;
    await poll("the mirror has caught up", ask, {
      everyMs: 100,
      progress: () => this.#progress(),
    });
  }

  /** Runs `raftctl promote` once. Returns null if it has found no mirror at work. */
  async #askOnce(...args: readonly string[]): Promise<PromoteResult | null> {
    const { child, finished } = this.#run("promote", ["--yes", ...args]);
    child.stderr?.on("data", (text: string) => this.#noteCounts(text));
    const { code, stdout, stderr } = await finished;
    if (code === NO_MIRROR_AT_WORK) {
      return null;
    }
    assert.notEqual(stdout, "", `promote exited with ${code}: ${stderr}`);
    const result = JSON.parse(stdout) as PromoteResult;
    assert.equal(code, result.outcome === "refused" ? 1 : 0, stdout);
    return result;
  }

  /** Runs `raftctl promote` until its result does not depend on the machine's speed. */
  async ask(...args: readonly string[]): Promise<PromoteResult> {
    const ask = async (): Promise<PromoteResult | null> => {
      const result = await this.#askOnce(...args);
      if (result === null || (result.outcome === "refused" && TOO_SLOW.test(result.message))) {
        report(`asking again: ${result?.message ?? "no mirror was at work"}`);
        return null;
      }
      return result;
    };
    return await poll("the mirror responds in time", ask, { progress: () => this.#progress() });
  }

  async promote(...args: readonly string[]): Promise<PromoteResult> {
    const result = await this.ask(...args);
    assert.equal(result.outcome, "promoted", result.message);
    return result;
  }

  #noteCounts(notes: string): void {
    for (const [, verb = "", count] of notes.matchAll(COUNT)) {
      this.#counts.set(verb, Math.max(Number(count), this.#counts.get(verb) ?? 0));
    }
  }

  /** Grows while a copy or a comparison advances, but not while it repeats earlier work. */
  #progress(): number {
    return [...this.#counts.values()].reduce((sum, count) => sum + count, 0);
  }

  #checkRuns(): void {
    assert.equal(this.#process?.child.exitCode, null, "the mirror has exited by itself");
  }

  #run(command: string, args: readonly string[], addresses?: readonly string[]): Running {
    const running = this.#spec.target.raftctl([command, ...this.#selection, ...args], addresses);
    this.#scene.adopt(`${command} ${this.#name}`, running);
    return running;
  }
}
