import { spawn } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { toError } from "../../../utils/thrown.ts";

/**
 * Returns the program that opens a web page in the user's browser, or null if there is no graphical
 * display.
 */
export function openerOf(
  platform: NodeJS.Platform,
  environment: Readonly<Record<string, string | undefined>>,
): string | null {
  if (platform === "darwin") {
    return "open";
  }
  const hasScreen = ["DISPLAY", "WAYLAND_DISPLAY"].some((name) => (environment[name] ?? "") !== "");
  return hasScreen ? "xdg-open" : null;
}

/**
 * Opens the dashboard in a browser without waiting for it. The address contains the token, and
 * every account of the machine can read a process's arguments. So the opener gets a private file
 * below `parent` that redirects to the address. Returns a function that deletes the file.
 *
 * `failed` is called if the file cannot be written or the opener cannot be started.
 */
export async function openBrowser(
  address: string,
  {
    opener,
    parent,
    failed,
  }: { readonly opener: string; readonly parent: string; readonly failed: (error: Error) => void },
): Promise<() => Promise<void>> {
  let folder: string | null = null;
  try {
    // The path is absolute, so that the opener cannot take it for an option.
    folder = await mkdtemp(resolve(parent, "raftctl-ui-"));
    const file = join(folder, "dashboard.html");
    await writeFile(file, redirectTo(address), { mode: 0o600 });
    spawn(opener, [file], { detached: true, stdio: "ignore" }).on("error", failed).unref();
  } catch (error) {
    failed(toError(error));
  }
  return async () => {
    if (folder !== null) {
      await rm(folder, { recursive: true, force: true });
    }
  };
}

/** The dashboard's address has no character that HTML would need escaped. */
function redirectTo(address: string): string {
  return `<!doctype html>
<meta charset="utf-8">
<meta http-equiv="refresh" content="0; url=${address}">
<title>raftctl ui</title>
<a href="${address}">Open the dashboard</a>
`;
}
