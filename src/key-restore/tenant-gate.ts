import { SPACES } from "../gen/methods.ts";
import { toKeyspaceFacts } from "../api/keyspaces/keyspace-messages.ts";
import { RPC_CODE } from "../grpc/rpc-error.ts";
import {
  type ClosedReason,
  closureOf,
  entriesFor,
  storedClosure,
  withReason,
} from "../model/closure.ts";
import { isBeingRestored } from "../model/restore-gate.ts";
import {
  type CopyContents,
  NO_CONTENTS,
  type KeyspaceCommand,
  type KeyspaceFacts,
  WHOLE_KEYSPACE,
} from "../model/keyspaces.ts";
import { applyToKeyspace } from "../etcd-client/keyspace-port.ts";
import { closedTenant, type TenantClient } from "./tenant-client.ts";
import { failedCall, unless } from "../etcd-client/call-failure.ts";
import { KeyRestoreError } from "./restore-error.ts";

/**
 * Closes a tenant for a restore, copies into it, and opens it. Each request names the step that
 * this command has seen last, so of two commands that run at once, only one can continue.
 */
export class TenantGate {
  /** The state of the tenant before this command changed it. */
  readonly found: KeyspaceFacts;
  readonly #tenant: TenantClient;
  readonly #position: { readonly space: string; attempt: number; step: number };
  #mayBeClosed: boolean;
  #closedAt: number | null;

  private constructor(tenant: TenantClient, found: KeyspaceFacts) {
    this.found = found;
    this.#tenant = tenant;
    this.#position = { space: found.space, attempt: found.gate.attempt, step: found.progress.step };
    this.#mayBeClosed = isBeingRestored(found.gate);
    this.#closedAt = this.#mayBeClosed ? found.gate.closedAt : null;
  }

  /**
   * Returns null if the tenant cannot be closed, because the caller is not the cluster's owner or
   * the members cannot close tenants at present.
   *
   * @throws KeyRestoreError or EtcdError if a mirror has closed the tenant or its cluster.
   */
  static async find(tenant: TenantClient): Promise<TenantGate | null> {
    const describe = async (keyspace: string): Promise<KeyspaceFacts> =>
      toKeyspaceFacts(await tenant.callAsOwner(SPACES.Describe, { tenant: keyspace }));
    const whole = await unless(
      [RPC_CODE.UNIMPLEMENTED, RPC_CODE.PERMISSION_DENIED],
      describe(WHOLE_KEYSPACE),
    );
    if (whole?.isSupported !== true) {
      if (tenant.isClosed) {
        throw closedTenant(tenant.name);
      }
      return null;
    }
    const found = await describe(tenant.prefix);
    const { reasons } = closureOf(found.gate);
    if (whole.gate.state === "open" && reasons.includes("incomplete")) {
      // An unfinished restore can always be finished, and the other reasons then stay.
      return new TenantGate(tenant, found);
    }
    const ofMirror = [...closureOf(whole.gate).reasons, ...reasons].find(
      (reason) => reason === "fenced" || reason === "copying",
    );
    if (ofMirror !== undefined) {
      const advice =
        ofMirror === "fenced"
          ? "restore it in the cluster to which it has moved"
          : "restore it at the mirror's source, or promote the mirror first";
      throw new KeyRestoreError(`a mirror has closed ${tenant.name}: ${advice}`, "refused");
    }
    if (reasons.includes("suspended")) {
      const advice = "remove suspend from its entry in spec.auth.tenants first";
      throw new KeyRestoreError(`${tenant.name} is suspended: ${advice}`, "refused");
    }
    return new TenantGate(tenant, found);
  }

  /** True once a request to close the tenant has been sent, by this or by an earlier command. */
  get mayBeClosed(): boolean {
    return this.#mayBeClosed;
  }

  /** The revision whose keys a cancellation puts back, or null while the tenant is open. */
  get closedAt(): number | null {
    return this.#closedAt;
  }

  /** The reasons for which the tenant stays closed after the restore. */
  get otherReasons(): readonly ClosedReason[] {
    return withReason(closureOf(this.found.gate), "incomplete", false).reasons;
  }

  /** Closes the tenant, unless an interrupted restore has left it closed. */
  async close(): Promise<void> {
    if (!this.#mayBeClosed) {
      this.#mayBeClosed = true;
      const { plan } = storedClosure(withReason(closureOf(this.found.gate), "incomplete", true));
      const request = { ...this.#position, copiesUsers: false, plan };
      try {
        this.#closedAt = await this.#apply({ type: "closeSpace", state: "target", ...request });
      } catch (error) {
        this.#mayBeClosed = failedCall(error)?.outcome !== "refused";
        throw error;
      }
      this.#position.attempt += 1;
    }
    this.#tenant.enterClosed();
  }

  async copy(contents: Partial<CopyContents>, note: string): Promise<void> {
    const entry = { ...NO_CONTENTS, ...contents, ...this.#position, note };
    await this.#apply({ type: "copyToSpace", ...entry });
    this.#position.step += 1;
  }

  /** Ends the restore, hides its steps from the tenant, and returns the cluster's revision. */
  async open(): Promise<number> {
    const [first, second] = entriesFor(
      { ...this.#position, state: "target" },
      withReason(closureOf(this.found.gate), "incomplete", false),
      { hidesHistory: true },
    );
    const revision = await this.#apply(first);
    if (second !== undefined) {
      await this.#send(second);
    }
    return revision;
  }

  async #send(command: KeyspaceCommand): Promise<number | null> {
    const call = this.#tenant.callAsOwner.bind(this.#tenant);
    return await applyToKeyspace({ call }, { ...command, identity: this.found.identity });
  }

  async #apply(command: KeyspaceCommand): Promise<number> {
    const revision = await this.#send(command);
    if (revision === null) {
      throw new KeyRestoreError(
        `another command has changed ${this.#tenant.name} meanwhile: wait until it has ended`,
        "busy",
      );
    }
    return revision;
  }
}
