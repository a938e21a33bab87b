import { Buffer } from "node:buffer";
import { createHmac, timingSafeEqual } from "node:crypto";
import { UsedTokens, type VerifiedToken } from "./used-tokens.ts";

/** How long a login token is valid after it was issued, and after each use. */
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
  /** Returns the other secrets whose tokens are valid while the admin token is being rotated. */
  readonly otherSecrets?: () => readonly string[];
  readonly clusterId: () => string;
  /** Returns milliseconds since 1970. Expiry uses wall time, the only clock that members share. */
  readonly time?: () => number;
}

/**
 * Issues and verifies the login tokens (JWTs) that users get for their password. Every member
 * accepts every token, because all members sign with the same secret. So a login writes nothing,
 * and a snapshot contains no signing key. Each member extends the tokens that are used at it, so a
 * process must have only one instance of this class.
 */
export class Tokens {
  readonly #dependencies: TokensDependencies;
  #signer: Signer | null = null;

  constructor(dependencies: TokensDependencies) {
    this.#dependencies = dependencies;
  }

  /**
   * Issues a login token. `revision` is the version number that the stored users and roles had when
   * the password was checked.
   */
  issue({ name, revision, passwordId }: Omit<VerifiedToken, "text">): string {
    const exp = this.#nowSeconds() + LIFETIME_S;
    const signed = `${HEADER}.${encode({ username: name, revision, exp, pid: passwordId })}`;
    return `${signed}.${sign(signed, this.#dependencies.secret(), this.#dependencies.clusterId())}`;
  }

  /** Returns what a login token says, or null if no member issued the token or it has expired. */
  read(text: string): VerifiedToken | null {
    if (text.length > TOKEN_LENGTH_MAX || !text.startsWith(HEADER)) {
      return null;
    }
    const { used, secrets } = this.#currentSigner();
    return used.find(text, this.#nowSeconds()) ?? this.#verify(text, secrets);
  }

  /**
   * Starts the lifetime of a token again, which also spares its next uses the signature check. Call
   * this right after `read` has returned the token.
   */
  extend(token: VerifiedToken): void {
    const now = this.#nowSeconds();
    // The secret is not read again, so that the token stays tied to the one that has verified it.
    this.#signer?.used.keep(token, now, now + LIFETIME_S);
  }

  /** Returns true if `secret` has signed a token that was read earlier, even if it has expired. */
  isSignedWith(text: string, secret: string): boolean {
    const clusterId = this.#signer?.clusterId ?? "";
    const [header, payload, signature, ...rest] = text.split(".");
    if (header !== HEADER || payload === undefined || signature === undefined || rest.length > 0) {
      return false;
    }
    // Comparing the encoded signatures gives each token a single spelling to be remembered under.
    const expected = Buffer.from(sign(`${header}.${payload}`, secret, clusterId));
    const found = Buffer.from(signature);
    return found.length === expected.length && timingSafeEqual(found, expected);
  }

  #verify(text: string, secrets: readonly string[]): VerifiedToken | null {
    if (!secrets.some((secret) => this.isSignedWith(text, secret))) {
      return null;
    }
    const [, payload = ""] = text.split(".");
    const claims: unknown = JSON.parse(Buffer.from(payload, "base64url").toString());
    if (!isClaims(claims) || claims.exp <= this.#nowSeconds()) {
      return null;
    }
    const passwordId = typeof claims.pid === "string" ? claims.pid : null;
    return { text, name: claims.username, revision: claims.revision, passwordId };
  }

  #currentSigner(): Signer {
    const { secret, otherSecrets } = this.#dependencies;
    const secrets = [secret(), ...(otherSecrets?.() ?? [])];
    const clusterId = this.#dependencies.clusterId();
    const before = this.#signer;
    const isStillValid =
      before?.clusterId === clusterId && before.secrets.every((one) => secrets.includes(one));
    this.#signer = { secrets, clusterId, used: isStillValid ? before.used : new UsedTokens() };
    return this.#signer;
  }

  #nowSeconds(): number {
    return Math.floor((this.#dependencies.time ?? Date.now)() / 1000);
  }
}

/** The valid keys and the tokens that they verified, which are forgotten when a key is dropped. */
interface Signer {
  readonly secrets: readonly string[];
  readonly clusterId: string;
  readonly used: UsedTokens;
}

interface Claims {
  readonly username: string;
  readonly revision: number;
  readonly exp: number;
  /** The id of the password with which the user logged in. */
  readonly pid?: unknown;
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

function sign(text: string, secret: string, clusterId: string): string {
  return createHmac("sha256", `users of ${clusterId}: ${secret}`).update(text).digest("base64url");
}
