import { expect, it } from "vitest";
import { StatusBoard, withoutTenantNames } from "../../../src/mirror/mirror-status.ts";

it.each([
  ["following the tenant old/one of etcd at a:1", "following the tenant TENANT of etcd at a:1"],
  ['there is no tenant "team/new"', 'there is no tenant "TENANT"'],
  ["run reopen --tenant team/vc1.", "run reopen --tenant TENANT."],
  ["tenants/other/app/ is closed", "TENANT is closed"],
  ["the tenant is at revision 7", "the tenant is at revision 7"],
])("names no tenant on the public page: %s", (message, shown) => {
  const status = { ...new StatusBoard().status(0), message };

  expect(withoutTenantNames(status, ["team/vc1", "team/new", ""]).message).toBe(shown);
});
