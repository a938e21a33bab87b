import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { specArguments } from "../../../src/operator/crd/node-arguments.ts";
import { parseManifest } from "../../../src/operator/crd/spec.ts";
import { NODE_OPTION_NAMES, parseNodeOptions } from "../../../src/process/options.ts";
import { valueAt } from "../../../src/utils/json.ts";
import { readPages } from "../../support/manual.ts";

/** These node options follow from another field of the spec than `spec.options`. */
const FIELDS: Readonly<Record<string, string>> = {
  "advertise-client-address": "clientService.advertisedAddress",
  "state-machine": "image",
  "state-machine-option": "image",
  "auth-mode": "auth.mode",
  "client-tls": "tls.client.mode",
  "peer-tls": "tls.peers.enabled",
  "tick-ms": "raft.tickMs",
  "election-ticks": "raft.electionTicks",
  "heartbeat-ticks": "raft.heartbeatTicks",
  "log-level": "logLevel",
  "max-format-version": "maxFormatVersion",
  "max-rules-version": "maxRulesVersion",
  "memory-limit-mb": "resources.limits",
  "disk-limit-mb": "storage.size",
  "connections-max": "connectionsMax",
  "shutdown-grace-ms": "terminationGracePeriodSeconds",
  "compaction-max-age-seconds": "compaction.maxAgeSeconds",
  "compaction-max-revisions": "compaction.maxRevisions",
  "compaction-max-reader-lag-seconds": "compaction.maxReaderLagSeconds",
  "check-interval-seconds": "integrityChecks.intervalSeconds",
  "check-bytes-per-second": "integrityChecks.bytesPerSecond",
};
/** Only the operator may choose a member's files, ports and identity. */
const RESERVED =
  /^(data-dir|admin-token-file|tls-dir|listen-.*|advertise-peer-address|member-name|moved-volume)$/;

const crd = parse(readFileSync("crds/raftclusters.raft.crabmq.io.yaml", "utf8"));
const { spec } = crd.spec.versions[0].schema.openAPIV3Schema.properties;
const options: Readonly<Record<string, unknown>> = spec.properties.options.properties;

it("has a field of the RaftCluster for every node option that a user may tune", () => {
  const missing = NODE_OPTION_NAMES.filter((name) => {
    const path = (FIELDS[name] ?? `options.${name}`).split(".");
    const field = valueAt(spec, ...path.flatMap((part) => ["properties", part]));
    return !RESERVED.test(name) && !(field instanceof Object);
  });

  expect(missing).toEqual([]);
});

it("names only existing fields of spec.options in the manual", () => {
  const named = readPages().flatMap(
    (page) => readFileSync(page, "utf8").match(/(?<=spec\.options\.)[\w-]+/g) ?? [],
  );

  expect(named).toContain("new-formats-after-seconds");
  expect(named.filter((name) => !(name in options))).toEqual([]);
});

it.each(["minimum", "maximum"])("passes the %s of each field to a node that accepts it", (end) => {
  const values = Object.entries(options)
    .map(([name, field]) => [name, valueAt(field, end)] as const)
    .filter(([, value]) => typeof value === "number");
  const sample = parse(readFileSync("manifests/samples/raftcluster.yaml", "utf8"));
  const result = parseManifest({ ...sample, spec: { options: Object.fromEntries(values) } });
  const fromSpec = result.kind === "manifest" ? specArguments(result.manifest.spec) : [];
  const args = ["--data-dir=/data", "--admin-token-file=/token", ...fromSpec];

  expect(args).toEqual(expect.arrayContaining(values.map((pair) => `--${pair.join("=")}`)));
  expect(parseNodeOptions({ args, environment: {} })).not.toHaveProperty("problems");
});
