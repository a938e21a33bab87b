import { createHash, randomUUID } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { assertNever } from "../../src/utils/assert.ts";

export type S3Operation =
  | "PutObject"
  | "HeadObject"
  | "GetObject"
  | "ListObjectsV2"
  | "DeleteObject"
  | "CreateMultipartUpload"
  | "UploadPart"
  | "CompleteMultipartUpload"
  | "AbortMultipartUpload";

export interface S3Call {
  readonly operation: S3Operation;
  readonly headers: IncomingMessage["headers"];
}

export interface S3Refusal {
  readonly status: number;
  readonly code: string;
  readonly message?: string;
  readonly headers?: Readonly<Record<string, string>>;
}

interface Stored {
  readonly body: Buffer;
  /** Those headers that come back with the object. */
  readonly metadata: Readonly<Record<string, string>>;
}

const refusal = (status: number, code: string, message = code): S3Refusal => ({
  status,
  code,
  message,
});

/**
 * S3 on loopback, as strict as a bucket with Object Lock, for what real servers do seldom: losing
 * an answer, or refusing a request.
 */
export class FakeS3 implements AsyncDisposable {
  readonly calls: S3Call[] = [];
  readonly objects: Map<string, Stored> = new Map();
  /** Uploads that were neither completed nor ended. */
  readonly uploads: Map<
    string,
    { readonly parts: Buffer[]; readonly metadata: Stored["metadata"] }
  > = new Map();
  /** Refuses a request before anything is done. */
  refuse: (call: S3Call) => S3Refusal | null = () => null;
  /** Returns a function that responds in place of this server, as a proxy does, or null. */
  intercept: (call: S3Call) => ((response: ServerResponse) => void) | null = () => null;
  /** Whether the request is carried out, but its answer is lost. */
  loses: (call: S3Call) => boolean = () => false;
  /** After how many bytes the body of a download breaks off, or null to send all of it. */
  breaksAfter: (call: S3Call) => number | null = () => null;
  /** Changes the XML of a successful response, as a proxy or an unusual server might. */
  rewrite: (body: string, call: S3Call) => string = (body) => body;
  /** The most objects on a page of a listing. */
  pageSize = 1000;
  /** The request headers that this server does not know, as some real ones do not. */
  readonly ignored: Set<"range" | "if-none-match"> = new Set();
  readonly #server: Server;

