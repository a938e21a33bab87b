// Writes how the manual begins to install: with the published chart if `config.registry` in
// package.json names its place, else with a build. With `--check` it fails if a page is out of date.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { settleFiles } from "./generated-files.mjs";
import { root } from "./tools.mjs";

const { version, config } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
const registry = config?.registry;
const chart =
  registry === undefined
    ? "charts/raft-operator"
    : `oci://${registry}/charts/raft-operator --version ${version}`;
const install = `helm install raft-operator ${chart} --namespace raft-system --create-namespace\n`;
const build =
  "[Build and push the image](installing.md#build-the-image) of the new release, whose tag is called `NEW` below.";

/** Each part of a page, between what comes before and after it. */
const PARTS = [
  {
    page: "README.md",
    after: "default StorageClass",
    before: "kubectl apply -f manifests/samples",
    text:
      registry === undefined
        ? `. There is no public image yet: the first command below builds one. Load it into your Kubernetes cluster before you continue, for example with \`kind load docker-image raftcluster:${version}\`. [On arm64](docs/operating/installing.md#arm64-and-older-x86-processors), the build also compiles RocksDB.\n\n\`\`\`sh\ndocker build -t raftcluster:${version} .\n${install}`
        : `:\n\n\`\`\`sh\n${install}`,
  },
  {
    page: "docs/operating/installing.md",
    after: "## Build the image\n\n",
    before: " With kind,",
    text:
      registry === undefined
        ? "There is no public image yet, so build one and push it to your registry."
        : `The chart \`oci://${registry}/charts/raft-operator\` installs the public image, so build one only if you need your own.`,
  },
  {
    page: "docs/operating/upgrading.md",
    after: "## Upgrade\n\n",
    before: " Then upgrade the operator",
    text:
      registry === undefined
        ? build
        : `${build} For the public image, skip the build and use \`oci://${registry}/charts/raft-operator --version NEW\` as the chart, without \`image.tag\`.`,
  },
];

const pages = {};
for (const { page, after, before, text } of PARTS) {
  const current = pages[page] ?? readFileSync(join(root, page), "utf8");
  const from = current.indexOf(after) + after.length;
  const to = current.indexOf(before, from);
  if (from < after.length || to === -1) {
    throw new Error(
      `${page} lacks ${JSON.stringify(after)} or, after it, ${JSON.stringify(before)}`,
    );
  }
  pages[page] = `${current.slice(0, from)}${text}${current.slice(to)}`;
}
settleFiles(pages, "package.json");
