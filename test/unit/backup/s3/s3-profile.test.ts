import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:https";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, it, onTestFinished, vi } from "vitest";
import { failureOf } from "../../../support/gcs-bucket.ts";
import { TestCa } from "../../../support/test-certificates.ts";
import { createTestFolder } from "../../../support/test-folder.ts";
import { start, useTestCredentials } from "./fake-bucket.ts";

useTestCredentials();

async function file(content: string): Promise<string> {
  const path = join(await createTestFolder("aws-profile-"), "file");
  await writeFile(path, content);
  return path;
}

async function useProfile(name: string | undefined, config: string): Promise<void> {
  vi.stubEnv("AWS_ACCESS_KEY_ID", undefined);
  vi.stubEnv("AWS_SECRET_ACCESS_KEY", undefined);
  vi.stubEnv("AWS_PROFILE", name);
  vi.stubEnv("AWS_CONFIG_FILE", await file(config));
}

const keys = (id: string): string => `aws_access_key_id = ${id}\naws_secret_access_key = s\n`;
const PRINTED = JSON.stringify({ Version: 1, AccessKeyId: "printed", SecretAccessKey: "s" });
const CONFIG = `[default]\n${keys("usual")}region = garage
[profile prod]\n${keys("prod")}region = eu-central-1
[profile plain]\n${keys("plain")}
[profile program]\ncredential_process = echo '${PRINTED}'
[profile expired]\ncredential_process = sh -c "echo hush >&2; exit 1"
[profile sso]\nsso_start_url = https://login.test/start
`;

it.each([
  [undefined, undefined, "usual in garage"],
  ["prod", undefined, "prod in eu-central-1"],
  ["prod", "eu-north-1", "prod in eu-north-1"],
  ["plain", undefined, "plain in us-east-1"],
  ["program", undefined, "printed in us-east-1"],
])("with the profile %s and AWS_REGION %s, signs as %s", async (profile, region, signer) => {
  await useProfile(profile, CONFIG);
  vi.stubEnv("AWS_REGION", region);
  const { server, destination } = await start();

  await destination.delete("a");

  const signed = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(
    server.calls[0]?.headers.authorization ?? "",
  );
  expect(signed?.slice(1).join(" in ")).toBe(signer);
});

it("names a misspelled profile, and those that exist", async () => {
  await useProfile("pord", CONFIG);

  await expect(start()).rejects.toMatchObject({
    code: "REFUSED",
    message: expect.stringMatching(/profile pord, .* one of default, prod, /) as string,
  });
});

it.each([
  ["expired", "its credential_process has failed"],
  ["sso", "invalid SSO credentials"],
])("says at once why the profile %s gives no credentials", async (profile, why) => {
  await useProfile(profile, CONFIG);
  const { server, destination } = await start({ patienceMs: 3_600_000 });

  const { message } = await failureOf(destination.delete("a"));

  expect(message).toMatch(new RegExp(`the AWS profile ${profile} cannot be used: .*${why}`));
  expect(message).not.toContain("hush");
  expect(server.calls).toEqual([]);
});

/** Starts a server that accepts every request, and returns its URL and the file of its CA. */
async function startSecure(): Promise<{ readonly endpoint: string; readonly bundle: string }> {
  const authority = await TestCa.create("private");
  const { key, certificate } = await authority.issue();
  const server = createServer({ key, cert: certificate }, (_request, response) => response.end());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const endpoint = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  return { endpoint, bundle: await file(authority.certificate) };
}

it.each(["ca_bundle", "AWS_CA_BUNDLE"])("trusts the CA that %s names", async (setting) => {
  const { endpoint, bundle } = await startSecure();
  const isVariable = setting === "AWS_CA_BUNDLE";
  await useProfile(undefined, `[default]\n${keys("a")}ca_bundle = ${isVariable ? "/no" : bundle}`);
  vi.stubEnv("AWS_CA_BUNDLE", isVariable ? bundle : undefined);
  const { destination } = await start({ endpoint });

  await expect(destination.delete("a")).resolves.toBeUndefined();
});

it("does not retry a token server whose certificate is not trusted", async () => {
  await useProfile(
    "role",
    `${CONFIG}[profile role]\nrole_arn = arn:aws:iam::1:role/r\nsource_profile = prod`,
  );
  vi.stubEnv("AWS_ENDPOINT_URL_STS", (await startSecure()).endpoint);
  const { destination } = await start({ patienceMs: 3_600_000 });

  await expect(destination.delete("a")).rejects.toMatchObject({
    code: "REFUSED",
    message: expect.stringContaining("certificate of the AWS profile role is not") as string,
  });
});
