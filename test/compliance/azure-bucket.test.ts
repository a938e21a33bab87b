import { ContainerSASPermissions } from "@azure/storage-blob";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { joinPieces, keysIn } from "../../src/backup/backup-destination.ts";
import { openBucket } from "../../src/backup/bucket-providers.ts";
import type { BucketDestination } from "../../src/backup/buckets/bucket-destination.ts";
import { PART_BYTES } from "../../src/backup/buckets/part-size.ts";
import { failureOf, openAzure, piecesOf } from "../support/azure-destination.ts";
import { Azurite, hasAzurite } from "../support/azurite.ts";
import { describeInPrivateSystem } from "../support/private-system.ts";
import { describeBucket } from "./bucket.ts";
import { objectsIn } from "../support/listed-objects.ts";

describe.skipIf(!hasAzurite())("with Azurite", () => {
  describeInPrivateSystem("Azure Blob Storage", import.meta.url, () => {
    describeBucket("an Azure container", async ({ host, environment }) => {
      const server = await Azurite.start();
      const destination = await openBucket("azure", {
        bucket: `${server.account}/backups`,
        endpoint: server.endpoint.replace("127.0.0.1", host),
        credentialsFolder: null,
        tokenHosts: [],
        environment: { ...environment, ...server.environment },
      });
      return {
        destination,
        // Azure has no request that discards uncommitted blocks. It does so itself after a week.
        unfinished: () => Promise.resolve([]),
        close: async () => {
          destination[Symbol.dispose]();
          await server.close();
        },
      };
    });
    describe("the peculiarities of Azure", describePeculiarities);
  });
});

function describePeculiarities(): void {
  let server: Azurite;
  beforeAll(async () => {
    server = await Azurite.start();
  });
  afterAll(() => server?.close());

  const open = (): Promise<BucketDestination> =>
    openAzure(server.endpoint, { environment: server.environment });

  it("stores each key under exactly that name", async () => {
    const destination = await open();
    const names = ["a b", "a+b", "100%", "%2F", "%2e%2e/x", "a?b=c", "a#b", "größe", "$&'<{url}>"];
    const keys = names.map((name) => `odd +%#ä/${name}`);
    for (const key of keys) {
      await destination.write(key, piecesOf(key));
      expect(Buffer.from(await joinPieces(destination.read(key))).toString()).toBe(key);
    }
    expect(await keysIn(destination, "odd +%#ä/")).toEqual(keys.toSorted());
  });

  it("keeps the blocks of two writers of one key apart", async () => {
    const destination = await open();
    async function* overtaken(): AsyncGenerator<Uint8Array, void, void> {
      yield Buffer.alloc(PART_BYTES + 1, 1);
      // The first block has been stored by now, and a second writer stores its own first block.
      const broken = (async function* () {
        yield* piecesOf(Buffer.alloc(PART_BYTES + 1, 2));
        throw new Error("the member is gone");
      })();
      await expect(destination.write("shared", broken)).rejects.toThrow("the member is gone");
    }

    await destination.write("shared", overtaken());

    const content = await joinPieces(destination.read("shared"));
    expect(Buffer.alloc(PART_BYTES + 1, 1).equals(content)).toBe(true);
  });

  it("deletes a blob that has snapshots", async () => {
    const destination = await open();
    await destination.write("snapshots/a", piecesOf("a"));
    await server.client.getBlobClient("snapshots/a").createSnapshot();

    await destination.delete("snapshots/a");

    expect(await keysIn(destination, "snapshots/")).toEqual([]);
  });

  it("recognizes the archive tier", async () => {
    const destination = await open();
    await destination.write("tiers/hot", piecesOf("a"));
    await destination.write("tiers/old", piecesOf("a"));
    await server.client.getBlobClient("tiers/old").setAccessTier("Archive");

    expect(await objectsIn(destination, "tiers/")).toMatchObject([
      { key: "tiers/hot", isCold: false },
      { key: "tiers/old", isCold: true },
    ]);
    await expect(joinPieces(destination.read("tiers/old"))).rejects.toThrow("rehydrate the blob");
  });

  it("tells a missing container from a missing blob", async () => {
    const { endpoint, environment } = server;
    const destination = await openAzure(endpoint, { bucket: "tester/other", environment });

    for (const operation of [
      () => destination.write("a", piecesOf("a")),
      () => joinPieces(destination.read("a")),
      () => keysIn(destination, ""),
      () => destination.delete("a"),
    ]) {
      await expect(operation()).rejects.toThrow("container other does not exist");
    }
  });

  it("needs no more than a SAS with the permissions of the manual", async () => {
    const openWith = async (letters: string): Promise<BucketDestination> => {
      const url = await server.client.generateSasUrl({
        permissions: ContainerSASPermissions.parse(letters),
        expiresOn: new Date(Date.now() + 24 * 3600_000),
      });
      const environment = { AZURE_STORAGE_SAS_TOKEN: new URL(url).search };
      return await openAzure(server.endpoint, { environment, tokenHosts: ["127.0.0.1"] });
    };
    const [writer, reader] = [await openWith("rwdl"), await openWith("rl")];

    await writer.write("sas/a", piecesOf(Buffer.alloc(PART_BYTES + 1)));
    expect((await failureOf(writer.write("sas/a", piecesOf("a")))).code).toBe("EXISTS");
    expect(await keysIn(reader, "sas/")).toEqual(["sas/a"]);
    expect((await joinPieces(reader.read("sas/a"))).length).toBe(PART_BYTES + 1);
    await expect(reader.delete("sas/a")).rejects.toThrow("with the permissions rwdl");
    await writer.delete("sas/a");
    expect(await keysIn(reader, "sas/")).toEqual([]);
  });
}
