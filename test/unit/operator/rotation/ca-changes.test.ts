import { beforeEach, describe, expect, it } from "vitest";
import { createCa, issueLeaf } from "../../../../src/operator/cluster-certificates/issue.ts";
import { DAY_MS } from "../../../../src/tls/expiry.ts";
import { credentialsRotatedVerdict } from "../../../../src/operator/verdicts/credentials-rotated.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { RotationWorld } from "./rotation-world.ts";

let world: RotationWorld;
beforeEach(async () => {
  world = await RotationWorld.start();
});

async function issueFrom(commonName: string): Promise<void> {
  const { nowMs } = world;
  const ca = await createCa({ commonName, nowMs });
  const names = { dns: ["demo-0"], ips: [] };
  const leaf = await issueLeaf(ca, { commonName: "demo", names, nowMs });
  const data = { "tls.crt": leaf.certificate, "tls.key": leaf.key, "ca.crt": ca.certificate };
  world.certificates.issued = { kind: "issued", data };
  world.setTls({ issuerRef: { name: "company", kind: "Issuer", group: "cert-manager.io" } });
}

const CHANGES: Readonly<Record<string, () => unknown>> = {
  "the Secret of the members' CA is deleted": () => (world.certificates.authority = null),
  "the Secret of the users' CA is deleted": () => world.certificates.own.delete("demo-users"),
  "cert-manager issues from another CA": () => issueFrom("company"),
};

describe.each(Object.entries(CHANGES))("after %s", (_, change) => {
  it("the old clients work until the owner continues the rotation", async () => {
    const old = world.newClient();
    await change();

    for (let round = 0; round < 12; round += 1) {
      await world.round();
      world.load();
      for (const caller of [old, world.newClient(), ...world.memberCallers()]) {
        expect(world.refusals(caller), world.phase).toEqual([]);
      }
    }
    expect(world.phase).toBe("WaitingForClients");
    expect(credentialsRotatedVerdict(world.cluster)?.reason).toBe("CaReplaced");
    expect(world.events[0]).toMatchObject({ type: "Warning" });

    const prepared = world.newClient();
    world.ask("continue");
    world.nowMs += 120_000;
    expect(await world.settle()).toBe("Complete");
    expect(world.refusals(prepared)).toEqual([]);
    expect(world.refusals(old)).toHaveLength(3);
  });
});

describe("a members' CA that can no longer sign", () => {
  it("is given up without the owner three days before its certificate expires", async () => {
    const [leaf] = readCertificates(world.certificates.files!.certificate);
    world.certificates.authority = null;
    await world.settle();
    const prepared = world.newClient();
    const dueMs = Date.parse(world.cluster.status?.rotation?.continuesAt ?? "");
    expect(leaf!.notAfterMs - dueMs).toBe(3 * DAY_MS);

    world.nowMs = dueMs - 1000;
    expect(await world.settle()).toBe("WaitingForClients");
    world.nowMs = dueMs;
    expect(await world.settle()).toBe("Complete");
    world.nowMs += 4 * DAY_MS;
    expect(world.refusals({ ...world.newClient(), trusted: prepared.trusted })).toEqual([]);
  });

  it("can be put back, after which the rotation can be cancelled", async () => {
    const [old, { authority }] = [world.newClient(), world.certificates];
    world.certificates.authority = null;
    await world.settle();

    world.certificates.authority = authority;
    await world.settle();
    expect(world.cluster.status?.rotation?.continuesAt).toBeUndefined();
    world.ask("cancel");

    expect(await world.settle()).toBe("Cancelled");
    expect(world.refusals(old)).toEqual([]);
  });
});

describe("the CAs of the other site", () => {
  async function trustOther(): Promise<RotationWorld> {
    const other = await RotationWorld.start();
    world.certificates.userSecrets.set("other", {
      "ca.crt": other.certificates.files!.trusted,
      "users-ca.crt": other.certificates.own.get("demo-users")!.trusted,
    });
    world.setTls({ client: { otherSiteSecretName: "other" } });
    await world.settle();
    return other;
  }

  it("admit its users but not its members, and let clients verify both sites", async () => {
    const other = await trustOther();
    const { trusted, token } = world.newClient();

    expect(world.refusals({ ...other.newClient(), trusted, token })).toEqual([]);
    expect(other.refusals({ ...other.newClient(), trusted })).toEqual([]);
    expect(world.refusals({ ...other.memberCallers()[0]!, trusted, token })).toEqual(
      Array(3).fill("certificate"),
    );
  });

  it.each([true, false])(
    "are not trusted if the members' CA is given as the users' CA (swapped: %s)",
    async (isSwapped) => {
      const other = await trustOther();
      const before = world.certificates.files;
      const members = other.certificates.files!.trusted;
      const users = other.certificates.own.get("demo-users")!.trusted;
      world.certificates.userSecrets.set("other", {
        "ca.crt": isSwapped ? users : members,
        "users-ca.crt": members,
      });

      await world.settle();

      expect(world.certificates.files).toBe(before);
    },
  );

  it("stay trusted without their Secret, while a lost members' CA is replaced", async () => {
    const other = await trustOther();
    world.certificates.userSecrets.delete("other");
    world.certificates.authority = null;
    expect(await world.settle()).toBe("WaitingForClients");
    const { trusted, token } = world.newClient();

    world.ask("skip-client-wait");
    expect(await world.settle()).toBe("Complete");
    expect(world.refusals({ ...other.newClient(), trusted, token })).toEqual([]);
  });

  it("are needed for a rotation of the users' CA, which says so", async () => {
    await trustOther();
    world.certificates.userSecrets.delete("other");
    world.ask(null, "all");

    expect(await world.settle()).toBe("Trusting");
    expect(world.message).toContain("the Secret other of");
  });

  it("stay trusted through a rotation, which says what that site needs", async () => {
    const other = await trustOther();
    world.ask(null, "all");
    await world.settle();
    expect(world.message).toContain("copy ca.crt of the Secrets demo-tls and demo-users");

    world.ask("skip-client-wait");
    expect(await world.settle()).toBe("Complete");
    const { trusted, token } = world.newClient();
    expect(world.refusals({ ...other.newClient(), trusted, token })).toEqual([]);
  });
});
