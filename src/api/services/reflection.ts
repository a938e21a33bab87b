import { SERVER_REFLECTION } from "../../gen/methods.ts";
import type { grpc } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import { type RpcService, streamMethod } from "../../grpc/rpc.ts";
import type { ProtoFiles } from "../proto-files.ts";

type Request = grpc.reflection.v1.ServerReflectionRequest;
type Response = grpc.reflection.v1.ServerReflectionResponse.$Properties;

/**
 * Creates the gRPC reflection service for src/proto, under both its `v1` and `v1alpha` names.
 * `names` are the services that it lists.
 */
export function reflectionServices(names: readonly string[]): readonly RpcService[] {
  let files: Promise<ProtoFiles> | null = null;
  // The descriptors are loaded lazily, because few clients use reflection and they take longer to
  // load than the node itself.
  const load = async (): Promise<ProtoFiles> =>
    new (await import("../proto-files.ts")).ProtoFiles();
  async function* answerAll(requests: AsyncIterable<Request>): AsyncIterable<Response> {
    for await (const request of requests) {
      const answer = toAnswer(request, { files: await (files ??= load()), names });
      yield { validHost: request.host, originalRequest: request, ...answer };
    }
  }
  return [SERVER_REFLECTION.name, "grpc.reflection.v1alpha.ServerReflection"].map((name) => ({
    name,
    methods: [streamMethod(SERVER_REFLECTION.ServerReflectionInfo, answerAll)],
  }));
}

function toAnswer(
  request: Request,
  { files, names }: { readonly files: ProtoFiles; readonly names: readonly string[] },
): Response {
  switch (request.messageRequest) {
    case "listServices":
      return { listServicesResponse: { service: names.map((name) => ({ name })) } };
    case "fileByFilename":
      return toFiles(files.byName(request.fileByFilename ?? ""), request.fileByFilename);
    case "fileContainingSymbol":
      return toFiles(
        files.bySymbol(request.fileContainingSymbol ?? ""),
        request.fileContainingSymbol,
      );
    case "fileContainingExtension":
      return notFound(request.fileContainingExtension?.containingType);
    case "allExtensionNumbersOfType":
      return notFound(request.allExtensionNumbersOfType);
    default:
      return {
        errorResponse: {
          errorCode: RPC_CODE.INVALID_ARGUMENT,
          errorMessage: "the request is empty: set one field of message_request",
        },
      };
  }
}

function toFiles(found: readonly Uint8Array[] | null, what: string | null | undefined): Response {
  return found === null
    ? notFound(what)
    : { fileDescriptorResponse: { fileDescriptorProto: [...found] } };
}

/**
 * Returns a NOT_FOUND reflection response. Requests for extensions always get it, because proto3
 * has no extensions.
 */
function notFound(what: string | null | undefined): Response {
  const errorMessage = `there is no ${what ?? ""} here`;
  return { errorResponse: { errorCode: RPC_CODE.NOT_FOUND, errorMessage } };
}
