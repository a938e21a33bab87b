import type { FormatStatus } from "../core/members/format-agreement.ts";
import { FORMAT_VERSION_RANGE_STREAM } from "../model/format-versions.ts";

/**
 * A release of etcd whose API and answers this cluster follows. Clients decide by it what they may
 * use: kube-apiserver, for example, asks for progress notifications from 3.5.13 on.
 */
export interface EtcdRelease {
  readonly server: string;
  /** The short version (major.minor) that etcd reports for a whole cluster. */
  readonly cluster: string;
  /** The storage version that etcd of this release reports for its data. */
  readonly storage: string;
}

/** The etcd release that the cluster reports while any member lacks `KV.RangeStream`. */
export const ETCD_3_6: EtcdRelease = { server: "3.6.6", cluster: "3.6", storage: "3.6.0" };
export const ETCD_3_7: EtcdRelease = { server: "3.7.4", cluster: "3.7", storage: "3.7.0" };

/**
 * Determines the newest etcd release whose API all members support. All members count, because a
 * client may connect to any of them.
 */
export class ReleaseOfAll {
  readonly #formats: () => FormatStatus | null;
  #hasStream = false;

  /**
   * `formats` returns each member's format version (a number that tells which features its release
   * supports), or null while this process is not a member.
   */
  constructor(formats: () => FormatStatus | null) {
    this.#formats = formats;
  }

  /**
   * Returns the etcd release that all members support. A disconnected member counts with what it
   * supported when it was last connected.
   */
  current(): EtcdRelease {
    const known = [...(this.#formats()?.known.values() ?? [])];
    const isStreaming = (version: number | null): boolean =>
      version === null ? this.#hasStream : version >= FORMAT_VERSION_RANGE_STREAM;
    this.#hasStream = known.length > 0 && known.every(isStreaming);
    return this.#hasStream ? ETCD_3_7 : ETCD_3_6;
  }
}
