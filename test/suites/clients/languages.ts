import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { cp, readFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { promisify } from "node:util";

const run = promisify(execFile);

export type Command = readonly [string, ...string[]];

/** What the program needs cannot be had on this machine: a sentence that says what. */
export class NotHereError extends Error {
  override readonly name = "NotHereError";
}

export interface Client {
  readonly name: string;
  readonly language: "go" | "python" | "java" | "node" | "curl";
  readonly library: string;
  /**
   * Builds its program, in a folder for all clients of its language.
   *
   * @throws NotHereError where the language or its packages are missing.
   */
  readonly build: (folder: string) => Promise<Command>;
}

const sourceOf = (folder: string): string => resolve(import.meta.dirname, folder);

/**
 * Runs a program that brings what is needed.
 *
 * @throws NotHereError if there is no such program, or if it fails.
 */
export async function bring(what: string, command: Command, cwd: string): Promise<void> {
  const [program, ...args] = command;
  try {
    await run(program, args, { cwd });
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    throw new NotHereError(
      code === "ENOENT"
        ? `there is no ${program} on this machine`
        : `${what} cannot be had here: ${message.trim()}`,
      { cause: error },
    );
  }
}

async function buildGo(folder: string): Promise<Command> {
  const source = sourceOf("go");
  await bring("its Go modules", ["go", "mod", "download"], source);
  const program = join(folder, "client");
  await run("go", ["build", "-o", program, "."], { cwd: source });
  return [program];
}

async function buildPython(folder: string, file: string): Promise<Command> {
  const source = sourceOf("python");
  const python = join(folder, "bin/python");
  if (!existsSync(python)) {
    await bring("an environment of Python", ["python3", "-m", "venv", folder], source);
  }
  const install = ["-m", "pip", "install", "--quiet", "--disable-pip-version-check"] as const;
  await bring("its packages", [python, ...install, "--requirement=requirements.txt"], source);
  // Without -B it leaves a folder beside the source.
  return [python, "-B", join(source, file)];
}

async function buildJava(folder: string): Promise<Command> {
  const source = sourceOf("java");
  const list = join(folder, "classpath");
  const maven = ["mvn", "--batch-mode", "--quiet", "dependency:build-classpath"] as const;
  await bring("its packages", [...maven, `-Dmdep.outputFile=${list}`], source);
  const libraries = (await readFile(list, "utf8")).trim();
  await run("javac", ["-cp", libraries, "-d", folder, "JetcdClient.java"], { cwd: source });
  return ["java", "-cp", `${folder}:${libraries}`, "JetcdClient"];
}

async function buildNode(folder: string): Promise<Command> {
  // Node.js looks for packages beside the program.
  await cp(sourceOf("node"), folder, { recursive: true });
  await bring("its packages", ["npm", "ci", "--no-audit", "--no-fund"], folder);
  return [process.execPath, join(folder, "client.js")];
}

async function findCurl(folder: string): Promise<Command> {
  await bring("curl", ["curl", "--version"], folder);
  return ["bash", join(sourceOf("curl"), "client.sh")];
}

export const CLIENTS: readonly Client[] = [
  { name: "go", language: "go", library: "etcd's clientv3", build: buildGo },
  {
    name: "python",
    language: "python",
    library: "aetcd",
    build: (folder) => buildPython(folder, "grpc_client.py"),
  },
  {
    name: "python-http",
    language: "python",
    library: "etcd3gw, by the JSON gateway",
    build: (folder) => buildPython(folder, "gateway_client.py"),
  },
  { name: "java", language: "java", library: "jetcd", build: buildJava },
  { name: "node", language: "node", library: "etcd3", build: buildNode },
  { name: "curl", language: "curl", library: "the JSON API", build: findCurl },
];
