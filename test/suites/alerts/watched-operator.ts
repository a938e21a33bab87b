import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { RaftClusterSpec } from "../../../src/operator/crd/api-types.ts";
import {
  CLIENT_PORT,
  HTTP_PORT,
  podName,
  TOKEN_KEY,
  tokenSecretName,
} from "../../../src/operator/crd/names.ts";
import { conditionOf } from "../../../src/operator/kube-runtime/kube-object.ts";
import { FakeApiServer } from "../../support/fake-api-server.ts";
import { freeAddress } from "../../support/free-port.ts";
import { commandOf } from "../../support/programs.ts";
import { raftCluster } from "../../unit/operator/kube-runtime/api-harness.ts";
import { poll } from "../../support/poll.ts";
import { decodeSecret, type SecretClient } from "../../support/secret-client.ts";
import { appName, connectToPod } from "../e2e/logins.ts";
import { PlayedControllers } from "./played-controllers.ts";
import { PlayedMachine } from "./played-machine.ts";
import type { Job, Prometheus } from "./prometheus.ts";
import type { ScrapedCluster } from "./scene.ts";
import type { StoredCluster } from "../../../src/operator/kube-runtime/kube-types.ts";

const BOOKMARK_EVERY_MS = 10_000;
/** Watched, but empty. */
export const CLOSED = "closed";

/** One of the operator, whose members are real. */
export interface OperatedCluster extends ScrapedCluster, AsyncDisposable {
  readonly name: string;
  /** Connects to the first member as `NAME-app`, or with the admin token. */
  readonly connect: (user: "app" | "root") => SecretClient;
}

/** A real operator, and the Kubernetes that it works in, which is played. */
export class WatchedOperator {
  readonly server: FakeApiServer;
  readonly controllers: PlayedControllers;
  readonly machine: PlayedMachine;
  readonly #process: ChildProcess;
  /** A watch that is silent for long counts as broken. */
  readonly #bookmarks = setInterval(() => this.server.sendBookmarks(), BOOKMARK_EVERY_MS);

  private constructor(
    server: FakeApiServer,
    options: { readonly folder: string; readonly process: ChildProcess },
  ) {
    this.server = server;
    this.controllers = new PlayedControllers({ server });
    this.machine = new PlayedMachine(join(options.folder, "machine"), { server });
    this.#process = options.process;
  }

  static async start(
    folder: string,
    { prometheus, job }: { readonly prometheus: Prometheus; readonly job: Job },
  ): Promise<WatchedOperator> {
    const server = new FakeApiServer();
    await server.start();
    const config = join(folder, "kubeconfig");
    await writeFile(config, server.kubeConfig().exportConfig());
    const address = await freeAddress();
    const [program, ...first] = commandOf("raft-operator");
    const child = spawn(
      program,
      [
        ...first,
        `--kubeconfig=${config}`,
        "--default-node-image=localhost/node:1",
        `--listen-http=${address}`,
        `--watch-namespaces=default,${CLOSED}`,
      ],
      { stdio: "ignore" },
    );
    const labels = {
      __meta_kubernetes_namespace: "raft-operator",
      __meta_kubernetes_pod_name: "raft-operator-0",
      __meta_kubernetes_pod_container_name: "operator",
    };
    await prometheus.follow(job, [{ address, labels }]);
    return new WatchedOperator(server, { folder, process: child });
  }

  /** Waits until it is ready, and deletes it in the end. */
  async createCluster(
    name: string,
    { backup, ...spec }: Partial<RaftClusterSpec>,
  ): Promise<OperatedCluster> {
    const resource = raftCluster(name);
    const given = { ...(resource["spec"] as object), ...spec };
    this.server.create("raftclusters", { ...resource, spec: given });
    const ready = (): ReturnType<typeof conditionOf> =>
      conditionOf(this.server.get("raftclusters", name) as unknown as StoredCluster, "Ready");
    await poll(`RaftCluster ${name} is ready`, () => ready()?.status === "True", {
      explain: () => `; it has ${JSON.stringify(ready())}`,
    });
    // Until a cluster exists, its schedule is looked at only once a minute.
    this.server.change("raftclusters", name, { spec: { backup } });
    const { replicas = 1 } = spec;
    const hosts = Array.from({ length: replicas }, (_, ordinal) =>
      this.machine.addressOf(podName(name, ordinal)),
    );
    return {
      name,
      connect: (user) => {
        const app = decodeSecret(
          this.server.get("secrets", appName({ namespace: "default", name })),
        );
        const { [TOKEN_KEY]: token = "" } = decodeSecret(
          this.server.get("secrets", tokenSecretName(name)),
        );
        const login = user === "app" ? app : { "ca.crt": app["ca.crt"] ?? "", token: token.trim() };
        return connectToPod(`${hosts[0]}:${CLIENT_PORT}`, login);
      },
      nodes: new Map(
        hosts.map((host, ordinal) => [
          ordinal + 1,
          { addresses: { http: `${host}:${HTTP_PORT}` } },
        ]),
      ),
      [Symbol.asyncDispose]: async () => {
        this.server.remove("raftclusters", name);
        await poll(`RaftCluster ${name} is gone`, async () => {
          return this.server.get("raftclusters", name) === null;
        });
      },
    };
  }

  /** Ends the operator, but not its clusters. */
  async kill(): Promise<void> {
    clearInterval(this.#bookmarks);
    if (this.#process.exitCode === null && this.#process.signalCode === null) {
      const ended = once(this.#process, "exit");
      this.#process.kill("SIGKILL");
      await ended;
    }
  }

  async stop(): Promise<void> {
    await this.kill();
    this.controllers[Symbol.dispose]();
    await this.machine.stop();
    await this.server.stop();
  }
}
