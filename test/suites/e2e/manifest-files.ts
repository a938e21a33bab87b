/**
 * Files as people write them. `kubectl apply` and `raftctl local up` accept the same ones, and read
 * the same out of them.
 */
export interface ManifestText {
  readonly what: string;
  readonly verdict: "accepted" | "refused";
  readonly text: string;
}

const HEAD = "apiVersion: raft.crabmq.io/v1alpha1\nkind: RaftCluster\n";
const NAMED = `${HEAD}metadata: {name: demo}\n`;
const CONFIG_MAP = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: settings}\n";

const ACCEPTED: Readonly<Record<string, string>> = {
  "half a CPU": `${NAMED}spec:\n  resources: {requests: {cpu: 0.5}, limits: {cpu: 1.5}}\n`,
  "a mapping whose lines are comments": `${NAMED}spec:\n  resources:\n  #  limits: {cpu: 2}\n`,
  "a merge key": `${HEAD}metadata:\n  name: demo\n  labels: &ours {app: shop}\nspec:\n  podTemplate: {metadata: {labels: {<<: *ours, a: b}}}\n`,
  "dashes at the end": `${NAMED}spec: {replicas: 5}\n---\n`,
  "another kind before it": `---\n${CONFIG_MAP}---\n${NAMED}spec: {replicas: 1}\n`,
  "words of YAML 1.1": `${NAMED}spec: {paused: yes, podDisruptionBudget: {enabled: Off}}\n`,
  "a comment right after brackets": `${NAMED}spec:\n  raft: {tickMs: 50}# fast\n  replicas: 1\n`,
  "a comment after a block's sign": `${HEAD}metadata:\n  name: demo\n  annotations:\n    note: |# why\n      {one\n      "two\nspec: {storage: {\n  size: 2Gi}}\n`,
  "JSON with tabs": `{\n\t"apiVersion": "raft.crabmq.io/v1alpha1",\n\t"kind": "RaftCluster",\n\t"metadata": {"name": "demo"},\n\t"spec": {}\n}\n\t\n`,
};

const REFUSED: Readonly<Record<string, string>> = {
  "a toleration with a value that means nothing": `${NAMED}spec:\n  podTemplate: {spec: {tolerations: [{key: a, operator: Exists, value: b}]}}\n`,
  "a label with a space": `${HEAD}metadata: {name: demo, labels: {team: web shop}}\nspec: {}\n`,
  "a storage class that cannot exist": `${NAMED}spec: {storage: {storageClassName: SSD_1}}\n`,
  "a resource that no machine has": `${NAMED}spec: {resources: {limits: {ram: 1Gi}}}\n`,
  "a label of machines with a space": `${NAMED}spec: {podTemplate: {spec: {nodeSelector: {disk: very fast}}}}\n`,
  "less than no CPU": `${NAMED}spec: {resources: {requests: {cpu: -0.5}}}\n`,
  "a tab as indentation": `${NAMED}spec:\n\treplicas: 3\n`,
  "a bracket that is never closed": `${NAMED}spec: {replicas: 3\n`,
};

export const MANIFEST_TEXTS: readonly ManifestText[] = [
  ...Object.entries(ACCEPTED).map(([what, text]) => ({ what, verdict: "accepted", text }) as const),
  ...Object.entries(REFUSED).map(([what, text]) => ({ what, verdict: "refused", text }) as const),
];
