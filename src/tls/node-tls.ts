import { isDeepStrictEqual } from "node:util";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import { errorText } from "../utils/thrown.ts";
import { CertificateFolder, type Credentials } from "./certificate-folder.ts";
import { Entrance, type EntranceOptions } from "./entrance.ts";
import { ExpiringClients } from "./expiring-clients.ts";
import { type ClientMode, INITIAL_POLICY, type PeerMode, type TlsPolicy } from "./policy.ts";
import type { RevokedName } from "./revoked-names.ts";
import type { OutgoingSecurity } from "./secure-socket.ts";
import { readStoredPolicy, storePolicy } from "./stored-policy.ts";

export interface NodeTlsOptions {
  /** The folder with the node's certificate, or null if this node has none. */
  readonly certificateDir: string | null;
  /**
   * The node's data folder, in which it stores its TLS policy (which connections must use TLS or
   * show a certificate). If it is null, nothing is stored.
   */
  readonly dataDir: string | null;
  /** The value of `--peer-tls`, which takes precedence over the mode of any policy. */
  readonly peerMode?: PeerMode | null;
  /** The value of `--client-tls`, which takes precedence over the mode of any policy. */
  readonly clientMode?: ClientMode | null;
  /** True if the volume has neither founded a cluster nor been reached by one that it joins. */
  readonly isNew?: boolean;
}

export interface NodeTlsDependencies {
  /** The names and IP addresses of this cluster's members, as far as they are known. */
  readonly memberHosts: () => readonly string[];
  readonly clock: Clock;
  readonly logger: Logger;
}

/** The TLS state that a node reports to the operator. */
export interface NodeTlsStatus {
  /**
   * The TLS policy in effect, which says which connections must use TLS or show a certificate. A
   * policy that was set more recently takes effect once it is stored on disk.
   */
  readonly policy: TlsPolicy;
  /** The node's certificate, or null if it has no usable one. */
  readonly credentials: Credentials | null;
  /**
   * The reason why the certificate files now on disk could not be loaded, or null if they were
   * loaded.
   */
  readonly problem: string | null;
  /** The number of connections that are being closed because their CA is no longer trusted. */
  readonly distrustedConnections: number;
  readonly revokedNames: readonly RevokedName[];
}

/**
 * Holds a node's certificate and its TLS policy, which says which connections must use TLS or show
 * a certificate.
 *
 * The mode between members comes from `--peer-tls`, else from the operator, else from the volume. A
 * new member with a certificate folder that has none of these is undecided: it will use TLS, unless
 * it finds that the members of its cluster send plaintext.
 */
export class NodeTls {
  readonly expiringClients: ExpiringClients;
  readonly #dataDir: string | null;
  readonly #folder: CertificateFolder | null;
  readonly #dependencies: NodeTlsDependencies;
  readonly #entrances = new Set<Entrance>();
  readonly #fixedPeerMode: PeerMode | null;
  readonly #fixedClientMode: ClientMode | null;
  /** True once a caller of the admin port has chosen the policy, which no default may replace. */
  #isPolicyGiven = false;
  #policy: TlsPolicy;
  /** The policy on disk, which differs from the one in effect until a new peer mode is stored. */
  #stored: TlsPolicy;
  #isUndecided = false;
  #revokedNames: readonly RevokedName[] = [];
  /**
   * A chain of promises that writes changes of the node's TLS settings to disk one after another.
   */
  #storing: Promise<unknown> = Promise.resolve();

  /**
   * Loads the node's TLS settings from its data folder.
   *
   * @throws StoredPolicyError if their file is damaged.
   */
  constructor(options: NodeTlsOptions, dependencies: NodeTlsDependencies) {
    const { certificateDir: path, dataDir } = options;
    this.#dataDir = dataDir;
    this.#dependencies = dependencies;
    this.expiringClients = new ExpiringClients(dependencies);
    this.#folder = path === null ? null : new CertificateFolder({ path }, dependencies);
    this.#fixedPeerMode = options.peerMode ?? null;
    this.#fixedClientMode = options.clientMode ?? null;
    this.#stored = dataDir === null ? INITIAL_POLICY : readStoredPolicy(dataDir);
    this.#policy = this.#withFixedMode(this.#stored);
    if (path === null && this.#policy.client === "Require") {
      dependencies.logger.warn(
        "this member refuses every client, because its volume requires TLS and it has no certificate: give --tls-dir=DIR, or admit plaintext with --client-tls=Allow",
      );
    }
    this.#isUndecided = options.isNew === true && this.isPlaintextByDefault;
  }

  get peerMode(): PeerMode {
    return this.#isUndecided ? "Prefer" : this.#policy.peers;
  }

  /** True if the node has a certificate folder, but sends plaintext although no option says so. */
  get isPlaintextByDefault(): boolean {
    return this.#folder !== null && this.#fixedPeerMode === null && this.peerMode === "Off";
  }

