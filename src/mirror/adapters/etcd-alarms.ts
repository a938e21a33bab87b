import { unless } from "../../etcd-client/call-failure.ts";
import { KV, MAINTENANCE } from "../../gen/methods.ts";
import { etcdserverpb } from "../../gen/proto.js";
import { RPC_CODE } from "../../grpc/rpc-error.ts";
import type { AlarmPort } from "../ports.ts";
import type { MemberLink } from "./member-link.ts";

const { AlarmType, AlarmRequest, Compare } = etcdserverpb;
const { ACTIVATE, DEACTIVATE } = AlarmRequest.AlarmAction;

/** A transaction that counts as a write but never changes anything: no version is below 0. */
const EMPTY_WRITE: etcdserverpb.ITxnRequest = {
  compare: [
    {
      key: Uint8Array.of(0),
      target: Compare.CompareTarget.VERSION,
      result: Compare.CompareResult.LESS,
      version: 0,
    },
  ],
  success: [{ requestDeleteRange: { key: Uint8Array.of(0) } }],
};

export function etcdAlarms(link: MemberLink): AlarmPort {
  const alarm = AlarmType.CORRUPT;
  return {
    list: async () =>
      (await link.read("root", MAINTENANCE.Alarm, {})).alarms.map((raised) => ({
        memberId: raised.memberID ?? 0,
        type: raised.alarm === alarm ? "CORRUPT" : "NOSPACE",
      })),
    raise: async (memberID) => {
      // A repeated request could raise the alarm after the promotion has been given up.
      await link.once(({ root }) =>
        root.call(MAINTENANCE.Alarm, { action: ACTIVATE, alarm, memberID }),
      );
    },
    disarm: async (memberID) => {
      await link.read("root", MAINTENANCE.Alarm, { action: DEACTIVATE, alarm, memberID });
    },
    refusesWrites: async () =>
      (await unless([RPC_CODE.DATA_LOSS], link.read("root", KV.Txn, EMPTY_WRITE))) === null,
  };
}
