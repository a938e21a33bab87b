import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../..", import.meta.url));

/** One fenced block of a page. */
export interface Block {
  readonly page: string;
  /** Of its fence in the page, from 1. */
  readonly line: number;
  /** Of the section that it is in, without subsections. */
  readonly heading: string;
  readonly language: string;
  /** The second word of its fence. */
  readonly mark: string;
  readonly text: string;
  /** The file that the page asks for right above: "Save as `NAME`". */
  readonly file: string | null;
  /** From the `text` block right below. */
  readonly output: string | null;
}

/**
 * Who runs a block of commands as it is printed: `test/integration/docs` (local), `npm run e2e`
 * (kubernetes), `npm run clients`, `npm run package-test`, `.ci/run` itself, or nobody.
 */
export type Runner = "local" | "kubernetes" | "clients" | "package" | "ci" | "nobody";

/** Why blocks that are marked `by-hand` are run by nobody, by a part of their text. */
export const BY_HAND: Readonly<Record<string, string>> = {
  '"storageClassName":"fast"': "needs a second StorageClass; a scenario creates one and does this",
  "rollout-now=GENERATION": "needs a failed rollout; the scenario of random trouble runs it",
  "etcdctl user add root": "asks for passwords; a scenario runs it in a terminal and types them",
  "generic old-etcd":
    "needs an etcd at the example's addresses; a scenario migrates one in this way",
  "promote move --dry-run": "the same",
  "delete raftmirror move": "the same",
  "raftctl mirror --from": "runs until Ctrl-C; `npm run mirror` runs both commands",
  "generic east": "needs two Kubernetes clusters; a scenario does this within one",
  "trust east west": "the same",
  "--context west --dry-run": "the same",
  "delete raftmirror from-east": "the same",
  "ca west other-site": "needs a lost site; test/integration/local/failback.test.ts runs it",
  "--source-is-gone": "needs a lost primary; `npm run mirror` has one",
  "raftuser/vc1-moved": "needs two shared clusters; a scenario moves a tenant in this way",
  "raftmirror/vc1": "the same",
  "promote vc1": "the same",
  "delete raftmirror vc1": "the same",
  "mkdir -p raft": "needs a tenant; the scenarios of kubeadm have one, and run these commands",
  "kubeadm init": "would take over the machine; a scenario runs its preflight check and a phase",
  "vcluster create": "needs vCluster's images; a scenario runs API servers with the same Secret",
  "kind: DataStore": "needs Kamaji; test/integration/operator/raft-users.test.ts signs as it does",
  "docker push": "no registry belongs to the tests; the image is built and loaded without one",
  "podSecurityContext.runAsUser=null": "only OpenShift gives the pods the user that this omits",
  "--dry-run --registry": "needs a registry; `npm run release-test` builds the plugin with one",
  "npm run release -- --github":
    "publishes; `npm run release-test` does it with a registry on the same machine",
  "buildx build": "needs Docker and a registry",
  '"kubernetes.io/arch":"arm64"': "the tests have no such Kubernetes node",
  "PROCESSOR=x86-64-v2": "compiles RocksDB, which takes too long for each run",
  "build:rocksdb": "the same; `npm run processors` installs and compiles in this way",
  "monitoring.podMonitor": "needs the CRDs of the Prometheus operator",
  "manifests/monitoring.yaml": "the same; `npm run alerts` gives its objects to a Prometheus",
  "logs demo-2 --previous": "needs a member that has restarted",
  "get lease raft-operator": "the operator's release has another name in the tests",
  '{"spec":{"storage":{"size"':
    "no storage driver of the tests grows volumes; a scenario does this, and plays the driver's part",
  '"suspend":true,"storage":{"size"': "the same",
  "member read demo-2": "needs a member that has diverged; a scenario has one, and reads it",
  "--abandoned CLUSTER-ID":
    "needs a machine that returns; the scenario of the manual's recovery runs these commands",
  "npm install --global": "would install it for the whole machine; `npm run package-test` tries it",
  "docker run": "the tests have no Docker; the same program runs in the pods of a backup",
  "raftctl ui": "runs until Ctrl-C; npm run page-test opens the page",
  "ssh -L": "needs another machine",
  '"type": "LoadBalancer"': "the tests have no load balancer; a scenario uses the node port",
  "tenant restore": "needs a tenant; a scenario has one, and runs the commands that use files",
  "kv restore app/": "needs a bucket; test/integration/local/kv-restore.test.ts uses a file",
  "tenant delete": "asks for confirmation; a scenario runs it in a terminal and confirms",
  "raft top shared": "needs busy tenants; test/integration/tenants/top.test.ts has them",
  "slow request": "needs such calls; test/integration/tenants/request-logs.test.ts makes them",
  '"msg":"audit"': "the same",
  "raftctl user add root":
    "needs a member at the example's address; test/integration/server/closed-founding.test.ts runs it",
  "user remove": "needs a restored user; the same scenario has one",
  "age-keygen -o new.key": "needs age beside Kubernetes; a scenario rotates such a key",
  "--encryption-key backup.key":
    "needs that key; test/integration/local/backup-encryption.test.ts runs such commands",
  "age --decrypt": "needs a file of that name; the same test decrypts one with age",
  "add-iam-policy-binding": "needs a project at Google",
  "raftbackup/demo-now": "needs a bucket; the scenario of the production page makes such a backup",
  "trial-restore demo": "needs scheduled backups; unit tests run the command",
  "restore demo --to-time":
    "needs a continuous backup of that second; a scenario restores a new cluster to a time",
  "from-gardener":
    "needs files of k3s and Gardener; test/integration/local/snapshot-files.test.ts packs its own",
  "zstd -dc": "needs zstd; the same test uses other pipes",
  "snapshot status db": "needs the volume of an etcd; the same test has such a file",
  "out-of-service=nodeshutdown": "would end all pods of a Kubernetes node that is not dead",
};

