import { expect, it } from "vitest";
import { warningsOf } from "../../../src/cli/raftctl/mirror/promotion-texts.ts";
import type { MirrorNote } from "../../../src/mirror/plans.ts";
import type { FoundMirror } from "../../../src/mirror/requests.ts";
import { stricterSettings } from "../../../src/mirror/stricter-target.ts";

const SECURED = { authMode: "Require", clientTls: "Require", clientCertificates: "Require" };
const OPEN = { authMode: "Off", clientTls: "Off", clientCertificates: "None" };
const ALL = ["spec.auth.mode", "spec.tls.client.mode", "spec.tls.client.certificates"];

function found(target: object, note: Partial<MirrorNote>): FoundMirror {
  const progress = { note: JSON.stringify({ kind: "note", ...note }) };
  const gate = { state: "target", plan: "" };
  return { facts: { space: "", gate, progress, ...target } } as FoundMirror;
}

it.each([
  ["a secured target of an open source", SECURED, { sourceAccess: OPEN }, ALL],
  ["equal settings", SECURED, { sourceAccess: SECURED }, []],
  ["a tenant", { ...SECURED, space: "tenants/t/" }, { sourceAccess: OPEN }, []],
  ["optional TLS", { ...OPEN, clientTls: "Allow" }, { sourceAccess: OPEN }, []],
  ["optional logins", { ...OPEN, authMode: "Allow" }, { sourceAccess: OPEN }, [ALL[0]]],
  ["a note of 0.7.0 about a secured source", SECURED, { requiresLogin: true }, []],
  ["a note of 0.7.0 about an open source", SECURED, { requiresLogin: false }, [ALL[0]]],
])("finds the stricter settings for %s", (_what, target, note, fields) => {
  const settings = stricterSettings(found(target, note), { isFinal: true });
  expect(settings.map(({ field }) => field)).toEqual(fields);
});

it("warns if the target requires TLS, and the source's setting is unknown", () => {
  expect(warningsOf(found(SECURED, {}))).toEqual([expect.stringContaining("requires TLS")]);
  expect(warningsOf(found(SECURED, { sourceAccess: SECURED }))).toEqual([]);
});
