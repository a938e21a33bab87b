import { tmpdir } from "node:os";
import { SPACES } from "../../../../src/gen/methods.ts";
import { mvccpb } from "../../../../src/gen/proto.js";
import { KeyRestoreError } from "../../../../src/key-restore/restore-error.ts";
import type { TenantClient } from "../../../../src/key-restore/tenant-client.ts";
import { TenantGate } from "../../../../src/key-restore/tenant-gate.ts";
import { TenantRestore } from "../../../../src/key-restore/tenant-restore.ts";
import { withTenantKeys } from "../../../../src/snapshot-files/tenant-keys.ts";
import { SimKeyspace } from "../mirror/keyspace.ts";
import type { Backup } from "./backup.ts";
import { runCommand } from "./commands.ts";
import type { Place } from "./place.ts";
import type { Checkpoint, TenantWorld } from "./world.ts";

/** No two values fit into one entry. */
const COMMAND_BYTES_MAX = 4000;

/** Runs `tenant restore` as the owner, with the keys that `from` has in the backup. */
export async function restoreTenant(
  world: TenantWorld,
  place: Place,
  { backup, from }: { readonly backup: Backup; readonly from: Place },
): Promise<void> {
  const { snapshot } = backup;
  const { content } = backup.tenants.get(from)!;
  const run = { parent: tmpdir(), signal: new AbortController().signal, progress: () => undefined };
  await world.beforeLoss();
  await runCommand(world, { name: "tenant restore", isInstant: true }, async (checkpoint) => {
    // A command that has died or paused must close its temporary files in the end.
    const ended = world.ended.then(() => Promise.reject(new KeyRestoreError("ended", "refused")));
    const client = connect(world, place, content, () => Promise.race([checkpoint(), ended]));
    ended.catch(() => undefined);
    const gate = await TenantGate.find(client);
    const choice = { snapshot, names: [from.prefix], isRequired: true };
    await withTenantKeys({ ...run, ...choice }, async (saved) => {
      const parts = { members: [client], gate, snapshot, saved, clock: world.time } as const;
      const owner = { confirm: async () => true, changedMeanwhile: () => undefined };
      await new TenantRestore(run, parts).run(owner);
    });
  });
}

function connect(
  world: TenantWorld,
  { name, prefix, model, site: { member } }: Place,
  content: string,
  checkpoint: Checkpoint,
): TenantClient {
  const meant = model.tenant?.identity;
  const tenant = { prefix, secret: member.auth.tenants.get(prefix)?.secret ?? 0 };
  const keyspace = new SimKeyspace("tenant", member.cluster, tenant);
  let hasEnded = false;
  const onEffect = (method: string): void => {
    world.note(`  tenant restore: ${method}`);
    const isMeant = model.tenant?.identity === meant;
    world.expect(isMeant, "own-keys", `a restore has changed another team's ${name}`);
    if (method === SPACES.Open.name) {
      hasEnded = true;
      model.copyEnded(content);
      model.lostWrites();
    } else if (!hasEnded) {
      model.set("copy", true);
    }
  };
  const client: Partial<TenantClient> = {
    name,
    prefix,
    enterClosed: () => undefined,
    capacity: async () => ({
      endpoint: member.clusterId,
      commandBytesMax: COMMAND_BYTES_MAX,
      limitBytes: 0,
      storedBytes: 0,
      watches: 0,
      spareBytes: null,
      isOwnLogin: false,
    }),
    state: async () => {
      const leases = keyspace.leases();
      const keys = keyspace.records().map(({ key, revision, record }) => {
        return new mvccpb.KeyValue({ key, modRevision: revision, ...record });
      });
      return {
        name,
        revision: member.cluster.revision,
        leases: new Map(leases.map(({ id, ttl }) => [id, ttl])),
        async *pages() {
          yield keys;
        },
      };
    },
    callAsOwner: async (method, request) => {
      if (method.path !== SPACES.Describe.path) {
        await checkpoint();
      }
      return await member.call(method, request, () => onEffect(method.name));
    },
  };
  return client as TenantClient;
}
