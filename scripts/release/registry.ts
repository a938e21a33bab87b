import { read, ReleaseError, run, sha256, stringIn } from "./programs.ts";

const ABSENT = /manifest unknown|name unknown|not known to registry|not found/i;
const DENIED = /denied|unauthorized|forbidden|authentication required/i;

class DeniedError extends ReleaseError {}

/** A place in a container registry, such as `ghcr.io/OWNER/raftcluster`. */
export class Registry {
  readonly place: string;
  readonly isPlain: boolean;
  readonly #isFirstRelease: boolean;

  /**
   * `isPlain` turns TLS off, as for a registry on this machine. With `isFirstRelease`, a package to
   * which access is denied counts as absent, because some registries answer so until it exists.
   */
  constructor(
    place: string,
    { isPlain, isFirstRelease }: { readonly isPlain: boolean; readonly isFirstRelease: boolean },
  ) {
    this.#isFirstRelease = isFirstRelease;
    this.place = place;
    this.isPlain = isPlain || /^(localhost|127\.0\.0\.1)(:|\/)/.test(place);
  }

  #tls(prefix = ""): readonly string[] {
    return this.isPlain ? [`--${prefix}tls-verify=false`] : [];
  }

  /** The digest of a published image or chart; null if there is none. */
  digestOf(name: string): string | null {
    try {
      const raw = this.#inspect(["--raw"], name);
      return raw === null ? null : `sha256:${sha256(raw)}`;
    } catch (error) {
      if (error instanceof DeniedError && this.#isFirstRelease) {
        return null;
      }
      throw error;
    }
  }

  /** Returns true if a published image or chart is hidden from users who have not logged in. */
  needsLogin(name: string): boolean {
    try {
      return this.#inspect(["--raw", "--no-creds"], name) === null;
    } catch (error) {
      if (error instanceof DeniedError) {
        return true;
      }
      throw error;
    }
  }

  /** The commit that a published image names. */
  commitOf(name: string): string | null {
    const platform = ["--override-os=linux", "--override-arch=amd64"];
    const raw = this.#inspect(["--config"], name, platform);
    const label = "org.opencontainers.image.revision";
    return raw === null ? null : stringIn(raw, "config", "Labels", label);
  }

  #inspect(
    options: readonly string[],
    name: string,
    platform: readonly string[] = [],
  ): Buffer | null {
    const source = `docker://${this.place}/${name}`;
    try {
      return read("skopeo", [...platform, "inspect", ...options, ...this.#tls(), source]);
    } catch (error) {
      const words = error instanceof Error && "stderr" in error ? String(error.stderr).trim() : "";
      if (ABSENT.test(words)) {
        return null;
      }
      if (DENIED.test(words)) {
        throw new DeniedError(
          `access to ${this.place}/${name} is denied; log in with \`skopeo login\`, or add --first-release if this package does not exist yet: ${words}`,
          { cause: error },
        );
      }
      throw new ReleaseError(
        `cannot read ${this.place}/${name}; log in with \`skopeo login\` if it needs that: ${words}`,
        { cause: error },
      );
    }
  }

  /** Copies the image for all processors, from a folder. */
  push(layout: string, name: string): void {
    const all = ["copy", "--all", "--preserve-digests"];
    run("skopeo", [...all, ...this.#tls("dest-"), layout, `docker://${this.place}/${name}`]);
  }

  pull(name: string, layout: string): void {
    const all = ["copy", "--all", "--preserve-digests"];
    run("skopeo", [...all, ...this.#tls("src-"), `docker://${this.place}/${name}`, layout]);
  }

  pushChart(archive: string): void {
    run("helm", ["push", archive, `oci://${this.place}/charts`, ...this.#plainHelm()]);
  }

  pullChart(name: string, version: string, folder: string): void {
    const chart = `oci://${this.place}/charts/${name}`;
    const where = ["--version", version, "--destination", folder];
    run("helm", ["pull", chart, ...where, ...this.#plainHelm()]);
  }

  #plainHelm(): readonly string[] {
    return this.isPlain ? ["--plain-http"] : [];
  }
}
