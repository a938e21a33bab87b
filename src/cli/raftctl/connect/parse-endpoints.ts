import { usage } from "../shell/command-line.ts";

/**
 * Parses a list such as `127.0.0.1:2379,[::1]:2379`, also with URLs, as etcdctl accepts them.
 *
 * @throws CliError
 */
export function parseEndpoints(option: string, text: string): readonly string[] {
  const given = text.split(",").map((endpoint) => endpoint.trim());
  return given
    .filter((endpoint) => endpoint !== "" || given.every((other) => other === ""))
    .map((endpoint) => {
      const address = endpoint.replace(/^https?:\/\/(.*?)\/?$/i, "$1");
      const match = /^(\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9_.-]+):(\d{1,5})$/.exec(address);
      const port = Number(match?.[2] ?? 0);
      if (port < 1 || port > 65_535) {
        throw usage(`${option} must be HOST:PORT, found ${JSON.stringify(endpoint)}`);
      }
      return address;
    });
}
