import { onTestFinished } from "vitest";
import { createWatchService } from "../../../../src/api/services/watch-service.ts";
import { UserMeters } from "../../../../src/api/tenants/user-meters.ts";
import type { WatchHubOptions } from "../../../../src/api/watch/watch-hub.ts";
import { WatchHubs } from "../../../../src/api/watch/watch-hubs.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import type { NodeStatus } from "../../../../src/node.ts";
import type {
  KvTxnCommand,
  KvTxnOperation,
} from "../../../../src/state-machine/kv/commands/operations.ts";
import { yieldToIo } from "../../../../src/utils/clock.ts";
import { failingAccess, fakeAccess } from "../../../support/fake-access.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import {
  FAKE_STATUS,
  type FakeContext,
  fakeContext,
  fakeClientMemory,
  fakeFairness,
} from "../../../support/service-fakes.ts";
import { StoredKv } from "../../../support/stored-kv.ts";
import { WatchClient } from "../../../support/watch-client.ts";
import { MIB } from "../../../../src/utils/byte-units.ts";

type DriverOptions = Partial<WatchHubOptions & { readonly watchesBytesMax: number }>;

const OPTIONS: WatchHubOptions = {
  historyBytesMax: 4 * MIB,
  messagesBytesMax: 4 * MIB,
  fragmentBytesMax: MIB,
};

export function txn(...success: readonly KvTxnOperation[]): KvTxnCommand {
  return { type: "txn", compares: [], success, failure: [] };
}

/** The Watch service on the real state machine and a real RocksDB. */
export class WatchDriver {
  readonly kv: StoredKv;
  readonly clock: ManualClock = new ManualClock();
  readonly meters: UserMeters;
  readonly hubs: WatchHubs;
  readonly service: RpcService;
  /** Throws it in place of the running node, if set. */
  failure: Error | null = null;
  status: Partial<NodeStatus> = {};

  private constructor(options: DriverOptions, kv: StoredKv) {
    this.kv = kv;
    const { clock } = this;
    this.meters = new UserMeters({ fairness: fakeFairness(clock), machine: () => kv.machine });
    this.hubs = new WatchHubs(
      { ...OPTIONS, ...options },
      {
        fairness: fakeFairness(clock),
        clients: fakeClientMemory(clock, options.watchesBytesMax ?? 4 * MIB),
        yieldToIo,
      },
    );
    const status = (): NodeStatus => ({ ...FAKE_STATUS, ...this.status });
    this.service = createWatchService({
      access: failingAccess(
        fakeAccess({ node: { position: status, status }, kv: kv.machine }),
        () => this.failure,
      ),
      clock,
      hubs: this.hubs,
      meters: this.meters,
    });
  }

  /** Closes by itself after the test. */
  static async create(
    options: DriverOptions = {},
    formats: { isNewest?: boolean } = {},
  ): Promise<WatchDriver> {
    const kv = await StoredKv.create(formats);
    onTestFinished(async () => await kv.close());
    return new WatchDriver(options, kv);
  }

  open(context: FakeContext = fakeContext({})): WatchClient {
    return WatchClient.at(this.service, context);
  }
}
