import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { poll } from "../../support/poll.ts";
import { freePort } from "../../support/free-port.ts";

/** Debian's `docker-registry`, on loopback. */
export class LocalRegistry implements AsyncDisposable {
  readonly port: number;
  readonly #log: string;
  readonly #process: ChildProcess;

  private constructor(port: number, log: string, process: ChildProcess) {
    this.port = port;
    this.#log = log;
    this.#process = process;
  }

  static async start(folder: string): Promise<LocalRegistry> {
    const port = await freePort();
    const settings = {
      version: "0.1",
      storage: { filesystem: { rootdirectory: join(folder, "data") } },
      http: { addr: `127.0.0.1:${port}` },
    };
    const [config, log] = [join(folder, "registry.json"), join(folder, "registry.log")];
    writeFileSync(config, JSON.stringify(settings));
    const output = openSync(log, "w");
    const child = spawn("docker-registry", ["serve", config], {
      stdio: ["ignore", output, output],
    });
    closeSync(output);
    const registry = new LocalRegistry(port, log, child);
    await poll("the registry answers", () =>
      fetch(`http://127.0.0.1:${port}/v2/`).then(
        ({ ok }) => ok,
        () => false,
      ),
    );
    return registry;
  }

  /** How many requests have changed something here. */
  get writes(): number {
    return readFileSync(this.#log, "utf8").match(/"(PUT|POST|PATCH|DELETE) \/v2\//g)?.length ?? 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#process.kill();
    await once(this.#process, "exit");
  }
}
