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

/** Exported snapshots claim this release, so that etcd 3.6 can restore them too. */
export const ETCD_3_6: EtcdRelease = { server: "3.6.6", cluster: "3.6", storage: "3.6.0" };
/** Members report this release to their clients. */
export const ETCD_3_7: EtcdRelease = { server: "3.7.4", cluster: "3.7", storage: "3.7.0" };
