import type { RaftUser } from "../../../src/operator/users/raft-user.ts";
import { decodeSecret, type SecretTexts } from "../../support/secret-client.ts";
import { waitFor } from "./kubernetes.ts";
import { check, type ScenarioContext } from "./scenario.ts";

const READY_MAX_MS = 300_000;

/** Waits until the user is ready with its present spec. */
export function secretOf(
  { kubernetes }: ScenarioContext,
  name: string,
  namespace: string,
): Promise<SecretTexts> {
  return waitFor(`the Secret of ${name}`, READY_MAX_MS, async () => {
    const user = await kubernetes.get<RaftUser>("raftuser", { namespace, name });
    const { secretName = "", observedGeneration, conditions: [ready] = [] } = user?.status ?? {};
    check(
      ready?.status === "True" && observedGeneration === user?.metadata.generation,
      `${ready?.reason}: ${ready?.message}`,
    );
    const secret = await kubernetes.get("secret", { namespace, name: secretName });
    return secret === null ? null : decodeSecret(secret);
  });
}
