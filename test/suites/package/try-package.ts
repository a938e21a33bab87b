import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { freeAddress } from "../../support/free-port.ts";
import { EXAMPLE_OUTPUT, readLibraryExample } from "./library-example.ts";
import type { Shell } from "./shell.ts";

/** A project that the package was installed in. */
export interface Project {
  readonly folder: string;
  readonly shell: Shell;
}

export async function tryHelp({ shell }: Project): Promise<void> {
  for (const program of ["raft-node", "raft-operator", "raftctl", "kubectl-raft"]) {
    const help = await shell.run(`npx --no -- ${program} --help`);
    assert.match(help, /--help/, `${program} --help printed:\n${help}`);
  }
}

/** As the manual installs it for `kubectl raft`, without a project. */
export async function tryKubectlPlugin({ folder, shell }: Project, archive: string): Promise<void> {
  const prefix = join(folder, "global");
  await shell.run(`npm install --global --prefix '${prefix}' '${archive}'`);
  const status = await shell.ask(
    `KUBECONFIG=/no/such/file PATH='${prefix}/bin':$PATH kubectl-raft status demo`,
  );
  assert.equal(status.code, 78);
  assert.match(status.stderr, /^kubectl raft: no Kubernetes cluster to work on/);
}

/** A local cluster of three, a write and a read. */
export async function tryCluster({ shell }: Project): Promise<void> {
  try {
    // Returns once every member has taken a write.
    await shell.run("npx --no -- raftctl local up --detach --timeout 600");
    await shell.run("npx --no -- raftctl kv put greeting hello --timeout 60");
    assert.equal(await shell.run("npx --no -- raftctl kv get greeting --timeout 60"), "hello\n");
    const members = await shell.run("npx --no -- raftctl member list --timeout 60");
    assert.equal(members.match(/^\d+ +(Leader|Voter) /gm)?.length, 3, members);
    await shell.run("npx --no -- raftctl local stop");
  } finally {
    // Where something failed above, it still runs, and would without end.
    await shell.ask("npx --no -- raftctl local stop");
  }
}

/** No API server answers: the programs load the Kubernetes client, ask, and say so. */
export async function tryWithoutApiServer({ folder, shell }: Project): Promise<void> {
  const kubeconfig = join(folder, "kubeconfig.yaml");
  const server = `https://${await freeAddress()}`;
  writeFileSync(
    kubeconfig,
    JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      "current-context": "nobody",
      contexts: [{ name: "nobody", context: { cluster: "nobody", user: "nobody" } }],
      clusters: [{ name: "nobody", cluster: { server } }],
      users: [{ name: "nobody", user: { token: "none" } }],
    }),
  );
  const status = await shell.ask(
    `KUBECONFIG=${kubeconfig} npx --no -- raftctl status demo --kubernetes`,
  );
  assert.notEqual(status.code, 0);
  assert.match(status.stderr, /^raftctl: .*no answer from the API server: .*ECONNREFUSED.*\n$/);

  const operator = shell.start(
    `node_modules/.bin/raft-operator --kubeconfig=${kubeconfig} --default-node-image=raftcluster:none --listen-http=127.0.0.1:0`,
  );
  try {
    await operator.saw("no answer from the API server: connect ECONNREFUSED");
  } finally {
    const { code, stderr } = await operator.stop();
    assert.equal(code, 0, `the operator ended with ${code}:\n${stderr}`);
  }
}

/**
 * The README's example as plain JavaScript, then by its own commands as strict TypeScript; and once
 * more with the package's types checked too.
 */
export async function tryLibraryExample({ folder, shell }: Project): Promise<void> {
  const { program, settings, commands } = await readLibraryExample();
  const script = join(folder, "three-nodes.mjs");
  writeFileSync(script, program);
  assert.match(await shell.run("node three-nodes.mjs"), EXAMPLE_OUTPUT);

  rmSync(script);
  writeFileSync(join(folder, "three-nodes.mts"), program);
  writeFileSync(join(folder, "tsconfig.json"), settings);
  const [output = ""] = /^added: .*/ms.exec(await shell.run(`set -e\n${commands}`)) ?? [];
  assert.match(output, EXAMPLE_OUTPUT);
  for (const options of [
    "--module nodenext",
    "--module node16 --moduleResolution node16",
    "--module esnext --moduleResolution bundler",
  ]) {
    await shell.run(`npx --no -- tsc --noEmit --skipLibCheck false ${options}`);
  }
}
