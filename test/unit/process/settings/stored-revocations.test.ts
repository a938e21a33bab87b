import { expect, it } from "vitest";
import { settingsFrom } from "../../../../src/api/member-settings.ts";
import { StoredRevocations } from "../../../../src/process/settings/stored-revocations.ts";
import type { RevokedName } from "../../../../src/tls/revoked-names.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { createTestFolder } from "../../../support/test-folder.ts";

const APP = { name: "app", beforeSeconds: 2000, untilSeconds: 2 ** 40 };

it("keeps a revocation across restarts and older lists, until its certificates expire", async () => {
  const dataDir = await createTestFolder("revocations-");
  const open = () =>
    new StoredRevocations({ dataDir }, { clock: new ManualClock(), logger: SILENT_LOGGER });
  let inForce: readonly RevokedName[] = [];
  const tls = { setRevokedNames: (names: readonly RevokedName[]) => void (inForce = names) };

  await open().add([APP, { name: "expired", beforeSeconds: 1, untilSeconds: 2 }], tls);
  await open().add([{ ...APP, beforeSeconds: 1000 }], tls);
  await open().add([], tls);

  expect([inForce, open().names]).toEqual([[APP], [APP]]);
});

it.each([
  ["without a name", [{ ...APP, name: "" }]],
  ["without a time", [{ name: "app" }]],
  ["beyond the limit", Array.from({ length: 1025 }, () => APP)],
])("refuses revocations %s", (_what, names) => {
  expect(() => settingsFrom({ revokedNames: { names } })).toThrow(/^revoked_names must be a list/);
});
