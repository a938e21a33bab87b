import { type IncomingHttpHeaders, request } from "node:http";
import { text } from "node:stream/consumers";

export interface Refusal {
  readonly name: string;
  readonly path?: string;
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly status: number;
}

/** Requests that are not from the page or its user. Each gets nothing. */
export const REFUSALS: readonly Refusal[] = [
  { name: "without the token", path: "/state", status: 404 },
  { name: "with another token", path: "/AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA/state", status: 404 },
  { name: "from another origin", headers: { origin: "http://example.com" }, status: 404 },
  { name: "from another port", headers: { origin: "http://127.0.0.1:1" }, status: 404 },
  { name: "from a page without an origin", headers: { origin: "null" }, status: 404 },
  { name: "for another host name", headers: { host: "example.com" }, status: 404 },
  {
    name: "for a host name that begins alike",
    headers: { host: "127.0.0.1.example.com" },
    status: 404,
  },
  {
    name: "for a picture on another page",
    headers: { "sec-fetch-site": "cross-site", "sec-fetch-mode": "no-cors" },
    status: 404,
  },
  {
    name: "for a frame on another page",
    headers: {
      "sec-fetch-site": "same-site",
      "sec-fetch-mode": "navigate",
      "sec-fetch-dest": "iframe",
    },
    status: 404,
  },
  { name: "that writes", method: "POST", status: 405 },
];

export interface Got {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly body: string;
}

/** A request to the page's address with anything that a browser could send. */
export async function send(address: string, asked: Omit<Refusal, "name" | "status">): Promise<Got> {
  const url = asked.path === undefined ? new URL(address) : new URL(asked.path, address);
  return await new Promise((resolve, reject) => {
    const options = { method: asked.method ?? "GET", headers: asked.headers ?? {} };
    const outgoing = request(url, options, (response) => {
      text(response).then(
        (body) => resolve({ status: response.statusCode ?? 0, headers: response.headers, body }),
        reject,
      );
    });
    outgoing.once("error", reject);
    outgoing.end();
  });
}
