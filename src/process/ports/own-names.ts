import { X509Certificate } from "node:crypto";
import { isForOneOf } from "../../tls/certificate-hosts.ts";
import type { NodeTls } from "../../tls/node-tls.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import type { NodeProcessOptions } from "../options.ts";

/** Host names of pods, as the operator gives them. */
const POD_HOST = /^(.+)-\d+\.(\1)-peers\.([^.]+)\.svc(?:\.|$)/;

/**
 * Whether clients reach a member of this cluster by a host name: that of a member, of a Service of
 * the operator, of the advertised client address, or one in the certificate.
 */
export function ownNames(
  { advertiseClientAddress }: Pick<NodeProcessOptions, "advertiseClientAddress">,
  cluster: {
    /** Of all members. */
    readonly hosts: () => readonly string[];
    readonly tls: Pick<NodeTls, "status">;
  },
): (name: string) => boolean {
  const forClients = parseHostPort(advertiseClientAddress ?? "")?.host ?? [];
  return (name) => {
    const hosts = cluster.hosts().concat(forClients);
    const { credentials } = cluster.tls.status();
    return (
      hosts.some((host) => namesLike(host.toLowerCase()).includes(name)) ||
      (credentials !== null && isForOneOf(new X509Certificate(credentials.certificate), [name]))
    );
  };
}

/**
 * Not `<service>.<namespace>`: with a namespace such as `dev`, anyone could register that name on
 * the internet.
 */
function namesLike(host: string): readonly string[] {
  const [, , cluster, namespace] = POD_HOST.exec(host) ?? [];
  if (cluster === undefined) {
    return [host];
  }
  const [pod = ""] = host.split(".");
  return [`${pod}.${cluster}-peers`, `${cluster}-client`].flatMap((service) => [
    service,
    `${service}.${namespace}.svc`,
    `${service}.${namespace}.svc.cluster.local`,
  ]);
}
