import { createHash, timingSafeEqual } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import type { Clock } from "../utils/clock.ts";
import type { Logger } from "../utils/logger.ts";
import { errorText } from "../utils/thrown.ts";
import type { RpcService } from "../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../grpc/rpc-error.ts";

const TOKEN_LENGTH_MIN = 16;
const TOKEN_LENGTH_MAX = 4096;
/** How often, at most, the token file is checked for changes. Each check is one stat call. */
const RECHECK_MS = 1000;

/** The admin token file is missing, is unreadable, or holds no valid token. */
export class AdminTokenError extends Error {
  override readonly name = "AdminTokenError";
}

function digest(token: string): Buffer {
  return createHash("sha256").update(token).digest();
}

function readToken(path: string): string {
  let text: string;
  try {
    text = readFileSync(path, "utf8").trim();
  } catch (error) {
    throw new AdminTokenError(`cannot read the admin token file ${path}: ${errorText(error)}`, {
      cause: error,
    });
  }
  if (text.length < TOKEN_LENGTH_MIN || text.length > TOKEN_LENGTH_MAX || !/^[!-~]+$/.test(text)) {
    throw new AdminTokenError(
      `the admin token file ${path} must hold one line of ${TOKEN_LENGTH_MIN} to ${TOKEN_LENGTH_MAX} printable ASCII characters without spaces, found ${text.length} characters`,
    );
  }
  return text;
}

/**
 * The token that the admin and peer ports require, and that calls to peers carry. It is read from a
 * file that may change while the process runs (a Secret's volume). If the file becomes unreadable
 * or empty, that is logged and the last valid token stays in force.
 */
export class AdminToken {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #logger: Logger;
  #token: string;
  #digest: Buffer;
  #version: string;
  #checkedAtMs: number;

  /** @throws AdminTokenError if the file holds no token at the start. */
  constructor(
    options: { readonly path: string },
    dependencies: { readonly clock: Clock; readonly logger: Logger },
  ) {
    this.#path = options.path;
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
    this.#token = readToken(this.#path);
    this.#digest = digest(this.#token);
    this.#version = this.#fileVersion();
    this.#checkedAtMs = this.#clock.now();
  }

  /**
   * Returns true if the `authorization` header carries the admin token. The comparison uses digests
   * of equal length and takes constant time.
   */
  accepts(authorization: string | null): boolean {
    this.#reloadIfChanged();
    const token = /^bearer (?<token>[!-~]+)$/i.exec(authorization ?? "")?.groups?.["token"];
    return timingSafeEqual(digest(token ?? ""), this.#digest);
  }

  /** The `authorization` header for calls to other nodes. */
  authorization(): string {
    this.#reloadIfChanged();
    return `Bearer ${this.#token}`;
  }

  #reloadIfChanged(): void {
    const now = this.#clock.now();
    if (now - this.#checkedAtMs < RECHECK_MS) {
      return;
    }
    this.#checkedAtMs = now;
    try {
      const version = this.#fileVersion();
      if (version !== this.#version) {
        this.#token = readToken(this.#path);
        this.#digest = digest(this.#token);
        this.#version = version;
        this.#logger.info("admin token reloaded", { path: this.#path });
      }
    } catch (error) {
      this.#logger.warn("admin token not reloaded", {
        path: this.#path,
        error: errorText(error),
      });
    }
  }

  #fileVersion(): string {
    const { ino, mtimeNs, size } = statSync(this.#path, { bigint: true });
    return `${ino}/${mtimeNs}/${size}`;
  }
}

/** Wraps a service so that it refuses calls that do not carry the admin token. */
export function requireToken(service: RpcService, token: Pick<AdminToken, "accepts">): RpcService {
  return {
    ...service,
    admit: (call) => {
      if (!token.accepts(call.header("authorization"))) {
        throw new RpcError(
          RPC_CODE.UNAUTHENTICATED,
          `${service.name} needs the cluster's admin token as metadata "authorization: Bearer <token>"`,
        );
      }
    },
  };
}
