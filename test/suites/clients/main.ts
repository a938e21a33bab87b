/**
 * `npm run clients -- [--only NAME] [--tls] [--short]`: client libraries of several languages at
 * three real members, each of which is killed meanwhile, and the manual's examples. Prints a table
 * of their calls. With --tls, the members require TLS; then they require a certificate of each
 * client, too. --short leaves out the manual's examples, each of which installs its own packages.
 *
 * Exit codes: 0 all passed or were skipped, 1 a call failed, 64 wrong option.
 */
import { mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { RaftCluster, USUAL_ELECTIONS } from "../../support/raft-cluster.ts";
import { RaftNodeProcess } from "../../support/raft-node-process.ts";
import { startTlsCluster, type TlsCluster } from "../../support/tls-cluster.ts";
import { runClientProgram } from "./client-program.ts";
import { readExamples, tryExample } from "./examples.ts";
import { CLIENTS, type Command, NotHereError } from "./languages.ts";
import { createUser, endTokens, LOGIN } from "./users.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

const MEMBERS = [1, 2, 3];
/** The name of the manual's examples for `--only`. */
const MANUAL = "manual";
const ETCD_PAGE = "docs/using/clients.md";
/** Its programs use the sample's state machine. */
const OWN_PAGE = "docs/extending/clients.md";
const QUEUE = fileURLToPath(new URL("../../../samples/job-queue/queue.js", import.meta.url));

/** What clients use, and the members require in the last two cases. */
type Form = "plaintext" | "TLS" | "TLS and client certificates";

interface Choice {
  readonly names: readonly string[];
  readonly forms: readonly Form[];
}

/** What to try. A text: what is wrong with the options. */
function readChoice(): Choice | string {
  try {
    const { values } = parseArgs({
      options: {
        only: { type: "string" },
        tls: { type: "boolean", default: false },
        short: { type: "boolean", default: false },
      },
    });
    const names = [...CLIENTS.map(({ name }) => name), ...(values.short ? [] : [MANUAL])];
    const chosen = names.filter((name) => name === (values.only ?? name));
    return chosen.length > 0
      ? {
          names: chosen,
          forms: values.tls ? ["TLS", "TLS and client certificates"] : ["plaintext"],
        }
      : `--only is ${JSON.stringify(values.only)}: it must be one of ${names.join(", ")}`;
  } catch (error) {
    // parseArgs says which option it does not know.
    return error instanceof Error ? error.message : String(error);
  }
}

async function startCluster(
  form: Form,
  folder: string,
  args: readonly string[] = [],
): Promise<TlsCluster> {
  console.log(`  with ${form}`);
  if (form !== "plaintext") {
    const clientCertificates = form === "TLS" ? "None" : "Require";
    return await startTlsCluster({
      folder: join(folder, "certificates"),
      clientCertificates,
      keepsClientPorts: true,
      elections: USUAL_ELECTIONS,
    });
  }
  const cluster = await RaftCluster.bootstrap({
    size: 3,
    elections: USUAL_ELECTIONS,
    keepsClientPorts: true,
    args,
  });
  return { cluster, environment: {} };
}

/**
 * The leader first; each is back before the next one goes. Whoever has logged in must do so again
 * while a member is missing.
 */
async function killMembers(where: TlsCluster): Promise<void> {
  const { cluster } = where;
  const leader = await cluster.leader();
  for (const nodeId of [leader, ...MEMBERS.filter((member) => member !== leader)]) {
    await cluster.kill(nodeId);
    await endTokens(where);
    await cluster.start(nodeId);
    await cluster.leader();
  }
}

interface Counts {
  passed: number;
  failed: number;
  skipped: number;
}

/** Each at a cluster of its own, so that none finds keys of another. */
async function tryClient(
  {
    command,
    form,
    folder,
  }: { readonly command: Command; readonly form: Form; readonly folder: string },
  counts: Counts,
): Promise<void> {
  const where = await startCluster(form, folder);
  const { cluster, environment } = where;
  const stranger = await RaftNodeProcess.spawn({ folder: join(folder, "stranger") });
  try {
    await stranger.listening();
    await createUser(where);
    await runClientProgram({
      command,
      addresses: MEMBERS.map((nodeId) => cluster.node(nodeId).addresses.client),
      strangerAddress: stranger.addresses.client,
      environment: { ...environment, ...LOGIN },
      killMembers: () => killMembers(where),
      report: ({ call, fault }) => say(call, fault, counts),
    });
  } finally {
    stranger.kill();
    await stranger.exited;
    await cluster.close();
  }
}

/** The programs of a page, each with the commands that it prints below them. */
async function tryExamples(
  page: string,
  { cluster, environment }: TlsCluster,
  { folder, counts }: { readonly folder: string; readonly counts: Counts },
): Promise<void> {
  const addresses = MEMBERS.map((nodeId) => cluster.node(nodeId).addresses.client);
  try {
    for (const example of readExamples(page)) {
      await orSkip(counts, async () => {
        say(example.file, await tryExample(example, { folder, addresses, environment }), counts);
      });
    }
  } finally {
    await cluster.close();
  }
}

function say(call: string, fault: string | null, counts: Counts): void {
  counts[fault === null ? "passed" : "failed"] += 1;
  console.log(fault === null ? `  passed  ${call}` : `  FAILED  ${call}: ${fault}`);
}

async function orSkip(counts: Counts, work: () => Promise<void>): Promise<void> {
  try {
    await work();
  } catch (error) {
    if (!(error instanceof NotHereError)) {
      throw error;
    }
    counts.skipped += 1;
    console.log(`  SKIPPED: ${error.message}`);
  }
}

async function main({ names, forms }: Choice): Promise<number> {
  const counts: Counts = { passed: 0, failed: 0, skipped: 0 };
  const folder = await createTempFolder("raft-clients-");
  try {
    for (const client of CLIENTS.filter(({ name }) => names.includes(name))) {
      const own = join(folder, client.language);
      await mkdir(own, { recursive: true });
      console.log(`\n${client.name}: ${client.library}`);
      await orSkip(counts, async () => {
        const command = await client.build(own);
        for (const form of forms) {
          await tryClient({ command, form, folder: own }, counts);
        }
      });
    }
    if (names.includes(MANUAL)) {
      console.log("\nmanual: the examples in Go, Python and Node.js");
      for (const form of forms) {
        const own = { folder: join(folder, MANUAL, form), counts };
        await tryExamples(ETCD_PAGE, await startCluster(form, own.folder), own);
      }
      if (forms.includes("plaintext")) {
        const own = { folder: join(folder, MANUAL, "own"), counts };
        const queue = await startCluster("plaintext", own.folder, [`--state-machine=${QUEUE}`]);
        await tryExamples(OWN_PAGE, queue, own);
      }
    }
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
  console.log(`\n${counts.passed} passed, ${counts.failed} failed, ${counts.skipped} skipped`);
  return counts.failed === 0 ? 0 : 1;
}

const choice = readChoice();
if (typeof choice === "string") {
  console.error(`clients: ${choice}`);
  process.exitCode = 64;
} else {
  process.exitCode = await main(choice);
}
