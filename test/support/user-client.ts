import {
  type ChannelCredentials,
  Client,
  credentials,
  Metadata,
  type StatusObject,
} from "@grpc/grpc-js";
import { etcdserverpb as pb, raft } from "../../src/gen/proto.js";
import { RPC_CODE, RpcError, rpcCodeOf } from "../../src/grpc/rpc-error.ts";
import type { RaftNodeProcess } from "./raft-node-process.ts";
import { WatchClient } from "./watch-client.ts";
import { SERVER_NAME } from "./server-name.ts";

const { v1 } = raft;

export type Codecs<Request, Response> = readonly [
  { encode(message: Request): { finish(): Uint8Array } },
  { decode(bytes: Uint8Array): Response },
];

export interface Login {
  /** Default: plaintext. */
  readonly security?: ChannelCredentials;
  readonly headers?: Readonly<Record<string, string>>;
}

export const latin1 = (text: string): Buffer => Buffer.from(text, "latin1");
export const textOf = (bytes: Uint8Array | null | undefined): string =>
  Buffer.from(bytes ?? []).toString("latin1");

/** One connection of a client that shows the same login in each call. Fails with RpcError. */
export class UserClient {
  readonly address: string;
  readonly login: Login;
  readonly #grpc: Client;

  constructor(address: string, login: Login = {}) {
    this.address = address;
    this.login = login;
    this.#grpc = new Client(address, login.security ?? credentials.createInsecure(), {
      ...SERVER_NAME,
      "grpc.max_receive_message_length": -1,
      "grpc.use_local_subchannel_pool": 1,
    });
  }

  /** Sends one request to a method of any shape, and leaves after `answersMax` answers. */
  async exchange(
    path: string,
    request: Uint8Array,
    answersMax: number = Number.POSITIVE_INFINITY,
    answered?: () => void,
  ): Promise<{ readonly answers: readonly Buffer[]; readonly trailers: Metadata }> {
    const metadata = new Metadata();
    for (const [name, value] of Object.entries(this.login.headers ?? {})) {
      metadata.set(name, value);
    }
    const same = (bytes: Buffer): Buffer => bytes;
    const call = this.#grpc.makeBidiStreamRequest(`/${path}`, same, same, metadata);
    const answers: Buffer[] = [];
    call.on("data", (answer: Buffer) => {
      answered?.();
      if (answers.push(answer) >= answersMax) {
        call.cancel();
      }
    });
    // The status says the same.
    call.on("error", () => undefined);
    call.end(Buffer.from(request));
    const status = await new Promise<StatusObject>((resolve) => {
      call.on("status", resolve);
    });
    const code = rpcCodeOf(status.code) ?? RPC_CODE.UNKNOWN;
    if (code !== RPC_CODE.OK && answers.length < answersMax) {
      throw new RpcError(code, status.details);
    }
    if (code === RPC_CODE.OK && !call.readableEnded) {
      await new Promise((resolve) => {
        call.on("end", resolve);
      });
    }
    return { answers, trailers: status.metadata };
  }

  async call<Request, Response>(
    path: string,
    [request, response]: Codecs<Request, Response>,
    message: NoInfer<Request>,
  ): Promise<Response> {
    const { answers } = await this.exchange(path, request.encode(message).finish());
    return response.decode(Buffer.concat(answers));
  }

  async put(key: string, value: string, lease = 0): Promise<pb.PutResponse> {
    const request = { key: latin1(key), value: latin1(value), lease };
    return await this.call("etcdserverpb.KV/Put", [pb.PutRequest, pb.PutResponse], request);
  }

  async range(request: pb.RangeRequest.$Properties): Promise<pb.RangeResponse> {
    return await this.call("etcdserverpb.KV/Range", [pb.RangeRequest, pb.RangeResponse], request);
  }

  /** As `key=value`; all keys by default. */
  async list(key = "\0", rangeEnd = "\0"): Promise<readonly string[]> {
    const { kvs } = await this.range({ key: latin1(key), rangeEnd: latin1(rangeEnd) });
    return kvs.map((kv) => `${textOf(kv.key)}=${textOf(kv.value)}`);
  }

  async delete(key: string, rangeEnd = ""): Promise<pb.DeleteRangeResponse> {
    const codecs = [pb.DeleteRangeRequest, pb.DeleteRangeResponse] as const;
    const request = { key: latin1(key), rangeEnd: latin1(rangeEnd) };
    return await this.call("etcdserverpb.KV/DeleteRange", codecs, request);
  }

  async txn(request: pb.TxnRequest.$Properties): Promise<pb.TxnResponse> {
    return await this.call("etcdserverpb.KV/Txn", [pb.TxnRequest, pb.TxnResponse], request);
  }

  async compact(revision: number, { physical = false } = {}): Promise<void> {
    const codecs = [pb.CompactionRequest, pb.CompactionResponse] as const;
    await this.call("etcdserverpb.KV/Compact", codecs, { revision, physical });
  }

  async grant(id = 0): Promise<number> {
    const codecs = [pb.LeaseGrantRequest, pb.LeaseGrantResponse] as const;
    const { ID } = await this.call("etcdserverpb.Lease/LeaseGrant", codecs, { ID: id, TTL: 3600 });
    return Number(ID);
  }

  async leases(): Promise<readonly string[]> {
    const codecs = [pb.LeaseLeasesRequest, pb.LeaseLeasesResponse] as const;
    const { leases } = await this.call("etcdserverpb.Lease/LeaseLeases", codecs, {});
    return leases.map(({ ID }) => String(ID)).toSorted();
  }

  async status(): Promise<pb.StatusResponse> {
    const codecs = [pb.StatusRequest, pb.StatusResponse] as const;
    return await this.call("etcdserverpb.Maintenance/Status", codecs, {});
  }

  /** The token for a password. */
  async authenticate(name: string, password: string): Promise<string> {
    const codecs = [pb.AuthenticateRequest, pb.AuthenticateResponse] as const;
    return (await this.call("etcdserverpb.Auth/Authenticate", codecs, { name, password })).token;
  }

  watch(): WatchClient {
    return WatchClient.connect(this.address, this.login);
  }

  close(): void {
    this.#grpc.close();
  }
}

