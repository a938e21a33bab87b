import { readdir, rm } from "node:fs/promises";
import { ListMultipartUploadsCommand } from "@aws-sdk/client-s3";
import { describe } from "vitest";
import { FolderDestination } from "../../src/backup/folder-destination.ts";
import { S3Destination } from "../../src/backup/s3/s3-destination.ts";
import { installS3Server, S3Server } from "../support/s3-server.ts";
import { describeDestination } from "./backup-destination.ts";
import { createTempFolder } from "../support/temp-folder.ts";

describeDestination("FolderDestination", async () => {
  const root = await createTempFolder("backups-");
  return {
    destination: new FolderDestination(root),
    unfinished: async () =>
      (await readdir(root, { recursive: true })).filter((name) => name.endsWith(".part")),
    close: () => rm(root, { recursive: true }),
  };
});

const program = installS3Server();

describe.skipIf(program === null)("with an S3 server (needs pip)", () => {
  describeDestination("S3Destination", async () => {
    const server = await S3Server.start(program ?? "");
    Object.assign(process.env, server.environment);
    const { endpoint } = server;
    const destination = new S3Destination({
      bucket: "backups",
      endpoint,
      region: null,
      isPathStyle: true,
    });
    return {
      destination,
      unfinished: async () => {
        const request = new ListMultipartUploadsCommand({ Bucket: "backups" });
        const { Uploads = [] } = await server.client.send(request);
        return Uploads.map(({ Key = "" }) => Key);
      },
      close: async () => {
        destination[Symbol.dispose]();
        await server.close();
      },
    };
  });
});
