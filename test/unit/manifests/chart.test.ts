import { spawnSync, type SpawnSyncReturns } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { repositoryPath } from "./repository.ts";
import { findTool } from "../../../scripts/tools.mjs";
import { isRecord, type JsonRecord } from "../../../src/utils/json.ts";
import { sized } from "../../support/test-size.ts";

type Texts = Readonly<Record<string, string>>;

interface Rendered {
  readonly kind: string;
  readonly metadata: {
    readonly name: string;
    readonly namespace?: string;
    readonly labels?: Texts;
  };
  readonly rules?: unknown;
  readonly subjects?: readonly unknown[];
  readonly spec?: {
    readonly ingress?: readonly {
      readonly ports: readonly unknown[];
      readonly from?: readonly unknown[];
    }[];
    readonly podSelector?: { readonly matchLabels: Texts };
    readonly selector?: Texts & { readonly matchLabels?: Texts };
    readonly template?: {
      readonly metadata: { readonly labels: Texts };
      readonly spec: {
        readonly nodeSelector?: Texts;
        readonly securityContext: Readonly<Record<string, unknown>>;
        readonly containers: readonly {
          readonly image: string;
          readonly args: readonly string[];
          readonly securityContext: unknown;
        }[];
      };
    };
  };
}

const HELM: string | null = findTool("helm");
const CHART = repositoryPath("charts/raft-operator");
const POLICY_KINDS = ["ValidatingAdmissionPolicy", "ValidatingAdmissionPolicyBinding"];
const DIGEST = `sha256:${"0a".repeat(32)}`;
const LABEL_VALUE = /^([A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?)?$/;
const SERVICE_NAME = /^[a-z]([-a-z0-9]{0,61}[a-z0-9])?$/;
const SUBDOMAIN = /^[a-z0-9]+([-.][a-z0-9]+|-)*$/;

const folder = mkdtempSync(join(tmpdir(), "raft-chart-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** A copy of the chart as `helm package --version VERSION --app-version VERSION` would make it. */
function chartOfVersion(version: string): string {
  const copy = join(folder, "versioned");
  cpSync(CHART, copy, { recursive: true });
  const about = join(copy, "Chart.yaml");
  const text = readFileSync(about, "utf8");
  writeFileSync(about, text.replaceAll(/^(version|appVersion): .*$/gm, `$1: ${version}`));
  return copy;
}

/** A chart that has this one as a dependency, which it can switch off. */
function parentChart(): string {
  const parent = join(folder, "parent");
  mkdirSync(join(parent, "charts"), { recursive: true });
  cpSync(CHART, join(parent, "charts/raft-operator"), { recursive: true });
  writeFileSync(
    join(parent, "Chart.yaml"),
    [
      "apiVersion: v2",
      "name: shop",
      "version: 1.0.0",
      "dependencies:",
      "  - name: raft-operator",
      '    version: "*"',
      "    condition: raft-operator.enabled",
    ].join("\n"),
  );
  return parent;
}

function runHelm(
  values: unknown = {},
  { chart = CHART, release = "demo", namespace = "raft-system", kubernetes = "1.34.0" } = {},
): SpawnSyncReturns<string> {
  return spawnSync(
    HELM ?? "helm",
    [
      "template",
      release,
      chart,
      `--namespace=${namespace}`,
      `--kube-version=${kubernetes}`,
      "--values=-",
    ],
    { encoding: "utf8", input: JSON.stringify(values), maxBuffer: 64 * 1024 * 1024 },
  );
}

/** What Helm renders, read as the API server reads it. */
function render(...given: Parameters<typeof runHelm>): readonly Rendered[] {
  const { status, stdout, stderr } = runHelm(...given);
  expect({ status, stderr }).toEqual({ status: 0, stderr: "" });
  return parseAllDocuments(stdout, { version: "1.1" }).flatMap((document) => {
    expect(document.errors).toEqual([]);
    const object: Rendered | null = document.toJS();
    return object === null ? [] : [object];
  });
}

function only(objects: readonly Rendered[], kind: string): Rendered {
  const found = objects.filter((object) => object.kind === kind);
  expect(found).toHaveLength(1);
  return found[0]!;
}

function podTemplate(
  objects: readonly Rendered[],
): NonNullable<NonNullable<Rendered["spec"]>["template"]> {
  return only(objects, "Deployment").spec!.template!;
}

/** What the API server would refuse, and selectors that miss the operator's pods. */
function expectInstallable(objects: readonly Rendered[]): void {
  const pods = podTemplate(objects).metadata.labels;
  for (const { kind, metadata } of objects) {
    expect(metadata.name, kind).toMatch(kind === "Service" ? SERVICE_NAME : SUBDOMAIN);
    expect(typeof (metadata.namespace ?? ""), kind).toBe("string");
    for (const value of Object.values(metadata.labels ?? {})) {
      expect(value, kind).toMatch(LABEL_VALUE);
    }
  }
  for (const value of Object.values(pods)) {
    expect(value).toMatch(LABEL_VALUE);
  }
  expect(pods).toMatchObject(only(objects, "Deployment").spec!.selector!.matchLabels!);
  expect(pods).toMatchObject(only(objects, "Service").spec!.selector!);
}

describe.skipIf(HELM === null)("the chart (needs helm)", () => {
  it("has a Role for every watched namespace where no cluster can be asked", () => {
    const roles = render({ watchNamespaces: ["a", "b"] }).filter(({ kind }) => kind === "Role");

    expect(roles.map(({ metadata }) => metadata.namespace)).toEqual(["a", "b", "raft-system"]);
  });

  it("installs as another chart's dependency, which can switch it off", () => {
    const chart = parentChart();

    expectInstallable(render({}, { chart }));
    expectInstallable(render({ "raft-operator": { enabled: true, workers: 2 } }, { chart }));
    expect(render({ "raft-operator": { enabled: false } }, { chart })).toEqual([]);
  });

  it.each([
    ["1.30.0-gke.1", {}, true],
    ["1.34.0", {}, true],
    ["1.34.0", { crds: { install: false } }, false],
  ])("on Kubernetes %s with %j, has policies: %s", (kubernetes, values, has) => {
    const kinds = render(values, { kubernetes }).map(({ kind }) => kind);

    expect(kinds.filter((kind) => kind.startsWith("Validating")).toSorted()).toEqual(
      has ? POLICY_KINDS.flatMap((kind) => [kind, kind, kind, kind]) : [],
    );
  });

  it("refuses Kubernetes 1.29, which cannot store the CRDs", () => {
    const args = ["template", CHART, "--kube-version=1.29.15"];

    expect(spawnSync(HELM ?? "helm", args, { encoding: "utf8" }).stderr).toContain(
      "requires kubeVersion: >=1.30",
    );
  });

  it("warns whoever deletes the operator, and refuses nothing", () => {
    const objects = render({}, { release: "prod", namespace: "raft" });
    const [policy, binding] = POLICY_KINDS.map((kind) =>
      objects.find((one) => one.kind === kind && one.metadata.name.endsWith("-removal")),
    );
    const { metadata } = only(objects, "Deployment");

    expect(policy?.spec).toMatchObject({
      matchConstraints: {
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": "raft" } },
        resourceRules: [{ resourceNames: [metadata.name], operations: ["DELETE"] }],
      },
    });
    expect(binding?.spec).toEqual({
      policyName: policy?.metadata.name,
      validationActions: ["Warn"],
    });
    // Those of the definition stay with it, this one goes with the operator.
    expect(policy?.metadata).not.toHaveProperty("annotations");
  });

  it.each([
    ["0.3.0", "registry/raft:0.3.0"],
    [DIGEST, `registry/raft@${DIGEST}`],
    [`0.3.0@${DIGEST}`, `registry/raft:0.3.0@${DIGEST}`],
  ])("takes the image's tag or digest %s", (tag, image) => {
    const { spec } = podTemplate(render({ image: { repository: "registry/raft", tag } }));

    expect(spec.containers[0]!.image).toBe(image);
    expect(spec.containers[0]!.args).toContain(`--default-node-image=${image}`);
  });

  it.each(["0.3.0+build.7", `0.3.0-${"a".repeat(42)}.b+build`])(
    "installs with the version %s",
    (version) => {
      const objects = render({}, { chart: chartOfVersion(version) });

      expectInstallable(objects);
      expect(podTemplate(objects).spec.containers[0]!.image).toBe(
        `raftcluster:${version.replace("+", "_")}`,
      );
    },
  );

  it("prefers the machines that most images are for, unless some are named", () => {
    const scheduling = (values: unknown): unknown => podTemplate(render(values)).spec;
    const preferred = (key: string, value: string): object => ({
      preferredDuringSchedulingIgnoredDuringExecution: [
        {
          weight: 100,
          preference: { matchExpressions: [{ key, operator: "In", values: [value] }] },
        },
      ],
    });
    const arch = "kubernetes.io/arch";
    const usual = preferred(arch, "amd64");
    const pool = preferred("pool", "databases");
    const arm = preferred(arch, "arm64");

    expect(scheduling({})).toMatchObject({
      affinity: {
        nodeAffinity: usual,
        podAffinity: {
          requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: arch }],
        },
      },
    });
    expect(scheduling({ nodeSelector: { a: "b" } })).toMatchObject({
      nodeSelector: { a: "b" },
      affinity: { nodeAffinity: usual, podAntiAffinity: {} },
    });
    const named = scheduling({ nodeSelector: { [arch]: "arm64" } });
    expect(named).not.toHaveProperty("affinity.nodeAffinity");
    // Otherwise an upgrade from one architecture to another would find no machine.
    expect(named).not.toHaveProperty("affinity.podAffinity");
    expect(scheduling({ affinity: { nodeAffinity: arm } })).toHaveProperty("affinity", {
      nodeAffinity: arm,
    });
    expect(scheduling({ affinity: { nodeAffinity: pool } })).toHaveProperty("affinity", {
      nodeAffinity: {
        preferredDuringSchedulingIgnoredDuringExecution: [
          ...Object.values(pool).flat(),
          ...Object.values(usual).flat(),
        ],
      },
    });
  });

  it("takes a foreign default image for one that runs only on amd64", () => {
    const environment = (values: unknown): unknown => podTemplate(render(values)).spec.containers;
    const variable = expect.objectContaining({
      env: expect.arrayContaining([
        { name: "RAFT_DEFAULT_NODE_ARCHITECTURES", value: "amd64" },
      ]) as unknown,
    }) as unknown;

    expect(environment({ defaultNodeImage: "example.com/node:1" })).toContainEqual(variable);
    expect(environment({ defaultNodeImage: "raftcluster-fork:1" })).toContainEqual(variable);
    expect(environment({ defaultNodeImage: "raftcluster:1" })).not.toContainEqual(variable);
    expect(environment({})).not.toContainEqual(variable);
  });

  it("tells the operator its own image if new clusters get another", () => {
    const values = { defaultNodeImage: "node:1", image: { repository: "own", tag: "2" } };

    expect(JSON.stringify(podTemplate(render(values)).spec.containers)).toContain(
      JSON.stringify({ name: "RAFT_OWN_IMAGE", value: "own:2" }),
    );
  });

  it("gives the pods further labels, and keeps those that select them", () => {
    const podLabels = {
      component: "storage",
      "app.kubernetes.io/component": "storage",
      "app.kubernetes.io/version": "ours",
      "app.kubernetes.io/part-of": "shop",
    };

    const objects = render({ podLabels });

    expectInstallable(objects);
    expect(podTemplate(objects).metadata.labels).toMatchObject({
      ...podLabels,
      "app.kubernetes.io/component": "operator",
    });
  });

  it.each(["1team", "123", "1e3", "my.app", `${"a".repeat(49)}.b`])(
    "installs as the release %s, in a namespace whose name is a number",
    (release) => {
      expectInstallable(render({}, { release, namespace: "2024" }));
      expectInstallable(render({ watchNamespaces: ["2025"] }, { release, namespace: "2024" }));
    },
  );

  it("accepts connections only to the port of the metrics, from whom it is told", () => {
    const metricsFrom = [{ namespaceSelector: { matchLabels: { team: "a" } } }];
    const specOf = (objects: readonly Rendered[]): Rendered["spec"] =>
      only(objects, "NetworkPolicy").spec;
    const ports = [{ port: 8080, protocol: "TCP" }];

    const open = render({ networkPolicy: { enabled: true } });
    const limited = render({ networkPolicy: { enabled: true, metricsFrom } });

    expect(podTemplate(open).metadata.labels).toMatchObject(specOf(open)!.podSelector!.matchLabels);
    expect(specOf(open)?.ingress).toEqual([{ ports }]);
    const matchLabels = {
      "app.kubernetes.io/instance": "demo",
      "app.kubernetes.io/component": "test",
    };
    expect(specOf(limited)?.ingress).toEqual([
      { ports, from: [...metricsFrom, { podSelector: { matchLabels } }] },
    ]);
    expect(only(limited, "Pod").metadata.labels).toMatchObject(matchLabels);
  });

  it("authenticates readers of its metrics by default, and has the rights only if it does", () => {
    const values = { watchNamespaces: ["a"], rbac: { aggregateToDefaultRoles: false } };
    const rightsOf = (objects: readonly Rendered[]): unknown =>
      objects.flatMap(({ kind, metadata, rules }) =>
        kind === "ClusterRole" ? [[metadata.name, rules]] : [],
      );
    const option = "--metrics-authentication=true";

    const without = render({ ...values, metrics: { authentication: false } });
    const authenticating = render(values);

    expect(rightsOf(without)).toEqual([]);
    expect(podTemplate(without).spec.containers[0]!.args).not.toContain(option);
    expect(podTemplate(authenticating).spec.containers[0]!.args).toContain(option);
    const review = (apiGroup: string, resource: string): unknown => ({
      apiGroups: [apiGroup],
      resources: [resource],
      verbs: ["create"],
    });
    expect(rightsOf(authenticating)).toEqual([
      [
        "demo-raft-operator-metrics-authentication",
        [
          review("authentication.k8s.io", "tokenreviews"),
          review("authorization.k8s.io", "subjectaccessreviews"),
        ],
      ],
      ["demo-raft-operator-metrics-reader", [{ nonResourceURLs: ["/metrics"], verbs: ["get"] }]],
    ]);
    expect(only(authenticating, "ClusterRoleBinding").subjects).toEqual([
      { kind: "ServiceAccount", name: "demo-raft-operator", namespace: "raft-system" },
    ]);
  });

  it("gives its objects to Prometheus and Grafana only if it is told to", () => {
    const kinds = ["PodMonitor", "ServiceMonitor", "PrometheusRule", "ConfigMap"];
    const monitoring = {
      podMonitor: true,
      serviceMonitor: true,
      prometheusRule: true,
      dashboard: true,
      labels: { release: "stack" },
      dashboardLabels: { dashboards: "raft" },
      manualURL: "https://git.example.com/raft/",
    };
    const none = render().map(({ kind }) => kind);
    const all = render({ watchNamespaces: ["a"], monitoring });

    expect(none).not.toEqual(expect.arrayContaining([expect.stringMatching(kinds.join("|"))]));
    for (const kind of kinds.slice(1, 3)) {
      expect(only(all, kind).metadata.labels).toMatchObject({ release: "stack" });
    }
    expect(only(all, "ConfigMap").metadata.labels).toMatchObject({ dashboards: "raft" });
    // One for members, and one for archives.
    const monitor = {
      metadata: { labels: { release: "stack" } },
      spec: { namespaceSelector: { matchNames: ["a"] } },
    };
    expect(all.filter(({ kind }) => kind === "PodMonitor")).toMatchObject([
      monitor,
      monitor,
      monitor,
    ]);
    expect(JSON.stringify(only(all, "PrometheusRule").spec)).toContain(
      '"runbook_url":"https://git.example.com/raft/docs/reference/alerts.md#',
    );
  });

  it("has its operator scraped and watched, whatever Argo CD labels and others run", () => {
    const monitoring = { serviceMonitor: true, prometheusRule: true };
    const objects = render({ monitoring }, { release: "own" });
    const selected = only(objects, "ServiceMonitor").spec!.selector!.matchLabels!;

    expect(only(objects, "Service").metadata.labels).toMatchObject(selected);
    expect(Object.keys(selected)).not.toContain("app.kubernetes.io/instance");
    const other = render({ monitoring }, { release: "other" });
    expect(only(other, "Service").metadata.labels).not.toMatchObject(selected);
    const rules = JSON.stringify(only(objects, "PrometheusRule").spec);
    const series = rules.match(/leader_election_master_status\{[^}]*\}/g) ?? [];
    expect([...new Set(series)].map((one) => one.replaceAll("\\", ""))).toEqual([
      'leader_election_master_status{job="raft-operator", namespace="raft-system", name="own-raft-operator"}',
    ]);
  });

  it("gives the ServiceMonitor a token that may read the metrics and nothing else", () => {
    const values = { monitoring: { serviceMonitor: true } };
    const objects = render(values);
    const name = "demo-raft-operator-metrics-reader";
    const named = objects.filter(({ metadata }) => metadata.name === name);

    expect(only(objects, "ServiceMonitor").spec).toMatchObject({
      endpoints: [{ authorization: { credentials: { name, key: "token" } } }],
    });
    expect(JSON.stringify(objects)).not.toContain("bearerTokenFile");
    expect(only(named, "Secret")).toMatchObject({
      type: "kubernetes.io/service-account-token",
      metadata: { annotations: { "kubernetes.io/service-account.name": name } },
    });
    expect(only(named, "ClusterRoleBinding")).toMatchObject({
      roleRef: { name },
      subjects: [{ kind: "ServiceAccount", name, namespace: "raft-system" }],
    });
    expect(only(named, "ServiceAccount").metadata.namespace).toBe("raft-system");

    // Those who bind their own roles have bound one to Prometheus.
    const without = render({ ...values, rbac: { create: false } });
    expect(only(without, "ServiceMonitor").spec).toMatchObject({
      endpoints: [{ bearerTokenFile: expect.any(String) as string }],
    });
  });

  it("leaves the user to the cluster where the values do", () => {
    const { spec } = podTemplate(
      render({ podSecurityContext: { runAsUser: null, runAsGroup: null } }),
    );

    expect(spec.securityContext).toEqual({
      runAsNonRoot: true,
      seccompProfile: { type: "RuntimeDefault" },
    });
  });

  it("is as safe with the values of a release that had none of the newer ones", () => {
    const reused = render({
      podSecurityContext: null,
      securityContext: null,
      networkPolicy: null,
      metrics: null,
      monitoring: null,
    });

    expect(reused).toEqual(render());
  });
});

