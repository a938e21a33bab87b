import type { FakeAnswer, FakeRequest, FakeTarget } from "../../../support/fake-api-answers.ts";
import { FakeRefusal } from "../../../support/fake-api-objects.ts";
import type { RaftCluster } from "../../../../src/operator/crd/api-types.ts";
import { HostError } from "../../../../src/operator/crd/host-error.ts";
import { textAt } from "../../../../src/utils/json.ts";
import type { Simulation } from "../simulation.ts";
import type { ApiServer } from "./api-server.ts";
import type { OperatorChecks } from "./operator-checks.ts";
import type { OperatorClock } from "./operator-clock.ts";
import type { Pods } from "./pods.ts";

/** An operator that sends a request. */
export interface KubeCaller {
  /** Of its process and life. */
  readonly name: string;
  /** The resource as it was observed for the step that is under way. */
  readonly seen: RaftCluster | null;
}

export interface KubeCall extends FakeTarget {
  readonly request: FakeRequest;
  readonly caller: KubeCaller;
}

/** What the answers to requests are made from, and what requests change. */
export interface KubeParts {
  readonly simulation: Simulation;
  readonly api: ApiServer;
  readonly pods: Pods;
  readonly checks: OperatorChecks;
  readonly clock: OperatorClock;
}

/** Of one kind. @throws FakeRefusal */
export type AnswerKind = (call: KubeCall, parts: KubeParts) => FakeAnswer;

/** The resource that an act was decided from. */
export function seenBy({ name, seen }: KubeCaller): RaftCluster {
  if (seen === null) {
    throw new Error(`${name} changes a cluster that it has never read`);
  }
  return seen;
}

export function tell({ simulation }: KubeParts, { name }: KubeCaller, text: string): void {
  simulation.world.trace.emit({ kind: "operator", text: `${name} ${text}` });
}

/** @throws FakeRefusal if the request is for another object of the same name. */
export function checkUid(name: string, uid: string, asked: string | null): void {
  if (asked !== null && asked !== uid) {
    throw new FakeRefusal(409, "Conflict", `${name} has the uid ${uid} now`, name);
  }
}

/** Of a DELETE. */
export function uidToDelete({ body }: FakeRequest): string | null {
  return textAt(body, "preconditions", "uid");
}

/** What `ApiServer` refuses, as the API server's answer. */
export function refusing<Result>(name: string, change: () => Result): Result {
  try {
    return change();
  } catch (error) {
    if (error instanceof HostError) {
      const [status, reason] =
        error.code === "CONFLICT" ? ([409, "Conflict"] as const) : ([422, "Invalid"] as const);
      throw new FakeRefusal(status, reason, error.message, name);
    }
    throw error;
  }
}

export function notSimulated({ request: { method, path } }: KubeCall): Error {
  return new Error(`the simulated API server does not take ${method} ${path}`);
}
