import { nextRequest, type Wish } from "../../../../src/cli/raftctl/rotate/next-request.ts";
import type { StoredCertificates } from "../../../../src/operator/cluster-certificates/certificate-store.ts";
import type {
  ClusterEvent,
  Credential,
  RaftCluster,
  RaftClusterStatus,
} from "../../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { ROTATE } from "../../../../src/operator/crd/rotation.ts";
import type { ObservedPod } from "../../../../src/operator/facts/ask.ts";
import { keepCredentials } from "../../../../src/operator/reconcile/keep-credentials.ts";
import type {
  RotationHost,
  StoredTokens,
  UserProgress,
} from "../../../../src/operator/rotation/rotation-host.ts";
import { credentialsOf } from "../../../../src/tls/certificate-folder.ts";
import { findChainProblem } from "../../../../src/tls/chain.ts";
import { readCertificates } from "../../../../src/tls/pem.ts";
import { INITIAL_POLICY } from "../../../../src/tls/policy.ts";
import { tokenId } from "../../../../src/utils/accepted-tokens.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { MemoryCertificates } from "../../../support/memory-certificates.ts";
import { PLAIN_HOST, PLAIN_POD, PLAIN_NODE } from "../../../support/plain-observation.ts";
import { sampleCluster } from "../crd/sample-cluster.ts";
import type { RetainedStatus } from "../../../../src/operator/crd/retention.ts";
import type { SharedFiles } from "../../../../src/operator/facts/host.ts";
import { secretRecords } from "../../../../src/operator/verdicts/missing-secrets.ts";
import { reportedMissing } from "../../../../src/operator/crd/credential-secrets.ts";

/** What a client or a member presents, and what it trusts. */
export interface Caller {
  readonly token: string;
  readonly certificate: string;
  readonly trusted: string;
}

interface Member {
  tokens: StoredTokens;
  files: StoredCertificates;
  state: "running" | "unreachable" | "too old";
  terminating?: boolean;
  outdatedStreams?: number;
}

/** The Secrets of one cluster, and three members that load them only when a test says so. */
export class RotationWorld implements RotationHost {
  readonly mountDelayMs = 120_000;
  readonly certificates: MemoryCertificates = new MemoryCertificates();
  readonly events: ClusterEvent[] = [];
  cluster: RaftCluster = {
    ...sampleCluster({ auth: { certificates: ["app"] } }),
    status: { clusterID: "c1", tls: {} },
  };
  tokens: StoredTokens = { current: "the first token", accepted: [] };
  /** False once the Secret of the admin token is deleted. The members keep what they have. */
  hasToken = true;
  /** What is recorded on the Secrets. */
  retained: RetainedStatus | undefined;
  /** The credentials whose Secrets have a record from before the last rotation. */
  oldCopies: readonly Credential[] = [];
  pending = "";
  members: readonly Member[] = [];
  raftUsers: readonly UserProgress[] = [];
  nowMs: number = Date.now();
  /** Is asked before and after each write, so a write that fails may have taken effect. */
  fails: (what: "status" | "secret") => boolean = () => false;

  static async start(): Promise<RotationWorld> {
    const world = new RotationWorld();
    await world.round();
    world.members = [0, 1, 2].map(() => ({
      tokens: world.tokens,
      files: world.certificates.files!,
      state: "running",
    }));
    return world;
  }

  get phase(): string | undefined {
    return this.cluster.status?.rotation?.phase;
  }

  get message(): string | undefined {
    return this.cluster.status?.rotation?.message;
  }

  /** Returns a client that has just read its Secret and the admin token. */
  newClient(): Caller {
    return { ...this.certificates.own.get("demo-user-app")!, token: this.tokens.current };
  }

  memberCallers(): readonly Caller[] {
    return this.members.map(({ files, tokens }) => ({ ...files, token: tokens.current }));
  }

  /** Lists what goes wrong when the caller connects to each member. */
  refusals(caller: Caller): readonly string[] {
    const isSigned = (leaf: string, trusted: string): boolean =>
      findChainProblem(readCertificates(leaf), readCertificates(trusted), this.nowMs) === null;
    return this.members.flatMap(({ files, tokens }) => [
      ...([tokens.current, ...tokens.accepted].includes(caller.token) ? [] : ["token"]),
      ...(isSigned(caller.certificate, `${files.trusted}${files.clientAuthorities}`)
        ? []
        : ["certificate"]),
      ...(isSigned(files.certificate, caller.trusted) ? [] : ["server"]),
    ]);
  }

  /** Does what `raftctl rotate` does, and returns the annotation. */
  ask(action: Wish["action"], ...names: readonly string[]): string {
    const text = JSON.stringify(nextRequest(this.cluster, { names, action }));
    this.annotate({ [ROTATE]: text });
    return text;
  }

  setTls(tls: NonNullable<RaftCluster["spec"]["tls"]>): void {
    this.cluster = { ...this.cluster, spec: { ...this.cluster.spec, tls } };
  }

  annotate(annotations: Readonly<Record<string, string>>): void {
    this.cluster = { ...this.cluster, metadata: { ...this.cluster.metadata, annotations } };
  }

