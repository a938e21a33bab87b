import type { Browser, Locator, Page } from "playwright-core";
import { openWatched, type Watched } from "./browser.ts";
import type { PageCluster } from "./page-cluster.ts";

/** What each claim of the suite is tested on. */
export interface Subject {
  readonly cluster: PageCluster;
  readonly browser: Browser;
  /** The address that `raftctl ui` has printed. */
  readonly address: string;
  /** Takes a screenshot, if any are wanted. */
  readonly shoot: (page: Page, name: string) => Promise<void>;
}

/** A claim's name, and the test that returns what it has shown. */
export type Claim = readonly [string, (subject: Subject) => Promise<string>];

export const WIDE = { width: 1440, colorScheme: "light" } as const;

/** Opens the dashboard, and waits until it shows a cluster whose members are all ready. */
export async function openHealthy(subject: Subject, address = subject.address): Promise<Watched> {
  const watched = await openWatched(subject.browser, address, WIDE);
  await untilHealthy(watched.page);
  return watched;
}

export async function untilHealthy(page: Page): Promise<void> {
  await sectionOf(page, "Writes").getByText("3 of 3 voters ready; 1 may fail").waitFor();
  await headingOf(page, "Writes work").waitFor();
}

export function headingOf(page: Page, name: string): Locator {
  return page.getByRole("heading", { name, exact: true });
}

export function sectionOf(page: Page, name: string): Locator {
  return page.getByRole("region", { name, exact: true });
}

export function buttonOf(page: Page, name: string): Locator {
  return page.getByRole("button", { name, exact: true });
}

export async function untilAway(page: Page, pod: string): Promise<void> {
  const row = page.getByRole("row").filter({ has: page.getByRole("rowheader", { name: pod }) });
  await row.getByRole("cell", { name: /^Away/ }).waitFor();
}

export async function untilValue(page: Page, text: string): Promise<void> {
  await sectionOf(page, "Value").getByText(text, { exact: true }).waitFor();
}

export async function searchKeys(page: Page, prefix: string, revision = ""): Promise<void> {
  await page.getByLabel("Begin with").fill(prefix);
  await page.getByLabel("At revision").fill(revision);
  await buttonOf(page, "Show keys").click();
}

/** Returns how long the work took, as a figure for the report. No test depends on it. */
export async function secondsOf(work: () => Promise<unknown>): Promise<string> {
  const startMs = performance.now();
  await work();
  return `${((performance.now() - startMs) / 1000).toFixed(1)} s`;
}