/** The login of the cluster itself. */
export function clusterLogin(
  node: Pick<RaftNodeProcess, "token">,
): Readonly<Record<string, string>> {
  return { authorization: `Bearer ${node.token}` };
}

/** Declares users at the admin port of a member, as the operator does. */
export class UserManager {
  readonly #client: UserClient;

  constructor(node: { readonly addresses: { readonly admin: string }; readonly token: string }) {
    this.#client = new UserClient(node.addresses.admin, { headers: clusterLogin(node) });
  }

  async setMode(mode: raft.v1.AuthMode): Promise<void> {
    const codecs = [v1.SetAuthModeRequest, v1.SetAuthModeResponse] as const;
    await this.#client.call("raft.v1.Admin/SetAuthMode", codecs, { mode, command: "kubectl edit" });
  }

  /** By default a tenant below `tenants/NAME/`. Without a password, it has certificates. */
  async put(
    user: raft.v1.ManagedUser.$Properties & { readonly name: string },
    login: Omit<raft.v1.PutUserRequest.$Properties, "user"> = {},
  ): Promise<void> {
    const { USER_ACCESS_TENANT } = v1.UserAccess;
    const tenant = { access: USER_ACCESS_TENANT, keyPrefix: `tenants/${user.name}/` };
    await this.#client.call(
      "raft.v1.ManagedUsers/PutUser",
      [v1.PutUserRequest, v1.PutUserResponse],
      {
        ...login,
        user: {
          ...(user.access === undefined ? tenant : {}),
          acceptsCertificates: login.password === undefined,
          command: `kubectl edit raftuser ${user.name}`,
          ...user,
        },
      },
    );
  }

  async delete(name: string): Promise<void> {
    const codecs = [v1.DeleteUserRequest, v1.DeleteUserResponse] as const;
    await this.#client.call("raft.v1.ManagedUsers/DeleteUser", codecs, { name });
  }

  async restrict(request: raft.v1.RestrictUserRequest.$Properties): Promise<void> {
    const codecs = [v1.RestrictUserRequest, v1.RestrictUserResponse] as const;
    await this.#client.call("raft.v1.ManagedUsers/RestrictUser", codecs, request);
  }

  async suspend(keyPrefix: string, isSuspended: boolean): Promise<void> {
    const codecs = [v1.SuspendTenantRequest, v1.SuspendTenantResponse] as const;
    await this.#client.call("raft.v1.ManagedUsers/SuspendTenant", codecs, {
      keyPrefix,
      isSuspended,
    });
  }

  async deleteData(keyPrefix: string): Promise<void> {
    const codecs = [v1.DeleteTenantDataRequest, v1.DeleteTenantDataResponse] as const;
    await this.#client.call("raft.v1.ManagedUsers/DeleteTenantData", codecs, { keyPrefix });
  }

  async list(name = ""): Promise<raft.v1.ListUsersResponse> {
    const codecs = [v1.ListUsersRequest, v1.ListUsersResponse] as const;
    return await this.#client.call("raft.v1.ManagedUsers/ListUsers", codecs, { name });
  }

  async setDefaultLimits(limits: raft.v1.UserLimits.$Properties): Promise<void> {
    const codecs = [v1.SetDefaultLimitsRequest, v1.SetDefaultLimitsResponse] as const;
    await this.#client.call("raft.v1.ManagedUsers/SetDefaultLimits", codecs, { limits });
  }

  close(): void {
    this.#client.close();
  }
}

/** Adds a tenant through a member's admin port. Clients without a login keep working. */
export async function addTenant(
  { address, token }: { readonly address: string; readonly token: string },
  user: Parameters<UserManager["put"]>[0],
): Promise<void> {
  const manager = new UserManager({ addresses: { admin: address }, token });
  try {
    await manager.setMode(v1.AuthMode.AUTH_MODE_REQUIRE);
    await manager.put(user);
    await manager.setMode(v1.AuthMode.AUTH_MODE_ALLOW);
  } finally {
    manager.close();
  }
}
