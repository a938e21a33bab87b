/**
 * `npm run release -- [--registry HOST/PATH] [--github OWNER/REPOSITORY] [--dry-run] [-- OPTION...]`:
 * publishes the version in package.json. The image and the chart go to the registry, all other
 * files to a release on GitHub if one is named. What is published already stays as it is, so a run
 * that was interrupted can be repeated.
 *
 * Without `--registry`, `config.registry` in package.json names the place. `--plain-http` is for a
 * registry without TLS; one on loopback needs no option. Options after `--` are for `buildah build`.
 * `--first-release` is for a registry that denies access to packages that do not exist yet.
 *
 * Exit codes: 0, 1 if something failed, 64 for wrong options, 69 if a program is missing.
 */
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { parseArgs } from "node:util";
import { listContents, packChart, writeChecksums, writeManifests } from "./files.ts";
import { type Image, prepareImage, type Release } from "./image.ts";
import { releaseNotes } from "./notes.ts";
import { buildPlugins, krewManifest, NOT_BUILT } from "./plugin.ts";
import {
  missingPrograms,
  type Place,
  read,
  ReleaseError,
  ROOT,
  run,
  stringIn,
} from "./programs.ts";
import { Registry } from "./registry.ts";

const USAGE =
  "usage: npm run release -- [--registry HOST/PATH] [--github OWNER/REPOSITORY] [--dry-run] [--first-release] [--plain-http] [-- OPTION OF BUILDAH BUILD...]";

interface Options {
  readonly registry: Registry;
  readonly github: string | null;
  readonly isDryRun: boolean;
  readonly buildOptions: readonly string[];
}

const PACKAGE = readFileSync(join(ROOT, "package.json"));

/** @throws TypeError for an unknown option. */
function readOptions(args: readonly string[]): Options | null {
  const end = args.includes("--") ? args.indexOf("--") : args.length;
  const { values } = parseArgs({
    args: args.slice(0, end),
    options: {
      registry: { type: "string" },
      github: { type: "string" },
      "dry-run": { type: "boolean", default: false },
      "first-release": { type: "boolean", default: false },
      "plain-http": { type: "boolean", default: false },
    },
  });
  const place = values.registry ?? stringIn(PACKAGE, "config", "registry");
  return place === null || !/^[\w.-]+(:\d+)?(\/[a-z0-9._-]+)+$/.test(place)
    ? null
    : {
        registry: new Registry(place, {
          isPlain: values["plain-http"],
          isFirstRelease: values["first-release"],
        }),
        github: values.github ?? null,
        isDryRun: values["dry-run"],
        buildOptions: args.slice(end + 1),
      };
}

/** @throws ReleaseError if files differ from the commit, unless nothing is published. */
function currentRelease({ isDryRun, github }: Options): Release {
  const changed = read("git", ["status", "--porcelain"]).toString().trim();
  if (changed !== "" && !isDryRun) {
    throw new ReleaseError(`commit these files first, or try with --dry-run:\n${changed}`);
  }
  const [commit = "", seconds] = read("git", ["log", "-1", "--format=%H %ct"])
    .toString()
    .split(" ");
  const time = new Date(Number(seconds) * 1000).toISOString().replace(".000", "");
  const source = github === null ? null : `https://github.com/${github}`;
  return { version: stringIn(PACKAGE, "version") ?? "", commit, time, source };
}

function step<T>(title: string, work: () => T): T {
  const started = performance.now();
  console.log(`== ${title}`);
  const result = work();
  console.log(`   ${((performance.now() - started) / 1000).toFixed(1)} s`);
  return result;
}

/** Everything that is published, in `folder`. The chart is the published one, if there is one. */
function prepareFiles(release: Release, image: Image, options: Options, place: Place): boolean {
  const { version } = release;
  const { folder } = place;
  const { registry, github } = options;
  const hasChart = registry.digestOf(`charts/raft-operator:${version}`) !== null;
  step(`the chart and the manifests${hasChart ? ": the chart is published already" : ""}`, () => {
    if (hasChart) {
      registry.pullChart("raft-operator", version, folder);
    } else {
      packChart(release, image, place);
    }
    writeManifests(release, image, folder);
  });
  step("kubectl-raft with Node.js inside, and its manifest for Krew", () => {
    const home = release.source;
    const uriOf = (file: string): string =>
      home === null ? file : `${home}/releases/download/v${version}/${file}`;
    const manifest = krewManifest(buildPlugins(place), { version, homepage: home, uriOf });
    writeFileSync(join(folder, "raft.yaml"), manifest);
    for (const [name, reason] of Object.entries(NOT_BUILT)) {
      console.log(`   not built for ${name}: ${reason}`);
    }
    if (github === null) {
      console.log(
        "   raft.yaml has no download addresses without --github: give Krew the file with --archive",
      );
    }
  });
  step("lists of what the images contain (SBOM)", () => listContents(release, image, place));
  step("checksums and release notes", () => {
    writeChecksums(folder);
    const changelog = readFileSync(join(ROOT, "CHANGELOG.md"), "utf8");
    writeFileSync(join(folder, "notes.md"), releaseNotes(release, image, changelog));
  });
  return hasChart;
}

