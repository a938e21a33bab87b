import { describe, expect, it } from "vitest";
import { listMembers } from "../../../../src/api/services/member-list.ts";
import type { Introduction } from "../../../../src/transport/types.ts";
import { FAKE_STATUS } from "../../../support/service-fakes.ts";

const PLAINTEXT = { client: "http", peer: "http" } as const;

const CONF_STATE = FAKE_STATUS.confState;

function list(
  addresses: Readonly<Record<number, string>>,
  introductions: Readonly<Record<number, Introduction>> = {},
): readonly object[] {
  const members = Object.entries(addresses).map(([nodeId, address]) => ({
    nodeId: Number(nodeId),
    address,
    storeId: `s${nodeId}`,
  }));
  const voters = members.map(({ nodeId }) => nodeId);
  return listMembers(
    {
      nodeId: 1,
      confState: { ...CONF_STATE, voters, learners: [] },
      memberBook: { ...FAKE_STATUS.memberBook, members },
    },
    new Map(Object.entries(introductions).map(([nodeId, told]) => [Number(nodeId), told])),
    PLAINTEXT,
  );
}

const POD = (ordinal: number): string => `demo-${ordinal}.demo-peers.a.svc`;

describe("the list of members for clients", () => {
  it("has the addresses that each member has told, and its name", () => {
    const members = list(
      { 1: "127.0.0.1:20001", 2: "127.0.0.1:20002", 3: "[fd00::3]:2380" },
      {
        1: { name: "demo-0", clientAddress: ":2379" },
        2: { name: "", clientAddress: "example.org:1234" },
        3: { name: "", clientAddress: ":2379" },
      },
    );

    expect(members).toEqual([
      {
        ID: 1,
        name: "demo-0",
        peerURLs: ["http://127.0.0.1:20001"],
        clientURLs: ["http://127.0.0.1:2379"],
        isLearner: false,
      },
      {
        ID: 2,
        name: "node-2",
        peerURLs: ["http://127.0.0.1:20002"],
        clientURLs: ["http://example.org:1234"],
        isLearner: false,
      },
      {
        ID: 3,
        name: "node-3",
        peerURLs: ["http://[fd00::3]:2380"],
        clientURLs: ["http://[fd00::3]:2379"],
        isLearner: false,
      },
    ]);
  });

  it("finds a silent member in Kubernetes, where all have the same ports", () => {
    const members = list(
      { 1: `${POD(0)}:2380`, 2: `${POD(1)}:2380` },
      { 1: { name: "", clientAddress: ":2379" } },
    );

    expect(members).toMatchObject([
      { name: "demo-0", clientURLs: [`http://${POD(0)}:2379`] },
      { name: "demo-1", clientURLs: [`http://${POD(1)}:2379`] },
    ]);
  });

  it("guesses nothing where members have ports of their own", () => {
    const members = list(
      { 1: "127.0.0.1:20001", 2: "127.0.0.1:20002", 3: "" },
      { 1: { name: "", clientAddress: ":2379" } },
    );

    expect(members).toMatchObject([
      { clientURLs: ["http://127.0.0.1:2379"] },
      { name: "node-2", clientURLs: [] },
      { name: "node-3", peerURLs: [], clientURLs: [] },
    ]);
  });

  it("tells learners from voters", () => {
    const members = listMembers(
      { ...FAKE_STATUS, confState: { ...CONF_STATE, voters: [7], learners: [8] } },
      new Map(),
      PLAINTEXT,
    );

    expect(members).toMatchObject([
      { ID: 7, isLearner: false },
      { ID: 8, isLearner: true },
    ]);
  });
});
