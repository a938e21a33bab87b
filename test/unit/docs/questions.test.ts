import { readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { expect, it } from "vitest";

const LOST = "docs/operating/something-is-lost.md";
const SECURITY = "docs/operating/security.md";

/** What people ask, and the page and the heading with the answer. */
const QUESTIONS = [
  ["is this for me", "README.md", "raftcluster"],
  ["nightly backups with an IAM role", "docs/operating/backups.md", "With an IAM role"],
  ["yesterday's backup beside the original", LOST, "Yesterday's data"],
  ["two of three machines destroyed", LOST, "The majority"],
  ["a full volume", "docs/operating/full-volumes.md", "Free some space"],
  ["Go with TLS", "docs/using/clients.md", "Go"],
  ["upgrade and go back", "docs/operating/install-and-upgrade.md", "Go back"],
  ["client certificates without an outage", SECURITY, "2. Client certificates"],
  ["the leader in Grafana", "docs/operating/monitoring.md", "The leader in Grafana"],
  ["my own state machine from Python", "docs/extending/clients.md", "Python"],
  ["what kubectl delete does to my data", LOST, "The wrong `kubectl delete`"],
  ["clients outside Kubernetes", "docs/using/clients.md", "From outside Kubernetes"],
  ["how many clusters one operator manages", "docs/operating/sizing.md", "The operator"],
  ["what the operator may do", SECURITY, "What the operator may do"],
] as const;

const linked = [...readFileSync("README.md", "utf8").matchAll(/\]\(([^)#]+)/g)].map(
  ([, file = ""]) => path.normalize(file),
);

it.each(QUESTIONS)("%s: the README links to %s, which has the heading", (_, page, heading) => {
  const headings = [...readFileSync(page, "utf8").matchAll(/^#+ (.*)$/gm)].map(([, text]) => text);

  expect(["README.md", ...linked]).toContain(page);
  expect(headings).toContain(heading);
});
