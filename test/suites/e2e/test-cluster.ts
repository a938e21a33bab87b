import { cp, rm } from "node:fs/promises";
import { join } from "node:path";
import { CLUSTER_SCRIPT } from "../../../scripts/tools.mjs";
import { mustRun, runCommand } from "./command.ts";
import { createTempFolder } from "../../support/temp-folder.ts";

/** At which pods reach a program of this machine: its own end of the cluster's network. */
export const MACHINE_ADDRESS = "172.30.0.1";

const EXIT_ALREADY_UP = 75;

/** The script that starts a real Kubernetes cluster on this machine. */
export class TestCluster {
  /**
   * Starts three machines, which run until the result is disposed. `storeCommand` is run in place
   * of etcd. A cluster that is up already belongs to somebody else, and is left alone.
   */
  async up(
    storeCommand: string | null,
  ): Promise<AsyncDisposable & { readonly kubeconfig: string }> {
    const { code, stdout, stderr } = await runCommand({
      program: CLUSTER_SCRIPT,
      args: ["up", "3"],
      timeoutMs: 60 * 60_000,
      environment: { CLUSTER_OWNER: `${process.pid}`, CLUSTER_STORE: storeCommand ?? "" },
    });
    const down = async (): Promise<void> => {
      await this.#call(["down"], 300_000);
    };
    if (code !== 0) {
      if (code !== EXIT_ALREADY_UP) {
        await down();
      }
      throw new Error(`the test cluster did not start:\n${stderr.trim()}`);
    }
    return { kubeconfig: stdout.trim().split("\n").at(-1) ?? "", [Symbol.asyncDispose]: down };
  }

  /** True if the kubeconfig belongs to this script's cluster. */
  async owns(kubeconfig: string): Promise<boolean> {
    return (await this.#call(["kubeconfig"], 10_000)).trim() === kubeconfig;
  }

  async stop(program: string): Promise<void> {
    await this.#call(["stop", program], 30_000);
  }

  async start(program: string): Promise<void> {
    await this.#call(["start", program], 30_000);
  }

  /** Disconnects a machine's network; machine 0 also runs the control plane. */
  async cut(machine: number): Promise<void> {
    await this.#call(["cut", String(machine)], 30_000);
  }

  async mend(machine: number): Promise<void> {
    await this.#call(["mend", String(machine)], 30_000);
  }

  /** Sends SIGKILL to a container if it runs. This needs neither the network nor the API server. */
  async kill(containerId: string): Promise<void> {
    await this.#call(["kill", containerId], 60_000);
  }

  /** Copies the logs of the cluster's programs and of its present pods into a folder. */
  async copyLogs(folder: string): Promise<void> {
    await this.#call(["logs", folder], 120_000);
  }

  /**
   * Drops the packets that a pod sends to this port of pods on other machines, until the result is
   * disposed. Connections to the pod keep working.
   */
  blockDialling(from: Endpoint): Promise<AsyncDisposable> {
    return dropPackets(from, "--source");
  }

  /** Drops the packets that pods on this machine send to a pod's port, until disposed. */
  blockReaching(to: Endpoint): Promise<AsyncDisposable> {
    return dropPackets(to, "--destination");
  }

  /** Builds the Dockerfile of a folder and loads the image into every node. */
  async buildImage(folder: string, name: string): Promise<void> {
    await this.#call(["image", folder, name, "--layers"], 15 * 60_000);
  }

  /**
   * The same for a Dockerfile FROM an image that this script has built; `argument` is the name of
   * the ARG for that image.
   */
  async buildImageFrom(options: {
    readonly folder: string;
    readonly name: string;
    readonly argument: string;
    readonly base: string;
  }): Promise<void> {
    const { folder, name, argument, base } = options;
    await this.#call(["image", folder, name, "--build-arg", `${argument}=${base}`], 5 * 60_000);
  }

  /** Returns the path of one of the cluster's programs, such as etcd. */
  async program(name: string): Promise<string> {
    return join((await this.#call(["bin"], 10_000)).trim(), name);
  }

  /** An image that contains only etcdctl, taken from the cluster's programs. */
  async buildEtcdctlImage(name: string): Promise<void> {
    const scratch = await createTempFolder("etcdctl-image-");
    const buildah = (args: readonly string[]): Promise<string> =>
      mustRun({
        program: "buildah",
        args,
        environment: { STORAGE_DRIVER: "overlay", BUILDAH_ISOLATION: "chroot" },
      });
    try {
      await cp(await this.program("etcdctl"), join(scratch, "etcdctl"));
      const container = (await buildah(["from", "scratch"])).trim();
      try {
        await buildah(["copy", container, join(scratch, "etcdctl"), "/bin/etcdctl"]);
        await buildah([
          "config",
          "--env",
          "PATH=/bin",
          "--entrypoint",
          '["/bin/etcdctl"]',
          container,
        ]);
        await buildah(["commit", container, name]);
      } finally {
        await runCommand({ program: "buildah", args: ["rm", container] });
      }
      const archive = join(scratch, "image.tar");
      await buildah(["push", name, `docker-archive:${archive}:${name}`]);
      await this.#call(["load", archive], 120_000);
    } finally {
      await rm(scratch, { recursive: true });
    }
  }

  #call(args: readonly string[], timeoutMs: number): Promise<string> {
    return mustRun({ program: CLUSTER_SCRIPT, args, timeoutMs });
  }
}

interface Endpoint {
  readonly machine: string;
  readonly podIP: string;
  readonly port: number;
}

async function dropPackets(
  { machine, podIP, port }: Endpoint,
  side: "--source" | "--destination",
): Promise<AsyncDisposable> {
  const rule = `PREROUTING -t raw ${side} ${podIP} -p tcp --dport ${port} -j DROP`;
  const iptables = async (action: "--insert" | "--delete"): Promise<void> => {
    const args = [`--net=/run/netns/tc-${machine}`, "iptables", "--wait", action];
    await mustRun({ program: "nsenter", args: [...args, ...rule.split(" ")] });
  };
  await iptables("--insert");
  return { [Symbol.asyncDispose]: () => iptables("--delete") };
}
