// Starts the writer's thread for code that runs from source; not shipped. Compiling the thread takes longer than most tests that need it, so its build in dist/ is
// used unless a source of it is newer. On Node.js 20 workers ignore `--import`, so tsx is registered here.
import { readdirSync, statSync } from "node:fs";

const built = new URL("../../../dist/storage/writer/batch-writer-thread.js", import.meta.url);
const sources = ["../", "../../utils/", "../../model/"].flatMap((folder) =>
  readdirSync(new URL(folder, import.meta.url), { recursive: true }).map(
    (name) => new URL(folder + name, import.meta.url),
  ),
);
const builtMs = statSync(built, { throwIfNoEntry: false })?.mtimeMs ?? 0;
if (sources.every((source) => statSync(source).mtimeMs < builtMs)) {
  await import(built.href);
} else {
  const { register } = await import("tsx/esm/api");
  register();
  await import("./batch-writer-thread.ts");
}
