import type { Introduction } from "../../transport/types.ts";

/** The addresses that the process really listens on, as `host:port`. */
export interface ListeningAddresses {
  readonly client: string;
  readonly http: string;
  readonly admin: string;
  readonly peer: string;
}

/**
 * Tells the peers how clients reach this member. Without a host, they use that of its peer port.
 */
export function introductionOf(
  options: { readonly memberName: string; readonly advertiseClientAddress: string | null },
  clientPort: number | null,
): Introduction {
  const ownPort = clientPort === null ? "" : `:${clientPort}`;
  return { name: options.memberName, clientAddress: options.advertiseClientAddress ?? ownPort };
}
