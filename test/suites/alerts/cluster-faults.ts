import { randomBytes, randomUUID } from "node:crypto";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { createCa, issueLeaf } from "../../../src/operator/cluster-certificates/issue.ts";
import { certificateNames } from "../../../src/operator/cluster-certificates/names.ts";
import { claimName, podName } from "../../../src/operator/crd/names.ts";
import { ROTATE } from "../../../src/operator/crd/rotation.ts";
import { textAt } from "../../../src/utils/json.ts";
import { poll } from "../../support/poll.ts";
import type { Fault } from "./member-faults.ts";
import type { WatchedOperator } from "./watched-operator.ts";

const DAY_MS = 24 * 3_600_000;
const LEAF_LIFE_DAYS = 90;
export const EVERY_MINUTE = { schedule: "* * * * *", keep: 3, suspend: false };

/**
 * What the operator finds out about its clusters. Each fault has one of its own, with real members.
 * Prometheus does not scrape these, so that only the operator can raise the alerts.
 */
export function faultsOfClusters(operator: WatchedOperator): readonly Fault[] {
  const { server, machine, controllers } = operator;
  return [
    {
      name: "a cluster cannot have its pods back",
      run: async (scene) => {
        const name = "bereft";
        await using _cluster = await operator.createCluster(name, { replicas: 3 });
        controllers.refused.add(name);
        server.remove("pods", podName(name, 1));
        await scene.expectAlerts(name, { ours: ["RaftClusterStalled"] });
        controllers.refused.delete(name);
        await scene.expectAlerts(name);

        machine.full.add(name);
        server.remove("pods", podName(name, 1));
        await scene.expectAlerts(name, { ours: ["RaftClusterDegraded"] });
        // One of the two others would have to go.
        server.change("raftclusters", name, { spec: { replicas: 2 } });
        await scene.expectAlerts(name, {
          ours: ["RaftClusterDegraded", "RaftClusterScaleBlocked"],
        });
        server.change("raftclusters", name, { spec: { replicas: 3 } });
        server.remove("pods", podName(name, 2));
        await scene.expectAlerts(name, {
          ours: ["RaftClusterStalled", "RaftClusterUnavailable"],
        });
        machine.full.delete(name);
        await scene.expectAlerts(name);
      },
    },
    {
      name: "somebody deletes a member's claim",
      run: async (scene) => {
        const name = "unclaimed";
        await using _cluster = await operator.createCluster(name, {});
        const metadata = { finalizers: ["kubernetes.io/pvc-protection"] };
        server.change("persistentvolumeclaims", claimName(name, 0), { metadata });
        server.remove("persistentvolumeclaims", claimName(name, 0));
        await scene.expectAlerts(name, { ours: ["RaftClaimDeleted", "RaftClusterStalled"] });
      },
    },
    {
      name: "a full volume has reached the size up to which it may grow",
      run: async (scene) => {
        const name = "grown";
        const retentionPolicy = { whenDeleted: "Retain", whenScaled: "Delete" } as const;
        await using cluster = await operator.createCluster(name, {
          storage: { size: "64Mi", growUpTo: "64Mi", retentionPolicy },
        });
        using client = cluster.connect("app");
        await poll("the volume is full", async () => {
          // Random values cannot be compressed.
          const answer = await client.put(randomUUID(), randomBytes(750_000).toString("base64"));
          return answer.includes("database space exceeded");
        });
        await scene.expectAlerts(name, { ours: ["RaftVolumesCannotGrow", "RaftClusterStalled"] });
      },
    },
    {
      name: "nobody renews a certificate",
      run: async (scene) => {
        const name = "unrenewed";
        const certificate = await certificateWithDaysLeft(name, 5);
        server.create("secrets", { metadata: { name: "given" }, data: encoded(certificate) });
        await using _cluster = await operator.createCluster(name, { tls: { secretName: "given" } });
        await scene.expectAlerts(name, { ours: ["RaftCertificateNotRenewed"] });
      },
    },
    {
      name: "nobody finishes a rotation of credentials",
      run: async (scene) => {
        const name = "unrotated";
        await using _cluster = await operator.createCluster(name, {});
        const ask = (isCancelled: boolean): void => {
          const request = JSON.stringify({ id: "1", credentials: ["admin-token"], isCancelled });
          server.change("raftclusters", name, { metadata: { annotations: { [ROTATE]: request } } });
        };
        ask(false);
        await scene.expectAlerts(name, { ours: ["RaftRotationUnfinished"] });
        ask(true);
        await scene.expectAlerts(name);
      },
    },
    {
      name: "an S3 server refuses the credentials of a backup",
      run: async (scene) => {
        const name = "unsaved";
        await using s3 = await refusingS3Server();
        const keys = { AWS_ACCESS_KEY_ID: "nobody", AWS_SECRET_ACCESS_KEY: "wrong" };
        server.create("secrets", { metadata: { name: "keys" }, data: encoded(keys) });
        const place = { bucket: "backups", endpoint: s3.url, credentialsSecretName: "keys" };
        await using _cluster = await operator.createCluster(name, {
          backup: { ...EVERY_MINUTE, destination: { s3: place } },
        });
        await scene.expectAlerts(name, { ours: ["RaftBackupFailed"] });
      },
    },
    {
      name: "the time zone of a schedule of backups is misspelled",
      run: async (scene) => {
        const name = "unplanned";
        const destination = { volume: { claimName: "backups" } };
        await using _cluster = await operator.createCluster(name, {
          backup: { ...EVERY_MINUTE, schedule: "0 3 * * *", timeZone: "Mars", destination },
        });
        await scene.expectAlerts(name, { ours: ["RaftBackupNotScheduled"] });
        server.change("raftclusters", name, { spec: { backup: { timeZone: "UTC" } } });
        await scene.expectAlerts(name);
      },
    },
    {
      name: "a cluster with a schedule of backups stays paused",
      run: async (scene) => {
        const name = "paused";
        await using _cluster = await operator.createCluster(name, {
          backup: { ...EVERY_MINUTE, destination: { volume: { claimName: "backups" } } },
        });
        await poll("the next backup has a time", async () => {
          const status = server.get("raftclusters", name)?.["status"];
          return textAt(status, "backup", "nextTime") !== null;
        });
        server.change("raftclusters", name, { spec: { paused: true } });
        await scene.expectAlerts(name, { ours: ["RaftBackupOverdue"] });
        server.change("raftclusters", name, { spec: { paused: false } });
        await scene.expectAlerts(name);
      },
    },
  ];
}

