/** What the annotation `RECOVER_FROM` asks for. */
export interface RecoverFrom {
  readonly podName: string;
  readonly storeId: string;
  readonly keepsRevision: boolean;
}

const KEEP_REVISION = "keep-revision";

export function formatRecoverFrom({ podName, storeId, keepsRevision }: RecoverFrom): string {
  return [podName, storeId, ...(keepsRevision ? [KEEP_REVISION] : [])].join("/");
}

/** Reads `POD/STOREID` or `POD/STOREID/keep-revision`. Returns null for any other text. */
export function parseRecoverFrom(text: string): RecoverFrom | null {
  const [podName = "", storeId = "", ...rest] = text.split("/");
  const keepsRevision = rest.join("/") === KEEP_REVISION;
  return podName !== "" && storeId !== "" && (rest.length === 0 || keepsRevision)
    ? { podName, storeId, keepsRevision }
    : null;
}
