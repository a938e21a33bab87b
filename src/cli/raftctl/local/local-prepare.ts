import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { API_GROUP, API_VERSION, KIND } from "../../../operator/crd/api-types.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import { whyUnsupported } from "../../../operator/crd/custom-machine.ts";
import type { ClusterKey } from "../../../operator/crd/names.ts";
import { mergeFile } from "../../../operator/local-host/apply-file.ts";
import {
  clusterFolder,
  hasVolumes,
  localVolumes,
  runLock,
} from "../../../operator/local-host/local-host.ts";
import { applied, LocalStore } from "../../../operator/local-host/local-store.ts";
import type { LocalState } from "../../../operator/local-host/local-store.ts";
import { withModule } from "../../../operator/local-host/module-rollout.ts";
import type { JsonObject } from "../../../operator/crd/schema.ts";
import { isRestoreUnfinished } from "../../../process/identity/unfinished-restore.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import { usage } from "../shell/command-line.ts";
import { hintLine } from "../shell/context.ts";
import type { CommandContext } from "../shell/context.ts";
import { namespaceOf, requireName, rootFolder } from "../clusters/local-clusters.ts";
import { planModuleChange } from "./local-module.ts";
import { announceShrinking } from "./local-shrinking.ts";
import { checkLoweredSize } from "./local-size.ts";
import { type ManifestFile, readManifest } from "./manifest-file.ts";
import { announceRemovals, checkUsers, withUsers } from "./users-apply.ts";
import { errorCode } from "../../../utils/thrown.ts";
import { scaled } from "./local-replicas.ts";

/** The default name of a new cluster. */
const NAME_DEFAULT = "demo";
/**
 * Matches this project's own container images, which run the same Raft node program that raftctl
 * starts locally.
 */
const OWN_IMAGE = /(^|\/)raftcluster([:@]|$)/;

interface Wanted {
  readonly key: ClusterKey;
  /** The manifest to apply, or null if the cluster should stay as it was. */
  readonly manifest: ManifestFile | null;
  /**
   * Throws the error for a field that the existing cluster refuses, with the field's line in the
   * manifest.
   */
  readonly rethrow: (error: unknown) => never;
}

/**
 * Writes the RaftCluster resource that `local up` will run. It comes from the manifest, if there is
 * one. Otherwise an existing cluster keeps its resource, and a new cluster gets three members.
 *
 * @throws CliError if the cluster cannot run as specified or, unless `mayRun`, if it is already
 * running. Nothing is changed then.
 */
