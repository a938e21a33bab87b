import { describe, expect, it } from "vitest";
import type {
  AdminTarget,
  BootstrapCall,
  NodeStatus,
  SetAuthModeCall,
  StatusCallOptions,
} from "../../../../src/operator/admin/admin-client.ts";
import type { AuthMode, RaftClusterSpec } from "../../../../src/operator/crd/api-types.ts";
import type { AwaitedUser, HostObservation } from "../../../../src/operator/facts/host.ts";
import { credentialsOf } from "../../../../src/tls/certificate-folder.ts";
import { INITIAL_POLICY, type TlsPolicy } from "../../../../src/tls/policy.ts";
import { FakeWorld, makeSpec } from "./fake-world.ts";
import { Killed, settle } from "./scaling-world.ts";
import { crashPointName } from "../../../../src/operator/reconcile/crash-points.ts";

/** A host that secures new clusters, with nodes that keep their modes on their volumes. */
class SecuringWorld extends FakeWorld {
  securesByDefault = true;
  isCustom = false;
  /** If this is true, the nodes ignore the mode in Bootstrap, as those of 0.7.0 do. */
  isOlder = false;
  storesPolicies = true;
  awaitedUser: AwaitedUser | null = null;
  createdUsers = 0;
  /** The authentication mode and the clients' TLS mode with which each founder began. */
  readonly foundings: string[] = [];
  readonly #policies = new Map<string, TlsPolicy>();
  readonly #modes = new Map<string, AuthMode | null>();

  override async observe(): Promise<HostObservation | null> {
    const seen = await super.observe();
    const { securesByDefault, awaitedUser } = this;
    return seen && { ...seen, securesByDefault, awaitedUser };
  }

  async createAppUser(): Promise<void> {
    this.createdUsers += 1;
  }

  override async status(target: AdminTarget, told?: Partial<StatusCallOptions>) {
    const status = await super.status(target, told);
    const { storeId } = status;
    if (told?.tlsPolicy !== undefined && this.storesPolicies) {
      this.#policies.set(storeId, told.tlsPolicy);
    }
    const tls = {
      policy: this.#policies.get(storeId) ?? INITIAL_POLICY,
      certificate: "fingerprint",
      trusted: [],
      clientAuthorities: [...this.#clientAuthorities],
      trustsIntermediates: true,
      problem: null,
    };
    const mode = this.#modes.get(storeId) ?? null;
    const memberAuth = { mode, anonymousHosts: [], lastAnonymousCall: null };
    return { ...status, tls, ...(this.isCustom && { memberAuth }) } satisfies NodeStatus;
  }

  get #clientAuthorities(): Iterable<string> {
    const { files } = this.certificates;
    return (files && credentialsOf(files))?.clientFingerprints ?? [];
  }

  override async setAuthMode(target: AdminTarget, call: SetAuthModeCall): Promise<void> {
    if (call.forMember === true) {
      this.#modes.set(this.volumes.get(Number(target.address))!.storeId, call.mode);
    } else {
      await super.setAuthMode(target, call);
    }
  }

  override async bootstrap(target: AdminTarget, call: BootstrapCall): Promise<void> {
    const asked = this.isOlder ? "Off" : (call.authMode ?? "Off");
    this.auth = this.isCustom ? null : { mode: asked, isManaged: false };
    const mode = this.isCustom ? this.#modes.get(call.storeId) : asked;
    this.foundings.push(`${mode} ${(this.#policies.get(call.storeId) ?? INITIAL_POLICY).client}`);
    await super.bootstrap(target, call);
  }

  get modes(): string {
    const { auth, tls } = this.current().status ?? {};
    return `${auth?.mode} ${tls?.policy?.client} ${tls?.policy?.clientCertificates}`;
  }

  /** Deletes the resource, and creates it again over its volumes with no word about access. */
  async recreate(): Promise<void> {
    this.delete();
    await settle(this);
    this.cluster = this.newCluster(makeSpec({ replicas: 3 }));
    await settle(this);
  }
}

async function found(
  spec: Partial<RaftClusterSpec>,
  traits: Partial<SecuringWorld> = {},
): Promise<SecuringWorld> {
  const world = Object.assign(new SecuringWorld(makeSpec({ replicas: 3, ...spec })), traits);
  await settle(world);
  return world;
}

const OPEN = { auth: { mode: "Off" } } as const;
const NO_TLS = { tls: { client: { mode: "Off" } } } as const;

