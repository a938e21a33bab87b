import type { RaftClusterStatus } from "./api-types.ts";

/**
 * The CPU architectures that are assumed for an image whose architectures are not recorded,
 * including the images of older releases.
 */
export const USUAL_ARCHITECTURES: readonly string[] = ["amd64"];

export type ImageRecord = NonNullable<RaftClusterStatus["nodeImages"]>;

/** Returns the image's name without tag and digest, which all releases of the image share. */
export function repositoryOf(image: string): string {
  return image.replace(/@.*$/, "").replace(/:[^/:]*$/, "");
}

/**
 * Formats an image's repository and CPU architectures as the value of an annotation.
 * `readImageRecord` parses it.
 */
export function imageRecordText({ repository, architectures }: ImageRecord): string {
  return [repository, ...architectures].join(" ");
}

export function readImageRecord(text: string | null): ImageRecord | undefined {
  const [repository = "", ...architectures] = text?.split(" ") ?? [];
  return architectures.length === 0 ? undefined : { repository, architectures };
}
