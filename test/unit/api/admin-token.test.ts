import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { AdminToken, AdminTokenError } from "../../../src/api/admin-token.ts";
import { applySteps } from "../../../src/api/pipeline/apply-steps.ts";
import { requireToken } from "../../../src/api/pipeline/authenticate.ts";
import { RPC_CODE } from "../../../src/grpc/rpc-error.ts";
import { SILENT_LOGGER } from "../../../src/utils/logger.ts";
import { ManualClock } from "../../support/manual-clock.ts";

const folder = mkdtempSync(join(tmpdir(), "token-"));
afterAll(() => rmSync(folder, { recursive: true }));
const GOOD = "0123456789abcdef";
const OTHER = "fedcba9876543210";

function tokenFile(text: string): string {
  const path = join(mkdtempSync(join(folder, "t-")), "token");
  writeFileSync(path, text);
  return path;
}

function setup(text = `${GOOD}\n`) {
  const path = tokenFile(text);
  const clock = new ManualClock();
  return { path, clock, token: new AdminToken({ path }, { clock, logger: SILENT_LOGGER }) };
}

describe("admin token", () => {
  it("accepts both tokens during a rotation, and then retires the old one", () => {
    const { path, clock, token } = setup();
    const after = (file: string, text: string) => {
      writeFileSync(file, text);
      clock.advance(1000);
      return [
        token.accepts(`Bearer ${GOOD}`),
        token.accepts(`Bearer ${OTHER}`),
        token.tokens().retired,
      ];
    };

    expect(after(`${path}.accepted`, `\uFEFF${GOOD}\r\n\r\n${OTHER}\r\n`)).toEqual([
      true,
      true,
      [],
    ]);
    expect(after(path, OTHER)).toEqual([true, true, []]);
    expect(after(`${path}.accepted`, "too short")).toEqual([true, true, []]);
    expect(after(`${path}.accepted`, "")).toEqual([false, true, [GOOD]]);
  });

  it("leaves the streams of a token open that was overwritten without a rotation", () => {
    const { path, clock, token } = setup();
    writeFileSync(path, OTHER);
    clock.advance(1000);

    expect(token.tokens()).toEqual({ current: OTHER, others: [], retired: [] });
  });

  it.each([
    [`Bearer ${GOOD}`, true],
    [`bearer ${GOOD}`, true],
    [`Bearer ${GOOD}x`, false],
    [`Bearer ${OTHER}`, false],
    [GOOD, false],
    ["Bearer ", false],
    ["", false],
    [null, false],
  ])("for the header %j is accepted: %s", (header, accepted) => {
    expect(setup().token.accepts(header)).toBe(accepted);
  });

  it.each(["", "\n", "short", "has a space in the middle", "ü".repeat(20)])(
    "refuses to start with the file %j",
    (text) => {
      expect(() => setup(text)).toThrow(AdminTokenError);
    },
  );

  it("refuses to start without the file, naming it", () => {
    const clock = new ManualClock();

    expect(() => new AdminToken({ path: "/no/such" }, { clock, logger: SILENT_LOGGER })).toThrow(
      "/no/such",
    );
  });

  it("takes a changed file without a restart", () => {
    const { path, clock, token } = setup();

    writeFileSync(`${path}.new`, OTHER);
    renameSync(`${path}.new`, path);
    clock.advance(1000);

    expect(token.accepts(`Bearer ${OTHER}`)).toBe(true);
    expect(token.accepts(`Bearer ${GOOD}`)).toBe(false);
  });

  it("gives calls to other nodes the token that is in the file by then", () => {
    const { path, clock, token } = setup();
    expect(token.authorization()).toBe(`Bearer ${GOOD}`);

    writeFileSync(`${path}.new`, `${OTHER}\n`);
    renameSync(`${path}.new`, path);
    clock.advance(1000);

    expect(token.authorization()).toBe(`Bearer ${OTHER}`);
  });

  it("keeps the last good token when the file goes bad", () => {
    const { path, clock, token } = setup();

    writeFileSync(path, "");
    clock.advance(1000);
    expect(token.accepts(`Bearer ${GOOD}`)).toBe(true);
    rmSync(path);
    clock.advance(1000);

    expect(token.accepts(`Bearer ${GOOD}`)).toBe(true);
    expect(token.accepts("Bearer ")).toBe(false);
  });

  it("guards a service by the headers of its calls", () => {
    const { token } = setup();
    const { admit } = applySteps({ name: "x.Y", methods: [] }, [requireToken(token)]);
    const call = (authorization: string | null): void =>
      admit?.({ header: (name) => (name === "authorization" ? authorization : null) });

    for (const wrong of [null, "", "Bearer ", `Basic ${GOOD}`, `Bearer ${GOOD}x`]) {
      expect(() => call(wrong)).toThrow(
        expect.objectContaining({ code: RPC_CODE.UNAUTHENTICATED }),
      );
    }
    expect(() => call(`Bearer ${GOOD}`)).not.toThrow();
    expect(admit).toBeDefined();
  });
});
