import type { KubeApiServer } from "../../support/kube-apiserver.ts";
import type { SecretClient } from "../../support/secret-client.ts";
import { check } from "./scenario.ts";

const MAPS = "/api/v1/namespaces/default/configmaps";
const FLOODING_CALLS = 32;
const WRITES = 100;

/** Both store an object under the same key, and each sees only its own. */
export async function checkSeparate(servers: readonly KubeApiServer[]): Promise<void> {
  for (const [owner, server] of servers.entries()) {
    const map = { metadata: { name: "same" }, data: { owner: String(owner) } };
    const { status, body } = await server.call("POST", MAPS, map);
    check(status === 201, `API server ${owner} answered ${body}`);
  }
  for (const [owner, server] of servers.entries()) {
    const { body } = await server.call("GET", `${MAPS}/same`);
    check(body.includes(`"owner":"${owner}"`), `API server ${owner} reads ${body}`);
  }
}

/**
 * A client deletes all keys and then writes as fast as it can, while the API servers write too.
 * Returns how often it got each answer. `metrics` reads those of the member that all of them use.
 */
export async function flood(scene: {
  readonly servers: readonly KubeApiServer[];
  readonly flooder: { readonly client: SecretClient; readonly metricsID: string };
  readonly metrics: () => Promise<string>;
}): Promise<ReadonlyMap<string, number>> {
  const { servers, flooder, metrics } = scene;
  const before = hindrances(await metrics());
  await flooder.client.deleteAll();
  const answers = new Map<string, number>();
  const stop = new AbortController();
  const value = "x".repeat(3000);
  const flooding = Array.from({ length: FLOODING_CALLS }, async (_, at) => {
    while (!stop.signal.aborted) {
      const answer = await flooder.client.put(`/registry/configmaps/default/${at}`, value);
      answers.set(answer, (answers.get(answer) ?? 0) + 1);
    }
  });
  const isFull = (): boolean => [...answers.keys()].some((one) => one.includes("space exceeded"));
  try {
    for (let round = 0; round < WRITES || !isFull(); round += 1) {
      check(round < WRITES * 100, `the flood is never refused: ${JSON.stringify([...answers])}`);
      for (const server of servers) {
        const { status, body } = await server.call("POST", MAPS, {
          metadata: { name: `m${round}` },
        });
        check(status === 201, `during the flood, an API server answered ${body}`);
      }
    }
  } finally {
    stop.abort();
    await Promise.all(flooding);
  }
  const hindered = [...hindrances(await metrics())]
    .filter(([series, count]) => count > (before.get(series) ?? 0))
    .map(([series]) => series);
  check(
    hindered.every((series) => series.includes(`user="${flooder.metricsID}"`)) &&
      hindered.some((series) => series.includes("delayed")),
    `not exactly the flooding client was delayed or refused: ${hindered.join(", ")}`,
  );
  for (const server of servers) {
    const { status } = await server.call("GET", `${MAPS}/same`);
    check(status === 200, "the flooding client has deleted an object of an API server");
  }
  return answers;
}

/** The series of delays and refusals. */
function hindrances(metrics: string): ReadonlyMap<string, number> {
  const lines = metrics.matchAll(/^(raft_user_(?:delayed_seconds|refusals)_total\{.*\}) (\S+)$/gm);
  return new Map([...lines].map(([, series = "", count]) => [series, Number(count)]));
}
