import { execFileSync } from "node:child_process";
import { cpSync, existsSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { fileURLToPath } from "node:url";

const ROOT = fileURLToPath(new URL("../../..", import.meta.url));

/**
 * What a clone of this repository would hold if everything were committed: no node_modules, no
 * dist. A git repository itself.
 */
export function makeFreshClone(folder: string): void {
  const listed = execFileSync(
    "git",
    ["ls-files", "--cached", "--others", "--exclude-standard", "-z"],
    { cwd: ROOT, encoding: "utf8" },
  );
  for (const file of listed.split("\0")) {
    // One that is deleted but not yet committed is still listed.
    if (file !== "" && existsSync(join(ROOT, file))) {
      mkdirSync(dirname(join(folder, file)), { recursive: true });
      cpSync(join(ROOT, file), join(folder, file), { verbatimSymlinks: true });
    }
  }
  const author = ["-c", "user.name=package-test", "-c", "user.email=package-test@localhost"];
  for (const args of [
    ["init", "--quiet"],
    ["add", "--all"],
    [...author, "-c", "commit.gpgsign=false", "commit", "--quiet", "--message=Everything"],
  ]) {
    execFileSync("git", args, { cwd: folder, stdio: ["ignore", "inherit", "inherit"] });
  }
}
