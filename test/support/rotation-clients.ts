import { credentials } from "@grpc/grpc-js";
import { LedgerWriter, type Outcome } from "./ledger-writer.ts";
import { SecretClient, type SecretTexts } from "./secret-client.ts";
import { WatchClient } from "./watch-client.ts";

/** Writes without a pause, and repeats a write only to log in again, as etcd's Go client does. */
export class UnretriedWriter implements AsyncDisposable {
  /** The error text of each write that has failed. */
  readonly failures: string[] = [];
  readonly #address: string;
  readonly #writer = new LedgerWriter(() => this.#write(), {
    pauseMs: ({ outcome }) => (outcome === "acknowledged" ? 5 : 500),
  });
  #client: SecretClient;
  #nextSecret: SecretTexts | null = null;

  constructor(address: string, secret: SecretTexts) {
    this.#address = address;
    this.#client = new SecretClient(address, secret);
  }

  /** The number of acknowledged writes. */
  get count(): number {
    return this.#writer.acknowledged.length;
  }

  /** Connects again with other files, between two writes. */
  restart(secret: SecretTexts): void {
    this.#nextSecret = { ...secret };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#writer[Symbol.asyncDispose]().finally(() => this.#client[Symbol.dispose]());
  }

  async #write(): Promise<Outcome> {
    if (this.#nextSecret !== null) {
      this.#client[Symbol.dispose]();
      this.#client = new SecretClient(this.#address, this.#nextSecret);
      this.#nextSecret = null;
    }
    let answer = await this.#client.put("steady");
    if (answer.endsWith("invalid auth token")) {
      this.#client.logOut();
      answer = await this.#client.put("steady");
    }
    if (answer !== "OK") {
      this.failures.push(answer);
    }
    return answer === "OK" ? "acknowledged" : "unknown";
  }
}

/** Writes once on a new connection, and returns "OK" or the error's text. */
export async function tryWrite(address: string, secret: SecretTexts): Promise<string> {
  using client = new SecretClient(address, secret);
  return await client.put("tried");
}

/** Opens a watch that never gets an event. `ended` resolves to the error with which it ends. */
export async function holdWatch(
  address: string,
  secret: SecretTexts,
): Promise<{ readonly ended: Promise<string> }> {
  using client = new SecretClient(address, secret);
  const file = (name: string): Buffer | null =>
    name in secret ? Buffer.from(secret[name] ?? "") : null;
  const watch = WatchClient.connect(address, {
    headers: await client.headers(),
    hasOwnConnection: true,
    security: credentials.createSsl(file("ca.crt"), file("tls.key"), file("tls.crt")),
  });
  watch.create({ key: "never" });
  const created = await watch.receive();
  if (created?.created !== true || created.canceled) {
    throw new Error(`the watch was refused: ${JSON.stringify(created)}`);
  }
  return {
    ended: watch
      .receive()
      .then((answer) => JSON.stringify(answer), String)
      .finally(() => void watch.leave()),
  };
}
