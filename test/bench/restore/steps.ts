import { execFile, execFileSync } from "node:child_process";
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { generateIdentity } from "age-encryption";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { runRaftctl } from "../../support/raftctl-child.ts";
import { QUOTA_BYTES } from "../cluster/etcd.ts";
import { fill, openSession } from "../cluster/join.ts";
import { settle, waitForPut } from "../cluster/subject.ts";
import { type Contents, readContents, verifyContents } from "./contents.ts";

const STEP_MINUTES_MAX = 30;
const STEP_MS_MAX = STEP_MINUTES_MAX * 60_000;
const MEMBERS = 3;
const [ORIGINAL, RESTORED] = ["original", "restored"];
const BACKUP = "backup.snapshot";

export interface Run {
  /** This folder holds the local clusters and the snapshots. */
  readonly folder: string;
  readonly etcd: string;
  readonly etcdutl: string;
  /** Tells the user which step begins. */
  readonly progress: (step: string) => void;
}

export interface SaveSeconds {
  readonly plain: number;
  readonly encrypted: number;
}

/** Each time counts from the start of `snapshot restore`. */
export interface RestoreSeconds {
  readonly volumeWritten: number;
  readonly firstMemberServes: number;
  readonly threeMembersVote: number;
}

/** Each time is that of one step, and the outage is their sum. */
export interface WayBackSeconds {
  readonly save: number;
  readonly export: number;
  readonly etcdutlRestore: number;
  readonly etcdServes: number;
  readonly outage: number;
}

/** These are the fields of a local cluster's `state.json` that show how far its start is. */
interface LocalState {
  readonly ports: Readonly<Record<string, { readonly client: number }>>;
  readonly resource: { readonly status?: { readonly quorum?: { readonly voters: number } } };
}

/** Fills a cluster of one member, saves its backup, and deletes the cluster. */
export async function makeBackup(
  run: Run,
  megabytes: number,
): Promise<{ readonly contents: Contents; readonly save: SaveSeconds }> {
  run.progress(`writing ${megabytes} MB to a new cluster`);
  const [endpoint = ""] = await startCluster(run, ORIGINAL, 1);
  const session = openSession(endpoint);
  const keys = await fill(session, megabytes).finally(() => session.close());
  run.progress("reading the objects, to compare them later");
  const contents = await readContents(endpoint);
  if (contents.keys !== keys) {
    throw new Error(`${keys} objects were written, but the cluster has ${contents.keys}`);
  }
  const [key, encryptedFile] = [join(run.folder, "key"), join(run.folder, "encrypted.snapshot")];
  await writeFile(key, await generateIdentity(), { mode: 0o600 });
  const save = (...args: readonly string[]): Promise<string> =>
    runRaftctl(["snapshot", "save", ...args, `--cluster=${ORIGINAL}`], run);
  const encrypted = await timed(run, "raftctl snapshot save --encryption-key", () =>
    save(encryptedFile, `--encryption-key=${key}`),
  );
  await rm(encryptedFile);
  const plain = await timed(run, "raftctl snapshot save", () => save(join(run.folder, BACKUP)));
  await deleteCluster(run, ORIGINAL);
  return { contents, save: { plain, encrypted } };
}

/** Restores the backup as a local cluster, whose members are added by the operator's own logic. */
export async function restoreBackup(run: Run, contents: Contents): Promise<RestoreSeconds> {
  const backup = join(run.folder, BACKUP);
  const elapsed = begin(run, "raftctl snapshot restore");
  await runRaftctl(["snapshot", "restore", backup, RESTORED], run);
  const volumeWritten = elapsed();
  run.progress("raftctl local up");
  const [endpoints, firstMemberServes, threeMembersVote] = await Promise.all([
    startCluster(run, RESTORED, MEMBERS),
    waitForFirstMember(run).then(elapsed),
    waitForVoters(run).then(elapsed),
  ]);
  await rm(backup);
  for (const [index, endpoint] of endpoints.entries()) {
    run.progress(`verifying member ${index + 1} of ${MEMBERS}`);
    await verifyContents(endpoint, contents);
  }
  return { volumeWritten, firstMemberServes, threeMembersVote };
}

/**
 * Migrates the restored cluster, which has no writers any more, to etcd. One etcd member stands for
 * all, because each of them restores the same file on its own machine.
 */
