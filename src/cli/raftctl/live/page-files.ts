import { join } from "node:path";
import { errorCode } from "../../../utils/thrown.ts";
import { EXIT_CODE } from "../../exit-codes.ts";
import { PAGE_FOLDER, readPageFile } from "../../page-folder.ts";
import { CliError } from "../shell/cli-error.ts";

export interface PageFile {
  readonly contentType: string;
  readonly body: Uint8Array;
}

/** The files of the `raftctl ui` web page by URL path. The empty path is the HTML document. */
const FILES = {
  "": { name: "index.html", contentType: "text/html; charset=utf-8" },
  "page.js": { name: "page.js", contentType: "text/javascript; charset=utf-8" },
  "page.css": { name: "page.css", contentType: "text/css; charset=utf-8" },
  "icon.svg": { name: "icon.svg", contentType: "image/svg+xml" },
} as const;

/** @throws CliError if the web page of `raftctl ui` was not built. */
export async function readPageFiles(): Promise<ReadonlyMap<string, PageFile>> {
  const entries = Object.entries(FILES).map(async ([path, { name, contentType }]) => {
    try {
      return [path, { contentType, body: await readPageFile(name) }] as const;
    } catch (error) {
      throw errorCode(error) === "ENOENT"
        ? new CliError(
            `there is no ${join(PAGE_FOLDER, name)}: build the page with npm run build, and run dist/`,
            EXIT_CODE.configuration,
            { cause: error },
          )
        : error;
    }
  });
  return new Map(await Promise.all(entries));
}
