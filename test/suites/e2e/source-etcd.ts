import { join } from "node:path";
import { EtcdProcess } from "../../support/etcd-process.ts";
import { SecretClient, type SecretTexts } from "../../support/secret-client.ts";
import { TcpProxy } from "../../support/tcp-proxy.ts";
import { createTempFolder } from "../../support/temp-folder.ts";
import { TestCa, writeCertificates } from "../../support/test-certificates.ts";
import { mustRun } from "./command.ts";
import { clusterProgram } from "./control-plane.ts";
import { waitFor } from "./kubernetes.ts";
import type { ScenarioContext } from "./scenario.ts";
import { MACHINE_ADDRESS } from "./test-cluster.ts";

/** A real etcd on this machine, which requires TLS and a client certificate. */
export interface SourceEtcd extends AsyncDisposable {
  readonly place: { readonly host: string; readonly port: number };
  /** The link through which pods reach it, at `url`. */
  readonly link: TcpProxy;
  readonly url: string;
  readonly files: SecretTexts;
  /** The folder that has `files`. */
  readonly tlsFolder: string;
  /** The command line of etcdctl with the options for this etcd. */
  readonly etcdctlLine: string;
  readonly client: SecretClient;
  readonly etcdctl: (...args: readonly string[]) => Promise<string>;
  readonly stop: () => Promise<void>;
}

export async function startSourceEtcd(context: ScenarioContext): Promise<SourceEtcd> {
  const folder = await createTempFolder("source-etcd-");
  const tlsFolder = join(folder, "tls");
  const ca = await TestCa.create("etcd");
  const pair = await ca.issue({ ips: ["127.0.0.1", MACHINE_ADDRESS] });
  await writeCertificates(tlsFolder, { pair, trusted: [ca] });
  const etcd = await EtcdProcess.start(await clusterProgram(context, "etcd"), folder, {
    tlsFolder,
  });
  const { hostname: host, port } = new URL(`https://${etcd.endpoint}`);
  const place = { host, port: Number(port) };
  const link = await TcpProxy.start(() => place, { host: MACHINE_ADDRESS });
  const files = { "ca.crt": ca.certificate, "tls.crt": pair.certificate, "tls.key": pair.key };
  const client = new SecretClient(etcd.endpoint, files);
  const access = [
    `--endpoints=https://${etcd.endpoint}`,
    `--cacert=${tlsFolder}/ca.crt`,
    `--cert=${tlsFolder}/tls.crt`,
    `--key=${tlsFolder}/tls.key`,
  ];
  const program = await clusterProgram(context, "etcdctl");
  const source: SourceEtcd = {
    place,
    link,
    url: `https://${MACHINE_ADDRESS}:${link.port}`,
    files,
    tlsFolder,
    etcdctlLine: [program, ...access].join(" "),
    client,
    etcdctl: (...args) => mustRun({ program, args: [...access, ...args] }),
    stop: () => etcd.stop(),
    [Symbol.asyncDispose]: async () => {
      client[Symbol.dispose]();
      await link.close();
      await etcd.stop();
    },
  };
  try {
    await waitFor("etcd to respond", 120_000, () => client.keys());
  } catch (error) {
    await source[Symbol.asyncDispose]();
    throw error;
  }
  return source;
}
