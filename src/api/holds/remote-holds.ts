import { MEMBER_HOLDS } from "../../gen/methods.ts";
import { isCallError } from "../../grpc/unary-client.ts";
import type { SharedHold } from "../../model/history-holds.ts";
import { callMember, type MemberAccess } from "../member-channel.ts";
import { toHoldMessage, toSharedHold } from "./hold-messages.ts";

/** The timeout is short, because a compaction may be waiting for the response. */
const CALL_MS = 2000;

/**
 * Sends holds to another member, and returns that member's holds. Returns null if the member does
 * not respond.
 */
export async function exchangeHolds(
  peer: { readonly clusterId: string; readonly toNodeId: number; readonly address: string },
  holds: readonly SharedHold[],
  access: MemberAccess,
): Promise<readonly SharedHold[] | null> {
  const { address, ...meant } = peer;
  const request = { ...meant, holds: holds.map(toHoldMessage) };
  try {
    const call = { method: MEMBER_HOLDS.Exchange, request, timeoutMs: CALL_MS };
    return (await callMember(address, call, access)).holds.map(toSharedHold);
  } catch (error) {
    if (isCallError(error) || access.signal.aborted) {
      return null;
    }
    throw error;
  }
}
