import { request } from "node:http";
import { Registry } from "prom-client";
import { beforeEach, describe, expect, it } from "vitest";
import { HealthServer } from "../../../../src/operator/kube-runtime/http.ts";
import { textAt } from "../../../../src/utils/json.ts";
import {
  METRICS_ACCESS_DEFAULTS,
  MetricsAccess,
} from "../../../../src/operator/kube-runtime/metrics-access.ts";
import { type Logger, SILENT_LOGGER } from "../../../../src/utils/logger.ts";
import { ManualClock } from "../../../support/manual-clock.ts";
import { type ApiHarness, startApi } from "./api-harness.ts";

const PROMETHEUS = {
  username: "system:serviceaccount:monitoring:prometheus",
  uid: "u-1",
  groups: ["system:serviceaccounts"],
  extra: { "authentication.kubernetes.io/pod-name": ["prometheus-0"] },
};
const USERS: Readonly<Record<string, typeof PROMETHEUS>> = {
  "t-prometheus": PROMETHEUS,
  "t-other": PROMETHEUS,
  "t-stranger": { ...PROMETHEUS, username: "stranger" },
};

interface World extends AsyncDisposable {
  readonly server: ApiHarness["server"];
  readonly clock: ManualClock;
  readonly access: MetricsAccess;
  readonly logged: string[];
  /** How many tokens the API server was asked about. */
  reviews(): number;
}

async function startWorld(options: Partial<typeof METRICS_ACCESS_DEFAULTS> = {}): Promise<World> {
  const api = await startApi();
  const { server, client } = api;
  server.review = (plural, spec) => {
    if (plural === "tokenreviews") {
      const user = USERS[textAt(spec, "token") ?? ""];
      return user === undefined ? { error: "unknown token" } : { authenticated: true, user };
    }
    return { allowed: textAt(spec, "user") === PROMETHEUS.username };
  };
  const clock = new ManualClock();
  const logged: string[] = [];
  const logger: Logger = {
    ...SILENT_LOGGER,
    warn: (message, fields) => void logged.push(`${message} ${JSON.stringify(fields)}`),
  };
  return {
    server,
    clock,
    logged,
    access: new MetricsAccess(
      { ...METRICS_ACCESS_DEFAULTS, ...options },
      { client, clock, logger },
    ),
    reviews: () => server.requests.filter(({ path }) => path.endsWith("/tokenreviews")).length,
    [Symbol.asyncDispose]: () => api[Symbol.asyncDispose](),
  };
}

