import { expect, it } from "vitest";
import { podsToRemount } from "../../../../src/operator/kubernetes-host/claim-size.ts";
import type { VolumeObservation } from "../../../../src/operator/facts/host.ts";
import { LABELS, startWorld } from "./kubernetes-world.ts";

const MINUTE_MS = 60_000;
const AT = Date.parse("2026-01-01T00:00:00Z");

function object(name: string, fields: object): Parameters<typeof podsToRemount>[1]["pods"][number] {
  const creationTimestamp = new Date(AT - MINUTE_MS).toISOString();
  const metadata = { name, uid: name, resourceVersion: "1", creationTimestamp };
  return { apiVersion: "v1", kind: "Any", metadata, ...fields };
}

const waiting = object("data-demo-1", {
  status: {
    conditions: [
      {
        type: "FileSystemResizePending",
        status: "True",
        lastTransitionTime: new Date(AT).toISOString(),
      },
    ],
  },
});
const claims = [object("data-demo-0", {}), waiting];
const pods = [object("demo-0", {}), object("demo-1", {})];

it("restarts a pod whose volume does not grow in use, once", () => {
  const after = (minutes: number, present = pods): readonly string[] => [
    ...podsToRemount("demo", { pods: present, claims, nowMs: AT + minutes * MINUTE_MS }),
  ];

  expect(after(1)).toEqual([]);
  expect(after(6)).toEqual(["demo-1"]);
  const fresh = object("demo-1", {});
  const creationTimestamp = new Date(AT + MINUTE_MS).toISOString();
  expect(after(6, [{ ...fresh, metadata: { ...fresh.metadata, creationTimestamp } }])).toEqual([]);
});

interface Growth {
  readonly requested?: string;
  readonly conditions?: Readonly<Record<string, string>>;
  readonly state?: string;
  readonly events?: readonly (readonly [reason: string, note: string])[];
}

async function observeGrowth({
  requested = "2Gi",
  conditions = {},
  state,
  events = [],
}: Growth): Promise<VolumeObservation | undefined> {
  await using world = await startWorld();
  const { metadata } = world.server.create("persistentvolumeclaims", {
    metadata: { name: "data-demo-0", labels: LABELS },
    spec: { resources: { requests: { storage: requested } } },
    status: {
      phase: "Bound",
      capacity: { storage: "1Gi" },
      conditions: Object.entries(conditions).map(([type, message]) => ({
        type,
        status: "True",
        message,
      })),
      ...(state === undefined ? {} : { allocatedResourceStatuses: { storage: state } }),
    },
  });
  for (const [second, [reason, note]] of events.entries()) {
    world.server.create("events", {
      metadata: { name: `event-${second}` },
      regarding: { uid: metadata.uid },
      reason,
      note,
      deprecatedLastTimestamp: new Date(AT + second * 1000).toISOString(),
    });
  }
  return (await world.observe()).volumes[0];
}

it.each<[string, Growth, VolumeObservation["growthProblem"]]>([
  ["nothing while it grows", {}, null],
  [
    "the driver's refusal to grow a volume in use",
    { conditions: { ControllerResizeError: "code = FailedPrecondition desc = must be detached" } },
    { message: "code = FailedPrecondition desc = must be detached", needsPerson: true },
  ],
  [
    "an error that a retry may end",
    { conditions: { Resizing: "", ControllerResizeError: "too many requests" } },
    { message: "too many requests", needsPerson: false },
  ],
  [
    "a size that the driver can never give",
    {
      conditions: { ControllerResizeError: "at most 1Gi" },
      state: "ControllerResizeInfeasible",
    },
    { message: "at most 1Gi", needsPerson: true },
  ],
  [
    "an event, where claims have no such condition",
    { events: [["VolumeResizeFailed", "only supports offline expansion"]] },
    { message: "only supports offline expansion", needsPerson: true },
  ],
  [
    "no failure of an earlier growth",
    {
      events: [
        ["VolumeResizeFailed", "too many requests"],
        ["VolumeResizeSuccessful", "done"],
        ["Resizing", "again"],
      ],
    },
    null,
  ],
  [
    "no error of the driver once only the file system has to grow",
    { conditions: { ControllerResizeError: "must be detached", FileSystemResizePending: "" } },
    null,
  ],
  [
    "why the file system does not grow",
    { conditions: { NodeResizeError: "resize2fs failed", FileSystemResizePending: "" } },
    { message: "resize2fs failed", needsPerson: false },
  ],
  [
    "nothing of a volume that has its size",
    { requested: "1Gi", conditions: { ControllerResizeError: "must be detached" } },
    null,
  ],
])("reports %s", async (_what, growth, problem) => {
  expect((await observeGrowth(growth))?.growthProblem).toEqual(problem);
});
