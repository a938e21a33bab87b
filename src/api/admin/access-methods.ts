import { Buffer } from "node:buffer";
import { hash } from "node:crypto";
import { ADMIN } from "../../gen/methods.ts";
import type { raft } from "../../gen/proto.js";
import { type RpcService, unaryMethod } from "../../grpc/rpc.ts";
import { RPC_CODE, RpcError } from "../../grpc/rpc-error.ts";
import { authToText } from "../../state-machine/kv/auth/auth-rows.ts";
import { accessVersionOf } from "../../state-machine/kv/auth/restored-access.ts";
import type { ProcessControl, ProcessStatus } from "../process-control.ts";

const PAGE_BYTES_MAX = 512 * 1024;
/** The room that a request needs for the fields beside the page's content. */
const FIELDS_BYTES = 512;

/** The methods with which a restore in place carries users and fences to its new volume. */
export function createAccessMethods(control: ProcessControl): RpcService["methods"] {
  const [reader, receiver] = [new PageReader(control), new PageReceiver(control)];
  return [
    unaryMethod(ADMIN.ReadAccess, async (request) => reader.read(request)),
    unaryMethod(ADMIN.CarryAccess, async (request) => {
      await receiver.receive(request);
      return {};
    }),
  ];
}

export function toAccessFields(
  { access, carriedAccess }: ProcessStatus,
  requestBytesMax: number = PAGE_BYTES_MAX,
): Pick<raft.v1.StatusResponse.$Shape, "access" | "carriedAccess"> {
  return {
    ...(access && {
      access: {
        version: accessVersionOf(access.state),
        appliedIndex: access.appliedIndex,
        isFrozen: access.isFrozen,
      },
    }),
    ...(carriedAccess && {
      carriedAccess: {
        ...carriedAccess.carried,
        pageBytesMax: Math.min(PAGE_BYTES_MAX, requestBytesMax - FIELDS_BYTES),
        differences: [...carriedAccess.differences],
      },
    }),
  };
}

interface Pages {
  readonly digest: string;
  readonly version: string;
  readonly appliedIndex: number;
  readonly bytes: Buffer;
}

/** Keeps the state of the first page for the others, so that changes do not restart a reader. */
class PageReader {
  readonly #control: ProcessControl;
  #pages: Pages | null = null;

  constructor(control: ProcessControl) {
    this.#control = control;
  }

  read({ digest, offset, bytesMax }: raft.v1.ReadAccessRequest): raft.v1.AccessPage.$Shape {
    const pages = digest === "" ? this.#freeze() : this.#pages;
    if (pages === null || (digest !== "" && digest !== pages.digest)) {
      throw new RpcError(RPC_CODE.ABORTED, "another caller has read the users since: begin again");
    }
    const { bytes, ...fields } = pages;
    const end = offset + Math.min(bytesMax || PAGE_BYTES_MAX, PAGE_BYTES_MAX);
    const isLast = end >= bytes.length;
    this.#pages = isLast ? null : pages;
    return { ...fields, offset, content: bytes.subarray(offset, end), isLast };
  }

  #freeze(): Pages {
    const { access } = this.#control.status();
    if (!access) {
      const message = "this node has no state of the key-value store that can be trusted";
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, message);
    }
    const { state, appliedIndex } = access;
    const bytes = Buffer.from(authToText(state));
    return { digest: hash("sha256", bytes), version: accessVersionOf(state), appliedIndex, bytes };
  }
}

class PageReceiver {
  readonly #control: ProcessControl;
  #received: { readonly digest: string; readonly parts: Buffer[]; bytes: number } | null = null;

  constructor(control: ProcessControl) {
    this.#control = control;
  }

  async receive({ storeId, page, choices }: raft.v1.CarryAccessRequest): Promise<void> {
    if (!this.#control.status().carriedAccess) {
      const message = "this node does not wait on a restored volume of the key-value store";
      throw new RpcError(RPC_CODE.FAILED_PRECONDITION, message);
    }
    const [digest, offset] = [page?.digest ?? "", page?.offset ?? 0];
    const received = offset === 0 ? { digest, parts: [], bytes: 0 } : this.#received;
    if (received?.digest !== digest || received.bytes !== offset) {
      throw new RpcError(RPC_CODE.ABORTED, "this page is out of order: begin again");
    }
    const content = Buffer.from(page?.content ?? []);
    received.parts.push(content);
    received.bytes += content.length;
    this.#received = page?.isLast === true ? null : received;
    if (page?.isLast !== true) {
      return;
    }
    const bytes = Buffer.concat(received.parts);
    if (hash("sha256", bytes) !== digest) {
      throw new RpcError(RPC_CODE.INVALID_ARGUMENT, "the pages do not match their digest");
    }
    await this.#control.carryAccess?.(storeId, {
      version: page.version ?? "",
      appliedIndex: page.appliedIndex ?? 0,
      choices: {
        isCurrent: choices?.isCurrent === true,
        isOwnBackup: choices?.isOwnBackup === true,
        usersFromBackup: choices?.usersFromBackup === true,
      },
      text: bytes.toString(),
    });
  }
}
