import { readFileSync } from "node:fs";
import { join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { Registry } from "prom-client";
import { expect } from "vitest";
import { parseAllDocuments } from "yaml";
import {
  KUBE_CLIENT_DEFAULTS,
  KubeClient,
} from "../../../src/operator/kube-runtime/kube-client.ts";
import { ClientNodeTransport } from "../../../src/operator/kube-runtime/kube-transport.ts";
import { RuntimeMetrics } from "../../../src/operator/kube-runtime/runtime-metrics.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import { createNodeFolder, RaftNodeProcess } from "../../support/raft-node-process.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";

export const PROGRAM: string = findKubeApiServer() ?? "";

/** Starts a real API server without controllers. The caller runs `cleanups` in order afterwards. */
export async function startRealApi(
  cleanups: (() => Promise<void>)[],
): Promise<{ readonly server: KubeApiServer; readonly client: KubeClient }> {
  const authority = await TestCa.create("cluster");
  const folder = await createNodeFolder();
  const tlsDir = join(folder, "tls");
  const pair = await authority.issue();
  await writeCertificates(tlsDir, { pair, trusted: [authority], clientAuthorities: [authority] });
  const args = [`--tls-dir=${tlsDir}`];
  const node = await RaftNodeProcess.spawn({ folder, peerAddress: "127.0.0.1:2380", args });
  cleanups.unshift(async () => {
    node.kill();
    await node.exited;
    await node.removeFolder();
  });
  expect(await node.listening()).toBe(true);
  await node.bootstrap();
  const store = { address: node.addresses.client, files: { "ca.crt": authority.certificate } };
  const server = await KubeApiServer.start(PROGRAM, store);
  cleanups.unshift(() => server[Symbol.asyncDispose]());
  const config = new KubeConfig();
  config.loadFromFile(await server.writeKubeconfig());
  const clock = new SystemClock();
  const transport = new ClientNodeTransport({ config, clock });
  cleanups.unshift(() => transport.close());
  const metrics = new RuntimeMetrics({ registry: new Registry() });
  const client = new KubeClient(KUBE_CLIENT_DEFAULTS, { transport, clock, metrics });
  return { server, client };
}

export function documentsOf(file: string): readonly { readonly kind: string }[] {
  return parseAllDocuments(readFileSync(file, "utf8")).map((one) =>
    one.toJS({ maxAliasCount: -1 }),
  );
}
