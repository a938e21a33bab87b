import { spawn } from "node:child_process";

/**
 * Returns the program that opens a URL in the user's browser, or null if there is no graphical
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
 * Opens the URL in a browser without waiting. A failure is ignored, because the URL is also printed
 * for the user.
 */
export function openBrowser(opener: string, address: string): void {
  const child = spawn(opener, [address], { detached: true, stdio: "ignore" });
  child.on("error", () => undefined);
  child.unref();
}
