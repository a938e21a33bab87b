import protobuf from "protobufjs/light.js";
import descriptor from "../../gen/descriptor.json" with { type: "json" };

/** How a field's value is written, in protobuf and in JSON. */
export type FieldKind =
  | { readonly kind: "bool" | "string" | "bytes" }
  | { readonly kind: "integer"; readonly bits: 32 | 64; readonly isSigned: boolean }
  | { readonly kind: "enum"; readonly values: ReadonlyMap<string, number> }
  /** `type` is resolved lazily, because message types can be recursive. */
  | { readonly kind: "message"; readonly type: () => MessageType };

export type FieldType = FieldKind & {
  readonly id: number;
  /** The field's name in the .proto file, which is also the name that etcd writes in JSON. */
  readonly name: string;
  readonly isRepeated: boolean;
  /** The name of the protobuf oneof that the field belongs to, or null. */
  readonly oneof: string | null;
};

export interface MessageType {
  readonly fieldsById: ReadonlyMap<number, FieldType>;
  /** The fields under both spellings that a request may use, such as `range_end` and `rangeEnd`. */
  readonly fieldsByName: ReadonlyMap<string, FieldType>;
}

export interface MethodType {
  readonly request: MessageType;
  readonly response: MessageType;
  readonly isRequestStream: boolean;
  readonly isResponseStream: boolean;
}

const INTEGERS: Readonly<Record<string, Extract<FieldKind, { readonly kind: "integer" }>>> = {
  int32: { kind: "integer", bits: 32, isSigned: true },
  uint32: { kind: "integer", bits: 32, isSigned: false },
  int64: { kind: "integer", bits: 64, isSigned: true },
  uint64: { kind: "integer", bits: 64, isSigned: false },
};

/** Describes the message types of src/proto in as much detail as the JSON conversion needs. */
export class MessageTypes {
  readonly #root: protobuf.Root = protobuf.Root.fromJSON(descriptor);
  readonly #known = new Map<protobuf.Type, MessageType>();

  constructor() {
    this.#root.resolveAll();
  }

  /**
   * Returns the types of the method at `path`, which is `/PACKAGE.SERVICE/METHOD`, or null if
   * src/proto has no such method.
   */
  method(path: string): MethodType | null {
    const [, service = "", name = ""] = path.split("/");
    const found = this.#root.lookup(service, protobuf.Service);
    const method = found instanceof protobuf.Service ? found.methods[name] : undefined;
    if (method === undefined) {
      return null;
    }
    const { resolvedRequestType, resolvedResponseType } = method;
    if (resolvedRequestType === null || resolvedResponseType === null) {
      throw new TypeError(`${path} has messages that src/proto does not define`);
    }
    return {
      request: this.#messageOf(resolvedRequestType),
      response: this.#messageOf(resolvedResponseType),
      isRequestStream: method.requestStream === true,
      isResponseStream: method.responseStream === true,
    };
  }

  #messageOf(type: protobuf.Type): MessageType {
    let message = this.#known.get(type);
    if (message === undefined) {
      const fields = type.fieldsArray.map((field) => this.#fieldOf(field));
      message = {
        fieldsById: new Map(fields.map((field) => [field.id, field])),
        fieldsByName: new Map(
          fields.flatMap((field) => [
            [field.name, field],
            [camelCase(field.name), field],
          ]),
        ),
      };
      this.#known.set(type, message);
    }
    return message;
  }

  #fieldOf(field: protobuf.Field): FieldType {
    return {
      id: field.id,
      name: field.protoName,
      isRepeated: field.repeated,
      oneof: field.partOf?.name ?? null,
      ...this.#kindOf(field),
    };
  }

  #kindOf(field: protobuf.Field): FieldKind {
    const { resolvedType, type } = field;
    if (resolvedType instanceof protobuf.Type) {
      return { kind: "message", type: () => this.#messageOf(resolvedType) };
    }
    if (resolvedType instanceof protobuf.Enum) {
      return { kind: "enum", values: new Map(Object.entries(resolvedType.values)) };
    }
    if (type === "bool" || type === "string" || type === "bytes") {
      return { kind: type };
    }
    const integer = INTEGERS[type];
    if (integer === undefined || field.map) {
      throw new TypeError(`${field.fullName} is of a type that no message of etcd has: ${type}`);
    }
    return integer;
  }
}

function camelCase(name: string): string {
  return name.replaceAll(/_(.)/g, (_all, letter: string) => letter.toUpperCase());
}
