// Used by gen.mjs: makes the text of src/gen/methods.ts, the table of all gRPC methods.
import protobuf from "protobufjs/light.js";

const DECLARATIONS = `/** A gRPC method. \`Request\` and \`Response\` are the codecs of its messages. */
interface Method<Shape, Request, Response> {
  readonly name: string;
  /** The method's path, as \`/package.Service/Method\`. */
  readonly path: string;
  readonly shape: Shape;
  readonly request: Request;
  readonly response: Response;
}`;

const nameOf = ({ fullName }) => fullName.slice(1);

function servicesIn(namespace) {
  return (namespace.nestedArray ?? []).flatMap((inner) =>
    inner instanceof protobuf.Service ? [inner] : servicesIn(inner),
  );
}

/** Returns the method's kind of streaming, as `RpcShape` in src/grpc/rpc.ts names it. */
function shapeOf(method) {
  if (method.responseStream) {
    return method.requestStream ? "bidi_stream" : "server_stream";
  }
  if (method.requestStream) {
    throw new Error(
      `${nameOf(method)} streams only its requests, which src/grpc does not support: declare its response as a stream too`,
    );
  }
  return "unary";
}

/** Returns the constant of one service. For example, `ManagedUsers` becomes `MANAGED_USERS`. */
function constantOf(service) {
  const constant = service.name.replaceAll(/(?<=[a-z])(?=[A-Z])/g, "_").toUpperCase();
  const types = [];
  const values = [];
  for (const method of service.methodsArray) {
    const { name } = method;
    const shape = shapeOf(method);
    const request = nameOf(method.resolvedRequestType);
    const response = nameOf(method.resolvedResponseType);
    types.push(`  readonly ${name}: Method<"${shape}", typeof ${request}, typeof ${response}>;`);
    values.push(
      `  ${name}: { name: "${name}", path: "/${nameOf(service)}/${name}", shape: "${shape}", request: ${request}, response: ${response} },`,
    );
  }
  return [
    `export const ${constant}: {`,
    "  readonly name: string;",
    ...types,
    "} = {",
    `  name: "${nameOf(service)}",`,
    ...values,
    "};",
  ].join("\n");
}

/** Returns the module's text. `descriptor` is the JSON form of all files in src/proto. */
export function methodTable(descriptor) {
  const services = servicesIn(protobuf.Root.fromJSON(descriptor).resolveAll());
  const packages = new Set(services.map((service) => nameOf(service).split(".")[0]));
  const header = `// Generated from src/proto by scripts/gen.mjs: change that and run npm run gen.
import { ${[...packages].join(", ")} } from "./proto.js";`;
  return `${[header, DECLARATIONS, ...services.map(constantOf)].join("\n\n")}\n`;
}
