import type { KvClientOptions } from "../../../etcd-client/kv-client.ts";
import type { MirrorClock } from "../../../mirror/ports.ts";
import { MirrorProblem, Overtaken } from "../../../mirror/problems.ts";
import { HostError } from "../../../operator/crd/host-error.ts";
import { CertificateError } from "../../../tls/pem.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { clientTarget, NoMembersError } from "../connect/client-target.ts";
import { type CredentialAdvice, failureText } from "../connect/failure-texts.ts";
import { CliError } from "../shell/cli-error.ts";
import { type Command, usage } from "../shell/command-line.ts";
import type { CommandContext } from "../shell/context.ts";
import { isInKubernetes } from "../shell/in-kubernetes.ts";
import { pause } from "../../../utils/pause.ts";
import { GrpcStore } from "../../../mirror/adapters/grpc-store.ts";
import { MemberLink, type Side } from "../../../mirror/adapters/member-link.ts";

export const WALL_CLOCK: MirrorClock = { now: () => Date.now(), sleep: pause };

/** Returns the empty string without the option. An empty value must not mean the whole cluster. */
export function tenantOption({ values }: Command, option: "tenant" | "from-tenant"): string {
  const name = values.get(option);
  if (name !== undefined && !/^[!-~]{1,512}$/.test(name)) {
    throw usage(
      `--${option} must be the status.userName of a RaftUser, such as team-a/vc1, found ${JSON.stringify(name)}`,
    );
  }
  return name ?? "";
}

/** @throws CliError if it is not clear which cluster is meant. */
export async function targetSide(
  context: CommandContext,
): Promise<Side & { readonly first: KvClientOptions }> {
  const tenant = tenantOption(context.command, "tenant");
  const first = await clientTarget(context);
  // The port-forwards to a cluster in Kubernetes stay open, so they are not created again.
  const find = async () => (isInKubernetes(context) ? first : await clientTarget(context)).options;
  return { ...sideOf({ name: "Target", tenant, options: find }), first: first.options };
}

/** Completes a side, so that a failed lookup of its options is a problem that a mirror retries. */
export function sideOf(
  { name, tenant, options }: Pick<Side, "name" | "tenant" | "options">,
  advice?: CredentialAdvice,
): Side {
  const failed = (error: unknown): never => {
    if (
      error instanceof NoMembersError ||
      error instanceof CertificateError ||
      error instanceof HostError
    ) {
      throw new MirrorProblem(`${name}Unreachable`, error.message);
    }
    throw error instanceof CliError ? new MirrorProblem(`${name}Refused`, error.message) : error;
  };
  return {
    name,
    tenant,
    options: () => options().catch(failed),
    describe: (failure) => failureText(failure, advice),
    firstEndpoint: 0,
  };
}

/**
 * Runs a command on one keyspace. The connection outlives Ctrl-C, so that the command can still
 * take back what it has begun.
 */
export async function withKeyspace<Result>(
  context: CommandContext,
  use: (keyspace: GrpcStore) => Promise<Result>,
): Promise<Result> {
  const ended = new AbortController();
  try {
    const side = await targetSide({ ...context, signal: ended.signal });
    return await use(new GrpcStore(new MemberLink({ ...side, isPatient: true }, ended.signal)));
  } catch (error) {
    if (error instanceof Overtaken) {
      throw new CliError(`${error.message}: run this command again`, EXIT_CODE.temporary);
    }
    if (error instanceof MirrorProblem) {
      const isAway = error.reason === "TargetUnreachable";
      throw new CliError(error.message, isAway ? EXIT_CODE.unavailable : EXIT_CODE.failure);
    }
    throw error;
  } finally {
    ended.abort();
  }
}
