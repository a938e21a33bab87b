import type { FakeApiServer, FakeObject } from "./fake-api-server.ts";

/** Creates a resource again as a restore of its namespace does: with a new uid, and no status. */
export function createCopy(
  server: FakeApiServer,
  { plural, name }: { readonly plural: string; readonly name: string },
  changes: object = {},
): FakeObject {
  const original = server.get(plural, name);
  const { labels = {}, annotations = {} } = original?.metadata ?? {};
  server.change(plural, name, { metadata: { finalizers: [] } });
  server.remove(plural, name);
  const metadata = { name, labels, annotations, ...changes };
  return server.create(plural, { metadata, spec: original?.["spec"] });
}
