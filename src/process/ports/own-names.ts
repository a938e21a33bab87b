import { X509Certificate } from "node:crypto";
import { isForOneOf } from "../../tls/certificate-hosts.ts";
import type { NodeTls } from "../../tls/node-tls.ts";
import { parseHostPort } from "../../utils/host-port.ts";
import type { NodeProcessOptions } from "../options.ts";

/**
 * Matches the host names that the operator gives to pods:
 * `<cluster>-<ordinal>.<cluster>-peers.<namespace>.svc`.
 */
const POD_HOST = /^(.+)-\d+\.(\1)-peers\.([^.]+)\.svc(?:\.|$)/;

/**
 * Returns a function that tells whether a host name belongs to this cluster. It accepts the names
 * of members, of the operator's Services, of the advertised client address, and those in the
 * certificate.
 */
export function ownNames(
  { advertiseClientAddress }: Pick<NodeProcessOptions, "advertiseClientAddress">,
  cluster: {
    /** Returns the host names of all members. */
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
 * Returns the DNS names by which clients may reach a host. For a pod, these are its own names and
 * those of the client Service. The form `<service>.<namespace>` is left out, because with a
 * namespace such as `dev`, anyone could register that name on the internet.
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
