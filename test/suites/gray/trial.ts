import { spawn } from "node:child_process";
import { writeFile } from "node:fs/promises";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { fetchPage } from "../../support/fetch-page.ts";
import { poll } from "../../support/poll.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { UserClient } from "../../support/user-client.ts";
import { mountSmallDisk } from "../chaos/small-disk.ts";
import { retried, Scene } from "../mirror/scene.ts";
import { GROUP_IDS, type Member, type Product, startCluster } from "./clusters.ts";
import { type FaultName, FAULTS, markConnections, prepareNetwork } from "./faults.ts";
import { followMainThread } from "./main-thread.ts";
import { type Observations, type Outcome, summarize } from "./outcome.ts";

export interface Trial {
  readonly product: Product;
  readonly fault: FaultName;
  readonly role: "leader" | "follower";
}

export interface TrialFiles {
  /** The built program of go/main.go. */
  readonly client: string;
  /** The file that receives the members' logs. */
  readonly log: string;
}

/** The fault outlasts a lease that an election has given its full TTL again. */
const FAULT_MS = 25_000;
const RETURN_MS_MAX = 60_000;
/** The clients go on for a while after the member's return, which could also disturb them. */
const AFTERMATH_MS = 3000;
const VOLUMES_MIB = 8192;
const PROBE_EVERY_MS = 200;
const PROBE_TIMEOUT_MS = 2000;
const SAMPLE_EVERY_MS = 1000;

/** Starts a cluster and its clients, and gives one member the fault for a while. */
export async function runTrial(trial: Trial, files: TrialFiles): Promise<Outcome> {
  prepareNetwork();
  markConnections(GROUP_IDS);
  await keepFilesInMemory();
  await using scene = await Scene.create(false);
  const members = await startCluster(trial.product, scene);
  const notes: string[] = [];
  const note = (text: string): void => void notes.push(`${new Date().toISOString()} ${text}`);
  scene.defer(() =>
    writeFile(files.log, [...notes, ...members.map(({ log }) => log())].join("\n")),
  );
  for (const { pid } of members) {
    const describe = followMainThread(pid);
    const timer = setInterval(() => note(`process ${pid} ${describe()}`), SAMPLE_EVERY_MS);
    scene.defer(() => clearInterval(timer));
  }

  const finishClients = await startClients(files.client, members);
  const leader = await findLeader(members);
  const faulty = members.find((member) => (member === leader) === (trial.role === "leader"))!;
  await poll("the member is ready", () => isReady(faulty));

  const disturbance = await FAULTS[trial.fault].inject(faulty);
  note(`the fault began at ${faulty.clientAddress}`);
  const [unreadyAfterMs] = await Promise.all([
    timeUntil(async () => !(await isReady(faulty)), FAULT_MS),
    sleep(FAULT_MS),
  ]);
  const hasLeaderChanged = await hasLostLeadership(leader, members, faulty);
  await disturbance.release();
  note("the fault ended");
  const readyAfterMs = await timeUntil(() => isReady(faulty), RETURN_MS_MAX);
  await sleep(AFTERMATH_MS);
  return { ...summarize(await finishClients()), unreadyAfterMs, readyAfterMs, hasLeaderChanged };
}

/** On a busy machine, the real disk would give the healthy members slow disks too. */
async function keepFilesInMemory(): Promise<void> {
  const folder = await createTempFolder("volumes-");
  const disk = await mountSmallDisk(folder, VOLUMES_MIB);
  if (disk.kind === "notPossible") {
    throw new Error(`the members' volumes cannot be mounted: ${disk.reason}`);
  }
  // The mount ends with the trial's namespace.
  process.env["TMPDIR"] = folder;
}

/** Resolves once all clients are at work, with the function that ends them. */
async function startClients(
  program: string,
  members: readonly Member[],
): Promise<() => Promise<Observations>> {
  const addresses = members.map(({ clientAddress }) => clientAddress);
  const child = spawn(program, addresses, { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) {
      throw new Error("the Go clients have failed");
    }
    return line.value;
  };
  await nextLine();
  return async () => {
    child.stdin.end();
    return JSON.parse(await nextLine()) as Observations;
  };
}

async function leads({ clientAddress }: Member): Promise<boolean> {
  const client = new UserClient(clientAddress, {});
  try {
    const { header, leader } = await retried("a member responds", () => client.status());
    return String(header?.memberId) === String(leader);
  } finally {
    client.close();
  }
}

async function findLeader(members: readonly Member[]): Promise<Member> {
  return await poll("a member leads", async () => {
    const answers = await Promise.all(members.map(leads));
    return members[answers.indexOf(true)] ?? null;
  });
}

/** The faulty member is not asked, because it may not respond or may wrongly believe it leads. */
async function hasLostLeadership(
  leader: Member,
  members: readonly Member[],
  faulty: Member,
): Promise<boolean> {
  const others = members.filter((member) => member !== leader && member !== faulty);
  return (await Promise.all(others.map(leads))).includes(true);
}

/** As in Kubernetes, a probe that gets no response in time has failed. */
async function isReady({ readinessUrl }: Member): Promise<boolean> {
  try {
    const response = await fetchPage(readinessUrl, AbortSignal.timeout(PROBE_TIMEOUT_MS));
    await response.arrayBuffer();
    return response.ok;
  } catch (error) {
    if (error instanceof DOMException && error.name === "TimeoutError") {
      return false;
    }
    throw error;
  }
}

/** Returns how long it took until the condition held, or null if it did not hold in time. */
async function timeUntil(condition: () => Promise<boolean>, msMax: number): Promise<number | null> {
  const startMs = performance.now();
  const probe = async (): Promise<{ readonly ms: number | null } | null> => {
    if (performance.now() - startMs >= msMax) {
      return { ms: null };
    }
    return (await condition()) ? { ms: performance.now() - startMs } : null;
  };
  return (await poll("a probe has its result", probe, { everyMs: PROBE_EVERY_MS })).ms;
}
