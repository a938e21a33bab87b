import { once } from "node:events";
import { createServer, type Http2Server, type ServerHttp2Stream, type Settings } from "node:http2";
import { connect } from "node:net";
import { afterEach, describe, expect, it } from "vitest";
import { ClientStream, type HeaderFields } from "../../../src/grpc/http2/client-stream.ts";
import { SlabPool } from "../../../src/grpc/http2/slab-pool.ts";
import { eventually } from "../../support/eventually.ts";

/** What the stream has told. */
interface Heard {
  readonly headers: HeaderFields[];
  readonly data: Buffer[];
  closed: Error | null | undefined;
}

describe("a client's stream on a connection of its own, beside node:http2", () => {
  let server: Http2Server;
  let stream: ClientStream | null = null;

  afterEach(() => {
    stream?.destroy();
    server.close();
  });

  async function open(
    settings: Settings,
    serve: (served: ServerHttp2Stream) => void,
  ): Promise<{ readonly stream: ClientStream; readonly heard: Heard }> {
    server = createServer({ settings });
    server.on("stream", serve);
    server.on("sessionError", () => undefined);
    server.listen(0, "127.0.0.1");
    await once(server, "listening");
    const address = server.address();
    const port = typeof address === "object" && address !== null ? address.port : 0;
    const heard: Heard = { headers: [], data: [], closed: undefined };
    const opened = new ClientStream(
      {
        fields: [
          { name: ":method", value: "POST" },
          { name: ":scheme", value: "http" },
          { name: ":authority", value: "peer" },
          { name: ":path", value: "/echo" },
        ],
      },
      {
        socket: connect({ host: "127.0.0.1", port, noDelay: true }),
        slabs: new SlabPool(),
        listener: {
          receiveHeaders: (fields) => void heard.headers.push(fields),
          receiveData: (bytes) => void heard.data.push(Buffer.from(bytes)),
          closed: (error) => {
            heard.closed = error;
          },
        },
      },
    );
    stream = opened;
    return { stream: opened, heard };
  }

  const echo = (served: ServerHttp2Stream): void => {
    served.respond({ ":status": 200 }, { waitForTrailers: true });
    served.on("wantTrailers", () => served.sendTrailers({ "grpc-status": "0" }));
    served.pipe(served);
  };

  it("carries messages of any size both ways, through windows of a thousand bytes", async () => {
    const { stream, heard } = await open({ initialWindowSize: 1000 }, echo);
    const messages = [1, 0, 999, 70_000, 300_000].map((bytes, at) => Buffer.alloc(bytes, 65 + at));
    const written: number[] = [];

    for (const [at, message] of messages.entries()) {
      stream.write([Buffer.of(at), message], () => written.push(at));
    }
    stream.end();

    await eventually(() => expect(heard.headers).toHaveLength(2));
    const sent = Buffer.concat(messages.flatMap((message, at) => [Buffer.of(at), message]));
    expect(Buffer.concat(heard.data).equals(sent)).toBe(true);
    expect(written).toEqual([0, 1, 2, 3, 4]);
    expect(heard.headers.map((fields) => [...fields])).toMatchObject([
      [[":status", "200"], expect.anything()],
      [["grpc-status", "0"]],
    ]);
  });

  it("answers a PING, and takes headers that fill more than one frame", async () => {
    const long = "x".repeat(10_000);
    const pinged: unknown[] = [];
    const { heard } = await open({}, (served) => {
      served.session?.ping((error) => pinged.push(error));
      served.respond({ ":status": 200, a: long.slice(0, 7000), b: long.slice(0, 7000) });
    });

    await eventually(() => expect(pinged).toEqual([null]));
    expect(heard.headers[0]?.get("b")).toBe(long.slice(0, 7000));
  });

  it("tells with which code the server has reset it", async () => {
    const { heard } = await open({}, (served) => served.close(8));

    await eventually(() => expect(heard.closed).toBeInstanceOf(Error));
    expect(heard.closed?.message).toBe("the peer ended the stream with HTTP/2 code 8");
  });

  it("calls back for no message that the server has not taken", async () => {
    const { stream, heard } = await open({ initialWindowSize: 1000 }, (served) =>
      served.respond({ ":status": 200 }),
    );
    // The headers follow the server's settings. Until those arrive, the window is much larger.
    await eventually(() => expect(heard.headers).toHaveLength(1));
    const written: string[] = [];
    stream.write([Buffer.alloc(900)], () => written.push("first"));
    await eventually(() => expect(written).toEqual(["first"]));

    stream.write([Buffer.alloc(900)], () => written.push("second"));
    stream.destroy();

    await eventually(() => expect(heard.closed).toBe(null));
    expect(written).toEqual(["first"]);
  });
});
