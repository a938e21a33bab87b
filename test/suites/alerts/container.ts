import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { FakeApiServer, FakeObject } from "../../support/fake-api-server.ts";
import { commandOf, type ProgramName } from "../../support/programs.ts";

const CLUSTER_DNS = fileURLToPath(new URL("cluster-dns.mjs", import.meta.url));
const OUTPUT_LENGTH_MAX = 4096;

interface ContainerSpec {
  readonly args: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: {
      readonly fieldRef?: { readonly fieldPath: string };
      readonly secretKeyRef?: { readonly name: string; readonly key: string };
    };
  }[];
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[];
}

export interface PodSpec {
  readonly containers: readonly [ContainerSpec];
  readonly volumes: readonly {
    readonly name: string;
    readonly secret?: { readonly secretName: string };
    readonly persistentVolumeClaim?: { readonly claimName: string };
  }[];
}

export interface Exit {
  readonly exitCode: number;
  /** What it wrote, as the kubelet reports it: the result, or the end of the log. */
  readonly message: string;
}

/** A program of this package that runs with the arguments, variables and volumes of a pod. */
export class Container {
  readonly exited: Promise<Exit>;
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
    const texts = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"] as const) {
      child[name]?.on("data", (bytes: Buffer) => {
        texts[name] = (texts[name] + bytes.toString()).slice(-OUTPUT_LENGTH_MAX);
      });
    }
    this.exited = once(child, "close").then(([code]) => ({
      exitCode: typeof code === "number" ? code : 137,
      message: code === 0 ? texts.stdout : texts.stderr,
    }));
  }

  /** `folder` keeps the volumes, and `hosts` is the file with the addresses of the cluster. */
  static async start(
    program: ProgramName,
    pod: FakeObject,
    place: {
      readonly server: FakeApiServer;
      readonly folder: string;
      readonly hosts: string;
      readonly address: string;
    },
  ): Promise<Container> {
    const { server, folder, hosts, address } = place;
    const spec = pod["spec"] as PodSpec;
    const [container] = spec.containers;
    const folders = new Map<string, string>();
    for (const { name, secret, persistentVolumeClaim: claim } of spec.volumes) {
      const own = join(folder, claim?.claimName ?? `${pod.metadata.uid}-${name}`);
      await mkdir(own, { recursive: true });
      for (const [key, text] of secretData(server, secret?.secretName)) {
        await writeFile(join(own, key), text, { mode: 0o600 });
      }
      folders.set(name, own);
    }
    const mounted = (text: string): string =>
      container.volumeMounts.reduce(
        (changed, { name, mountPath }) => changed.replaceAll(mountPath, folders.get(name) ?? ""),
        text,
      );
    const { metadata } = pod;
    const fields: Readonly<Record<string, string>> = {
      "metadata.name": metadata.name,
      "metadata.namespace": metadata.namespace,
    };
    const variables = Object.fromEntries(
      (container.env ?? []).map(({ name, value, valueFrom }) => {
        const { fieldRef, secretKeyRef: ref } = valueFrom ?? {};
        const secret = new Map(secretData(server, ref?.name));
        const found = value ?? fields[fieldRef?.fieldPath ?? ""] ?? secret.get(ref?.key ?? "");
        return [name, found === undefined ? undefined : mounted(found).replace("[::]", address)];
      }),
    );
    const args = container.args.map((argument) =>
      mounted(argument)
        .replaceAll(/\$\((\w+)\)/g, (_, name: string) => variables[name] ?? "")
        .replace("[::]", address)
        .replace("--listen=:", `--listen=${address}:`),
    );
    const [command, ...first] = commandOf(program);
    const child = spawn(command, [...first, ...args], {
      env: {
        PATH: process.env["PATH"],
        // Only the pod's own credentials count.
        AWS_EC2_METADATA_DISABLED: "true",
        NODE_OPTIONS: `--import=${CLUSTER_DNS}`,
        RAFT_TEST_HOSTS: hosts,
        ...variables,
      },
      stdio: ["ignore", "pipe", "pipe"],
    });
    return new Container(child);
  }

  async kill(): Promise<void> {
    this.#child.kill("SIGKILL");
    await this.exited;
  }
}

function secretData(
  server: FakeApiServer,
  name: string | undefined,
): readonly (readonly [string, string])[] {
  const data = name === undefined ? undefined : server.get("secrets", name)?.["data"];
  return Object.entries((data ?? {}) as Readonly<Record<string, string>>).map(([key, text]) => [
    key,
    Buffer.from(text, "base64").toString(),
  ]);
}
