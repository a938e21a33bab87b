// The alerts and the dashboard of etcd, by the etcd authors (Apache-2.0): contrib/mixin of
// etcd-io/etcd, which kube-prometheus-stack ships. They are read from Go's module cache and no part
// of this project.
import { execFileSync } from "node:child_process";
import type { Dashboard, RuleFile } from "./shipped.ts";

const ETCD = "go.etcd.io/etcd/v3@v3.6.6";
const JSONNET = "github.com/google/go-jsonnet/cmd/jsonnet@v0.22.0";
/** The dashboard for old Grafanas has the same queries, and needs no library of Grafana's. */
const PROGRAM = `
local mixin =
  (import 'config.libsonnet') +
  (import 'alerts/alerts.libsonnet') +
  (import 'dashboards/etcd-grafana7x.libsonnet') +
  { _config+:: { grafana7x: true, scrape_interval_seconds: 60 } };
{
  rules: mixin.prometheusAlerts,
  panels: [panel for row in mixin.grafanaDashboards['etcd.json'].rows for panel in row.panels],
}`;

/** The alerts that cannot fire here by design, and why. */
export const NEVER_HERE: Readonly<Record<string, string>> = {
  etcdDatabaseHighFragmentationRatio:
    "RocksDB deletes unused files by itself, so all of the database on disk counts as in use",
};

export interface EtcdMixin extends Dashboard {
  readonly rules: RuleFile;
}

/** Null if there is no Go here, or it cannot download modules. */
export function loadEtcdMixin(): EtcdMixin | null {
  const go = (args: readonly string[]): string =>
    execFileSync("go", args, { encoding: "utf8", stdio: ["ignore", "pipe", "ignore"] });
  try {
    const { Dir: folder } = JSON.parse(go(["mod", "download", "-json", ETCD])) as {
      readonly Dir: string;
    };
    const args = ["run", JSONNET, "-J", `${folder}/contrib/mixin`, "-e", PROGRAM];
    return JSON.parse(go(args)) as EtcdMixin;
  } catch {
    return null;
  }
}
