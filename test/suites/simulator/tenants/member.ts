import { Metadata } from "@grpc/grpc-js";
import { etcdClusterId } from "../../../../src/api/response-header.ts";
import { registration as spaces } from "../../../../src/api/services/keyspaces-service.ts";
import { createManagedUsersService } from "../../../../src/api/services/managed-users-service.ts";
import { MetricsIds } from "../../../../src/api/tenants/metrics-ids.ts";
import { callFailed } from "../../../../src/etcd-client/call-failure.ts";
import { SPACES } from "../../../../src/gen/methods.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { RpcService } from "../../../../src/grpc/rpc.ts";
import type { ClientMethod } from "../../../../src/grpc/unary-client.ts";
import { CLUSTER } from "../../../../src/model/caller.ts";
import { FORMAT_VERSIONS } from "../../../../src/model/format-versions.ts";
import type { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import { decodeKvCommand } from "../../../../src/state-machine/kv/commands/command.ts";
import type { CommandResult } from "../../../../src/state-machine/types.ts";
import { fakeAccess } from "../../../support/fake-access.ts";
import type { KvDriver } from "../../../support/kv-driver.ts";
import { callUnary, FAKE_STATUS, fakeContext } from "../../../support/service-fakes.ts";
import { SimCluster } from "../mirror/cluster.ts";
import { REQUEST_BYTES_MAX } from "../mirror/keyspace.ts";
import type { TenantWorld } from "./world.ts";

const CONTEXT = fakeContext({ caller: CLUSTER });

/** bcrypt would take most of a run's time, so a hash is a salt that is followed by the password. */
const SALT_LENGTH = 15;

export function isHashOf(password: string, hash: string | null | undefined): boolean {
  return hash?.slice(SALT_LENGTH) === password;
}

/** The real services `ManagedUsers` and `Spaces` on a real state machine, without Raft. */
export class Member {
  readonly clusterId: string;
  readonly earlierClusterIds: readonly string[];
  readonly cluster: SimCluster;
  /** This is called after each entry that a service has had applied. */
  afterEntry: () => void = () => undefined;
  /** True while the client port is closed, until the operator admits the clients. */
  isBarred = false;
  readonly #world: TenantWorld;
  readonly #services: readonly RpcService[];
  #lastEntry: Promise<unknown> = Promise.resolve();
  #call: { entries: number; readonly onEffect?: (() => void) | undefined } = { entries: 0 };

  constructor(world: TenantWorld, restored?: { volume: KvDriver; replaces?: Member }) {
    const clusterId = world.unique("cluster");
    const { volume, replaces } = restored ?? {};
    const earlierClusterIds = replaces ? [...replaces.earlierClusterIds, replaces.clusterId] : [];
    this.#world = world;
    this.clusterId = clusterId;
    this.earlierClusterIds = earlierClusterIds;
    this.cluster = new SimCluster(world, { id: etcdClusterId(clusterId), isEtcd: false }, volume);
    const { kv } = this.cluster;
    const { max } = FORMAT_VERSIONS;
    const formats = { ...FAKE_STATUS.formats, used: max, usable: max, knownByAll: max };
    const status = () => ({ ...FAKE_STATUS, clusterId, formats });
    const access = fakeAccess({
      kv: kv.machine,
      node: {
        status,
        position: status,
        read: async () => kv.index,
        propose: async (data) => {
          // A call may propose several entries at once.
          const applied = this.#lastEntry.then(() => this.#apply(data));
          this.#lastEntry = Promise.allSettled([applied]);
          return { result: await applied, index: kv.index, term: 1 };
        },
      },
    });
    const tls = { policy: { client: "Allow", clientCertificates: "None" } };
    const control = { status: () => ({ spareBytes: null, earlierClusterIds, tls }) };
    const environment = { ...access, control, requestBytesMax: REQUEST_BYTES_MAX };
    this.#services = [
      spaces.create(environment as unknown as Parameters<typeof spaces.create>[0]),
      createManagedUsersService({
        metricsIds: new MetricsIds({ key: () => "", auth: () => null }),
        access,
        passwords: {
          hash: async (password) => world.unique("").padStart(SALT_LENGTH, "0") + password,
          isRight: async ({ password, hash }) => isHashOf(password, hash),
        },
      }),
    ];
  }

  get auth(): AuthState {
    return this.cluster.kv.machine.auth.state;
  }

  /**
   * Serves a call with the admin token, and calls `onEffect` once its first entry is applied. The
   * caller must be within `cluster.serially`.
   *
   * @throws EtcdError, as the real client does.
   */
  async serve<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    onEffect?: () => void,
  ): Promise<Response> {
    const service = this.#services.find(({ name }) => method.path.startsWith(`/${name}/`))!;
    const bytes = method.request.encode(request).finish();
    this.#call = { entries: 0, onEffect };
    try {
      if (this.cluster.downUntilMs > 0 || (this.isBarred && service.name === SPACES.name)) {
        throw new RpcError(RPC_CODE.UNAVAILABLE, "the member has stopped");
      }
      return method.response.decode(await callUnary(service, method.name, bytes, CONTEXT));
    } catch (thrown) {
      if (!(thrown instanceof RpcError) || thrown.code === RPC_CODE.INTERNAL) {
        throw thrown;
      }
      const error = Object.assign(thrown, { details: thrown.message, metadata: new Metadata() });
      throw callFailed({ method: method.name, endpoint: this.clusterId, error, writes: true });
    }
  }

  /** Like `serve`, after the calls that have arrived earlier. */
  async call<Request, Response>(
    method: ClientMethod<Request, Response>,
    request: Request,
    onEffect?: () => void,
  ): Promise<Response> {
    return await this.cluster.serially(() => this.serve(method, request, onEffect));
  }

  async #apply(data: Uint8Array): Promise<CommandResult> {
    const { cluster } = this;
    const call = this.#call;
    if (call.entries > 0 && this.#world.interrupts("a member", 20)) {
      throw new RpcError(RPC_CODE.UNAVAILABLE, "the member has died between two entries");
    }
    const result = await cluster.apply(decodeKvCommand(data));
    while (cluster.kv.machine.settledRevision() < cluster.revision) {
      await cluster.apply({ type: "sweep" });
    }
    if (result.kind === "applied") {
      call.entries += 1;
      if (call.entries === 1) {
        call.onEffect?.();
      }
      this.afterEntry();
    }
    return result;
  }
}
