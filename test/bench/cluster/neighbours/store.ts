import { authpb, etcdserverpb as pb, raft } from "../../../../src/gen/proto.js";
import { findEtcd } from "../../../support/etcd-process.ts";
import { clusterLogin, UserManager } from "../../../support/user-client.ts";
import { connectionAddress } from "../endpoint.ts";
import { EtcdCluster } from "../etcd.ts";
import { OurCluster, type OurOptions } from "../ours.ts";
import type { Subject, SubjectMember } from "../subject.ts";
import { type Access, Client, PASSWORD, times } from "./client.ts";
import type { Variant } from "./verdict.ts";

/** The newcomer has never logged in, so no member can have remembered its password. */
const TENANTS = ["busy", "quiet", "newcomer"] as const;
type Tenant = (typeof TENANTS)[number];

/** The `defaultLimits` of docs/using/tenants.md. */
const MANUAL_LIMITS = { storageBytes: 2 ** 30, watches: 1000, callsPerSecond: 500 };
const SETUP = { timeoutMs: 60_000 };
/** etcd accepts at most 128 operations in a transaction. */
const PUTS_IN_A_TXN = 128;
const TXN_BYTES_MAX = 512 * 1024;
const FILLING_AT_ONCE = 16;

export type MemberSetting = Pick<OurOptions, "program" | "args" | "runtimeFlags" | "onUpset">;

export interface Filling {
  readonly tenant: Tenant;
  readonly keys: number;
  readonly valueBytes: number;
}

/** The folder in which `Store.fill` writes a tenant's keys. */
export const FILLED = "filled";

/** Three new members that require a login, with a user for each tenant. */
export class Store {
  readonly leader: string;
  readonly follower: string;
  readonly #subject: Subject;
  readonly #owner: Access["headers"];

  private constructor(subject: Subject, owner: Access["headers"], leader: string) {
    this.#subject = subject;
    this.#owner = owner;
    this.leader = leader;
    this.follower = this.#addresses().find((address) => address !== leader) ?? leader;
  }

  static async start(variant: Variant, setting: MemberSetting, memory: string): Promise<Store> {
    const subject = await startMembers(variant, setting, memory);
    try {
      const leader = addressOf(await subject.leader());
      const owner = await (subject instanceof OurCluster
        ? declareTenants(subject, variant === "limits" ? MANUAL_LIMITS : {})
        : addEtcdUsers(leader));
      return new Store(subject, owner, leader);
    } catch (error) {
      await subject.stop();
      throw error;
    }
  }

  /** Returns a tenant's access to the leader before it has logged in. */
  withoutLogin(tenant: Tenant): Access {
    const keyPrefix = this.#subject instanceof OurCluster ? "" : prefixOf(tenant);
    return { address: this.leader, headers: {}, keyPrefix };
  }

  async logIn(tenant: Tenant): Promise<Access> {
    const access = this.withoutLogin(tenant);
    using client = new Client(access, SETUP);
    return { ...access, headers: await client.logIn(tenant) };
  }

  /** Writes a tenant's keys as the cluster's owner, so that the tenant is not charged for them. */
  async fill({ tenant, keys, valueBytes }: Filling): Promise<void> {
    const access = { address: this.leader, headers: this.#owner, keyPrefix: prefixOf(tenant) };
    using client = new Client(access, SETUP);
    const value = Buffer.alloc(valueBytes, "x");
    const step = Math.min(PUTS_IN_A_TXN, Math.ceil(TXN_BYTES_MAX / valueBytes));
    const write = async (worker: number): Promise<void> => {
      for (let first = worker * step; first < keys; first += FILLING_AT_ONCE * step) {
        const success = times(Math.min(step, keys - first), (at) => ({
          requestPut: {
            key: client.key(`${FILLED}/${String(first + at).padStart(7, "0")}`),
            value,
          },
        }));
        await client.txn({ success });
      }
    };
    await Promise.all(times(FILLING_AT_ONCE, write));
  }

  /** Returns the highest Raft term of the members. Every election raises it. */
  async term(): Promise<number> {
    const terms = this.#addresses().map(async (address) => {
      using client = new Client({ address, headers: this.#owner, keyPrefix: "" }, SETUP);
      const codecs = [pb.StatusRequest, pb.StatusResponse] as const;
      return (await client.call("etcdserverpb.Maintenance/Status", codecs, {})).raftTerm;
    });
    return Math.max(...(await Promise.all(terms)));
  }

  /** Kills the members, because an orderly stop would first wait for the busy tenant's work. */
  async stop(): Promise<void> {
    await Promise.all(this.#subject.members().map((member) => this.#subject.kill(member)));
    await this.#subject.stop();
  }

  #addresses(): readonly string[] {
    return this.#subject.members().map(addressOf);
  }
}

async function startMembers(
  variant: Variant,
  setting: MemberSetting,
  memory: string,
): Promise<Subject> {
  const shape = { members: 3, tlsDir: null };
  if (variant !== "etcd") {
    const spec = { resources: { limits: { memory } } };
    return await OurCluster.start({ ...setting, ...shape, name: variant, spec });
  }
  const etcd = findEtcd();
  if (etcd === null) {
    throw new Error("no etcd 3.7 or newer was found: build it with npm run etcd");
  }
  return await EtcdCluster.start(shape, etcd);
}

/** Declares the tenants as the operator does, and returns the login of the cluster's owner. */
async function declareTenants(
  cluster: OurCluster,
  limits: raft.v1.UserLimits.$Properties,
): Promise<Access["headers"]> {
  const [node] = cluster.nodes();
  if (node === undefined) {
    throw new Error("no member is running");
  }
  const manager = new UserManager(node);
  try {
    await manager.setMode(raft.v1.AuthMode.AUTH_MODE_REQUIRE);
    for (const name of TENANTS) {
      await manager.put({ name, keyPrefix: prefixOf(name), limits }, { password: PASSWORD });
    }
  } finally {
    manager.close();
  }
  return clusterLogin(node);
}

/** Gives each tenant a user with a role for its prefix, and returns the login of root. */
async function addEtcdUsers(address: string): Promise<Access["headers"]> {
  using client = new Client({ address, headers: {}, keyPrefix: "" }, SETUP);
  const send = async <Request>(
    method: string,
    codec: { encode(message: Request): { finish(): Uint8Array } },
    request: NoInfer<Request>,
  ): Promise<void> => {
    await client.call(`etcdserverpb.Auth/${method}`, [codec, { decode: () => null }], request);
  };
  for (const name of ["root", ...TENANTS]) {
    const perm = { permType: authpb.Permission.Type.READWRITE, ...client.range(`tenants/${name}`) };
    await send("UserAdd", pb.AuthUserAddRequest, { name, password: PASSWORD });
    await send("RoleAdd", pb.AuthRoleAddRequest, { name });
    await send("RoleGrantPermission", pb.AuthRoleGrantPermissionRequest, { name, perm });
    await send("UserGrantRole", pb.AuthUserGrantRoleRequest, { user: name, role: name });
  }
  await send("AuthEnable", pb.AuthEnableRequest, {});
  return await client.logIn("root");
}

function prefixOf(tenant: Tenant): string {
  return `tenants/${tenant}/`;
}

function addressOf({ endpoint }: SubjectMember): string {
  const { host, port } = connectionAddress(endpoint);
  return `${host}:${port}`;
}
