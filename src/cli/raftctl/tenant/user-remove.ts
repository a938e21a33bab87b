import { keyText } from "../../../operator/crd/names.ts";
import { type ManagedUser, UserAdminClient } from "../../../operator/admin/user-admin.ts";
import { declaringResource } from "../../../operator/users/managed-user.ts";
import { clusterKeyOf, toRaftUser, userNameOf } from "../../../operator/users/raft-user.ts";
import { someNames } from "../../../utils/some-names.ts";
import { EXIT_CODE, type ExitCode } from "../../exit-codes.ts";
import { findCluster } from "../clusters/local-clusters.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import type { Asked } from "../status/node-answers.ts";
import { withAdminMember } from "./user-admin-member.ts";

/**
 * Runs `raftctl user remove`, which removes a user that the operator created but whose RaftUser
 * resource no longer exists. If the user is a tenant, its keys and leases are kept.
 */
export async function userRemove(context: CommandContext): Promise<ExitCode> {
  const { command, terminal } = context;
  const [name = ""] = command.arguments;
  const admin = new UserAdminClient();
  return await withAdminMember(context, async ({ asked, endpoint, options }) => {
    const users = await admin.listUsers(endpoint, options);
    const user = users.find((one) => one.name === name);
    if (user === undefined) {
      const known = users.length === 0 ? "none" : someNames(users.map((one) => one.name));
      throw new CliError(
        `there is no managed user ${JSON.stringify(name)}; the cluster has ${known}. Other users are removed with etcdctl user delete`,
        EXIT_CODE.failure,
      );
    }
    await requireNoRaftUser(context, asked, user);
    await admin.deleteUser(endpoint, name, options);
    const kept = user.keyPrefix === "" ? "" : `; its keys below ${user.keyPrefix} are kept`;
    terminal.out(
      command.flags.has("json")
        ? JSON.stringify({ name, keyPrefix: user.keyPrefix })
        : `${name} is removed and can no longer log in${kept}`,
    );
    return EXIT_CODE.ok;
  });
}

/**
 * Checks that the user is no longer declared by a RaftUser resource.
 *
 * @throws CliError if a RaftUser resource declares this user, or might do so; HostError.
 */
async function requireNoRaftUser(
  context: CommandContext,
  { resource, folder }: Asked,
  user: Pick<ManagedUser, "name" | "command">,
): Promise<void> {
  const { command, clock, signal } = context;
  if (folder !== null) {
    const { users = [] } = (await findCluster(context)).state;
    if (users.some((declared) => userNameOf(declared) === user.name)) {
      throw new CliError(
        `${user.name} has a RaftUser, so it would be created again. Check its spec.retentionPolicy, remove it from the manifest, and run local up -f again`,
        EXIT_CODE.failure,
      );
    }
    return;
  }
  const key = declaringResource(user);
  if (key === null) {
    return;
  }
  if (resource === null) {
    if (!command.flags.has("yes")) {
      throw new CliError(
        `without Kubernetes it cannot be checked whether the RaftUser ${keyText(key)} still exists: use kubectl raft user remove, or add --yes if you know that it is gone`,
        EXIT_CODE.usage,
      );
    }
    return;
  }
  // The Kubernetes client is imported lazily, because it takes half a second to load.
  const { KubernetesClusters } = await import("../clusters/kubernetes-clusters.ts");
  const found = await new KubernetesClusters(command, { clock }).findUser(key, signal);
  if (found !== null && keyText(clusterKeyOf(toRaftUser(found))) === keyText(resource.metadata)) {
    throw new CliError(
      `${user.name} has a RaftUser, so the operator would create it again. Check its spec.retentionPolicy, and run kubectl delete raftuser ${key.name} --namespace ${key.namespace}`,
      EXIT_CODE.failure,
    );
  }
}
