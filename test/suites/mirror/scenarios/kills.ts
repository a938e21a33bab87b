/** Kills the mirror or a leader at each step of a move, while clients write to both sides. */
import assert from "node:assert/strict";
import { etcdserverpb as pb } from "../../../../src/gen/proto.js";
import { poll } from "../../../support/poll.ts";
import { type CallFilter, CallTraps, type Moment } from "../call-trap.ts";
import { EtcdStore } from "../etcd-store.ts";
import { RaftStore } from "../raft-store.ts";
import { fill } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, retried, type Scene } from "../scene.ts";
import type { Store } from "../store.ts";
import { checkHandover, pauseText, writeTo } from "../writers.ts";

export const VICTIMS = ["mirror", "source", "target"] as const;
export const PARTS = ["copy", "promotion", "cancellation"] as const;

type Part = (typeof PARTS)[number];
type Victim = (typeof VICTIMS)[number];
type Side = "source" | "target";

/** Copying this many keys takes more than one log entry. */
const KEYS = 700;
const { ACTIVATE, DEACTIVATE } = pb.AlarmRequest.AlarmAction;

function keyspaces(method: string, text = ""): CallFilter {
  return (path, message) => path === `/raft.v1.Spaces/${method}` && message.includes(text);
}

function changesFence(method: string, action: pb.AlarmRequest.AlarmAction): CallFilter {
  return (path, message) =>
    keyspaces(method)(path, message) ||
    (path.endsWith("/Alarm") && pb.AlarmRequest.decode(message).action === action);
}

const RAISES = changesFence("Close", ACTIVATE);
const LIFTS = changesFence("Open", DEACTIVATE);

type Step = readonly [during: Part, moment: Moment, what: string, side: Side, filter: CallFilter];

const STEPS: readonly Step[] = [
  ["copy", "after", "closing the target", "target", keyspaces("Close")],
  ["copy", "after", "copying the first keys", "target", keyspaces("Copy", "key/")],
  ["copy", "after", "starting to follow", "target", keyspaces("Copy", '"Following"')],
  ["promotion", "after", "starting to verify", "target", keyspaces("Copy", '"Verifying"')],
  ["promotion", "after", "announcing the fence", "target", keyspaces("Close", '"fencing"')],
  ["promotion", "before", "raising the fence", "source", RAISES],
  ["promotion", "after", "raising the fence", "source", RAISES],
  ["promotion", "before", "opening the target", "target", keyspaces("Open")],
  ["promotion", "after", "opening the target", "target", keyspaces("Open")],
  ["cancellation", "before", "lifting the fence", "source", LIFTS],
  ["cancellation", "after", "lifting the fence", "source", LIFTS],
];

interface Pair {
  readonly source: Store;
  readonly target: RaftStore;
  readonly traps: Readonly<Record<Side, CallTraps>>;
}

export async function kills(
  scene: Scene,
  {
    kind,
    victim,
    part,
  }: { readonly kind: "etcd" | "raft"; readonly victim: Victim; readonly part: Part },
): Promise<void> {
  const membersOf = (side: Side) => ({ size: side === victim ? 3 : 1, tickMs: 20 });
  const source = await (kind === "etcd"
    ? EtcdStore.start(scene, membersOf("source"))
    : RaftStore.start(scene, { name: "old", ...membersOf("source") }));
  const target = await RaftStore.start(scene, { name: "new", ...membersOf("target") });
  const traps = {
    source: await CallTraps.start(scene, source.addresses),
    target: await CallTraps.start(scene, target.addresses),
  };
  for (const step of STEPS.filter(([during]) => during === part)) {
    await fill(source.client, "key/", KEYS);
    await moveWithKill(scene, { source, target, traps }, { step, victim });
    await source.liftFence();
    for (const { client } of [source, target]) {
      await retried("all keys are deleted", () => client.delete("\0", "\0"));
    }
  }
}

async function moveWithKill(
  scene: Scene,
  pair: Pair,
  { step, victim }: { readonly step: Step; readonly victim: Victim },
): Promise<void> {
  const { source, target, traps } = pair;
  const [during, moment, what, side, filter] = step;
  const atSource = writeTo(scene, source, "source");
  const closing = during === "copy" ? traps[side].set(filter, moment) : null;
  const mirror = new RunningMirror(scene, {
    name: `move-${STEPS.indexOf(step)}`,
    from: traps.source.addresses,
    target,
    through: traps.target.addresses,
    args: source instanceof RaftStore ? [`--from-secret=${source.secret}`] : [],
  });
  await (closing?.caught() ?? mirror.catchUp());
  const atTarget = writeTo(scene, target, "target");

  // The cancellation comes at the worst time, when the request to open is already on its way.
  const opening =
    during === "cancellation"
      ? traps.target.set(keyspaces("Open"), "before", { holdsRetries: true })
      : null;
  const asked = during === "copy" ? [] : [mirror.ask()];
  await opening?.caught();
  const trap = closing ?? traps[side].set(filter, moment);
  if (opening !== null) {
    const { attempt } = await target.describe();
    asked.push(mirror.ask("--cancel"));
    await poll(
      "the cancellation is logged",
      async () => (await target.describe()).attempt > attempt,
    );
    opening.release();
  }
  await trap.caught();

  if (victim === "mirror") {
    await mirror.kill();
    mirror.start();
  } else {
    const restart = await pair[victim].killLeader();
    trap.release();
    await restart();
  }
  const outcomes = (await Promise.all(asked)).map(({ outcome }) => outcome);
  if (during === "cancellation") {
    assert.ok(!outcomes.includes("promoted"), "a cancelled promotion has opened the target");
  }
  if (outcomes[0] !== "promoted") {
    // Nobody has to lift a fence by hand.
    await atSource.untilMore();
    await mirror.catchUp();
    assert.equal(atTarget.acknowledged.length, 0);
    await mirror.promote();
  }
  await mirror.until({ reason: "Promoted" });
  const writes = await checkHandover(target.client, { atSource: [atSource], atTarget });
  const copied = await retried("keys are read", () => target.client.list("key/", "key0"));
  assert.equal(copied.length, KEYS);
  await mirror.kill();
  report(`${[`${moment} ${what}`, ...outcomes].join(", ")}: ${pauseText(writes)}`);
}
