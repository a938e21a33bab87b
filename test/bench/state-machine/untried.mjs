import definition from "./machine.mjs";

// oxlint-disable-next-line import/no-default-export -- raft-node runs the default export
export default { ...definition, trialRuns: false };
