/**
 * `npm run bench:record-tenant -- [SECONDS]` records what an idle control plane asks of its store,
 * and replaces the model that `npm run bench -- --only tenants` replays. Run `npm run fix`
 * afterwards to format the model.
 *
 * KUBE_APISERVER_BIN names a kube-apiserver. kube-controller-manager and kube-scheduler must be in
 * the same folder. The default of 300 seconds covers the API server's slowest periodic work.
 */
import { execFileSync, spawn } from "node:child_process";
import { existsSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { findKubeApiServer, KubeApiServer } from "../../../support/kube-apiserver.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { connect } from "../endpoint.ts";
import { OurCluster } from "../ours.ts";
import { sum } from "../statistics.ts";
import { describeModel, type Model, RECORDING } from "./model.ts";
import { RecordingProxy } from "./recording-proxy.ts";

const API_SERVER: string = findKubeApiServer() ?? "";
const CONTROLLERS = ["kube-controller-manager", "kube-scheduler"].map((name) =>
  join(dirname(API_SERVER), name),
);
/** The controllers create their objects and fill their caches before the recording begins. */
const START_SECONDS = 45;
/** kube-apiserver has no option for the keepalive time of its etcd clients. */
const KEEPALIVE_SECONDS = 30;
/**
 * By default, an API server keeps its address in a key with a lease. The address is only stored,
 * but a loopback address is refused, so this one is reserved for documentation.
 */
const API_SERVER_ARGS = ["--endpoint-reconciler-type=lease", "--advertise-address=192.0.2.1"];

async function record(member: string, seconds: number): Promise<Model> {
  const ca = await TestCa.create("recorder");
  using proxy = new RecordingProxy(member, await ca.issue());
  const store = { address: await proxy.listen(), files: { "ca.crt": ca.certificate } };
  await using server = await KubeApiServer.start(API_SERVER, store, API_SERVER_ARGS);
  const args = [`--kubeconfig=${await server.writeKubeconfig()}`, "--secure-port=0"];
  const controllers = CONTROLLERS.map((program) => spawn(program, args, { stdio: "ignore" }));
  try {
    console.error(`waiting ${START_SECONDS} s for the controllers to become idle`);
    await probe(server, START_SECONDS);
    console.error(`recording for ${seconds} s`);
    proxy.forgetCalls();
    await probe(server, seconds);
    const ended = controllers.find((child) => (child.exitCode ?? child.signalCode) !== null);
    if (ended !== undefined) {
      throw new Error(`${ended.spawnfile} ended during the recording`);
    }
    const connections = proxy.connections();
    const version = execFileSync(API_SERVER, ["--version"], { encoding: "utf8" }).trim();
    const prefixes = connections.flatMap(({ watches }) => watches);
    return {
      source: `an idle control plane of ${version} with one API server and no nodes`,
      seconds,
      keepaliveSeconds: KEEPALIVE_SECONDS,
      stored: await readStored(member, prefixes),
      connections,
    };
  } finally {
    for (const controller of controllers) {
      controller.kill("SIGKILL");
    }
  }
}

/** Probes the API server as often as in a cluster of kubeadm, because probes read the store. */
async function probe(server: KubeApiServer, seconds: number): Promise<void> {
  const startMs = performance.now();
  for (let second = 1; second <= seconds; second += 1) {
    for (const path of second % 10 === 0 ? ["/readyz", "/livez"] : ["/readyz"]) {
      const { status, body } = await server.call("GET", path);
      if (status !== 200) {
        throw new Error(`the API server's ${path} failed:\n${body}`);
      }
    }
    await delay(Math.max(0, startMs + 1000 * second - performance.now()));
  }
}

/** Groups the stored keys by the prefix that is watched, or else by their folder. */
async function readStored(member: string, watched: readonly string[]): Promise<Model["stored"]> {
  const connection = await connect(member);
  const request = pb.RangeRequest.encode({ key: Buffer.from("/"), rangeEnd: Buffer.from("0") });
  const { message } = await connection.unary("/etcdserverpb.KV/Range", request.finish());
  connection.close();
  if (message === null) {
    throw new Error("the member refused to list its keys");
  }
  const sizes = new Map<string, readonly number[]>();
  for (const { key, value } of pb.RangeResponse.decode(message).kvs) {
    const name = Buffer.from(key ?? []).toString();
    const prefix = watched.find((one) => name.startsWith(one)) ?? `${dirname(name)}/`;
    sizes.set(prefix, [...(sizes.get(prefix) ?? []), value?.length ?? 0]);
  }
  return [...sizes].map(([prefix, all]) => ({
    prefix,
    keys: all.length,
    bytes: Math.round(sum(all) / all.length),
  }));
}

const seconds = Number(process.argv[2] ?? 300);
if (!Number.isSafeInteger(seconds) || seconds < 1) {
  console.error("record-tenant: the only argument is the number of seconds to record");
  process.exitCode = 64;
} else if ([API_SERVER, ...CONTROLLERS].every((program) => existsSync(program))) {
  const plain = { program: null, args: [], tlsDir: null, runtimeFlags: [] };
  const cluster = await OurCluster.start({ ...plain, name: "ours", members: 1 });
  try {
    const model = await record((await cluster.leader()).endpoint, seconds);
    await writeFile(RECORDING, JSON.stringify(model));
    console.log(describeModel(model));
  } finally {
    await cluster.stop();
  }
} else {
  console.error(
    "record-tenant: set KUBE_APISERVER_BIN to a kube-apiserver that has kube-controller-manager and kube-scheduler beside it",
  );
  process.exitCode = 64;
}
