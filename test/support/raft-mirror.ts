import { type Json, mergePatch } from "./fake-api-objects.ts";
import type { FakeInput } from "./fake-api-server.ts";

/** Returns a RaftMirror for the cluster `demo` of a fake API server, with the CRD's defaults. */
export function raftMirror(name: string, spec: Json = {}): FakeInput {
  const usual = {
    clusterName: "demo",
    source: { endpoints: ["https://etcd.invalid:2379"] },
    resources: { requests: { cpu: "100m", memory: "256Mi" }, limits: { memory: "1Gi" } },
  };
  return { metadata: { name }, spec: mergePatch(usual, spec) };
}
