import { mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import {
  CLUSTER_LABEL,
  clientServiceName,
  CONTAINER_NAME,
  HTTP_PORT,
  podHost,
  podName,
} from "../../../src/operator/crd/names.ts";
import { fetchPage } from "../../support/fetch-page.ts";
import type { FakeApiServer, FakeObject } from "../../support/fake-api-server.ts";
import { Container } from "./container.ts";

const LOOK_EVERY_MS = 250;
const PROBE_TIMEOUT_MS = 3000;
const MEMBERS_MAX = 9;
/** Of its own, because the ports are the same in every cluster. */
const NETWORK = `127.${100 + ((process.pid >> 8) & 0x7f)}.${process.pid & 0xff}`;

/**
 * Plays the only machine of a cluster: it runs each pod as a process with a loopback address of its
 * own, starts members again when they end, and reports whether they are ready.
 */
export class PlayedMachine {
  /** The names of clusters whose new pods have no room here. */
  readonly full: Set<string> = new Set();
  readonly #server: FakeApiServer;
  readonly #folder: string;
  /** By the pod's name, which keeps its address. */
  readonly #addresses = new Map<string, string>();
  /** By the pod's uid; null before the first start. */
  readonly #containers = new Map<string, Container | null>();
  readonly #killed: Promise<void>[] = [];
  readonly #timer = setInterval(() => this.#look(), LOOK_EVERY_MS);

  /** `folder` is created, and keeps the volumes. */
  constructor(folder: string, dependencies: { readonly server: FakeApiServer }) {
    mkdirSync(folder);
    this.#folder = folder;
    this.#server = dependencies.server;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    const containers = [...this.#containers.values()].filter((container) => container !== null);
    this.#containers.clear();
    await Promise.all(containers.map((container) => container.kill()));
  }

  /** Resolves once the processes of all deleted pods have ended. */
  async settled(): Promise<void> {
    this.#look();
    await Promise.all(this.#killed.splice(0));
  }

  /** Also of a pod that is yet to start. */
  addressOf(name: string): string {
    const known = this.#addresses.get(name);
    const address = known ?? `${NETWORK}.${this.#addresses.size + 1}`;
    this.#addresses.set(name, address);
    return address;
  }

  #look(): void {
    const pods = this.#server.objects.list(this.#server.kind("pods"), null);
    const uids = new Set(pods.map(({ metadata }) => metadata.uid));
    for (const [uid, container] of this.#containers) {
      if (!uids.has(uid) && container !== null) {
        this.#containers.delete(uid);
        this.#killed.push(container.kill());
      }
    }
    for (const pod of pods) {
      const { uid, labels = {} } = pod.metadata;
      if (!this.#containers.has(uid) && !this.full.has(labels[CLUSTER_LABEL] ?? "")) {
        this.#containers.set(uid, null);
        void (CLUSTER_LABEL in labels ? this.#runMember(pod) : this.#runOnce(pod));
      }
    }
  }

  async #runOnce(pod: FakeObject): Promise<void> {
    const container = await this.#start("raftctl", pod);
    this.#report(pod, {
      phase: "Running",
      podIP: this.addressOf(pod.metadata.name),
      containerStatuses: [{ name: CONTAINER_NAME, restartCount: 0, state: { running: {} } }],
    });
    const terminated = await container.exited;
    this.#report(pod, {
      phase: terminated.exitCode === 0 ? "Succeeded" : "Failed",
      containerStatuses: [{ name: CONTAINER_NAME, restartCount: 0, state: { terminated } }],
    });
  }

  async #runMember(pod: FakeObject): Promise<void> {
    const { name, uid } = pod.metadata;
    for (let restartCount = 0; this.#containers.has(uid); restartCount += 1) {
      const container = await this.#start("raft-node", pod);
      const running = { startedAt: new Date().toISOString() };
      this.#report(pod, {
        phase: "Running",
        podIP: this.addressOf(name),
        containerStatuses: [{ name: CONTAINER_NAME, restartCount, state: { running } }],
      });
      const probes = setInterval(() => void this.#probe(pod), LOOK_EVERY_MS);
      await container.exited;
      clearInterval(probes);
    }
  }

  async #start(program: "raft-node" | "raftctl", pod: FakeObject): Promise<Container> {
    const { name, uid } = pod.metadata;
    const container = await Container.start(program, pod, {
      server: this.#server,
      folder: this.#folder,
      hosts: this.#writeHosts(),
      address: this.addressOf(name),
    });
    this.#containers.set(uid, container);
    return container;
  }

  async #probe(pod: FakeObject): Promise<void> {
    const url = `http://${this.addressOf(pod.metadata.name)}:${HTTP_PORT}/readyz`;
    const answer = await fetchPage(url, AbortSignal.timeout(PROBE_TIMEOUT_MS)).catch(() => null);
    const status = answer?.ok === true ? "True" : "False";
    this.#report(pod, { conditions: [{ type: "Ready", status }] });
  }

  /** Nothing about a pod that was deleted meanwhile. */
  #report({ metadata: { name, uid } }: FakeObject, status: object): void {
    if (this.#server.get("pods", name)?.metadata.uid === uid) {
      this.#server.change("pods", name, { status }, "status");
    }
  }

  /** A file with the address of each member, and of one member for each client Service. */
  #writeHosts(): string {
    const hosts: Record<string, string> = {};
    for (const { metadata } of this.#server.objects.list(this.#server.kind("raftclusters"), null)) {
      const { namespace, name } = metadata;
      hosts[`${clientServiceName(name)}.${namespace}.svc`] = this.addressOf(podName(name, 0));
      for (let ordinal = 0; ordinal < MEMBERS_MAX; ordinal += 1) {
        hosts[podHost(metadata, ordinal)] = this.addressOf(podName(name, ordinal));
      }
    }
    const file = join(this.#folder, "hosts.json");
    writeFileSync(`${file}.new`, JSON.stringify(hosts));
    renameSync(`${file}.new`, file);
    return file;
  }
}
