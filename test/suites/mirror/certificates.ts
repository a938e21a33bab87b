import { credentials } from "@grpc/grpc-js";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import type { Login } from "../../support/user-client.ts";
import type { Scene } from "./scene.ts";

/** A client certificate in the forms that the different clients need. */
export interface Identity {
  readonly folder: string;
  readonly files: Readonly<Record<string, string>>;
  readonly login: Login;
}

export interface Certificates {
  /** The folder with the members' files, named as for `--tls-dir`. */
  readonly members: string;
  readonly root: Identity;
  issueTo(user: string): Promise<Identity>;
}

export async function createCertificates(scene: Scene): Promise<Certificates> {
  const [servers, clients] = [await TestCa.create("servers"), await TestCa.create("clients")];
  const members = await scene.newFolder("members");
  await writeCertificates(members, {
    pair: await servers.issue({ dns: ["localhost"] }),
    trusted: [servers],
    clientAuthorities: [clients],
  });
  const issueTo = async (user: string): Promise<Identity> => {
    const [folder, pair] = [await scene.newFolder("client"), await clients.issueTo(user)];
    await writeCertificates(folder, { pair, trusted: [servers] });
    const security = credentials.createSsl(
      Buffer.from(servers.certificate),
      Buffer.from(pair.key),
      Buffer.from(pair.certificate),
    );
    const files = {
      "ca.crt": servers.certificate,
      "tls.crt": pair.certificate,
      "tls.key": pair.key,
    };
    return { folder, files, login: { security } };
  };
  return { members, root: await issueTo("root"), issueTo };
}

/** Returns the options with which raftctl and etcdctl use a certificate, if there is one. */
export function tlsArguments(identity: Identity | undefined, prefix = "--"): readonly string[] {
  return identity === undefined
    ? []
    : [
        `${prefix}cacert=${identity.folder}/ca.crt`,
        `${prefix}cert=${identity.folder}/tls.crt`,
        `${prefix}key=${identity.folder}/tls.key`,
      ];
}
