import { join } from "node:path";
import { addLearnerRequest, assignToCluster } from "../../support/joining.ts";
import type { RaftCluster } from "../../support/raft-cluster.ts";
import type { RaftNodeProcess } from "../../support/raft-node-process.ts";
import type { Figures, Service, Stage } from "./stage.ts";

type Row = readonly [transfer: string, figures: Figures];

/** Runs every bulk transfer once, one after another. */
export async function* measureTransfers(stage: Stage): AsyncGenerator<Row, void, void> {
  const cluster = await stage.cluster("source");
  const source = cluster.node(1);
  const revision = await stage.write(source);
  yield* toDistantTarget(stage, source, revision);
  yield* fromDistantSource(stage, source, revision);
  yield* betweenMembers(stage, cluster);
}

function startMirror(stage: Stage, from: string, to: string): Service {
  return stage.service("mirror", "--from", from, "--from-secret", stage.folder, "--endpoint", to);
}

async function* toDistantTarget(
  stage: Stage,
  source: RaftNodeProcess,
  position: number,
): AsyncGenerator<Row, void, void> {
  const cluster = await stage.cluster("distant-target");
  const link = await stage.linkTo(cluster.node(1));
  const mirror = startMirror(stage, source.addresses.client, link.address);
  const figures = await stage.measure({
    carried: () => link.bytes("forward"),
    sender: mirror,
    receiver: cluster.node(1),
    isDone: () => mirror.shows({ position }),
  });
  yield ["a mirror's writes to a distant target", figures];
  await mirror.stop();
  await cluster.kill(1);
}

async function* fromDistantSource(
  stage: Stage,
  sender: RaftNodeProcess,
  revision: number,
): AsyncGenerator<Row, void, void> {
  const link = await stage.linkTo(sender);
  const download = { carried: () => link.bytes("backward"), sender };
  const endpoint = `--endpoint=${link.address}`;

  const saving = stage.raftctl("snapshot", "save", join(stage.folder, "saved.db"), endpoint);
  yield ["`snapshot save`", await stage.measure({ ...download, receiver: saving.child })];
  await saving.finished;

  const archive = ["archive", join(stage.folder, "archive/"), endpoint];
  const firstArchiver = stage.service(...archive);
  await stage.until("the archive has begun", () => firstArchiver.shows({ reason: "Archiving" }));
  await firstArchiver.stop();

  const cluster = await stage.cluster("target");
  const target = cluster.node(1).addresses.client;
  const copier = startMirror(stage, link.address, target);
  const isCopied = (): Promise<boolean> => copier.shows({ position: revision });
  const copy = await stage.measure({ ...download, receiver: copier, isDone: isCopied });
  yield ["a mirror's first copy", copy];
  const checking = stage.raftctl("promote", "--dry-run", "--endpoint", target);
  yield ["a mirror's comparison", await stage.measure({ ...download, receiver: copier })];
  await checking.finished;
  await copier.stop();

  const position = await stage.write(sender);
  const follower = startMirror(stage, link.address, target);
  const isDone = (): Promise<boolean> => follower.shows({ position });
  yield ["a mirror's watch", await stage.measure({ ...download, receiver: follower, isDone })];
  await follower.stop();
  await cluster.kill(1);

  const archiver = stage.service(...archive);
  const isArchived = (): Promise<boolean> => archiver.shows({ revision: position });
  const archived = await stage.measure({ ...download, receiver: archiver, isDone: isArchived });
  yield ["the archiver's watch", archived];
  await archiver.stop();
}

async function* betweenMembers(
  stage: Stage,
  cluster: RaftCluster,
): AsyncGenerator<Row, void, void> {
  const [sender, receiver] = [cluster.node(1), await cluster.start(2)];
  // Without its history, the state is as large as the data.
  const compacting = stage.raftctl("kv", "compact", "--endpoint", sender.addresses.client);
  await compacting.finished;
  const link = cluster.proxies.get(2)!;
  for (const proxy of cluster.proxies.values()) {
    proxy.setDistance(stage.distance);
  }
  const upload = { carried: () => link.bytes("forward"), sender, receiver };
  const place = { clusterId: "source", nodeId: 2, peerAddress: link.address };
  const member = await assignToCluster(receiver, place);
  const isSent = (): boolean => sender.logLines.some((line) => line.includes('"snapshot sent"'));
  const [snapshot] = await Promise.all([
    stage.measure({ ...upload, isDone: isSent }),
    cluster.change("AddLearnerNode", (index) => addLearnerRequest(member, index)),
  ]);
  yield ["the snapshot for a new member", snapshot];

  // A voter behind a thin link would make the writes time out, so there it remains a learner.
  if (stage.distance.bytesPerSecond === undefined) {
    await cluster.promote(2);
  }
  let lastIndex = Infinity;
  const [replication] = await Promise.all([
    stage.measure({
      ...upload,
      isDone: async () => (await receiver.status()).appliedIndex >= lastIndex,
    }),
    stage.write(sender).then(async () => (lastIndex = (await sender.status()).appliedIndex)),
  ]);
  yield ["replication between members", replication];
}
