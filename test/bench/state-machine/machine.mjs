import { defineStateMachine, defineTimer } from "../../../dist/index.js";

const expiry = defineTimer("expiry", (key, { rows }) => rows.delete(key));

// oxlint-disable-next-line import/no-default-export -- raft-node runs the default export
export default defineStateMachine({
  timers: [expiry],
  commands: {
    /** @param {{ key: string, value: unknown }} input */
    put: ({ key, value }, { rows }) => rows.put(key, value),
    /** @param {{ from: number, count: number }} input */
    setTimers({ from, count }, { timers, now }) {
      for (let at = from; at < from + count; at += 1) {
        timers.set(expiry, String(at), { at: now + 86_400_000 + at, input: `timed/${String(at)}` });
      }
    },
  },
  queries: {
    /** @param {string} prefix */
    under: (prefix, { rows }) => [...rows.entries({ prefix })],
  },
});
