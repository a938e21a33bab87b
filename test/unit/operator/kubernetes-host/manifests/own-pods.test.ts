import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import type { RaftClusterSpec } from "../../../../../src/operator/crd/api-types.ts";
import {
  CLUSTER_LABEL,
  TEMPLATE_HASH_ANNOTATION,
  TEMPLATE_INPUT_HASH_ANNOTATION,
  UNCOUNTED_LABEL,
} from "../../../../../src/operator/crd/names.ts";
import { parseManifest } from "../../../../../src/operator/crd/spec.ts";
import {
  buildPodTemplate,
  type PodTemplate,
} from "../../../../../src/operator/kubernetes-host/manifests/pod-template.ts";
import { repositoryPath } from "../../../manifests/repository.ts";
import { FakeWorld, makeSpec } from "../../reconcile/fake-world.ts";

const SAMPLES = repositoryPath("manifests/samples");
const OWN = { matchLabels: { [CLUSTER_LABEL]: "demo" } };
const COUNTED = { matchExpressions: [{ key: UNCOUNTED_LABEL, operator: "DoesNotExist" }] };
const TERM = { topologyKey: "zone" };
const SPREAD = { ...TERM, maxSkew: 1, whenUnsatisfiable: "DoNotSchedule" } as const;

/** Builds the template for a cluster with the name "demo". */
function templateOf(spec: RaftClusterSpec): PodTemplate {
  return buildPodTemplate(new FakeWorld(spec).current(), "node:1");
}

function termsWith(selector: object) {
  const term = { ...TERM, ...selector };
  return {
    requiredDuringSchedulingIgnoredDuringExecution: [term],
    preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 5, podAffinityTerm: term }],
  };
}

function placedWith(selector: object): PodTemplate {
  const affinity = { podAntiAffinity: termsWith(selector), podAffinity: termsWith({}) };
  const topologySpreadConstraints = [{ ...SPREAD, ...selector }];
  return templateOf(makeSpec({ podTemplate: { spec: { affinity, topologySpreadConstraints } } }));
}

describe("a spread constraint or an anti-affinity term", () => {
  it.each([
    { what: "no selector", given: undefined, wanted: OWN },
    { what: "an empty selector", given: {}, wanted: {} },
    { what: "a selector", given: { matchLabels: { a: "b" } }, wanted: { matchLabels: { a: "b" } } },
  ])("with $what selects $wanted", ({ given, wanted }) => {
    const { spec } = placedWith(given === undefined ? {} : { labelSelector: given });

    expect(spec.topologySpreadConstraints).toEqual([
      { ...SPREAD, labelSelector: { ...wanted, ...COUNTED } },
    ]);
    expect(spec.affinity?.podAntiAffinity).toEqual(termsWith({ labelSelector: wanted }));
    expect(spec.affinity?.podAffinity).toEqual(termsWith({}));
  });

  it("restarts no pod when the user deletes a selector for the cluster's own pods", () => {
    expect(placedWith({}).metadata.annotations[TEMPLATE_HASH_ANNOTATION]).toBe(
      placedWith({ labelSelector: OWN }).metadata.annotations[TEMPLATE_HASH_ANNOTATION],
    );
  });

  it("without a selector counts as the same spec as in release 0.7.0, which restarts no pod", () => {
    expect(placedWith({}).metadata.annotations[TEMPLATE_INPUT_HASH_ANNOTATION]).toBe(
      "4d26cca5c3a0e1a2",
    );
  });

  it.each(readdirSync(SAMPLES).filter((file) => file !== "raftmirror.yaml"))(
    "of a renamed copy of %s selects the pods of that copy",
    (file) => {
      const [sample] = parseAllDocuments(readFileSync(`${SAMPLES}/${file}`, "utf8"));
      const result = parseManifest(sample?.toJS());
      const { spec } = result.kind === "manifest" ? result.manifest : expect.unreachable(file);

      const { affinity, topologySpreadConstraints } = templateOf(spec).spec;

      expect(topologySpreadConstraints).toMatchObject([{ labelSelector: OWN }]);
      expect(affinity?.podAntiAffinity).toMatchObject({
        preferredDuringSchedulingIgnoredDuringExecution: [
          { podAffinityTerm: { labelSelector: OWN } },
        ],
      });
    },
  );
});
