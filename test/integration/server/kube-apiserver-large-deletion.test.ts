import { existsSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { etcdserverpb } from "../../../src/gen/proto.js";
import { eventually } from "../../support/eventually.ts";
import { Informer, namesIn } from "../../support/informer.ts";
import { findKubeApiServer, KubeApiServer } from "../../support/kube-apiserver.ts";
import { newFolder, startNode } from "../../support/test-members.ts";
import { WatchClient } from "../../support/watch-client.ts";

const { DeleteRangeRequest, DeleteRangeResponse } = etcdserverpb;
const program = findKubeApiServer() ?? "";
const MAPS = "/api/v1/namespaces/default/configmaps";
const STORED = "/registry/configmaps/default/";

it.skipIf(!existsSync(program))(
  "a kube-apiserver and an informer recover from a deletion that ends their watch (needs kube-apiserver)",
  async () => {
    const node = await startNode({ folder: await newFolder() });
    await node.bootstrap();
    const { client: address } = node.addresses;
    await using server = await KubeApiServer.start(program, { address: null, files: {} }, [
      `--etcd-servers=http://${address}`,
      "--watch-cache=true",
    ]);
    using informer = new Informer(server, MAPS);
    const create = async (name: string, data: object = {}): Promise<void> => {
      const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name }, data };
      expect((await server.call("POST", MAPS, map)).status).toBe(201);
    };
    const expectEverywhere = (names: readonly string[]): Promise<void> =>
      eventually(async () => {
        // With this version, the watch cache responds without asking the store.
        const cached = await server.call("GET", `${MAPS}?resourceVersion=0`);
        expect([informer.names, namesIn(JSON.parse(cached.body))]).toEqual([names, names]);
      });
    const large = Array.from({ length: 22 }, (_, at) => `large-${10 + at}`);
    await create("kept");
    for (const name of large) {
      await create(name, { value: "x".repeat(1_000_000) });
    }
    await expectEverywhere(["kept", ...large]);
    // This watch asks for the same events as the watch cache does.
    const witness = WatchClient.connect(address, { hasOwnConnection: true });
    onTestFinished(() => witness.leave());
    witness.create({ key: STORED, rangeEnd: `${STORED}~`, prevKv: true });
    expect(await witness.next()).toMatch(/created$/);

    const connection = await node.connectClient();
    onTestFinished(() => connection.close());
    const range = { key: Buffer.from(`${STORED}large-`), rangeEnd: Buffer.from(`${STORED}large.`) };
    const request = DeleteRangeRequest.encode(range).finish();
    const { message } = await connection.unary("/etcdserverpb.KV/DeleteRange", request);
    const revision = DeleteRangeResponse.decode(message!).header!.revision!;

    expect(await witness.receive()).toMatchObject({ events: [], compactRevision: revision + 1 });
    await expectEverywhere(["kept"]);
    await create("later");
    await expectEverywhere(["kept", "later"]);
  },
);
