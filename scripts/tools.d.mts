/** The types of `tools.mjs`, for the tests that use it. */
export function clusterScript(): string | null;
export function findTool(name: string): string | null;
