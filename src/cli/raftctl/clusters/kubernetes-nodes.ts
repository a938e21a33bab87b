import type { ChannelSecurity } from "../../../grpc/unary-client.ts";
import type { RaftCluster } from "../../../operator/crd/api-types.ts";
import {
  ADMIN_PORT,
  CLIENT_PORT,
  peerAddress,
  podName,
  TOKEN_KEY,
  tlsSecretName,
  tokenSecretName,
} from "../../../operator/crd/names.ts";
import { createCredentials, textsOf } from "../../../tls/certificate-folder.ts";
import { named } from "../../../tls/pem.ts";
import { secureContextOf } from "../../../tls/secure-socket.ts";
import { CliError } from "../shell/cli-error.ts";
import type { CommandContext } from "../shell/context.ts";
import { KubernetesClusters } from "./kubernetes-clusters.ts";
import type { AdminEndpoint } from "./local-clusters.ts";
import { forwardPort, type ForwardTarget } from "./port-forward.ts";

/** The nodes of a cluster in Kubernetes, reached by port-forwards. */
export class KubernetesNodes {
  readonly clusters: KubernetesClusters;
  readonly resource: RaftCluster;
  readonly #context: CommandContext;

  private constructor(
    context: CommandContext,
    found: { readonly clusters: KubernetesClusters; readonly resource: RaftCluster },
  ) {
    this.#context = context;
    this.clusters = found.clusters;
    this.resource = found.resource;
  }

  /**
   * Finds the cluster by `--cluster`, or else takes the only cluster in the namespace.
   *
   * @throws CliError, HostError
   */
  static async find(context: CommandContext): Promise<KubernetesNodes> {
    const { command, clock, signal } = context;
    const clusters = new KubernetesClusters(command, { clock });
    const resource = await clusters.read(command.values.get("cluster") ?? null, signal);
    return new KubernetesNodes(context, { clusters, resource });
  }

  /**
   * Opens port-forwards to the client ports of the ready members, or of all members if none is
   * ready.
   */
  async clients(): Promise<{
    readonly endpoints: readonly string[];
    readonly security: ChannelSecurity | null;
  }> {
    const { members = [] } = this.resource.status ?? {};
    const ready = members.filter((member) => member.ready);
    const names = (ready.length === 0 ? members : ready).map((member) => member.podName);
    const printed = new Set<string>();
    const failed = (sentence: string): void => {
      if (!printed.has(sentence)) {
        printed.add(sentence);
        this.#context.terminal.note(sentence);
      }
    };
    return {
      endpoints: await Promise.all(
        names.map((pod) => this.#forward({ podName: pod, port: CLIENT_PORT }, failed)),
      ),
      security: await this.clientSecurity(),
    };
  }

  /**
   * Returns TLS settings only if the cluster requires TLS. With plaintext, the user needs no
   * permission to read the Secret with the certificates, and the port-forward itself is encrypted
   * anyway.
   */
  async clientSecurity(): Promise<ChannelSecurity | null> {
    return this.resource.status?.tls?.policy?.client === "Require" ? await this.#security() : null;
  }

  /** Reads the cluster's admin token from its Secret. Returns null if the user may not read it. */
  async token(): Promise<string | null> {
    const name = tokenSecretName(this.resource.metadata.name);
    try {
      return (
        (await this.clusters.readSecret(name, this.#context.signal))[TOKEN_KEY]?.trim() || null
      );
    } catch (error) {
      if (error instanceof CliError) {
        return null;
      }
      throw error;
    }
  }

  /**
   * Opens port-forwards to the admin ports of all members in the RaftCluster's status, and of the
   * nodes that remain from an old cluster that was replaced in a recovery from quorum loss.
   */
  async admins(): Promise<readonly AdminEndpoint[]> {
    const { members = [], abandoned, tls, clusterID } = this.resource.status ?? {};
    const { name } = this.resource.metadata;
    // A resource that was created again lists no members until it has adopted their cluster.
    const isAdopted = clusterID !== undefined;
    const ordinals = new Set([
      ...[...members, ...(abandoned?.volumes ?? [])].map((one) => one.ordinal),
      ...(isAdopted ? [] : await this.clusters.podOrdinals(name, this.#context.signal)),
    ]);
    const secret = await this.clusters.readSecret(tokenSecretName(name), this.#context.signal);
    const usesTls =
      tls?.policy === undefined ? tls !== undefined && !isAdopted : tls.policy.peers !== "Off";
    const security = usesTls ? await this.#security() : null;
    return await Promise.all(
      [...ordinals].map(async (ordinal) => {
        const pod = podName(name, ordinal);
        let problem: string | null = null;
        const address = await this.#forward({ podName: pod, port: ADMIN_PORT }, (sentence) => {
          problem = sentence;
        });
        return {
          name: pod,
          address,
          peerAddress: peerAddress(this.resource.metadata, ordinal),
          token: (secret[TOKEN_KEY] ?? "").trim(),
          security,
          whyAway: () => problem,
        };
      }),
    );
  }

  #forward(
    target: Pick<ForwardTarget, "podName" | "port">,
    failed: (sentence: string) => void,
  ): Promise<string> {
    const { config, namespace } = this.clusters;
    return forwardPort({ ...target, namespace }, { config, failed });
  }

  async #security(): Promise<ChannelSecurity> {
    const { name } = this.resource.metadata;
    const data = await this.clusters.readSecret(tlsSecretName(name), this.#context.signal);
    const credentials = named(`the Secret ${tlsSecretName(name)}:`, () =>
      createCredentials(textsOf(data)),
    );
    return { secureContext: secureContextOf(credentials), hosts: credentials.names };
  }
}
