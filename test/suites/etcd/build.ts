import { execFile } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { whyNoGoModule } from "../../support/go-module.ts";
import { cachedFolder, USER_CACHE } from "../../support/user-cache.ts";

const MODULE: string = join(import.meta.dirname, "go");
const SERVER = "go.etcd.io/etcd/server/v3";
const PROGRAMS: Readonly<Record<string, string>> = {
  etcd: SERVER,
  etcdctl: "go.etcd.io/etcd/etcdctl/v3",
  etcdutl: "go.etcd.io/etcd/etcdutl/v3",
};

const run = promisify(execFile);

export type EtcdBuild =
  | { readonly kind: "built"; readonly folder: string }
  /** `reason` continues "as". */
  | { readonly kind: "missing"; readonly reason: string };

function folderName(): string {
  const versions = readFileSync(join(MODULE, "go.mod"), "utf8");
  return `etcd-${/go\.etcd\.io\/etcd\/server\/v3 v(\S+)/.exec(versions)?.[1]}`;
}

/** Where `buildEtcd` puts the programs. */
export function etcdFolder(): string {
  return join(USER_CACHE, folderName());
}

/** Builds etcd's server and tools from the Go module proxy, unless that has been done. */
export async function buildEtcd(report: (line: string) => void): Promise<EtcdBuild> {
  const reason = existsSync(etcdFolder()) ? null : whyNoGoModule(MODULE);
  if (reason !== null) {
    return { kind: "missing", reason };
  }
  const folder = await cachedFolder(folderName(), async (building) => {
    report(`building etcd into ${etcdFolder()}: some minutes, once`);
    for (const [name, path] of Object.entries(PROGRAMS)) {
      await run("go", ["build", "-o", join(building, name), path], { cwd: MODULE });
    }
  });
  return { kind: "built", folder };
}

/** Builds only the server of another release, such as 3.5.18, and returns the program's path. */
export async function buildEtcdServer(version: string): Promise<string> {
  const folder = await cachedFolder(`etcd-server-${version}`, async (cwd) => {
    await run("go", ["mod", "init", "raftcluster/etcd-server"], { cwd });
    await run("go", ["get", `${SERVER}@v${version}`], { cwd });
    await run("go", ["build", "-o", "etcd", SERVER], { cwd });
  });
  return join(folder, "etcd");
}