/** `npm run clients` runs their programs. */
const CLIENT_PAGES: readonly string[] = ["docs/using/clients.md", "docs/extending/clients.md"];

/** Their commands name files of the repository. */
export const SAMPLE_PAGES: readonly string[] = [
  "samples/coordinator/README.md",
  "samples/counter/README.md",
  "samples/job-queue/README.md",
];

const FENCE = /^```(\w*) ?([\w-]*)\n([^]*?)^```$/gm;
const NEEDS_KUBERNETES = /\b(kubectl|helm|docker)\b|raftctl force-delete|--kubernetes/;

export function readPages(): readonly string[] {
  const files = readdirSync(join(ROOT, "docs"), { recursive: true, encoding: "utf8" });
  const pages = files.filter((file) => file.endsWith(".md")).map((file) => join("docs", file));
  return ["README.md", ...pages.toSorted(), ...SAMPLE_PAGES];
}

export function readBlocks(page: string): readonly Block[] {
  const text = readFileSync(join(ROOT, page), "utf8");
  const found = [...text.matchAll(FENCE)];
  return found.map((match, at) => {
    const [whole, language = "", mark = "", content = ""] = match;
    const below = found[at + 1];
    const isOutput =
      below?.[1] === "text" && text.slice(match.index + whole.length, below.index).trim() === "";
    const above = text.slice(0, match.index);
    return {
      page,
      line: above.split("\n").length,
      heading: [...above.matchAll(/^## (.*)$/gm)].at(-1)?.[1] ?? "",
      language,
      mark,
      text: content,
      file: /Save (?:it )?as `([\w.-]+)`[^\n]*\n\n$/.exec(above)?.[1] ?? null,
      output: isOutput ? (below[3] ?? null) : null,
    };
  });
}

export function runnerOf(block: Block): Runner {
  const commands = block.text.replaceAll(/(^|\s)#.*$/gm, "");
  if (block.mark === "by-hand") {
    return "nobody";
  }
  if (/\bnpm test\b/.test(commands)) {
    return "ci";
  }
  if (block.page === "docs/extending/library.md") {
    return "package";
  }
  if (NEEDS_KUBERNETES.test(commands)) {
    return "kubernetes";
  }
  if (block.page === "docs/extending/tutorial.md") {
    return "package";
  }
  const isProgram = CLIENT_PAGES.includes(block.page) && !/\b(raftctl|curl)\b/.test(commands);
  return isProgram ? "clients" : "local";
}

/** The commands of a page that this runner runs, in their order. */
export function readCommands(page: string, runner: Runner): readonly Block[] {
  return readBlocks(page).filter((block) => block.language === "sh" && runnerOf(block) === runner);
}

/** @throws Error unless exactly one block has this text, so that no other can take its place. */
export function onlyBlockWith(blocks: readonly Block[], part: string): Block {
  const found = blocks.filter(({ text }) => text.includes(part));
  const [block, other] = found;
  if (block === undefined || other !== undefined) {
    const pages = [...new Set(blocks.map(({ page }) => page))].join(", ");
    throw new Error(`${found.length} blocks of ${pages} contain "${part}": it must be exactly one`);
  }
  return block;
}

/** Numbers differ each time: ports, ids, times. So do the widths of columns. */
function masked(line: string): string {
  return line
    .trim()
    .replaceAll(/\b[\da-f]{12}\b|\d+/g, "0")
    .replaceAll(/\s+/g, " ");
}

/** The lines of `shown` that were not printed, or not in this order. */
export function missingLines(shown: string, printed: string): readonly string[] {
  const lines = printed.split("\n").map(masked);
  let next = 0;
  return shown.split("\n").filter((line) => {
    const at = lines.indexOf(masked(line), next);
    next = at === -1 ? next : at + 1;
    return at === -1 && line !== "";
  });
}
