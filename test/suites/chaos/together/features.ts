import type { CreateFeature } from "./feature.ts";
import { archive } from "./features/archive.ts";
import { backups } from "./features/backups.ts";
import { compaction } from "./features/compaction.ts";
import { comparisons } from "./features/comparisons.ts";
import { damagedTables } from "./features/damaged-tables.ts";
import { damagedValues } from "./features/damaged-values.ts";
import { fullVolumes } from "./features/full-volumes.ts";
import { kills } from "./features/kills.ts";
import { lostVolumes } from "./features/lost-volumes.ts";
import { members } from "./features/members.ts";
import { recorder } from "./features/recorder.ts";
import { slowReaders } from "./features/slow-readers.ts";
import { tenantRestores } from "./features/tenant-restores.ts";
import { tenant } from "./features/tenants.ts";
import { values } from "./features/values.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

/** The features that `--without` can leave out, to narrow down a failure. Add a new one here. */
export const FEATURES: Readonly<Record<string, readonly CreateFeature[]>> = {
  values: [values],
  // The second tenant reaches its limit now and then.
  tenants: [tenant("tenant-a", 64 * MIB), tenant("tenant-b", 6 * MIB)],
  "tenant-restores": [tenantRestores],
  "slow-readers": [slowReaders],
  "full-volumes": [fullVolumes],
  kills: [kills],
  "lost-volumes": [lostVolumes],
  "damaged-values": [damagedValues],
  "damaged-tables": [damagedTables],
  comparisons: [comparisons],
  backups: [backups],
  archive: [archive],
};

/** All other features depend on these. They finish last, because they check the final state. */
export const BASIC_FEATURES: readonly CreateFeature[] = [compaction, members, recorder];
