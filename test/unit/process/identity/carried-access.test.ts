import { expect, it } from "vitest";
import { AccessCarrier } from "../../../../src/process/identity/carried-access.ts";
import { authToText, storedAuth } from "../../../../src/state-machine/kv/auth/auth-rows.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

it.each([
  ["Allow", "Require", "Require"],
  ["Allow", "Off", "Allow"],
] as const)(
  "begins with the carried users, and of %s and %s with %s",
  async (mode, floor, begun) => {
    const [old, restored] = [new KvDriver(), new KvDriver()];
    await old.apply(
      { type: "auth", change: { type: "userAdd", name: "ann", hash: null } },
      { type: "auth", change: { type: "setMode", mode, command: "edit" } },
    );
    const carrier = new AccessCarrier({
      storage: { stateView: () => restored.store.view() },
      file: { read: async () => null, write: async () => undefined },
    });
    const choices = { isCurrent: true, isOwnBackup: true, usersFromBackup: false };
    const text = authToText(old.machine.auth.state);
    await carrier.carry({ version: "1", appliedIndex: 2, choices, text });

    restored.store.inner.commit({ writes: carrier.rowsFor(floor).writes }, 1);

    const { settings, users } = storedAuth(restored.store.view());
    expect(settings).toMatchObject({ mode: begun, command: "edit" });
    expect([...users.keys()]).toEqual(["ann"]);
  },
);
