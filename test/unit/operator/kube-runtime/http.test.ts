import { Server } from "node:net";
import { Registry } from "prom-client";
import { describe, expect, it, onTestFinished, vi } from "vitest";
import { HealthServer } from "../../../../src/operator/kube-runtime/http.ts";
import { RuntimeMetrics } from "../../../../src/operator/kube-runtime/runtime-metrics.ts";
import { ListenError } from "../../../../src/utils/listen.ts";
import { SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { systemError } from "../../../support/system-errors.ts";

async function start(
  causes: readonly string[],
  host = "127.0.0.1",
): Promise<{
  readonly server: HealthServer;
  readonly port: number;
  readonly get: (path: string, method?: string) => Promise<{ status: number; text: string }>;
}> {
  const registry = new Registry();
  new RuntimeMetrics({ registry }).reconcileTotal.inc({ controller: "c", result: "success" });
  const server = new HealthServer(
    { host, port: 0 },
    { registry, readiness: () => causes, logger: SILENT_LOGGER, access: null },
  );
  const port = await server.listen();
  return {
    server,
    port,
    get: async (path, method = "GET") => {
      const response = await fetch(`http://127.0.0.1:${port}${path}`, { method });
      return { status: response.status, text: await response.text() };
    },
  };
}

describe("health server", () => {
  it("is alive whatever else is broken, and not ready with the causes", async () => {
    const { server, get } = await start(["LIST pods: 403", "not every kind has been listed yet"]);

    expect(await get("/healthz")).toEqual({ status: 200, text: "ok\n" });
    expect(await get("/readyz?verbose")).toEqual({
      status: 503,
      text: "LIST pods: 403\nnot every kind has been listed yet\n",
    });
    await server.close();
  });

  it("is ready without causes, and tells its metrics by controller-runtime's names", async () => {
    const { server, get } = await start([]);

    expect((await get("/readyz")).status).toBe(200);
    const { text } = await get("/metrics");
    for (const name of [
      'controller_runtime_reconcile_total{controller="c",result="success"} 1',
      "controller_runtime_reconcile_errors_total",
      "controller_runtime_reconcile_time_seconds",
      "controller_runtime_active_workers",
      "controller_runtime_max_concurrent_reconciles",
      "controller_runtime_reconcile_panics_total",
      "workqueue_depth",
      "workqueue_adds_total",
      "workqueue_retries_total",
      "workqueue_queue_duration_seconds",
      "workqueue_work_duration_seconds",
      "rest_client_requests_total",
      "leader_election_master_status",
    ]) {
      expect(text).toContain(name);
    }
    await server.close();
  });

  it("answers 404 and 405 to what it does not have", async () => {
    const { server, get } = await start([]);

    expect((await get("/")).status).toBe(404);
    expect((await get("/healthz", "POST")).status).toBe(405);
    await server.close();
    await server.close();
  });

  it.each(["EAFNOSUPPORT", "EADDRNOTAVAIL"] as const)(
    "listens on IPv4 where a machine without IPv6 answers %s",
    async (code) => {
      const spy = vi.spyOn(Server.prototype, "listen").mockImplementationOnce(function (
        this: Server,
      ) {
        process.nextTick(() => this.emit("error", systemError(code, "listen")));
        return this;
      });
      onTestFinished(() => spy.mockRestore());

      const { server, get } = await start([], "::");

      expect((await get("/healthz")).status).toBe(200);
      expect(spy.mock.calls.map(([address]) => address)).toMatchObject([
        { host: "::" },
        { host: "0.0.0.0" },
      ]);
      await server.close();
    },
  );

  it("says which port it could not have", async () => {
    const { server, port } = await start([]);
    const second = new HealthServer(
      { host: "127.0.0.1", port },
      { registry: new Registry(), readiness: () => [], logger: SILENT_LOGGER, access: null },
    );

    await expect(second.listen()).rejects.toThrow(ListenError);
    await expect(second.listen()).rejects.toThrow(
      `cannot listen on 127.0.0.1:${port} for health and metrics: the address is in use`,
    );
    await server.close();
  });
});
