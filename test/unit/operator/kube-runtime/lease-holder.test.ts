import { expect, it } from "vitest";
import { isLeaseHeld } from "../../../../src/operator/kube-runtime/lease-holder.ts";
import { startApi } from "./api-harness.ts";

const RENEWED = "2026-01-01T00:00:00.000000Z";
const RENEWED_MS = Date.parse(RENEWED);

it("tells whether an operator in another namespace still runs", async () => {
  await using api = await startApi();
  const isHeld = (afterMs: number): Promise<boolean> =>
    isLeaseHeld(
      api.client,
      { path: "other/raft-operator", nowMs: RENEWED_MS + afterMs },
      new AbortController().signal,
    );
  expect(await isHeld(0)).toBe(false);

  api.server.create("leases", {
    metadata: { name: "raft-operator", namespace: "other" },
    spec: { holderIdentity: "pod", leaseDurationSeconds: 15, renewTime: RENEWED },
  });
  expect(await isHeld(74_000)).toBe(true);
  expect(await isHeld(75_000)).toBe(false);

  api.server.fail(() => true, { kind: "status", status: 403 });
  expect(await isHeld(75_000)).toBe(true);
  api.server.heal();

  // As its holder leaves it when it ends in order.
  api.server.create("leases", {
    metadata: { name: "released", namespace: "other" },
    spec: { holderIdentity: "", leaseDurationSeconds: 1, renewTime: RENEWED },
  });
  const released = { path: "other/released", nowMs: RENEWED_MS };
  expect(await isLeaseHeld(api.client, released, new AbortController().signal)).toBe(false);
});
