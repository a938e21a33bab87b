/** A program that steps need and that `npm ci` does not install. Both commands are for bash. */
export interface Tool {
  /** Succeeds if the tool is ready. Without it, `install` always runs, and must be quick then. */
  readonly probe?: string;
  readonly install: string;
}

/** Holds the programs that are installed without a package manager. Steps have it in `PATH`. */
export const TOOLS_FOLDER = "$HOME/.cache/raftcluster-ci/bin";

const CLUSTER = "test/cluster/cluster";
/** Before a command, this selects the oldest version of Kubernetes that the chart accepts. */
export const OLDEST = "KUBERNETES_VERSION=1.30.3";

function apt(packages: string): string {
  const install = `apt-get install -y -qq --no-install-recommends ${packages}`;
  // Two shards may start together, and `apt-get update` fails instead of waiting for the other.
  return `flock --close /run/lock/raftcluster-apt sh -c 'apt-get update -qq && DEBIAN_FRONTEND=noninteractive ${install}'`;
}

function debian(programs: string, packages: string = programs): Tool {
  return { probe: `hash ${programs}`, install: apt(packages) };
}

function goProgram(program: string, module: string): Tool {
  return { probe: `hash ${program}`, install: `GOBIN=${TOOLS_FOLDER} go install ${module}` };
}

function fromConda(program: string, release: string): string {
  const create = `micromamba create --yes --quiet --prefix ${TOOLS_FOLDER}/../${program}`;
  return `${create} --override-channels --channel conda-forge ${release} &&
    ln -sf ../${program}/bin/${program} ${TOOLS_FOLDER}/`;
}

export type ToolName =
  | "actionlint"
  | "age"
  | "argocd"
  | "arm64"
  | "azurite"
  | "chromium"
  | "cluster"
  | "compiler"
  | "curl"
  | "etcd"
  | "gcs"
  | "go"
  | "iptables"
  | "java"
  | "kubernetes"
  | "oldestKubernetes"
  | "openssl"
  | "prometheus"
  | "python"
  | "registry"
  | "s3"
  | "storageTests"
  | "strace"
  | "syft"
  | "zsh";

export const TOOLS: Readonly<Record<ToolName, Tool>> = {
  actionlint: goProgram("actionlint", "github.com/rhysd/actionlint/cmd/actionlint@v1.7.12"),
  age: debian("age"),
  // Its module replaces other modules, which `go install` refuses.
  argocd: {
    probe: "hash argocd redis-server",
    install: `${apt("redis-server")} && if hash micromamba; then
        ${fromConda("argocd", "argocd-cli=3.1.9")}
      else cd / &&
        cd "$(go mod download -json github.com/argoproj/argo-cd/v3@v3.1.9 | sed -n 's/.*"Dir": "\\(.*\\)",/\\1/p')" &&
        go build -o ${TOOLS_FOLDER}/argocd ./cmd; fi`,
  },
  arm64: {
    probe: "hash aarch64-linux-gnu-g++ && test -e /proc/sys/fs/binfmt_misc/qemu-aarch64",
    install: `dpkg --add-architecture arm64 &&
      ${apt("g++-aarch64-linux-gnu libzstd-dev:arm64 libstdc++6:arm64 qemu-user-static binfmt-support")} &&
      update-binfmts --enable qemu-aarch64`,
  },
  azurite: {
    probe: "hash azurite-blob",
    install: `npm install --prefix ${TOOLS_FOLDER}/../azurite --ignore-scripts --no-audit --silent azurite@3.37.0 &&
      ln -sf ../azurite/node_modules/.bin/azurite-blob ${TOOLS_FOLDER}/`,
  },
  chromium: debian("chromium"),
  /** Everything that the test cluster needs beside its programs. */
  cluster: { install: `test "$(id -u)" = 0 && ${CLUSTER} build && ${CLUSTER} base-image` },
  compiler: {
    probe: "hash g++ make && test -e /usr/include/zstd.h",
    install: apt("g++ make libzstd-dev"),
  },
  curl: debian("curl"),
  etcd: { install: "npm run --silent etcd" },
  gcs: goProgram("fake-gcs-server", "github.com/fsouza/fake-gcs-server@v1.56.1"),
  go: {
    // From 1.21 on, Go fetches the toolchain that a module asks for.
    probe: `go version | grep -E 'go1\\.(2[1-9]|[3-9][0-9])' ||
      { echo "Go 1.21 or newer is needed, and Debian has it from release 13 on" >&2; false; }`,
    install: apt("golang-go"),
  },
  iptables: debian("iptables ip", "iptables iproute2"),
  java: debian("javac mvn", "default-jdk-headless maven"),
  kubernetes: { install: `${CLUSTER} build` },
  oldestKubernetes: { install: `${OLDEST} ${CLUSTER} build` },
  openssl: debian("openssl"),
  prometheus: {
    probe: "hash prometheus promtool",
    // The package may have started a service, which no test uses.
    install: `${apt("prometheus")} && { systemctl disable --now prometheus || true; }`,
  },
  python: {
    probe: "python3 -c 'import ensurepip, pip'",
    install: apt("python3-pip python3-venv"),
  },
  registry: debian("docker-registry skopeo"),
  s3: {
    install: `node --import tsx --eval 'import("./test/support/s3-server.ts")
      .then(({ installS3Server }) => process.exit(installS3Server() === null ? 1 : 0))'`,
  },
  // Compiling them takes several times as long as running them.
  storageTests: {
    install: `node --import tsx --eval 'import("./test/suites/kubernetes-storage/build.ts")
      .then(({ buildStorageTests }) => buildStorageTests(console.log))'`,
  },
  strace: debian("strace"),
  syft: {
    probe: "hash syft",
    install: `if hash micromamba; then
        ${fromConda("syft", "syft=1.44.0")}
      else GOBIN=${TOOLS_FOLDER} go install github.com/anchore/syft/cmd/syft@v1.44.0; fi`,
  },
  zsh: debian("zsh"),
};
