import type { raft } from "../../gen/proto.js";
import { encodePolicy } from "../../tls/policy-messages.ts";
import type { TlsPolicy } from "../../tls/policy.ts";

type Sent = Omit<
  raft.v1.StatusRequest.$Properties,
  "tlsPolicy" | "abandonedClusters" | "$unknowns"
>;

/**
 * The settings that go to a member with each status request, instead of on its command line, so
 * that changing them needs no restart. They are the fields of `StatusRequest`, which `admin.proto`
 * describes. A member keeps its present value of a setting that is undefined.
 */
export type MemberSettings = {
  readonly [Name in keyof Sent]?: NonNullable<Sent[Name]> | undefined;
} & {
  readonly tlsPolicy?: TlsPolicy | undefined;
  readonly abandonedClusterIds?: readonly string[] | undefined;
};

export function encodeSettings(settings: MemberSettings): raft.v1.StatusRequest.$Properties {
  const { tlsPolicy, abandonedClusterIds: clusterIds, ...plain } = settings;
  return {
    ...Object.fromEntries(Object.entries(plain).filter(([, value]) => value !== undefined)),
    tlsPolicy: tlsPolicy === undefined ? null : encodePolicy(tlsPolicy),
    abandonedClusters: clusterIds === undefined ? null : { clusterIds: [...clusterIds] },
  };
}
