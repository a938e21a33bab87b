import {
  AdminError,
  type AdminApi,
  type AdminTarget,
  type NodeStatus,
} from "../../src/operator/admin/admin-client.ts";
import { peerAddress, podName } from "../../src/operator/crd/names.ts";
import { PLAIN_MEMBER } from "./plain-observation.ts";

const ADDRESS = /^(?<pod>[^.]+)-(?<ordinal>\d+)\.[^.]+\.(?<namespace>[^.]+)\.svc:\d+$/;
const REFUSED = { code: "REFUSED", address: "", grpcCode: 9 } as const;

/** The nodes of any number of clusters, each of `size` members that are well; the first leads. */
export class SettledNodes implements AdminApi {
  readonly #size: number;
  /** Names of pods that do not answer. */
  readonly silent: Set<string> = new Set();

  constructor(options: { readonly size: number }) {
    this.#size = options.size;
  }

  /** The address tells who is asked, if nodes are dialled by the names of their pods. */
  status({ address }: AdminTarget): Promise<NodeStatus> {
    const { pod = "", ordinal = "", namespace = "" } = ADDRESS.exec(address)?.groups ?? {};
    if (this.silent.has(podName(pod, Number(ordinal)))) {
      return Promise.reject(new AdminError("no answer", { code: "UNREACHABLE", address }));
    }
    return Promise.resolve(
      settledStatus({ namespace, name: pod }, { ordinal: Number(ordinal), size: this.#size }),
    );
  }

  readonly #refuse = (): Promise<never> =>
    Promise.reject(new AdminError("there is nothing to change", REFUSED));
  readonly bootstrap: AdminApi["bootstrap"] = this.#refuse;
  readonly join: AdminApi["join"] = this.#refuse;
  readonly recover: AdminApi["recover"] = this.#refuse;
  readonly giveUpRecovery: AdminApi["giveUpRecovery"] = this.#refuse;
  readonly readAccess: AdminApi["readAccess"] = this.#refuse;
  readonly carryAccess: AdminApi["carryAccess"] = this.#refuse;
  readonly startScrub: AdminApi["startScrub"] = this.#refuse;
  readonly restart: AdminApi["restart"] = this.#refuse;
  readonly setDefaultLimits: AdminApi["setDefaultLimits"] = this.#refuse;
  readonly setAuthMode: AdminApi["setAuthMode"] = this.#refuse;
  readonly addLearnerNode: AdminApi["addLearnerNode"] = this.#refuse;
  readonly addNode: AdminApi["addNode"] = this.#refuse;
  readonly removeNode: AdminApi["removeNode"] = this.#refuse;
  readonly transferLeadership: AdminApi["transferLeadership"] = this.#refuse;
}

function settledStatus(
  cluster: { readonly namespace: string; readonly name: string },
  { ordinal, size }: { readonly ordinal: number; readonly size: number },
): NodeStatus {
  return {
    ...PLAIN_MEMBER,
    state: "Assigned",
    stopping: false,
    storeId: `store-${ordinal}`,
    clusterId: `${cluster.namespace}-${cluster.name}`,
    nodeId: ordinal + 1,
    leading: ordinal === 0,
    leaderId: 1,
    term: 2,
    commitIndex: 10,
    appliedIndex: 10,
    members: Array.from({ length: size }, (_, member) => ({
      nodeId: member + 1,
      address: peerAddress(cluster, member),
      storeId: `store-${member}`,
      role: "Voter",
      matchIndex: 10,
      recentlyActive: true,
      receivingSnapshot: false,
    })),
    configurationIndex: 5,
    highestNodeId: size,
    joint: false,
    changePending: false,
    leadTransfereeId: null,
    ready: true,
    notReadyReason: "",
  };
}
