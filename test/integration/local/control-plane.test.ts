import { existsSync } from "node:fs";
import { cp, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { expect, it } from "vitest";
import { eventually } from "../../support/eventually.ts";
import { Informer, namesIn } from "../../support/informer.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import { RaftctlProcess } from "../../support/raftctl-process.ts";

const PROGRAM = findKubeApiServer() ?? "";
const SPEC = `  replicas: 2
  resources: { limits: { memory: 256Mi } }
  tls: { client: { mode: Require } }
`;
const MAPS = "/api/v1/namespaces/default/configmaps";

async function create(server: KubeApiServer, name: string): Promise<void> {
  await eventually(async () => {
    const { status, body } = await server.call("POST", MAPS, { metadata: { name } });
    // An earlier attempt whose response was lost may have created the object.
    expect([201, 409], body).toContain(status);
  });
}

/** Waits until the watching client and the API server's own cache have exactly these objects. */
async function expectShown(
  { server, informer }: { readonly server: KubeApiServer; readonly informer: Informer },
  names: readonly string[],
): Promise<void> {
  await eventually(async () => {
    expect(informer.names, String(informer.lastError)).toEqual(names);
    const cached = await server.call("GET", `${MAPS}?resourceVersion=0`);
    expect(namesIn(JSON.parse(cached.body))).toEqual(names);
  });
}

it.skipIf(!existsSync(PROGRAM))(
  "a running kube-apiserver shows the right objects after a recovery and each kind of restore (needs kube-apiserver)",
  async () => {
    const raftctl = await RaftctlProcess.create(SPEC, { elections: "restarting" });
    const up = ["local", "up", "-f", raftctl.manifest, "--detach"];
    await raftctl.succeed(...up, "--timeout=600");
    const { folder, endpoint } = await raftctl.ready();
    const files = { "ca.crt": await readFile(join(folder, "tls", "ca.crt"), "utf8") };
    await using server = await KubeApiServer.start(PROGRAM, { address: endpoint, files });
    using informer = new Informer(server, MAPS);
    const plane = { server, informer };
    await create(server, "kept");

    // An earlier copy of its volume makes it-0 a survivor that lagged.
    const volume = (name: string): string => join(folder, "volumes", name);
    const lagging = join(raftctl.root, "lagging");
    await raftctl.succeed("local", "stop", "it");
    await cp(volume("0"), lagging, { recursive: true });
    await raftctl.succeed(...up, "--timeout=600");
    await create(server, "lost");
    await expectShown(plane, ["kept", "lost"]);
    await raftctl.succeed("local", "stop", "it");
    await Promise.all(["0", "1"].map((name) => rm(volume(name), { recursive: true })));
    await rename(lagging, volume("0"));
    expect((await raftctl.run(...up, "--timeout=1")).code).toBe(69);
    await eventually(async () =>
      expect((await raftctl.run("recover", "it")).stderr).toMatch(/^begin a new .* --from it-0\b/m),
    );

    const recovered = await raftctl.succeed("recover", "it", "--from=it-0", "--yes", "--json");

    await create(server, "new");
    await expectShown(plane, ["kept", "new"]);
    expect(JSON.parse(recovered)).toMatchObject({ revisionRaised: true });

    // Both restores begin with the same backup, so only a raised revision tells them apart.
    const backup = join(raftctl.root, "it.snapshot");
    await raftctl.succeed("snapshot", "save", backup);
    await create(server, "mistake");
    await expectShown(plane, ["kept", "mistake", "new"]);
    for (const name of ["once", "twice"]) {
      await raftctl.succeed("restore", "it", "--from", backup, "--yes");
      await create(server, name);
      await expectShown(plane, ["kept", "new", name]);
    }

    // The new cluster gets the old one's address and certificates, as it would on Kubernetes.
    await create(server, "unsaved");
    await expectShown(plane, ["kept", "new", "twice", "unsaved"]);
    const copyCertificates = async (from: string, to: string): Promise<void> => {
      for (const name of ["authority", "tls"]) {
        await cp(join(from, name), join(to, name), { recursive: true, dereference: true });
      }
    };
    const retained = join(raftctl.root, "retained");
    await copyCertificates(folder, retained);
    await raftctl.succeed("local", "delete", "it", "--data", "--yes");
    await raftctl.succeed("snapshot", "restore", backup, "it");
    await copyCertificates(retained, folder);
    const samePort = { RAFTCTL_CLIENT_PORT: endpoint.split(":")[1] ?? "" };
    const started = await raftctl.start([...up, "--timeout=600"], samePort).finished;
    expect(started).toMatchObject({ code: 0 });
    expect((await raftctl.ready()).endpoint).toBe(endpoint);
    await create(server, "anew");
    await expectShown(plane, ["anew", "kept", "new"]);
  },
);