async function certificateWithDaysLeft(
  cluster: string,
  daysLeft: number,
): Promise<Readonly<Record<string, string>>> {
  const nowMs = Date.now() - (LEAF_LIFE_DAYS - daysLeft) * DAY_MS;
  const named = certificateNames(cluster, "default", []);
  if (named.kind === "invalid") {
    throw new Error(named.problem);
  }
  const authority = await createCa({ commonName: "test", nowMs });
  const leaf = await issueLeaf(authority, { commonName: cluster, names: named.names, nowMs });
  return { "tls.crt": leaf.certificate, "tls.key": leaf.key, "ca.crt": authority.certificate };
}

async function refusingS3Server(): Promise<AsyncDisposable & { readonly url: string }> {
  const server = createServer((request, response) => {
    request.resume();
    response.writeHead(403, { "content-type": "application/xml" });
    response.end("<Error><Code>InvalidAccessKeyId</Code><Message>unknown key</Message></Error>");
  });
  await new Promise<void>((resolve) => {
    server.listen(0, "127.0.0.1", resolve);
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    [Symbol.asyncDispose]: async () => {
      server.closeAllConnections();
      server.close();
    },
  };
}

export function encoded(texts: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return Object.fromEntries(
    Object.entries(texts).map(([key, text]) => [key, Buffer.from(text).toString("base64")]),
  );
}
