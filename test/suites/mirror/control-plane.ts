import { existsSync } from "node:fs";
import { createInterface } from "node:readline";
import assert from "node:assert/strict";
import {
  findKubeApiServer,
  type ApiServerStore,
  KubeApiServer,
} from "../../support/kube-apiserver.ts";
import type { LedgerWriter } from "../../support/ledger-writer.ts";
import { poll } from "../../support/poll.ts";
import { type Scene, Skipped } from "./scene.ts";

const MAPS = "/api/v1/namespaces/default/configmaps";

interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}

export interface WatchEvent {
  /** "ENDED" stands for the end of the stream. */
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "ERROR" | "ENDED";
  readonly object?: KubeObject & { readonly code?: number };
}

export interface Listing {
  readonly version: number;
  /** The resourceVersion of each object, by name. */
  readonly objects: ReadonlyMap<string, number>;
}

/** Returns the path of kube-apiserver, or skips the scenario if there is none. */
export function apiServerProgram(): string {
  const program = findKubeApiServer() ?? "";
  if (!existsSync(program)) {
    throw new Skipped("there is no kube-apiserver: run `test/cluster/cluster build`");
  }
  return program;
}

/** The ConfigMaps of a real kube-apiserver. */
export class ControlPlane {
  readonly #scene: Scene;
  readonly #server: KubeApiServer;

  private constructor(scene: Scene, server: KubeApiServer) {
    this.#scene = scene;
    this.#server = server;
    scene.defer(() => this.stop());
  }

  static async start(scene: Scene, program: string, store: ApiServerStore): Promise<ControlPlane> {
    return new ControlPlane(scene, await KubeApiServer.start(program, store));
  }

  createMaps(prefix: string): LedgerWriter {
    return this.#scene.writer(prefix, async ({ key: name }) => {
      const { status } = await this.#server.call("POST", MAPS, { metadata: { name } });
      return status === 201 ? "acknowledged" : "unknown";
    });
  }

  /** Changes an object, on the condition that it still has this resourceVersion. */
  async update(name: string, version: number): Promise<void> {
    const object = {
      metadata: { name, resourceVersion: `${version}` },
      data: { was: `${version}` },
    };
    const { status, body } = await this.#server.call("PUT", `${MAPS}/${name}`, object);
    assert.equal(status, 200, body);
  }

  async list(): Promise<Listing> {
    const { body } = await poll("the API server lists objects", async () => {
      const answer = await this.#server.call("GET", MAPS);
      return answer.status === 200 && answer;
    });
    const list = JSON.parse(body) as KubeObject & { readonly items: readonly KubeObject[] };
    const versionOf = ({ metadata }: KubeObject): number => Number(metadata.resourceVersion);
    const objects = new Map(list.items.map((item) => [item.metadata.name, versionOf(item)]));
    return { version: versionOf(list), objects };
  }

  /** Returns an array that grows with the events of one watch, which never reconnects. */
  async watch(version: number): Promise<readonly WatchEvent[]> {
    const input = await this.#server.stream("GET", `${MAPS}?watch=1&resourceVersion=${version}`);
    assert.equal(input.statusCode, 200);
    const events: WatchEvent[] = [];
    const end = (): number => events.push({ type: "ENDED" });
    createInterface({ input })
      .on("line", (line) => events.push(JSON.parse(line) as WatchEvent))
      .on("error", end)
      .on("close", end);
    return events;
  }

  async stop(): Promise<void> {
    await this.#server[Symbol.asyncDispose]();
  }
}
