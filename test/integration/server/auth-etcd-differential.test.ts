import { inspect } from "node:util";
import { type Client, Metadata, type ServiceError } from "@grpc/grpc-js";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { Callers } from "../../../src/api/auth/callers.ts";
import { AnonymousCalls } from "../../../src/api/auth/auth-status.ts";
import { applySteps } from "../../../src/api/pipeline/apply-steps.ts";
import { authenticate } from "../../../src/api/pipeline/authenticate.ts";
import { Passwords } from "../../../src/api/auth/passwords.ts";
import { Tokens } from "../../../src/api/auth/tokens.ts";
import { createAuthService } from "../../../src/api/services/auth-service.ts";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { RpcError } from "../../../src/grpc/rpc-error.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { differentialSeeds, namedSeeds } from "../../support/differential-seeds.ts";
import { EtcdProcess, findEtcd } from "../../support/etcd-process.ts";
import { fakeAccess } from "../../support/fake-access.ts";
import { createKvServiceHarness } from "../../support/kv-service-harness.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";
import {
  authRequest,
  RandomAuthRequests,
  setUp,
  type UserRequest,
  USERS,
} from "../../support/random-auth-requests.ts";
import { fakeFairness, callUnary, fakeContext } from "../../support/service-fakes.ts";
import { sized } from "../../support/test-size.ts";

const REQUESTS = 1000;
const SEEDS =
  namedSeeds(process.env["AUTH_DIFFERENTIAL_SEEDS"]) ??
  differentialSeeds(sized({ short: [1], full: [1, 2] }));
const pb = etcdserverpb;
/** Older ones do not check every call (CVE-2026-33413, CVE-2026-33343, CVE-2026-44283). */
const etcd = /^3\.([7-9]|\d\d)\./.test(findEtcd()?.version ?? "") ? findEtcd() : null;
const NOBODY = "3 etcdserver: user name is empty";

/** Sends a request with the metadata `token`, and tells the answer's bytes or the error. */
type Server = (request: UserRequest, token: string | null) => Promise<Uint8Array | string>;

function passwordOf(user: string): string {
  return `password of ${user}`;
}

/** The answer as text, without what names the cluster or depends on time. */
function show({ service, method }: UserRequest, answer: Uint8Array | string): string {
  if (typeof answer === "string") {
    return answer;
  }
  const name = service === "Auth" && !method.startsWith("Auth") ? `Auth${method}` : method;
  const type = (name === "Compact" ? "Compaction" : name) + "Response";
  const codec = Reflect.get(pb, type) as { decode(bytes: Uint8Array): object };
  // With keys_only, etcd 3.7 omits the lease.
  const ignored = new Set(["clusterId", "memberId", "raftTerm", "$unknowns", "lease"]);
  return JSON.stringify(
    codec.decode(answer),
    (field, value: unknown) => {
      if (field === "TTL") {
        return Number(value) >= 0;
      }
      if (method === "LeaseTimeToLive" && field === "keys") {
        return (value as Uint8Array[]).map((key) => Buffer.from(key).toString("hex")).toSorted();
      }
      if (field === "perm") {
        // etcd sorts them by the key alone.
        return (value as object[]).map((permission) => JSON.stringify(permission)).toSorted();
      }
      return ignored.has(field) ? undefined : typeof value === "bigint" ? String(value) : value;
    },
    1,
  );
}

async function startOurs(): Promise<Server> {
  const harness = await createKvServiceHarness({ keyBytesMax: 1 << 20, rangeBytesMax: 1 << 22 });
  const { node, machine } = harness;
  const anonymousCalls = new AnonymousCalls();
  const access = { ...fakeAccess({ node, kv: machine, leases: {} }), anonymousCalls };
  const tokens = new Tokens({ secret: () => "secret", clusterId: () => "c1" });
  const callers = new Callers({ tokens, clusterToken: { accepts: () => false } });
  const auth = createAuthService({
    access,
    tokens,
    callers,
    meters: { partyOf: () => null },
    passwords: new Passwords(fakeFairness(new SystemClock())),
  });
  const services = { KV: harness.service, Lease: harness.leases, Auth: auth };
  return async ({ service, method, request }, token) => {
    const context = fakeContext(token === null ? {} : { headers: { token } });
    const guarded = applySteps(services[service], [
      authenticate({ ...access, callers, clock: new SystemClock() }),
    ]);
    try {
      return await callUnary(guarded, method, request, context);
    } catch (error) {
      return error instanceof RpcError ? `${error.code} ${error.message}` : String(error);
    } finally {
      context.end();
    }
  };
}

