/**
 * Azure sends about 17 properties for each blob, and its library needs more than 100 microseconds
 * to convert them. So the library reads only the frame of a page, and the blobs are read here.
 */
import type { ListedObject } from "../backup-destination.ts";
import { ProblemError, unreadable } from "../buckets/bucket-problems.ts";
import type { Page, PageRequest } from "../buckets/bucket-store.ts";
import type { AzureConnection } from "./azure-connection.ts";

const PAGE = /^(.*?<Blobs>)(.*)(<\/Blobs>.*<\/EnumerationResults>\s*)$/s;
/** A metadata field may be called Blob too, but it holds only text. */
const BLOB_START = /<Blob>\s*(?=<Name[\s>])/;
const BLOB = /^<Name( [^>]*)?>([^<]+)<\/Name>.*?<Properties>(.*?)<\/Properties>/s;
/** An account with a hierarchical namespace lists each directory as an empty blob. */
const DIRECTORY = /<ResourceType>directory<|<hdi_isfolder>true</i;
/** A blob stays in this tier while it is rehydrated. The tier named Cold can be read. */
const ARCHIVED = /<AccessTier>Archive<|<ArchiveStatus>[^<]/;
const ENTITIES: Readonly<Record<string, string>> = {
  amp: "&",
  lt: "<",
  gt: ">",
  quot: '"',
  apos: "'",
};

export async function listPage(
  connection: AzureConnection,
  { prefix, after, token }: PageRequest,
): Promise<Page> {
  let blobs = "";
  const container = await connection.container((xml) => {
    const [, head, inner, tail] = PAGE.exec(xml) ?? [];
    blobs = inner ?? "";
    return inner === undefined ? xml : `${head}${tail}`;
  });
  const first = await container
    .listBlobsFlat({ prefix, includeMetadata: true, ...(after === "" ? {} : { startFrom: after }) })
    .byPage(token === null ? {} : { continuationToken: token })
    .next();
  const [before = "", ...entries] = blobs.split(BLOB_START);
  if (first.done === true || first.value.segment.blobItems.length > 0 || before.trim() !== "") {
    throw new ProblemError(unreadable);
  }
  return {
    objects: entries.filter((entry) => !DIRECTORY.test(entry)).map(listed),
    next: first.value.continuationToken || null,
  };
}

function listed(entry: string): ListedObject {
  const [, attributes = "", text, properties = ""] = BLOB.exec(entry) ?? [];
  if (text === undefined) {
    throw new ProblemError(unreadable);
  }
  const name = text.replaceAll(/&(#?)(\w+);/g, (whole, isNumber: string, code: string) =>
    isNumber ? String.fromCodePoint(Number(`0${code}`)) : (ENTITIES[code] ?? whole),
  );
  const storedMs = Date.parse(/<Last-Modified>([^<]*)/.exec(properties)?.[1] ?? "");
  return {
    // Azure percent-encodes a name with characters that XML does not allow.
    key: attributes.includes('Encoded="true"') ? decodeURIComponent(name) : name,
    storedMs: Number.isNaN(storedMs) ? null : storedMs,
    isCold: ARCHIVED.test(properties),
  };
}
