import { isAlias, isMap, isNode, isScalar, isSeq } from "yaml";
import type { Alias, Pair, YAMLMap } from "yaml";
import { isJsonObject, within } from "../../operator/crd/schema.ts";
import { YamlError } from "./source-text.ts";

/** The line and the source text of a value in a YAML file, for error messages. */
export interface SourceValue {
  readonly line: number;
  /** A scalar as written, but without quotes; empty for a mapping or list. */
  readonly text: string;
}

/**
 * The most values that the aliases of one YAML document may expand to. A manifest that an API
 * server accepts has far fewer.
 */
const ALIASED_MAX = 20_000;

/** Converts the syntax tree of a YAML document to JSON by kubectl's rules. */
export class Converter {
  readonly sources: Map<string, SourceValue> = new Map();
  readonly #lineOf: (offset: number) => number;
  readonly #anchors = new Map<string, { readonly value: unknown; readonly size: number }>();
  /**
   * The number of YAML values converted so far, including those that aliases expand to. It is used
   * to measure how many values each anchor stands for, so that the expansion of aliases can be
   * limited.
   */
  #size = 0;
  #aliased = 0;

  constructor(lineOf: (offset: number) => number) {
    this.#lineOf = lineOf;
  }

  /**
   * Converts a YAML node to JSON, and records its source under `path`. `key` is the node of the
   * field's name, if the value has one. @throws YamlError
   */
  read(node: unknown, path: string, key: unknown = node): unknown {
    const text = isScalar(node) ? (node.source ?? "") : "";
    this.sources.set(path, { line: this.#line(text === "" ? key : node), text });
    if (isAlias(node)) {
      return this.#unfold(node);
    }
    const before = this.#size;
    this.#size += 1;
    const value = this.#convert(node, path);
    if (isNode(node) && node.anchor !== undefined) {
      this.#anchors.set(node.anchor, { value, size: this.#size - before });
    }
    return value;
  }

  #convert(node: unknown, path: string): unknown {
    if (isMap(node)) {
      return this.#fields(node, path);
    }
    if (isSeq(node)) {
      return node.items.map((item, at) => this.read(item, `${path}[${at}]`));
    }
    const value = isScalar(node) ? node.value : null;
    // When the file was decoded, bytes that are not UTF-8 were replaced with U+FFFD. The YAML
    // values are checked for that character, rather than the whole file, because such bytes do no
    // harm in comments.
    if (typeof value === "string" && value.includes("\uFFFD")) {
      throw new YamlError(
        "has characters that are not in UTF-8: save it as UTF-8",
        this.#line(node),
      );
    }
    return value;
  }

  #fields(node: YAMLMap, path: string): unknown {
    const fields = new Map<string, unknown>();
    for (const pair of node.items) {
      const { key, value } = pair;
      if (!isScalar(key) || key.value === null) {
        throw new YamlError("the name of a field must be a string", this.#line(key));
      }
      if (typeof key.value === "symbol") {
        this.#merge(fields, pair, path);
      } else {
        const name = key.toString();
        fields.set(name, this.read(value, within(path, name), key));
      }
    }
    return Object.fromEntries(fields);
  }

  /**
   * Applies a YAML merge key (`<<`), which copies the fields of other mappings. If several mappings
   * have a field, the first one wins. As in kubectl, and unlike in other YAML readers, merged
   * fields override those written above the merge key.
   */
  #merge(fields: Map<string, unknown>, { key, value }: Pair, path: string): void {
    for (const source of [this.read(value, within(path, "<<"), key)].flat().toReversed()) {
      if (!isJsonObject(source)) {
        throw new YamlError("<< takes a mapping, or a list of them", this.#line(key));
      }
      for (const [name, inner] of Object.entries(source)) {
        fields.set(name, inner);
      }
    }
  }

  #unfold(alias: Alias): unknown {
    const target = this.#anchors.get(alias.source);
    if (target === undefined) {
      throw new YamlError(
        `*${alias.source} has no &${alias.source} above it; a string that begins with * needs quotes`,
        this.#line(alias),
      );
    }
    this.#size += target.size;
    this.#aliased += target.size;
    if (this.#aliased > ALIASED_MAX) {
      throw new YamlError(`has aliases for more than ${ALIASED_MAX} values`, this.#line(alias));
    }
    return target.value;
  }

  #line(node: unknown): number {
    return this.#lineOf(isNode(node) ? (node.range?.[0] ?? 0) : 0);
  }
}
