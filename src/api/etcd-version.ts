import type { FormatStatus } from "../core/members/format-agreement.ts";
import { FORMAT_VERSION_RANGE_STREAM } from "../model/format-versions.ts";

/**
 * A release of etcd whose API and answers this cluster follows. Clients decide by it what they may
 * use: kube-apiserver, for example, asks for progress notifications from 3.5.13 on.
 */
export interface EtcdRelease {
  readonly server: string;
  /** As etcd shortens it for a whole cluster. */
  readonly cluster: string;
  /** Of the data of such a cluster. */
  readonly storage: string;
}

/** That of the members which do not have `KV.RangeStream`. */
export const ETCD_3_6: EtcdRelease = { server: "3.6.6", cluster: "3.6", storage: "3.6.0" };
export const ETCD_3_7: EtcdRelease = { server: "3.7.4", cluster: "3.7", storage: "3.7.0" };

/** Finds out which release all members follow. A client may use any of them. */
export class ReleaseOfAll {
  readonly #formats: () => FormatStatus | null;
  #hasStream = false;

  /** `formats`: null while this process is not a member. */
  constructor(formats: () => FormatStatus | null) {
    this.#formats = formats;
  }

  /** A member that is not connected counts as it was when it last was. */
  current(): EtcdRelease {
    const known = [...(this.#formats()?.known.values() ?? [])];
    const isStreaming = (version: number | null): boolean =>
      version === null ? this.#hasStream : version >= FORMAT_VERSION_RANGE_STREAM;
    this.#hasStream = known.length > 0 && known.every(isStreaming);
    return this.#hasStream ? ETCD_3_7 : ETCD_3_6;
  }
}
