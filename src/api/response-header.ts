import { createHash } from "node:crypto";
import type { etcdserverpb } from "../gen/proto.js";
import type { ServedNode } from "./served-node.ts";

/**
 * etcd's cluster ids are 64-bit numbers and ours are strings. So this returns the first 53 bits of
 * a hash, which every client can represent.
 */
export function etcdClusterId(clusterId: string): number {
  const hash = createHash("sha256").update(clusterId).digest();
  return hash.readUIntBE(0, 6) * 32 + (hash.readUInt8(6) >> 3);
}

/** Makes the header that etcd's services put into every response. */
export class ResponseHeaders {
  /**
   * Maps our cluster id (a string) to the number that etcd's response headers carry. A process
   * serves only one cluster, but its id is not known until the first request.
   */
  readonly #clusterIds = new Map<string, number>();

  create(
    node: Pick<ServedNode, "position">,
    /** If `position.term` is null, the header gets the node's current term. */
    position: { readonly revision: number; readonly term: number | null },
  ): etcdserverpb.ResponseHeader.$Shape {
    const { nodeId, clusterId: name, term } = node.position();
    let clusterId = this.#clusterIds.get(name);
    if (clusterId === undefined) {
      clusterId = etcdClusterId(name);
      this.#clusterIds.set(name, clusterId);
    }
    return {
      clusterId,
      memberId: nodeId,
      revision: position.revision,
      raftTerm: position.term ?? term,
    };
  }
}
