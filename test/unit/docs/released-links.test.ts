import { readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { expect, it } from "vitest";
import { RELEASES } from "../../suites/roll/released-build.ts";
import { isBroken } from "./markdown.ts";

/**
 * The links to the manual in released alerts, messages, CRDs and charts, each under the first
 * release that had it. Installed releases keep showing these links, so never remove one. To list
 * the links of a new release, run:
 *
 *     git grep -hoE 'docs/[a-z/-]+\.md(#[a-z0-9_-]+)?' COMMIT -- src charts crds manifests ':!*.md'
 */
const RELEASED_LINKS: readonly (readonly [commit: string, links: readonly string[]])[] = [
  ["38dc959", []],
  ["df0e41b", ["docs/reference/formats.md", "docs/reference/raftcluster.md"]],
  [
    "69a77b2",
    [
      "docs/operating/backups.md#when-a-backup-fails",
      "docs/operating/encryption.md#a-certificate-expires",
      "docs/operating/full-volumes.md#free-some-space",
      "docs/operating/monitoring.md",
      "docs/operating/restored-volumes.md#a-member-has-diverged",
      "docs/operating/troubleshooting.md#a-member-is-down-or-behind",
      "docs/operating/troubleshooting.md#available-is-not-true",
      "docs/operating/troubleshooting.md#degraded",
      "docs/operating/troubleshooting.md#scaleblocked",
      "docs/operating/troubleshooting.md#the-leader-changes-often",
      "docs/operating/troubleshooting.md#the-operator-does-not-work",
    ],
  ],
  [
    "c120983",
    [
      "docs/operating/security.md#a-certificate-expires",
      "docs/operating/something-is-lost.md#a-member-has-diverged",
      "docs/using/tenants.md#credentials",
      "docs/using/tenants.md#limits",
    ],
  ],
  [
    "fca20b8",
    [
      "docs/guarantees.md",
      "docs/operating/damage.md",
      "docs/operating/production.md",
      "docs/reference/alerts.md#raftarchivebehind",
      "docs/reference/alerts.md#raftarchivegap",
      "docs/reference/alerts.md#raftbackupfailed",
      "docs/reference/alerts.md#raftbackupnotscheduled",
      "docs/reference/alerts.md#raftbackupoverdue",
      "docs/reference/alerts.md#raftcertificateexpired",
      "docs/reference/alerts.md#raftcertificatenotrenewed",
      "docs/reference/alerts.md#raftclusterdegraded",
      "docs/reference/alerts.md#raftclusterscaleblocked",
      "docs/reference/alerts.md#raftclusterstalled",
      "docs/reference/alerts.md#raftclusterunavailable",
      "docs/reference/alerts.md#raftdatabasedamaged",
      "docs/reference/alerts.md#raftleaderchangesoften",
      "docs/reference/alerts.md#raftmemberbehind",
      "docs/reference/alerts.md#raftmemberdiverged",
      "docs/reference/alerts.md#raftmemberdown",
      "docs/reference/alerts.md#raftmembersdiffer",
      "docs/reference/alerts.md#raftmirrorbehind",
      "docs/reference/alerts.md#raftmirrorsourcewritten",
      "docs/reference/alerts.md#raftmirrorstopped",
      "docs/reference/alerts.md#raftoperatordown",
      "docs/reference/alerts.md#raftoperatorfailing",
      "docs/reference/alerts.md#raftoperatorforbidden",
      "docs/reference/alerts.md#raftoperatornotready",
      "docs/reference/alerts.md#raftrotationunfinished",
      "docs/reference/alerts.md#raftscruboverdue",
      "docs/reference/alerts.md#rafttrialrestorefailed",
      "docs/reference/alerts.md#raftusernearcalllimit",
      "docs/reference/alerts.md#raftusernearstoragelimit",
      "docs/reference/alerts.md#raftusernearwatchlimit",
      "docs/reference/alerts.md#raftusernotready",
      "docs/reference/alerts.md#raftvaluesdamaged",
      "docs/reference/alerts.md#raftvaluesrepaired",
      "docs/reference/alerts.md#raftvolumefilling",
      "docs/reference/alerts.md#raftvolumefull",
      "docs/reference/conditions.md",
    ],
  ],
  [
    "2744f6b",
    [
      "docs/decisions/reads.md",
      "docs/extending/clients.md",
      "docs/operating/installing.md#without-helm",
      "docs/reference/alerts.md#raftdiskslow",
      "docs/reference/alerts.md#rafttimersfailed",
      "docs/reference/alerts.md#raftwritesdiffer",
      "docs/weaknesses.md#large-revisions-reach-a-watch-in-parts",
    ],
  ],
  [
    "ae8b5ad",
    [
      "docs/decisions/syncs.md",
      "docs/extending/http.md",
      "docs/reference/alerts.md#raftcareplaced",
      "docs/reference/alerts.md#rafthistorycompactedearly",
      "docs/reference/alerts.md#raftindexfailed",
    ],
  ],
];

it("lists the links of every release", () => {
  expect(RELEASED_LINKS.map(([commit]) => commit)).toEqual(
    RELEASES.map(({ commit }) => commit.slice(0, 7)),
  );
});

it("the released links resolve", () => {
  expect(RELEASED_LINKS.flatMap(([, links]) => links).filter(isBroken)).toEqual([]);
});

it("the links that the next release will contain resolve", () => {
  const links = ["src", "charts", "crds", "manifests"].flatMap((folder) =>
    readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => /\.(?:tsx?|yaml|json|txt|tpl)$/.test(file))
      .map((file) => readFileSync(path.join(folder, file), "utf8"))
      .flatMap((text) => text.match(/docs\/[a-z/-]+\.md(?:#[\w-]+)?/g) ?? []),
  );

  expect(links).not.toEqual([]);
  expect(links.filter(isBroken)).toEqual([]);
});
