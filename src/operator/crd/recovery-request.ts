/** What the annotation `RECOVER_FROM` asks for. */
export interface RecoverFrom {
  /** The cluster to replace. The request is refused for any other, so a copy of it is harmless. */
  readonly clusterId: string;
  readonly podName: string;
  readonly storeId: string;
  readonly keepsRevision: boolean;
  /** The pods that do not respond, and that the owner knows to be down. */
  readonly down: readonly string[];
}

export const RECOVER_FROM_FORM = "CLUSTERID/POD/STOREID[/keep-revision][/down=POD,POD]";

/** The lookahead keeps the form of 0.7.0, `POD/STOREID/keep-revision`, from being misread. */
const PATTERN =
  /^([^/]+)\/([^/]+)\/(?!keep-revision|down=)([^/]+)(\/keep-revision)?(?:\/down=([^/,]+(?:,[^/,]+)*))?$/;

export function formatRecoverFrom(request: RecoverFrom): string {
  const { clusterId, podName, storeId, keepsRevision, down } = request;
  return [
    clusterId,
    podName,
    storeId,
    ...(keepsRevision ? ["keep-revision"] : []),
    ...(down.length > 0 ? [`down=${down.join(",")}`] : []),
  ].join("/");
}

/** Returns null unless the text has the form `RECOVER_FROM_FORM`. */
export function parseRecoverFrom(text: string): RecoverFrom | null {
  const [, clusterId, podName, storeId, keep, down] = PATTERN.exec(text) ?? [];
  return clusterId === undefined || podName === undefined || storeId === undefined
    ? null
    : {
        clusterId,
        podName,
        storeId,
        keepsRevision: keep !== undefined,
        down: down?.split(",") ?? [],
      };
}
