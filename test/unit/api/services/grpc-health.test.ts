import { describe, expect, it } from "vitest";
import { CLUSTER_PARTY } from "../../../../src/fairness/party.ts";
import { GrpcHealth } from "../../../../src/api/services/grpc-health.ts";
import { grpc } from "../../../../src/gen/proto.js";
import type { RpcContext } from "../../../../src/grpc/rpc.ts";
import { RPC_CODE } from "../../../../src/grpc/rpc-error.ts";
import { wholeAnswer } from "../../../support/whole-answer.ts";

const { HealthCheckRequest, HealthCheckResponse, HealthListResponse } = grpc.health.v1;
const { SERVING, NOT_SERVING, SERVICE_UNKNOWN } = HealthCheckResponse.ServingStatus;

function contextOf(signal: AbortSignal = new AbortController().signal): RpcContext {
  return {
    deadlineMs: Number.POSITIVE_INFINITY,
    signal,
    stopping: new AbortController().signal,
    peer: "127.0.0.1:50000",
    identity: null,
    caller: null,
    party: CLUSTER_PARTY,
    header: () => null,
    setTrailer: () => undefined,
    onEnd: () => undefined,
    endUnread: () => undefined,
  };
}

async function call(health: GrpcHealth, name: string, service = ""): Promise<Uint8Array> {
  const method = health.service.methods.find((candidate) => candidate.name === name);
  if (method?.kind !== "unary") {
    throw new Error(`${name} is unary`);
  }
  const request = HealthCheckRequest.encode({ service }).finish();
  return await wholeAnswer(await method.call(request, contextOf()));
}

async function check(health: GrpcHealth, service?: string): Promise<number> {
  return HealthCheckResponse.decode(await call(health, "Check", service)).status;
}

/** The statuses that a watch is told, one by one. */
function watch(health: GrpcHealth, service: string, signal: AbortSignal) {
  const method = health.service.methods.find(({ name }) => name === "Watch");
  if (method?.kind !== "stream") {
    throw new Error("Watch is a stream");
  }
  async function* requests(): AsyncIterable<Uint8Array> {
    yield HealthCheckRequest.encode({ service }).finish();
  }
  const answers = method.call(requests(), contextOf(signal))[Symbol.asyncIterator]();
  return async (): Promise<number | null> => {
    const { value, done } = await answers.next();
    return done === true ? null : HealthCheckResponse.decode(value).status;
  };
}

describe("gRPC's health checks", () => {
  it("tell whether the node serves", async () => {
    const health = new GrpcHealth(["", "etcdserverpb.KV"]);
    expect(await check(health)).toBe(NOT_SERVING);

    health.setServing(true);

    expect(await check(health)).toBe(SERVING);
    expect(await check(health, "etcdserverpb.KV")).toBe(SERVING);
    const { statuses } = HealthListResponse.decode(await call(health, "List"));
    expect(Object.keys(statuses)).toEqual(["", "etcdserverpb.KV"]);
    expect(statuses["etcdserverpb.KV"]?.status).toBe(SERVING);
  });

  it("know no other service", async () => {
    await expect(check(new GrpcHealth([""]), "x")).rejects.toMatchObject({
      code: RPC_CODE.NOT_FOUND,
      message: "this port has no service x",
    });
  });

  it("tell a watch every change until its client leaves", async () => {
    const health = new GrpcHealth([""]);
    const client = new AbortController();
    const next = watch(health, "", client.signal);

    expect(await next()).toBe(NOT_SERVING);
    health.setServing(false);
    health.setServing(true);
    expect(await next()).toBe(SERVING);
    const last = next();
    client.abort();

    expect(await last).toBeNull();
  });

  it("tell a watch of an unknown service so, and keep it open", async () => {
    const client = new AbortController();
    const next = watch(new GrpcHealth([""]), "x", client.signal);

    expect(await next()).toBe(SERVICE_UNKNOWN);
    const last = next();
    client.abort();

    expect(await last).toBeNull();
  });
});
