import { asTenant } from "../../../../src/api/auth/named-tenant.ts";
import { whyNotEnter } from "../../../../src/api/keyspaces/closed-calls.ts";
import { toKeyspaceFacts } from "../../../../src/api/keyspaces/keyspace-messages.ts";
import { failedCall, OUTAGE_CODES } from "../../../../src/etcd-client/call-failure.ts";
import { applyToKeyspace } from "../../../../src/etcd-client/keyspace-port.ts";
import { SPACES } from "../../../../src/gen/methods.ts";
import { RpcError } from "../../../../src/grpc/rpc-error.ts";
import { MirrorProblem } from "../../../../src/mirror/problems.ts";
import { CLUSTER } from "../../../../src/model/caller.ts";
import {
  CLOSED_KEYSPACE_HEADER,
  type KeyspaceCommand,
  type KeyspaceFacts,
} from "../../../../src/model/keyspaces.ts";
import { CALL_KINDS, Connection } from "../mirror/connection.ts";
import { SimKeyspace } from "../mirror/keyspace.ts";
import type { Call, SimProcess } from "../mirror/process.ts";
import type { Member } from "./member.ts";
import type { Place } from "./place.ts";

interface Link extends Pick<Call, "side" | "signal"> {
  /** This is called at the moment at which a command takes effect. */
  readonly onEffect: (command: KeyspaceCommand) => void;
  readonly onDescribed?: () => void;
}

/** Reaches a tenant by its name through the real service, so it may meet another one, or none. */
export class TenantConnection extends Connection {
  override earlierClusterIds: readonly number[] = [];
  readonly #member: Member;
  readonly #tenant: string;
  readonly #link: Link;

  constructor(process: SimProcess, { site: { member }, prefix }: Place, link: Link) {
    const keyspace = new SimKeyspace("tenant", member.cluster, {
      prefix,
      get secret() {
        return member.auth.tenants.get(prefix)?.secret ?? 0;
      },
    });
    super(process, keyspace, link);
    this.#member = member;
    this.#tenant = prefix;
    this.#link = link;
  }

  override async describe(): Promise<KeyspaceFacts> {
    const request = { tenant: this.#tenant };
    const described = await this.#serve("inspect", () => {
      this.#link.onDescribed?.();
      return this.#member.serve(SPACES.Describe, request);
    });
    this.earlierClusterIds = described.earlierClusterIds;
    return toKeyspaceFacts(described);
  }

  override async apply(command: KeyspaceCommand): Promise<number | null> {
    const onEffect = (): void => this.#link.onEffect(command);
    return await this.#serve(CALL_KINDS[command.type], () =>
      applyToKeyspace(
        { call: (method, request) => this.#member.serve(method, request, onEffect) },
        command,
      ),
    );
  }

  protected override async read<Result>(read: () => Result): Promise<Result> {
    const { side } = this.#link;
    const accepted = side === "Source" ? "fenced" : "target";
    const header = (name: string) => (name === CLOSED_KEYSPACE_HEADER ? accepted : null);
    return await this.call("read", () => {
      const { auth, isBarred } = this.#member;
      if (isBarred) {
        throw new MirrorProblem(`${side}Unreachable`, "the client port is closed");
      }
      const caller = asTenant(CLUSTER, this.#tenant, auth);
      if (caller instanceof RpcError) {
        throw new MirrorProblem(`${side}Refused`, caller.message);
      }
      const refusal = whyNotEnter({ caller, header }, auth, "unary");
      if (refusal !== null) {
        throw new MirrorProblem(
          side === "Source" ? "SourceClosed" : "TargetRefused",
          refusal.message,
        );
      }
      return read();
    });
  }

  async #serve<Result>(kind: Call["kind"], work: () => Promise<Result>): Promise<Result> {
    return await this.call(kind, () =>
      work().catch((error: unknown) => {
        const cause = failedCall(error)?.error;
        if (cause === undefined) {
          throw error;
        }
        const problem = OUTAGE_CODES.has(cause.code) ? "Unreachable" : "Refused";
        throw new MirrorProblem(`${this.#link.side}${problem}`, cause.details, { cause });
      }),
    );
  }
}

export function isChange({ kind }: Call): boolean {
  return kind !== "read" && kind !== "inspect";
}
