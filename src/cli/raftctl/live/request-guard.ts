import { createHash, timingSafeEqual } from "node:crypto";
import type { IncomingHttpHeaders } from "node:http";

/**
 * The accepted values of the Host header: the loopback names, with any port, because an SSH tunnel
 * may use a different port at its end. This stops DNS rebinding, where a foreign page points its
 * own name at this address and so sends that name.
 */
const OWN_HOSTS = /^(?:127\.0\.0\.1|localhost|\[::1\])(?::\d{1,5})?$/;

/**
 * Returns true if the request comes from the `raftctl ui` web page itself or from its user, and
 * false if another website made the browser send it.
 */
export function isOwnRequest(headers: IncomingHttpHeaders): boolean {
  const { host = "", origin } = headers;
  if (!OWN_HOSTS.test(host) || (origin !== undefined && origin !== `http://${host}`)) {
    return false;
  }
  // Requests for images and scripts have no Origin header, but Sec-Fetch-Site says whether they
  // come from another origin.
  const site = headers["sec-fetch-site"] ?? "none";
  const isLink =
    headers["sec-fetch-mode"] === "navigate" && headers["sec-fetch-dest"] === "document";
  return site === "none" || site === "same-origin" || isLink;
}

/**
 * Returns the part of the URL path after `/TOKEN/`, or null if the path does not begin with the
 * right token.
 */
export function pathBehind(token: string, pathname: string): string | null {
  const [, given = "", path] = /^\/([^/]*)\/(.*)$/.exec(pathname) ?? [];
  return path !== undefined && timingSafeEqual(digest(given), digest(token)) ? path : null;
}

/**
 * Hashes a secret token before it is compared, because `timingSafeEqual` needs inputs of equal
 * length.
 */
function digest(text: string): Buffer {
  return createHash("sha256").update(text).digest();
}