describe("a new cluster", () => {
  it.each([
    ["nothing", {}, "Require Require", 1],
    ["the mode Off", OPEN, "Off Allow", 0],
    ["the mode Allow", { auth: { mode: "Allow" } }, "Allow Allow", 0],
    ["other fields of spec.auth", { auth: { certificates: [] } }, "Require Require", 0],
    ["no TLS", NO_TLS, "Require Off", 1],
    ["TLS without a login", { ...OPEN, tls: { client: { mode: "Require" } } }, "Off Require", 0],
  ] as const)("that asks for %s begins with its modes", async (_what, spec, modes, users) => {
    const world = await found(spec);

    expect([world.foundings, world.createdUsers]).toEqual([[modes], users]);
    expect([world.modes, world.condition("Ready")]).toEqual([`${modes} None`, "True/MembersReady"]);
  });

  it("is open on a local machine, and requires TLS there only if it asks for that", async () => {
    const local = { securesByDefault: false };
    const plain = await found({}, local);
    const withLogin = await found({ auth: { mode: "Require" }, tls: {} }, local);

    expect([plain.foundings, withLogin.foundings]).toEqual([["Off Allow"], ["Require Allow"]]);
    expect(plain.createdUsers).toBe(0);
    expect(plain.condition("Authenticated")).toBe("False/UsersNotChecked");
  });

  it("is not founded before its first member has stored the TLS mode", async () => {
    const world = await found({}, { storesPolicies: false });
    expect(world.foundings).toEqual([]);

    world.storesPolicies = true;
    await settle(world);
    expect(world.foundings).toEqual(["Require Require"]);
  });

  it("gets its user and modes although the operator dies before it bootstraps", async () => {
    const world = new SecuringWorld(makeSpec());
    const crashPoint = (name: string): void => {
      if (name === crashPointName("after", "reserveBootstrap")) {
        throw new Killed();
      }
    };
    await expect(settle(world, { crashPoint })).rejects.toThrow(Killed);
    await settle(world);

    expect([world.foundings, world.createdUsers]).toEqual([["Require Require"], 1]);
  });

  it("of 0.7.0 neither grows nor is ready before the operator has set its mode", async () => {
    const world = await found({}, { isOlder: true, authProblem: "the volume is full" });
    expect([world.condition("Ready"), world.pods.size]).toEqual(["False/BootstrapPending", 1]);

    world.authProblem = null;
    await settle(world);
    expect(world.auth).toMatchObject({ mode: "Require", isManaged: false });
    expect(world.condition("Ready")).toBe("True/MembersReady");
  });

  it("is ready only once its user has a Secret, and says if that needs a person", async () => {
    const world = await found({}, { awaitedUser: { name: "demo-app", problem: null } });
    const shown = () => [world.condition("Ready"), world.condition("Stalled")];
    expect(shown()).toEqual(["False/AppSecretMissing", "False/NotStalled"]);

    world.awaitedUser = { name: "demo-app", problem: "the Secret is taken" };
    await settle(world);
    expect(shown()).toEqual(["False/AppSecretMissing", "True/AppSecretMissing"]);
    expect(world.message("Stalled")).toMatch(/demo-app.*the Secret is taken/);

    world.awaitedUser = null;
    await settle(world);
    expect(shown()).toEqual(["True/MembersReady", "False/NotStalled"]);
  });

  it("with a custom state machine is secured too, and is refused without TLS", async () => {
    const secured = await found({}, { isCustom: true });
    expect([secured.foundings, secured.modes]).toEqual([
      ["Require Require"],
      "Require Require None",
    ]);

    const world = await found(NO_TLS, { isCustom: true });
    expect([world.condition("Stalled"), world.foundings]).toEqual(["True/LoginImpossible", []]);
    world.setField(OPEN);
    await settle(world);
    expect(world.foundings).toEqual(["Off Off"]);
  });
});

describe.each([
  ["key-value store", false],
  ["custom state machine", true],
])("a %s that is created again on its volumes", (_kind, isCustom) => {
  const certificates = { mode: "Require", certificates: "Require" } as const;

  it.each([
    ["open", OPEN, "Off Allow None"],
    ["secured", {}, "Require Require None"],
    ["guarded by certificates", { ...OPEN, tls: { client: certificates } }, "Off Require Require"],
  ] as const)("stays %s, even if its first volume is lost", async (_what, spec, modes) => {
    const world = await found(spec, { isCustom });
    const { createdUsers } = world;
    world.loseVolume(0);
    await world.recreate();

    expect([world.modes, world.foundings.length]).toEqual([modes, 1]);
    expect(world.createdUsers).toBe(createdUsers);
  });
});
