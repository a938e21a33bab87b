import { readdir, readFile, stat, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { expect, it, vi } from "vitest";
import { openBrowser, openerOf } from "../../../../../src/cli/raftctl/live/open-browser.ts";
import { eventually } from "../../../../support/eventually.ts";
import { createTestFolder } from "../../../../support/test-folder.ts";

const TOKEN = "the-token";
const ADDRESS = `http://127.0.0.1:1/${TOKEN}/`;

it("opens a browser only where there is a screen", () => {
  expect(openerOf("darwin", {})).toBe("open");
  expect(openerOf("linux", { DISPLAY: ":0" })).toBe("xdg-open");
  expect(openerOf("linux", { DISPLAY: "" })).toBeNull();
});

it("gives the opener a private file instead of the token, and deletes it at the end", async () => {
  const [bin, parent] = [await createTestFolder("opener-"), await createTestFolder("redirect-")];
  const opener = join(bin, "open");
  await writeFile(opener, '#!/bin/sh\nprintf %s "$*" >"$0.new" && mv "$0.new" "$0.arguments"\n', {
    mode: 0o755,
  });
  const failed = vi.fn<(error: Error) => void>();

  const deleteRedirect = await openBrowser(ADDRESS, { opener, parent, failed });
  await eventually(async () => expect(await readdir(bin)).toContain("open.arguments"));
  const file = await readFile(`${opener}.arguments`, "utf8");

  expect(file).not.toContain(TOKEN);
  expect(await readFile(file, "utf8")).toContain(`"refresh" content="0; url=${ADDRESS}"`);
  expect((await stat(file)).mode & 0o777).toBe(0o600);
  expect((await stat(dirname(file))).mode & 0o777).toBe(0o700);
  await deleteRedirect();
  expect(await readdir(parent)).toEqual([]);
  expect(failed).not.toHaveBeenCalled();
});

it.each([
  ["the opener", ".", "spawn"],
  ["the temporary folder", "missing", "mkdtemp"],
])("reports that %s is missing, and leaves nothing behind", async (_what, below, call) => {
  const folder = await createTestFolder("redirect-");
  const failed = vi.fn<(error: Error) => void>();

  const deleteRedirect = await openBrowser(ADDRESS, {
    opener: join(folder, "open"),
    parent: join(folder, below),
    failed,
  });
  await eventually(() => expect(failed).toHaveBeenCalledOnce());
  await deleteRedirect();

  expect(failed.mock.calls[0]?.[0].message).toContain(call);
  expect(await readdir(folder)).toEqual([]);
});