describe("access to the metrics", () => {
  it("is for users whom the API server allows to get them", async () => {
    await using world = await startWorld();

    expect(await world.access.statusFor("Bearer t-prometheus")).toBe(200);
    expect(await world.access.statusFor("Bearer t-stranger")).toBe(403);
    expect(await world.access.statusFor("Bearer t-unknown")).toBe(401);
    expect(world.server.requests[1]?.body?.["spec"]).toEqual({
      user: PROMETHEUS.username,
      uid: PROMETHEUS.uid,
      groups: PROMETHEUS.groups,
      extra: PROMETHEUS.extra,
      nonResourceAttributes: { path: "/metrics", verb: "get" },
    });
  });

  it.each([undefined, "", "Bearer ", "Basic dDpw", "t-prometheus"])(
    "needs no review to refuse %j",
    async (authorization) => {
      await using world = await startWorld();

      expect(await world.access.statusFor(authorization)).toBe(401);
      expect(world.server.requests).toEqual([]);
    },
  );

  it("is remembered for a short time, if it was granted, and for so many tokens", async () => {
    await using world = await startWorld({ rememberMs: 1000, rememberedMax: 1 });
    const { access, clock } = world;
    const reviewsFor = async (token: string): Promise<number> => {
      const before = world.reviews();
      await access.statusFor(`Bearer ${token}`);
      return world.reviews() - before;
    };

    expect(await reviewsFor("t-prometheus")).toBe(1);
    clock.advance(999);
    expect(await reviewsFor("t-prometheus")).toBe(0);
    clock.advance(1);
    expect(await reviewsFor("t-prometheus")).toBe(1);
    expect(await reviewsFor("t-other")).toBe(1);
    expect(await reviewsFor("t-prometheus")).toBe(1);
    expect(await reviewsFor("t-stranger")).toBe(1);
    expect(await reviewsFor("t-stranger")).toBe(1);
  });

  it("takes one review for all requests with a token, and few at the same time", async () => {
    await using world = await startWorld({ rememberMs: 0, reviewsMax: 1 });
    const { access } = world;

    const tokens = ["t-prometheus", "t-prometheus", "t-other"];
    const together = await Promise.all(tokens.map((token) => access.statusFor(`Bearer ${token}`)));

    expect(together).toEqual([200, 200, 503]);
    expect(world.reviews()).toBe(1);
    expect(await access.statusFor("Bearer t-other")).toBe(200);
  });

  it.each([
    ["refuses", { kind: "status", status: 403, message: "no right for t-prometheus" }, "no right"],
    ["cannot be reached", { kind: "reset" }, "no answer from the API server"],
    ["does not answer", { kind: "hang" }, "timeout"],
  ] as const)(
    "is not known if the API server %s, which is logged once, without the token",
    async (_what, fault, reason) => {
      await using world = await startWorld({ timeoutMs: fault.kind === "hang" ? 50 : 5000 });
      world.server.fail(() => true, fault);

      expect(await world.access.statusFor("Bearer t-prometheus")).toBe(503);
      expect(await world.access.statusFor("Bearer t-prometheus")).toBe(503);

      expect(world.logged).toEqual([expect.stringContaining(reason)]);
      expect(world.logged.join()).not.toContain("t-prometheus");
    },
  );
});

describe("a health server with access control", () => {
  let port: number;

  /** Unlike `fetch`, this sends the path as it is. */
  function get(path: string, token?: string): Promise<{ status?: number; challenge?: string }> {
    const headers = token === undefined ? {} : { authorization: `Bearer ${token}` };
    return new Promise((resolve, reject) => {
      request({ host: "127.0.0.1", port, path, headers, agent: false }, (response) => {
        const { statusCode: status, headers: received } = response;
        const challenge = received["www-authenticate"];
        response.resume().on("end", () => {
          resolve({
            ...(status === undefined ? {} : { status }),
            ...(challenge === undefined ? {} : { challenge }),
          });
        });
      })
        .on("error", reject)
        .end();
    });
  }

  beforeEach(async () => {
    const world = await startWorld();
    const health = new HealthServer(
      { host: "127.0.0.1", port: 0 },
      {
        registry: new Registry(),
        readiness: () => [],
        logger: SILENT_LOGGER,
        access: world.access,
      },
    );
    port = await health.listen();
    return async () => {
      await health.close();
      await world[Symbol.asyncDispose]();
    };
  });

  it("shows the metrics only to a token that may get them", async () => {
    expect(await get("/metrics")).toEqual({ status: 401, challenge: "Bearer" });
    expect(await get("/metrics", "t-unknown")).toEqual({ status: 401, challenge: "Bearer" });
    expect(await get("/metrics", "t-stranger")).toEqual({ status: 403 });
    expect(await get("/metrics", "t-prometheus")).toEqual({ status: 200 });
  });

  it.each(["/metrics?x", "/./metrics", "/%2e/metrics", "//x/metrics", "/healthz/../metrics"])(
    "does not show them at %s without a token",
    async (path) => {
      expect(await get(path)).toEqual({ status: 401, challenge: "Bearer" });
    },
  );

  it.each(["/healthz", "/livez", "/readyz", "/readyz?verbose"])(
    "answers probes of %s",
    async (path) => {
      expect(await get(path)).toEqual({ status: 200 });
    },
  );
});