export async function goBackToEtcd(run: Run, contents: Contents): Promise<WayBackSeconds> {
  const [ours, theirs] = [join(run.folder, "last.snapshot"), join(run.folder, "etcd.snapshot")];
  const save = await timed(run, "raftctl snapshot save", () =>
    runRaftctl(["snapshot", "save", ours, `--cluster=${RESTORED}`], run),
  );
  // Users keep the cluster until etcd works. Here its disk space is needed for the next steps.
  await deleteCluster(run, RESTORED);
  const exported = await timed(run, "raftctl snapshot export", () =>
    runRaftctl(["snapshot", "export", ours, theirs], run),
  );
  await rm(ours);
  const etcd = await EtcdProcess.create({ program: run.etcd, name: "back" });
  try {
    const args = ["snapshot", "restore", theirs, ...etcd.identityAmong([etcd])];
    const etcdutlRestore = await timed(run, "etcdutl snapshot restore", () =>
      promisify(execFile)(run.etcdutl, args, { timeout: STEP_MS_MAX }),
    );
    const etcdServes = await timed(run, "starting etcd", () => {
      etcd.launch([etcd], `--quota-backend-bytes=${QUOTA_BYTES}`);
      return waitForPut(etcd.endpoint, undefined, STEP_MS_MAX);
    });
    run.progress("verifying etcd");
    await verifyContents(etcd.endpoint, contents);
    const outage = save + exported + etcdutlRestore + etcdServes;
    return { save, export: exported, etcdutlRestore, etcdServes, outage };
  } finally {
    await etcd.stop();
  }
}

/** Announces a step, and returns a function that gives the seconds since its start. */
function begin(run: Run, step: string): () => number {
  // Otherwise the step's syncs would wait for what earlier steps have written.
  execFileSync("sync", ["--file-system", run.folder]);
  run.progress(step);
  const startMs = performance.now();
  return () => (performance.now() - startMs) / 1000;
}

async function timed(run: Run, step: string, work: () => Promise<unknown>): Promise<number> {
  const elapsed = begin(run, step);
  await work();
  return elapsed();
}

/** Returns the client endpoints once all members are ready. */
async function startCluster(run: Run, name: string, replicas: number): Promise<readonly string[]> {
  const file = join(run.folder, `${name}.json`);
  const manifest = {
    apiVersion: "raft.crabmq.io/v1alpha1",
    kind: "RaftCluster",
    metadata: { name },
    spec: { replicas, storage: { size: "64Gi" } },
  };
  await writeFile(file, JSON.stringify(manifest));
  const options = [`--file=${file}`, "--detach", `--timeout=${STEP_MINUTES_MAX}m`, "--json"];
  const printed = await runRaftctl(["local", "up", ...options], run);
  const { endpoints } = JSON.parse(printed) as { readonly endpoints: readonly string[] };
  if (endpoints.length !== replicas) {
    throw new Error(`${name} has ${endpoints.length} endpoints instead of ${replicas}`);
  }
  return endpoints;
}

async function deleteCluster(run: Run, name: string): Promise<void> {
  await runRaftctl(["local", "delete", name, "--data", "--yes"], run);
}

/** Waits until the first member of the restored cluster acknowledges a put. */
async function waitForFirstMember(run: Run): Promise<void> {
  const readPort = async (): Promise<number | null> =>
    (await readState(run)).ports["0"]?.client ?? null;
  const port = await settle("the first member's port", readPort, STEP_MS_MAX);
  await waitForPut(`127.0.0.1:${port}`, undefined, STEP_MS_MAX);
  run.progress("the first member serves, and the others join");
}

async function waitForVoters(run: Run): Promise<void> {
  const allVote = async (): Promise<true | null> =>
    (await readState(run)).resource.status?.quorum?.voters === MEMBERS || null;
  await settle(`${MEMBERS} voters`, allVote, STEP_MS_MAX);
}

/** Polling with `raftctl local get` would take CPU time from the members that are measured. */
async function readState({ folder }: Run): Promise<LocalState> {
  const file = join(folder, "local-clusters", "default", RESTORED, "state.json");
  return JSON.parse(await readFile(file, "utf8")) as LocalState;
}
