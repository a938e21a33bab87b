import { existsSync } from "node:fs";
import { mkdir, rm, symlink, writeFile } from "node:fs/promises";
import type { RequestOptions } from "node:https";
import { dirname, join, relative } from "node:path";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import {
  type ClusterChoice,
  loadClusterConfig,
} from "../../../../src/operator/kube-runtime/cluster-config.ts";
import { textAt } from "../../../../src/utils/json.ts";
import { createTempFolder } from "../../../support/temp-folder.ts";
import { runRaftctl } from "../../cli/raftctl/in-fake-kubernetes.ts";

const DENY = preference("DenyAll");
const ALLOW = preference("AllowAll");
let home = "";

beforeEach(async () => {
  home = await createTempFolder("kuberc-");
  onTestFinished(() => {
    vi.unstubAllEnvs();
    vi.restoreAllMocks();
    return rm(home, { recursive: true });
  });
  await Promise.all(
    ["bin", "other"].map((name) =>
      write(`${name}/login`, `#!/bin/sh\n: >@/ran\necho '{"status": {"token": "${name}"}}'`),
    ),
  );
  await symlink(join(home, "bin/login"), join(home, "bin/link"));
  await writeUser("exec: {command: bin/login}");
});

function preference(policy: string, version = "v1beta1"): string {
  return `apiVersion: kubectl.config.k8s.io/${version}\nkind: Preference\ncredentialPluginPolicy: ${policy}\n`;
}

function allowlist(entry: string, version?: string): string {
  return `${preference("Allowlist", version)}credentialPluginAllowlist: [{${entry}}]\n`;
}

/** Writes a file into the test's home folder. In the text, `@` stands for that folder. */
async function write(name: string, text: string | Buffer): Promise<string> {
  const file = join(home, name);
  await mkdir(dirname(file), { recursive: true });
  await writeFile(file, typeof text === "string" ? text.replaceAll("@", home) : text, {
    mode: 0o700,
  });
  return file;
}

function writeUser(user: string): Promise<string> {
  return write(
    "config",
    `clusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: a, user: {${user}}}]
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a`,
  );
}

/** Returns the Authorization header that a port-forward would send. */
async function logIn(more = {}, choice: ClusterChoice = {}): Promise<string | null> {
  const { config } = loadClusterConfig(
    { kubeconfig: relative(".", join(home, "config")), ...choice },
    { HOME: home, PATH: join(home, "bin"), ...more },
  );
  const options: RequestOptions = {};
  await config.applyToHTTPSOptions(options);
  return textAt(options.headers, "Authorization");
}

