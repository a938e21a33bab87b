import { expect, it } from "vitest";
import { type Terminal, withPlainText } from "../../../../src/cli/raftctl/shell/terminal.ts";

it("prints names, keys and errors of servers as text, also in a question", async () => {
  const printed: string[] = [];
  const print = (line: string): void => void printed.push(line);
  const terminal: Terminal = {
    out: print,
    outBytes: () => undefined,
    note: print,
    readInput: () => Promise.resolve(Buffer.alloc(0)),
    readLine: (question) => {
      print(question);
      return Promise.resolve("");
    },
    inputIsTerminal: true,
    screen: null,
  };

  const plain = withPlainText(terminal);
  plain.out("\u001B]0;title\u0007");
  plain.note("\u009B2J");
  await plain.readLine?.("delete \u202Eomed?", new AbortController().signal);

  expect(printed).toEqual([
    String.raw`\u001b]0;title\u0007`,
    String.raw`\u009b2J`,
    String.raw`delete \u202eomed?`,
  ]);
});
