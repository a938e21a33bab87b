import { Buffer } from "node:buffer";
import { createHmac, timingSafeEqual } from "node:crypto";
import type { Caller } from "../../model/caller.ts";

/**
 * How long a login token is valid. Clients log in again when it expires, or at once if their
 * password changes.
 */
const LIFETIME_S = 3600;
/** Longer tokens are rejected without parsing. The tokens that members issue are far shorter. */
const TOKEN_LENGTH_MAX = 4096;
const HEADER: string = encode({ alg: "HS256", typ: "JWT" });

export interface TokensDependencies {
  /**
   * Returns the secret that signs login tokens. It is the cluster's admin token, which all members
   * know and clients do not.
   */
  readonly secret: () => string;
  readonly clusterId: () => string;
  /** Returns milliseconds since 1970. Expiry uses wall time, the only clock that members share. */
  readonly time?: () => number;
}

/**
 * Issues and verifies the login tokens (JWTs) that users get for their password. Every member
 * accepts every token, because all members sign with the same secret. So a login writes nothing,
 * and a snapshot contains no signing key.
 */
export class Tokens {
  readonly #dependencies: TokensDependencies;

  constructor(dependencies: TokensDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Issues a login token. `revision` is the version number that the stored users and roles had when
   * the password was checked.
   */
  issue({ name, revision }: { readonly name: string; readonly revision: number }): string {
    const exp = Math.floor(this.#now() / 1000) + LIFETIME_S;
    const signed = `${HEADER}.${encode({ username: name, revision, exp })}`;
    return `${signed}.${this.#sign(signed).toString("base64url")}`;
  }

  /** Returns the user of a login token, or null if no member issued the token or it has expired. */
  read(token: string): Extract<Caller, { kind: "user" }> | null {
    const [header, payload, signature, ...rest] =
      token.length > TOKEN_LENGTH_MAX ? [] : token.split(".");
    if (header !== HEADER || payload === undefined || signature === undefined || rest.length > 0) {
      return null;
    }
    const expected = this.#sign(`${header}.${payload}`);
    const found = Buffer.from(signature, "base64url");
    if (found.length !== expected.length || !timingSafeEqual(found, expected)) {
      return null;
    }
    const claims: unknown = JSON.parse(Buffer.from(payload, "base64url").toString());
    return !isClaims(claims) || claims.exp * 1000 <= this.#now()
      ? null
      : { kind: "user", name: claims.username, revision: claims.revision };
  }

  #sign(text: string): Buffer {
    const { secret, clusterId } = this.#dependencies;
    return createHmac("sha256", `users of ${clusterId()}: ${secret()}`).update(text).digest();
  }

  #now(): number {
    return (this.#dependencies.time ?? Date.now)();
  }
}

interface Claims {
  readonly username: string;
  readonly revision: number;
  readonly exp: number;
}

function isClaims(claims: unknown): claims is Claims {
  return (
    typeof claims === "object" &&
    claims !== null &&
    "username" in claims &&
    typeof claims.username === "string" &&
    "revision" in claims &&
    typeof claims.revision === "number" &&
    "exp" in claims &&
    typeof claims.exp === "number"
  );
}

function encode(part: object): string {
  return Buffer.from(JSON.stringify(part)).toString("base64url");
}
