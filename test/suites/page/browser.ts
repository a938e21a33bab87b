import { delimiter, join } from "node:path";
import axe from "axe-core";
import {
  type Browser,
  type BrowserContext,
  chromium,
  type Locator,
  type Page,
} from "playwright-core";
import { isProgram } from "../../../scripts/release/programs.ts";
import { WAIT_MAX_MS } from "../../support/patience.ts";

const NAMES = ["chromium", "chromium-browser", "google-chrome", "google-chrome-stable"];
/** The tests talk to this machine only, so the browser must not either. */
const QUIET = [
  "--disable-background-networking",
  "--disable-component-update",
  "--disable-sync",
  "--no-first-run",
  "--disable-quic",
];

export const NO_CHROMIUM = "there is no Chromium on the PATH; Debian's package is chromium";

/** The browser on the PATH; null if there is none. */
export function findChromium(): string | null {
  const folders = (process.env["PATH"] ?? "").split(delimiter);
  const places = folders.flatMap((folder) => NAMES.map((name) => join(folder, name)));
  return places.find(isProgram) ?? null;
}

export async function startBrowser(executablePath: string): Promise<Browser> {
  // Chromium does not run as root with its sandbox.
  const sandbox = process.getuid?.() === 0 ? ["--no-sandbox"] : [];
  return await chromium.launch({ executablePath, args: [...QUIET, ...sandbox] });
}

export interface Watched {
  readonly page: Page;
  readonly context: BrowserContext;
  /** Errors, violations of the content security policy, dialogs, and requests to other places. */
  readonly faults: readonly string[];
}

/** Opens a page and records what must not happen on it. */
export async function openWatched(
  browser: Browser,
  address: string,
  look: { readonly width: number; readonly colorScheme: "light" | "dark" },
): Promise<Watched> {
  const { width, colorScheme } = look;
  const context = await browser.newContext({ viewport: { width, height: 900 }, colorScheme });
  context.setDefaultTimeout(WAIT_MAX_MS);
  const page = await context.newPage();
  const faults: string[] = [];
  page.on("console", (message) => {
    if (message.type() === "error" || message.type() === "warning") {
      faults.push(message.text());
    }
  });
  page.on("pageerror", (error) => faults.push(error.message));
  page.on("dialog", (dialog) => {
    faults.push(`a dialog: ${dialog.message()}`);
    dialog.dismiss().catch(() => undefined);
  });
  page.on("request", (request) => {
    if (new URL(request.url()).origin !== new URL(address).origin) {
      faults.push(`a request to ${request.url()}`);
    }
  });
  await page.goto(address);
  return { page, context, faults };
}

export async function chooseKey(page: Page, name: string): Promise<void> {
  await page.getByRole("button", { name, exact: true }).click();
  await page.getByRole("heading", { name, exact: true }).waitFor();
}

export async function untilFocusIs(page: Page, element: Locator): Promise<void> {
  await element.and(page.locator(":focus")).waitFor();
}

/** Returns the elements that reach beyond their section, unless they can be scrolled in it. */
export async function findOverflows(page: Page): Promise<readonly string[]> {
  return await page.evaluate(
    `[...document.querySelectorAll("html, section, .notice, .scroll, pre")]
      .filter((element) => element.scrollWidth > element.clientWidth)
      .map((element) => element.tagName + ": " + element.textContent.slice(0, 40))`,
  );
}

/** What axe finds wrong for people who use a keyboard or a screen reader. */
export async function findBarriers(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  const found: readonly string[] = await page.evaluate(
    `axe.run().then(({ violations }) => violations.flatMap(({ id, nodes }) =>
      nodes.map(({ target, failureSummary }) => id + " at " + target + ": " + failureSummary)))`,
  );
  return found;
}
