/** The types of `tools.mjs`, for the tests that use it. */
export const CLUSTER_SCRIPT: string;
export function findTool(name: string): string | null;