export async function prepareCluster(
  context: CommandContext,
  options: { readonly mayRun: boolean },
): Promise<{ readonly root: string; readonly key: ClusterKey }> {
  const { command, environment, signal } = context;
  const root = rootFolder(command, environment);
  const stateMachine = await stateMachineOf(context);
  const { key, manifest, rethrow } = await wantedOf(context);
  const written = manifest?.written ?? null;
  const replicas = command.values.get("replicas");
  const folder = clusterFolder(root, key);
  const holder = await runLock(folder).holder();
  const stop = hintLine(context, `local stop ${key.name}`);
  if (holder !== null && !options.mayRun) {
    const rest =
      replicas !== undefined
        ? `nothing was changed; ${hintLine(context, `local scale ${key.name}`)} --replicas N resizes it`
        : written === null
          ? `nothing was changed; ${hintLine(context, `status ${key.name}`)} shows it, ${stop} stops it`
          : `stop that first (${stop}), or add --detach to apply the manifest while it runs`;
    throw new CliError(
      `${key.name} is already run by process ${holder.pid}: ${rest}`,
      EXIT_CODE.unavailable,
    );
  }
  const store = new LocalStore({ folder });
  const before = await store.read();
  await checkStateMachine({ key, folder, before, stateMachine });
  const moduleChange = await planModuleChange(context, { root, key }, stateMachine);
  const isNew = before.resource === null;
  if (isNew && (await isRestoreUnfinished(localVolumes(folder).dataFolder(0)))) {
    const again = hintLine(context, `snapshot restore FILE ${key.name}`);
    throw new CliError(
      `the restore of a snapshot to ${key.name} was not finished: run it again (${again}), or give the new cluster another name`,
      EXIT_CODE.configuration,
    );
  }
  if (manifest !== null) {
    const runsKeys = (stateMachine ?? before.stateMachine) === undefined;
    const hasTls = before.resource?.status?.tls !== undefined;
    await checkFields(context, manifest, { folder, key, runsKeys, hasTls });
    const cluster = preview(
      () => applied(before.resource, mergeFile(before.resource, manifest.written), Date.now()),
      rethrow,
    );
    await checkUsers(manifest.users, {
      folder,
      cluster,
      stored: before.users ?? [],
      runsKeys,
      mayDeleteKeys: context.command.flags.has("yes"),
    });
  }
  if (written !== null || isNew || replicas !== undefined) {
    const isKept = isNew && (await hasVolumes(folder, key));
    const document = written ?? (isNew ? newDocument(key, isKept ? before : null) : null);
    // Like `local scale`, --replicas is no part of the file that counts as last applied.
    const next = (resource: RaftCluster | null, nowMs: number): RaftCluster => {
      const merged =
        resource !== null && document === null
          ? resource
          : applied(resource, mergeFile(resource, document ?? plainDocument(key)), nowMs);
      return replicas === undefined
        ? merged
        : applied(merged, scaled(context, merged, replicas), nowMs);
    };
    const { spec } = preview(() => next(before.resource, Date.now()), rethrow);
    const earlier = isKept ? (before.deleted ?? null) : before.resource;
    await checkLoweredSize({ folder, name: key.name, before: earlier?.spec, after: spec });
    if (written === null && isNew) {
      const members = spec.replicas === 1 ? "one member" : `${spec.replicas} members`;
      context.terminal.note(
        `${key.name} is ${isKept ? "created again from its kept data" : `new, with ${members}`}`,
      );
    }
    const earlierMembers = earlier?.status?.members ?? [];
    announceShrinking(context, { folder, name: key.name, members: earlierMembers, after: spec });
    const after = await store
      .change((state) => {
        const nowMs = Date.now();
        const resource = next(state.resource, nowMs);
        return {
          ...(manifest === null ? state : withUsers(state, manifest.users, nowMs)),
          resource,
        };
      }, signal)
      .catch(rethrow);
    announceRemovals(context, after);
  }
  if (moduleChange !== null) {
    await store.change((state) => withModule(state, moduleChange.module), signal);
    if (moduleChange.note !== null) {
      context.terminal.note(moduleChange.note);
    }
  }
  return { root, key };
}

/**
 * Tells the user about each field of the manifest that has no effect on a cluster outside
 * Kubernetes.
 *
 * @throws CliError if the cluster would start empty although the manifest asks for a restore.
 */
async function checkFields(
  context: CommandContext,
  { spec, notes, placeOf }: ManifestFile,
  cluster: {
    readonly folder: string;
    readonly key: ClusterKey;
    readonly runsKeys: boolean;
    readonly hasTls: boolean;
  },
): Promise<void> {
  const { terminal } = context;
  const { folder, key, runsKeys, hasTls } = cluster;
  if (spec.bootstrap?.restore !== undefined) {
    const field = "spec.bootstrap.restore";
    if (!(await hasVolumes(folder, key))) {
      const restore = hintLine(context, `snapshot restore FILE ${key.name}`);
      throw new CliError(
        `${placeOf(field)}: ${field} works only on Kubernetes, so ${key.name} would start empty: run ${restore} first, and then this command again`,
        EXIT_CODE.configuration,
      );
    }
    terminal.note(`${field} restores nothing: ${key.name} keeps the data that it already has`);
  }
  if (spec.image !== undefined) {
    const what = runsKeys ? "this program's own node" : "the module of --state-machine";
    const advice =
      runsKeys && !OWN_IMAGE.test(spec.image)
        ? ", which keeps keys and values; for a state machine of your own add --state-machine=MODULE"
        : "";
    terminal.note(
      `spec.image ${spec.image} is for Kubernetes: here the members run ${what}${advice}`,
    );
  }
  if ((spec.auth?.certificates ?? []).length > 0 && spec.tls === undefined && !hasTls) {
    terminal.note("a local cluster ignores spec.auth.certificates unless spec.tls is set, too");
  }
  const unsupported = runsKeys ? null : whyUnsupported(spec);
  if (unsupported !== null) {
    terminal.note(unsupported);
  }
  for (const note of notes) {
    terminal.note(note);
  }
}