function publishOnGitHub({ version, commit }: Release, github: string, folder: string): void {
  const tag = `v${version}`;
  const where = ["--repo", github];
  const tags = [
    "release",
    "list",
    ...where,
    "--limit=1000",
    "--exclude-drafts",
    "--json=tagName",
    "--jq=.[].tagName",
  ];
  if (read("gh", tags).toString().split("\n").includes(tag)) {
    console.log(`   ${tag} is published already`);
    return;
  }
  const files = readdirSync(folder).filter((name) => name !== "notes.md");
  const about = ["--title", tag, "--notes-file", join(folder, "notes.md"), "--target", commit];
  run("gh", [
    "release",
    "create",
    tag,
    ...files.map((name) => join(folder, name)),
    ...where,
    ...about,
  ]);
}

function publish(release: Release, options: Options, place: Place): void {
  const { registry, github, isDryRun, buildOptions } = options;
  const { folder } = place;
  const name = `raftcluster:${release.version}`;
  const image = step(`the image ${registry.place}/${name}`, () =>
    prepareImage(release, { registry, scratch: place.scratch, buildOptions }),
  );
  // Not before: the files of a published version stay if this one is refused.
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const hasChart = prepareFiles(release, image, options, place);
  const chart = `charts/raft-operator:${release.version}`;
  const uploads: readonly (readonly [string, boolean, () => void])[] = [
    [
      `${registry.place}/${name}@${image.digest}`,
      image.isPublished,
      () => registry.push(image.layout, name),
    ],
    [
      `${registry.place}/${chart}`,
      hasChart,
      () => registry.pushChart(join(folder, `raft-operator-${release.version}.tgz`)),
    ],
  ];
  for (const [title, isPublished, upload] of uploads) {
    if (isPublished || isDryRun) {
      console.log(`== ${isPublished ? "published already" : "would publish"}: ${title}`);
    } else {
      step(`publish ${title}`, upload);
    }
  }
  if (!isDryRun) {
    for (const hidden of [name, chart].filter((one) => registry.needsLogin(one))) {
      const mark = process.env["GITHUB_ACTIONS"] === "true" ? "::warning::" : "== warning: ";
      console.log(
        `${mark}${registry.place}/${hidden} cannot be pulled without a login: make the package public in the registry's settings, unless it is meant to be private`,
      );
    }
  }
  const where = relative(ROOT, folder);
  if (github !== null && !isDryRun) {
    step(`publish the files at github.com/${github}`, () =>
      publishOnGitHub(release, github, folder),
    );
  } else {
    console.log(
      `== ${github === null ? "not published without --github" : `would publish at github.com/${github}`}: the files in ${where}`,
    );
  }
  for (const file of readdirSync(folder)) {
    const size = (statSync(join(folder, file)).size / 1024 ** 2).toFixed(1);
    console.log(`   ${size.padStart(6)} MiB  ${join(where, file)}`);
  }
}

function main(args: readonly string[]): number {
  const options = readOptions(args);
  if (options === null) {
    console.error(`release: name a registry, as HOST/PATH\n${USAGE}`);
    return 64;
  }
  const missing = missingPrograms(options.github !== null);
  if (missing.length > 0) {
    console.error(`release: ${missing.join("\nrelease: ")}`);
    return 69;
  }
  const release = currentRelease(options);
  const folder = join(ROOT, "release", release.version);
  const scratch = mkdtempSync(join(tmpdir(), "raftcluster-release-"));
  try {
    publish(release, options, { folder, scratch });
    return 0;
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

try {
  process.exitCode = main(process.argv.slice(2));
} catch (error) {
  const isUsage = error instanceof TypeError && "code" in error;
  console.error(`release: ${error instanceof Error ? error.message : String(error)}`);
  if (isUsage) {
    console.error(USAGE);
  } else if (!(error instanceof ReleaseError)) {
    console.error(
      "release: a program failed, see above. Then repeat the command: nothing is published twice",
    );
  }
  process.exitCode = isUsage ? 64 : 1;
}
