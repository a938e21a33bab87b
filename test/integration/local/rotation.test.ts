import { readdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { clientEndpoints } from "../../../src/cli/raftctl/clusters/local-clusters.ts";
import { readCertificates } from "../../../src/tls/pem.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { holdWatch, tryWrite, UnretriedWriter } from "../../support/rotation-clients.ts";
import type { SecretTexts } from "../../support/secret-client.ts";

const user = (name: string, spec: string): string =>
  `---\napiVersion: raft.crabmq.io/v1alpha1\nkind: RaftUser\nmetadata: {name: ${name}}\nspec: {clusterName: it, ${spec}}\n`;
const SPEC = `  replicas: 3
  tls: {client: {mode: Require}, peers: {enabled: true}}
  auth: {mode: Require}
${user("cert", "")}${user("pass", "authentication: {type: Password}")}`;

it("rotates all credentials under writes, and expels whoever has the old ones", async () => {
  const raftctl = await RaftctlProcess.create(SPEC);
  const folder = join(raftctl.root, "default/it");
  const read = (path: string): Promise<string> => readFile(join(folder, path), "utf8");
  const filesIn = async (path: string): Promise<SecretTexts> => {
    const names = await readdir(join(folder, path));
    return Object.fromEntries(
      await Promise.all(names.map(async (name) => [name, await read(join(path, name))] as const)),
    );
  };
  const secrets = async () => ({
    cert: await filesIn("users/default/cert/credentials"),
    pass: await filesIn("users/default/pass/credentials"),
    member: await filesIn("tls"),
    admin: { "ca.crt": await read("tls/ca.crt"), token: (await read("admin-token")).trim() },
  });
  await raftctl.succeed("local", "up", "--detach", "--timeout", "600", "-f", raftctl.manifest);
  const endpoints = clientEndpoints(await raftctl.ready());
  const [first = "", second = "", third = ""] = endpoints;
  const old = await secrets();
  const tryAll = (...tried: readonly SecretTexts[]): Promise<readonly string[]> =>
    Promise.all(tried.flatMap((secret) => endpoints.map((address) => tryWrite(address, secret))));
  await using atFirst = new UnretriedWriter(first, old.cert);
  await using atSecond = new UnretriedWriter(second, old.cert);
  await using withPassword = new UnretriedWriter(third, old.pass);
  const intruders = await Promise.all(
    Object.values(old).map((secret) => holdWatch(second, secret)),
  );

  expect(await raftctl.succeed("rotate", "all")).toContain("rotate --cluster it --continue");

  // Clients that have not been restarted can still connect, and so can those that have.
  const during = await secrets();
  expect(new Set(await tryAll(...Object.values(old), ...Object.values(during)))).toEqual(
    new Set(["OK"]),
  );
  expect(during.pass["password"]).toBe(old.pass["password"]);
  atFirst.restart(during.cert);
  atSecond.restart(during.cert);
  const newcomer = await holdWatch(second, during.cert);

  expect(JSON.parse(await raftctl.succeed("rotate", "--continue", "--json"))).toMatchObject({
    rotation: { phase: "Complete", credentials: ["admin-token", "members-ca", "users-ca"] },
  });

  const trust = { "ca.crt": during.admin["ca.crt"] };
  expect(
    await tryAll(...[old.cert, old.member, old.admin].map((one) => ({ ...one, ...trust }))),
  ).not.toContain("OK");
  expect(new Set(await tryAll(during.cert, during.pass, during.admin))).toEqual(new Set(["OK"]));
  for (const { ended } of intruders) {
    expect(await ended).toMatch(/UNAVAILABLE|CANCELLED/);
  }
  expect(await Promise.race([newcomer.ended, Promise.resolve("open")])).toBe("open");
  for (const writer of [atFirst, atSecond, withPassword]) {
    const before = writer.count;
    await eventually(() =>
      expect(writer.count + writer.failures.length).toBeGreaterThan(before + 1),
    );
    expect(writer.failures).toEqual([]);
  }
  await eventually(async () => {
    expect(await read("rotation.json")).toBe("");
    expect(readCertificates((await secrets()).cert["ca.crt"] ?? "")).toHaveLength(1);
  });
  // The members have renewed their streams in time, so that none was cut.
  for (const name of await readdir(join(folder, "logs"))) {
    const log = await read(join("logs", name));
    expect(log.split("admin token reloaded").slice(1).join()).not.toContain("peer not reached");
  }

  await raftctl.succeed("local", "up", "--detach", "--timeout", "600", "-f", raftctl.manifest);
  expect((await secrets()).pass["password"]).toBe(old.pass["password"]);
});
