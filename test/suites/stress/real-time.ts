/** Whether the name of a test, with those of its suites, asks that nothing is paused during it. */
export function needsRealTime(fullName: string): boolean {
  return fullName.includes("(real time)");
}
