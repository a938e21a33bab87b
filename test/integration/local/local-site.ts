import { execFile } from "node:child_process";
import { copyFile, readFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, onTestFinished } from "vitest";
import type { Condition } from "../../../src/operator/crd/api-types.ts";
import { eventually } from "../../support/eventually.ts";
import { RaftctlProcess, type Running } from "../../support/raftctl-process.ts";
import { SecretClient, type SecretTexts } from "../../support/secret-client.ts";

const USER = `---
apiVersion: raft.crabmq.io/v1alpha1
kind: RaftUser
metadata: {name: app}
spec: {clusterName: it}
`;
const USER_FOLDER = "users/default/app/credentials";

/**
 * Reads and writes the folders that stand for the Secrets of local clusters. The test does the
 * patching and the waiting itself.
 */
const KUBECTL = String.raw`kubectl() {
  local site=$(printenv "$2")
  case "$3 $5" in
    "get demo-tls") local folder=tls ;;
    "get demo-users") local folder=secrets/it-users ;;
    "get other-site") local folder=secrets/other-site ;;
    "get app") local folder=${USER_FOLDER} ;;
    "create generic") printf '%s\n' "$@" | sed -n 's/^--from-file=//p'; return ;;
    "apply -") mkdir -p "$site/secrets/other-site"; mv $(cat) "$site/secrets/other-site"; return ;;
    "patch demo" | "wait raft/demo") return ;;
    *) echo "unexpected: kubectl $*" >&2; return 1 ;;
  esac
  base64 <"$site/$folder/$(echo "$6" | sed 's/.*{.data.//; s/[\\}]//g')"
}`;

/** A local cluster that stands for one site of the manual's page on standbys. */
export class LocalSite {
  readonly raftctl: RaftctlProcess;
  readonly folder: string;
  #endpoint = "";

  private constructor(raftctl: RaftctlProcess) {
    this.raftctl = raftctl;
    this.folder = join(raftctl.root, "default/it");
  }

  static async start(): Promise<LocalSite> {
    const site = new LocalSite(await RaftctlProcess.create());
    await site.apply({ hasUser: false, trustsOther: false });
    site.#endpoint = (await site.raftctl.ready()).endpoint;
    return site;
  }

  async apply({ hasUser = true, trustsOther = true } = {}): Promise<void> {
    const { raftctl } = this;
    const client = `{mode: Require${trustsOther ? ", otherSiteSecretName: other-site" : ""}}`;
    const cluster = `  replicas: 1\n  auth: {mode: Require}\n  tls: {client: ${client}}\n`;
    await raftctl.specify(hasUser ? cluster + USER : cluster);
    await raftctl.succeed("local", "up", "--detach", "--timeout=600", "-f", raftctl.manifest);
  }

  /** Makes this site the standby of the other, and returns the mirror once it follows. */
  async follow(primary: LocalSite): Promise<Running> {
    const { root } = this.raftctl;
    await copyFile(join(primary.folder, "tls/ca.crt"), join(root, "ca.crt"));
    await copyFile(join(primary.folder, "admin-token"), join(root, "token"));
    const source = [`--from=https://${primary.#endpoint}`, `--from-secret=${root}`];
    const mirror = this.raftctl.start([
      "mirror",
      "--cluster=it",
      "--listen=127.0.0.1:0",
      ...source,
    ]);
    await eventually(() =>
      expect(mirror.printed("stdout"), mirror.printed("stderr")).toContain("Following"),
    );
    return mirror;
  }

  async condition(type: string): Promise<Condition | undefined> {
    const cluster = await this.raftctl.cluster();
    return cluster?.resource.status?.conditions?.find((one) => one.type === type);
  }

  async secret(): Promise<SecretTexts> {
    const entries = ["ca.crt", "tls.crt", "tls.key"].map(
      async (name) => [name, await readFile(join(this.folder, USER_FOLDER, name), "utf8")] as const,
    );
    return Object.fromEntries(await Promise.all(entries));
  }

  connect(secret: SecretTexts): SecretClient {
    return new SecretClient(this.#endpoint, secret);
  }

  /** Writes over a new connection, so that the certificates are checked again. */
  async put(secret: SecretTexts, key: string): Promise<string> {
    using client = this.connect(secret);
    return await client.put(key);
  }
}

/** Runs commands of the manual that copy CAs between the kubectl contexts `east` and `west`. */
export async function runAtSites(
  { east, west }: Readonly<Record<"east" | "west", LocalSite>>,
  commands: string,
): Promise<void> {
  const running = promisify(execFile)("bash", ["--norc", "-ec", `${KUBECTL}\n${commands}`], {
    cwd: west.folder,
    env: { PATH: process.env["PATH"], east: east.folder, west: west.folder },
  });
  onTestFinished(() => void running.child.kill());
  expect((await running).stderr).toBe("");
}
