import { expect, it } from "vitest";
import { readBlocks, readPages } from "../../support/manual.ts";
import { proseOf } from "./markdown.ts";

/** Matches the members' Secret, such as `demo-tls`, but no option such as `--peer-tls`. */
const SECRET = String.raw`(?<![\w-])[\w$][\w{}]*-tls(?![\w-])`;
const IN_PROSE = new RegExp(
  String.raw`\.(?:crt|key)\W+(?:in|from|of) (?:the Secret )?\W?${SECRET}`,
);

// Whoever can read or mount that Secret for its `ca.crt` also has its key, which is root.
it("no page takes a client's files from the members' own Secret", () => {
  const blocks = readPages()
    .flatMap(readBlocks)
    // These blocks make two clusters trust each other's CAs, and give nothing to a client.
    .filter(({ text }) => !text.includes("secret generic other-site"))
    .filter(({ text }) => new RegExp(SECRET).test(text));

  expect(blocks.map(({ page, line }) => `${page}:${line}`)).toEqual([]);
  expect(readPages().filter((page) => IN_PROSE.test(proseOf(page)))).toEqual([]);
});
