import { rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { readCertificates } from "../../../src/tls/pem.ts";
import { eventually } from "../../support/eventually.ts";
import { onlyBlockWith, readCommands } from "../../support/manual.ts";
import { poll } from "../../support/poll.ts";
import { LocalSite, runAtSites } from "./local-site.ts";

const BLOCKS = readCommands("docs/operating/standby.md", "nobody");
const SET_UP = onlyBlockWith(BLOCKS, "trust east west").text;
const TRUST_FUNCTION = SET_UP.slice(0, SET_UP.indexOf("trust east west"));
const PROMOTE = ["promote", "--cluster=it", "--yes", "--timeout=120"];

/** Waits until the members trust exactly so many CAs for clients. */
function untilTrusting(site: LocalSite, count: number): Promise<void> {
  return eventually(async () => {
    const loaded = await site.condition("CertificatesLoaded");
    expect(loaded?.reason).toBe("Loaded");
    expect(loaded?.message.split("client CAs")[1]?.match(/[\da-f]{64}/g)).toHaveLength(count);
  });
}

it("keeps a client of the lost site working through the manual's failback", async () => {
  const [lost, west] = await Promise.all([LocalSite.start(), LocalSite.start()]);
  await runAtSites({ east: lost, west }, SET_UP);
  await lost.apply();
  const old = await poll("the Secret verifies both sites", async () => {
    const secret = await lost.secret();
    return readCertificates(secret["ca.crt"] ?? "").length === 2 ? secret : null;
  });
  expect(await lost.put(old, "1 before")).toBe("OK");
  const mirror = await west.follow(lost);
  await west.apply();
  await untilTrusting(west, 2);

  mirror.child.kill();
  await Promise.all([mirror.finished, lost.raftctl.succeed("local", "stop")]);
  await west.raftctl.succeed(...PROMOTE, "--source-is-gone", "--accept-data-loss");
  await west.apply();
  expect(await west.put(old, "2 failed over")).toBe("OK");

  const east = await LocalSite.start();
  await east.follow(west);
  await east.apply({ trustsOther: false });
  await runAtSites(
    { east, west },
    TRUST_FUNCTION + onlyBlockWith(BLOCKS, "ca west other-site").text,
  );
  const current = await west.secret();
  await east.apply();
  await Promise.all([untilTrusting(east, 2), untilTrusting(west, 3)]);
  expect(await west.put(old, "3 rebuilt")).toBe("OK");
  expect(await west.put(current, "4 restarted")).toBe("OK");

  await runAtSites({ east, west }, `${TRUST_FUNCTION}trust east west`);
  await untilTrusting(west, 2);
  expect(await west.put(old, "refused")).not.toBe("OK");

  // On a busy machine the fencing may exceed its time limit, and is then asked for again.
  const promoted = await poll("the fencing ends within its time limit", async () => {
    const tried = await east.raftctl.run(...PROMOTE);
    return tried.stdout.includes("were not copied within") ? null : tried;
  });
  expect(promoted).toMatchObject({ code: 0 });
  await east.apply();
  expect(await west.put(current, "fenced")).not.toBe("OK");
  expect(await east.put(current, "5 back")).toBe("OK");

  await rm(join(east.folder, "secrets/other-site"), { recursive: true });
  await eventually(async () =>
    expect((await east.condition("CertificatesLoaded"))?.reason).toBe("SecretUnusable"),
  );
  using client = east.connect(current);
  expect(await client.keys()).toEqual([
    "1 before",
    "2 failed over",
    "3 rebuilt",
    "4 restarted",
    "5 back",
  ]);
});
