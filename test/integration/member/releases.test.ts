import { createHash } from "node:crypto";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { expect, it, onTestFinished } from "vitest";
import {
  defineStateMachine,
  type Member,
  startMember,
  type StateMachineDefinition,
} from "../../../src/index.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress } from "../../support/free-port.ts";
import { readBlocks } from "../../support/manual.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { TUTORIAL } from "../../support/tutorial.ts";
import { PATIENT_CALL } from "./patient-calls.ts";

type Groups = StateMachineDefinition<{ heartbeat: (name: string) => void }>;

const PLACES = [0, 1, 2];
const PACKAGES = {
  "raftcluster/define": "../../../src/define/index.ts",
  zod: "../../../node_modules/zod/index.js",
};

/** Loads the three versions from the files that the tutorial shows. */
async function loadReleases(folder: string): Promise<readonly [Groups, Groups, Groups]> {
  for (const { file, text } of readBlocks(TUTORIAL)) {
    const source = Object.entries(PACKAGES).reduce(
      (code, [name, path]) =>
        code.replace(`"${name}"`, JSON.stringify(fileURLToPath(new URL(path, import.meta.url)))),
      text,
    );
    if (file?.endsWith(".ts") === true) {
      await writeFile(join(folder, file), source);
    }
  }
  const load = async (file: string): Promise<Groups> => (await import(join(folder, file))).default;
  return [await load("groups.ts"), await load("groups-2.ts"), await load("groups-3.ts")];
}

async function snapshotOf({ stateMachine }: Member): Promise<string> {
  const { signal } = new AbortController();
  const hash = createHash("sha256");
  for await (const chunk of stateMachine.createSnapshot({ chunkBytesMax: 65_536, signal })) {
    hash.update(chunk);
  }
  return hash.digest("hex");
}

async function startCluster() {
  const folder = await createTestFolder("releases-");
  const releases = await loadReleases(folder);
  const peers = [await freeAddress(), await freeAddress(), await freeAddress()];
  const start = (at: number, stateMachine: Groups, maxRulesVersion?: number): Promise<Member> =>
    startMember({
      folder: join(folder, String(at)),
      address: peers[at] ?? "",
      peers,
      stateMachine,
      maxRulesVersion,
      nodeOptions: { "tick-ms": "20", "shutdown-grace-ms": "200" },
    });
  const members = await Promise.all(PLACES.map((at) => start(at, releases[0])));
  onTestFinished(async () => {
    await Promise.all(members.map((member) => member.close()));
  });
  let count = 0;

  /** Version 2 refuses this name, so a member that applied it with other code would differ. */
  const isAccepted = (at: number): Promise<boolean> =>
    members[at]!.client<Groups>()
      .heartbeat(`worker-${(count += 1)}`, PATIENT_CALL)
      .then(
        () => true,
        (error: Error) => (/only letters/.test(error.message) ? false : Promise.reject(error)),
      );

  /** A snapshot has the checksum of all writes, including those of rows that have timed out. */
  const expectAgreement = (): Promise<void> =>
    eventually(async () => {
      expect(new Set(await Promise.all(members.map(snapshotOf))).size).toBe(1);
    });

  /** Restarts a member while another one takes writes, and returns whether those were accepted. */
  const restart = async (at: number, ...build: [Groups, number?]): Promise<readonly boolean[]> => {
    const outcomes = new Set<boolean>();
    const restarting = members[at]!.close().then(async () => {
      members[at] = await start(at, ...build);
      await isAccepted(at);
    });
    const state = { isDone: false };
    const write = async (): Promise<void> => {
      while (!state.isDone) {
        outcomes.add(await isAccepted((at + 1) % PLACES.length));
      }
    };
    await Promise.all([restarting.finally(() => (state.isDone = true)), write(), write()]);
    await expectAgreement();
    return [...outcomes];
  };
  return { releases, members, start, restart, isAccepted, expectAgreement };
}

it("releases the tutorial's second version and rolls it back, under writes", async () => {
  const { releases, members, start, restart, isAccepted, expectAgreement } = await startCluster();
  const [first, second, third] = releases;

  expect([await restart(0, second), await restart(1, second)]).toEqual([[true], [true]]);
  await restart(2, second);
  await eventually(async () => expect(await isAccepted(0)).toBe(false));
  await expectAgreement();

  await members[0]?.close();
  await expect(start(0, first)).rejects.toThrow(/uses version 2 .* knows up to 1/);
  await expect(start(0, defineStateMachine({ ...first, version: 3 }))).rejects.toThrow(
    'add the definition of version 2 as "previous", or set "oldestVersion" to 2',
  );

  expect([await restart(0, third), await restart(1, third)]).toEqual([[false], [false]]);
  await restart(2, third);
  await eventually(async () => expect(await isAccepted(0)).toBe(true));
  await expectAgreement();
});

it("lets the old build return while one member has maxRulesVersion", async () => {
  const { releases, restart, isAccepted } = await startCluster();
  const [first, second] = releases;

  const outcomes = [
    await restart(0, second, 1),
    await restart(1, second),
    await restart(2, second),
    await restart(1, second),
    await restart(2, first),
    await restart(2, second),
  ];
  expect(new Set(outcomes.flat())).toEqual(new Set([true]));

  await restart(0, second);
  await eventually(async () => expect(await isAccepted(0)).toBe(false));
});
