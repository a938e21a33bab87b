import assert from "node:assert/strict";
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { promisify } from "node:util";
import { whyNoGoModule } from "../../../support/go-module.ts";
import { checkLinearizable, type Operation } from "../../../support/linearizability.ts";
import { poll } from "../../../support/poll.ts";
import {
  REGISTER_MODEL,
  type RegisterInput,
  type RegisterOutput,
} from "../../../support/register-model.ts";
import { RaftStore } from "../raft-store.ts";
import { revisionOf, watchFrom } from "../records.ts";
import { RunningMirror } from "../running-mirror.ts";
import { report, type Scene, Skipped } from "../scene.ts";
import { pauseText } from "../writers.ts";

/** The client suite's module pins the version of etcd's Go client. */
const MODULE = join(import.meta.dirname, "../../clients/go");

interface Call extends Operation<RegisterInput, RegisterOutput> {
  readonly attempts: number;
  readonly atMs: number;
}

/** Switches etcd's Go client, which lists both addresses, to a standby cluster and back. */
export async function switchover(scene: Scene): Promise<void> {
  const program = await buildClient(scene);
  const east = await RaftStore.start(scene, { name: "east", size: 3, tickMs: 100 });
  const west = await RaftStore.start(scene, { name: "west", size: 3, tickMs: 100 });
  const mirrorOf = (name: string, { addresses, secret }: RaftStore, target: RaftStore) =>
    new RunningMirror(scene, { name, from: addresses, target, args: [`--from-secret=${secret}`] });
  const there = mirrorOf("there", east, west);
  await there.catchUp();
  const firstRevision = (await revisionOf(east.client)) + 1;

  const child = spawn(program, [east.addresses[1]!, west.addresses[1]!], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  scene.defer(() => child.kill("SIGKILL"));
  const closed = once(child, "close");
  const calls: Call[] = [];
  const watched: string[] = [];
  createInterface({ input: child.stdout }).on("line", (text) => {
    const line = JSON.parse(text) as Call | { readonly watched: string };
    if ("watched" in line) {
      watched.push(line.watched);
    } else {
      calls.push(line);
    }
  });
  const untilMore = async (): Promise<void> => {
    const wanted = watched.length + 100;
    await poll("the Go client writes and watches", () => {
      assert.equal(child.exitCode, null, "a call of the Go client has failed");
      return watched.length >= wanted;
    });
  };

  await untilMore();
  await there.promote();
  await untilMore();
  // The first mirror keeps running, and must not fence the cluster to which the clients return.
  const back = mirrorOf("back", west, east);
  await back.catchUp();
  await back.promote();
  await untilMore();
  await there.until({ reason: "Promoted" });
  child.stdin.end();
  await poll("the Go client has watched its last write", () => child.exitCode !== null);
  assert.deepEqual(await closed, [0, null]);

  assert.deepEqual(checkLinearizable(calls, REGISTER_MODEL), { kind: "linearizable" });
  const written = calls.flatMap(({ input, output }) =>
    input.kind === "put" ||
    (input.kind === "compareAndSwap" && output?.kind === "swapped" && output.succeeded)
      ? [input.value]
      : [],
  );
  assert.deepEqual(watched.slice(1, -1).toSorted(), written.toSorted());
  const history = await watchFrom(east.client, firstRevision);
  assert.ok(!history.canceled, "the way back has copied everything again, and lost the history");
  report(pauseText(calls.filter(({ input }) => input.kind !== "get")));
  const attempts = Math.max(...calls.map((call) => call.attempts));
  report(`no call failed; one needed ${attempts} attempts, and the client's default limit is 100`);
}

async function buildClient(scene: Scene): Promise<string> {
  const reason = whyNoGoModule(MODULE);
  if (reason !== null) {
    throw new Skipped(reason);
  }
  const program = join(scene.folder, "client");
  const source = join(import.meta.dirname, "../go/main.go");
  await promisify(execFile)("go", ["build", "-o", program, source], { cwd: MODULE });
  return program;
}
