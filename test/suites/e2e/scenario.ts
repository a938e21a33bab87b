import type { ExitWatch } from "./exit-watch.ts";
import type { Kubernetes } from "./kubernetes.ts";
import type { Operator } from "./operator.ts";
import type { TestCluster } from "./test-cluster.ts";

export interface Images {
  /** The image with the node and the operator. */
  readonly raft: string;
  readonly etcdctl: string;
}

export interface ScenarioContext {
  readonly kubernetes: Kubernetes;
  readonly operator: Operator;
  /**
   * Null if the cluster was not started by these tests, so its machines and programs cannot be
   * stopped.
   */
  readonly testCluster: TestCluster | null;
  /** A crash of one of our programs fails the scenario, unless it is announced here. */
  readonly exits: Pick<ExitWatch, "expect" | "check">;
  readonly images: Images;
  /** The folder of the repository. */
  readonly root: string;
  /**
   * Creates a namespace with the restricted Pod Security Standard. It is deleted at the end with
   * everything in it.
   */
  readonly createNamespace: (suffix: string) => Promise<string>;
  /** Runs one part of a scenario and prints its duration. */
  readonly step: <T>(what: string, part: () => Promise<T>) => Promise<T>;
}

export interface Scenario {
  readonly name: string;
  /** Null if it can run, else the reason why not. */
  readonly unable?: (context: ScenarioContext) => string | null | Promise<string | null>;
  readonly run: (context: ScenarioContext) => Promise<void>;
}

export function check(condition: boolean, sentence: string): asserts condition {
  if (!condition) {
    throw new Error(sentence);
  }
}
