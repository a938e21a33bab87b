import { expect, it } from "vitest";
import {
  checkMemberOptions,
  type MemberOptions,
} from "../../../src/process/member/member-options.ts";

const OPTIONS: MemberOptions = {
  folder: "/none",
  address: "127.0.0.1:2380",
  peers: [],
  stateMachine: { apply: () => null, query: () => null },
};

it.each([
  [{ "listen-peer": "0.0.0.0:2380" }, /nodeOptions\["listen-peer"\] is 0\.0\.0\.0:2380/],
  [{ "listen-admin": "[::]:2382" }, /nodeOptions\["listen-admin"\] is \[::\]:2382/],
  [{ "listen-admin": "127.example.com:2382" }, /set nodeOptions\["admin-token-file"\]/],
])(
  "a member without a token file does not listen for other machines: %j",
  (nodeOptions, sentence) => {
    expect(() => checkMemberOptions({ ...OPTIONS, nodeOptions })).toThrow(sentence);

    const withToken = { ...nodeOptions, "admin-token-file": "/token" };
    expect(checkMemberOptions({ ...OPTIONS, nodeOptions: withToken }).hasToken).toBe(true);
  },
);

it("a name that only begins like a loopback address needs a token, too", () => {
  expect(() => checkMemberOptions({ ...OPTIONS, address: "127.0.0.1.example.com:1" })).toThrow(
    "is not on this machine",
  );
});

it("the client port may be open to other machines without a token file", () => {
  const nodeOptions = { "listen-client": "0.0.0.0:2379" };

  expect(checkMemberOptions({ ...OPTIONS, nodeOptions }).hasToken).toBe(false);
});
