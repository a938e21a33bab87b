import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { repositoryPath } from "./repository.ts";

interface Alert {
  readonly alert: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly description: string; readonly runbook_url: string };
}

interface Rules {
  readonly groups: readonly { readonly rules: readonly Alert[] }[];
}

const read = (path: string): string => readFileSync(repositoryPath(path), "utf8");
const FILES = "charts/raft-operator/files";
const alerts = readdirSync(repositoryPath(FILES))
  .filter((name) => name.endsWith("alerts.yaml"))
  .flatMap((name) => (parse(read(`${FILES}/${name}`)) as Rules).groups)
  .flatMap(({ rules }) => rules);

/** As GitHub makes it from a heading. */
function anchorOf(heading: string): string {
  return heading
    .toLowerCase()
    .replaceAll(/[^\w\s-]/g, "")
    .replaceAll(" ", "-");
}

describe("the alerts", () => {
  it("are those of the manual's table, with the same severities", () => {
    const rows = [...read("docs/operating/monitoring.md").matchAll(/^\| \[.*?\|(.*)\|(.*)\|$/gm)];
    const named = (cell: string, severity: string): readonly string[] =>
      (cell.match(/Raft\w+/g) ?? []).map((name) => `${name} ${severity}`);
    const listed = rows.flatMap(([, critical = "", warning = ""]) => [
      ...named(critical, "critical"),
      ...named(warning, "warning"),
    ]);

    expect(listed.toSorted()).toEqual(
      alerts.map(({ alert, labels }) => `${alert} ${labels.severity}`).toSorted(),
    );
  });

  it.each(alerts)("$alert has a command to begin with, for those without the link", (alert) => {
    expect(alert.annotations.description).toMatch(/`kubectl [^`]+`/);
  });

  it.each(alerts)("$alert links to a section of the manual", ({ annotations }) => {
    const [page = "", anchor = ""] = annotations.runbook_url.split("#");
    const headings = [...read(page).matchAll(/^#+ (.*)$/gm)].map(([, heading = ""]) => heading);

    expect(headings.map(anchorOf)).toContain(anchor);
  });
});
