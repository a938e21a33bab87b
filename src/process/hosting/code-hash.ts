import { createHash } from "node:crypto";
import { hashModule } from "../../utils/module-hash.ts";
import type { StateMachineChoice } from "../options.ts";

/** A hash has 48 bits, so that a metric can carry it as a number. */
const HASH_DIGITS = 12;
const DEPTH_MAX = 5;

/** Node.js loads a module only once, so a later change of its files must not change the hash. */
const moduleHashes = new Map<string, Promise<string>>();

/** Returns a hash of the code of a custom state machine. Call it first when that code is loaded. */
export async function codeHashOf(
  choice: Exclude<StateMachineChoice, { readonly kind: "kv" }>,
): Promise<string> {
  if (choice.kind === "function") {
    return hashFunctions(choice.source ?? { create: choice.create });
  }
  const hash = moduleHashes.get(choice.path) ?? hashModule(choice.path);
  moduleHashes.set(choice.path, hash);
  return await hash;
}

/**
 * Hashes the source text of the functions in the state machine of an embedded member, which has no
 * file of its own. Helpers and constants that these functions refer to are not covered.
 */
function hashFunctions(machine: object): string {
  const hash = createHash("sha256");
  const visit = (value: unknown, path: string, depth: number): void => {
    if (typeof value === "function" && "wrapped" in value && depth < DEPTH_MAX) {
      visit(value.wrapped, path, depth + 1);
    } else if (typeof value === "function") {
      hash.update(`${path}=${Function.prototype.toString.call(value)}\n`);
    } else if (
      depth === 0 ||
      (depth < DEPTH_MAX && (Array.isArray(value) || isPlainObject(value)))
    ) {
      const properties = Object.getOwnPropertyDescriptors(value);
      for (const name of Object.keys(properties).toSorted()) {
        visit(properties[name]?.value, `${path}.${name}`, depth + 1);
      }
    }
  };
  // The `apply` and `query` of a definition are the library's, and may change with its release.
  const isDefinition = "commands" in machine && "queries" in machine && "timers" in machine;
  visit(isDefinition ? [machine.commands, machine.queries, machine.timers] : machine, "", 0);
  // The methods of an instance are in the source text of its class.
  visit(isPlainObject(machine) ? null : machine.constructor, "class", 1);
  return hash.digest("hex").slice(0, HASH_DIGITS);
}

/** Schemas are left out, because their libraries cache functions in them on first use. */
function isPlainObject(value: unknown): boolean {
  return (
    typeof value === "object" &&
    value !== null &&
    !("~standard" in value) &&
    [Object.prototype, null].includes(Object.getPrototypeOf(value))
  );
}
