import { Metadata } from "@grpc/grpc-js";
import { expect, it } from "vitest";
import { NoMembersError } from "../../../../../src/cli/raftctl/connect/client-target.ts";
import { failureText, worded } from "../../../../../src/cli/raftctl/connect/failure-texts.ts";
import { SOURCE_ADVICE } from "../../../../../src/cli/raftctl/mirror/source-options.ts";
import { sideOf } from "../../../../../src/cli/raftctl/mirror/target-side.ts";
import { usage } from "../../../../../src/cli/raftctl/shell/command-line.ts";
import { callFailed } from "../../../../../src/etcd-client/call-failure.ts";
import { EtcdError, type EtcdFailure } from "../../../../../src/etcd-client/etcd-error.ts";
import { CertificateError } from "../../../../../src/tls/pem.ts";

function handshake(kind: "untrustedServer" | "refusesCertificate"): EtcdFailure {
  return { kind: "handshake", endpoint: "a:1", problem: { kind, isReachable: true } };
}

const NO_LOGIN = callFailed({
  method: "Range",
  writes: false,
  endpoint: "a:1",
  error: Object.assign(new Error("refused"), {
    code: 3,
    details: "etcdserver: user name is empty",
    metadata: new Metadata(),
  }),
}).failure;

it.each([
  [
    handshake("untrustedServer"),
    "give that CA with --cacert",
    "give that CA as ca.crt in the Secret, or with --from-cacert",
  ],
  [
    handshake("refusesCertificate"),
    "has signed, with --cert and --key",
    "has signed, as tls.crt and tls.key in the Secret, or with --from-cert and --from-key",
  ],
  [
    NO_LOGIN,
    "log in with --login NAME:PASSWORD",
    "log in with username and password in the Secret, or with --from-login NAME:PASSWORD",
  ],
])("names the options of a mirror's source in its advice (%#)", (failure, usual, ofSource) => {
  expect(failureText(failure)).toContain(usual);
  expect(failureText(failure, SOURCE_ADVICE)).toContain(ofSource);
});

it.each([
  [null, 69],
  [NO_LOGIN, 78],
])("exits as unavailable if any member was, and else as the first (%#)", (second, exitCode) => {
  const members = [
    { endpoint: "a:1", failure: { kind: "closedTenant", tenant: "t" } as const },
    { endpoint: "b:1", failure: second },
  ];

  expect(worded(new EtcdError({ kind: "everyMember", members }))).toMatchObject({ exitCode });
});

it.each([
  [new NoMembersError("not running"), "SourceUnreachable"],
  [new CertificateError("no certificate"), "SourceUnreachable"],
  [usage("a wrong option"), "SourceRefused"],
])("lets a mirror retry a lookup that failed with %s", async (error, reason) => {
  const side = sideOf({ name: "Source", tenant: "", options: () => Promise.reject(error) });

  await expect(side.options()).rejects.toMatchObject({ reason, message: error.message });
});
