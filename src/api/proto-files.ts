import { readdirSync } from "node:fs";
import { fileURLToPath } from "node:url";
import protobuf from "protobufjs";
// oxlint-disable-next-line import/no-unassigned-import -- it adds toDescriptor to protobufjs's Root.
import "protobufjs/ext/descriptor.js";
import type { IFileDescriptorProto } from "protobufjs/ext/descriptor.js";

/** The proto sources are next to api/, both in src and in dist. */
const PROTO_ROOT = fileURLToPath(new URL("../proto/", import.meta.url));

interface ProtoFile {
  readonly package: string;
  /** Names of the files that it imports. */
  readonly imports: readonly string[];
  /** A serialized FileDescriptorProto. */
  readonly encoded: Uint8Array;
}

/** Provides the descriptors of src/proto for gRPC reflection, with one file for each package. */
export class ProtoFiles {
  readonly #root: protobuf.Root;
  readonly #files: ReadonlyMap<string, ProtoFile>;

  constructor() {
    this.#root = new protobuf.Root();
    this.#root.resolvePath = (_origin, target): string => `${PROTO_ROOT}${target}`;
    this.#root.loadSync(
      readdirSync(PROTO_ROOT, { recursive: true, encoding: "utf8" }).filter((file) =>
        file.endsWith(".proto"),
      ),
      { keepCase: true },
    );
    this.#root.resolveAll();
    const set = this.#root.toDescriptor("proto3");
    const files = set.file ?? [];
    for (const file of files) {
      linkFile(file, files);
    }
    const encoded = splitFileSet(set.$type.encode(set).finish());
    this.#files = new Map(
      files.map((file, index) => [
        file.name ?? "",
        {
          package: file.package ?? "",
          imports: file.dependency ?? [],
          encoded: encoded[index] ?? new Uint8Array(),
        },
      ]),
    );
  }

  /**
   * Returns the descriptors of a file and all its transitive imports, or null for an unknown name.
   */
  byName(name: string): readonly Uint8Array[] | null {
    if (!this.#files.has(name)) {
      return null;
    }
    // Collect the proto file's name and the names of all its transitive imports. One loop is
    // enough, because iterating over a Set also visits the names that are added during the loop.
    const names = new Set([name]);
    for (const one of names) {
      for (const imported of this.#files.get(one)?.imports ?? []) {
        names.add(imported);
      }
    }
    return [...names].flatMap((one) => this.#files.get(one)?.encoded ?? []);
  }

  /**
   * Returns the descriptors of the file that declares a service, method, message, field or enum,
   * and of that file's imports. Returns null for an unknown symbol.
   */
  bySymbol(symbol: string): readonly Uint8Array[] | null {
    if (this.#root.lookup(symbol) === null) {
      return null;
    }
    const [name] = [...this.#files]
      .filter(([, file]) => symbol.startsWith(`${file.package}.`))
      .sort(([, left], [, right]) => right.package.length - left.package.length)
      .map(([found]) => found);
    return name === undefined ? null : this.byName(name);
  }
}

/**
 * Adds a file descriptor's imports, and makes the names of types from other files absolute.
 * protobufjs omits both, but clients need them to resolve types.
 */
function linkFile(file: IFileDescriptorProto, files: readonly IFileDescriptorProto[]): void {
  const fields = (file.messageType ?? []).flatMap((type) => type.field ?? []);
  const dependencies = new Set<string>();
  for (const field of fields) {
    const typeName = field.typeName?.replace(/^\./, "") ?? "";
    const owner = files.find(
      (other) => other !== file && typeName.startsWith(`${other.package ?? ""}.`),
    );
    if (owner?.name !== undefined && owner.name !== null) {
      field.typeName = `.${typeName}`;
      dependencies.add(owner.name);
    }
  }
  file.dependency = [...dependencies];
  file.syntax = "proto3";
}

/**
 * Splits a FileDescriptorSet into its FileDescriptorProtos; the set has only that one repeated
 * field.
 */
function splitFileSet(set: Uint8Array): Uint8Array[] {
  const reader = protobuf.Reader.create(set);
  const files: Uint8Array[] = [];
  while (reader.pos < reader.len) {
    reader.uint32();
    files.push(reader.bytes());
  }
  return files;
}
