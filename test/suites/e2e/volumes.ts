import { type ClusterRef, deleteCluster } from "./clients.ts";
import { type PodObject, waitFor } from "./kubernetes.ts";
import { podsOf } from "./membership-watch.ts";
import { check, type ScenarioContext } from "./scenario.ts";

/** The user of the nodes, who owns their files. */
const USER_ID = 65532;
const COPY = `
const fs = require("node:fs");
for (const name of fs.readdirSync("/to")) fs.rmSync("/to/" + name, { recursive: true });
for (const name of fs.readdirSync("/from")) {
  if (name !== "lost+found") fs.cpSync("/from/" + name, "/to/" + name, { recursive: true });
}
`;

/** Deletes the resource, whose volumes stay, and waits until nothing runs on them. */
export async function stopCluster(context: ScenarioContext, cluster: ClusterRef): Promise<void> {
  await deleteCluster(context, cluster);
  await waitFor("its pods to go", 120_000, async () =>
    (await podsOf(context, cluster)).length === 0 ? true : null,
  );
}

/** A claim for a copy, as a user makes one from a snapshot of a volume. */
export async function createClaim(
  { kubernetes }: ScenarioContext,
  claim: { readonly namespace: string; readonly name: string },
): Promise<void> {
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: claim,
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
}

/** Makes the volume of one claim a copy of another one. Nothing else may run on either. */
export async function copyVolume(
  { kubernetes, images }: ScenarioContext,
  copy: { readonly namespace: string; readonly from: string; readonly to: string },
): Promise<void> {
  const { namespace, from, to } = copy;
  const where = { namespace, name: `copy-${crypto.randomUUID().slice(0, 8)}` };
  await kubernetes.apply({
    apiVersion: "v1",
    kind: "Pod",
    metadata: where,
    spec: {
      restartPolicy: "Never",
      automountServiceAccountToken: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: USER_ID,
        runAsGroup: USER_ID,
        fsGroup: USER_ID,
        seccompProfile: { type: "RuntimeDefault" },
      },
      containers: [
        {
          name: "copy",
          image: images.raft,
          imagePullPolicy: "IfNotPresent",
          command: ["node", "-e", COPY],
          securityContext: {
            allowPrivilegeEscalation: false,
            readOnlyRootFilesystem: true,
            capabilities: { drop: ["ALL"] },
          },
          volumeMounts: [
            { name: "from", mountPath: "/from" },
            { name: "to", mountPath: "/to" },
          ],
        },
      ],
      volumes: [
        { name: "from", persistentVolumeClaim: { claimName: from } },
        { name: "to", persistentVolumeClaim: { claimName: to } },
      ],
    },
  });
  const phase = await waitFor(`${to} to be a copy of ${from}`, 120_000, async () => {
    const found = await kubernetes.get<PodObject>("pod", where);
    const { phase: now } = found?.status ?? {};
    return now === "Succeeded" || now === "Failed" ? now : null;
  });
  const log = await kubernetes.kubectl(["logs", where.name, "--namespace", namespace]);
  check(phase === "Succeeded", `${from} was not copied to ${to}: ${log.trim()}`);
  await kubernetes.kubectl(["delete", "pod", where.name, "--namespace", namespace]);
}
