import { createHash, timingSafeEqual } from "node:crypto";
import { readFileSync } from "node:fs";
import { ACCEPTED_SUFFIX, ACCEPTED_TOKENS_MAX, parseTokens } from "../utils/accepted-tokens.ts";
import type { Clock } from "../utils/clock.ts";
import { decodeText } from "../utils/decode-text.ts";
import type { Logger } from "../utils/logger.ts";
import { mayExist } from "../utils/missing-file.ts";
import { errorText } from "../utils/thrown.ts";
import { fileVersion } from "../utils/file-version.ts";

const TOKEN_LENGTH_MIN = 16;
const TOKEN_LENGTH_MAX = 4096;
const TOKEN_RULE = `${TOKEN_LENGTH_MIN} to ${TOKEN_LENGTH_MAX} printable ASCII characters without spaces`;
/** How often, at most, the token files are checked for changes. A check is two stat calls. */
const RECHECK_MS = 1000;

/** The admin token file is missing, is unreadable, or holds no valid token. */
export class AdminTokenError extends Error {
  override readonly name = "AdminTokenError";
}

function digest(token: string): Buffer {
  return createHash("sha256").update(token).digest();
}

function readText(path: string): string {
  try {
    return decodeText(readFileSync(path)).trim();
  } catch (error) {
    throw new AdminTokenError(`cannot read the admin token file ${path}: ${errorText(error)}`, {
      cause: error,
    });
  }
}

function isToken(text: string): boolean {
  return (
    text.length >= TOKEN_LENGTH_MIN && text.length <= TOKEN_LENGTH_MAX && /^[!-~]+$/.test(text)
  );
}

function readToken(path: string): string {
  const text = readText(path);
  if (!isToken(text)) {
    throw new AdminTokenError(
      `the admin token file ${path} must hold one line of ${TOKEN_RULE}, found ${text.length} characters`,
    );
  }
  return text;
}

function readAccepted(path: string): readonly string[] {
  const tokens = mayExist(path) ? parseTokens(readText(path)) : [];
  const wrong = tokens.find((token) => !isToken(token));
  if (wrong !== undefined || tokens.length > ACCEPTED_TOKENS_MAX) {
    const found = wrong === undefined ? `${tokens.length} lines` : `${wrong.length} characters`;
    throw new AdminTokenError(
      `the admin token file ${path} must hold at most ${ACCEPTED_TOKENS_MAX} lines of ${TOKEN_RULE}, found ${found}`,
    );
  }
  return tokens;
}

export function bearer(token: string): string {
  return `Bearer ${token}`;
}

/** Returns the token in an `authorization` header, or an empty text if there is none. */
export function bearerTokenIn(authorization: string | null): string {
  return /^bearer (?<token>[!-~]+)$/i.exec(authorization ?? "")?.groups?.["token"] ?? "";
}

/** The admin tokens at one moment. A change of the files replaces the whole object. */
export interface TokenSet {
  /** The token that this member sends. */
  readonly current: string;
  /** The other tokens that this member accepts during a rotation. */
  readonly others: readonly string[];
  /** The tokens that the latest rotation has made invalid. */
  readonly retired: readonly string[];
}

export type AdminTokens = Pick<AdminToken, "accepts" | "authorization" | "tokens">;

/**
 * The token that the admin and peer ports require, and that calls to peers carry. It is read from a
 * file that may change while the process runs (a Secret's volume). Members see such a change at
 * different times, so a second file lists the tokens that are accepted during a rotation. If a file
 * becomes invalid, that is logged and the last valid tokens stay in force.
 */
export class AdminToken {
  readonly #path: string;
  readonly #clock: Clock;
  readonly #logger: Pick<Logger, "info" | "warn">;
  #tokens: TokenSet = { current: "", others: [], retired: [] };
  /** The lines of the file with the accepted tokens. */
  #listed: readonly string[] = [];
  #digests: readonly Buffer[] = [];
  #version: string;
  /** The latest problem with the files, which is logged only once. */
  #problem: string | null = null;
  #checkedAtMs: number;

  /** @throws AdminTokenError if the file holds no token at the start. */
  constructor(
    options: { readonly path: string },
    dependencies: { readonly clock: Clock; readonly logger: Pick<Logger, "info" | "warn"> },
  ) {
    this.#path = options.path;
    this.#clock = dependencies.clock;
    this.#logger = dependencies.logger;
    this.#version = this.#filesVersion();
    this.#load();
    this.#checkedAtMs = this.#clock.now();
  }

  /**
   * Returns true if the `authorization` header carries an accepted token. The comparison uses
   * digests of equal length and takes constant time.
   */
  accepts(authorization: string | null): boolean {
    this.#reloadIfChanged();
    const found = digest(bearerTokenIn(authorization));
    return this.#digests.some((expected) => timingSafeEqual(found, expected));
  }

  /** The `authorization` header for calls to other nodes. */
  authorization(): string {
    return bearer(this.tokens().current);
  }

  tokens(): TokenSet {
    this.#reloadIfChanged();
    return this.#tokens;
  }

  #reloadIfChanged(): void {
    const now = this.#clock.now();
    if (now - this.#checkedAtMs < RECHECK_MS) {
      return;
    }
    this.#checkedAtMs = now;
    try {
      const version = this.#filesVersion();
      if (version !== this.#version) {
        this.#load();
        this.#version = version;
        this.#logger.info("admin token reloaded", { path: this.#path });
      }
      this.#problem = null;
    } catch (error) {
      const problem = errorText(error);
      if (problem !== this.#problem) {
        this.#logger.warn("admin token not reloaded", { path: this.#path, error: problem });
      }
      this.#problem = problem;
    }
  }

  #load(): void {
    const current = readToken(this.#path);
    const listed = readAccepted(`${this.#path}${ACCEPTED_SUFFIX}`);
    const others = listed.filter((token) => token !== current);
    const accepted = [current, ...others];
    // A token that was overwritten without a rotation does not count as retired. Its open streams
    // are all that connects the members until each has the new token.
    const dropped = this.#listed.filter((token) => !accepted.includes(token));
    const retired = dropped.length > 0 ? dropped : this.#tokens.retired;
    this.#tokens = { current, others, retired };
    this.#listed = listed;
    this.#digests = accepted.map(digest);
  }

  #filesVersion(): string {
    return [this.#path, `${this.#path}${ACCEPTED_SUFFIX}`].map(fileVersion).join(" ");
  }
}
