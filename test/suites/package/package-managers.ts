import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { freeAddress } from "../../support/free-port.ts";
import type { Project } from "./try-package.ts";

export interface Installer {
  /** The command that adds the package from an archive, whose path is appended to it. */
  readonly add: string;
  /** The command that runs Node.js or a program of the package. */
  readonly exec: string;
}

/** Later versions of pnpm do not run on Node.js 20. */
const PNPM = `npx --yes pnpm@${process.versions.node.startsWith("20.") ? "10.20.0" : "12.31.0"}`;
const YARN_1 = "npx --yes yarn@1.22.22 --silent";
/** This version ignores npm's settings, and installs without node_modules (Plug'n'Play). */
const YARN_4 = "npx --yes --package=@yarnpkg/cli-dist@4.19.0 yarn";
const REGISTRY = '"$(npm config get registry)"';

export const INSTALLERS: Readonly<Record<string, Installer>> = {
  npm: { add: "npm install ", exec: 'env PATH="$PWD/node_modules/.bin:$PATH"' },
  pnpm: { add: `${PNPM} add --ignore-scripts `, exec: `${PNPM} exec` },
  "Yarn 1": { add: `YARN_REGISTRY=${REGISTRY} ${YARN_1} add file:`, exec: YARN_1 },
  "Yarn 4": {
    add: `YARN_NPM_REGISTRY_SERVER=${REGISTRY} ${YARN_4} add raftcluster@file:`,
    exec: YARN_4,
  },
};

/** Makes RocksDB's binary fail to load, as it does with another processor or C library. */
export const OTHER_PLATFORM = `const { dlopen } = process;
process.dlopen = (module, file, ...flags) => {
  if (file.includes("rocksdb")) {
    throw Object.assign(new Error(file + ": invalid ELF header"), { code: "ERR_DLOPEN_FAILED" });
  }
  return dlopen(module, file, ...flags);
};
`;

const CLIENT = `import { connect } from "raftcluster/client";
import { defineStateMachine } from "raftcluster/define";
import { createTestCluster } from "raftcluster/testing";
console.log(typeof connect, typeof defineStateMachine, typeof createTestCluster);
`;

/** Checks that clients work without RocksDB, and that a member says how to get it. */
export async function tryWithoutRocksDb(
  { folder, shell }: Project,
  { exec }: Installer,
  endpoint: string,
): Promise<void> {
  writeFileSync(join(folder, "client.mjs"), CLIENT);
  assert.equal(await shell.run(`${exec} node client.mjs`), "function function function\n");
  const get = `${exec} raftctl kv get greeting --endpoints ${endpoint} --timeout 60`;
  assert.equal(await shell.run(get), "hello\n");
  await shell.run(`${exec} raftctl snapshot save saved.snap --endpoints ${endpoint}`);

  writeFileSync(join(folder, "token"), "0123456789abcdef".repeat(3), { mode: 0o600 });
  const options = ["--data-dir=data", "--admin-token-file=token"];
  for (const port of ["client", "peer", "admin", "http"]) {
    options.push(`--listen-${port}=${await freeAddress()}`);
  }
  for (const command of [
    `raft-node ${options.join(" ")}`,
    "raftctl local up --detach",
    "raftctl snapshot restore saved.snap",
  ]) {
    const { code, stdout, stderr } = await shell.ask(`${exec} ${command}`);
    assert.match(
      stdout + stderr,
      /cannot load RocksDB: .*--include=optional.*compile the binding/s,
    );
    assert.equal(code, 78, command);
  }
}

/** Restores the backup of `tryWithoutRocksDb`, and runs a member on it. */
export async function tryWithRocksDb({ shell }: Project, { exec }: Installer): Promise<void> {
  try {
    await shell.run(`${exec} raftctl snapshot restore saved.snap`);
    await shell.run(`${exec} raftctl local up --replicas 1 --detach --timeout 600`);
    assert.equal(await shell.run(`${exec} raftctl kv get greeting --timeout 60`), "hello\n");
  } finally {
    await shell.ask(`${exec} raftctl local stop`);
  }
}
