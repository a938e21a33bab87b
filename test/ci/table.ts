/** What runs when. `.ci/run --list` prints this table, and a test checks that it misses nothing. */
import { OLDEST, type ToolName } from "./tools.ts";

export interface Step {
  readonly name: string;
  /** The usual time on two cores with warm caches. Exceeding it is no failure. */
  readonly minutes: number;
  /** A command for bash, which runs in the repository's folder on Node.js 26. */
  readonly command: string;
  /** These tools are installed first, in this order. */
  readonly needs: readonly ToolName[];
}

/** The lanes of a stage run at the same time, and the steps of a lane one after another. */
export interface Stage {
  readonly lanes: readonly (readonly Step[])[];
  /** Whether the run ends if this stage fails, because the rest would tell nothing new. */
  readonly isEssential: boolean;
}

function step(name: string, minutes: number, command: string, ...needs: ToolName[]): Step {
  return { name, minutes, command, needs };
}

/** Returns the command that runs a script of package.json, given with its arguments. */
function npm(line: string): string {
  const [script, ...args] = line.split(" ");
  return ["npm run --silent", script, ...(args.length === 0 ? [] : ["--", ...args])].join(" ");
}

/** For steps that only compute. They take the time that the members beside them leave. */
function idle(line: string): string {
  return `nice -n 19 ${npm(line)}`;
}

/** For steps that build released versions, which a shallow clone cannot do. */
function withHistory(command: string): string {
  const skip = "SKIPPED: the roll needs the history of the repository: git fetch --unshallow";
  return `if git cat-file -e '38dc959^{commit}'; then ${command}; else echo '${skip}'; fi`;
}

function essential(only: Step): Stage {
  return { lanes: [[only]], isEssential: true };
}

function stage(...lanes: (readonly Step[])[]): Stage {
  return { lanes, isEssential: false };
}

const README_TEST = "npm ci && npm test";
const MODULES = "the other tests of the modules";
const CHECKS = "types, lint, format and generated files";
const SHORT_ROLL = npm("roll --short --seed 1 --release 38dc959 --release 60bebce");
const FOR_TESTS: ToolName[] = [
  "go",
  "age",
  "azurite",
  "etcd",
  "gcs",
  "iptables",
  "kubernetes",
  "openssl",
  "python",
  "s3",
  "strace",
  "zsh",
];
const FOR_SCENARIOS: ToolName[] = ["go", "age", "cluster", "python", "s3"];
const FOR_CLIENTS: ToolName[] = ["go", "curl", "java", "python"];

const OLDEST_API_SERVER: Step = step(
  "CRDs and policies on the oldest Kubernetes",
  1,
  `KUBE_APISERVER_BIN="$(${OLDEST} test/cluster/cluster bin)/kube-apiserver" npx vitest run test/integration/operator/deletion-protection.test.ts`,
  "go",
  "oldestKubernetes",
);

/** `.ci/run --quick` needs nothing but Node.js, so it may skip the tests of the chart. */
export const QUICK: readonly Stage[] = [
  essential(step("npm test", 2, README_TEST)),
  stage([step(MODULES, 3, npm("test:modules")), step(CHECKS, 2, npm("check"))]),
];

/** `.ci/run` has the same steps and seeds in every run. */
export const GATE: readonly Stage[] = [
  essential(step("npm test", 2, README_TEST, "go", "kubernetes", "openssl")),
  essential(step(MODULES, 3, npm("test:modules"), "go", "kubernetes", "openssl")),
  stage(
    // The tests wait for much of their time, so two workers would leave the cores idle.
    [step("integration tests", 14, `VITEST_MAX_WORKERS=3 ${npm("test:rest")}`, ...FOR_TESTS)],
    [step("workflows", 1, "actionlint -shellcheck= -pyflakes=", "go", "actionlint")],
  ),
  stage(
    [step("data of the oldest release, and a roll from 0.7.0", 3, withHistory(SHORT_ROLL))],
    [
      step("durability", 1, npm("durability"), "strace"),
      OLDEST_API_SERVER,
      step("all features together", 2, npm("chaos --profile together --seconds 45 --seed 1")),
    ],
  ),
  stage(
    [step("Kubernetes", 12, npm("e2e --smoke"), ...FOR_SCENARIOS)],
    [
      step(CHECKS, 2, idle("check"), "kubernetes"),
      step("simulator", 4, idle("sim --every-profile --seeds 1..40 --jobs 1")),
    ],
  ),
];

/** Comes before the shards. */
export const PREPARATION: Stage = essential(step("npm ci", 1, "npm ci"));

/** For each shard of Vitest, the beginnings of the paths under test/ that it runs. */
export const TEST_FOLDERS: Readonly<Record<string, readonly string[]>> = {
  "tests-unit": ["unit/", "property/", "golden/", "paper/", "compliance/", "simulation/"],
  "tests-server": ["integration/server/"],
  "tests-local": ["integration/local/"],
  "tests-storage": ["storage/", "damage/", "bad-input/", "identity-crash", "soak", "chaos"].map(
    (part) => `integration/${part}`,
  ),
  "tests-other": [
    "client/",
    "docs/",
    "interrupted-run/",
    "member/",
    "mirror/",
    "operator/",
    "samples/",
    "system/",
    "tenants/",
    "transport/",
  ].map((part) => `integration/${part}`),
};

function tests(folders: readonly string[]): Step {
  const paths = folders.map((folder) => `test/${folder}`).join(" ");
  return step("full form", 15, npm(`test:all ${paths}`), ...FOR_TESTS);
}

function scenarios(group: string, minutes: number, ...needs: ToolName[]): Step {
  return step(`group ${group}`, minutes, npm(`e2e --group ${group}`), ...FOR_SCENARIOS, ...needs);
}

