import { MEMBER_HOLDS } from "../../gen/methods.ts";
import { callUnary, isCallError, tokenMetadata } from "../../grpc/unary-client.ts";
import type { SharedHold } from "../../model/history-holds.ts";
import type { OutgoingSecurity } from "../../tls/secure-socket.ts";
import { openMemberChannel } from "../member-channel.ts";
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
  call: {
    readonly authorization: string;
    readonly security: OutgoingSecurity;
    readonly signal: AbortSignal;
  },
): Promise<readonly SharedHold[] | null> {
  const { address, ...meant } = peer;
  const channel = openMemberChannel(address, call.security);
  try {
    const response = await callUnary(channel, {
      method: MEMBER_HOLDS.Exchange,
      request: { ...meant, holds: holds.map(toHoldMessage) },
      deadline: Date.now() + CALL_MS,
      signal: call.signal,
      metadata: tokenMetadata(call.authorization.replace(/^Bearer /, "")),
    });
    return response.holds.map(toSharedHold);
  } catch (error) {
    if (isCallError(error) || call.signal.aborted) {
      return null;
    }
    throw error;
  } finally {
    channel.close();
  }
}
