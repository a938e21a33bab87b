import module from "node:module";
import { isAbsolute } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { StampedRowRules } from "./types.ts";
import { valueAt } from "../../utils/json.ts";

const PARAMETER = "raftcluster-copy";
/** This package is not loaded again, even where it is linked instead of installed. */
const OWN_FILES: string = new URL(
  import.meta.url.endsWith(".ts") ? "../../" : "../",
  import.meta.url,
).href;
const { cache } = module.createRequire(import.meta.url);

interface Resolved {
  readonly url: string;
}

/** The types of Node.js 20 do not have this function. */
const {
  registerHooks,
}: typeof module & {
  readonly registerHooks?: (hooks: {
    resolve(
      specifier: string,
      context: { readonly parentURL?: string },
      next: (specifier: string, context: object) => Resolved,
    ): Resolved;
  }) => { deregister(): void };
} = module;

let copies = 0;

/**
 * Loads a definition as a member that has just started would: with new variables in its module, and
 * in the files that it imports by a relative path. Node.js before 22.15 shares those files.
 *
 * @throws TypeError if the module's default export is not a definition.
 */
export async function loadAfresh(place: URL | string): Promise<StampedRowRules> {
  if (typeof place === "string" && !isAbsolute(place) && !place.startsWith("file:")) {
    throw new TypeError(
      `module must be a URL or an absolute path, found ${place}: use new URL(path, import.meta.url)`,
    );
  }
  const url =
    typeof place === "string" && isAbsolute(place) ? pathToFileURL(place) : new URL(place);
  const copy = String((copies += 1));
  forgetCommonJs(fileURLToPath(url));
  url.searchParams.set(PARAMETER, copy);
  const hooks = registerHooks?.({
    resolve: (specifier, context, next) => {
      const found = next(specifier, context);
      const isPart =
        context.parentURL?.endsWith(`${PARAMETER}=${copy}`) === true &&
        /^[.#]/.test(specifier) &&
        isApplications(found.url);
      return isPart ? { ...found, url: `${found.url}?${PARAMETER}=${copy}` } : found;
    },
  });
  try {
    const loaded: object = { ...(await import(/* @vite-ignore */ url.href)) };
    const exported = valueAt(loaded, "default");
    const rules = [loaded, exported, valueAt(exported, "default")].find(isRules);
    if (rules === undefined) {
      throw new TypeError(
        `${String(place)} must export the result of defineStateMachine as its default`,
      );
    }
    return rules;
  } finally {
    hooks?.deregister();
  }
}

function isApplications(url: string): boolean {
  return url.startsWith("file:") && !url.includes("/node_modules/") && !url.startsWith(OWN_FILES);
}

/** CommonJS modules are cached by their path, whatever their URL is. */
function forgetCommonJs(path: string): void {
  const loaded = cache[path];
  if (loaded !== undefined && isApplications(pathToFileURL(path).href)) {
    Reflect.deleteProperty(cache, path);
    for (const { filename } of loaded.children) {
      forgetCommonJs(filename);
    }
  }
}

function isRules(value: unknown): value is StampedRowRules {
  return typeof valueAt(value, "apply") === "function";
}
