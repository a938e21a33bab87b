/**
 * `node scripts/packed-manifest.mjs [--restore]`. A clone needs the script `prepare`, but npm would
 * ask everybody who installs the archive to approve it. So it has another name while npm packs.
 */
import { readFileSync, writeFileSync } from "node:fs";

const file = new URL("../package.json", import.meta.url);
const names = ['"prepare":', '"prepare:clone":'];
const [from = "", to = ""] = process.argv.includes("--restore") ? names.toReversed() : names;
writeFileSync(file, readFileSync(file, "utf8").replace(from, to));
