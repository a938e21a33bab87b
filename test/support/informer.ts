import type { IncomingMessage } from "node:http";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import { listAt, textAt, valueAt } from "../../src/utils/json.ts";
import type { KubeApiServer } from "./kube-apiserver.ts";

const RETRY_MS = 200;

/**
 * Caches the names of a collection's objects as a controller does. It resumes its watch at the last
 * version that it has seen, and lists again only when the API server tells it to.
 */
export class Informer implements Disposable {
  readonly #server: KubeApiServer;
  readonly #path: string;
  #names = new Set<string>();
  #version: string | null = null;
  #watch: IncomingMessage | null = null;
  #isEnded = false;
  /** The last failure of a request, which is expected while the store is down. */
  lastError: unknown = null;

  constructor(server: KubeApiServer, path: string) {
    this.#server = server;
    this.#path = path;
    void this.#run();
  }

  get names(): readonly string[] {
    return [...this.#names].toSorted();
  }

  [Symbol.dispose](): void {
    this.#isEnded = true;
    this.#watch?.destroy();
  }

  async #run(): Promise<void> {
    while (!this.#isEnded) {
      await (this.#version === null ? this.#list() : this.#follow()).catch((error: unknown) => {
        this.lastError = error;
      });
      await sleep(RETRY_MS);
    }
  }

  async #list(): Promise<void> {
    const { status, body } = await this.#server.call("GET", this.#path);
    if (status !== 200) {
      throw new Error(body);
    }
    const list: unknown = JSON.parse(body);
    this.#names = new Set(namesIn(list));
    this.#version = textAt(list, "metadata", "resourceVersion");
  }

  async #follow(): Promise<void> {
    const query = `?watch=true&resourceVersion=${this.#version}`;
    this.#watch = await this.#server.stream("GET", this.#path + query);
    for await (const line of createInterface({ input: this.#watch })) {
      const event: unknown = JSON.parse(line);
      if ((valueAt(event, "object", "code") ?? valueAt(event, "code")) === 410) {
        this.#version = null;
      }
      const name = textAt(event, "object", "metadata", "name");
      if (name !== null) {
        this.#names[textAt(event, "type") === "DELETED" ? "delete" : "add"](name);
        this.#version = textAt(event, "object", "metadata", "resourceVersion");
      }
    }
  }
}

/** Returns the names of the objects in a list that an API server has sent. */
export function namesIn(list: unknown): readonly string[] {
  return listAt(list, "items").map((item) => textAt(item, "metadata", "name") ?? "");
}
