import type { Feature } from "../feature.ts";
import { OwnerClient } from "../owner-client.ts";
import { registerClients } from "../registers.ts";
import type { Stage } from "../stage.ts";
import { VALUE_BYTES_MAX, VALUE_BYTES_MIN } from "../values.ts";

/** Together they are too large for one response, so that members stream a list of all keys. */
const COLD_SIZES = [
  VALUE_BYTES_MIN,
  VALUE_BYTES_MAX,
  ...Array.from({ length: 40 }, (_, number) => 4000 + number * 6000),
];

/** The owner's clients write values of all sizes, beside cold values that are never overwritten. */
export function values(stage: Stage): Feature {
  return {
    prepare: async () => {
      using client = new OwnerClient(stage, stage.random("cold values"));
      for (const [number, bytes] of COLD_SIZES.entries()) {
        await client.mustPut(`cold/${number}`, bytes);
      }
    },
    ...registerClients(stage, { name: "owner", keyPrefix: "", token: () => stage.cluster.token }),
  };
}
