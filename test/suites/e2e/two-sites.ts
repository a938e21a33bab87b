import type { Destination } from "../../../src/operator/backup/raft-backup.ts";
import { BUCKET, createKeys, withS3Server } from "./backups.ts";
import { blockWith, MirrorBench } from "./mirror-bench.ts";
import type { ScenarioContext } from "./scenario.ts";

const PAGE = "docs/operating/standby.md";

/** Two namespaces stand for the page's two Kubernetes clusters. */
export interface Sites {
  readonly east: MirrorBench;
  readonly west: MirrorBench;
}

/** Both sites can reach the bucket of the destination. */
export function withSites(
  context: ScenarioContext,
  work: (sites: Sites, destination: Destination) => Promise<void>,
): Promise<void> {
  return MirrorBench.within(context, "east", (east) =>
    MirrorBench.within(context, "west", (west) =>
      withS3Server(context, async (server) => {
        await createKeys(context, server, east.ref("keys"));
        await createKeys(context, server, west.ref("keys"));
        const s3 = { bucket: BUCKET, endpoint: server.endpoint, credentialsSecretName: "keys" };
        await work({ east, west }, { s3 });
      }),
    ),
  );
}

/** Runs the page's block that contains the text, with a kubectl context for each site. */
export function follow({ east, west }: Sites, text: string, page = PAGE): Promise<string> {
  const current = (field: string): string =>
    `--${field}="$(kubectl config view --minify --output='jsonpath={.contexts[0].context.${field}}')"`;
  const contexts = Object.entries({ east, west }).map(
    ([name, { namespace }]) =>
      `kubectl config set-context ${name} --namespace=${namespace} ${current("cluster")} ${current("user")}`,
  );
  const block = blockWith(page, text).replace(
    /endpoints: \[.*?\]/,
    `endpoints: ["https://demo-client.${east.namespace}.svc:2379"]`,
  );
  return east.run([...contexts, block].join("\n"));
}