function mutants(part: string): Step {
  return step(`part ${part}`, 25, npm(`mutants --part ${part}`), "go", "strace");
}

/** `.ci/run --full` runs all of these. Each can run alone, in a new clone. */
export const SHARDS: Readonly<Record<string, readonly Step[]>> = {
  checks: [
    step(CHECKS, 2, npm("check"), "go", "kubernetes"),
    step("workflows", 1, "actionlint -shellcheck= -pyflakes=", "go", "actionlint"),
    OLDEST_API_SERVER,
  ],
  ...Object.fromEntries(
    Object.entries(TEST_FOLDERS).map(([shard, folders]) => [shard, [tests(folders)]]),
  ),
  "crash-points": [
    step(
      "the operator killed before and after every step",
      20,
      `RAFT_EVERY_CRASH_POINT=1 ${npm("test:all local/scaling local/recovery-crashes")}`,
    ),
  ],
  pauses: [step("the gate's tests under pauses", 45, npm("test:stress --pauses"), ...FOR_TESTS)],
  "node-20": [
    step("npm test", 1, ".ci/node 20 npm test", "go", "kubernetes", "openssl"),
    step(MODULES, 3, `.ci/node 20 ${npm("test:modules")}`, "go", "kubernetes", "openssl"),
    step(
      "start failures",
      1,
      ".ci/node 20 npx vitest run test/integration/server/start-failures.test.ts",
    ),
    // Each version of Node.js is tested with the npm that comes with it.
    step("package", 8, `.ci/node 20 ${npm("package-test --npm 10")}`),
  ],
  package: [step("package", 8, npm("package-test")), step("demo", 1, npm("demo"))],
  algorithm: [
    step("our own scripts", 1, npm("conformance test/golden/scripts")),
    step("beside etcd's library", 3, npm("differential --seeds 1..2000 test/golden/scripts"), "go"),
    step("branch coverage", 2, npm("coverage:raft")),
    step("simulator, fixed seeds", 5, npm("sim --seeds 1..300")),
  ],
  simulator: [
    step(
      "new seeds for every profile",
      30,
      npm('sim --every-profile --seeds-from "$(git rev-parse HEAD)" --count 500 --jobs 2'),
    ),
  ],
  "mutants-1": [mutants("1/4")],
  "mutants-2": [mutants("2/4")],
  "mutants-3": [mutants("3/4")],
  "mutants-4": [mutants("4/4")],
  etcd: [
    step("beside etcd", 10, npm("differential:etcd"), "go", "etcd"),
    step("Kubernetes' storage tests", 2, npm("kubernetes-storage"), "go", "storageTests"),
    step("HTTP/2", 1, npm("http2"), "go"),
  ],
  clients: [
    step("client libraries", 7, npm("clients"), ...FOR_CLIENTS),
    step("client libraries with TLS", 8, npm("clients --tls"), ...FOR_CLIENTS),
  ],
  monitoring: [
    step("alerts", 4, npm("alerts"), ...FOR_TESTS, "prometheus"),
    step("live page", 6, npm("page-test"), "chromium"),
  ],
  chaos: [
    step("faults", 4, npm("chaos --minutes 2"), "strace"),
    step("faults with rows", 3, npm("chaos --rows"), "strace"),
    step("all features together", 8, npm("chaos --profile together --minutes 5")),
    step("embedded members", 5, npm("embedded --rounds 3")),
    step("gray failures", 8, npm("gray"), "go", "iptables", "strace"),
  ],
  soak: [step("durability", 1, npm("durability"), "strace"), step("soak", 25, npm("soak"))],
  roll: [step("data of every release, and a long roll", 18, withHistory(npm("roll")))],
  mirrors: [step("all scenarios", 35, npm("mirror"), "go", "etcd", "iptables", "kubernetes")],
  "e2e-smoke": [
    scenarios("smoke", 12),
    step("with our own store", 4, npm("e2e --on-raft --only 'the sample:'"), ...FOR_SCENARIOS),
  ],
  "e2e-upgrades": [scenarios("upgrades", 25)],
  "e2e-manual": [scenarios("manual", 25, "chromium")],
  "e2e-scaling": [scenarios("scaling", 25)],
  "e2e-failures": [scenarios("failures", 25)],
  "e2e-zones": [scenarios("zones", 25)],
  "e2e-trouble": [
    step(
      "group trouble",
      30,
      `RAFT_TROUBLE_COMMIT="$(git rev-parse HEAD)" ${npm("e2e --group trouble")}`,
      ...FOR_SCENARIOS,
    ),
  ],
  "e2e-oldest": [
    step(
      "group smoke",
      12,
      `${OLDEST} ${npm("e2e --smoke")}`,
      ...FOR_SCENARIOS,
      "oldestKubernetes",
    ),
  ],
  "e2e-access": [scenarios("access", 25)],
  "e2e-mirrors": [scenarios("mirrors", 25)],
  "e2e-backups": [scenarios("backups", 30)],
  "e2e-buckets": [scenarios("buckets", 20, "azurite", "gcs")],
  "e2e-volumes": [scenarios("volumes", 25)],
  "e2e-rollouts": [scenarios("rollouts", 25)],
  "e2e-operator": [scenarios("operator", 25)],
  "e2e-installation": [scenarios("installation", 25, "argocd")],
  "processors-x64": [step("x86-64", 35, npm("processors x64"), "compiler", "strace")],
  "processors-arm64": [step("arm64", 45, npm("processors arm64"), "compiler", "arm64", "strace")],
  release: [
    step("release", 45, npm("release-test --kubernetes"), ...FOR_SCENARIOS, "registry", "syft"),
  ],
};
