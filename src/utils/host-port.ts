export interface HostPort {
  readonly host: string;
  readonly port: number;
}

/** Parses `host:port` or `[address]:port`; returns null for anything else. */
export function parseHostPort(text: string): HostPort | null {
  const match = /^(?:\[(?<six>[0-9A-Fa-f:.]+)\]|(?<name>[A-Za-z0-9_.-]+)):(?<port>\d{1,5})$/.exec(
    text,
  );
  const port = Number(match?.groups?.["port"]);
  const host = match?.groups?.["six"] ?? match?.groups?.["name"];
  return host === undefined || port > 65_535 ? null : { host, port };
}

export function formatHostPort({ host, port }: HostPort): string {
  return host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`;
}

/** Strips the `::ffff:` with which IPv4 clients appear on a port that also listens for IPv6. */
export function withoutIpv6Prefix(address: string): string {
  return address.replace(/^::ffff:(?=\d+\.)/, "");
}

/** Names such as 127.example.com do not count as loopback, because they may resolve to anything. */
export function isLoopback(host: string): boolean {
  return /^(?:127(?:\.\d{1,3}){3}|localhost|::1)$/.test(host);
}