/** Returns the paths of all keys in the values, such as `image` and `image.tag`. */
function keysOf(values: unknown): readonly string[] {
  return Object.entries(isRecord(values) ? values : {}).flatMap(([key, value]) => [
    key,
    ...keysOf(value).map((inner) => `${key}.${inner}`),
  ]);
}

function withEmptyKey(values: unknown, [key, ...inner]: readonly string[]): JsonRecord | null {
  const others = isRecord(values) ? values : {};
  return key === undefined ? null : { ...others, [key]: withEmptyKey(others[key], inner) };
}

describe.skipIf(HELM === null)("a key of the chart that is left empty (needs helm)", () => {
  /** For these keys, the manual describes `null` as the way to remove the default. */
  const REMOVABLE = /^resources\.|^podSecurityContext\.runAs(User|Group)$/;
  const defaults: unknown = parse(readFileSync(join(CHART, "values.yaml"), "utf8"));
  const all = keysOf(defaults).filter((key) => !REMOVABLE.test(key));
  /** The values of these parts have an effect only if the parts are turned on. */
  const everything = {
    networkPolicy: { enabled: true },
    monitoring: { podMonitor: true, serviceMonitor: true, prometheusRule: true, dashboard: true },
  };
  const outputs = new Map<unknown, string>();

  it.each(sized({ short: ["logLevel", "podLabels", "image.tag"], full: all }))(
    "gets its default, or an error that names it: %s",
    (key) => {
      const values = keysOf(everything).includes(key) ? defaults : everything;
      const usual = outputs.get(values) ?? runHelm(values).stdout;
      outputs.set(values, usual);

      const { status, stdout, stderr } = runHelm(withEmptyKey(values, key.split(".")));

      const missing = new RegExp(`missing property '${key.split(".").at(-1)}'`);
      expect(status === 0 ? stdout : stderr).toEqual(
        status === 0 ? usual : expect.stringMatching(missing),
      );
    },
  );
});
