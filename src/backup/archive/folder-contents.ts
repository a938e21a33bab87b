import type { ListedObject, ListingOptions } from "../backup-destination.ts";
import type { Listable, OriginalObject } from "../original-names.ts";
import { type ArchiveFolder, type ChangeFileEntry, parseChangeFile } from "./archive-index.ts";
import { isInSpan } from "./spans.ts";

/** The names of change files begin with this, since their revisions are padded to 16 digits. */
const CHANGE_FILES = "changes/0";
const AFTER_CHANGE_FILES = `${CHANGE_FILES}z`;
const SHORT_FILES_MAX = 1000;

export interface ListedFolder extends Omit<ArchiveFolder, "destination"> {
  readonly destination: Listable;
}

/** An object of a backup folder. Its names are relative to the folder. */
export interface ListedFile extends Pick<ListedObject, "isCold"> {
  readonly name: string;
  /** The name under which the file is stored, which differs if somebody has compressed it. */
  readonly storedName: string;
  readonly storedMs: number | undefined;
}

/**
 * The contents of a backup folder. Snapshots and the small files that describe them are held in
 * memory. The change files may be millions, so they are skipped at first, and streamed on demand.
 */
export class FolderContents {
  readonly folder: ListedFolder;
  readonly #options: Pick<ListingOptions, "wantsCold">;
  readonly #others = new Map<string, ListedFile>();
  readonly #firstFiles: ListedFile[] = [];
  #isLong = false;

  private constructor(folder: ListedFolder, options: Pick<ListingOptions, "wantsCold">) {
    this.folder = folder;
    this.#options = options;
  }

  /** @throws BackupError if the backup folder cannot be read. */
  static async of(
    folder: ListedFolder,
    options: Pick<ListingOptions, "wantsCold"> = {},
  ): Promise<FolderContents> {
    const contents = new FolderContents(folder, options);
    await contents.#list();
    return contents;
  }

  /** All files except the change files, by their names. */
  get others(): ReadonlyMap<string, ListedFile> {
    return this.#others;
  }

  get hasChangeFiles(): boolean {
    return this.#firstFiles.length > 0;
  }

  /** True if only the first change files are held, so that the others have to be listed. */
  get isLong(): boolean {
    return this.#isLong;
  }

  /** Visits the change files whose names follow `after`, in that order. @throws BackupError */
  async visitChangeFiles(after: string, visit: (file: ListedFile) => void): Promise<void> {
    const { destination, key } = this.folder;
    const visitAll = (files: readonly ListedFile[]): void =>
      files
        .filter(({ name }) => name > after)
        .sort((a, b) => (a.name < b.name ? -1 : 1))
        .forEach((file) => visit(file));
    visitAll(this.#firstFiles);
    if (this.#isLong) {
      const lastHeld = this.#firstFiles.at(-1)?.name ?? "";
      const options = { ...this.#options, after: `${key}${after > lastHeld ? after : lastHeld}` };
      for await (const object of destination.listing(`${key}${CHANGE_FILES}`, options)) {
        visit(listedFile(this.folder, object));
      }
    }
    // Only a revision of 16 digits has no leading zero.
    visitAll([...this.#others.values()].filter(({ name }) => /^changes\/\d{16}-/.test(name)));
  }

  async #list(): Promise<void> {
    const { destination, key, shortFilesMax = SHORT_FILES_MAX } = this.folder;
    // Nothing can be skipped on the few servers that do not sort, so there all names are held.
    let isSorted = true;
    for await (const object of destination.listing(key, this.#options)) {
      this.#add(listedFile(this.folder, object));
      isSorted &&= (this.#firstFiles.at(-2)?.name ?? "") <= (this.#firstFiles.at(-1)?.name ?? "");
      this.#isLong = isSorted && this.#firstFiles.length > shortFilesMax;
      if (this.#isLong) {
        break;
      }
    }
    const rest = { ...this.#options, after: `${key}${AFTER_CHANGE_FILES}` };
    for await (const object of this.#isLong ? destination.listing(key, rest) : []) {
      this.#add(listedFile(this.folder, object));
    }
  }

  #add(file: ListedFile): void {
    if (file.name.startsWith(CHANGE_FILES)) {
      this.#firstFiles.push(file);
    } else if (!file.name.includes("/changes/")) {
      // The change files in subfolders are other clusters', and may be just as many.
      this.#others.set(file.name, file);
    }
  }
}

/**
 * Yields the single change files that the entries of an index stand for. The files within a span
 * are listed again, so any that were deleted meanwhile are left out.
 *
 * @throws BackupError
 */
export async function* singleFiles(
  folder: ListedFolder,
  entries: readonly ChangeFileEntry[],
): AsyncGenerator<ChangeFileEntry, void, void> {
  for (const entry of entries) {
    const { span, hasWrongTimes, untilMs } = entry;
    if (span === undefined) {
      yield entry;
      continue;
    }
    // The corrected time of a span is the latest at which any of its files can have been written.
    const corrected = hasWrongTimes === true && { hasWrongTimes, sinceMs: untilMs, untilMs };
    yield { ...span.firstFile, ...corrected };
    const after = `${folder.key}${span.firstFile.name}`;
    const prefix = `${folder.key}${commonStart(span.firstFile.name, entry.name)}`;
    for await (const object of folder.destination.listing(prefix, { after })) {
      const listed = listedFile(folder, object);
      if (listed.name >= entry.name) {
        break;
      }
      const file = parseChangeFile(listed);
      if (file !== null && "place" in file && isInSpan(file, entry)) {
        yield { ...file, ...corrected };
      }
    }
    yield { ...span.lastFile, ...corrected };
  }
}

function commonStart(one: string, other: string): string {
  let length = 0;
  while (length < one.length && one[length] === other[length]) {
    length += 1;
  }
  return one.slice(0, length);
}

function listedFile({ key: folder }: ListedFolder, object: OriginalObject): ListedFile {
  const { key, storedKey, storedMs, isCold } = object;
  // V8 represents a part of a string as a reference to the whole. Without this copy, each name that
  // is kept would keep the response with its whole page in memory.
  const name = Buffer.from(key.slice(folder.length)).toString();
  const storedName = storedKey === undefined ? name : storedKey.slice(folder.length);
  return { name, storedName, storedMs: storedMs ?? undefined, isCold };
}
