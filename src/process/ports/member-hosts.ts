import type { Storage } from "../../storage/types.ts";
import { parseHostPort } from "../../utils/host-port.ts";

/**
 * Returns the host names and IP addresses of all members, which a member's certificate may name.
 */
export function memberHosts(
  { advertisePeerAddress }: { readonly advertisePeerAddress: string | null },
  storage: Pick<Storage, "memberBook">,
  otherAddresses: readonly string[] = [],
): readonly string[] {
  const addresses = new Set([
    ...storage.memberBook().members.map(({ address }) => address),
    ...otherAddresses,
  ]);
  return [...(advertisePeerAddress === null ? [] : [advertisePeerAddress]), ...addresses].flatMap(
    (address) => parseHostPort(address)?.host ?? [],
  );
}
