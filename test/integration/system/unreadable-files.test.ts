import { chmod, symlink } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { dataFolder, newFolder, spawnNode, startNode } from "../../support/test-members.ts";

/** Makes the permissions of files apply to root too. */
const wrapper =
  process.getuid?.() === 0 ? ["setpriv", "--bounding-set=-dac_override,-dac_read_search"] : [];

it.each(["tls.key", "client-ca.crt"])("a member reads %s again once it may", async (name) => {
  const folder = join(await newFolder(), "tls");
  const ca = await TestCa.create("members");
  const pair = await ca.issue();
  await writeCertificates(folder, { pair, trusted: [ca], clientAuthorities: [ca] });
  await chmod(join(folder, name), 0);
  const node = await startNode({ wrapper, args: [`--tls-dir=${folder}`] });
  expect((await node.status()).tls?.problem).toContain("EACCES");

  await chmod(join(folder, name), 0o600);

  await node.until("the file is loaded", async () => (await node.status()).tls?.problem === "");
  expect((await node.status()).tls?.clientAuthorities).toHaveLength(1);
});

it("a member does not take an unreadable authentication mode for none", async () => {
  const folder = await newFolder();
  await (await startNode({ folder })).stop();
  await symlink("auth-mode", join(dataFolder(folder), "auth-mode"));

  const node = await spawnNode({ folder });

  expect(await node.listening()).toBe(false);
  expect(node.logTail).toContain("auth-mode");
});

it("a member explains a data folder that it may not enter", async () => {
  const first = await startNode();
  await first.stop();
  await chmod(dataFolder(first.folder), 0);

  const node = await spawnNode({ folder: first.folder, wrapper });
  await node.exited;

  await chmod(dataFolder(first.folder), 0o700);
  expect(node.logTail).toContain("this user may read and write");
});
