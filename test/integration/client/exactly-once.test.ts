import { fileURLToPath } from "node:url";
import { describe, expect, it, onTestFinished } from "vitest";
import { connect } from "../../../src/client/connect.ts";
import type { RaftClient } from "../../../src/client/types.ts";
import { raft } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { type RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { startCluster } from "../../support/test-members.ts";

const MODULE = fileURLToPath(
  new URL("../../suites/package/programs/released/counter.js", import.meta.url),
);
const PROPOSERS = 4;

/** Members that count; the client knows only the address of the first one. */
async function startCounting(): Promise<{ cluster: RaftCluster; client: RaftClient }> {
  const cluster = await startCluster({
    size: 3,
    elections: USUAL_ELECTIONS,
    args: [`--state-machine=${MODULE}`],
  });
  // Elections on a busy machine take as long as they take.
  const client = connect([cluster.node(1).addresses.client], { timeoutMs: Infinity });
  onTestFinished(() => client.close());
  return { cluster, client };
}

/**
 * Sends commands without a pause in one session, each to a counter of its own: a command that takes
 * effect twice leaves 2 there.
 */
class SteadyProposers {
  readonly #client: RaftClient;
  readonly #running: readonly Promise<void>[];
  #isEnding = false;
  #sent = 0;
  answered = 0;

  constructor(client: RaftClient) {
    this.#client = client;
    const session = client.session();
    this.#running = Array.from({ length: PROPOSERS }, async () => {
      while (!this.#isEnding) {
        this.#sent += 1;
        const result = await session.propose(`add c${this.#sent} 1`);
        expect(result.toString()).toBe("1");
        this.answered += 1;
      }
    });
  }

  async moreAnswers(): Promise<void> {
    const before = this.answered;
    await eventually(() => expect(this.answered).toBeGreaterThan(before + 10 * PROPOSERS));
  }

  /** Each command has taken effect exactly once. */
  async check(): Promise<void> {
    this.#isEnding = true;
    await Promise.all(this.#running);
    expect(this.answered).toBe(this.#sent);
    expect((await this.#client.query("")).toString()).toBe(String(this.#sent));
  }
}

describe("a session under a constant load", () => {
  it("does each command once while leaders are killed", async () => {
    const { cluster, client } = await startCounting();
    const proposers = new SteadyProposers(client);

    for (let kill = 0; kill < 3; kill += 1) {
      await proposers.moreAnswers();
      const leader = await cluster.leader();
      await cluster.kill(leader);
      await proposers.moreAnswers();
      await cluster.start(leader);
      await cluster.leader();
    }

    await proposers.check();
  });

  fullOnly?.it(
    "does each command once while all members are replaced, also those it was given",
    async () => {
      const { cluster, client } = await startCounting();
      const proposers = new SteadyProposers(client);

      for (const nodeId of [4, 5, 6]) {
        const { addresses } = await cluster.add(nodeId);
        await eventually(() => expect(client.endpoints).toContain(addresses.client));
      }
      for (const nodeId of [1, 2, 3]) {
        await cluster.change("RemoveNode", (configurationIndex) =>
          raft.v1.RemoveNodeRequest.encode({ configurationIndex, nodeId }).finish(),
        );
        await cluster.kill(nodeId);
        await proposers.moreAnswers();
      }

      await proposers.check();
    },
  );
});
