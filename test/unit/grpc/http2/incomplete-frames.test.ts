import { describe, expect, it } from "vitest";
import { UNFINISHED_MS } from "../../../../src/grpc/http2/http2-connection.ts";
import { ERROR_CODE, FLAG, FRAME } from "../../../../src/grpc/http2/protocol.ts";
import { REQUEST_BLOCK, TestConnection, frameBytes } from "./connection-harness.ts";

const BODY = Buffer.from(Array.from({ length: 10_000 }, (_, at) => at));
const DATA = frameBytes({ type: FRAME.DATA, flags: FLAG.END_STREAM, streamId: 1 }, BODY);
const headers = (streamId: number, flags: number = FLAG.END_HEADERS): Buffer =>
  frameBytes({ type: FRAME.HEADERS, flags, streamId }, REQUEST_BLOCK);

describe("frames that are not complete", () => {
  it.each([9, 10, 5000])("pass their first %i bytes on, if they are DATA", async (cutAt) => {
    const opened = await TestConnection.open({ isMemoryShort: true });

    await opened.feed(headers(1), DATA.subarray(0, cutAt));
    opened.clock.advance(2 * UNFINISHED_MS);
    const [request] = opened.requests;
    expect([request?.body.length, request?.events, opened.heldBytes]).toEqual([cutAt - 9, [], 0]);
    await opened.feed(DATA.subarray(cutAt), headers(3));

    expect([request?.body.equals(BODY), request?.events]).toEqual([true, ["end"]]);
    expect([opened.requests.length, opened.goaway()]).toEqual([2, null]);
  });

  it("reset a closed stream only once", async () => {
    const opened = await TestConnection.open();
    await opened.request(1);

    for (let at = 0; at < DATA.length; at += 1000) {
      await opened.feed(DATA.subarray(at, at + 1000));
    }

    expect(opened.frames().map(({ type }) => type)).toEqual([FRAME.RST_STREAM]);
  });

  it("do not end a connection that keeps sending, even if memory is short", async () => {
    const opened = await TestConnection.open({ isMemoryShort: true });
    await opened.feed(headers(1).subarray(0, 10));

    for (const id of [1, 3, 5, 7]) {
      expect(opened.heldBytes).toBe(REQUEST_BLOCK.length);
      opened.clock.advance(0.9 * UNFINISHED_MS);
      await opened.feed(headers(id).subarray(10), headers(id + 2).subarray(0, 10));
    }

    expect([opened.requests.length, opened.goaway()]).toEqual([4, null]);
  });

  it.each([
    ["a frame", headers(1).subarray(0, 10)],
    ["a header block", headers(1, 0)],
  ])("end a connection that leaves %s unfinished", async (_what, bytes) => {
    const opened = await TestConnection.open();
    await opened.feed(bytes);
    expect(opened.heldBytes).toBe(REQUEST_BLOCK.length);

    opened.clock.advance(UNFINISHED_MS + 100);
    await opened.feed();
    expect(opened.goaway()).toBe(ERROR_CODE.ENHANCE_YOUR_CALM);
    opened.socket.destroy();
    await opened.feed();
    expect(opened.heldBytes).toBe(0);
  });

  it("hold no more than the limit for headers while memory is short", async () => {
    const opened = await TestConnection.open({ isMemoryShort: true });

    await opened.feed(frameBytes({ type: FRAME.HEADERS, streamId: 1 }, BODY));
    expect(opened.goaway()).toBeNull();
    await opened.feed(frameBytes({ type: FRAME.CONTINUATION, streamId: 1 }, BODY));

    expect(opened.goaway()).toBe(ERROR_CODE.ENHANCE_YOUR_CALM);
  });
});
