import type { Storage } from "../../storage/types.ts";
import { parseHostPort } from "../../utils/host-port.ts";

/**
 * Returns the host names and IP addresses of all members, which a member's certificate may name.
 */
export function memberHosts(
  { advertisePeerAddress }: { readonly advertisePeerAddress: string | null },
  storage: Pick<Storage, "memberBook">,
): readonly string[] {
  const addresses = storage.memberBook().members.map(({ address }) => address);
  return [...(advertisePeerAddress === null ? [] : [advertisePeerAddress]), ...addresses].flatMap(
    (address) => parseHostPort(address)?.host ?? [],
  );
}
