import { expect, it } from "vitest";
import {
  buildTemplate,
  unhashedArguments,
} from "../../../../src/operator/local-host/local-template.ts";
import { MINIMAL_SPEC } from "../crd/sample-cluster.ts";

it("restarts no node of the first release, and each node for a limit of connections", () => {
  const before = buildTemplate({ spec: MINIMAL_SPEC });
  const after = buildTemplate({ spec: { ...MINIMAL_SPEC, connectionsMax: 5000 } });

  // Made by the first release for this spec. Never make it anew: such nodes run.
  expect(before.inputHash).toBe("9c4945788334887d");
  expect(after.inputHash).not.toBe(before.inputHash);
  expect(after.args).toEqual(expect.arrayContaining([...before.args, "--connections-max=5000"]));
});

it("restarts each node once for its certificates", () => {
  const cluster = { spec: MINIMAL_SPEC };
  const before = buildTemplate(cluster);
  const after = buildTemplate({ ...cluster, status: { tls: {} } });

  expect(after.inputHash).not.toBe(before.inputHash);
  expect(after.hash).not.toBe(before.hash);
  const required = { client: "Require", clientCertificates: "None", peers: "Require" } as const;
  expect(buildTemplate({ ...cluster, status: { tls: { policy: required } } })).toEqual(after);
});

it.each([{ options: { "request-timeout-ms": 500 } }, { terminationGracePeriodSeconds: 10 }])(
  "restarts each node for %o",
  (change) => {
    const before = buildTemplate({ spec: MINIMAL_SPEC });
    const after = buildTemplate({ spec: { ...MINIMAL_SPEC, ...change } });

    expect(unhashedArguments(after)).not.toBe(unhashedArguments(before));
  },
);
