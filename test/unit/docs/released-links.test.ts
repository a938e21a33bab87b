import { readdirSync, readFileSync } from "node:fs";
import { posix as path } from "node:path";
import { expect, it } from "vitest";
import { SUPPORTED_RELEASE } from "../../suites/roll/released-build.ts";
import { isBroken } from "./markdown.ts";

/**
 * The links to the manual in the alerts, messages, CRDs and chart of the supported release, whose
 * installations keep showing them. To list the links of a new release, run this command, and leave
 * out those that are only in comments:
 *
 *     git grep -hoE 'docs/[a-z/-]+\.md(#[a-z0-9_-]+)?' COMMIT -- src charts crds manifests ':!*.md'
 */
const RELEASED = {
  version: "0.7.0",
  links: [
    "docs/operating/damage.md",
    "docs/operating/installing.md#without-a-container",
    "docs/operating/installing.md#without-helm",
    "docs/operating/monitoring.md",
    "docs/operating/production.md",
    "docs/operating/zones.md",
    "docs/reference/alerts.md#raftarchivebehind",
    "docs/reference/alerts.md#raftarchivegap",
    "docs/reference/alerts.md#raftbackupfailed",
    "docs/reference/alerts.md#raftbackupnotscheduled",
    "docs/reference/alerts.md#raftbackupoverdue",
    "docs/reference/alerts.md#raftcareplaced",
    "docs/reference/alerts.md#raftcertificateexpired",
    "docs/reference/alerts.md#raftcertificatenotrenewed",
    "docs/reference/alerts.md#raftclaimdeleted",
    "docs/reference/alerts.md#raftclientcertificateexpires",
    "docs/reference/alerts.md#raftclusterdegraded",
    "docs/reference/alerts.md#raftclusterscaleblocked",
    "docs/reference/alerts.md#raftclusterstalled",
    "docs/reference/alerts.md#raftclusterunavailable",
    "docs/reference/alerts.md#raftdatabasedamaged",
    "docs/reference/alerts.md#raftdiskslow",
    "docs/reference/alerts.md#rafthistorycompactedearly",
    "docs/reference/alerts.md#raftindexfailed",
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
    "docs/reference/alerts.md#rafttimersfailed",
    "docs/reference/alerts.md#rafttrialrestorefailed",
    "docs/reference/alerts.md#raftusernearcalllimit",
    "docs/reference/alerts.md#raftusernearstoragelimit",
    "docs/reference/alerts.md#raftusernearwatchlimit",
    "docs/reference/alerts.md#raftusernotready",
    "docs/reference/alerts.md#raftvaluesdamaged",
    "docs/reference/alerts.md#raftvaluesrepaired",
    "docs/reference/alerts.md#raftvolumefilling",
    "docs/reference/alerts.md#raftvolumefull",
    "docs/reference/alerts.md#raftwritesdiffer",
    "docs/reference/alerts.md#raftzonesunbalanced",
    "docs/reference/conditions.md",
    "docs/reference/formats.md",
    "docs/reference/raftcluster.md",
  ],
};

it("the links of the supported release resolve", () => {
  expect(RELEASED.version).toBe(SUPPORTED_RELEASE.version);
  expect(RELEASED.links.filter(isBroken)).toEqual([]);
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