  private constructor() {
    this.#server = createServer((request, response) => {
      this.#serve(request, response).catch((error: unknown) => {
        response.destroy(error instanceof Error ? error : undefined);
      });
    });
  }

  static async start(port = 0): Promise<FakeS3> {
    const fake = new FakeS3();
    fake.#server.listen(port, "127.0.0.1");
    await once(fake.#server, "listening");
    return fake;
  }

  get endpoint(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  count(operation: S3Operation): number {
    return this.calls.filter((call) => call.operation === operation).length;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    this.#server.close();
    await once(this.#server, "close");
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const pieces: Buffer[] = [];
    for await (const piece of request as AsyncIterable<Buffer>) {
      pieces.push(piece);
    }
    const body = Buffer.concat(pieces);
    const url = new URL(request.url ?? "", this.endpoint);
    const call = { operation: operationOf(request, url), headers: request.headers };
    this.calls.push(call);
    const respond = this.intercept(call);
    if (respond !== null) {
      respond(response);
      return;
    }
    const headers = { ...call.headers };
    this.ignored.forEach((name) => delete headers[name]);
    const answer = this.refuse(call) ?? this.#carryOut({ ...call, headers }, url, body);
    if (this.loses(call)) {
      response.destroy();
    } else if ("code" in answer) {
      const text = `<Error><Code>${answer.code}</Code><Message>${answer.message ?? ""}</Message></Error>`;
      response.writeHead(answer.status, { "content-type": "application/xml", ...answer.headers });
      response.end(request.method === "HEAD" ? undefined : text);
    } else {
      response.writeHead(
        answer.headers?.["content-range"] === undefined ? 200 : 206,
        answer.headers,
      );
      const bytes = call.operation === "GetObject" ? this.breaksAfter(call) : null;
      if (bytes === null) {
        const sent =
          typeof answer.body === "string" ? this.rewrite(answer.body, call) : answer.body;
        response.end(request.method === "HEAD" ? undefined : sent);
      } else {
        response.write(Buffer.from(answer.body ?? "").subarray(0, bytes), () =>
          request.socket.end(),
        );
      }
    }
  }

  #carryOut(
    { operation, headers }: S3Call,
    url: URL,
    body: Buffer,
  ):
    | S3Refusal
    | { readonly headers?: Readonly<Record<string, string>>; readonly body?: Buffer | string } {
    const key = decodeURIComponent(url.pathname);
    const upload = url.searchParams.get("uploadId") ?? "";
    const found = this.objects.get(key);
    const isRefused = headers["if-none-match"] === "*" && found !== undefined;
    switch (operation) {
      case "PutObject":
      case "UploadPart": {
        const problem = checksumProblem(headers, body);
        if (problem !== null || isRefused) {
          return problem ?? refusal(412, "PreconditionFailed");
        }
        if (operation === "PutObject") {
          this.objects.set(key, { body, metadata: metadataIn(headers) });
        } else {
          const parts = this.uploads.get(upload)?.parts;
          if (parts === undefined) {
            return refusal(404, "NoSuchUpload");
          }
          parts[Number(url.searchParams.get("partNumber")) - 1] = Buffer.from(body);
        }
        return { headers: { etag: '"1"' } };
      }
      case "CreateMultipartUpload": {
        const id = randomUUID();
        this.uploads.set(id, { parts: [], metadata: metadataIn(headers) });
        const text = `<InitiateMultipartUploadResult><UploadId>${id}</UploadId></InitiateMultipartUploadResult>`;
        return { headers: { "content-type": "application/xml" }, body: text };
      }
      case "CompleteMultipartUpload": {
        const whole = this.uploads.get(upload);
        if (whole === undefined || isRefused) {
          return whole === undefined
            ? refusal(404, "NoSuchUpload")
            : refusal(412, "PreconditionFailed");
        }
        this.uploads.delete(upload);
        this.objects.set(key, { body: Buffer.concat(whole.parts), metadata: whole.metadata });
        const text =
          "<CompleteMultipartUploadResult><ETag>1</ETag></CompleteMultipartUploadResult>";
        return { headers: { "content-type": "application/xml" }, body: text };
      }
      case "AbortMultipartUpload":
        return this.uploads.delete(upload) ? {} : refusal(404, "NoSuchUpload");
      case "HeadObject":
      case "GetObject":
        return found === undefined ? refusal(404, "NoSuchKey") : contentOf(found, headers.range);
      case "ListObjectsV2":
        return { body: this.#page(url) };
      case "DeleteObject":
        this.objects.delete(key);
        return {};
      default:
        return assertNever(operation);
    }
  }

  #page({ pathname, searchParams: query }: URL): string {
    const bucket = pathname.replace(/\/?$/, "/");
    const after = query.get("continuation-token") ?? query.get("start-after") ?? "";
    const keys = [...this.objects.keys()]
      .filter((path) => path.startsWith(`${bucket}${query.get("prefix") ?? ""}`))
      .map((path) => path.slice(bucket.length))
      .filter((key) => key > after)
      .sort();
    const page = keys.slice(0, this.pageSize);
    const isTruncated = page.length < keys.length;
    return [
      `<?xml version="1.0" encoding="UTF-8"?>\n<ListBucketResult><IsTruncated>${isTruncated}</IsTruncated>`,
      ...page.map((key) => `<Contents><Key>${key}</Key></Contents>`),
      isTruncated ? `<NextContinuationToken>${page.at(-1)}</NextContinuationToken>` : "",
      "</ListBucketResult>",
    ].join("");
  }
}

function contentOf(
  { body: whole, metadata }: Stored,
  range: string | undefined,
): { readonly headers: Readonly<Record<string, string>>; readonly body: Buffer } {
  const start = Number(/^bytes=(\d+)-$/.exec(range ?? "")?.[1] ?? 0);
  const body = whole.subarray(start);
  const headers = {
    ...metadata,
    etag: `"${createHash("md5").update(whole).digest("hex")}"`,
    "content-length": String(body.length),
    ...(start === 0
      ? {}
      : { "content-range": `bytes ${start}-${whole.length - 1}/${whole.length}` }),
  };
  return { headers, body };
}

function operationOf({ method }: IncomingMessage, { searchParams }: URL): S3Operation {
  const hasUpload = searchParams.has("uploadId");
  switch (method) {
    case "PUT":
      return hasUpload ? "UploadPart" : "PutObject";
    case "POST":
      return hasUpload ? "CompleteMultipartUpload" : "CreateMultipartUpload";
    case "DELETE":
      return hasUpload ? "AbortMultipartUpload" : "DeleteObject";
    case "HEAD":
      return "HeadObject";
    default:
      return searchParams.has("list-type") ? "ListObjectsV2" : "GetObject";
  }
}

function checksumProblem(headers: S3Call["headers"], body: Buffer): S3Refusal | null {
  const [md5, sha256] = [headers["content-md5"], headers["x-amz-checksum-sha256"]];
  if (md5 === undefined && sha256 === undefined) {
    return refusal(400, "InvalidRequest", "Content-MD5 OR x-amz-checksum- HTTP header is required");
  }
  const [kind, sent] = md5 === undefined ? ["sha256", sha256] : ["md5", md5];
  return createHash(kind).update(body).digest("base64") === sent ? null : refusal(400, "BadDigest");
}

function metadataIn(headers: S3Call["headers"]): Stored["metadata"] {
  return Object.fromEntries(
    Object.entries(headers).flatMap(([name, value]) =>
      name.startsWith("x-amz-meta-") && typeof value === "string" ? [[name, value]] : [],
    ),
  );
}
