import { expect, it } from "vitest";
import { ownNames } from "../../../../src/process/ports/own-names.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";

const POD = "demo-0.demo-peers.dev.svc";
const TLS = {
  status: () => ({
    policy: INITIAL_POLICY,
    credentials: null,
    problem: null,
    distrustedConnections: 0,
    revokedNames: [],
  }),
};

it.each([
  ["demo-client", true],
  ["demo-client.dev.svc", true],
  ["demo-client.dev.svc.cluster.local", true],
  ["demo-0.demo-peers.dev.svc", true],
  ["db.example.com", true],
  // Anybody can have such names.
  ["demo-client.dev", false],
  ["demo-client.dev.svc.example.com", false],
  ["other-client", false],
  ["example.com", false],
  ["", false],
])("%j is a name of a cluster in Kubernetes: %s", (name, expected) => {
  const options = { advertiseClientAddress: "DB.example.com:443" };

  expect(ownNames(options, { hosts: () => [POD, "10.0.0.1"], tls: TLS })(name)).toBe(expected);
});
