import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ACCEPTED_SUFFIX, parseTokens } from "../../utils/accepted-tokens.ts";
import { writeDurably } from "../../utils/durable-file.ts";
import type { RaftCluster } from "../crd/api-types.ts";
import { HostError } from "../crd/host-error.ts";
import { keyText } from "../crd/names.ts";
import { ROTATE } from "../crd/rotation.ts";
import type { RotationHost, StoredTokens, UserProgress } from "../rotation/rotation-host.ts";
import { writingTo } from "./disk-space.ts";
import { readIfThere, readToken, TOKEN_FILE } from "./local-host.ts";
import { LocalStore, nextVersion } from "./local-store.ts";

const PENDING_FILE = "rotation.json";
const ACCEPTED_FILE = `${TOKEN_FILE}${ACCEPTED_SUFFIX}`;

/** Keeps the credentials of a rotation in the folder of a local cluster. */
export class LocalRotation implements RotationHost {
  readonly mountDelayMs = 0;
  readonly #folder: string;
  readonly #store: LocalStore;

  constructor(options: { readonly folder: string }) {
    this.#folder = options.folder;
    this.#store = new LocalStore(options);
  }

  readPending(): Promise<string> {
    return this.#read(PENDING_FILE);
  }

  writePending(_cluster: RaftCluster, text: string): Promise<void> {
    return this.#write(PENDING_FILE, text);
  }

  async changeTokens(
    _cluster: RaftCluster,
    change: (tokens: StoredTokens) => StoredTokens,
  ): Promise<void> {
    const current = await readToken(this.#folder);
    if (current === null) {
      throw new HostError("the admin token does not exist", {
        code: "NOT_FOUND",
        what: TOKEN_FILE,
      });
    }
    const before = { current, accepted: parseTokens(await this.#read(ACCEPTED_FILE)) };
    const after = change(before);
    if (!isDeepStrictEqual(before, after)) {
      await this.#write(ACCEPTED_FILE, after.accepted.join("\n"));
      await this.#write(TOKEN_FILE, `${after.current}\n`);
    }
  }

  /** @throws HostError CONFLICT if the resource has changed since it was read. */
  async forgetRequest(cluster: RaftCluster, signal: AbortSignal): Promise<RaftCluster> {
    const { [ROTATE]: _request, ...annotations } = cluster.metadata.annotations ?? {};
    const resource = nextVersion(cluster, { annotations });
    await this.#store.change((state) => {
      if (!isDeepStrictEqual(state.resource?.metadata, cluster.metadata)) {
        throw new HostError(`${cluster.metadata.name} has changed meanwhile`, { code: "CONFLICT" });
      }
      return { ...state, resource };
    }, signal);
    return resource;
  }

  async users(): Promise<readonly UserProgress[]> {
    const { users = [] } = await this.#store.read();
    return users
      .filter(({ status }) => status?.secretName !== undefined)
      .map(({ metadata, status }) => ({
        name: keyText(metadata),
        reason: status?.conditions?.[0]?.reason ?? null,
        rotationId: status?.rotationID ?? null,
        hasDerivedPassword: status?.hasDerivedPassword === true,
      }));
  }

  async #read(name: string): Promise<string> {
    return (await readIfThere(join(this.#folder, name))) ?? "";
  }

  #write(name: string, text: string): Promise<void> {
    return writingTo(this.#folder, () => writeDurably(join(this.#folder, name), text, 0o600));
  }
}
