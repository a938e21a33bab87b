import { createHmac, randomBytes } from "node:crypto";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";

/** The bcrypt cost factor, the same as in etcd. Each increment doubles the work. */
const COST = 10;
/** The longest allowed password. bcrypt ignores any further bytes. */
const PASSWORD_BYTES_MAX = 72;
const WAITING_MAX = 10_000;
const CHECKED_MAX = 1000;
/**
 * The hash of a random password that nobody knows. Logins of unknown users are checked against this
 * hash, so that they take as long as other logins.
 */
const NOBODY = "$2b$10$lO0jX7DCm/sdK3crhR2y.ela2wrnMJoDDIWJGh8umQApfWR3h8gtu";

/** The bcrypt functions in use. Tests replace them to count the calls. */
export interface Bcrypt {
  hash(password: string, cost: number): Promise<string>;
  compare(password: string, hash: string): Promise<boolean>;
}

/**
 * The call for which a password is hashed or checked. The work is skipped if the call has ended.
 */
export interface PasswordCall {
  readonly signal: AbortSignal;
}

/**
 * Hashes and checks passwords one at a time, because after a restart all clients log in at once,
 * and the threads that run bcrypt also do disk I/O. Correct passwords are cached as keyed hashes
 * that are useless outside this process, so a thousand clients of one user cost as much as one.
 */
export class Passwords {
  readonly #load: () => Promise<Bcrypt>;
  readonly #key: Buffer = randomBytes(32);
  readonly #checked = new Set<string>();
  #waiting = 0;
  #last: Promise<unknown> = Promise.resolve();

  constructor(load: () => Promise<Bcrypt> = loadBcrypt) {
    this.#load = load;
  }

  /**
   * Returns the bcrypt hash of a password.
   *
   * @throws RpcError if the password is too long or the queue is full; the signal's abort reason.
   */
  async hash(password: string, call: PasswordCall): Promise<string> {
    if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `a password may have ${PASSWORD_BYTES_MAX} bytes, found ${Buffer.byteLength(password)}`,
      );
    }
    return await this.#inTurn(call, async (bcrypt) => await bcrypt.hash(password, COST));
  }

  /**
   * Returns true if the password matches the hash. For a user without a password (`hash` is null)
   * it returns false, and takes as long as for a wrong password.
   *
   * @throws RpcError if too many checks are queued; the signal's abort reason.
   */
  async isRight(
    { password, hash }: { readonly password: string; readonly hash: string | null },
    call: PasswordCall,
  ): Promise<boolean> {
    const proof = createHmac("sha256", this.#key).update(`${hash}\n${password}`).digest("base64");
    if (this.#checked.has(proof)) {
      return true;
    }
    return await this.#inTurn(call, async (bcrypt) => {
      // Look in the cache of correct passwords again. While this login waited for its turn to run
      // bcrypt, another client may have had the same password verified.
      if (this.#checked.has(proof)) {
        return true;
      }
      const isRight = (await bcrypt.compare(password, hash || NOBODY)) && Boolean(hash);
      if (isRight) {
        this.#remember(proof);
      }
      return isRight;
    });
  }

  #remember(proof: string): void {
    const [oldest] = this.#checked;
    if (oldest !== undefined && this.#checked.size >= CHECKED_MAX) {
      this.#checked.delete(oldest);
    }
    this.#checked.add(proof);
  }

  async #inTurn<Answer>(
    { signal }: PasswordCall,
    work: (bcrypt: Bcrypt) => Promise<Answer>,
  ): Promise<Answer> {
    if (this.#waiting >= WAITING_MAX) {
      throw new RpcError(RPC_CODE.RESOURCE_EXHAUSTED, "etcdserver: too many requests");
    }
    this.#waiting += 1;
    const turn = this.#last.then(async () => {
      signal.throwIfAborted();
      return await work(await this.#load());
    });
    this.#last = turn.catch(() => undefined);
    try {
      return await turn;
    } finally {
      this.#waiting -= 1;
    }
  }
}

/** Loads bcrypt lazily, because only clusters with users need it. */
async function loadBcrypt(): Promise<Bcrypt> {
  return (await import("bcrypt")).default;
}
