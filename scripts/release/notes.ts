import type { Image, Release } from "./image.ts";
import { NOT_BUILT } from "./plugin.ts";
import { ReleaseError } from "./programs.ts";

/** Returns the release's section of the changelog, with links that work outside the repository. */
function changesOf({ version, commit, source }: Release, changelog: string): string {
  const heading = `${version}\n`;
  const section = changelog.split(/^## /m).find((text) => text.startsWith(heading));
  if (section === undefined) {
    throw new ReleaseError(`add a section "## ${version}" to CHANGELOG.md first`);
  }
  const changes = section.slice(heading.length).trim();
  return source === null
    ? changes
    : changes.replaceAll("](docs/", `](${source}/blob/${commit}/docs/`);
}

export function releaseNotes(
  release: Release,
  { repository, digest }: Pick<Image, "repository" | "digest">,
  changelog: string,
): string {
  const { version } = release;
  const chart = `oci://${repository.replace(/raftcluster$/, "charts/raft-operator")}`;
  const missing = Object.entries(NOT_BUILT).map(([name, reason]) => `- ${name}: ${reason}`);
  return `\`\`\`sh
helm install raft-operator ${chart} --version ${version} --namespace raft-system --create-namespace
\`\`\`

Image: \`${repository}:${version}@${digest}\`, for Linux on amd64 and arm64.

\`kubectl-raft\` for Linux needs no Node.js. It is not built for

${missing.join("\n")}

## Changes

${changesOf(release, changelog)}
`;
}
