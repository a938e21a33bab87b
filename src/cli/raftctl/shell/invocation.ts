import { basename, delimiter, dirname, relative } from "node:path";

/**
 * Returns how the user can call this program in a shell: by its name if it is on the PATH, or else
 * through npx, or through Node.js with the script's path.
 */
export function invocationOf(
  script: string,
  place: { readonly workingFolder: string; readonly searchPath: string },
): string {
  const name = basename(script);
  if (name.startsWith("kubectl-raft") || isKubectlCompleter(script)) {
    return "kubectl raft";
  }
  const folder = dirname(script);
  if (name === "raftctl") {
    if (/[\\/]node_modules[\\/]\.bin$/.test(folder)) {
      // raftctl runs from `node_modules/.bin`, so suggested commands must begin with npx. A bare
      // `raftctl` would not work in the user's shell, because npx adds that folder only to the PATH
      // of the program that it runs.
      return /[\\/]_npx[\\/]/.test(folder) ? "npx -p raftcluster raftctl" : "npx raftctl";
    }
    return place.searchPath.split(delimiter).includes(folder) ? name : quoteWord(script);
  }
  const fromHere = relative(place.workingFolder, script);
  const path = quoteWord(fromHere.startsWith("..") ? script : fromHere);
  return name.endsWith(".ts") ? `node --import tsx ${path}` : `node ${path}`;
}

/** Returns true if kubectl has started this program to complete a line of `kubectl raft`. */
export function isKubectlCompleter(script: string): boolean {
  return basename(script) === "kubectl_complete-raft";
}

/** Quotes one word for a shell. */
export function quoteWord(word: string): string {
  return /^(?!~)[\w./:,@~-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
