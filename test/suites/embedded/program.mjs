// A program with an embedded member, which writes all the time and obeys its parent process.
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import { defineStateMachine, startMember } from "raftcluster";

const WRITE_EVERY_MS = 50;
const PAGE_ROWS = 500;
const { fees, ...options } = JSON.parse(process.argv[2]);

/** A row has the sum of all fees so far, so one wrong version changes all later rows. */
const partsOf = (fee) => ({
  commands: {
    write(key, { rows }) {
      const total = (rows.get("total") ?? 0) + fee;
      rows.put("total", total);
      rows.put(key, total);
    },
  },
  queries: {
    page(start, { rows }) {
      const page = [];
      for (const row of rows.entries({ start })) {
        if (page.push(row) === PAGE_ROWS) {
          break;
        }
      }
      return page;
    },
  },
});

let stateMachine;
for (const [at, fee] of fees.entries()) {
  const previous = stateMachine === undefined ? {} : { previous: stateMachine };
  stateMachine = defineStateMachine({ ...partsOf(fee), version: at + 1, ...previous });
}

const describe = ({ name, code, message }) => `${name} ${code ?? ""}: ${message}`;
const tell = (message) => new Promise((resolve) => process.send(message, resolve));
process.on("disconnect", () => process.exit(1));
process.on(
  "warning",
  ({ message, detail }) => void tell({ kind: "warning", text: `${message} ${detail}` }),
);

const member = await startMember({ ...options, stateMachine }).catch(async (error) => {
  await tell({ kind: "refused", text: describe(error) });
  process.exit(0);
});
member.ended.catch((error) => tell({ kind: "ended", text: describe(error) }));
const client = member.client();

const calls = {
  status: () => member.status(),
  backup: (file) => member.backup(file),
  remove: (nodeId) => member.remove(nodeId),
  leave: () => member.leave(),
  close: () => member.close(),
  /** Returns all rows. They are of one moment only while nobody writes. */
  async rows() {
    const rows = [];
    for (let page; page === undefined || page.length === PAGE_ROWS; rows.push(...page)) {
      page = await client.query.page(rows.length === 0 ? "" : `${rows.at(-1)[0]}\0`);
    }
    return rows;
  },
  write: (isOn) => void (isWriting = isOn),
};

let isWriting = true;
async function answer({ id, name, input }) {
  try {
    await tell({ kind: "result", id, result: await calls[name](input) });
  } catch (error) {
    await tell({ kind: "failure", id, text: describe(error) });
  }
}
process.on("message", (message) => void answer(message));
await tell({ kind: "started" });

for (;;) {
  await sleep(WRITE_EVERY_MS);
  if (isWriting) {
    const key = randomUUID();
    // A write that fails may or may not take effect, so nothing is expected of it.
    await client.write(key).then(
      () => tell({ kind: "acknowledged", key }),
      () => undefined,
    );
  }
}
