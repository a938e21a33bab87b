import { basename, delimiter, dirname, relative } from "node:path";

/**
 * How the user can call this program: by its name if the shell finds it, else by npx or by Node.js
 * with the script's path.
 */
export function invocationOf(
  script: string,
  place: { readonly workingFolder: string; readonly searchPath: string },
): string {
  const name = basename(script);
  if (name.startsWith("kubectl-raft")) {
    return "kubectl raft";
  }
  const folder = dirname(script);
  if (name === "raftctl") {
    if (/[\\/]node_modules[\\/]\.bin$/.test(folder)) {
      // npx adds this folder only to the PATH of the program that it runs.
      return /[\\/]_npx[\\/]/.test(folder) ? "npx -p raftcluster raftctl" : "npx raftctl";
    }
    return place.searchPath.split(delimiter).includes(folder) ? name : quoteWord(script);
  }
  const fromHere = relative(place.workingFolder, script);
  const path = quoteWord(fromHere.startsWith("..") ? script : fromHere);
  return name.endsWith(".ts") ? `node --import tsx ${path}` : `node ${path}`;
}

/** Quotes one word for a shell. */
export function quoteWord(word: string): string {
  return /^[\w./:,@~-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`;
}
