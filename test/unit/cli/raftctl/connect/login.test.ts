import { describe, expect, it } from "vitest";
import { COMMANDS } from "../../../../../src/cli/raftctl/commands.ts";
import { parseCommandLine } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import { givenLogin } from "../../../../../src/cli/raftctl/connect/login.ts";
import type { Login } from "../../../../../src/etcd-client/kv-client.ts";

function login(
  options: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): Login | null {
  const line = parseCommandLine(["get", "a", ...options], {
    invocation: "raftctl",
    commands: COMMANDS,
  });
  if (line.kind !== "command") {
    throw new Error(`read as ${line.kind}`);
  }
  return givenLogin({ command: line.command, environment });
}

const ANN = { name: "ann", password: "a:b" };

describe("the user of a command", () => {
  it("comes with its password, or each apart, by options or etcdctl's variables", () => {
    expect(login([])).toBeNull();
    expect(login(["--login", "ann:a:b"])).toEqual(ANN);
    expect(login(["--login=ann", "--password=a:b"])).toEqual(ANN);
    expect(login(["--login=ann"], { ETCDCTL_PASSWORD: "a:b" })).toEqual(ANN);
    expect(login([], { ETCDCTL_USER: "ann:a:b" })).toEqual(ANN);
    expect(login([], { ETCDCTL_USER: "ann", ETCDCTL_PASSWORD: "a:b" })).toEqual(ANN);
    expect(login(["--login=ann:a:b"], { ETCDCTL_USER: "root:x" })).toEqual(ANN);
  });

  it("may have a colon in its name if the password is given apart", () => {
    expect(login(["--login=a:b", "--password=c"])).toEqual({ name: "a:b", password: "c" });
    const variables = { ETCDCTL_USER: "a:b", ETCDCTL_PASSWORD: "c" };
    expect(login([], variables)).toEqual({ name: "a:b", password: "c" });
    expect(login(["--login=ann:a:b"], variables)).toEqual(ANN);
    expect(login([], { ETCDCTL_USER: "ann:a:b", ETCDCTL_PASSWORD: "" })).toEqual(ANN);
  });

  it("needs a name and a password", () => {
    expect(() => login(["--login=ann"])).toThrow("user ann has no password: add it as");
    expect(() => login(["--password=x"])).toThrow("--login must be the name of a user");
    expect(() => login(["--login="])).toThrow("--login must be the name of a user");
  });
});