describe("a kuberc", () => {
  it.each([
    ["v1beta1", DENY],
    ["v1", preference("DenyAll", "v1")],
    ["a BOM and CRLF", `\uFEFF---\n${DENY}---\n`.replaceAll("\n", "\r\n")],
    ["UTF-16", Buffer.from(`\uFEFF${DENY}`, "utf16le")],
    [
      "JSON",
      JSON.stringify(
        {
          apiVersion: "kubectl.config.k8s.io/v1",
          kind: "Preference",
          credentialPluginPolicy: "DenyAll",
        },
        null,
        "\t",
      ),
    ],
    ["a capitalized Kind", DENY.replace("kind", "Kind")],
    ["a repeated field", `${ALLOW}credentialPluginPolicy: DenyAll`],
    ["several documents", ["[\n", preference("AllowAll", "v9"), DENY, ALLOW].join("--- # next\n")],
  ])("forbids plugins with %s", async (_, text) => {
    vi.spyOn(process.stderr, "write").mockReturnValue(true);
    const file = await write(".kube/kuberc", text);
    await expect(logIn()).rejects.toThrow(`credentialPluginPolicy in ${file} is DenyAll`);
  });

  it("is selected by the option, then the variables, then the home folder", async () => {
    const kuberc = await write(".kube/kuberc", DENY);
    const named = { KUBERC: await write("allow", ALLOW) };
    expect(await logIn(named)).toBe("Bearer bin");
    expect(await logIn({ KUBERC: await write("empty", "") })).toBe("Bearer bin");
    expect(await logIn({ KUBERC: "off" })).toBe("Bearer bin");
    expect(await logIn({ KUBECTL_KUBERC: "False" })).toBe("Bearer bin");
    await expect(logIn({ KUBERC: "" })).rejects.toThrow("DenyAll");
    await expect(logIn(named, { kuberc })).rejects.toThrow("DenyAll");
    await expect(logIn({ KUBERC: "off" }, { kuberc })).rejects.toThrow("cannot be used with");
    await expect(logIn({ KUBERC: join(home, "gone") })).rejects.toThrow("gone cannot be read");
  });

  it.each([
    [preference("denyall"), 'found "denyall"'],
    [preference("Allowlist"), "missing or empty"],
    [`${ALLOW}credentialPluginAllowlist: []`, "must be Allowlist, not AllowAll"],
    [allowlist("command: ./login"), 'normalized path, found "./login"'],
    [allowlist("name: login", "v1"), "[0].command must be"],
    [`${DENY}aliases: [`, "cannot be read"],
    [allowlist("name: a, command: b"), "remove the name"],
    [preference("DenyAll", "v9"), "apiVersion must be"],
  ])("is refused if it is %j", async (text, sentence) => {
    await write(".kube/kuberc", text);
    await expect(logIn()).rejects.toThrow(sentence);
  });

  it.each([
    ["kind: Other", "apiVersion must be"],
    [preference("DenyAll", "v1alpha1"), 'unknown field "credentialPluginPolicy"'],
  ])("is ignored with a warning if it is %j", async (text, sentence) => {
    const warned = vi.spyOn(process.stderr, "write").mockReturnValue(true);
    await write(".kube/kuberc", text);
    expect(await logIn()).toBe("Bearer bin");
    expect(warned).toHaveBeenCalledWith(expect.stringContaining(sentence));
  });
});

describe("the policy for credential plugins", () => {
  it.each([
    ["name: login", "login"],
    ["name: login, command: login", "./bin/login"],
    ["command: @/bin/login", "login"],
    ["command: @/bin/login", "@/other/../bin/login"],
    ["command: login", "login, env: [{name: PATH, value: @/other}]"],
  ])("with %j runs the checked program for %j", async (entry, command) => {
    await write(".kube/kuberc", allowlist(entry));
    await writeUser(`exec: {command: ${command}}`);
    expect(await logIn()).toBe("Bearer bin");
  });

  it.each([
    ["login", "exec: {command: other/login}"],
    ["login", "exec: {command: link}"],
    ["link", "exec: {command: login}"],
    ["bin/login", "exec: {command: bin/login}"],
    ["login", "auth-provider: {name: gcp, config: {cmd-path: @/bin/login}}"],
    ["login", "auth-provider: {name: any, config: {exec: {command: @/bin/login}}}"],
  ])("with %j refuses %j", async (command, user) => {
    await write(".kube/kuberc", allowlist(`command: ${command}`));
    await writeUser(user);
    await expect(logIn()).rejects.toThrow("is not allowed");
  });

  it("does not run a plugin from a relative folder of PATH", async () => {
    await write(".kube/kuberc", allowlist("command: login"));
    await writeUser("exec: {command: login, installHint: install it}");
    await expect(logIn({ PATH: relative(".", join(home, "bin")) })).rejects.toThrow(
      "login was not found: install it",
    );
  });

  it("lets a user with a token work without the plugin", async () => {
    await write(".kube/kuberc", DENY);
    await writeUser("token: own, exec: {command: bin/login}");
    expect(await logIn()).toBe("Bearer own");
  });

  it("applies to commands and to shell completion", async () => {
    vi.stubEnv("KUBERC", "");
    vi.stubEnv("KUBECTL_KUBERC", "");
    const options = ["--kubeconfig", join(home, "config"), "--kuberc", await write("deny", DENY)];
    expect(await runRaftctl("status", ...options)).toEqual([
      78,
      expect.stringContaining("DenyAll"),
    ]);
    await runRaftctl("__complete", "status", ...options, "");
    expect(existsSync(join(home, "ran"))).toBe(false);
  });
});
