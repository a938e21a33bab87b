import type { MemberStatus, RaftCluster } from "../../../operator/crd/api-types.ts";
import {
  REPLACE_MEMBER,
  replaceRequestOf,
  replaceRequestText,
} from "../../../operator/crd/replace-request.ts";
import { conditionOf } from "../../../operator/verdicts/verdict.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { ClusterHandle } from "../clusters/cluster-handle.ts";
import { findHandle } from "../clusters/find-handle.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import { findCluster } from "../clusters/local-clusters.ts";
import { checkLocalRoom, dataBytesOf } from "../clusters/local-room.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage, withValue } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import { resultLine } from "../shell/result.ts";
import { askSupportedNodes } from "../status/node-answers.ts";
import { planReplacement } from "./replacement-plan.ts";

const ASK_DEADLINE_MS = 5000;

interface Target {
  readonly cluster: ClusterHandle;
  readonly clusterID: string;
  readonly member: MemberStatus;
}

/**
 * Runs `raftctl member replace`: checks that the member can be replaced, shows the plan, and asks
 * the operator to execute it. The operator repeats all checks before each step.
 */
export async function memberReplace(given: CommandContext): Promise<ExitCode> {
  const [podName = ""] = given.command.arguments;
  const context = inClusterOf(given, podName);
  const { command, terminal, signal } = context;
  if (command.flags.has("cancel") && command.flags.has("dry-run")) {
    throw usage("--cancel and --dry-run cannot be used together");
  }
  const cluster = await findHandle(context);
  const resource = await cluster.read();
  const member = memberOn(resource, podName);
  const target = { cluster, clusterID: resource.status?.clusterID ?? "", member };
  if (command.flags.has("cancel")) {
    return await cancel(context, target);
  }
  checkNoOtherRequest(context, resource, member);
  const { nodeID } = member;
  const request = { nodeID, acceptsDataLoss: command.flags.has("accept-data-loss") };
  const answers = await askSupportedNodes(await cluster.admins(), {
    deadlineMs: ASK_DEADLINE_MS,
    signal,
  });
  const commandLine = (words: string): string => hintLine(context, words);
  const plan = planReplacement(
    { resource, answers, isLocal: cluster.isLocal, commandLine },
    request,
  );
  if (plan.kind === "refused") {
    throw new CliError(`nothing was changed: ${plan.why}`, EXIT_CODE.failure);
  }
  if (cluster.isLocal && resource.spec.storage.retentionPolicy.whenScaled === "Retain") {
    const { folder } = await findCluster(context);
    await checkLocalRoom(folder, {
      bytes: dataBytesOf(folder, member.ordinal),
      purpose: `the new member, beside the kept folder of ${podName},`,
    });
  }
  const { steps, warnings } = plan;
  for (const line of [
    `To replace ${podName}, the operator will:`,
    ...steps.map((step, at) => `  ${at + 1}. ${step}`),
    ...warnings.map((warning) => `Warning: ${warning}.`),
  ]) {
    terminal[command.flags.has("json") ? "note" : "out"](line);
  }
  const result = { cluster: resource.metadata.name, podName, nodeID, steps, warnings };
  const isDryRun = command.flags.has("dry-run");
  if (isDryRun || !(await confirm(context, `Replace ${podName}?`))) {
    terminal.out(resultLine(context, "nothing was changed", { ...result, replaced: false }));
    return isDryRun ? EXIT_CODE.ok : EXIT_CODE.failure;
  }
  await cluster.request(REPLACE_MEMBER, (current) => {
    checkNoOtherRequest(context, current, member);
    return replaceRequestText(target.clusterID, request);
  });
  const newNodeID = await untilReplaced(context, target);
  const sentence =
    newNodeID === null
      ? `${podName} is removed, and spec.replicas asks for no member in its place`
      : `${podName} is replaced: node ${newNodeID} has taken the place of node ${nodeID}`;
  terminal.out(resultLine(context, sentence, { ...result, replaced: true, newNodeID }));
  return EXIT_CODE.ok;
}

/** Selects the cluster that the pod's name begins with, unless `--cluster` names one. */
function inClusterOf(context: CommandContext, podName: string): CommandContext {
  const [, name] = /^(.+)-\d+$/.exec(podName) ?? [];
  if (name === undefined) {
    throw usage(`POD must be a member's name, such as demo-1, found ${JSON.stringify(podName)}`);
  }
  const { command } = context;
  return command.values.has("cluster")
    ? context
    : { ...context, command: withValue(command, "cluster", name) };
}

