import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { SERVICES } from "../../../../src/api/services/services.ts";

const FOLDER = new URL("../../../../src/api/services/", import.meta.url);

it("lists the registration of every *-service.ts file exactly once", async () => {
  const files = readdirSync(FOLDER).filter((file) => file.endsWith("-service.ts"));
  const listed = Object.values(SERVICES);
  for (const file of files) {
    const module: { readonly registration?: unknown } = await import(new URL(file, FOLDER).href);
    expect(listed, `${file} is missing from services.ts`).toContain(module.registration);
  }
  expect(listed).toHaveLength(files.length);
});
