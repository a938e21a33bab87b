/** The memory for the tokens of all users. It holds about 6,000 tokens. */
const BYTES_MAX = 4 * 1024 * 1024;
/** An estimate of the memory that a remembered token takes besides its texts. */
const ENTRY_BYTES = 480;

/** A login token whose signature has been verified. */
export interface VerifiedToken {
  readonly text: string;
  readonly name: string;
  /** The version number that the stored users and roles had when the password was checked. */
  readonly revision: number;
  /** Says which password the user logged in with. It is null if the token does not say. */
  readonly passwordId: string | null;
}

interface Entry {
  readonly token: VerifiedToken;
  readonly account: Account;
  readonly untilSeconds: number;
}

/** The tokens of one user, with the least recently used one first. */
interface Account {
  readonly entries: Set<Entry>;
  bytes: number;
}

/**
 * Remembers until when the tokens that were used at this member stay valid. When the memory is
 * full, only users that have more than an equal share of it lose tokens.
 */
export class UsedTokens {
  readonly #bytesMax: number;
  /** The tokens of all users by their text, with the least recently used one first. */
  readonly #entries = new Map<string, Entry>();
  readonly #accounts = new Map<string, Account>();
  #bytes = 0;

  constructor(bytesMax: number = BYTES_MAX) {
    this.#bytesMax = bytesMax;
  }

  find(text: string, nowSeconds: number): VerifiedToken | null {
    const entry = this.#entries.get(text);
    return entry !== undefined && nowSeconds < entry.untilSeconds ? entry.token : null;
  }

  keep(token: VerifiedToken, nowSeconds: number, untilSeconds: number): void {
    const before = this.#entries.get(token.text);
    if (before?.untilSeconds === untilSeconds) {
      return;
    }
    if (before === undefined) {
      this.#forgetExpired(nowSeconds);
    } else {
      this.#forget(before);
    }
    const account = this.#accounts.get(token.name) ?? { entries: new Set(), bytes: 0 };
    const entry = { token, account, untilSeconds };
    this.#accounts.set(token.name, account);
    this.#entries.set(token.text, entry);
    account.entries.add(entry);
    account.bytes += bytesOf(token);
    this.#bytes += bytesOf(token);
    this.#makeRoom(account);
  }

  #forgetExpired(nowSeconds: number): void {
    for (const entry of this.#entries.values()) {
      if (nowSeconds < entry.untilSeconds) {
        return;
      }
      this.#forget(entry);
    }
  }

  /** Frees memory beyond the limit, first from the user that has just added a token. */
  #makeRoom(grown: Account): void {
    const shareBytes = this.#bytesMax / this.#accounts.size;
    this.#shrink(grown, shareBytes);
    for (const account of this.#accounts.values()) {
      if (this.#bytes <= this.#bytesMax) {
        return;
      }
      this.#shrink(account, shareBytes);
    }
  }

  #shrink(account: Account, shareBytes: number): void {
    for (const entry of account.entries) {
      if (this.#bytes <= this.#bytesMax || account.bytes <= shareBytes) {
        return;
      }
      this.#forget(entry);
    }
  }

  #forget(entry: Entry): void {
    const { token, account } = entry;
    this.#entries.delete(token.text);
    account.entries.delete(entry);
    account.bytes -= bytesOf(token);
    this.#bytes -= bytesOf(token);
    if (account.entries.size === 0) {
      this.#accounts.delete(token.name);
    }
  }
}

function bytesOf({ text, name }: VerifiedToken): number {
  return ENTRY_BYTES + text.length + 2 * name.length;
}
