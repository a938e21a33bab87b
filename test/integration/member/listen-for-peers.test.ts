import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import * as raft from "../../../src/index.ts";
import { eventually } from "../../support/eventually.ts";
import { freeAddress, freePort } from "../../support/free-port.ts";
import { TallyMachine } from "../../support/tally-machine.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { createTestFolder } from "../../support/test-folder.ts";
import { PATIENT_CALL } from "./patient-calls.ts";

const TOKEN = "a-token-of-enough-letters";

async function start(options: Omit<raft.ListenOptions, "storage">): Promise<raft.RaftNode> {
  const storage = new raft.MemoryStorage();
  const { transport, ...ids } = await raft.listenForPeers({ ...options, storage });
  const stateMachine = new TallyMachine({}, { store: { view: () => storage.stateView() } });
  const node = new raft.RaftNode(
    { ...raft.DEFAULT_RAFT_NODE_OPTIONS, ...ids },
    { ...raft.defaultNodeDependencies(), storage, stateMachine, transport },
  );
  const running = node.run();
  onTestFinished(async () => {
    await Promise.all([node.close(), running]);
  });
  return node;
}

it("adds a later node with addPeer, and refuses one that has lost its storage", async () => {
  const peers = [await freeAddress(), await freeAddress()];
  const founders = await Promise.all(peers.map((address) => start({ address, peers })));
  const address = await freeAddress();
  const later = await start({ address, peers });
  expect(later.position().nodeId).toBe(3);

  await eventually(() =>
    Promise.any(founders.map((node) => node.addPeer(3, address, PATIENT_CALL))),
  );
  await later.read(PATIENT_CALL);
  expect(later.status().confState.voters).toEqual([1, 2, 3]);

  // The node has closed its port, or this would fail with a ListenError.
  await later.close();
  await expect(start({ address, peers })).rejects.toThrow(/as node 3 on another volume/);
});

it("encrypts the token and the data if it has certificates", async () => {
  const folder = await createTestFolder("plain-tls-");
  const [tokenFile, tlsDir] = [join(folder, "token"), join(folder, "tls")];
  const authority = await TestCa.create("nodes");
  const pair = await authority.issue({ ips: ["127.0.0.1"] });
  await writeCertificates(tlsDir, { pair, trusted: [authority] });
  await writeFile(tokenFile, TOKEN);
  const port = await freePort();
  const proxy = await TcpProxy.start(() => ({ host: "127.0.0.1", port }));
  onTestFinished(() => proxy.close());
  let traffic = "";
  proxy.tamper((bytes) => {
    traffic += bytes.toString("latin1");
    return bytes;
  }, "forward");
  const [watched, other] = [`127.0.0.1:${proxy.port}`, await freeAddress()];
  const shared = { peers: [watched, other], tokenFile, tlsDir };

  const [node] = await Promise.all([
    start({ ...shared, address: other }),
    start({ ...shared, address: watched, listen: `127.0.0.1:${port}` }),
  ]);
  await eventually(() => node.propose(Buffer.from("123456789012"), PATIENT_CALL));

  expect(traffic).not.toBe("");
  expect(traffic).not.toMatch(new RegExp(`${TOKEN}|123456789012`));
});

it("needs a token before it listens for other machines", async () => {
  const address = await freeAddress();

  await expect(start({ address, peers: [], listen: "0.0.0.0:1" })).rejects.toThrow(
    "0.0.0.0:1 is not on this machine: set tokenFile on every member",
  );
});
