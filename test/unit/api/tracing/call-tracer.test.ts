import { expect, it } from "vitest";
import { proposeCommand } from "../../../../src/api/propose-command.ts";
import { ResponseHeaders } from "../../../../src/api/response-header.ts";
import { AuditLog } from "../../../../src/api/tracing/audit-log.ts";
import { createTracer } from "../../../../src/api/tracing/call-tracer.ts";
import { SlowLog } from "../../../../src/api/tracing/slow-log.ts";
import { RPC_CODE, RpcError } from "../../../../src/grpc/rpc-error.ts";
import { BusyTime } from "../../../../src/utils/busy-time.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { KvDriver, put } from "../../../support/kv-driver.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { fakeNode } from "../../../support/service-fakes.ts";

function setup() {
  const clock = new ManualClock();
  const diskTime = new BusyTime();
  const lines: object[] = [];
  const write = (msg: string, fields?: object): void => void lines.push({ msg, ...fields });
  const logger = { ...SILENT_LOGGER, info: write, warn: write };
  const { machine } = new KvDriver();
  const tracer = createTracer(
    { service: "etcdserverpb.KV", name: "Put", kind: "unary" },
    "client",
    {
      slowMs: 500,
      auditedPrefixes: [Buffer.from("a/")],
      clock,
      diskTime,
      slow: new SlowLog({ clock, logger }),
      audit: new AuditLog({ clock, logger }),
      activity: { note: () => undefined },
      meters: { of: () => null },
      machine: () => machine,
    },
  );
  const begin = (name = "ann", peer = "127.0.0.1:1") =>
    tracer({ caller: { kind: "user", name, revision: 1 }, identity: null, peer });
  return { clock, diskTime, lines, begin };
}

it("divides the time of a slow call, even while the disk still hangs", () => {
  const { clock, diskTime, lines, begin } = setup();
  const [quick, slow] = [begin(), begin()];
  slow.keys = { key: Buffer.from("a\n\u001B[2J") };
  slow.enter("queue");
  clock.advance(100);
  quick.end(RPC_CODE.OK);
  slow.enter("consensus");
  clock.advance(30);
  diskTime.begin(clock.now());
  clock.advance(700);
  slow.end(RPC_CODE.UNKNOWN);

  expect(lines).toMatchObject([
    {
      user: "ann",
      key: String.raw`a\x0a\x1b[2J`,
      cause: "disk",
      durationMs: 830,
      queueMs: 100,
      consensusMs: 30,
      diskMs: 700,
    },
  ]);
});

it("limits the lines about slow calls, and leaves some for other users", () => {
  const { clock, lines, begin } = setup();
  const traces = Array.from({ length: 200 }, (_, at) => begin(at < 100 ? "ann" : `user-${at}`));
  clock.advance(501);
  traces.forEach((trace) => trace.end(RPC_CODE.OK));
  expect(lines).toHaveLength(50);
  expect(lines[10]).toMatchObject({ user: "user-100" });

  clock.advance(10_000);
  expect(lines.slice(50)).toEqual([{ msg: "more slow requests were not logged", count: 150 }]);
});

it("counts every failed login in a bounded number of lines", () => {
  const { clock, lines, begin } = setup();
  for (let at = 0; at < 3000; at += 1) {
    begin(at < 1000 ? "ann" : `user-${at}`, `127.0.0.1:${at}`).end(RPC_CODE.UNAUTHENTICATED);
  }
  expect(lines).toHaveLength(1001);

  clock.advance(10_000);
  expect(lines.slice(1001)).toMatchObject([
    { user: "ann", client: "127.0.0.1", repeats: 999 },
    { event: "loginFailed", repeats: 1000 },
  ]);
});

it.each([
  [RPC_CODE.UNKNOWN, [{ outcome: "UNKNOWN", changes: [{ op: "put", key: "a/1" }] }]],
  [RPC_CODE.UNAVAILABLE, []],
])("records a write that failed with code %i only if it may be applied", async (code, expected) => {
  const { lines, begin } = setup();
  const node = fakeNode({ propose: () => Promise.reject(new RpcError(code, "failed")) });
  const call = { deadlineMs: 1, caller: null, peer: "127.0.0.1:1", trace: begin() };

  await expect(
    proposeCommand(put("a/1", "v"), call, { node, headers: new ResponseHeaders() }),
  ).rejects.toThrow("failed");

  expect(lines).toMatchObject(expected);
});
