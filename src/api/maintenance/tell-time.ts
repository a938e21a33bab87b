import type { RpcContext } from "../../grpc/rpc.ts";
import { TIME_HEADER } from "../../model/member-time.ts";

export function tellTimeIfAsked(context: Pick<RpcContext, "header" | "setTrailer">): void {
  if (context.header(TIME_HEADER) !== null) {
    context.setTrailer(TIME_HEADER, String(Date.now()));
  }
}