/**
 * Returns the resource as it would be after applying the manifest, without writing it. This dry run
 * ensures that no change is announced and then refused.
 */
function preview(apply: () => RaftCluster, rethrow: (error: unknown) => never): RaftCluster {
  try {
    return apply();
  } catch (error) {
    return rethrow(error);
  }
}

async function wantedOf(context: CommandContext): Promise<Wanted> {
  const { command, terminal, signal } = context;
  const file = command.values.get("file");
  const name = command.values.get("cluster");
  if (file === undefined) {
    if (name !== undefined && /[./]/.test(name)) {
      throw usage(`a manifest is given with -f: did you mean -f ${name}?`);
    }
    requireName("NAME", name ?? NAME_DEFAULT);
    return {
      key: { namespace: namespaceOf(command), name: name ?? NAME_DEFAULT },
      manifest: null,
      rethrow: (error) => {
        throw error;
      },
    };
  }
  if (command.values.has("replicas")) {
    throw usage("--replicas cannot be combined with -f: set spec.replicas in the manifest");
  }
  const manifest = await readManifest(file, { terminal, signal, cluster: name });
  const { metadata, rethrow } = manifest;
  const namespace = command.values.get("namespace");
  if (namespace !== undefined && namespace !== metadata.namespace) {
    throw usage(
      `the manifest is for namespace ${metadata.namespace}, but --namespace is ${namespace}: omit the option`,
    );
  }
  return { key: { namespace: metadata.namespace, name: metadata.name }, manifest, rethrow };
}

/**
 * Returns the manifest for a local cluster that has no RaftCluster resource yet. If a deleted
 * cluster's volumes were kept, its spec is reused. Otherwise the cluster has three members.
 */
function newDocument(key: ClusterKey, kept: LocalState | null): JsonObject {
  const spec = kept?.deleted?.spec;
  return spec === undefined ? plainDocument(key) : { ...plainDocument(key), spec };
}

/**
 * Returns the manifest of a RaftCluster that uses only defaults. The spec is omitted rather than
 * filled with the defaults, so that the volume size does not count as chosen, and a manifest that
 * is applied later may still set it.
 */
export function plainDocument(key: ClusterKey): JsonObject {
  return { apiVersion: `${API_GROUP}/${API_VERSION}`, kind: KIND, metadata: { ...key } };
}

/**
 * Returns the absolute path of the module given with `--state-machine`, so that it is found from
 * any working directory, or null without that option.
 *
 * @throws CliError if there is no such file.
 */
async function stateMachineOf({ command }: CommandContext): Promise<string | null> {
  const given = command.values.get("state-machine");
  if (given === undefined) {
    return null;
  }
  const path = resolve(given);
  try {
    if ((await stat(path)).isFile()) {
      return path;
    }
  } catch (error) {
    if (errorCode(error) !== "ENOENT" && errorCode(error) !== "ENOTDIR") {
      throw error;
    }
  }
  throw new CliError(
    `--state-machine must be the file of a JavaScript module, found no file ${path}`,
    EXIT_CODE.configuration,
  );
}

/**
 * Checks that `--state-machine` is not given for a cluster that already holds keys and values,
 * which a custom state machine would misread. @throws CliError
 */
async function checkStateMachine(facts: {
  readonly key: ClusterKey;
  readonly folder: string;
  readonly before: LocalState;
  readonly stateMachine: string | null;
}): Promise<void> {
  const { key, folder, before, stateMachine } = facts;
  if (stateMachine === null || stateMachine === before.stateMachine) {
    return;
  }
  if (before.stateMachine === undefined && (await hasVolumes(folder, key))) {
    throw new CliError(
      `${key.name} holds keys and values, which ${stateMachine} cannot read: give the new cluster another name`,
      EXIT_CODE.configuration,
    );
  }
}
