import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { LocalStore } from "../../../src/operator/local-host/local-store.ts";
import {
  hasReleasedHistory,
  RELEASES,
  releasedBuild,
  SUPPORTED_RELEASE,
} from "../../suites/roll/released-build.ts";
import { eventually } from "../../support/eventually.ts";
import { fullOnly } from "../../support/full-only.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";
import { note } from "../../support/note.ts";
import { sized } from "../../support/test-size.ts";

const SPEC = "  replicas: 3\n  resources: { limits: { memory: 256Mi } }\n";
const PATIENT = "--timeout=600";

const isHere = await hasReleasedHistory();
const releases = sized({ short: [SUPPORTED_RELEASE], full: RELEASES }).map((release) => ({
  release,
  name: release.commit.slice(0, 8),
}));

/**
 * Released programs ignore RAFTCTL_CLIENT_PORT, but they avoid the peer ports of a deleted cluster
 * in the same folder. This records such a cluster with the default client ports of three members.
 */
async function reserveDefaultPorts(root: string): Promise<void> {
  const folder = join(root, "elsewhere", "deleted");
  await mkdir(folder, { recursive: true });
  const ports = Object.fromEntries(
    [2379, 2381, 2383].map((peer, ordinal) => [ordinal, { peer, client: 0, http: 0, admin: 0 }]),
  );
  const { signal } = new AbortController();
  await new LocalStore({ folder }).change((state) => ({ ...state, ports }), signal);
}

/** Returns the message of the condition MembersTooOld, if the cluster has it. */
async function adviceOf({ root }: RaftctlProcess): Promise<string | undefined> {
  const { resource } = await new LocalStore({ folder: join(root, "default", "it") }).read();
  return resource?.status?.conditions?.find(({ type }) => type === "MembersTooOld")?.message;
}

/**
 * The old programs write the folder, not a stored copy of one: only they can leave a cluster that
 * runs, which is what an upgrade meets.
 */
describe.each(releases)(
  "the folder of release $name (needs the repository's history)",
  ({ release }) => {
    let program: readonly [string, ...string[]] = [process.execPath];

    beforeAll(async () => {
      const folder = await releasedBuild(release, note);
      program = [process.execPath, join(folder, "dist/cli/raftctl.js")];
    });

    /** Runs the cluster `it` with the old program, and writes into it with that program. */
    async function runReleased(raftctl: RaftctlProcess): Promise<ReturnType<typeof raftctl.start>> {
      await reserveDefaultPorts(raftctl.root);
      const released = raftctl.up({}, ["-f", raftctl.manifest], program);
      const { endpoint } = await raftctl.ready();
      expect(endpoint).not.toBe("127.0.0.1:2379");
      const put = raftctl.start(["kv", "put", "greeting", "hello", PATIENT], {}, program);
      expect(await put.finished).toMatchObject({ code: 0 });
      return released;
    }

    async function expectGreeting(raftctl: RaftctlProcess): Promise<void> {
      const got = await raftctl.succeed("kv", "get", "greeting", "--json", PATIENT);
      expect(JSON.parse(got)).toEqual([{ key: "greeting", value: "hello", modRevision: 2 }]);
    }

    it.skipIf(!isHere)("with a running cluster: shows, stops and continues it", async () => {
      const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
      const released = await runReleased(raftctl);

      const status = await raftctl.succeed("status", "it", "--json", PATIENT);
      expect(JSON.parse(status)).toMatchObject({ members: [{}, {}, {}] });
      await raftctl.succeed("local", "stop", "it", PATIENT);
      expect(await released.finished).toMatchObject({ code: 0 });
      await raftctl.succeed("local", "up", "it", "--detach", PATIENT);

      await expectGreeting(raftctl);
    });

    it.skipIf(!isHere)(
      "with a cluster whose program was killed: takes its nodes over",
      async () => {
        const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
        const released = await runReleased(raftctl);
        released.child.kill("SIGKILL");
        await released.finished;

        await raftctl.succeed("local", "up", "it", "--detach", PATIENT);

        if (release !== SUPPORTED_RELEASE) {
          await eventually(async () => expect(await adviceOf(raftctl)).toContain("local stop"));
          await raftctl.succeed("local", "stop", "it", PATIENT);
          await raftctl.succeed("local", "up", "it", "--detach", PATIENT);
        }
        await expectGreeting(raftctl);
        expect(await adviceOf(raftctl)).toBeUndefined();
      },
    );

    fullOnly?.it.skipIf(!isHere)(
      "with a deleted cluster: creates it again from its kept data",
      async () => {
        const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
        const released = await runReleased(raftctl);
        const deleted = raftctl.start(["local", "delete", "it", PATIENT], {}, program);
        expect(await deleted.finished).toMatchObject({ code: 0 });
        expect(await released.finished).toMatchObject({ code: 0 });

        await raftctl.succeed("local", "up", "it", "--detach", PATIENT);

        await expectGreeting(raftctl);
      },
    );
  },
);
