import { buildEtcd } from "./build.ts";

/**
 * `npm run etcd`: builds the etcd that tests and benchmarks compare with. Exit code 0 with a
 * warning where that is not possible, since all of them also work without it.
 */
const build = await buildEtcd((line) => process.stdout.write(`${line}\n`));
if (build.kind === "built") {
  process.stdout.write(`${build.folder}\n`);
} else {
  process.stderr.write(`SKIPPED: nothing is compared with etcd, as ${build.reason}\n`);
}
