import { execFile, spawn } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import type { Work } from "./calls.ts";

export const GO_MODULE: string = fileURLToPath(new URL("go", import.meta.url));
const LOAD: string = fileURLToPath(new URL("load.ts", import.meta.url));

export const GENERATOR_NAMES = ["go", "node"] as const;
export type GeneratorName = (typeof GENERATOR_NAMES)[number];

/** A program that uses a cluster as many clients do, and prints a LoadResult. */
export interface Generator {
  readonly name: GeneratorName;
  readonly command: readonly [string, ...string[]];
}

export interface LoadResult {
  readonly perSecond: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
  readonly failures: number;
  readonly sent: number;
  readonly clientCpuSeconds: number;
}

export interface Load {
  readonly work: Work;
  /** The connections are shared out over them. */
  readonly endpoints: readonly string[];
  readonly clients: number;
  readonly connections: number;
  readonly seconds: number;
  readonly warmupSeconds: number;
  /** Another one for each run on a cluster, from 1; 0 makes one call for each known key. */
  readonly run: number;
}

/** Our own client: it needs little CPU beside the servers, and batches what it writes. */
export const NODE_GENERATOR: Generator = {
  name: "node",
  command: [process.execPath, "--import", "tsx", LOAD],
};

export type GoGenerator =
  | { readonly kind: "built"; readonly generator: Generator }
  | { readonly kind: "absent"; readonly reason: string };

/** Builds a package of the Go module into the folder, and returns the program's path. */
export async function buildGoProgram(name: string, folder: string): Promise<string> {
  const program = join(folder, name);
  await promisify(execFile)("go", ["build", "-o", program, `./${name}`], { cwd: GO_MODULE });
  return program;
}

/** etcd's own client library, which is what most users have. */
export async function buildGoGenerator(folder: string): Promise<GoGenerator> {
  const program = join(folder, "load-go");
  try {
    await promisify(execFile)("go", ["build", "-o", program, "."], { cwd: GO_MODULE });
    return { kind: "built", generator: { name: "go", command: [program] } };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    const reason =
      code === "ENOENT"
        ? "there is no Go on this machine"
        : `the Go module cannot be built: ${message.trim()}`;
    return { kind: "absent", reason };
  }
}

export async function runLoad(generator: Generator, load: Load): Promise<LoadResult> {
  const [program, ...before] = generator.command;
  const child = spawn(program, [...before, JSON.stringify(load)], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  let output = "";
  child.stdout.on("data", (chunk: Buffer) => {
    output += chunk.toString();
  });
  const code = await new Promise<number | null>((resolve, reject) => {
    child.once("error", reject);
    child.once("close", resolve);
  });
  if (code !== 0) {
    throw new Error(`the load generator ${generator.name} ended with ${code}`);
  }
  return JSON.parse(output) as LoadResult;
}
