import { beforeEach, describe, expect, it } from "vitest";
import { Callers } from "../../../../src/api/auth/callers.ts";
import { Tokens } from "../../../../src/api/auth/tokens.ts";
import type {
  AuthChange,
  AuthMode,
} from "../../../../src/state-machine/kv/commands/auth-change.ts";
import type { AuthState } from "../../../../src/state-machine/kv/auth/auth-state.ts";
import type { Identity } from "../../../../src/tls/policy.ts";
import type { Caller } from "../../../../src/model/caller.ts";
import { fakeContext } from "../../../support/service-fakes.ts";
import { KvDriver } from "../../../support/kv-driver.ts";

const HOUR_MS = 3_600_000;
const CLUSTER_TOKEN = "Bearer 0123456789abcdef";

let nowMs: number;
let tokens: Tokens;
let driver: KvDriver;

beforeEach(async () => {
  nowMs = 1_000_000;
  tokens = new Tokens({
    secret: () => CLUSTER_TOKEN,
    clusterId: () => "c1",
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
async function change(...changes: readonly AuthChange[]): Promise<void> {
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
    const token = tokens.issue({ name: "root", revision });

    expect(identify({ headers: { token }, ...certificate("ann") })).toBe("root");
    expect(identify({ headers: { authorization: `Bearer ${token}` } })).toBe("root");
    nowMs += HOUR_MS;
    expect(identify({ headers: { token }, ...certificate("ann") })).toBe("unproven");
  });

  it("nobody if the token is changed, of another cluster, or none at all", () => {
    const token = tokens.issue({ name: "ann", revision: 9 });
    const [header, payload = "", signature] = token.split(".");
    const claims = Buffer.from(payload, "base64url").toString().replace("ann", "root");
    const forged = [header, Buffer.from(claims).toString("base64url"), signature].join(".");
    const others = new Tokens({ secret: () => CLUSTER_TOKEN, clusterId: () => "c2" });

    for (const wrong of [forged, others.issue({ name: "ann", revision: 9 }), "", "a.b.c", "x"]) {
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
