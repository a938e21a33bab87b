import { readFileSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import type { ModeSetting } from "../../api/auth/member-auth.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { AUTH_MODES, type AuthMode } from "../../state-machine/kv/commands/auth-change.ts";
import { syncFolder, writeDurably } from "../../utils/durable-file.ts";
import type { Logger } from "../../utils/logger.ts";
import { errorText } from "../../utils/thrown.ts";
import { ConfigurationError } from "../process-outcome.ts";
import { mayExist } from "../../utils/missing-file.ts";

/** RocksDB ignores this file in the data folder. */
const FILE_NAME = "auth-mode";

/**
 * The authentication mode of a member with a custom state machine. It is kept on the volume, so
 * that it is in force from the start of the process, before the operator can reach the member.
 */
export class StoredAuthMode implements ModeSetting {
  readonly #dataDir: string;
  readonly #isFixed: boolean;
  readonly #logger: Pick<Logger, "info">;
  #mode: AuthMode | null;
  /** False while the mode of the option may differ from that in the file. */
  #isStored: boolean;
  /** Changes are written one after another. */
  #storing: Promise<unknown> = Promise.resolve();

  /** @throws ConfigurationError if the file is damaged, because a guess might open the member. */
  constructor(
    { dataDir, authMode }: { readonly dataDir: string; readonly authMode: AuthMode | null },
    { logger }: { readonly logger: Pick<Logger, "info"> },
  ) {
    this.#dataDir = dataDir;
    this.#logger = logger;
    this.#isFixed = authMode !== null;
    this.#isStored = authMode === null || readText(join(dataDir, FILE_NAME)) === authMode;
    this.#mode = authMode ?? readMode(join(dataDir, FILE_NAME));
  }

  get mode(): AuthMode | null {
    return this.#mode;
  }

  /** @throws RpcError FAILED_PRECONDITION if the option has another mode, or the write fails. */
  async set(mode: AuthMode | null): Promise<void> {
    const stored = this.#storing.then(async () => await this.#store(mode));
    this.#storing = Promise.allSettled([stored]);
    await stored;
  }

  async #store(mode: AuthMode | null): Promise<void> {
    if (mode === this.#mode && this.#isStored) {
      return;
    }
    if (mode !== this.#mode && this.#isFixed) {
      const message = `this member was started with --auth-mode=${this.#mode}: remove that option to change the mode`;
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, message);
    }
    const path = join(this.#dataDir, FILE_NAME);
    try {
      if (mode === null) {
        await rm(path, { force: true });
        await syncFolder(this.#dataDir);
      } else {
        await writeDurably(path, `${mode}\n`);
      }
    } catch (error) {
      const message = `the authentication mode cannot be stored in ${path}: ${errorText(error)}`;
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, message);
    }
    this.#mode = mode;
    this.#isStored = true;
    this.#logger.info("the authentication mode changed", { mode });
  }
}

function readText(path: string): string | null {
  return mayExist(path) ? readFileSync(path, "utf8").trim() : null;
}

function readMode(path: string): AuthMode | null {
  const text = readText(path);
  if (text === null) {
    return null;
  }
  const mode = AUTH_MODES.find((one) => one === text);
  if (mode === undefined) {
    throw new ConfigurationError(
      `${path} must hold Off, Allow or Require, found ${JSON.stringify(text.slice(0, 40))}: write the mode of the other members into it`,
    );
  }
  return mode;
}