  /** True while a new member waits for `decide`. It uses TLS until then. */
  get isUndecided(): boolean {
    return this.#isUndecided;
  }

  /**
   * Gives an undecided member the mode of its cluster, and does nothing for any other member.
   * Rejects if the mode cannot be stored, because the next start would then use plaintext.
   */
  async decide(peers: PeerMode): Promise<void> {
    if (this.#isUndecided) {
      await this.#change(() => (this.#isUndecided ? { ...this.#policy, peers } : this.#policy));
    }
  }

  /**
   * Makes a new member with a certificate folder refuse plaintext clients, unless an option or a
   * policy says otherwise. Rejects if that cannot be stored.
   */
  async requireOfClients(): Promise<void> {
    if (this.#folder !== null && !this.#isPolicyGiven) {
      await this.#change(() => this.#withFixedMode({ ...this.#policy, client: "Require" }));
    }
  }

  /**
   * Leaves the mode to an operator, even if that has sent no policy yet. An operator passes the
   * certificate folder before its files are usable, and switches to TLS once all members can.
   */
  leaveToOperator(): void {
    this.#isUndecided = false;
  }

  /** Stores the modes of the options, so that they outlast a start without them. */
  async storeOption(): Promise<void> {
    if (this.#fixedPeerMode !== null || this.#fixedClientMode !== null) {
      await this.#tryToStore(this.#policy, { isDecision: false });
    }
  }

  status(): NodeTlsStatus {
    return {
      policy: this.#policy,
      revokedNames: this.#revokedNames,
      credentials: this.#credentials,
      problem: this.#folder?.problem ?? null,
      distrustedConnections: [...this.#entrances].reduce(
        (sum, one) => sum + one.countDistrusted(),
        0,
      ),
    };
  }

  /**
   * Sets which connections must use TLS or show a certificate. The policy takes effect once it is
   * stored on disk. If storing fails, it must be set again.
   */
  setPolicy(policy: TlsPolicy): void {
    this.#isPolicyGiven = true;
    void this.#tryToStore(policy, { isDecision: true });
  }

  async #tryToStore(policy: TlsPolicy, options: { readonly isDecision: boolean }): Promise<void> {
    const { logger } = this.#dependencies;
    await this.#change(() => this.#withFixedMode(policy), options).catch((error: unknown) => {
      logger.warn("the rules for connections cannot be stored", { error: errorText(error) });
    });
  }

  /** Treats these certificates like expired ones, and closes the connections that use them. */
  setRevokedNames(names: readonly RevokedName[]): void {
    this.#revokedNames = names;
    for (const entrance of this.#entrances) {
      entrance.closeRevoked();
    }
  }

  #withFixedMode(policy: TlsPolicy): TlsPolicy {
    return {
      ...policy,
      client: this.#fixedClientMode ?? policy.client,
      peers: this.#fixedPeerMode ?? policy.peers,
    };
  }

  /**
   * Calls `next` for the new policy once all earlier changes are complete. `isDecision` says that
   * the change settles the mode between members.
   */
  #change(next: () => TlsPolicy, { isDecision = true } = {}): Promise<void> {
    const changed = this.#storing.then(async () => {
      const policy = next();
      if (this.#dataDir !== null && !isDeepStrictEqual(policy, this.#stored)) {
        await storePolicy(this.#dataDir, policy);
        this.#stored = policy;
      }
      this.#isUndecided &&= !isDecision;
      if (!isDeepStrictEqual(policy, this.#policy)) {
        this.#policy = policy;
        this.#dependencies.logger.info("the rules for connections changed", { ...policy });
        for (const entrance of this.#entrances) {
          entrance.reconsider();
        }
      }
    });
    this.#storing = Promise.allSettled([changed]);
    return changed;
  }

  /** Returns how this node must secure its connections to other members. */
  outgoing(): OutgoingSecurity {
    if (this.peerMode === "Off") {
      return { kind: "plaintext" };
    }
    const credentials = this.#credentials;
    return credentials === null
      ? {
          kind: "impossible",
          reason: `members must use TLS, and this node has no certificate${this.#folder?.problem ? `: ${this.#folder.problem}` : ""}`,
        }
      : { kind: "tls", credentials, hosts: this.#dependencies.memberHosts() };
  }

  entranceOf(options: EntranceOptions, dependencies: { readonly onRefused: () => void }): Entrance {
    const entrance = new Entrance(options, {
      ...this.#dependencies,
      ...dependencies,
      credentials: () => this.#credentials,
      policy: () => this.#policy,
      revokedNames: () => this.#revokedNames,
      expiringClients: options.port === "client" ? this.expiringClients : null,
    });
    this.#entrances.add(entrance);
    return entrance;
  }

  get #credentials(): Credentials | null {
    return this.#folder?.current() ?? null;
  }
}
