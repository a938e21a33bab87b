import { expect, it } from "vitest";
import {
  fitOf,
  type SavedKeyspace,
  type TargetKeyspace,
} from "../../../src/snapshot-files/file-fit.ts";

const BLUE: TargetKeyspace = { kind: "tenant", names: ["tenants/a/blue/"] };

it.each<[SavedKeyspace, TargetKeyspace, string]>([
  [{ tenant: "a/blue" }, { kind: "cluster", hasTenants: true }, "outsideTenant"],
  [{ tenant: "a/blue" }, { kind: "cluster", hasTenants: false }, "fits"],
  [{ tenant: "a/blue" }, BLUE, "fits"],
  [{ tenant: "tenants/a/blue/" }, BLUE, "fits"],
  [{ tenant: "a/green" }, BLUE, "otherTenant"],
  [{ hasTenants: true }, BLUE, "manyTenants"],
  [{ hasTenants: false }, BLUE, "fits"],
  [{ hasTenants: true }, { kind: "cluster", hasTenants: true }, "fits"],
])("judges the file %j for the target %j as %s", (file, target, kind) => {
  expect(fitOf(file, target).kind).toBe(kind);
});
