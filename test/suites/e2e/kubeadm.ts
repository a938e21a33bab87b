import { mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse } from "yaml";
import { mustRun } from "./command.ts";
import { clusterProgram } from "./control-plane.ts";
import { check, type ScenarioContext } from "./scenario.ts";
import { MACHINE_ADDRESS } from "./test-cluster.ts";

/** The part of a static pod's manifest that the scenarios read. */
interface StaticPod {
  readonly spec: {
    readonly containers: readonly {
      readonly command: readonly string[];
      readonly volumeMounts: readonly { readonly mountPath: string }[];
    }[];
  };
}

/**
 * The real kubeadm, kept from changing or asking anything but the servers that a scenario names.
 * It has a folder in the place of /etc/kubernetes, a fixed version, and no container runtime.
 */
export class Kubeadm {
  readonly #program: string;
  readonly #folder: string;
  readonly #version: string;

  private constructor(program: string, folder: string, version: string) {
    this.#program = program;
    this.#folder = folder;
    this.#version = version;
  }

  static async create(context: ScenarioContext, folder: string): Promise<Kubeadm> {
    const program = await clusterProgram(context, "kubeadm");
    await mkdir(join(folder, "pki"), { recursive: true });
    const version = await mustRun({ program, args: ["version", "--output=short"] });
    return new Kubeadm(program, folder, version.trim());
  }

  /** The folder that stands for /etc/kubernetes/pki. */
  get pki(): string {
    return join(this.#folder, "pki");
  }

  /**
   * Runs the preflight checks, and returns their complaints about etcd. The other checks are about
   * the machine, which is not meant to become a node, so all errors are turned into warnings.
   */
  async preflight(cluster: object): Promise<readonly string[]> {
    const args = ["preflight", "--dry-run", "--ignore-preflight-errors=all"];
    const printed = await this.#phase(cluster, args);
    check(printed.includes("Would pull the required images"), `kubeadm printed ${printed}`);
    return printed.split("\n").filter((line) => /\[(WARNING|ERROR) ExternalEtcd/.test(line));
  }

  /** Returns the etcd options of the API server's manifest, whose files its pod must mount. */
  async etcdOptions(cluster: object): Promise<readonly string[]> {
    await this.#phase(cluster, ["control-plane", "apiserver", "--dry-run"]);
    const manifest = await readFile(join(this.#folder, "kube-apiserver.yaml"), "utf8");
    const [container] = (parse(manifest) as StaticPod).spec.containers;
    const options = container?.command.filter((word) => word.startsWith("--etcd-")) ?? [];
    for (const [, path] of options.flatMap((option) => [...option.matchAll(/file=(.*)/g)])) {
      const isMounted = container?.volumeMounts.some((one) => path?.startsWith(one.mountPath));
      check(isMounted === true, `the API server's pod does not mount ${path}`);
    }
    return options;
  }

  /** Stores the configuration in the ConfigMap kubeadm-config, as `kubeadm init` does. */
  async upload(cluster: object, kubeconfig: string): Promise<void> {
    await this.#phase(cluster, ["upload-config", "kubeadm", `--kubeconfig=${kubeconfig}`]);
  }

  async #phase(cluster: object, args: readonly string[]): Promise<string> {
    const documents = [
      {
        apiVersion: "kubeadm.k8s.io/v1beta4",
        kind: "InitConfiguration",
        localAPIEndpoint: { advertiseAddress: MACHINE_ADDRESS },
        nodeRegistration: {
          name: "localhost",
          criSocket: `unix://${this.#folder}/no-runtime.sock`,
          imagePullPolicy: "Never",
        },
      },
      { ...cluster, kubernetesVersion: this.#version, certificatesDir: this.pki },
    ];
    const file = join(this.#folder, "kubeadm.yaml");
    await writeFile(file, documents.map((one) => JSON.stringify(one)).join("\n---\n"));
    return await mustRun({
      program: this.#program,
      args: ["init", "phase", ...args, `--config=${file}`],
      environment: { KUBEADM_INIT_DRYRUN_DIR: this.#folder },
      timeoutMs: 600_000,
      withErrors: true,
    });
  }
}
