import { randomInt } from "node:crypto";
import { claimPort } from "../../src/operator/local-host/port-claim.ts";
import { isFree } from "../../src/operator/local-host/ports.ts";

/**
 * Below the ports of local clusters, and of outgoing connections. One of those could take a port
 * while the program that a test runs there restarts.
 */
const FIRST = 11_000;
const LAST = 19_999;

const given = new Set<number>();

/**
 * A loopback port that nobody listens on. It is this process's until it ends: no other test gets
 * it, so a program may stop and listen there again.
 */
export async function freePort(): Promise<number> {
  for (let tries = 0; tries < LAST - FIRST; tries += 1) {
    const port = randomInt(FIRST, LAST + 1);
    if (!given.has(port) && (await claimPort(port)) && (await isFree(port))) {
      given.add(port);
      return port;
    }
  }
  throw new Error(`no free port from ${FIRST} to ${LAST} on 127.0.0.1`);
}

/** One on loopback, with such a port. */
export async function freeAddress(): Promise<string> {
  return `127.0.0.1:${await freePort()}`;
}
