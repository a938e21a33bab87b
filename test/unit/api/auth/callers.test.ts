import { beforeEach, describe, expect, it } from "vitest";
import { Callers } from "../../../../src/api/auth/callers.ts";
import { passwordIdOf } from "../../../../src/api/auth/password-hashes.ts";
import { Tokens } from "../../../../src/api/auth/tokens.ts";
import type {
  AuthChange,
  AuthMode,
} from "../../../../src/state-machine/kv/commands/auth-change.ts";
import { type ManagedChange, NO_LIMITS } from "../../../../src/state-machine/kv/commands/managed-change.ts";
import type { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import type { Identity } from "../../../../src/tls/policy.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

const HOUR_MS = 3_600_000;
const CLUSTER_TOKEN = "Bearer 0123456789abcdef";

let nowMs: number;
let secret: string;
let clusterId: string;
let tokens: Tokens;
let driver: KvDriver;

beforeEach(async () => {
  nowMs = 1_000_000;
  secret = CLUSTER_TOKEN;
  clusterId = "c1";
  tokens = new Tokens({
    secret: () => secret,
    clusterId: () => clusterId,
    time: () => nowMs,
  });
  driver = new KvDriver();
  await change(
    { type: "userAdd", name: "root", hash: "h" },
    { type: "userGrantRole", name: "root", role: "root" },
    { type: "userAdd", name: "keys", hash: null },
    { type: "userGrantRole", name: "keys", role: "root" },
    { type: "userAdd", name: "ann", hash: null },
    { type: "enable" },
  );
});

/** As the cluster itself, which may always do so. */
async function change(...changes: readonly (AuthChange | ManagedChange)[]): Promise<void> {
  for (const one of changes) {
    const result = await driver.applyAs({ kind: "cluster" }, { type: "auth", change: one });
    expect(result.kind).toBe("applied");
  }
}

function identify(
  call: { readonly headers?: Readonly<Record<string, string>>; readonly identity?: Identity },
  auth: AuthState = driver.machine.auth.state,
): string {
  const clusterToken = { accepts: (value: string | null) => value === CLUSTER_TOKEN };
  const caller = new Callers({ tokens, clusterToken }).identify(fakeContext(call), auth);
  return caller.kind === "user" ? caller.name : caller.kind;
}

function certificate(name: string | null): { readonly identity: Identity } {
  return { identity: { kind: "client", name, notBeforeSeconds: 0 } };
}

describe("a call is made on behalf of", () => {
  it("the user whose token it has, for an hour, before that of the certificate", () => {
    const { revision } = driver.machine.auth.state.settings;
    const token = tokens.issue({ name: "root", revision, passwordId: null });

    expect(identify({ headers: { token }, ...certificate("ann") })).toBe("root");
    expect(identify({ headers: { authorization: `Bearer ${token}` } })).toBe("root");
    nowMs += HOUR_MS;
    expect(identify({ headers: { token }, ...certificate("ann") })).toBe("unproven");
  });

  it("nobody if the token is changed, of another cluster, or none at all", () => {
    const token = tokens.issue({ name: "ann", revision: 9, passwordId: null });
    const [header, payload = "", signature] = token.split(".");
    const claims = Buffer.from(payload, "base64url").toString().replace("ann", "root");
    const forged = [header, Buffer.from(claims).toString("base64url"), signature].join(".");
    const others = new Tokens({ secret: () => CLUSTER_TOKEN, clusterId: () => "c2" });

    for (const wrong of [forged, others.issue({ name: "ann", revision: 9, passwordId: null }), "", "a.b.c", "x"]) {
      expect(identify({ headers: { token: wrong } })).toBe("unproven");
    }
  });

  it("the cluster with its token, or a member's certificate", () => {
    expect(identify({ headers: { authorization: CLUSTER_TOKEN } })).toBe("cluster");
    expect(identify({ identity: { kind: "member" } })).toBe("cluster");
  });

  it("the user that a certificate names, until that user is deleted (GHSA-3wh4-j44w-pg92)", async () => {
    expect(identify(certificate("ann"))).toBe("ann");
    expect(identify(certificate(null))).toBe("anonymous");
    await change({ type: "userDelete", name: "ann" });
    const auth = driver.machine.auth.state;
    const ann: Caller = { kind: "user", name: "ann", revision: auth.settings.revision };

    expect(auth.rightsOf(ann)).toMatchObject({ message: "etcdserver: permission denied" });
  });

  it("root by a certificate alone only if that user has no password", () => {
    expect(identify(certificate("root"))).toBe("unproven");
    expect(identify(certificate("keys"))).toBe("keys");
  });

  it("nobody in particular where a certificate names no user, and none is required", async () => {
    const inMode = async (mode: AuthMode): Promise<string> => {
      await change({ type: "setMode", mode, command: "kubectl edit raft demo" });
      return identify(certificate("other"));
    };

    expect(await inMode("Allow")).toBe("anonymous");
    expect(await inMode("Require")).toBe("other");
  });
});

function logIn(name: string, hash = "h"): string {
  const { revision } = driver.machine.auth.state.settings;
  return tokens.issue({ name, revision, passwordId: passwordIdOf(hash) });
}

/** Uses the tokens every half hour for two hours, and returns whom they identify in the end. */
function useForHours(...used: readonly string[]): readonly string[] {
  let callers: readonly string[] = [];
  for (let step = 0; step < 4; step += 1) {
    nowMs += HOUR_MS / 2;
    callers = used.map((token) => identify({ headers: { token } }));
  }
  return callers;
}

async function rotate(hash: string, overlapUntilSeconds: number): Promise<void> {
  const declaration = {
    access: { kind: "root" },
    limits: NO_LIMITS,
    command: "kubectl edit raftuser app",
    revocation: "",
    acceptsCertificates: false,
    notBeforeSeconds: 0,
  } as const;
  await change({ type: "putUser", name: "app", declaration, hash, overlapUntilSeconds, secret: 1 });
}

describe("a token that is in use", () => {
  it("stays valid while an unused one expires", () => {
    const unused = logIn("root");

    expect(useForHours(logIn("ann"))).toEqual(["ann"]);
    expect(identify({ headers: { token: unused } })).toBe("unproven");
  });

  it("is verified only once, and has only one spelling", () => {
    const token = logIn("ann");
    identify({ headers: { token } });

    expect(tokens.read(token)).toBe(tokens.read(token));
    expect(tokens.read(`${token}=`)).toBeNull();
  });

  it.each<[string, () => unknown]>([
    ["an hour without a call", () => (nowMs += HOUR_MS)],
    ["a new password", () => change({ type: "userChangePassword", name: "ann", hash: "new" })],
    ["the deletion of its user", () => change({ type: "userDelete", name: "ann" })],
    ["a new admin token", () => (secret = "Bearer another")],
    ["a new cluster id", () => (clusterId = "c2")],
  ])("ends after %s", async (_cause, cause) => {
    const token = logIn("ann");
    expect(useForHours(token)).toEqual(["ann"]);

    await cause();

    expect(identify({ headers: { token } })).toBe("unproven");
  });

  it("is extended after a rotation only while its password is valid", async () => {
    const [first, second, third] = ["$2b$10$first", "$2b$10$second", "$2b$10$third"];
    await rotate(first, 0);
    await rotate(second, Math.floor(Date.now() / 1000) + 86_400);
    const earlier = [logIn("app", first), logIn("app", second)];
    expect(useForHours(...earlier)).toEqual(["app", "app"]);

    await rotate(third, 1);

    expect(useForHours(...earlier, logIn("app", third))).toEqual(["unproven", "unproven", "app"]);
  });
});
