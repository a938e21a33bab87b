import { isDeepStrictEqual } from "node:util";
import type { RaftCluster } from "../../../src/operator/crd/api-types.ts";
import { missingLines, readCommands } from "../../support/manual.ts";
import { backUpToVolume } from "./backups.ts";
import { expectValue, put, waitReady } from "./clients.ts";
import { conditionOf, waitFor } from "./kubernetes.ts";
import { PAGES } from "./manual-pages.ts";
import { GREETING, type Reader } from "./manual-reader.ts";
import { forThisCluster } from "./manual-shell.ts";
import { check } from "./scenario.ts";

const BACKUP = "last-night";
const NOTICED_MAX_MS = 300_000;

/** Causes a loss, calls `follow` for the commands of its section, and checks what the page says. */
type Loss = (reader: Reader, follow: () => Promise<void>) => Promise<void>;

/**
 * The losses by the headings of their sections, in the order in which they happen. The member
 * `demo-1` is replaced before the recovery and the restore, which may give the pods other names.
 */
const LOSSES: Readonly<Record<string, Loss>> = {
  "What did you lose?": (_reader, follow) => follow(),
  "Replace a member": async (reader, follow) => {
    const idOf = ({ status }: RaftCluster): string | undefined =>
      status?.members?.find(({ ordinal }) => ordinal === 1)?.nodeID;
    const before = idOf(await waitReady(reader.context, reader.demo));
    await follow();
    await until(reader, "another member", (found) => (idOf(found) ?? before) !== before);
  },
  "Recover from a lost quorum": async (reader, follow) => {
    const before = await whatClientsNeed(reader);
    await destroyVolumes(reader, [0, 2]);
    await follow();
    await checkEarlierFolder(reader);
    check((await whatClientsNeed(reader)) === before, "the address or the CA has changed");
  },
  "Restore in place": async (reader, follow) => {
    const before = await whatClientsNeed(reader);
    await put(reader.context, reader.demo, { ...GREETING, value: "not in the backup" });
    await destroyVolumes(reader, [0, 1, 2]);
    await follow();
    await checkEarlierFolder(reader);
    // The next loss creates the cluster again, which looks at every volume that is left.
    const { status } = await waitReady(reader.context, reader.demo, NOTICED_MAX_MS);
    const old = status?.abandoned?.volumes.map(({ name }) => name) ?? [];
    await reader.run(`kubectl delete pvc ${old.join(" ")}`);
    check((await whatClientsNeed(reader)) === before, "the address or the CA has changed");
  },
  "Undo an accidental `kubectl delete`": async (reader, follow) => {
    const readCa = (): Promise<string> =>
      reader.run(String.raw`kubectl get secret/demo-tls --output=jsonpath='{.data.ca\.crt}'`);
    const before = await readCa();
    await reader.run(`cp '${reader.context.root}/manifests/samples/raftcluster.yaml' demo.yaml`);
    await reader.run("kubectl delete raft demo");
    await follow();
    check((await readCa()) === before, "the CA has changed");
  },
  "Restore beside the original": async (reader, follow) => {
    await put(reader.context, reader.demo, { ...GREETING, value: "a mistake" });
    await follow();
  },
};

/** One loss after another. After each, the cluster is whole and has the value of the backup. */
export async function followLosses(reader: Reader): Promise<void> {
  const { context, demo, run } = reader;
  const blocks = PAGES.losses.flatMap((page) => readCommands(page, "kubernetes"));
  const headings = [...new Set(blocks.map(({ heading }) => heading))];
  check(
    isDeepStrictEqual(headings.toSorted(), Object.keys(LOSSES).toSorted()),
    `the pages have commands in other sections: ${headings.join(", ")}`,
  );
  await context.step("a backup", () => backUpToVolume(context, demo, BACKUP));
  for (const [heading, loss] of Object.entries(LOSSES)) {
    await context.step(heading, async () => {
      await loss(reader, async () => {
        for (const { text, output } of blocks.filter((block) => block.heading === heading)) {
          const script = forThisCluster(context, text, demo.namespace)
            .replaceAll(/\bBACKUP\b/g, BACKUP)
            // No terminal answers its question.
            .replace(/ (--from|member replace) \S+| kv restore .*/, "$& --yes");
          const printed = await run(script);
          check(missingLines(output ?? "", printed).length === 0, `it printed ${printed}`);
        }
      });
      await waitReady(context, demo, NOTICED_MAX_MS);
      await expectValue(context, demo, GREETING);
    });
  }
}

/** The backup was made by a cluster with another id. */
async function checkEarlierFolder({ run, demo }: Reader): Promise<void> {
  const printed = await run("kubectl raft backups demo");
  const isListed =
    printed.includes("EARLIER FOLDER") && printed.includes(`${demo.namespace}/demo/`);
  check(isListed, `it printed ${printed}`);
}

async function destroyVolumes(reader: Reader, ordinals: readonly number[]): Promise<void> {
  const objects = ordinals.map((at) => `pvc/data-demo-${at} pod/demo-${at}`);
  await reader.run(`kubectl delete ${objects.join(" ")} --wait=false`);
  await until(
    reader,
    "VolumeLost",
    (found) => conditionOf(found, "Ready")?.reason === "VolumeLost",
  );
}

async function until(
  { context, demo }: Reader,
  what: string,
  isThere: (found: RaftCluster) => boolean,
): Promise<void> {
  await waitFor(what, NOTICED_MAX_MS, async () => {
    const found = await context.kubernetes.raftCluster(demo);
    return found !== null && isThere(found) ? true : null;
  });
}

function whatClientsNeed({ run }: Reader): Promise<string> {
  const fields = String.raw`{.items[*].spec.clusterIP} {.items[*].data.ca\.crt}`;
  return run(`kubectl get service/demo-client secret/demo-tls --output=jsonpath='${fields}'`);
}
