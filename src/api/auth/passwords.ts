import { createHmac, randomBytes } from "node:crypto";
import { FairBudget, type FairBudgetDependencies } from "../../fairness/fair-budget.ts";
import { createParty, type Party } from "../../fairness/party.ts";
import type { RpcContext } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { pause } from "../../utils/pause.ts";

/** The bcrypt cost factor, the same as in etcd. Each increment doubles the work. */
const COST = 10;
/** The longest allowed password. bcrypt ignores any further bytes. */
const PASSWORD_BYTES_MAX = 72;
const WAITING_MAX = 10_000;
const CHECKED_MAX = 1000;
/**
 * How long it takes to refuse a password that is known to be wrong. This is about the time of a
 * check, so that clients that retry without a pause do not get any faster.
 */
export const REFUSAL_MS = 100;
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
export type PasswordCall = Pick<RpcContext, "signal" | "deadlineMs" | "peer">;

/**
 * Hashes and checks passwords one at a time, because after a restart all clients log in at once,
 * and the threads that run bcrypt also do disk I/O. Each pair of client address and user name is a
 * party of its own. Results are cached as keyed hashes that are useless outside this process, so a
 * thousand clients with the same password cost as much as one, whether it is right or wrong.
 */
export class Passwords {
  readonly #load: () => Promise<Bcrypt>;
  readonly #clock: FairBudgetDependencies["clock"];
  readonly #permits: FairBudget;
  readonly #key: Buffer = randomBytes(32);
  /** The two results are kept apart, so that wrong passwords cannot displace the right ones. */
  readonly #right = new Set<string>();
  readonly #wrong = new Set<string>();
  /** The parties that have calls under way, by address and user name. */
  readonly #parties = new Map<string, { readonly party: Party; calls: number }>();

  constructor(fairness: FairBudgetDependencies, load: () => Promise<Bcrypt> = loadBcrypt) {
    this.#load = load;
    this.#clock = fairness.clock;
    this.#permits = new FairBudget(
      { name: "password checks", unit: "checks", capacity: 1, waitersMax: WAITING_MAX },
      fairness,
    );
  }

  /**
   * Returns the bcrypt hash of a password.
   *
   * @throws RpcError if the password is too long; BudgetError; the signal's abort reason.
   */
  async hash(password: string, call: PasswordCall): Promise<string> {
    if (Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
      throw new RpcError(
        RPC_CODE.INVALID_ARGUMENT,
        `a password may have ${PASSWORD_BYTES_MAX} bytes, found ${Buffer.byteLength(password)}`,
      );
    }
    return await this.#withPermit("", call, async (bcrypt) => await bcrypt.hash(password, COST));
  }

  /**
   * Returns true if the password matches the hash. For a user without a password (`hash` is null)
   * it returns false, and takes as long as for a wrong password.
   *
   * @throws BudgetError if too many checks are queued; the signal's abort reason.
   */
  async isRight(
    login: { readonly name: string; readonly password: string; readonly hash: string | null },
    call: PasswordCall,
  ): Promise<boolean> {
    const { name, password, hash } = login;
    // All unknown users have the same hash. Without the name, a quick refusal of a password that
    // was tried for one of them would reveal that another name is unknown too.
    const proof = this.#digest([name, hash, password]);
    const isKnown = (): boolean => this.#right.has(proof) || this.#wrong.has(proof);
    if (!isKnown()) {
      const checked = await this.#withPermit(name, call, async (bcrypt) => {
        // Another client may have had the same password checked while this one waited.
        if (isKnown()) {
          return this.#right.has(proof) ? true : null;
        }
        const isRight = (await bcrypt.compare(password, hash || NOBODY)) && Boolean(hash);
        remember(isRight ? this.#right : this.#wrong, proof);
        return isRight;
      });
      if (checked !== null) {
        return checked;
      }
    } else if (this.#right.has(proof)) {
      return true;
    }
    await pause(REFUSAL_MS, null, this.#clock);
    return false;
  }

  #digest(parts: readonly (string | null)[]): string {
    return createHmac("sha256", this.#key).update(JSON.stringify(parts)).digest("base64");
  }

  async #withPermit<Answer>(
    name: string,
    call: PasswordCall,
    work: (bcrypt: Bcrypt) => Promise<Answer>,
  ): Promise<Answer> {
    const address = call.peer.replace(/:\d+$/, "");
    const key = this.#digest([address, name]);
    const entry = this.#parties.get(key) ?? {
      party: createParty("connection", `logins from ${address}`),
      calls: 0,
    };
    this.#parties.set(key, entry);
    entry.calls += 1;
    try {
      const permit = await this.#permits.take(entry.party, 1, call);
      try {
        call.signal.throwIfAborted();
        return await work(await this.#load());
      } finally {
        permit.release();
      }
    } finally {
      entry.calls -= 1;
      if (entry.calls === 0) {
        this.#parties.delete(key);
      }
    }
  }
}

function remember(proofs: Set<string>, proof: string): void {
  const [oldest] = proofs;
  if (oldest !== undefined && proofs.size >= CHECKED_MAX) {
    proofs.delete(oldest);
  }
  proofs.add(proof);
}

/** Loads bcrypt lazily, because only clusters with users need it. */
async function loadBcrypt(): Promise<Bcrypt> {
  return (await import("bcrypt")).default;
}
