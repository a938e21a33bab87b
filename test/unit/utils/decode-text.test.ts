import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { AdminToken } from "../../../src/api/admin-token.ts";
import { readCredentialFiles } from "../../../src/backup/buckets/credential-files.ts";
import { readTokenFile as readClientToken } from "../../../src/cli/raftctl/connect/client-target.ts";
import { sourceOptions } from "../../../src/cli/raftctl/mirror/source-options.ts";
import type { CommandContext } from "../../../src/cli/raftctl/shell/context.ts";
import { readTokenFile as readAdminToken } from "../../../src/cli/raftctl/status/node-answers.ts";
import { loadClusterConfig } from "../../../src/operator/kube-runtime/cluster-config.ts";
import { exactTextIn, textIn } from "../../../src/operator/kube-runtime/secret-text.ts";
import { SystemClock } from "../../../src/utils/clock.ts";
import { createTestFolder } from "../../support/test-folder.ts";

const TOKEN = "0123456789abcdef";

describe.each([
  ["UTF-8", (text: string) => Buffer.from(text)],
  ["UTF-8 with a byte order mark", (text: string) => Buffer.from(`\uFEFF${text}`)],
  ["UTF-16", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le")],
  ["big-endian UTF-16", (text: string) => Buffer.from(`\uFEFF${text}`, "utf16le").swap16()],
])("a file in %s", (_name, encode) => {
  async function tokenFile(): Promise<{ readonly folder: string; readonly path: string }> {
    const folder = await createTestFolder("text-");
    await writeFile(join(folder, "token"), encode(`${TOKEN}\r\n`));
    return { folder, path: join(folder, "token") };
  }

  it("gives a member, raftctl and the operator the same token", async () => {
    const { path } = await tokenFile();
    const logger = { info: () => undefined, warn: () => undefined };
    const data = { token: readFileSync(path, "base64") };
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      metadata: { name: "s", uid: "u", resourceVersion: "1" },
      data,
    };

    expect([
      new AdminToken({ path }, { clock: new SystemClock(), logger }).tokens().current,
      await readClientToken(path),
      await readAdminToken(path),
      textIn(secret, "token").trim(),
    ]).toEqual([TOKEN, TOKEN, TOKEN, TOKEN]);
    expect(exactTextIn(secret, "token")).toBe(readFileSync(path, "utf8"));
  });

  it("is read from a folder with a bucket's credentials", async () => {
    const { folder } = await tokenFile();

    expect(await readCredentialFiles(folder, ["token"])).toEqual({ token: `${TOKEN}\r\n` });
  });

  it("is read as the token and user of a mirror's source, but leaves its password in UTF-8", async () => {
    const { folder } = await tokenFile();
    await writeFile(join(folder, "username"), encode("zoë\r\n"));
    await writeFile(join(folder, "password"), encode("secret"));
    const values = new Map([
      ["from", "http://source.test:2379"],
      ["from-secret", folder],
    ]);

    const { token, login } = sourceOptions({
      command: { values, spec: {} },
    } as unknown as CommandContext);

    const password = new TextDecoder().decode(encode("secret"));
    expect({ token, login }).toEqual({ token: TOKEN, login: { name: "zoë", password } });
  });

  it("is read as a kubeconfig and as its tokenFile", async () => {
    const kubeconfig = join((await tokenFile()).folder, "config");
    const lines = [
      "clusters: [{name: a, cluster: {server: 'https://server.test'}}]",
      "users: [{name: a, user: {tokenFile: token}}]",
      "contexts: [{name: Zoë, context: {cluster: a, user: a}}]",
    ];
    await writeFile(kubeconfig, encode(lines.join("\r\n")));
    const request = {};

    await loadClusterConfig({ kubeconfig, context: "Zoë" }, {}).config.applyToHTTPSOptions(request);

    expect(request).toMatchObject({ headers: { Authorization: `Bearer ${TOKEN}` } });
  });
});
