import { execFile } from "node:child_process";
import { copyFile, mkdir, readFile, symlink, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { missingLines, readBlocks, runnerOf } from "../../support/manual.ts";
import { bring } from "./languages.ts";

/** The page for etcd's clients, whose table also says how they use TLS. */
const PAGE = "docs/using/clients.md";
const PACKAGE = fileURLToPath(new URL("../../../", import.meta.url));

/** A program that the manual prints, with the commands below it. */
export interface Example {
  readonly file: string;
  readonly program: string;
  /** Each brings what the program needs. */
  readonly preparation: readonly string[];
  readonly command: string;
  readonly output: string;
}

/** @throws Error if a part of an example is missing. */
export function readExamples(page: string): readonly Example[] {
  const blocks = readBlocks(page);
  return blocks.flatMap((block, at) => {
    if (block.language !== "sh" || runnerOf(block) !== "clients") {
      return [];
    }
    const { file = null, text: program = "" } = blocks[at - 1] ?? {};
    const command = block.text.trimEnd().split("\n").at(-1);
    if (file === null || block.output === null || command === undefined) {
      throw new Error(`${page}:${block.line} has no program with a file name, or no output`);
    }
    const preparation = block.text.trimEnd().split("\n").slice(0, -1);
    return [{ file, program, preparation, command, output: block.output }];
  });
}

/** The names that the page gives to the files in the variables of `etcdctl`. */
const FILES = { ETCDCTL_CACERT: "ca.crt", ETCDCTL_CERT: "tls.crt", ETCDCTL_KEY: "tls.key" };

/**
 * The beginning of a program's line in the page's table for TLS, and where a reader puts the code
 * in it: each piece right after a text of the program. The last one is for a client certificate.
 */
const TLS_PLACES: Readonly<Record<string, readonly [string, ...string[]]>> = {
  "greeting.py": ["| Python", "etcd3gw.client(", "etcd3gw.client("],
  "greeting.mjs": ["| Node.js", "new Etcd3({", "", "credentials: {"],
};

/** @throws Error if the table has no code for this program. */
async function withTls({ file, program }: Example, hasCertificate: boolean): Promise<string> {
  const [beginning = PAGE, ...places] = TLS_PLACES[file] ?? [];
  const lines = (await readFile(PAGE, "utf8")).split("\n");
  const [, ...cells] = lines.find((line) => line.startsWith(beginning))?.split(" | ") ?? [];
  const pieces = [...cells.join().matchAll(/`(.+?)`/g)].map(([, code = ""]) => code);
  if (pieces.length === 0 || pieces.length !== places.length) {
    throw new Error(`${PAGE} has ${pieces.length} pieces of code for ${file} with TLS`);
  }
  return places.slice(0, hasCertificate ? undefined : -1).reduce((secured, place, at) => {
    const separator = place === "" ? "\n" : ", ";
    return secured.replace(place, () => `${place}${pieces[at]}${separator}`);
  }, program);
}

/**
 * Does what the page says, in an empty folder. Returns what is wrong, or null.
 *
 * @throws NotHereError where the language or its packages are missing.
 */
export async function tryExample(
  example: Example,
  where: {
    readonly folder: string;
    readonly addresses: readonly string[];
    /** Of `TlsCluster`; empty for plaintext. */
    readonly environment: Readonly<Record<string, string>>;
  },
): Promise<string | null> {
  const { folder, addresses, environment } = where;
  const cwd = join(folder, example.file);
  await mkdir(cwd, { recursive: true });
  const isSecured = "ETCDCTL_CACERT" in environment;
  // The others read the variables themselves.
  const program =
    isSecured && example.file in TLS_PLACES
      ? await withTls(example, "ETCDCTL_CERT" in environment)
      : example.program;
  await writeFile(join(cwd, example.file), program);
  for (const [variable, name] of Object.entries(FILES)) {
    const path = environment[variable];
    if (path !== undefined) {
      await copyFile(path, join(cwd, name));
    }
  }
  // What a reader has from the package.
  await mkdir(join(cwd, "node_modules"), { recursive: true });
  await symlink(PACKAGE, join(cwd, "node_modules/raftcluster"));
  for (const line of example.preparation) {
    await bring("what the example needs", ["bash", "-c", line], cwd);
  }
  const env = {
    ...process.env,
    ...environment,
    // With TLS, etcd3 needs host names, as the manual says.
    ETCDCTL_ENDPOINTS: addresses.join(",").replaceAll("127.0.0.1", "localhost"),
    ENDPOINT: addresses[0],
    // A machine may name authorities of its own here, which requests prefers to the given ones.
    REQUESTS_CA_BUNDLE: isSecured ? "ca.crt" : undefined,
  };
  try {
    const { stdout } = await promisify(execFile)("bash", ["-c", example.command], { cwd, env });
    const missing = missingLines(example.output, stdout);
    return missing.length === 0 ? null : `it printed ${stdout}, without ${missing.join()}`;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}