  load(isLoaded: () => boolean = () => true): void {
    for (const member of this.members) {
      member.tokens = isLoaded() && this.hasToken ? this.tokens : member.tokens;
      member.files = (isLoaded() ? this.certificates.files : null) ?? member.files;
    }
  }

  /** Runs enough rounds for a whole rotation, while the time stands still. */
  async settle(): Promise<string | undefined> {
    for (let round = 0; round < 12; round += 1) {
      await this.round();
      this.load();
    }
    return this.phase;
  }

  async round(): Promise<void> {
    const { cluster, nowMs } = this;
    const { files } = this.certificates;
    const isReached = ({ tokens }: Member): boolean =>
      this.hasToken &&
      files !== null &&
      [tokens.current, ...tokens.accepted].includes(this.tokens.current);
    const observation = await keepCredentials(
      {
        ...PLAIN_HOST,
        ...(await this.sharedFiles()),
        usesSecrets: true,
        cluster,
        workload: null,
        volumes: [],
        pods: this.members.map((member, ordinal) =>
          observe(isReached(member) ? member : { ...member, state: "unreachable" }, ordinal),
        ),
        certificates: files && parsed(files),
      },
      {
        host: this,
        rotation: this,
        nowMs,
        logger: SILENT_LOGGER,
        looks: { update: () => undefined, forget: () => undefined },
      },
      new AbortController().signal,
    );
    const { missingSecrets: _before, ...status } = this.cluster.status ?? {};
    this.cluster = { ...this.cluster, status: { ...status, ...secretRecords(observation) } };
  }

  async sharedFiles(): Promise<SharedFiles> {
    const { hasToken, tokens, retained } = this;
    return hasToken
      ? { adminToken: tokens.current, abandonedClusterIds: [], ...(retained && { retained }) }
      : { adminToken: null, abandonedClusterIds: [] };
  }

  async outdatedCopies(cluster: RaftCluster): Promise<readonly Credential[]> {
    return reportedMissing(cluster).filter((one) => this.oldCopies.includes(one));
  }

  async replaceToken(_cluster: RaftCluster, current: string): Promise<void> {
    this.#write("secret", () => ([this.hasToken, this.tokens] = [true, { current, accepted: [] }]));
  }

  async writeStatus(_cluster: RaftCluster, status: RaftClusterStatus): Promise<RaftCluster> {
    this.#write("status", () => (this.cluster = { ...this.cluster, status }));
    return this.cluster;
  }

  recordEvent(_cluster: RaftCluster, event: ClusterEvent): void {
    this.events.push(event);
  }

  async readPending(): Promise<string> {
    return this.pending;
  }

  async writePending(_cluster: RaftCluster, text: string): Promise<void> {
    this.#write("secret", () => (this.pending = text));
  }

  async changeTokens(
    _cluster: RaftCluster,
    change: (tokens: StoredTokens) => StoredTokens,
  ): Promise<void> {
    this.#write("secret", () => (this.tokens = change(this.tokens)));
  }

  async forgetRequest(): Promise<RaftCluster> {
    this.#write("status", () => this.annotate({}));
    return this.cluster;
  }

  async users(): Promise<readonly UserProgress[]> {
    return this.raftUsers;
  }

  #write(what: "status" | "secret", change: () => unknown): void {
    const isRefused = this.fails(what);
    if (!isRefused) {
      change();
    }
    if (isRefused || this.fails(what)) {
      throw new HostError("the API server is away", { code: "UNAVAILABLE", retryAfterMs: null });
    }
  }
}

const PARSED = new WeakMap<StoredCertificates, ReturnType<typeof credentialsOf>>();

/** Parsing certificates is slow, and every round looks at the same ones. */
function parsed(files: StoredCertificates): ReturnType<typeof credentialsOf> {
  const credentials = PARSED.get(files) ?? credentialsOf(files);
  PARSED.set(files, credentials);
  return credentials;
}

function observe(
  { files, tokens, state, terminating = false, outdatedStreams }: Member,
  ordinal: number,
): ObservedPod {
  const name = `demo-${ordinal}`;
  const pod = {
    ...PLAIN_POD,
    ordinal,
    name,
    uid: name,
    running: true,
    terminating,
    ready: true,
    restarts: 0,
    problem: null,
    upToDate: true,
    adminAddress: `${name}:2382`,
    peerAddress: `${name}:2380`,
  };
  if (state === "unreachable") {
    return { pod, report: { kind: "unreachable", reason: "no response" } };
  }
  const loaded = parsed(files)!;
  const tls = {
    policy: INITIAL_POLICY,
    certificate: loaded.fingerprint,
    trusted: loaded.trustedFingerprints,
    clientAuthorities: [...loaded.clientFingerprints],
    trustsIntermediates: true,
    problem: null,
  };
  const credentials = {
    tokenIds: [tokens.current, ...tokens.accepted].map(tokenId),
    distrustedConnections: 0,
    ...(outdatedStreams && { outdatedStreams }),
  };
  const status = { state: "Unassigned", storeId: name, ...PLAIN_NODE, tls, credentials } as const;
  return {
    pod,
    report: {
      kind: "answered",
      status: state === "running" ? status : { ...status, version: "0.6.0", formatVersionMax: 18 },
    },
  };
}
