import { describe, expect, it } from "vitest";
import { buildDestinationPod } from "../../../../../src/operator/backup/destination-pod.ts";
import { onlyWhereImageRuns } from "../../../../../src/operator/kubernetes-host/manifests/architectures.ts";
import { repositoryOf } from "../../../../../src/operator/crd/node-images.ts";
import { buildPodTemplate } from "../../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { sampleCluster } from "../../crd/sample-cluster.ts";

const ARCH = "kubernetes.io/arch";
const RECORDED = { repository: "example.com:5000/node", architectures: ["amd64", "arm64"] };
const OURS = { image: "example.com:5000/node:2", recorded: RECORDED };
const FOREIGN = { image: "example.com:5000/other:2", recorded: RECORDED };

const isOne = { key: ARCH, operator: "In", values: ["amd64", "arm64"] };

function required(...nodeSelectorTerms: readonly object[]): object {
  return { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms } };
}

describe("the machines of a cluster's pods", () => {
  it.each([
    ["node", "node"],
    ["node:1", "node"],
    ["example.com:5000/node", "example.com:5000/node"],
    ["example.com:5000/node:1@sha256:00", "example.com:5000/node"],
  ])("finds the repository of %s", (image, repository) => {
    expect(repositoryOf(image)).toBe(repository);
  });

  it("are those with amd64 for a foreign image, and for clusters of older releases", () => {
    const amd64 = { nodeSelector: { [ARCH]: "amd64" } };

    expect(onlyWhereImageRuns({}, FOREIGN)).toEqual(amd64);
    expect(onlyWhereImageRuns({}, { ...OURS, recorded: undefined })).toEqual(amd64);
    expect(buildPodTemplate(sampleCluster({}), "node:1").spec).toMatchObject(amd64);
  });

  it("are those that the image was built for, in each alternative of the user's", () => {
    const pools = [{ key: "pool", operator: "Exists" }];
    const given = { nodeAffinity: required({ matchExpressions: pools }, { matchFields: [] }) };

    expect(onlyWhereImageRuns({}, OURS)).toEqual({
      affinity: { nodeAffinity: required({ matchExpressions: [isOne] }) },
    });
    expect(onlyWhereImageRuns({ affinity: given }, OURS)).toEqual({
      affinity: {
        nodeAffinity: required(
          { matchExpressions: [...pools, isOne] },
          { matchFields: [], matchExpressions: [isOne] },
        ),
      },
    });
    expect(
      onlyWhereImageRuns({}, { ...OURS, recorded: { ...RECORDED, architectures: ["arm64"] } }),
    ).toEqual({ nodeSelector: { [ARCH]: "arm64" } });
  });

  it("are also those of the pods that save and restore backups", () => {
    const cluster = { ...sampleCluster(), status: { nodeImages: RECORDED } };
    const program = { image: OURS.image, args: [], mounts: [], volumes: [] };

    expect(buildDestinationPod({}, cluster, program)["affinity"]).toEqual({
      nodeAffinity: required({ matchExpressions: [isOne] }),
    });
  });

  it("are the user's where the user names an architecture", () => {
    const selected = { nodeSelector: { [ARCH]: "s390x" } };
    const preferred = { affinity: { nodeAffinity: required({ matchExpressions: [isOne] }) } };

    expect(onlyWhereImageRuns(selected, FOREIGN)).toEqual(selected);
    expect(onlyWhereImageRuns(preferred, FOREIGN)).toEqual(preferred);
  });
});
