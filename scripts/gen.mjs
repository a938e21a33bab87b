// Generates src/gen from src/proto: static protobufjs code, its types and the table of gRPC
// methods. With `--check` it fails if a committed file is out of date.
import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, readdirSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { settleFiles } from "./generated-files.mjs";
import { methodTable } from "./method-table.mjs";
import { root } from "./tools.mjs";

const protoRoot = join(root, "src/proto");
const files = readdirSync(protoRoot, { recursive: true, encoding: "utf8" })
  .filter((file) => file.endsWith(".proto"))
  .sort();
const scratch = mkdtempSync(join(tmpdir(), "gen-"));
const run = (tool, args) =>
  execFileSync(join(root, "node_modules/.bin", tool), args, {
    cwd: root,
    encoding: "utf8",
    stdio: ["ignore", "inherit", "inherit"],
  });

const js = join(scratch, "proto.js");
run("pbjs", [
  "-t",
  "static-module",
  "-w",
  "es6",
  "--es6",
  "--force-number",
  "--keep-case=false",
  "--no-verify",
  "--no-delimited",
  "--no-convert",
  "--no-create",
  "--no-service",
  "--no-typeurl",
  "-p",
  protoRoot,
  "-o",
  js,
  ...files,
]);
const json = join(scratch, "descriptor.json");
run("pbjs", ["-t", "json", "-p", protoRoot, "-o", json, ...files]);
const descriptor = readFileSync(json, "utf8");
writeFileSync(js, withLargeIds(readFileSync(js, "utf8")));
const dts = join(scratch, "proto.d.ts");
run("pbts", ["-o", dts, js]);

// 64-bit fields are numbers, not Long objects (--force-number only says so in the types): Long is switched off before the code runs.
// Values above 2^53 - 1 are refused where a field is read (api/, transport/, operator/). Only ids of leases, which clients may choose, are then exact as a bigint.
const importLine = /^import \$protobuf from "protobufjs\/minimal.js";$/m;
const generated = readFileSync(js, "utf8");
if (!importLine.test(generated)) {
  throw new Error("pbjs writes another import than expected: look at scripts/gen.mjs");
}
const withoutLong = generated.replace(
  importLine,
  (line) => `${line}
$protobuf.util.Long = null;
$protobuf.configure();

function $readId(reader) {
    const start = reader.pos, rounded = reader.int64();
    if (Number.isSafeInteger(rounded))
        return rounded;
    let id = 0n;
    for (let at = start; at < reader.pos; ++at)
        id |= BigInt(reader.buf[at] & 127) << BigInt(7 * (at - start));
    return BigInt.asIntN(64, id);
}

function $toBits(id) {
    return typeof id === "bigint" ? { low: Number(id & 0xffffffffn), high: Number(id >> 32n & 0xffffffffn) } : id;
}`,
);

/** Makes the generated code and its comments, from which the types are made, exact for ids of leases. */
function withLargeIds(text) {
  const isId = (name, field) => /^(lease|ID)$/.test(name) && field.type === "int64";
  const messages = [];
  const visit = (space) => {
    for (const [name, inner] of Object.entries(space.nested ?? {})) {
      if (Object.entries(inner.fields ?? {}).some(([field, facts]) => isId(field, facts))) {
        messages.push(name);
      }
      visit(inner);
    }
  };
  visit(JSON.parse(descriptor));
  const names = messages.join("|");
  let changes = 0;
  const replaced = [
    [
      /typeof \(value = reader\.int64\(\)\) === "object" \? value\.low \|\| value\.high : value !== 0\)(\s+message\.(?:lease|ID) = value;)/g,
      "(value = $readId(reader)) !== 0)$1",
    ],
    [/(message\.(?:lease|ID) = )reader\.int64\(\)/g, "$1$readId(reader)"],
    [/\.int64\((message\.(?:lease|ID))\)/g, ".int64($toBits($1))"],
    [
      new RegExp(`\\{number(\\|null\\} \\[(lease|ID)\\] (?:${names}) \\2)$`, "gm"),
      "{number|bigint$1",
    ],
    [
      new RegExp(
        `\\{number((?:\\|null\\|undefined)?\\} (?:lease|ID)\\n.*@memberof [\\w.]+\\.(?:${names}))$`,
        "gm",
      ),
      "{number|bigint$1",
    ],
  ].reduce(
    (before, [pattern, replacement]) =>
      before.replace(pattern, (...match) => {
        changes += 1;
        return replacement.replaceAll(/\$(\d)/g, (_, group) => match[Number(group)]);
      }),
    text,
  );
  const expected = messages.length * 4;
  if (changes !== expected) {
    throw new Error(
      `pbjs writes other code than expected for ids of leases (${changes} places, not ${expected}): look at scripts/gen.mjs`,
    );
  }
  return replaced;
}

const types = readFileSync(dts, "utf8").replace(/^import Long = require\("long"\);\n/m, "");
settleFiles(
  {
    "src/gen/proto.js": withoutLong,
    "src/gen/proto.d.ts": types,
    "src/gen/descriptor.json": descriptor,
    "src/gen/methods.ts": methodTable(JSON.parse(descriptor)),
  },
  "src/proto",
);
