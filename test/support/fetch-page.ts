/**
 * Fetches a page from a port for probes, metrics or status, on a new connection. Such a port closes
 * a connection that has been idle for five seconds. If its process stalls for that long, the timer
 * fires before a waiting request is read, and `fetch` fails on the connection that it has reused.
 */
export async function fetchPage(url: string, signal: AbortSignal | null = null): Promise<Response> {
  return await fetch(url, { headers: { connection: "close" }, signal });
}

export async function pageText(url: string): Promise<string> {
  return await (await fetchPage(url)).text();
}
