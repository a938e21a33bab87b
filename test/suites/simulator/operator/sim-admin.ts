import { raft } from "../../../../src/gen/proto.js";
import {
  type AddLearnerNodeCall,
  type AddNodeCall,
  type AdminApi,
  type AdminCallOptions,
  AdminError,
  adminErrorFrom,
  type AdminTarget,
  type BootstrapCall,
  type JoinCall,
  type NodeStatus,
  type RecoverCall,
  type RemoveNodeCall,
  type StatusCallOptions,
  statusFrom,
  type TransferLeadershipCall,
} from "../../../../src/operator/admin/admin-client.ts";
import type {
  AccessPage,
  CarryAccessCall,
  ReadAccessCall,
} from "../../../../src/operator/admin/node-access.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import type { Simulation } from "../simulation.ts";
import { CallLost, type OperatorWire } from "./operator-wire.ts";
import type { Pods } from "./pods.ts";
import type { Replacements } from "./replacements.ts";
import { encodeAuthMode } from "../../../../src/operator/admin/node-auth.ts";

const { v1 } = raft;

export interface SimAdminOptions {
  readonly name: string;
  /** Simulated microseconds in one millisecond of the operator's time. */
  readonly usPerMs: number;
  /** Where its machine is: what is cut off from there, it does not reach. Null: everywhere. */
  readonly place: number | null;
}

/**
 * The admin port of the pods as one operator process reaches it: real requests and answers, to the
 * real service of whatever process runs there when they arrive.
 */
export class SimAdmin implements AdminApi {
  readonly #options: SimAdminOptions;
  readonly #wire: OperatorWire;
  readonly #pods: Pods;
  readonly #simulation: Simulation;
  readonly #replacements: Replacements | null;

  constructor(
    options: SimAdminOptions,
    dependencies: {
      readonly wire: OperatorWire;
      readonly pods: Pods;
      readonly simulation: Simulation;
      readonly replacements: Replacements | null;
    },
  ) {
    this.#options = options;
    this.#wire = dependencies.wire;
    this.#pods = dependencies.pods;
    this.#simulation = dependencies.simulation;
    this.#replacements = dependencies.replacements;
  }

  async status(target: AdminTarget, options: StatusCallOptions): Promise<NodeStatus> {
    const { abandonedClusterIds: clusterIds, replacedClusterId = "" } = options;
    const abandonedClusters = clusterIds === undefined ? null : { clusterIds: [...clusterIds] };
    const request = v1.StatusRequest.encode({ abandonedClusters, replacedClusterId }).finish();
    const answer = await this.#call("Status", request, { target, options });
    const status = statusFrom(v1.StatusResponse.decode(answer), target.address);
    return this.#replacements?.withScrub(status) ?? status;
  }

  async bootstrap(
    target: AdminTarget,
    call: BootstrapCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.BootstrapRequest.encode({
      ...call,
      authMode: encodeAuthMode(call.authMode ?? null),
    }).finish();
    await this.#change("Bootstrap", request, { target, options, text: JSON.stringify(call) });
  }

  async join(target: AdminTarget, call: JoinCall, options: AdminCallOptions): Promise<void> {
    const request = v1.JoinRequest.encode(call).finish();
    await this.#change("Join", request, { target, options, text: JSON.stringify(call) });
  }

  async recover(target: AdminTarget, call: RecoverCall, options: AdminCallOptions): Promise<void> {
    const request = v1.RecoverRequest.encode(call).finish();
    await this.#change("Recover", request, { target, options, text: JSON.stringify(call) });
  }

  async giveUpRecovery(
    target: AdminTarget,
    call: RecoverCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.RecoverRequest.encode(call).finish();
    await this.#change("GiveUpRecovery", request, { target, options, text: JSON.stringify(call) });
  }

