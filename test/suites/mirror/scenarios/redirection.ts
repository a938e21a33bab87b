import assert from "node:assert/strict";
import { poll } from "../../../support/poll.ts";
import { createCertificates, tlsArguments } from "../certificates.ts";
import { apiServerProgram, ControlPlane } from "../control-plane.ts";
import { EtcdStore } from "../etcd-store.ts";
import { startLink } from "../links.ts";
import { RaftStore } from "../raft-store.ts";
import { checkEqual } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, type Scene } from "../scene.ts";
import { pauseText } from "../writers.ts";

/** Redirects the address of a running kube-apiserver from an etcd to its copy, with TLS. */
export async function redirection(scene: Scene): Promise<void> {
  const program = apiServerProgram();
  const certificates = await createCertificates(scene);
  const source = await EtcdStore.start(scene, { size: 3, certificates });
  const target = await RaftStore.start(scene, { name: "new", size: 3, certificates });
  let { address } = source.client;
  const link = await startLink(scene, () => address);
  const { files } = await certificates.issueTo("kube-apiserver");
  const plane = await ControlPlane.start(scene, program, { address: link.address, files });
  const events = await plane.watch((await plane.list()).version);
  const writer = plane.createMaps("map");
  const args = tlsArguments(certificates.root, "--from-");
  const mirror = new RunningMirror(scene, { from: source.urls, target, args });
  await mirror.catchUp();
  await writer.untilMore();

  const { fencedMs } = await mirror.promote();
  ({ address } = target.client);
  link.reset();
  await writer.untilMore(100);
  await writer.stop();

  const { objects } = await plane.list();
  assert.deepEqual(
    writer.acknowledged.filter(({ key }) => !objects.has(key)),
    [],
  );
  await poll("the watch has all events", () => {
    assert.deepEqual(
      events.filter(({ type }) => type !== "ADDED"),
      [],
    );
    return events.length >= objects.size;
  });
  assert.deepEqual(
    events.map(({ object }) => [object?.metadata.name, Number(object?.metadata.resourceVersion)]),
    [...objects].toSorted(([, a], [, b]) => a - b),
  );
  await checkEqual(source.client, target.client);
  report(`${pauseText(writer.acknowledged)}; fenced for ${Math.round(fencedMs)} ms`);
  report(`${writer.failures} writes failed; one watch delivered all ${events.length} events`);
}
