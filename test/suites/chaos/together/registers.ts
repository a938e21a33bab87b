import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { checkHistory } from "../checks.ts";
import { RegisterHistory } from "../register-history.ts";
import { Workload } from "../workload.ts";
import type { Feature } from "./feature.ts";
import { REQUEST_TIMEOUT_MS } from "./owner-client.ts";
import type { Stage } from "./stage.ts";
import { LABELLED_VALUES } from "./values.ts";

/** The clients leave processor time for the other features, and write about 1 MB a second. */
const PAUSE_MS = 100;

export interface RegisterUser {
  readonly name: string;
  /** What the cluster puts before the user's keys. */
  readonly keyPrefix: string;
  readonly token: () => string;
}

/**
 * The clients of one user, who put, get, delete and compare-and-swap values of all sizes. All users
 * have the same key names, so a tenant that sees another one's key has a history that is not
 * linearizable.
 */
export function registerClients(
  stage: Stage,
  user: RegisterUser,
): Required<Pick<Feature, "run" | "finish">> {
  const { name, keyPrefix, token } = user;
  const { clients, folder } = stage.options;
  const dependencies = { ...stage.owner(stage.random(name)), token };
  const written = stage.tally.required(`writes of ${name} acknowledged`);
  const history = new RegisterHistory(
    {
      keys: 2 * clients,
      requestsPerKey: 30,
      appends: false,
      retiredKeysMax: 40,
      newValue: () => stage.labels.next(),
    },
    dependencies,
  );
  const workload = new Workload(
    { clients, requestTimeoutMs: REQUEST_TIMEOUT_MS, pauseMs: PAUSE_MS, values: LABELLED_VALUES },
    {
      ...dependencies,
      history,
      writes: {
        add: ({ revision, changes }) => {
          written.add(changes.length);
          const stored = changes.map(({ key, value }) => ({ key: `${keyPrefix}${key}`, value }));
          stage.acknowledged.add({ revision, changes: stored });
        },
      },
    },
  );
  return {
    run: async (signal) => await workload.run(signal),
    finish: async () => {
      await workload.readAll();
      await writeFile(
        join(folder, `history-${name}.jsonl`),
        history.operations.map((operation) => `${JSON.stringify(operation)}\n`),
      );
      stage.tally
        .optional("requests found linearizable")
        .add(checkHistory(history).checkedRequests);
      for (const [reason, count] of history.result.refused) {
        stage.tally.optional(`requests failed: ${reason}`).add(count);
      }
    },
  };
}
