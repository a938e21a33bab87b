// What the chart gives to Prometheus and Grafana, read from the manifest that is made of it.
import { readdirSync, readFileSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { parse, parseAllDocuments } from "yaml";
import type { Job } from "./prometheus.ts";

/** In the test, a minute of the rules lasts two seconds, so that a scrape each minute is enough. */
const SPEED = 30;
/** In place of an hour. More than a busy machine needs to begin a backup. */
const LATE_SECONDS = 20;
const UNIT_MS: Readonly<Record<string, number>> = {
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

interface Relabeling {
  readonly sourceLabels?: readonly string[];
  readonly targetLabel?: string;
  readonly [field: string]: unknown;
}

interface Endpoint {
  readonly port: string;
  readonly path: string;
  readonly params?: Readonly<Record<string, readonly string[]>>;
  readonly honorLabels?: boolean;
  readonly relabelings?: readonly Relabeling[];
  readonly metricRelabelings?: readonly Relabeling[];
}

interface Manifest {
  readonly kind: string;
  readonly data?: Readonly<Record<string, string>>;
  readonly spec?: {
    readonly podMetricsEndpoints?: readonly Endpoint[];
    readonly endpoints?: readonly Endpoint[];
  };
}

export interface Rule {
  readonly alert: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

export interface RuleFile {
  readonly groups: readonly { readonly name: string; readonly rules: readonly Rule[] }[];
}

export interface Dashboard {
  readonly panels: readonly {
    readonly title: string;
    readonly targets: readonly { readonly expr: string }[];
  }[];
}

const root = fileURLToPath(new URL("../../..", import.meta.url));
const FILES = `${root}charts/raft-operator/files`;
export const ALERTS_FILES: readonly string[] = readdirSync(FILES)
  .filter((name) => name.endsWith("alerts.yaml"))
  .map((name) => `${FILES}/${name}`);
const manifests: readonly Manifest[] = parseAllDocuments(
  readFileSync(`${root}manifests/monitoring.yaml`, "utf8"),
).map((document) => document.toJS() as Manifest);

function only(kind: string): Manifest {
  const [found] = manifests.filter((manifest) => manifest.kind === kind);
  if (found === undefined) {
    throw new Error(`manifests/monitoring.yaml has no ${kind}`);
  }
  return found;
}

/** The jobs for members: our own, and the one for rules and dashboards of etcd. */
export function memberJobs(): readonly Job[] {
  const endpoints = only("PodMonitor").spec?.podMetricsEndpoints ?? [];
  return endpoints.map((endpoint, index) => toJob(`members-${index}`, endpoint));
}

export function operatorJob(): Job {
  const [endpoint] = only("ServiceMonitor").spec?.endpoints ?? [];
  if (endpoint === undefined) {
    throw new Error("the ServiceMonitor has no endpoint");
  }
  return toJob("operator", endpoint);
}

export function dashboard(): Dashboard {
  return JSON.parse(only("ConfigMap").data?.["raftcluster.json"] ?? "") as Dashboard;
}

export function shippedRules(): RuleFile {
  const files = ALERTS_FILES.map((file) => parse(readFileSync(file, "utf8")) as RuleFile);
  return { groups: files.flatMap(({ groups }) => groups) };
}

/** The same rules for a short test: each fires at once, and looks less far back. */
export function hurried({ groups }: RuleFile): RuleFile {
  return {
    groups: groups.map((group) => ({
      ...group,
      rules: group.rules.map(({ for: _duration, ...rule }) => ({
        ...rule,
        expr: hurriedExpression(rule.expr),
      })),
    })),
  };
}

function hurriedExpression(expression: string): string {
  return (
    expression
      .replaceAll(
        /\b(\d+)([smhd])\b/g,
        (_, count: string, unit: string) =>
          `${Math.round((Number(count) * (UNIT_MS[unit] ?? 0)) / SPEED)}ms`,
      )
      // Hours in seconds, as predict_linear wants them.
      .replaceAll("*60*60", `*60*60/${SPEED}`)
      // How late a backup may be.
      .replaceAll("> 3600", `> ${LATE_SECONDS}`)
  );
}

/** As the Prometheus operator does: first the labels that every pod gets, then the endpoint's. */
function toJob(name: string, endpoint: Endpoint): Job {
  return {
    job_name: name,
    metrics_path: endpoint.path,
    params: endpoint.params ?? {},
    honor_labels: endpoint.honorLabels ?? false,
    relabel_configs: [
      { source_labels: ["__meta_kubernetes_namespace"], target_label: "namespace" },
      { source_labels: ["__meta_kubernetes_pod_name"], target_label: "pod" },
      { source_labels: ["__meta_kubernetes_pod_container_name"], target_label: "container" },
      { target_label: "endpoint", replacement: endpoint.port },
      ...(endpoint.relabelings ?? []).map(toConfig),
    ],
    metric_relabel_configs: (endpoint.metricRelabelings ?? []).map(toConfig),
  };
}

function toConfig({ sourceLabels, targetLabel, ...rest }: Relabeling): Record<string, unknown> {
  return {
    ...rest,
    ...(sourceLabels === undefined ? {} : { source_labels: sourceLabels }),
    ...(targetLabel === undefined ? {} : { target_label: targetLabel }),
  };
}
