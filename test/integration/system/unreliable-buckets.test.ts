/**
 * Runs backups, retention and restores while gateways spoil the responses of a bucket and of its
 * token server. `BUCKET_SEEDS=7,8` runs these seeds.
 */
import { mkdtemp, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { generateIdentity } from "age-encryption";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { joinPieces, keysIn } from "../../../src/backup/backup-destination.ts";
import {
  locationText,
  openBucket,
  type ProviderName,
} from "../../../src/backup/bucket-providers.ts";
import { BucketDestination } from "../../../src/backup/buckets/bucket-destination.ts";
import { isEncrypted } from "../../../src/backup/encryption/age-format.ts";
import { parseSnapshotName } from "../../../src/backup/snapshot-names.ts";
import { EXIT_CODE } from "../../../src/cli/exit-codes.ts";
import { KV } from "../../../src/gen/methods.ts";
import { Backoff } from "../../../src/utils/backoff.ts";
import { trustScriptedServers } from "../../support/azure-servers.ts";
import { hasAzurite } from "../../support/azurite.ts";
import { namedSeeds } from "../../support/differential-seeds.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { hasGcsEmulator } from "../../support/gcs-server.ts";
import { note } from "../../support/note.ts";
import { describeInPrivateSystem } from "../../support/private-system.ts";
import { Random } from "../../support/random.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { startNode } from "../../support/test-members.ts";
import { sized } from "../../support/test-size.ts";
import { startUnreliableBucket } from "../../support/unreliable-buckets.ts";
import { Weather } from "../../support/unreliable-gateway.ts";
import { runRaftctlWith } from "../../unit/cli/raftctl/in-fake-kubernetes.ts";
import { TestClient } from "../server/grpc-client.ts";

const SEEDS = namedSeeds(process.env["BUCKET_SEEDS"]) ?? sized({ short: [1], full: [1, 2, 3] });
const ROUNDS = sized({ short: 5, full: 20 });
const KEEP = 2;
const FAULT_PERCENT = 12;

type Result = readonly [code: number, text: string];

interface Scene {
  readonly weather: Weather;
  readonly bucket: BucketDestination;
  /** Writes a key, and returns its revision. */
  readonly put: () => Promise<number>;
  /** Runs a command that needs the member. An argument such as `@f/` names a folder. */
  readonly withMember: (args: readonly string[], signal?: AbortSignal) => Promise<Result>;
  readonly restore: (folder: string, ...args: readonly string[]) => Promise<Result>;
  readonly keyOption: string;
}

async function startScene(provider: ProviderName, seed: number): Promise<Scene> {
  const weather = new Weather(new Random(seed).fork(provider));
  const [place, node, root] = await Promise.all([
    startUnreliableBucket(provider, weather),
    startNode(),
    createTestFolder("unreliable-"),
  ]);
  await node.lead();
  const client = new TestClient(node.addresses.client);
  onTestFinished(() => client.close());
  const bucket = await openBucket(provider, {
    ...place,
    credentialsFolder: null,
    tokenHosts: ["127.0.0.1"],
  });
  onTestFinished(() => bucket[Symbol.dispose]());
  await writeFile(join(root, "key"), await generateIdentity());
  const keyOption = `--encryption-key=${join(root, "key")}`;
  const run = (args: readonly string[], signal?: AbortSignal): Promise<Result> =>
    runRaftctlWith({ environment: place.environment, ...(signal && { signal }) }, [
      ...args.map((arg) => arg.replace(/^@/, locationText({ provider, ...place }, ""))),
      `--${provider}-endpoint=${place.endpoint}`,
      "--token-hosts=127.0.0.1",
    ]);
  return {
    weather,
    bucket,
    keyOption,
    async put() {
      const { header } = await client.unary(KV.Put, { key: Buffer.from("k"), value: Buffer.of(1) });
      return Number(header?.revision);
    },
    withMember: (args, signal) => run([...args, `--endpoint=${node.addresses.client}`], signal),
    async restore(folder, ...args) {
      const volume = `--data-dir=${await mkdtemp(join(root, "volume-"))}`;
      return await run([
        "snapshot",
        "restore",
        folder,
        volume,
        "--keep-revision",
        keyOption,
        ...args,
      ]);
    },
  };
}

async function inBadWeather<T>({ weather }: Scene, work: () => Promise<T>): Promise<T> {
  weather.percent = FAULT_PERCENT;
  try {
    return await work();
  } finally {
    weather.percent = 0;
  }
}

/** Returns the revisions of the snapshots in a folder, after checking that all is encrypted. */
async function snapshotsIn({ bucket }: Scene, folder: string): Promise<readonly number[]> {
  const keys = await keysIn(bucket, folder);
  for (const key of keys) {
    expect(isEncrypted(await joinPieces(bucket.read(key))), key).toBe(true);
  }
  return keys.flatMap((key) => parseSnapshotName(key.slice(folder.length))?.revision ?? []);
}

/** A restore gives exactly the wanted state, or fails in a way that allows another attempt. */
function expectRestored([code, text]: Result, revision: number | undefined): void {
  if (code !== EXIT_CODE.unavailable) {
    expect([code, text]).toEqual([0, expect.stringContaining(`holds revision ${revision}:`)]);
  }
}

async function playSnapshots(scene: Scene): Promise<void> {
  const { withMember, restore, keyOption } = scene;
  const save = ["snapshot", "save", "@f/", `--keep=${KEEP}`];
  const codes: number[] = [];
  await scene.put();
  expect(await withMember([...save, keyOption])).toEqual([0, expect.anything()]);
  for (let round = 0; round < ROUNDS; round += 1) {
    const before = await snapshotsIn(scene, "f/");
    const revision = await scene.put();
    const [saved, plain] = await inBadWeather(scene, async () => [
      await withMember([...save, keyOption]),
      await withMember(save),
    ]);
    const after = await snapshotsIn(scene, "f/");

    expect([EXIT_CODE.ok, EXIT_CODE.unavailable], saved?.[1]).toContain(saved?.[0]);
    if (plain?.[0] !== EXIT_CODE.unavailable) {
      expect(plain).toEqual([78, expect.stringContaining("no plaintext is added")]);
    }
    const isStored = saved?.[0] === EXIT_CODE.ok || after.includes(revision);
    expect(after.slice(-KEEP)).toEqual([...before, ...(isStored ? [revision] : [])].slice(-KEEP));

    const restored = await inBadWeather(scene, () => restore("@f/"));
    expectRestored(restored, after.at(-1));
    codes.push(saved?.[0] ?? -1, restored[0]);
  }
  note(`exit codes of saves and restores: ${codes.join(" ")}`);
  expect(codes).toContain(EXIT_CODE.ok);
}

async function playArchive(scene: Scene): Promise<void> {
  const { withMember, restore, keyOption, weather } = scene;
  const stop = new AbortController();
  onTestFinished(() => stop.abort());
  const revisions: number[] = [];
  await inBadWeather(scene, async () => {
    const archiving = withMember(["archive", "@a/", keyOption], stop.signal);
    // Each wait ends with an upload, so that the archive has several change files.
    while (revisions.length < 4) {
      const revision = await scene.put();
      revisions.push(revision);
      const uploaded = eventually(async () => {
        expect((await restore("@a/"))[1]).toContain(`holds revision ${revision}:`);
        return "uploaded";
      });
      expect(await Promise.race([archiving, uploaded])).toBe("uploaded");
    }
    stop.abort();
    await archiving;
  });
  await snapshotsIn(scene, "a/");
  for (let round = 0; round < ROUNDS; round += 1) {
    const wanted = weather.random.pick([null, ...revisions]);
    const target = wanted === null ? [] : [`--to-revision=${wanted}`];
    const restored = await inBadWeather(scene, () => restore("@a/", ...target));
    expectRestored(restored, wanted ?? revisions.at(-1));
  }
}

trustScriptedServers();

describeInPrivateSystem("buckets behind unreliable gateways", import.meta.url, () => {
  beforeEach(() => {
    // A request gets three quick attempts, so that a run of three faults is a whole outage.
    const open = BucketDestination.open.bind(BucketDestination);
    vi.spyOn(BucketDestination, "open").mockImplementation((provider, options) =>
      open(provider, { ...options, patienceMs: 0 }),
    );
    const { nextMs } = Object.getOwnPropertyDescriptors(Backoff.prototype);
    vi.spyOn(Backoff.prototype, "nextMs").mockImplementation(function (this: Backoff) {
      return Math.min(nextMs.value?.call(this) ?? 0, 10);
    });
  });
  afterEach(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
  });

  for (const [provider, isPossible] of [
    ["s3", true],
    ["azure", hasAzurite()],
    ["gcs", hasGcsEmulator()],
  ] as const) {
    describe.skipIf(!isPossible)(provider, () => {
      it.each(SEEDS)("keep and restore the right snapshots, with seed %i", async (seed) => {
        const scene = await startScene(provider, seed);

        await playSnapshots(scene);

        expect(scene.weather.seen.size).toBeGreaterThan(4);
      });

      fullOnly?.it.each(SEEDS)("restore an archive exactly, with seed %i", async (seed) => {
        await playArchive(await startScene(provider, seed));
      });
    });
  }
});
