import { type LookupAddress, lookup } from "node:dns";
import { Resolver } from "node:dns/promises";
import { readFile } from "node:fs/promises";
import { threadPoolSize } from "../utils/thread-pool.ts";
import { errorCode } from "../utils/thrown.ts";

/** By default, the system's resolver waits as long for each response. */
const PROBE_MS = 5000;

export type FoundAddresses = readonly LookupAddress[];

export interface NameResolver {
  /** The most lookups that can run at once. */
  readonly lookupsMax: number;
  /**
   * Asks for the addresses of a name. While DNS is silent, this blocks a thread for up to a minute
   * and cannot be cancelled. With an error, Node.js passes no addresses at all, although its
   * declarations promise an array.
   */
  lookup(
    name: string,
    found: (error: NodeJS.ErrnoException | null, addresses?: FoundAddresses) => void,
  ): void;
  /** Predicts whether a lookup would get a response. It blocks no thread, and never rejects. */
  probe(name: string): Promise<boolean>;
}

export const SYSTEM_RESOLVER: NameResolver = {
  // libuv gives lookups at most half of its threads, and queues further ones.
  lookupsMax: Math.ceil(threadPoolSize(process.env) / 2),
  lookup: (name, found) => lookup(name, { all: true }, found),
  probe,
};

/**
 * Reads the hosts file, and asks DNS directly. The addresses are not used, because only the
 * system's resolver knows all sources of names and their order.
 */
async function probe(name: string): Promise<boolean> {
  if ((await wordsByLine("/etc/hosts")).some((words) => words.includes(name.toLowerCase()))) {
    return true;
  }
  const [, ...domains] =
    (await wordsByLine("/etc/resolv.conf")).findLast(
      ([keyword]) => keyword === "search" || keyword === "domain",
    ) ?? [];
  const resolver = new Resolver({ timeout: PROBE_MS, tries: 1 });
  const outcomes = await Promise.all(
    [name, ...domains.map((domain) => `${name}.${domain}`)].map(async (fullName) => {
      const outcome = await ask(resolver, fullName);
      if (outcome === "found") {
        // The other spellings may go to an outside DNS server that never responds.
        resolver.cancel();
      }
      return outcome;
    }),
  );
  return outcomes.includes("found") || !outcomes.includes("silent");
}

async function ask(resolver: Resolver, name: string): Promise<"found" | "failed" | "silent"> {
  const results = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
  if (results.some((one) => one.status === "rejected" && errorCode(one.reason) === "ETIMEOUT")) {
    return "silent";
  }
  return results.some(({ status }) => status === "fulfilled") ? "found" : "failed";
}

/** An unreadable file counts as empty, as it does for the system. Each probe reads it again. */
async function wordsByLine(path: string): Promise<readonly (readonly string[])[]> {
  const [file] = await Promise.allSettled([readFile(path, "utf8")]);
  const lines = file.status === "fulfilled" ? file.value.toLowerCase().split("\n") : [];
  return lines.map((line) => line.replace(/#.*/, "").trim().split(/\s+/));
}
