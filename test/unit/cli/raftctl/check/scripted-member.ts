import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { status as CODE, type sendUnaryData } from "@grpc/grpc-js";
import { run } from "../../../../../src/cli/raftctl/main.ts";
import type { Screen } from "../../../../../src/cli/raftctl/shell/terminal.ts";
import { ADMIN, CHECKS } from "../../../../../src/gen/methods.ts";
import { raft } from "../../../../../src/gen/proto.js";
import { FORMAT_VERSIONS } from "../../../../../src/model/format-versions.ts";
import { SystemClock } from "../../../../../src/utils/clock.ts";
import { listen } from "../../../../support/fake-kv-server.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";
import { definitionOf } from "../../../../support/service-definition.ts";

const v1 = raft.v1;
const { EQUAL, DIFFERENT, INCOMPLETE } = v1.Comparison.Outcome;

const SERVICE = definitionOf(ADMIN.Status, CHECKS.StartScrub, CHECKS.StartComparison);

/** One byte stands for each member's hash, and null for a member that gave none. */
export function comparisonOf(
  hashes: readonly (number | null)[],
  rest: raft.v1.Comparison.$Properties = {},
): raft.v1.Comparison.$Properties {
  const given = new Set(hashes.filter((hash) => hash !== null));
  return {
    finishedAtSeconds: Math.floor(Date.now() / 1000),
    outcome: given.size > 1 ? DIFFERENT : hashes.includes(null) ? INCOMPLETE : EQUAL,
    index: 20,
    members: hashes.map((hash, at) =>
      hash === null
        ? { nodeId: at + 1, problem: "It did not answer." }
        : { nodeId: at + 1, hash: Buffer.alloc(32, hash) },
    ),
    ...rest,
  };
}

/**
 * The admin port of a member whose states a test chooses, including those that real members pass
 * through too quickly to be caught. By default each check passes at once.
 */
export class ScriptedMember {
  address = "";
  isAway = false;
  integrity: raft.v1.IntegrityStatus.$Properties = {};
  /** Replaces fields of the status. */
  status: raft.v1.StatusResponse.$Properties = {};
  scrubsStarted = 0;
  onScrub: (id: string) => void = (id) => this.finishScrub(id);
  onComparison: (id: string) => void;
  /** Each request for the status runs one of these first. */
  steps: (() => void)[] = [];
  readonly #nodeId: number;
  readonly #count: number;

  private constructor(nodeId: number, count: number) {
    this.#nodeId = nodeId;
    this.#count = count;
    const equal = Array.from({ length: count }, () => 0xaa);
    this.onComparison = (id) => this.finishComparison(id, equal);
  }

  static async start(nodeId: number, count: number): Promise<ScriptedMember> {
    const member = new ScriptedMember(nodeId, count);
    const served =
      (respond: (id: string) => object) =>
      ({ request }: { request: { id: string } }, done: sendUnaryData<unknown>): void => {
        const response = respond(request.id);
        done(member.isAway ? { code: CODE.UNAVAILABLE, details: "gone" } : null, response);
      };
    member.address = await listen(SERVICE, {
      Status: served(() => {
        member.steps.shift()?.();
        return member.#status();
      }),
      StartScrub: served((id) => {
        member.scrubsStarted += 1;
        member.onScrub(id);
        return {};
      }),
      StartComparison: served((id) => {
        member.onComparison(id);
        return {};
      }),
    });
    return member;
  }

  finishScrub(id: string, rest: raft.v1.Scrub.$Properties = {}): void {
    const finishedAtSeconds = Math.floor(Date.now() / 1000);
    this.integrity.runningScrub = null;
    this.integrity.lastScrub = {
      ids: [id],
      finishedAtSeconds,
      bytesRead: 2048,
      passed: true,
      ...rest,
    };
  }

  finishComparison(id: string, hashes: readonly (number | null)[]): void {
    this.integrity.runningComparison = null;
    this.integrity.lastComparison = comparisonOf(hashes, { ids: [id] });
  }

  #status(): raft.v1.StatusResponse.$Properties {
    return {
      state: v1.NodeState.RUNNING,
      storeId: `store-${this.#nodeId}`,
      clusterId: "c",
      nodeId: this.#nodeId,
      role: this.#nodeId === 1 ? v1.Role.LEADER : v1.Role.FOLLOWER,
      term: 3,
      commitIndex: 20,
      appliedIndex: 20,
      members: Array.from({ length: this.#count }, (_, at) => ({
        nodeId: at + 1,
        address: `peer-${at + 1}`,
        voter: true,
      })),
      highestNodeId: this.#count,
      ready: true,
      formatVersionMax: FORMAT_VERSIONS.max,
      integrity: this.integrity,
      ...this.status,
    };
  }
}

export function threeMembers(): Promise<[ScriptedMember, ScriptedMember, ScriptedMember]> {
  return Promise.all([
    ScriptedMember.start(1, 3),
    ScriptedMember.start(2, 3),
    ScriptedMember.start(3, 3),
  ]);
}

export interface Ran {
  readonly code: number;
  readonly out: string;
  readonly notes: string;
}

/** Runs raftctl on these members. In its output, their addresses become m0, m1 and so on. */
export async function runOn(
  members: readonly ScriptedMember[],
  args: readonly string[],
  given: { readonly signal?: AbortSignal; readonly screen?: Screen } = {},
): Promise<Ran> {
  const folder = await createTestFolder("raftctl-check-");
  const token = join(folder, "token");
  await writeFile(token, "t");
  const addresses = members.map(({ address }) => address);
  const [out, notes]: [string[], string[]] = [[], []];
  const code = await run(
    {
      program: "raftctl",
      invocation: "raftctl",
      args: [...args, "--admin-endpoint", addresses.join(","), "--admin-token-file", token],
      environment: {},
      signal: given.signal ?? new AbortController().signal,
      nodeCommand: ["/no/such/node"],
    },
    {
      clock: new SystemClock(),
      terminal: {
        out: (line) => out.push(line),
        outBytes: () => undefined,
        note: (line) => notes.push(line),
        readInput: () => Promise.resolve(new Uint8Array()),
        inputIsTerminal: false,
        screen: given.screen ?? null,
      },
    },
  );
  const named = (lines: readonly string[]): string =>
    lines.join("\n").replaceAll(/127\.0\.0\.1:\d+/g, (found) => `m${addresses.indexOf(found)}`);
  return { code, out: named(out), notes: named(notes) };
}
