import { type ConfState, EMPTY_BYTES, type Snapshot } from "../raft/index.ts";
import { malformed } from "./transport-error.ts";
import type { PeerMessageReader } from "./peer-message-reader.ts";
import { varintBytes } from "../utils/bytes.ts";
import {
  bytesFieldBytes,
  integerFieldBytes,
  lengthFieldBytes,
  type WireWriter,
} from "../utils/wire-writer.ts";

/** Returns the size of `values` as a packed protobuf field, without field number and length. */

function packedBytes(values: readonly number[]): number {
  return values.reduce((bytes, value) => bytes + varintBytes(value), 0);
}

const CONF_STATE_LISTS = ["voters", "learners", "votersOutgoing", "learnersNext"] as const;

function confStateBytes(confState: ConfState): number {
  let bytes = confState.autoLeave ? 2 : 0;
  for (const name of CONF_STATE_LISTS) {
    bytes += confState[name].length === 0 ? 0 : lengthFieldBytes(packedBytes(confState[name]));
  }
  return bytes;
}

function metadataBytes({ metadata }: Snapshot): number {
  return (
    lengthFieldBytes(confStateBytes(metadata.confState)) +
    integerFieldBytes(metadata.index) +
    integerFieldBytes(metadata.term)
  );
}

/**
 * Returns the encoded size of a `Snapshot` in eraftpb (the protobuf schema of raft-rs), without
 * field number and length. A Snapshot only describes a state, and does not contain it.
 */
export function snapshotBytes(snapshot: Snapshot): number {
  return bytesFieldBytes(snapshot.data) + lengthFieldBytes(metadataBytes(snapshot));
}

/**
 * Encodes a snapshot's description and metadata as protobuf. It writes exactly as many bytes as
 * `snapshotBytes` returns for that snapshot.
 */
export function writeSnapshot(writer: WireWriter, snapshot: Snapshot): void {
  const { confState, index, term } = snapshot.metadata;
  writer.bytesField(1, snapshot.data);
  writer.lengthPrefix(2, metadataBytes(snapshot));
  writer.lengthPrefix(1, confStateBytes(confState));
  for (const [offset, name] of CONF_STATE_LISTS.entries()) {
    const values = confState[name];
    if (values.length > 0) {
      writer.lengthPrefix(offset + 1, packedBytes(values));
      for (const value of values) {
        writer.varint(value);
      }
    }
  }
  writer.booleanField(5, confState.autoLeave);
  writer.integerField(2, index);
  writer.integerField(3, term);
}

/** @throws TransportError MALFORMED */
export function readSnapshot(reader: PeerMessageReader): Snapshot {
  let data = EMPTY_BYTES;
  let metadata: Snapshot["metadata"] | null = null;
  for (let field = reader.nextField(); field !== 0; field = reader.nextField()) {
    if (field === 1) {
      data = reader.bytes("snapshot's data");
    } else if (field === 2) {
      metadata = readMetadata(reader.message("snapshot's metadata"));
    } else {
      reader.skip();
    }
  }
  if (metadata === null || metadata.index === 0) {
    throw malformed("snapshot", "must say the index that it stands at");
  }
  return { data, metadata };
}

function readMetadata(reader: PeerMessageReader): Snapshot["metadata"] {
  let confState: ConfState | null = null;
  let index = 0;
  let term = 0;
  for (let field = reader.nextField(); field !== 0; field = reader.nextField()) {
    if (field === 1) {
      confState = readConfState(reader.message("snapshot's configuration"));
    } else if (field === 2) {
      index = reader.integer("snapshot's index");
    } else if (field === 3) {
      term = reader.integer("snapshot's term");
    } else {
      reader.skip();
    }
  }
  if (confState === null || confState.voters.length === 0) {
    throw malformed("snapshot's configuration", "must name a voter");
  }
  return { confState, index, term };
}

function readConfState(reader: PeerMessageReader): ConfState {
  const lists: Record<(typeof CONF_STATE_LISTS)[number], number[]> = {
    voters: [],
    learners: [],
    votersOutgoing: [],
    learnersNext: [],
  };
  let autoLeave = false;
  for (let field = reader.nextField(); field !== 0; field = reader.nextField()) {
    const name = CONF_STATE_LISTS[field - 1];
    if (name !== undefined) {
      reader.integers("configuration's member", lists[name]);
    } else if (field === 5) {
      autoLeave = reader.boolean("configuration's auto leave");
    } else {
      reader.skip();
    }
  }
  for (const list of Object.values(lists)) {
    if (list.some((id, at) => id <= (list[at - 1] ?? 0))) {
      throw malformed(
        "configuration's members",
        `must be ascending ids from 1, found ${list.join(", ")}`,
      );
    }
  }
  return { ...lists, autoLeave };
}
