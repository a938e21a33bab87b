import assert from "node:assert/strict";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { MemberStatus } from "../../../src/index.ts";
import { eventually } from "../../support/eventually.ts";
import { poll } from "../../support/poll.ts";
import { MemberProcess } from "./member-process.ts";

/** What every program is started with, apart from its address and the list of all addresses. */
export interface Release {
  readonly fees: readonly number[];
  readonly maxRulesVersion?: number;
}

/** The programs of one application, as its owner would manage them. */
export class Fleet {
  readonly folder: string;
  /** The addresses of the present members, which every start passes as `peers`. */
  addresses: readonly string[];
  release: Release = { fees: [1] };
  /** The keys of the writes that the cluster must have. */
  acknowledged = new Set<string>();
  /** The id that all members must have, or null while a new cluster begins. */
  #clusterId: string | null = null;
  readonly #earlierIds = new Set<string>();
  readonly #processes = new Map<string, MemberProcess>();

  constructor(folder: string, addresses: readonly string[]) {
    this.folder = folder;
    this.addresses = addresses;
  }

  folderOf(address: string): string {
    return join(this.folder, address.replace(":", "-"));
  }

  at(address: string): MemberProcess {
    const found = this.#processes.get(address);
    assert(found !== undefined, `${address} does not run`);
    return found;
  }

  /** Starts a program, and returns why `startMember` has refused, or null. */
  async tryToStart(address: string): Promise<string | null> {
    const options = { folder: this.folderOf(address), address, peers: this.addresses };
    const started = new MemberProcess({ ...options, ...this.release }, (key) =>
      this.acknowledged.add(key),
    );
    this.#processes.set(address, started);
    const { refusal } = await poll(`${address} starts`, () => started.start);
    if (refusal !== null) {
      await this.kill(address);
    }
    return refusal;
  }

  async start(...addresses: readonly string[]): Promise<void> {
    await Promise.all(addresses.map(async (one) => assert.equal(await this.tryToStart(one), null)));
  }

  async kill(...addresses: readonly string[]): Promise<void> {
    await Promise.all(addresses.map((address) => this.at(address).kill()));
    for (const address of addresses) {
      this.#processes.delete(address);
    }
  }

  async killAll(): Promise<void> {
    await this.kill(...this.#processes.keys());
  }

  async loseFolder(address: string): Promise<void> {
    await rm(this.folderOf(address), { recursive: true });
  }

  expectNewCluster(): void {
    this.#clusterId = null;
  }

  /**
   * Waits until every program is a ready voter of one cluster with the right version in force, and
   * until further writes were acknowledged.
   */
  async settle(): Promise<readonly MemberStatus[]> {
    const { fees, maxRulesVersion = fees.length } = this.release;
    const voters = this.addresses.toSorted();
    const before = this.acknowledged.size;
    const statuses = await eventually(async () => {
      const found = await Promise.all(
        this.addresses.map((address) => this.at(address).call("status", null)),
      );
      for (const { problem, members, rulesVersion } of found) {
        assert.equal(problem, null);
        assert.deepEqual(
          members.map((one) => (one.isVoter ? one.address : "a learner")).toSorted(),
          voters,
        );
        assert.equal(rulesVersion, maxRulesVersion, "the version in force");
      }
      assert(this.acknowledged.size > before + voters.length, "writes are acknowledged");
      return found;
    });
    for (const { clusterId } of statuses) {
      if (this.#clusterId === null) {
        assert(!this.#earlierIds.has(clusterId), `the new cluster has the earlier id ${clusterId}`);
        this.#earlierIds.add(clusterId);
        this.#clusterId = clusterId;
      }
      assert.equal(clusterId, this.#clusterId, "there is a second cluster");
    }
    return statuses;
  }

  /** Checks that all members have the same rows, which include every acknowledged write. */
  async checkRows(): Promise<number> {
    const members = this.addresses.map((address) => this.at(address));
    await Promise.all(members.map((member) => member.call("write", false)));
    const expected = [...this.acknowledged];
    // A write that was under way can fall between two reads, but a true difference stays.
    const rows = await eventually(async () => {
      const [first = [], ...others] = await Promise.all(
        members.map((member) => member.call("rows", null)),
      );
      for (const other of others) {
        assert(JSON.stringify(other) === JSON.stringify(first), "the members' rows differ");
      }
      return new Map(first);
    });
    const lost = expected.filter((key) => !rows.has(key));
    assert.equal(lost.length, 0, `${lost.length} acknowledged writes are lost, such as ${lost[0]}`);
    await Promise.all(members.map((member) => member.call("write", true)));
    return rows.size;
  }
}
