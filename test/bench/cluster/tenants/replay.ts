import type { KeyPair } from "../../../../src/operator/cluster-certificates/issue.ts";
import type { GeneratorProcess } from "../generator-process.ts";

interface Command {
  readonly add?: readonly (KeyPair & { readonly prefix: string })[];
  readonly warmUpCalls?: number;
  readonly seconds: number;
}

interface Observed {
  readonly latenciesMs: readonly number[];
  readonly failures: number;
  readonly events: number;
  readonly notifications: number;
}

/** The load generator of ../go/tenants. Its tenants keep calling between the commands. */
export type Replay = GeneratorProcess<Command, Observed>;
