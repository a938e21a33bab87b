import * as fc from "fast-check";
import { expect, it } from "vitest";
import {
  encodeRangeAnswer,
  partsLayOut,
  toKeyValue,
} from "../../../../src/api/kv/range-response.ts";
import { etcdserverpb } from "../../../../src/gen/proto.js";
import { leaseFields, leaseOf } from "../../../../src/state-machine/kv/commands/record.ts";
import { toInt64 } from "../../../../src/utils/bytes.ts";

const number = fc.maxSafeNat();
const record = fc
  .record({
    key: fc.uint8Array({ minLength: 1 }),
    value: fc.uint8Array({ maxLength: 200 }),
    createRevision: number,
    modRevision: number,
    version: number,
    lease: fc.oneof(fc.constant(0n), fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n })),
  })
  .map(({ lease, ...rest }) => ({ ...rest, ...leaseFields(toInt64(lease)) }));

it("a list has the bytes that protobufjs writes", () => {
  const header = { clusterId: 7, memberId: 1, revision: 9, raftTerm: 2 };
  fc.assert(
    fc.property(fc.array(record), fc.boolean(), fc.nat(), (records, more, count) => {
      const kvs = records.map(toKeyValue);
      const { RangeResponse } = etcdserverpb;

      expect(Buffer.from(encodeRangeAnswer({ header, kvs: records, more, count }))).toEqual(
        Buffer.from(RangeResponse.encode({ header, kvs, more, count }).finish()),
      );
      const { bytes, valueOffsets } = partsLayOut()(
        records.map((one) => ({ ...one, lease: leaseOf(one), valueBytes: one.value.length })),
      );
      for (const [at, { value }] of records.entries()) {
        bytes.set(value, valueOffsets[at]);
      }
      expect(Buffer.from(bytes)).toEqual(Buffer.from(RangeResponse.encode({ kvs }).finish()));
    }),
  );
});
