import type { Storage } from "../../storage/types.ts";
import { parseHostPort } from "../../utils/host-port.ts";

/** The names and addresses that the certificate of a member may have. */
export function memberHosts(
  { advertisePeerAddress }: { readonly advertisePeerAddress: string | null },
  storage: Pick<Storage, "memberBook">,
): readonly string[] {
  const addresses = storage.memberBook().members.map(({ address }) => address);
  return [...(advertisePeerAddress === null ? [] : [advertisePeerAddress]), ...addresses].flatMap(
    (address) => parseHostPort(address)?.host ?? [],
  );
}
