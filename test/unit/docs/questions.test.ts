import { expect, it } from "vitest";
import { filesLinkedFrom, headingsOf } from "./markdown.ts";

const INSTALLING = "docs/operating/installing.md";
const PRODUCTION = "docs/operating/production.md";
const CONTROL_PLANE = "docs/operating/control-plane.md";
const LOST = "docs/operating/something-is-lost.md";
const RESTORE = "docs/operating/restore.md";
const SECURITY = "docs/operating/security.md";

/** What people ask, and the page and the heading with the answer. */
const QUESTIONS = [
  ["is this for me", "README.md", "raftcluster"],
  ["nightly backups with an IAM role", "docs/operating/buckets.md", "IAM roles"],
  ["yesterday's backup beside the original", RESTORE, "Restore beside the original"],
  ["a lost Kubernetes cluster", RESTORE, "Restore after the loss of the whole Kubernetes cluster"],
  ["two of three machines destroyed", LOST, "Recover from a lost quorum"],
  ["a full volume", "docs/operating/full-volumes.md", "Free some space"],
  ["Go with TLS", "docs/using/clients.md", "Go"],
  ["upgrade and downgrade", "docs/operating/upgrading.md", "Downgrade"],
  ["client certificates without an outage", SECURITY, "Secure an open cluster"],
  ["the leader in Grafana", "docs/operating/monitoring.md", "The leader in Grafana"],
  ["my own state machine from Python", "docs/extending/clients.md", "Python"],
  ["what kubectl delete does to my data", LOST, "Undo an accidental `kubectl delete`"],
  ["clients outside Kubernetes", "docs/using/clients.md", "From outside Kubernetes"],
  ["how many clusters one operator manages", "docs/operating/sizing.md", "The operator"],
  ["what the operator may do", "docs/reference/permissions.md", "What the operator may do"],
  ["a manifest for production", PRODUCTION, "Deploy the manifest"],
  [
    "what a condition or reason means",
    "docs/reference/conditions.md",
    "Conditions, reasons and events",
  ],
  ["what to do about an alert", "docs/reference/alerts.md", "Alerts"],
  ["moving an existing etcd", "docs/operating/migration.md", "1. Start the mirror"],
  [
    "a password and one prefix",
    "docs/using/users.md",
    "An application with a password and one prefix",
  ],
  ["a tenant at its limit", "docs/using/tenants.md", "A tenant has reached its limit"],
  ["moving a tenant", "docs/operating/migration.md", "Move a tenant"],
  ["a leaked CA", "docs/operating/rotating-credentials.md", "The CAs"],
  ["what is guaranteed", "docs/guarantees.md", "Guarantees"],
  ["two zones or data centres", "docs/operating/zones.md", "Two zones"],
  ["Argo CD and Flux", "docs/operating/gitops.md", "Installing with Argo CD or Flux"],
  ["a kube-apiserver on a secured cluster", CONTROL_PLANE, "3. Start the API server"],
  [
    "tenants or separate clusters",
    CONTROL_PLANE,
    "Tenants, or one cluster for each control plane?",
  ],
  ["buckets at Google and Azure", "docs/operating/buckets.md", "Which servers work"],
  ["an air gap", INSTALLING, "Without internet access"],
  ["encryption at rest", SECURITY, "Encryption at rest"],
  ["uninstalling without losing data", INSTALLING, "Uninstall"],
  ["uninstalling completely", INSTALLING, "Remove everything, including the data"],
  ["sending a patch", "CONTRIBUTING.md", "Contributing"],
  ["reporting a vulnerability", "SECURITY.md", "Security policy"],
  ["what changed between releases", "CHANGELOG.md", "Changelog"],
  ["upgrading a very old cluster", "docs/operating/upgrading.md", "Clusters older than 0.7.0"],
] as const;

it.each(QUESTIONS)("%s: the README or index links to %s, with the heading", (_, page, heading) => {
  expect(["README.md", "docs/README.md"].flatMap(filesLinkedFrom)).toContain(page);
  expect(headingsOf(page)).toContain(heading);
});
