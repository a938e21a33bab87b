import { CLIENT_PORT, HTTP_PORT, MIRROR_LABEL, podName } from "../../../src/operator/crd/names.ts";
import type { RaftMirror, RaftMirrorStatus } from "../../../src/operator/mirrors/raft-mirror.ts";
import { textAt } from "../../../src/utils/json.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import { onlyBlockWith, readCommands } from "../../support/manual.ts";
import { SecretClient, type SecretTexts } from "../../support/secret-client.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { waitReady } from "./clients.ts";
import { waitFor } from "./kubernetes.ts";
import { inManualFolder, runManual } from "./manual-shell.ts";
import { check, type ScenarioContext } from "./scenario.ts";
import { secretOf } from "./user-secrets.ts";

export const WAIT_MAX_MS = 180_000;
export const WITH_USERS = {
  tls: { client: { mode: "Require" } },
  auth: { mode: "Require" },
} as const;

/** Returns the block of a page that contains the text. No terminal could answer its questions. */
export function blockWith(page: string, text: string): string {
  const block = onlyBlockWith(readCommands(page, "nobody"), text);
  return block.text.replaceAll(/^kubectl raft (?:promote|reopen) (?!.*--dry-run).*/gm, "$& --yes");
}

/** Adds the option that the manual asks for if the source is an etcd without users. */
export function acceptingStricter(script: string): string {
  return script.replaceAll(/^kubectl raft promote .*/gm, "$& --accept-stricter-target");
}

/** A namespace in which a scenario works with mirrors, as a user with `kubectl raft` does. */
export class MirrorBench {
  readonly context: ScenarioContext;
  readonly namespace: string;
  readonly #folder: string;
  readonly #connections: { readonly client: SecretClient; readonly proxy: TcpProxy }[] = [];

  private constructor(context: ScenarioContext, namespace: string, folder: string) {
    this.context = context;
    this.namespace = namespace;
    this.#folder = folder;
  }

  static within(
    context: ScenarioContext,
    suffix: string,
    work: (bench: MirrorBench) => Promise<void>,
  ): Promise<void> {
    return inManualFolder(context, async (folder) => {
      const bench = new MirrorBench(context, await context.createNamespace(suffix), folder);
      try {
        await work(bench);
      } finally {
        for (const { client, proxy } of bench.#connections) {
          client[Symbol.dispose]();
          await proxy.close();
        }
      }
    });
  }

  run(script: string): Promise<string> {
    const { context, namespace } = this;
    const folder = this.#folder;
    return runManual(context, { script, folder, namespace, cwd: folder });
  }

  async apply(kind: string, name: string, spec: object): Promise<void> {
    await this.context.kubernetes.apply({
      apiVersion: "raft.crabmq.io/v1alpha1",
      kind,
      metadata: this.ref(name),
      spec,
    });
  }

  ref(name: string): { readonly namespace: string; readonly name: string } {
    return { namespace: this.namespace, name };
  }

  async createCluster(name: string, spec: object): Promise<void> {
    await this.apply("RaftCluster", name, spec);
    await waitReady(this.context, this.ref(name), WAIT_MAX_MS);
  }

  async createSecret(name: string, stringData: SecretTexts): Promise<void> {
    await this.context.kubernetes.apply({
      apiVersion: "v1",
      kind: "Secret",
      metadata: this.ref(name),
      stringData,
    });
  }

  /** Returns where the first member of a cluster listens for clients. */
  async placeOf(cluster: string): Promise<{ readonly host: string; readonly port: number }> {
    const pod = await this.context.kubernetes.get("pod", this.ref(podName(cluster, 0)));
    const host = textAt(pod, "status", "podIP");
    check(host !== null, `the first member of ${cluster} has no address`);
    return { host, port: CLIENT_PORT };
  }

  /** Waits for a RaftUser, and connects through loopback, which the members' certificate names. */
  async connect(
    cluster: string,
    user: string,
    userNamespace: string = this.namespace,
  ): Promise<SecretClient> {
    const files = await secretOf(this.context, user, userNamespace);
    const place = await this.placeOf(cluster);
    const proxy = await TcpProxy.start(() => place);
    const client = new SecretClient(proxy.address, files);
    this.#connections.push({ client, proxy });
    return client;
  }

  /** Waits until a mirror's condition Ready has the reason for its present spec. */
  until(name: string, reason: string): Promise<RaftMirrorStatus> {
    return waitFor(`RaftMirror ${name} to be ${reason}`, WAIT_MAX_MS, async () => {
      const mirror = await this.context.kubernetes.get<RaftMirror>("raftmirror", this.ref(name));
      const status = mirror?.status ?? {};
      const isCurrent = status.observedGeneration === mirror?.metadata.generation;
      check(isCurrent && status.conditions?.[0]?.reason === reason, JSON.stringify(status));
      return status;
    });
  }

  /** Waits until a mirror's pod responds, and returns its name and the URL of its HTTP port. */
  podOf(name: string): Promise<{ readonly name: string; readonly url: string }> {
    return waitFor(`the pod of RaftMirror ${name}`, WAIT_MAX_MS, async () => {
      const pods = await this.context.kubernetes.list("pods", {
        namespace: this.namespace,
        selector: `${MIRROR_LABEL}=${name}`,
      });
      const pod = pods.find(({ metadata }) => metadata.deletionTimestamp === undefined);
      const host = textAt(pod, "status", "podIP");
      check(pod !== undefined && host !== null, "no pod has an address");
      const url = `http://${host}:${HTTP_PORT}`;
      return (await fetchPage(`${url}/healthz`)).ok ? { name: pod.metadata.name, url } : null;
    });
  }

  /** Deletes a mirror, and checks that its pod is gone when kubectl returns. */
  async delete(name: string): Promise<void> {
    const left = await this.run(
      `kubectl delete raftmirror ${name} >&2; kubectl get pods --selector ${MIRROR_LABEL}=${name} --output=name`,
    );
    check(left === "", `${left} has outlived its RaftMirror`);
  }
}
