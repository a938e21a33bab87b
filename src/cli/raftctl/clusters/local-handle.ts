import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { LocalStore, nextVersion } from "../../../operator/local-host/local-store.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { type CommandContext, hintLine } from "../shell/context.ts";
import type { ClusterHandle } from "./cluster-handle.ts";
import {
  adminEndpoints,
  findCluster,
  type LocalCluster,
  readCluster,
  rootFolder,
  unattended,
} from "./local-clusters.ts";

export interface LocalHandleOptions {
  /**
   * What `local up` does about the command's operation, as in "resumes an unfinished rotation". If
   * this is given, the command ends as soon as the cluster stops. Otherwise it waits, so that it
   * can withdraw its request in the end.
   */
  readonly afterStart?: string;
}

/** @throws CliError if there is no such cluster, or no supervisor that could serve a request. */
export async function localHandle(
  context: CommandContext,
  { afterStart }: LocalHandleOptions,
): Promise<ClusterHandle> {
  const found = await findCluster(context);
  const { key, folder } = found;
  const deleted = (): CliError =>
    new CliError(`local cluster ${key.name} was deleted`, EXIT_CODE.failure);
  const checkRunning = (cluster: LocalCluster): void => {
    const advice = unattended(context, cluster);
    if (advice !== null) {
      throw new CliError(
        afterStart === undefined
          ? advice
          : `local cluster ${key.name} is not running: start it with ${hintLine(context, `local up ${key.name}`)}, which also ${afterStart}`,
        EXIT_CODE.unavailable,
      );
    }
  };
  const look = async (): Promise<LocalCluster> => {
    const cluster = await readCluster(rootFolder(context.command, context.environment), key);
    if (cluster === null) {
      throw deleted();
    }
    if (afterStart !== undefined) {
      checkRunning(cluster);
    }
    return cluster;
  };
  checkRunning(found);
  return {
    isLocal: true,
    read: async () => (await look()).resource,
    admins: async () => await adminEndpoints(await look()),
    backups: async () => [],
    request: async (annotation, next, signal = context.signal) => {
      await new LocalStore({ folder }).change((state) => {
        if (state.resource === null) {
          throw deleted();
        }
        const text = typeof next === "string" ? next : next(state.resource);
        return { ...state, resource: annotated(state.resource, annotation, text) };
      }, signal);
    },
  };
}

function annotated(resource: RaftCluster, annotation: string, text: string | null): RaftCluster {
  const { [annotation]: before = null, ...others } = resource.metadata.annotations ?? {};
  const annotations = text === null ? others : { ...others, [annotation]: text };
  return text === before ? resource : nextVersion(resource, { annotations });
}
