import { describe, expect, it } from "vitest";
import { RaftError } from "../../../../src/core/errors.ts";
import {
  FORMAT_VERSION_CHECKS,
  FORMAT_VERSION_STAMPS,
} from "../../../../src/model/format-versions.ts";
import {
  Application,
  type ApplicationDependencies,
} from "../../../../src/process/hosting/application.ts";
import {
  decodeSessionEnvelope,
  decodeStamped,
} from "../../../../src/state-machine/sessions/session-envelope.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { RowsDriver } from "../../state-machine/rows/rows-driver.ts";

const T0 = 1_900_000_000_000;
const CALL = { deadlineMs: 60_000, caller: null };

/** Returns the only member of a cluster that uses stamps, but has not applied one yet. */
function memberWith(given: {
  readonly read?: () => Promise<number>;
  readonly format?: number;
  readonly wallMs?: ApplicationDependencies["wallMs"];
}): { readonly application: Application; readonly driver: RowsDriver } {
  const { read = async () => 0, wallMs = () => T0, format = FORMAT_VERSION_STAMPS } = given;
  const driver = new RowsDriver({ apply: (_command, _rows, { now }) => now, query: () => null });
  const node = {
    read,
    status: () => ({
      nodeId: 1,
      lastIndex: 100,
      memberBook: { members: [{ nodeId: 1 }] },
      formats: { usable: FORMAT_VERSION_STAMPS },
    }),
    propose: async (data: Uint8Array) => {
      const { stamp, proposal } = decodeStamped(data);
      driver.stamp = stamp;
      await driver.applyBytes([proposal]);
      driver.stamp = undefined;
    },
  };
  const application = new Application(
    { keepsOwnStore: false },
    {
      node: node as unknown as ApplicationDependencies["node"],
      rows: driver.inspection,
      rules: driver.machine.rulesVersions ?? null,
      formatUsed: () => format,
      knownBy: () => null,
      wallMs,
      clock: new ManualClock(),
    },
  );
  return { application, driver };
}

describe("a cluster's first stamp", () => {
  it("gives the true time to a command that was proposed without a stamp", async () => {
    const { application, driver } = memberWith({});

    await application.begin(CALL);

    expect(await driver.apply("sent before its member knew of stamps")).toEqual([T0]);
  });

  it("has the true time if it is on a switch of the rules", () => {
    const { application, driver } = memberWith({});

    const stamped = application.encodeSwitch(driver.machine.rulesVersions!, 1);

    expect(stamped && decodeStamped(stamped).stamp).toEqual({ timeMs: T0, caller: null });
  });

  it("waits while the member does not know the time", async () => {
    const { application, driver } = memberWith({ wallMs: () => Promise.resolve(T0) });

    await application.begin(CALL);

    expect(driver.inspection.timeMs()).toBeNull();
    expect(application.encodeSwitch(driver.machine.rulesVersions!, 1)).toBeNull();
  });

  it("is not attempted in an endless loop by a member that has no state", async () => {
    const refusal = new RaftError("it has no state", { code: "NOT_LEADER", leader: null });
    let reads = 0;
    const { application } = memberWith({
      read: async () => {
        reads += 1;
        throw reads < 100 ? refusal : new Error("the loop never yields");
      },
    });

    await expect(application.prepare(Uint8Array.of(1), CALL)).rejects.toBe(refusal);
    expect(reads).toBe(1);
  });
});

describe("the entry that opens a session", () => {
  async function opened(format: number): Promise<object> {
    const data = await memberWith({ format }).application.openSession({ ...CALL, caller: "ann" });
    const { stamp, proposal } = decodeStamped(data);
    return { stamp, ...decodeSessionEnvelope(proposal, stamp) };
  }

  it("has its caller and a random number from format version 18 on", async () => {
    const first = await opened(FORMAT_VERSION_CHECKS);

    expect(first).toMatchObject({ stamp: { caller: "ann" }, nonce: expect.any(Number) });
    expect(await opened(FORMAT_VERSION_CHECKS)).not.toEqual(first);
    expect(await opened(FORMAT_VERSION_STAMPS)).toEqual({ kind: "open" });
  });
});