function memberOn({ metadata, status }: RaftCluster, podName: string): MemberStatus {
  const voters = (status?.members ?? []).filter(({ role }) => role === "Voter");
  const member = voters.find((voter) => voter.podName === podName);
  if (member === undefined) {
    const names = voters.map((voter) => voter.podName).join(", ") || "none";
    throw new CliError(
      `${podName} is not a voting member of ${metadata.name}, whose voters are: ${names}`,
      EXIT_CODE.failure,
    );
  }
  return member;
}

/** A cluster holds one request, so another one would withdraw a replacement that is under way. */
function checkNoOtherRequest(
  context: CommandContext,
  resource: RaftCluster,
  { nodeID }: MemberStatus,
): void {
  const earlier = replaceRequestOf(resource)?.nodeID;
  const { members = [], operation } = resource.status ?? {};
  if (earlier === undefined || earlier === nodeID) {
    return;
  }
  const waiting = members.find((member) => member.nodeID === earlier)?.podName;
  if (waiting !== undefined || operation?.nodeID === earlier) {
    const advice =
      waiting === undefined
        ? ""
        : `, or withdraw it with ${hintLine(context, `member replace ${waiting} --cancel`)}`;
    throw new CliError(
      `the replacement of node ${earlier} was requested earlier: wait until it has ended${advice}`,
      EXIT_CODE.failure,
    );
  }
}

function withdraw({ cluster, member }: Target): Promise<void> {
  return cluster.request(REPLACE_MEMBER, (current) => {
    if (replaceRequestOf(current)?.nodeID !== member.nodeID) {
      throw new CliError(`no replacement of ${member.podName} is requested`, EXIT_CODE.failure);
    }
    return null;
  });
}

async function cancel(context: CommandContext, target: Target): Promise<ExitCode> {
  await withdraw(target);
  const { podName, nodeID } = target.member;
  const sentence = `the request is withdrawn: ${podName} stays, unless it has just been removed`;
  context.terminal.out(resultLine(context, sentence, { podName, nodeID, cancelled: true }));
  return EXIT_CODE.ok;
}

/**
 * Prints the progress until the cluster is complete again. Returns the new member's node id, or
 * null if the cluster needs none. A request that the operator refuses or never takes up is
 * withdrawn, so that it cannot take effect days later.
 */
async function untilReplaced(context: CommandContext, target: Target): Promise<string | null> {
  const { nodeID, ordinal, podName } = target.member;
  let hasBegun = false;
  const judge = async (resource: RaftCluster): Promise<Verdict<string | null>> => {
    const { clusterID, members = [], operation } = resource.status ?? {};
    const isMember = members.some((member) => member.nodeID === nodeID);
    if (clusterID !== target.clusterID) {
      throw new CliError("the cluster has another id now: see status", EXIT_CODE.failure);
    }
    if (isMember && replaceRequestOf(resource)?.nodeID !== nodeID) {
      throw new CliError("somebody has withdrawn the request", EXIT_CODE.failure);
    }
    const successor = members.find((member) => member.ordinal === ordinal);
    const isComplete = operation === undefined && members.length >= resource.spec.replicas;
    if (!isMember && isComplete && successor?.ready !== false) {
      return { kind: "done", result: successor?.nodeID ?? null };
    }
    hasBegun ||= !isMember || operation?.nodeID === nodeID;
    const blocked = conditionOf(resource, "ScaleBlocked");
    // Until the operator has seen the request, the condition may be about an automatic replacement.
    const isRefused =
      blocked?.reason === "ReplacementRefused" && blocked.message.startsWith(`${podName} `);
    if (isMember && hasBegun && isRefused) {
      await withdraw(target);
      throw new CliError(`the request is withdrawn: ${blocked.message}`, EXIT_CODE.failure);
    }
    const ready = conditionOf(resource, "Ready");
    const progress = ready?.status === "False" ? ready.message : "waiting for the operator";
    const late = async (): Promise<CliError> => {
      if (!hasBegun) {
        await withdraw(target);
      }
      return new CliError(
        hasBegun
          ? `${podName} is not replaced yet, and the operator continues: see status`
          : `the operator has not begun, so the request is withdrawn: ${progress}`,
        EXIT_CODE.unavailable,
      );
    };
    return { kind: "waiting", progress, late };
  };
  return await follow(context, { look: () => target.cluster.read().then(judge) });
}
