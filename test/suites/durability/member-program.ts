/**
 * A program with a member in its own process: `FOLDER ADDRESS`. It prints what the member holds,
 * each sum that was acknowledged, and what ended the member.
 */
import { startMember } from "../../../src/index.ts";
import { errorText } from "../../../src/utils/thrown.ts";

const [folder = "", address = ""] = process.argv.slice(2);
const member = await startMember({
  folder,
  address,
  peers: [address],
  stateMachine: {
    apply(amount, rows) {
      const sum = Number(rows.get("sum") ?? 0) + Number(amount);
      rows.put("sum", sum);
      return sum;
    },
    query: (_request, rows) => rows.get("sum") ?? 0,
  },
  nodeOptions: { "tick-ms": "20" },
});
console.log(`holds\t${Number(await member.query())}`);
const ended = member.ended.then(() => "nothing", errorText);
for (;;) {
  // The error of a write that is not acknowledged is that of the member, which follows.
  const sum = Number(await member.propose(1).catch(() => 0));
  if (sum === 0) {
    break;
  }
  console.log(`acknowledged\t${sum}`);
}
console.log(`ended by\t${await ended}`);
