import { EXIT_CODE } from "../../exit-codes.ts";
import { CliError } from "../shell/cli-error.ts";
import type { KeyRange, KeyRows, KeyStore } from "./key-store.ts";
import type { MemberChoice } from "./member-choice.ts";

type Request = Omit<KeyRange, "serializable">;
type Rows = Extract<KeyRows, { kind: "rows" }>;

/** A search keeps this many of the latest deletions. */
export const DELETIONS_MAX = 101;

export interface Deletions {
  /** The last revision that was searched. */
  readonly through: number;
  /** The latest deletions, oldest first. */
  readonly found: readonly { readonly key: Uint8Array; readonly revision: number }[];
}

/** Reads keys and their deletions from whichever member is best. Revision 0 means the latest. */
export class KeyReader {
  readonly #store: KeyStore;
  readonly #members: Pick<MemberChoice, "ask" | "hasLeader">;

  constructor(dependencies: {
    readonly store: KeyStore;
    readonly members: Pick<MemberChoice, "ask" | "hasLeader">;
  }) {
    this.#store = dependencies.store;
    this.#members = dependencies.members;
  }

  /** @throws CliError or HostError if the keys cannot be read. */
  async tryRange(request: Request): Promise<KeyRows & { readonly isOutdated: boolean }> {
    return await this.#members.ask(async (member) => {
      const serializable = !this.#members.hasLeader;
      const found = await this.#store.range({ ...request, serializable }, member);
      return { ...found, isOutdated: serializable };
    });
  }

  /** Returns the rows with the revision at which they were read. @throws CliError, HostError */
  async range(request: Request): Promise<Rows & { readonly isOutdated: boolean }> {
    const found = await this.tryRange(request);
    if (found.kind === "compacted") {
      const why = `revision ${request.revision} was removed by compaction, so choose a later one`;
      throw new CliError(why, EXIT_CODE.failure);
    }
    return { ...found, revision: request.revision || found.revision };
  }

  async isCompacted(revision: number): Promise<boolean> {
    return (await this.tryRange(probeAt(revision))).kind === "compacted";
  }

  /**
   * Finds the latest deletions up to a revision. For a single key it returns each deletion, and
   * for a range only the latest one of each key. A search makes the member read its whole history,
   * so it continues from `previous` where it can.
   */
  async deletions(
    { revision, ...range }: Pick<KeyRange, "key" | "rangeEnd" | "revision">,
    previous: Deletions | null,
  ): Promise<Deletions> {
    const { revision: through } = await this.range(probeAt(revision));
    const [oldest] = previous?.found ?? [];
    const isValid =
      previous !== null &&
      previous.through <= through &&
      (oldest === undefined || !(await this.isCompacted(oldest.revision - 1)));
    return await this.#members.ask(async (member) => {
      const latest = new Map<string | number, Deletions["found"][number]>();
      const found = (key: Uint8Array, at: number): void => {
        // The copy keeps the whole response from staying in memory.
        const copy = Buffer.from(key);
        const id = range.rangeEnd === undefined ? at : copy.toString("latin1");
        latest.delete(id);
        latest.set(id, { key: copy, revision: at });
        const [first = id] = latest.keys();
        if (latest.size > DELETIONS_MAX) {
          latest.delete(first);
        }
      };
      (isValid ? previous.found : []).forEach((one) => found(one.key, one.revision));
      const from = isValid ? previous.through + 1 : 1;
      await this.#store.findDeletions({ range, from, through, found }, member);
      return { through, found: [...latest.values()] };
    });
  }
}

function probeAt(revision: number): Request {
  return { key: Uint8Array.of(0), revision, limit: 1, keysOnly: true };
}
