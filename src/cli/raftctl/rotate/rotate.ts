import type { Credential, RaftCluster, RotationStatus } from "../../../operator/crd/api-types.ts";
import {
  activeRotation,
  CREDENTIALS,
  ROTATE,
  ROTATION_STEPS,
  waitsForOwner,
  whyNotRotatable,
} from "../../../operator/crd/rotation.ts";
import { credentialsRotatedVerdict } from "../../../operator/verdicts/credentials-rotated.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import type { ClusterHandle } from "../clusters/cluster-handle.ts";
import { findHandle } from "../clusters/find-handle.ts";
import { follow, type Verdict } from "../clusters/follow.ts";
import { CliError } from "../shell/cli-error.ts";
import { timeoutSeconds } from "../shell/command-line.ts";
import { confirm } from "../shell/confirm.ts";
import { type CommandContext, givenOptions, hintLine } from "../shell/context.ts";
import { KUBECTL_OPTIONS } from "../shell/options.ts";
import { nextRequest, openRequest, type Wish, wishOf } from "./next-request.ts";

const BEFORE_REVOKING: Readonly<Record<Credential, string>> = {
  "admin-token":
    "Update every copy of the admin token, such as the source Secret of a standby's RaftMirror.",
  "members-ca":
    "Update every copy of ca.crt, and restart the clients that read it only when they start. kube-apiserver is one of them.",
  "users-ca":
    "Update every copy of a client certificate, and restart the clients that read theirs only when they start. Have cert-manager issue its certificates again.",
};

/** Kamaji watches its user's Secret, which changes when either CA is rotated. */
const KAMAJI_ADVICE =
  "If you use Kamaji, it updates and restarts its control planes by itself. Wait until every TenantControlPlane is Ready.";

const AFTER_A_LEAK: Readonly<Record<Credential, string>> = {
  "admin-token": "If the old token has leaked, check the audit log for changes to users and roles.",
  "members-ca":
    "If the old members' CA has leaked, restart the clients again in a few minutes, so that they stop trusting it.",
  "users-ca":
    "If the old users' CA has leaked, check the audit log for changes to users and roles.",
};

/**
 * Runs `raftctl rotate`. The operator does the work, so the command can be interrupted and run
 * again at any time.
 */
export async function rotate(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const wish = wishOf(command);
  timeoutSeconds(command);
  const sinceMs = context.clock.now();
  const cluster = await findHandle(context, { afterStart: "resumes an unfinished rotation" });
  const before = await cluster.read();
  const planned = nextRequest(before, wish);
  if (wish.names.includes("all")) {
    for (const why of CREDENTIALS.flatMap((one) => whyNotRotatable(before, one) ?? [])) {
      terminal.note(`left out: ${why}`);
    }
  }
  if (planned !== null && wish.action === "skip-client-wait") {
    const restart = planned.credentials.includes("members-ca")
      ? ", and kube-apiserver must be restarted"
      : "";
    terminal.note(
      `Clients of ${before.metadata.name} that use the old credentials will fail until they load the new ones${restart}.`,
    );
    if (!(await confirm(context, "Skip the wait for clients?"))) {
      terminal.note("nothing was changed");
      return EXIT_CODE.failure;
    }
  }
  const id = await submit(cluster, wish);
  // The status asks for --continue until the operator has seen the answer, which is not progress.
  const answered = waitsForOwner(before) ? activeRotation(before) : null;
  const shown = answered === null ? "" : stepLine(answered);
  const after =
    id === null
      ? before
      : await follow(context, {
          sinceMs,
          shown,
          look: async () => judge(context, await cluster.read(), id),
        });
  const rotation = after.status?.rotation ?? null;
  const lines = command.flags.has("json")
    ? [JSON.stringify({ cluster: before.metadata.name, rotation })]
    : describe(context, after);
  for (const line of lines) {
    terminal.out(line);
  }
  const isAsWished =
    rotation?.phase !== "Failed" &&
    (rotation?.phase === "Cancelled") === (wish.action === "cancel");
  return isAsWished ? EXIT_CODE.ok : EXIT_CODE.failure;
}

/** Writes the request if there is one. Returns the id of the rotation to follow, or null. */
async function submit(cluster: ClusterHandle, wish: Wish): Promise<string | null> {
  let id: string | null = null;
  await cluster.request(ROTATE, (seen) => {
    const request = nextRequest(seen, wish);
    id = (request ?? openRequest(seen) ?? seen.status?.rotation)?.id ?? null;
    return request === null
      ? (seen.metadata.annotations?.[ROTATE] ?? null)
      : JSON.stringify(request);
  });
  return id;
}

/** The command is done when the rotation has ended or needs its owner. */
function judge(context: CommandContext, resource: RaftCluster, id: string): Verdict<RaftCluster> {
  const rotation = resource.status?.rotation?.id === id ? resource.status.rotation : null;
  if (rotation !== null && (activeRotation(resource) === null || waitsForOwner(resource))) {
    return { kind: "done", result: resource };
  }
  if (openRequest(resource)?.id !== id) {
    const { cause } = activeRotation(resource) ?? {};
    if (cause !== undefined) {
      context.terminal.note(
        `that rotation is over, and the operator has begun another, because ${cause}`,
      );
      return { kind: "done", result: resource };
    }
    throw new CliError(
      "the request was refused or replaced: the events of the RaftCluster say why",
      EXIT_CODE.failure,
    );
  }
  return {
    kind: "waiting",
    progress: rotation === null ? "waiting for the operator to begin" : stepLine(rotation),
    late: () =>
      new CliError(
        `the rotation has not finished yet, and continues without this command: follow it with ${againLine(context, resource)}`,
        EXIT_CODE.unavailable,
      ),
  };
}

function stepLine({ phase, message }: RotationStatus): string {
  return `[${ROTATION_STEPS.indexOf(phase) + 1}/${ROTATION_STEPS.length}] ${phase}: ${message}`;
}

function describe(context: CommandContext, cluster: RaftCluster): readonly string[] {
  const rotation = cluster.status?.rotation;
  if (rotation === undefined) {
    return [
      `The credentials of ${cluster.metadata.name} have never been rotated. To begin, name ${CREDENTIALS.join(", ")} or all.`,
    ];
  }
  const { phase, credentials, message, since } = rotation;
  if (phase === "WaitingForClients") {
    return [
      stepLine(rotation),
      "The rotation is NOT finished. The Secrets have the new credentials, so prepare the clients now:",
      ...credentials.map((credential) => `- ${BEFORE_REVOKING[credential]}`),
      ...(credentials.some((one) => one !== "admin-token") ? [`- ${KAMAJI_ADVICE}`] : []),
      `Then run: ${againLine(context, cluster)} --continue`,
    ];
  }
  const verdict = credentialsRotatedVerdict(cluster);
  return [
    `${phase} at ${since} (${credentials.join(", ")}): ${message}`,
    ...(phase === "Complete"
      ? credentials.map((credential) => `- ${AFTER_A_LEAK[credential]}`)
      : []),
    ...(verdict?.reason === "EarlierRotationUnfinished" ? [`Warning: ${verdict.message}`] : []),
  ];
}

function againLine(context: CommandContext, { metadata }: RaftCluster): string {
  const { command } = context;
  const where = `${command.flags.has("kubernetes") ? " --kubernetes" : ""}${givenOptions(command, KUBECTL_OPTIONS)}`;
  return hintLine(context, `rotate --cluster ${metadata.name}${where}`);
}
