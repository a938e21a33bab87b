// Generates the files for installing: the chart's copies of crds/, and manifests/ from the chart.
// With `--check` it fails if a committed file is out of date.
import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { findTool, root } from "./tools.mjs";

const DEFINITIONS = "crds";
const DEFINITION_COPIES = "charts/raft-operator/files";
const INSTALL = "manifests/install.yaml";
const MONITORING = "manifests/monitoring.yaml";
const NAMESPACE = "raft-operator";
/** Its warning is for `helm uninstall`; the deletion of a namespace warns nobody. */
const ONLY_HELM = "# Source: raft-operator/templates/removal-warning.yaml\n";
const HEADER = `# The operator, its rights and the CRDs: kubectl apply -f manifests/install.yaml
# To uninstall the operator and keep all clusters: kubectl delete -f manifests/operator.yaml
# Generated from charts/raft-operator by scripts/render-install.mjs; change the chart, not this file.
apiVersion: v1
kind: Namespace
metadata:
  name: ${NAMESPACE}
  labels:
    pod-security.kubernetes.io/enforce: restricted
`;

const MONITORING_HEADER = `# Scrape jobs, alerts and a dashboard, for the Prometheus operator and Grafana: kubectl apply -f manifests/monitoring.yaml
# Generated from charts/raft-operator by scripts/render-install.mjs; change the chart, not this file.
`;

const CRD_KINDS = ["CustomResourceDefinition"];
const POLICY_KINDS = ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"];
/**
 * These files split install.yaml, so that each part can be applied and deleted on its own. None of
 * them contains the Namespace, because deleting it would also delete the clusters, volumes and
 * Secrets that users have put there.
 */
const PARTS = [
  {
    path: "manifests/crds.yaml",
    about: "The CRDs. Deleting them deletes every cluster.",
    includes: (kind) => CRD_KINDS.includes(kind),
  },
  {
    path: "manifests/admission-policies.yaml",
    about: "The admission policies, including deletion protection.",
    includes: (kind) => POLICY_KINDS.includes(kind),
  },
  {
    path: "manifests/operator.yaml",
    about: "The operator and its rights. Deleting them leaves all clusters running.",
    includes: (kind) => !CRD_KINDS.includes(kind) && !POLICY_KINDS.includes(kind),
  },
];

const check = process.argv.includes("--check");
let stale = 0;

function write(path, text) {
  const target = join(root, path);
  const current = existsSync(target) ? readFileSync(target, "utf8") : "";
  if (current === text) {
    return;
  }
  if (check) {
    console.error(`${path} is not current: run node scripts/render-install.mjs`);
    stale += 1;
  } else {
    mkdirSync(dirname(target), { recursive: true });
    writeFileSync(target, text);
    console.log(`wrote ${path}`);
  }
}

/** Leaves out what only Helm uses, and what would be wrong in objects that it does not manage. */
function withoutHelm(text) {
  return text
    .split(/^(?=---\n)/m)
    .filter((document) => !document.includes(ONLY_HELM))
    .join("")
    .replace(/^# Source: .*\n/gm, "")
    .replace(/^ *helm\.sh\/chart: .*\n/gm, "")
    .replace(/^( *app\.kubernetes\.io\/managed-by:) Helm$/gm, "$1 kubectl");
}

function writeParts(text) {
  const documents = text.split(/^(?=---\n)/m);
  for (const { path, about, includes } of PARTS) {
    const header = `# ${about}
# docs/operating/installing.md#without-helm has the commands to install the operator.
# Generated from charts/raft-operator by scripts/render-install.mjs; change the chart, not this file.
`;
    const own = documents.filter((document) => includes(/^kind: (\w+)$/m.exec(document)?.[1]));
    write(path, `${header}${own.join("").replace(/^---\n/, "")}`);
  }
}

for (const name of readdirSync(join(root, DEFINITIONS))) {
  write(`${DEFINITION_COPIES}/${name}`, readFileSync(join(root, DEFINITIONS, name), "utf8"));
}
const helm = findTool("helm");
if (helm === null) {
  console.error(
    `SKIPPED: helm is neither in PATH nor among the test cluster's programs, so the files in manifests/ are not ${check ? "checked" : "written"}`,
  );
  if (!check) {
    stale += 1;
  }
} else if (!check || stale === 0) {
  const render = (args) =>
    execFileSync(
      helm,
      [
        "template",
        "raft-operator",
        join(root, "charts/raft-operator"),
        "--namespace",
        NAMESPACE,
        "--skip-tests",
        "--kube-version",
        "1.34.0",
        ...args,
      ],
      { encoding: "utf8", maxBuffer: 64 * 1024 * 1024 },
    );
  const everything = withoutHelm(render([]));
  write(INSTALL, `${HEADER}${everything}`);
  writeParts(everything);
  const objects = ["podMonitor", "serviceMonitor", "prometheusRule", "dashboard"];
  const switches = objects.map((name) => `monitoring.${name}=true`).join(",");
  const monitoring = render(["--show-only", "templates/monitoring.yaml", "--set", switches]);
  write(MONITORING, `${MONITORING_HEADER}${withoutHelm(monitoring)}`);
}
process.exitCode = stale > 0 ? 1 : 0;
