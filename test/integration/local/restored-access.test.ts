import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { LocalStore } from "../../../src/operator/local-host/local-store.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const UP = ["local", "up", "--detach", "--yes", "--timeout=600"];
const KEY = { key: btoa("k") };
const user = (name: string): string =>
  `---\napiVersion: raft.crabmq.io/v1alpha1\nkind: RaftUser\nmetadata: {name: ${name}}\nspec: {clusterName: it, authentication: {type: Password}}\n`;

/** Returns the body of a response of etcd's JSON API, or null while the port is closed. */
async function call(
  endpoint: string,
  method: string,
  body: object,
  token = "",
): Promise<string | null> {
  const headers = { connection: "close", ...(token !== "" && { authorization: token }) };
  const request = { method: "POST", body: JSON.stringify(body), headers };
  return await fetch(`http://${endpoint}/v3/${method}`, request)
    .then((response) => response.text())
    .catch((error: unknown) => (error instanceof TypeError ? null : Promise.reject(error)));
}

async function callAs(
  endpoint: string,
  login: { readonly name: string; readonly password: string },
  ...[method, body]: [string, object]
): Promise<string | null> {
  const answer = await call(endpoint, "auth/authenticate", login);
  const token = /"token":"([^"]+)"/.exec(answer ?? "")?.[1];
  return token === undefined ? answer : await call(endpoint, method, body, token);
}

/** Restores a backup of `original`, and returns all answers that `ask` gets while it starts. */
async function restore(
  original: RaftctlProcess,
  spec: string,
  ask: (endpoint: string) => Promise<readonly (string | null)[]>,
): Promise<{ readonly copy: RaftctlProcess; readonly answers: readonly string[] }> {
  const file = join(original.root, "it.snapshot");
  await original.succeed("snapshot", "save", file);
  await original.succeed("local", "stop", "it");
  const copy = await RaftctlProcess.create(spec);
  // The users stay open on the volume, as after a Job of 0.7.0.
  await copy.succeed("snapshot", "restore", file, "it", "--users-from-backup");
  const store = new LocalStore({ folder: join(copy.root, "default/it") });
  const up = copy.start([...UP, "-f", copy.manifest]);
  const answers: (string | null)[] = [];
  for (let isUp = false; !isUp;) {
    isUp = await Promise.race([up.finished.then(() => true), sleep(5, false)]);
    const port = (await store.read()).ports[0]?.client;
    answers.push(...(port === undefined ? [] : await ask(`127.0.0.1:${port}`)));
  }
  expect(await up.finished).toMatchObject({ code: 0 });
  return { copy, answers: answers.filter((answer) => answer !== null) };
}

it("serves no anonymous client from a backup without authentication", async () => {
  const original = await RaftctlProcess.create("  replicas: 1\n");
  await original.succeed(...UP, "-f", original.manifest);
  await original.succeed("kv", "put", "k", "secret");

  const { answers } = await restore(
    original,
    "  replicas: 1\n  auth: {mode: Require}\n",
    async (endpoint) => [await call(endpoint, "kv/range", { ...KEY, serializable: true })],
  );

  expect([...new Set(answers)]).toEqual([expect.stringContaining("user name is empty")]);
});

it("serves neither a deleted user nor a suspended tenant, and keeps their keys", async () => {
  const open = "  replicas: 1\n  auth: {mode: Require}\n";
  const original = await RaftctlProcess.create(open + user("gone") + user("held"));
  await original.succeed(...UP, "-f", original.manifest);
  const loginOf = async ({ root }: RaftctlProcess, name: string) => ({
    name: `default/${name}`,
    password: await readFile(
      join(root, "default/it/users/default", name, "credentials/password"),
      "utf8",
    ),
  });
  const logins = [await loginOf(original, "gone"), await loginOf(original, "held")];
  const value = btoa("secret");
  for (const login of logins) {
    await callAs((await original.ready()).endpoint, login, "kv/put", { ...KEY, value });
  }

  const tenants = "tenants: [{namespace: default, name: held, suspend: true}]";
  const { copy, answers } = await restore(
    original,
    `  replicas: 1\n  auth: {mode: Require, ${tenants}}\n`,
    (endpoint) => Promise.all(logins.map((login) => callAs(endpoint, login, "kv/range", KEY))),
  );

  expect([...new Set(answers)]).toEqual([expect.stringContaining("authentication failed")]);
  expect(await copy.succeed("tenant", "list")).toMatch(/held.*suspended/);
  await copy.specify(open + user("gone"));
  await copy.succeed(...UP, "-f", copy.manifest);
  const { endpoint } = await copy.ready();
  expect(await callAs(endpoint, await loginOf(copy, "gone"), "kv/range", KEY)).toContain(value);
});