function serverOf(client: Client): Server {
  return async ({ service, method, request }, token) => {
    const metadata = new Metadata();
    if (token !== null) {
      metadata.set("token", token);
    }
    return await new Promise((resolve) => {
      client.makeUnaryRequest(
        `/etcdserverpb.${service}/${method}`,
        (bytes: Buffer) => bytes,
        (bytes: Buffer) => bytes,
        request,
        metadata,
        { deadline: Date.now() + WAIT_MAX_MS },
        (error: ServiceError | null, answer?: Buffer) =>
          resolve(answer ?? `${error?.code} ${error?.details}`),
      );
    });
  };
}

async function logIn(server: Server): Promise<ReadonlyMap<string | null, string>> {
  const tokens = new Map<string | null, string>();
  for (const name of USERS) {
    const shown = { name, password: passwordOf(name) };
    const request = Buffer.from(pb.AuthenticateRequest.encode(shown).finish());
    const facts = { user: null, service: "Auth", method: "Authenticate", shown } as const;
    const answer = await server({ ...facts, request }, null);
    if (typeof answer === "string") {
      throw new Error(`${name} cannot log in: ${answer}`);
    }
    tokens.set(name, pb.AuthenticateResponse.decode(answer).token);
  }
  return tokens;
}

/**
 * What both servers must do before a request, so that etcd's fault 21845 does not show: if a role
 * has several permissions from one key, etcd replaces only the first. It lists any other twice.
 */
async function preparationOf(
  { user, method, shown }: UserRequest,
  ask: (request: UserRequest) => Promise<Uint8Array | string>,
): Promise<UserRequest | null> {
  if (user !== "root" || method !== "RoleGrantPermission") {
    return null;
  }
  const { name: role, perm } = shown as {
    readonly name: string;
    readonly perm: { readonly key: Buffer; readonly rangeEnd: Buffer };
  };
  const answer = await ask({ user, ...authRequest("RoleGet", pb.AuthRoleGetRequest, { role }) });
  if (typeof answer === "string") {
    return null;
  }
  const { key, rangeEnd } = perm;
  const ends = (pb.AuthRoleGetResponse.decode(answer).perm ?? [])
    .filter((permission) => key.equals(permission.key ?? Buffer.alloc(0)))
    .map((permission) => permission.rangeEnd ?? Buffer.alloc(0));
  const revocation = { role, key, rangeEnd };
  return ends.findIndex((end) => rangeEnd.equals(end)) > 0
    ? {
        user,
        ...authRequest("RoleRevokePermission", pb.AuthRoleRevokePermissionRequest, revocation),
      }
    : null;
}

/**
 * The same requests of the same users, one after another, to a real etcd and to our services: every
 * answer must be the same, error texts included.
 */
describe.skipIf(etcd === null)("answers to users beside a real etcd (needs etcd)", () => {
  let process: EtcdProcess | null = null;
  let client: Client | null = null;

  beforeEach(async () => {
    process = await EtcdProcess.start(etcd!.path);
    client = await process.connect();
  });

  afterEach(async () => {
    client?.close();
    await process?.stop();
  });

  it.each(SEEDS)("are the same, with seed %i", async (seed) => {
    const servers = [serverOf(client!), await startOurs()] as const;
    const random = new RandomAuthRequests(seed);
    let tokens: readonly ReadonlyMap<string | null, string>[] | null = null;
    const counts = { done: 0, forbidden: 0 };
    const compare = async (request: UserRequest, what: string): Promise<void> => {
      const [expected = "", found] = await Promise.all(
        servers.map(async (server, at) =>
          show(request, await server(request, tokens?.[at]?.get(request.user) ?? null)),
        ),
      );
      const { user, method, shown } = request;
      if (user === null && found === NOBODY) {
        // etcd first says what else is wrong, and answers a transaction that names no keys.
        counts.forbidden += 1;
        return;
      }
      expect(
        found,
        `seed ${seed}, ${what}: ${user} ${method} ${inspect(shown, { depth: null })}`,
      ).toBe(expected);
      counts.done += expected.startsWith("{") ? 1 : 0;
      counts.forbidden += /permission denied|user name is empty/.test(expected) ? 1 : 0;
    };

    for (const [at, request] of setUp(passwordOf).entries()) {
      await compare(request, `preparation ${at + 1}`);
    }
    tokens = await Promise.all(servers.map(logIn));
    const rootToken = tokens[0]?.get("root") ?? null;
    for (let number = 1; number <= REQUESTS; number += 1) {
      // A bit more than a third: what takes permissions away does not act at once.
      const request = random.next(counts.forbidden < 0.37 * number);
      const preparation = await preparationOf(request, (asked) => servers[0](asked, rootToken));
      if (preparation !== null) {
        await compare(preparation, `before request ${number}`);
      }
      await compare(request, `request ${number}`);
    }

    expect(counts.forbidden).toBeGreaterThan(REQUESTS / 3);
    expect(counts.done).toBeGreaterThan(REQUESTS / 4);
  });
});
