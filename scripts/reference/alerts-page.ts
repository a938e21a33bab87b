import type { AlertRule } from "./alert-rules.ts";
import { ALERTS, type AlertText } from "./alerts.ts";
import { code, linkTo, table } from "./markdown.ts";

const TEXTS = "scripts/reference/alerts.ts";
const METRIC = /\b(?:raft|controller_runtime|leader_election)_\w+/g;

/**
 * Returns the paragraphs of docs/reference/alerts.md.
 *
 * @throws Error if the rules and their texts do not match.
 */
export function alertsPage(rules: readonly AlertRule[]): readonly string[] {
  const names = Object.values(ALERTS).flatMap((texts) => Object.keys(texts));
  const unexplained = rules.find(({ name }) => !names.includes(name));
  if (unexplained !== undefined) {
    throw new Error(`${unexplained.name} has no text: add one to ${TEXTS}`);
  }
  const ruleOf = (name: string): AlertRule => {
    const rule = rules.find((one) => one.name === name);
    if (rule === undefined) {
      throw new Error(`${name} has no rule: remove its text from ${TEXTS}`);
    }
    return rule;
  };
  return [
    "# Alerts",
    `This page is the runbook for the ${rules.length} alerts of the Helm chart. [Monitoring](../operating/monitoring.md) explains how to install them. A *critical* alert means that clients cannot write or soon cannot connect, or that data may be lost.`,
    "In the commands, replace `NAME` with the alert's label `raftcluster`, and add `--namespace` with its label `namespace`.",
    "To read an alert's PromQL, change its threshold or mute it, see [Monitoring](../operating/monitoring.md#alerts).",
    table(
      ["alert", "severity", "summary"],
      names.map(ruleOf).map(({ name, severity, summary }) => [linkTo(name), severity, summary]),
    ),
    ...Object.entries(ALERTS).flatMap(([topic, texts]) =>
      [`## ${topic}`].concat(
        Object.entries(texts).flatMap(([name, text]) => alertSection(ruleOf(name), text)),
      ),
    ),
  ];
}

function alertSection(rule: AlertRule, text: AlertText): readonly string[] {
  checkNumbers(rule, text);
  const metrics = [...new Set(rule.expression.match(METRIC))].map(
    (name) =>
      `${code(name)} (${/^raft_(?!operator_)/.test(name) ? "PodMonitor" : "ServiceMonitor"})`,
  );
  return [
    `### ${rule.name}`,
    [
      `- **Severity:** ${rule.severity}`,
      `- **Fires when** ${text.when}. This must last for ${durationInWords(rule)}.`,
      `- **Metrics:** ${metrics.join(", ")}`,
    ].join("\n"),
    text.meaning,
    text.steps.map((step, at) => `${at + 1}. ${step}`).join("\n"),
  ];
}

function checkNumbers({ name, expression }: AlertRule, { numbers = "" }: AlertText): void {
  const found = (expression.match(/\b\d[\w.]*/g) ?? [])
    .filter((number) => number !== "0" && number !== "1")
    .join(" ");
  if (found !== numbers) {
    throw new Error(
      `${name} has the numbers "${found}", but its text was written for "${numbers}": update ${TEXTS}`,
    );
  }
}

function durationInWords({ name, duration }: AlertRule): string {
  const [, count, unit] = /^(\d+)([mh])$/.exec(duration) ?? [];
  if (count === undefined) {
    throw new Error(`${name} must give its duration in minutes or hours, found ${duration}`);
  }
  return `${count} ${unit === "h" ? "hour" : "minute"}${count === "1" ? "" : "s"}`;
}