  async readAccess(
    target: AdminTarget,
    call: ReadAccessCall,
    options: AdminCallOptions,
  ): Promise<AccessPage> {
    const request = v1.ReadAccessRequest.encode(call).finish();
    return v1.AccessPage.decode(await this.#call("ReadAccess", request, { target, options }));
  }

  async carryAccess(
    target: AdminTarget,
    call: CarryAccessCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.CarryAccessRequest.encode(call).finish();
    const text = `${call.page.version} from ${call.page.offset}`;
    await this.#change("CarryAccess", request, { target, options, text });
  }

  async restart(target: AdminTarget, options: AdminCallOptions): Promise<void> {
    const request = v1.RestartRequest.encode({}).finish();
    await this.#change("Restart", request, { target, options, text: "" });
  }

  async startScrub(target: AdminTarget, id: string, options: AdminCallOptions): Promise<void> {
    if (this.#replacements === null) {
      throw new Error("a scrub was requested, although no member is to be replaced");
    }
    this.#replacements.scrub(await this.status(target, options), id);
  }

  /** No simulated cluster declares a mode. */
  setDefaultLimits(): Promise<never> {
    return this.setAuthMode();
  }

  setAuthMode(): Promise<never> {
    return Promise.reject(new Error("a mode for users was set"));
  }

  async addLearnerNode(
    target: AdminTarget,
    call: AddLearnerNodeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.AddLearnerNodeRequest.encode(call).finish();
    await this.#change("AddLearnerNode", request, { target, options, text: JSON.stringify(call) });
  }

  async addNode(target: AdminTarget, call: AddNodeCall, options: AdminCallOptions): Promise<void> {
    const { replacesNodeId, ...fields } = call;
    const request = v1.AddNodeRequest.encode({
      ...fields,
      replacesNodeId: replacesNodeId ?? 0,
    }).finish();
    await this.#change("AddNode", request, { target, options, text: JSON.stringify(call) });
  }

  async removeNode(
    target: AdminTarget,
    call: RemoveNodeCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.RemoveNodeRequest.encode(call).finish();
    await this.#change("RemoveNode", request, { target, options, text: JSON.stringify(call) });
  }

  async transferLeadership(
    target: AdminTarget,
    call: TransferLeadershipCall,
    options: AdminCallOptions,
  ): Promise<void> {
    const request = v1.TransferLeadershipRequest.encode(call).finish();
    await this.#change("TransferLeadership", request, {
      target,
      options,
      text: JSON.stringify(call),
    });
  }

  async #change(
    method: string,
    request: Uint8Array,
    call: {
      readonly target: AdminTarget;
      readonly options: AdminCallOptions;
      readonly text: string;
    },
  ): Promise<void> {
    const { trace } = this.#simulation.world;
    const who = `${this.#options.name} ${method} ${call.text} at ${call.target.address}`;
    trace.emit({ kind: "operator", text: who });
    try {
      await this.#call(method, request, call);
      trace.emit({ kind: "operator", text: `${who}: done` });
    } catch (error) {
      const message = error instanceof Error ? error.message : String(error);
      trace.emit({ kind: "operator", text: `${who}: ${message}` });
      throw error;
    }
  }

  #isReached(target: number): boolean {
    const { place } = this.#options;
    const { network } = this.#simulation;
    if (this.#pods.unreachable.has(target)) {
      return false;
    }
    return place === null || !(network.isCut(place, target) || network.isCut(target, place));
  }

  async #call(
    method: string,
    request: Uint8Array,
    { target, options }: { readonly target: AdminTarget; readonly options: AdminCallOptions },
  ): Promise<Uint8Array> {
    const { address } = target;
    const timeoutUs = options.deadlineMs * this.#options.usPerMs;
    try {
      return await this.#wire.call<Uint8Array>(
        ({ resolve, reject }) => {
          const target = Number(/^\D+(\d+)\./.exec(address)?.[1]);
          if (!this.#isReached(target)) {
            return;
          }
          const found = this.#pods.controlAt(target);
          if (found === null) {
            reject(new RpcError(RPC_CODE.UNAVAILABLE, "connection refused"));
            return;
          }
          found.life.schedule(0, () => {
            found.control.call(method, request, timeoutUs / 1000).then(resolve, reject);
          });
        },
        { signal: options.signal, timeoutUs },
      );
    } catch (error) {
      if (error instanceof CallLost) {
        throw new AdminError(
          `${method} of the node at ${address} failed: deadline`,
          { code: "UNREACHABLE", address },
          { cause: error },
        );
      }
      if (error instanceof RpcError) {
        const wired = Object.assign(new Error(error.message), {
          code: error.code,
          details: error.message,
        });
        throw adminErrorFrom(wired, method, address);
      }
      throw error;
    }
  }
}
