import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type ClusterView, type NodeAnswer, viewOfAnswers } from "../status/cluster-view.ts";
import { timeoutSeconds, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { type Asked, askedOf, requirePods } from "../status/node-answers.ts";
import { ask, assignedOf, type CheckRun } from "./check-calls.ts";
import { CheckProgress } from "./check-progress.ts";
import { type CheckFacts, type CheckResult, resultLines, resultOf } from "./check-result.ts";
import { compareMembers } from "./compare-members.ts";
import { commandFor, findings } from "../status/findings.ts";
import { scrubMember, type ScrubOutcome } from "./scrub-member.ts";

const EXIT_CODES: Readonly<Record<CheckResult["result"], ExitCode>> = {
  Clean: EXIT_CODE.ok,
  Repaired: EXIT_CODE.ok,
  Incomplete: EXIT_CODE.unavailable,
  Different: EXIT_CODE.io,
  Damaged: EXIT_CODE.io,
};

const SCRUB_ENDS: Readonly<Record<ScrubOutcome["kind"], string>> = {
  passed: "the scrub passed",
  damaged: "the scrub left damage",
  unchecked: "not checked",
};

/**
 * Runs `raftctl check`. All members scrub (read and verify) their stored data at the same time, and
 * then their state hashes are compared. The comparison comes second because a member cannot hash a
 * damaged value that it has not repaired yet.
 */
export async function check(context: CommandContext): Promise<ExitCode> {
  const { command, terminal, clock, signal } = context;
  const run = { patienceMs: 1000 * timeoutSeconds(command), clock, signal };
  const asked = requirePods(await askedOf(context));
  let facts: CheckFacts;
  try {
    using progress = new CheckProgress(context);
    facts = await runChecks(asked, run, progress);
  } catch (error) {
    if (!signal.aborted) {
      throw error;
    }
    throw new CliError(
      `stopped without a result; the members finish the checks that have started, and ${commandFor(context, "status", asked.name)} shows them`,
      EXIT_CODE.interrupted,
      { cause: error },
    );
  }
  const result = resultOf(facts);
  const lines = command.flags.has("json") ? [JSON.stringify(result)] : resultLines(result);
  lines.forEach((line) => terminal.out(line));
  findings(context, facts.view, result.comparison).forEach((line) => terminal.note(line));
  if (asked.advice !== "" && facts.answers.some(({ status }) => status === null)) {
    terminal.note(asked.advice);
  }
  return EXIT_CODES[result.result];
}

async function runChecks(
  asked: Asked,
  run: CheckRun,
  progress: CheckProgress,
): Promise<CheckFacts> {
  const look = async (): Promise<Members> => {
    progress.reporter(asked.name)("asking the members for their status");
    const members = membersOf(asked, await ask(asked.endpoints, run));
    const answered = members.answers.filter(({ status }) => status !== null);
    progress.finish(asked.name, `${answered.length} of ${members.view.members.length} answered`);
    return members;
  };
  const before = await look();
  const scrubbed = await Promise.all(
    before.answers.map(async (answer) => {
      const { name } = answer.endpoint;
      const outcome = await scrubMember(answer, run, progress.reporter(name));
      const why = outcome.kind === "unchecked" ? `: ${outcome.why}` : "";
      progress.finish(name, `${SCRUB_ENDS[outcome.kind]}${why}`);
      return { answer, outcome };
    }),
  );
  const expected = scrubbed.flatMap(({ answer, outcome }) =>
    outcome.kind === "passed" ? (assignedOf(answer)?.nodeId ?? []) : [],
  );
  const compared = await compareMembers(
    { endpoints: before.answers.map(({ endpoint }) => endpoint), expected: new Set(expected) },
    run,
    progress.reporter("comparison"),
  );
  progress.finish("comparison", compared.kind);
  // Ask the members for their status again, because comparing their state hashes may have found
  // more damaged data, and the membership may have changed.
  const { answers } = await look();
  // If a member's scrub found corrupted data and the member has since stopped responding, use the
  // status that it reported then, so that the corruption still appears in the result.
  const latest = answers.map((answer) => {
    const earlier = scrubbed.find((each) => each.answer.endpoint === answer.endpoint);
    return answer.status === null && earlier?.outcome.kind === "damaged"
      ? { ...answer, status: earlier.outcome.status }
      : answer;
  });
  const scrubs = scrubbed.map(({ answer: { endpoint }, outcome }) => {
    const nodeId = before.view.members.find(({ pod }) => pod === endpoint.name)?.nodeId ?? null;
    return [endpoint.name, { ...outcome, nodeId }] as const;
  });
  return { ...membersOf(asked, latest), scrubs: new Map(scrubs), compared };
}

interface Members {
  /**
   * The cluster as it is displayed. It includes members of the Raft configuration for which no
   * endpoint is known.
   */
  readonly view: ClusterView;
  readonly answers: readonly NodeAnswer[];
}

/**
 * Selects the cluster's members from the status responses. It leaves out nodes that are known not
 * to be members, such as the pods of an old cluster that was replaced in a recovery from quorum
 * loss.
 */
function membersOf({ name, resource }: Asked, all: readonly NodeAnswer[]): Members {
  const clusterIds = new Set(all.flatMap((answer) => assignedOf(answer)?.clusterId ?? []));
  const clusterId = resource?.status?.clusterID;
  if (clusterId === undefined && clusterIds.size > 1) {
    throw usage(
      `the endpoints belong to several clusters (${[...clusterIds].join(", ")}): give those of one cluster`,
    );
  }
  const own = all.filter((answer) => {
    const status = assignedOf(answer);
    return clusterId === undefined || status === null || status.clusterId === clusterId;
  });
  const view = viewOfAnswers(name, own, resource);
  const isConfigurationKnown = own.some((answer) => assignedOf(answer)?.members.length);
  const members = view.members.filter(({ pod, role, nodeId }) => {
    if (role !== "-") {
      return role === "Leader" || role === "Voter" || role === "Learner";
    }
    // A node that did not respond has no known node ID, so only its peer address can show whether
    // it is in the Raft configuration. If that address is unknown too, the node may be a member,
    // and it stays in the list of members to check.
    const endpoint = own.find((answer) => answer.endpoint.name === pod)?.endpoint;
    return nodeId !== null || !isConfigurationKnown || endpoint?.peerAddress === null;
  });
  return {
    view: { ...view, members },
    answers: own.filter(({ endpoint }) => members.some(({ pod }) => pod === endpoint.name)),
  };
}
