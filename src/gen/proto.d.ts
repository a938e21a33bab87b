import * as $protobuf from "protobufjs";

/** Namespace eraftpb. */
export namespace eraftpb {

    /** EntryType enum. */
    enum EntryType {

        /** EntryNormal value */
        EntryNormal = 0,

        /** EntryConfChange value */
        EntryConfChange = 1,

        /** EntryConfChangeV2 value */
        EntryConfChangeV2 = 2
    }

    /**
     * Properties of an Entry.
     * @deprecated Use eraftpb.Entry.$Properties instead.
     */
    interface IEntry extends eraftpb.Entry.$Properties {
    }

    /** Represents an Entry. */
    class Entry {

        /**
         * Constructs a new Entry.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.Entry.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Entry entryType. */
        entryType: eraftpb.EntryType;

        /** Entry term. */
        term: number;

        /** Entry index. */
        index: number;

        /** Entry data. */
        data: Uint8Array;

        /** Entry context. */
        context: Uint8Array;

        /**
         * Encodes the specified Entry message. Does not implicitly {@link eraftpb.Entry.verify|verify} messages.
         * @param message Entry message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.Entry.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an Entry message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.Entry & eraftpb.Entry.$Shape} Entry
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.Entry & eraftpb.Entry.$Shape;
    }

    namespace Entry {

        /** Properties of an Entry. */
        interface $Properties {

            /** Entry entryType */
            entryType?: (eraftpb.EntryType|null);

            /** Entry term */
            term?: (number|null);

            /** Entry index */
            index?: (number|null);

            /** Entry data */
            data?: (Uint8Array|null);

            /** Entry context */
            context?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an Entry. */
        type $Shape = eraftpb.Entry.$Properties;
    }

    /**
     * Properties of a SnapshotMetadata.
     * @deprecated Use eraftpb.SnapshotMetadata.$Properties instead.
     */
    interface ISnapshotMetadata extends eraftpb.SnapshotMetadata.$Properties {
    }

    /** Represents a SnapshotMetadata. */
    class SnapshotMetadata {

        /**
         * Constructs a new SnapshotMetadata.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.SnapshotMetadata.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** SnapshotMetadata confState. */
        confState?: (eraftpb.ConfState.$Properties|null);

        /** SnapshotMetadata index. */
        index: number;

        /** SnapshotMetadata term. */
        term: number;

        /**
         * Encodes the specified SnapshotMetadata message. Does not implicitly {@link eraftpb.SnapshotMetadata.verify|verify} messages.
         * @param message SnapshotMetadata message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.SnapshotMetadata.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a SnapshotMetadata message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.SnapshotMetadata & eraftpb.SnapshotMetadata.$Shape} SnapshotMetadata
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.SnapshotMetadata & eraftpb.SnapshotMetadata.$Shape;
    }

    namespace SnapshotMetadata {

        /** Properties of a SnapshotMetadata. */
        interface $Properties {

            /** SnapshotMetadata confState */
            confState?: (eraftpb.ConfState.$Properties|null);

            /** SnapshotMetadata index */
            index?: (number|null);

            /** SnapshotMetadata term */
            term?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a SnapshotMetadata. */
        type $Shape = eraftpb.SnapshotMetadata.$Properties;
    }

    /**
     * Properties of a Snapshot.
     * @deprecated Use eraftpb.Snapshot.$Properties instead.
     */
    interface ISnapshot extends eraftpb.Snapshot.$Properties {
    }

    /** Represents a Snapshot. */
    class Snapshot {

        /**
         * Constructs a new Snapshot.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.Snapshot.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Snapshot data. */
        data: Uint8Array;

        /** Snapshot metadata. */
        metadata?: (eraftpb.SnapshotMetadata.$Properties|null);

        /**
         * Encodes the specified Snapshot message. Does not implicitly {@link eraftpb.Snapshot.verify|verify} messages.
         * @param message Snapshot message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.Snapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Snapshot message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.Snapshot & eraftpb.Snapshot.$Shape} Snapshot
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.Snapshot & eraftpb.Snapshot.$Shape;
    }

    namespace Snapshot {

        /** Properties of a Snapshot. */
        interface $Properties {

            /** Snapshot data */
            data?: (Uint8Array|null);

            /** Snapshot metadata */
            metadata?: (eraftpb.SnapshotMetadata.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a Snapshot. */
        type $Shape = eraftpb.Snapshot.$Properties;
    }

    /** MessageType enum. */
    enum MessageType {

        /** MsgHup value */
        MsgHup = 0,

        /** MsgBeat value */
        MsgBeat = 1,

        /** MsgPropose value */
        MsgPropose = 2,

        /** MsgAppend value */
        MsgAppend = 3,

        /** MsgAppendResponse value */
        MsgAppendResponse = 4,

        /** MsgRequestVote value */
        MsgRequestVote = 5,

        /** MsgRequestVoteResponse value */
        MsgRequestVoteResponse = 6,

        /** MsgSnapshot value */
        MsgSnapshot = 7,

        /** MsgHeartbeat value */
        MsgHeartbeat = 8,

        /** MsgHeartbeatResponse value */
        MsgHeartbeatResponse = 9,

        /** MsgUnreachable value */
        MsgUnreachable = 10,

        /** MsgSnapStatus value */
        MsgSnapStatus = 11,

        /** MsgCheckQuorum value */
        MsgCheckQuorum = 12,

        /** MsgTransferLeader value */
        MsgTransferLeader = 13,

        /** MsgTimeoutNow value */
        MsgTimeoutNow = 14,

        /** MsgReadIndex value */
        MsgReadIndex = 15,

        /** MsgReadIndexResp value */
        MsgReadIndexResp = 16,

        /** MsgRequestPreVote value */
        MsgRequestPreVote = 17,

        /** MsgRequestPreVoteResponse value */
        MsgRequestPreVoteResponse = 18
    }

    /**
     * Properties of a Message.
     * @deprecated Use eraftpb.Message.$Properties instead.
     */
    interface IMessage extends eraftpb.Message.$Properties {
    }

    /** Represents a Message. */
    class Message {

        /**
         * Constructs a new Message.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.Message.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Message msgType. */
        msgType: eraftpb.MessageType;

        /** Message to. */
        to: number;

        /** Message from. */
        from: number;

        /** Message term. */
        term: number;

        /** Message logTerm. */
        logTerm: number;

        /** Message index. */
        index: number;

        /** Message entries. */
        entries: eraftpb.Entry.$Properties[];

        /** Message commit. */
        commit: number;

        /** Message snapshot. */
        snapshot?: (eraftpb.Snapshot.$Properties|null);

        /** Message reject. */
        reject: boolean;

        /** Message rejectHint. */
        rejectHint: number;

        /** Message context. */
        context: Uint8Array;

        /** Message requestSnapshot. */
        requestSnapshot: number;

        /** Message commitTerm. */
        commitTerm: number;

        /** Message priority. */
        priority: number;

        /** Message isQuiet. */
        isQuiet: boolean;

        /**
         * Encodes the specified Message message. Does not implicitly {@link eraftpb.Message.verify|verify} messages.
         * @param message Message message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.Message.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Message message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.Message & eraftpb.Message.$Shape} Message
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.Message & eraftpb.Message.$Shape;
    }

    namespace Message {

        /** Properties of a Message. */
        interface $Properties {

            /** Message msgType */
            msgType?: (eraftpb.MessageType|null);

            /** Message to */
            to?: (number|null);

            /** Message from */
            from?: (number|null);

            /** Message term */
            term?: (number|null);

            /** Message logTerm */
            logTerm?: (number|null);

            /** Message index */
            index?: (number|null);

            /** Message entries */
            entries?: (eraftpb.Entry.$Properties[]|null);

            /** Message commit */
            commit?: (number|null);

            /** Message snapshot */
            snapshot?: (eraftpb.Snapshot.$Properties|null);

            /** Message reject */
            reject?: (boolean|null);

            /** Message rejectHint */
            rejectHint?: (number|null);

            /** Message context */
            context?: (Uint8Array|null);

            /** Message requestSnapshot */
            requestSnapshot?: (number|null);

            /** Message commitTerm */
            commitTerm?: (number|null);

            /** Message priority */
            priority?: (number|null);

            /** Message isQuiet */
            isQuiet?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a Message. */
        type $Shape = eraftpb.Message.$Properties;
    }

    /**
     * Properties of a HardState.
     * @deprecated Use eraftpb.HardState.$Properties instead.
     */
    interface IHardState extends eraftpb.HardState.$Properties {
    }

    /** Represents a HardState. */
    class HardState {

        /**
         * Constructs a new HardState.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.HardState.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** HardState term. */
        term: number;

        /** HardState vote. */
        vote: number;

        /** HardState commit. */
        commit: number;

        /**
         * Encodes the specified HardState message. Does not implicitly {@link eraftpb.HardState.verify|verify} messages.
         * @param message HardState message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.HardState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a HardState message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.HardState & eraftpb.HardState.$Shape} HardState
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.HardState & eraftpb.HardState.$Shape;
    }

    namespace HardState {

        /** Properties of a HardState. */
        interface $Properties {

            /** HardState term */
            term?: (number|null);

            /** HardState vote */
            vote?: (number|null);

            /** HardState commit */
            commit?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a HardState. */
        type $Shape = eraftpb.HardState.$Properties;
    }

    /**
     * Properties of a ConfState.
     * @deprecated Use eraftpb.ConfState.$Properties instead.
     */
    interface IConfState extends eraftpb.ConfState.$Properties {
    }

    /** Represents a ConfState. */
    class ConfState {

        /**
         * Constructs a new ConfState.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.ConfState.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ConfState voters. */
        voters: number[];

        /** ConfState learners. */
        learners: number[];

        /** ConfState votersOutgoing. */
        votersOutgoing: number[];

        /** ConfState learnersNext. */
        learnersNext: number[];

        /** ConfState autoLeave. */
        autoLeave: boolean;

        /**
         * Encodes the specified ConfState message. Does not implicitly {@link eraftpb.ConfState.verify|verify} messages.
         * @param message ConfState message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.ConfState.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ConfState message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.ConfState & eraftpb.ConfState.$Shape} ConfState
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.ConfState & eraftpb.ConfState.$Shape;
    }

    namespace ConfState {

        /** Properties of a ConfState. */
        interface $Properties {

            /** ConfState voters */
            voters?: (number[]|null);

            /** ConfState learners */
            learners?: (number[]|null);

            /** ConfState votersOutgoing */
            votersOutgoing?: (number[]|null);

            /** ConfState learnersNext */
            learnersNext?: (number[]|null);

            /** ConfState autoLeave */
            autoLeave?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ConfState. */
        type $Shape = eraftpb.ConfState.$Properties;
    }

    /** ConfChangeType enum. */
    enum ConfChangeType {

        /** AddNode value */
        AddNode = 0,

        /** RemoveNode value */
        RemoveNode = 1,

        /** AddLearnerNode value */
        AddLearnerNode = 2
    }

    /**
     * Properties of a ConfChange.
     * @deprecated Use eraftpb.ConfChange.$Properties instead.
     */
    interface IConfChange extends eraftpb.ConfChange.$Properties {
    }

    /** Represents a ConfChange. */
    class ConfChange {

        /**
         * Constructs a new ConfChange.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.ConfChange.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ConfChange id. */
        id: number;

        /** ConfChange changeType. */
        changeType: eraftpb.ConfChangeType;

        /** ConfChange nodeId. */
        nodeId: number;

        /** ConfChange context. */
        context: Uint8Array;

        /**
         * Encodes the specified ConfChange message. Does not implicitly {@link eraftpb.ConfChange.verify|verify} messages.
         * @param message ConfChange message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.ConfChange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ConfChange message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.ConfChange & eraftpb.ConfChange.$Shape} ConfChange
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.ConfChange & eraftpb.ConfChange.$Shape;
    }

    namespace ConfChange {

        /** Properties of a ConfChange. */
        interface $Properties {

            /** ConfChange id */
            id?: (number|null);

            /** ConfChange changeType */
            changeType?: (eraftpb.ConfChangeType|null);

            /** ConfChange nodeId */
            nodeId?: (number|null);

            /** ConfChange context */
            context?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ConfChange. */
        type $Shape = eraftpb.ConfChange.$Properties;
    }

    /**
     * Properties of a ConfChangeSingle.
     * @deprecated Use eraftpb.ConfChangeSingle.$Properties instead.
     */
    interface IConfChangeSingle extends eraftpb.ConfChangeSingle.$Properties {
    }

    /** Represents a ConfChangeSingle. */
    class ConfChangeSingle {

        /**
         * Constructs a new ConfChangeSingle.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.ConfChangeSingle.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ConfChangeSingle changeType. */
        changeType: eraftpb.ConfChangeType;

        /** ConfChangeSingle nodeId. */
        nodeId: number;

        /**
         * Encodes the specified ConfChangeSingle message. Does not implicitly {@link eraftpb.ConfChangeSingle.verify|verify} messages.
         * @param message ConfChangeSingle message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.ConfChangeSingle.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ConfChangeSingle message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.ConfChangeSingle & eraftpb.ConfChangeSingle.$Shape} ConfChangeSingle
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.ConfChangeSingle & eraftpb.ConfChangeSingle.$Shape;
    }

    namespace ConfChangeSingle {

        /** Properties of a ConfChangeSingle. */
        interface $Properties {

            /** ConfChangeSingle changeType */
            changeType?: (eraftpb.ConfChangeType|null);

            /** ConfChangeSingle nodeId */
            nodeId?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ConfChangeSingle. */
        type $Shape = eraftpb.ConfChangeSingle.$Properties;
    }

    /** ConfChangeTransition enum. */
    enum ConfChangeTransition {

        /** Auto value */
        Auto = 0,

        /** Implicit value */
        Implicit = 1,

        /** Explicit value */
        Explicit = 2
    }

    /**
     * Properties of a ConfChangeV2.
     * @deprecated Use eraftpb.ConfChangeV2.$Properties instead.
     */
    interface IConfChangeV2 extends eraftpb.ConfChangeV2.$Properties {
    }

    /** Represents a ConfChangeV2. */
    class ConfChangeV2 {

        /**
         * Constructs a new ConfChangeV2.
         * @param [properties] Properties to set
         */
        constructor(properties?: eraftpb.ConfChangeV2.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ConfChangeV2 transition. */
        transition: eraftpb.ConfChangeTransition;

        /** ConfChangeV2 changes. */
        changes: eraftpb.ConfChangeSingle.$Properties[];

        /** ConfChangeV2 context. */
        context: Uint8Array;

        /**
         * Encodes the specified ConfChangeV2 message. Does not implicitly {@link eraftpb.ConfChangeV2.verify|verify} messages.
         * @param message ConfChangeV2 message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: eraftpb.ConfChangeV2.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ConfChangeV2 message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {eraftpb.ConfChangeV2 & eraftpb.ConfChangeV2.$Shape} ConfChangeV2
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): eraftpb.ConfChangeV2 & eraftpb.ConfChangeV2.$Shape;
    }

    namespace ConfChangeV2 {

        /** Properties of a ConfChangeV2. */
        interface $Properties {

            /** ConfChangeV2 transition */
            transition?: (eraftpb.ConfChangeTransition|null);

            /** ConfChangeV2 changes */
            changes?: (eraftpb.ConfChangeSingle.$Properties[]|null);

            /** ConfChangeV2 context */
            context?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ConfChangeV2. */
        type $Shape = eraftpb.ConfChangeV2.$Properties;
    }
}

/** Namespace etcdserverpb. */
export namespace etcdserverpb {

    /**
     * Properties of an AuthEnableRequest.
     * @deprecated Use etcdserverpb.AuthEnableRequest.$Properties instead.
     */
    interface IAuthEnableRequest extends etcdserverpb.AuthEnableRequest.$Properties {
    }

    /** Represents an AuthEnableRequest. */
    class AuthEnableRequest {

        /**
         * Constructs a new AuthEnableRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthEnableRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified AuthEnableRequest message. Does not implicitly {@link etcdserverpb.AuthEnableRequest.verify|verify} messages.
         * @param message AuthEnableRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthEnableRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthEnableRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthEnableRequest & etcdserverpb.AuthEnableRequest.$Shape} AuthEnableRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthEnableRequest & etcdserverpb.AuthEnableRequest.$Shape;
    }

    namespace AuthEnableRequest {

        /** Properties of an AuthEnableRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthEnableRequest. */
        type $Shape = etcdserverpb.AuthEnableRequest.$Properties;
    }

    /**
     * Properties of an AuthEnableResponse.
     * @deprecated Use etcdserverpb.AuthEnableResponse.$Properties instead.
     */
    interface IAuthEnableResponse extends etcdserverpb.AuthEnableResponse.$Properties {
    }

    /** Represents an AuthEnableResponse. */
    class AuthEnableResponse {

        /**
         * Constructs a new AuthEnableResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthEnableResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthEnableResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthEnableResponse message. Does not implicitly {@link etcdserverpb.AuthEnableResponse.verify|verify} messages.
         * @param message AuthEnableResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthEnableResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthEnableResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthEnableResponse & etcdserverpb.AuthEnableResponse.$Shape} AuthEnableResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthEnableResponse & etcdserverpb.AuthEnableResponse.$Shape;
    }

    namespace AuthEnableResponse {

        /** Properties of an AuthEnableResponse. */
        interface $Properties {

            /** AuthEnableResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthEnableResponse. */
        type $Shape = etcdserverpb.AuthEnableResponse.$Properties;
    }

    /**
     * Properties of an AuthDisableRequest.
     * @deprecated Use etcdserverpb.AuthDisableRequest.$Properties instead.
     */
    interface IAuthDisableRequest extends etcdserverpb.AuthDisableRequest.$Properties {
    }

    /** Represents an AuthDisableRequest. */
    class AuthDisableRequest {

        /**
         * Constructs a new AuthDisableRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthDisableRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified AuthDisableRequest message. Does not implicitly {@link etcdserverpb.AuthDisableRequest.verify|verify} messages.
         * @param message AuthDisableRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthDisableRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthDisableRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthDisableRequest & etcdserverpb.AuthDisableRequest.$Shape} AuthDisableRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthDisableRequest & etcdserverpb.AuthDisableRequest.$Shape;
    }

    namespace AuthDisableRequest {

        /** Properties of an AuthDisableRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthDisableRequest. */
        type $Shape = etcdserverpb.AuthDisableRequest.$Properties;
    }

    /**
     * Properties of an AuthDisableResponse.
     * @deprecated Use etcdserverpb.AuthDisableResponse.$Properties instead.
     */
    interface IAuthDisableResponse extends etcdserverpb.AuthDisableResponse.$Properties {
    }

    /** Represents an AuthDisableResponse. */
    class AuthDisableResponse {

        /**
         * Constructs a new AuthDisableResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthDisableResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthDisableResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthDisableResponse message. Does not implicitly {@link etcdserverpb.AuthDisableResponse.verify|verify} messages.
         * @param message AuthDisableResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthDisableResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthDisableResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthDisableResponse & etcdserverpb.AuthDisableResponse.$Shape} AuthDisableResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthDisableResponse & etcdserverpb.AuthDisableResponse.$Shape;
    }

    namespace AuthDisableResponse {

        /** Properties of an AuthDisableResponse. */
        interface $Properties {

            /** AuthDisableResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthDisableResponse. */
        type $Shape = etcdserverpb.AuthDisableResponse.$Properties;
    }

    /**
     * Properties of an AuthStatusRequest.
     * @deprecated Use etcdserverpb.AuthStatusRequest.$Properties instead.
     */
    interface IAuthStatusRequest extends etcdserverpb.AuthStatusRequest.$Properties {
    }

    /** Represents an AuthStatusRequest. */
    class AuthStatusRequest {

        /**
         * Constructs a new AuthStatusRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthStatusRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified AuthStatusRequest message. Does not implicitly {@link etcdserverpb.AuthStatusRequest.verify|verify} messages.
         * @param message AuthStatusRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthStatusRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthStatusRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthStatusRequest & etcdserverpb.AuthStatusRequest.$Shape} AuthStatusRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthStatusRequest & etcdserverpb.AuthStatusRequest.$Shape;
    }

    namespace AuthStatusRequest {

        /** Properties of an AuthStatusRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthStatusRequest. */
        type $Shape = etcdserverpb.AuthStatusRequest.$Properties;
    }

    /**
     * Properties of an AuthStatusResponse.
     * @deprecated Use etcdserverpb.AuthStatusResponse.$Properties instead.
     */
    interface IAuthStatusResponse extends etcdserverpb.AuthStatusResponse.$Properties {
    }

    /** Represents an AuthStatusResponse. */
    class AuthStatusResponse {

        /**
         * Constructs a new AuthStatusResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthStatusResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthStatusResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthStatusResponse enabled. */
        enabled: boolean;

        /** AuthStatusResponse authRevision. */
        authRevision: number;

        /**
         * Encodes the specified AuthStatusResponse message. Does not implicitly {@link etcdserverpb.AuthStatusResponse.verify|verify} messages.
         * @param message AuthStatusResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthStatusResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthStatusResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthStatusResponse & etcdserverpb.AuthStatusResponse.$Shape} AuthStatusResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthStatusResponse & etcdserverpb.AuthStatusResponse.$Shape;
    }

    namespace AuthStatusResponse {

        /** Properties of an AuthStatusResponse. */
        interface $Properties {

            /** AuthStatusResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthStatusResponse enabled */
            enabled?: (boolean|null);

            /** AuthStatusResponse authRevision */
            authRevision?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthStatusResponse. */
        type $Shape = etcdserverpb.AuthStatusResponse.$Properties;
    }

    /**
     * Properties of an AuthenticateRequest.
     * @deprecated Use etcdserverpb.AuthenticateRequest.$Properties instead.
     */
    interface IAuthenticateRequest extends etcdserverpb.AuthenticateRequest.$Properties {
    }

    /** Represents an AuthenticateRequest. */
    class AuthenticateRequest {

        /**
         * Constructs a new AuthenticateRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthenticateRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthenticateRequest name. */
        name: string;

        /** AuthenticateRequest password. */
        password: string;

        /**
         * Encodes the specified AuthenticateRequest message. Does not implicitly {@link etcdserverpb.AuthenticateRequest.verify|verify} messages.
         * @param message AuthenticateRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthenticateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthenticateRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthenticateRequest & etcdserverpb.AuthenticateRequest.$Shape} AuthenticateRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthenticateRequest & etcdserverpb.AuthenticateRequest.$Shape;
    }

    namespace AuthenticateRequest {

        /** Properties of an AuthenticateRequest. */
        interface $Properties {

            /** AuthenticateRequest name */
            name?: (string|null);

            /** AuthenticateRequest password */
            password?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthenticateRequest. */
        type $Shape = etcdserverpb.AuthenticateRequest.$Properties;
    }

    /**
     * Properties of an AuthenticateResponse.
     * @deprecated Use etcdserverpb.AuthenticateResponse.$Properties instead.
     */
    interface IAuthenticateResponse extends etcdserverpb.AuthenticateResponse.$Properties {
    }

    /** Represents an AuthenticateResponse. */
    class AuthenticateResponse {

        /**
         * Constructs a new AuthenticateResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthenticateResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthenticateResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthenticateResponse token. */
        token: string;

        /**
         * Encodes the specified AuthenticateResponse message. Does not implicitly {@link etcdserverpb.AuthenticateResponse.verify|verify} messages.
         * @param message AuthenticateResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthenticateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthenticateResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthenticateResponse & etcdserverpb.AuthenticateResponse.$Shape} AuthenticateResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthenticateResponse & etcdserverpb.AuthenticateResponse.$Shape;
    }

    namespace AuthenticateResponse {

        /** Properties of an AuthenticateResponse. */
        interface $Properties {

            /** AuthenticateResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthenticateResponse token */
            token?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthenticateResponse. */
        type $Shape = etcdserverpb.AuthenticateResponse.$Properties;
    }

    /**
     * Properties of an AuthUserAddRequest.
     * @deprecated Use etcdserverpb.AuthUserAddRequest.$Properties instead.
     */
    interface IAuthUserAddRequest extends etcdserverpb.AuthUserAddRequest.$Properties {
    }

    /** Represents an AuthUserAddRequest. */
    class AuthUserAddRequest {

        /**
         * Constructs a new AuthUserAddRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserAddRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserAddRequest name. */
        name: string;

        /** AuthUserAddRequest password. */
        password: string;

        /** AuthUserAddRequest options. */
        options?: (authpb.UserAddOptions.$Properties|null);

        /** AuthUserAddRequest hashedPassword. */
        hashedPassword: string;

        /**
         * Encodes the specified AuthUserAddRequest message. Does not implicitly {@link etcdserverpb.AuthUserAddRequest.verify|verify} messages.
         * @param message AuthUserAddRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserAddRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserAddRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserAddRequest & etcdserverpb.AuthUserAddRequest.$Shape} AuthUserAddRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserAddRequest & etcdserverpb.AuthUserAddRequest.$Shape;
    }

    namespace AuthUserAddRequest {

        /** Properties of an AuthUserAddRequest. */
        interface $Properties {

            /** AuthUserAddRequest name */
            name?: (string|null);

            /** AuthUserAddRequest password */
            password?: (string|null);

            /** AuthUserAddRequest options */
            options?: (authpb.UserAddOptions.$Properties|null);

            /** AuthUserAddRequest hashedPassword */
            hashedPassword?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserAddRequest. */
        type $Shape = etcdserverpb.AuthUserAddRequest.$Properties;
    }

    /**
     * Properties of an AuthUserAddResponse.
     * @deprecated Use etcdserverpb.AuthUserAddResponse.$Properties instead.
     */
    interface IAuthUserAddResponse extends etcdserverpb.AuthUserAddResponse.$Properties {
    }

    /** Represents an AuthUserAddResponse. */
    class AuthUserAddResponse {

        /**
         * Constructs a new AuthUserAddResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserAddResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserAddResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthUserAddResponse message. Does not implicitly {@link etcdserverpb.AuthUserAddResponse.verify|verify} messages.
         * @param message AuthUserAddResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserAddResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserAddResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserAddResponse & etcdserverpb.AuthUserAddResponse.$Shape} AuthUserAddResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserAddResponse & etcdserverpb.AuthUserAddResponse.$Shape;
    }

    namespace AuthUserAddResponse {

        /** Properties of an AuthUserAddResponse. */
        interface $Properties {

            /** AuthUserAddResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserAddResponse. */
        type $Shape = etcdserverpb.AuthUserAddResponse.$Properties;
    }

    /**
     * Properties of an AuthUserGetRequest.
     * @deprecated Use etcdserverpb.AuthUserGetRequest.$Properties instead.
     */
    interface IAuthUserGetRequest extends etcdserverpb.AuthUserGetRequest.$Properties {
    }

    /** Represents an AuthUserGetRequest. */
    class AuthUserGetRequest {

        /**
         * Constructs a new AuthUserGetRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserGetRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserGetRequest name. */
        name: string;

        /**
         * Encodes the specified AuthUserGetRequest message. Does not implicitly {@link etcdserverpb.AuthUserGetRequest.verify|verify} messages.
         * @param message AuthUserGetRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserGetRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserGetRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserGetRequest & etcdserverpb.AuthUserGetRequest.$Shape} AuthUserGetRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserGetRequest & etcdserverpb.AuthUserGetRequest.$Shape;
    }

    namespace AuthUserGetRequest {

        /** Properties of an AuthUserGetRequest. */
        interface $Properties {

            /** AuthUserGetRequest name */
            name?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserGetRequest. */
        type $Shape = etcdserverpb.AuthUserGetRequest.$Properties;
    }

    /**
     * Properties of an AuthUserGetResponse.
     * @deprecated Use etcdserverpb.AuthUserGetResponse.$Properties instead.
     */
    interface IAuthUserGetResponse extends etcdserverpb.AuthUserGetResponse.$Properties {
    }

    /** Represents an AuthUserGetResponse. */
    class AuthUserGetResponse {

        /**
         * Constructs a new AuthUserGetResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserGetResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserGetResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthUserGetResponse roles. */
        roles: string[];

        /**
         * Encodes the specified AuthUserGetResponse message. Does not implicitly {@link etcdserverpb.AuthUserGetResponse.verify|verify} messages.
         * @param message AuthUserGetResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserGetResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserGetResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserGetResponse & etcdserverpb.AuthUserGetResponse.$Shape} AuthUserGetResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserGetResponse & etcdserverpb.AuthUserGetResponse.$Shape;
    }

    namespace AuthUserGetResponse {

        /** Properties of an AuthUserGetResponse. */
        interface $Properties {

            /** AuthUserGetResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthUserGetResponse roles */
            roles?: (string[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserGetResponse. */
        type $Shape = etcdserverpb.AuthUserGetResponse.$Properties;
    }

    /**
     * Properties of an AuthUserListRequest.
     * @deprecated Use etcdserverpb.AuthUserListRequest.$Properties instead.
     */
    interface IAuthUserListRequest extends etcdserverpb.AuthUserListRequest.$Properties {
    }

    /** Represents an AuthUserListRequest. */
    class AuthUserListRequest {

        /**
         * Constructs a new AuthUserListRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserListRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified AuthUserListRequest message. Does not implicitly {@link etcdserverpb.AuthUserListRequest.verify|verify} messages.
         * @param message AuthUserListRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserListRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserListRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserListRequest & etcdserverpb.AuthUserListRequest.$Shape} AuthUserListRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserListRequest & etcdserverpb.AuthUserListRequest.$Shape;
    }

    namespace AuthUserListRequest {

        /** Properties of an AuthUserListRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserListRequest. */
        type $Shape = etcdserverpb.AuthUserListRequest.$Properties;
    }

    /**
     * Properties of an AuthUserListResponse.
     * @deprecated Use etcdserverpb.AuthUserListResponse.$Properties instead.
     */
    interface IAuthUserListResponse extends etcdserverpb.AuthUserListResponse.$Properties {
    }

    /** Represents an AuthUserListResponse. */
    class AuthUserListResponse {

        /**
         * Constructs a new AuthUserListResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserListResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserListResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthUserListResponse users. */
        users: string[];

        /**
         * Encodes the specified AuthUserListResponse message. Does not implicitly {@link etcdserverpb.AuthUserListResponse.verify|verify} messages.
         * @param message AuthUserListResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserListResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserListResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserListResponse & etcdserverpb.AuthUserListResponse.$Shape} AuthUserListResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserListResponse & etcdserverpb.AuthUserListResponse.$Shape;
    }

    namespace AuthUserListResponse {

        /** Properties of an AuthUserListResponse. */
        interface $Properties {

            /** AuthUserListResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthUserListResponse users */
            users?: (string[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserListResponse. */
        type $Shape = etcdserverpb.AuthUserListResponse.$Properties;
    }

    /**
     * Properties of an AuthUserDeleteRequest.
     * @deprecated Use etcdserverpb.AuthUserDeleteRequest.$Properties instead.
     */
    interface IAuthUserDeleteRequest extends etcdserverpb.AuthUserDeleteRequest.$Properties {
    }

    /** Represents an AuthUserDeleteRequest. */
    class AuthUserDeleteRequest {

        /**
         * Constructs a new AuthUserDeleteRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserDeleteRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserDeleteRequest name. */
        name: string;

        /**
         * Encodes the specified AuthUserDeleteRequest message. Does not implicitly {@link etcdserverpb.AuthUserDeleteRequest.verify|verify} messages.
         * @param message AuthUserDeleteRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserDeleteRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserDeleteRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserDeleteRequest & etcdserverpb.AuthUserDeleteRequest.$Shape} AuthUserDeleteRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserDeleteRequest & etcdserverpb.AuthUserDeleteRequest.$Shape;
    }

    namespace AuthUserDeleteRequest {

        /** Properties of an AuthUserDeleteRequest. */
        interface $Properties {

            /** AuthUserDeleteRequest name */
            name?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserDeleteRequest. */
        type $Shape = etcdserverpb.AuthUserDeleteRequest.$Properties;
    }

    /**
     * Properties of an AuthUserDeleteResponse.
     * @deprecated Use etcdserverpb.AuthUserDeleteResponse.$Properties instead.
     */
    interface IAuthUserDeleteResponse extends etcdserverpb.AuthUserDeleteResponse.$Properties {
    }

    /** Represents an AuthUserDeleteResponse. */
    class AuthUserDeleteResponse {

        /**
         * Constructs a new AuthUserDeleteResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserDeleteResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserDeleteResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthUserDeleteResponse message. Does not implicitly {@link etcdserverpb.AuthUserDeleteResponse.verify|verify} messages.
         * @param message AuthUserDeleteResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserDeleteResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserDeleteResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserDeleteResponse & etcdserverpb.AuthUserDeleteResponse.$Shape} AuthUserDeleteResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserDeleteResponse & etcdserverpb.AuthUserDeleteResponse.$Shape;
    }

    namespace AuthUserDeleteResponse {

        /** Properties of an AuthUserDeleteResponse. */
        interface $Properties {

            /** AuthUserDeleteResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserDeleteResponse. */
        type $Shape = etcdserverpb.AuthUserDeleteResponse.$Properties;
    }

    /**
     * Properties of an AuthUserChangePasswordRequest.
     * @deprecated Use etcdserverpb.AuthUserChangePasswordRequest.$Properties instead.
     */
    interface IAuthUserChangePasswordRequest extends etcdserverpb.AuthUserChangePasswordRequest.$Properties {
    }

    /** Represents an AuthUserChangePasswordRequest. */
    class AuthUserChangePasswordRequest {

        /**
         * Constructs a new AuthUserChangePasswordRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserChangePasswordRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserChangePasswordRequest name. */
        name: string;

        /** AuthUserChangePasswordRequest password. */
        password: string;

        /** AuthUserChangePasswordRequest hashedPassword. */
        hashedPassword: string;

        /**
         * Encodes the specified AuthUserChangePasswordRequest message. Does not implicitly {@link etcdserverpb.AuthUserChangePasswordRequest.verify|verify} messages.
         * @param message AuthUserChangePasswordRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserChangePasswordRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserChangePasswordRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserChangePasswordRequest & etcdserverpb.AuthUserChangePasswordRequest.$Shape} AuthUserChangePasswordRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserChangePasswordRequest & etcdserverpb.AuthUserChangePasswordRequest.$Shape;
    }

    namespace AuthUserChangePasswordRequest {

        /** Properties of an AuthUserChangePasswordRequest. */
        interface $Properties {

            /** AuthUserChangePasswordRequest name */
            name?: (string|null);

            /** AuthUserChangePasswordRequest password */
            password?: (string|null);

            /** AuthUserChangePasswordRequest hashedPassword */
            hashedPassword?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserChangePasswordRequest. */
        type $Shape = etcdserverpb.AuthUserChangePasswordRequest.$Properties;
    }

    /**
     * Properties of an AuthUserChangePasswordResponse.
     * @deprecated Use etcdserverpb.AuthUserChangePasswordResponse.$Properties instead.
     */
    interface IAuthUserChangePasswordResponse extends etcdserverpb.AuthUserChangePasswordResponse.$Properties {
    }

    /** Represents an AuthUserChangePasswordResponse. */
    class AuthUserChangePasswordResponse {

        /**
         * Constructs a new AuthUserChangePasswordResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserChangePasswordResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserChangePasswordResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthUserChangePasswordResponse message. Does not implicitly {@link etcdserverpb.AuthUserChangePasswordResponse.verify|verify} messages.
         * @param message AuthUserChangePasswordResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserChangePasswordResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserChangePasswordResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserChangePasswordResponse & etcdserverpb.AuthUserChangePasswordResponse.$Shape} AuthUserChangePasswordResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserChangePasswordResponse & etcdserverpb.AuthUserChangePasswordResponse.$Shape;
    }

    namespace AuthUserChangePasswordResponse {

        /** Properties of an AuthUserChangePasswordResponse. */
        interface $Properties {

            /** AuthUserChangePasswordResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserChangePasswordResponse. */
        type $Shape = etcdserverpb.AuthUserChangePasswordResponse.$Properties;
    }

    /**
     * Properties of an AuthUserGrantRoleRequest.
     * @deprecated Use etcdserverpb.AuthUserGrantRoleRequest.$Properties instead.
     */
    interface IAuthUserGrantRoleRequest extends etcdserverpb.AuthUserGrantRoleRequest.$Properties {
    }

    /** Represents an AuthUserGrantRoleRequest. */
    class AuthUserGrantRoleRequest {

        /**
         * Constructs a new AuthUserGrantRoleRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserGrantRoleRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserGrantRoleRequest user. */
        user: string;

        /** AuthUserGrantRoleRequest role. */
        role: string;

        /**
         * Encodes the specified AuthUserGrantRoleRequest message. Does not implicitly {@link etcdserverpb.AuthUserGrantRoleRequest.verify|verify} messages.
         * @param message AuthUserGrantRoleRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserGrantRoleRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserGrantRoleRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserGrantRoleRequest & etcdserverpb.AuthUserGrantRoleRequest.$Shape} AuthUserGrantRoleRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserGrantRoleRequest & etcdserverpb.AuthUserGrantRoleRequest.$Shape;
    }

    namespace AuthUserGrantRoleRequest {

        /** Properties of an AuthUserGrantRoleRequest. */
        interface $Properties {

            /** AuthUserGrantRoleRequest user */
            user?: (string|null);

            /** AuthUserGrantRoleRequest role */
            role?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserGrantRoleRequest. */
        type $Shape = etcdserverpb.AuthUserGrantRoleRequest.$Properties;
    }

    /**
     * Properties of an AuthUserGrantRoleResponse.
     * @deprecated Use etcdserverpb.AuthUserGrantRoleResponse.$Properties instead.
     */
    interface IAuthUserGrantRoleResponse extends etcdserverpb.AuthUserGrantRoleResponse.$Properties {
    }

    /** Represents an AuthUserGrantRoleResponse. */
    class AuthUserGrantRoleResponse {

        /**
         * Constructs a new AuthUserGrantRoleResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserGrantRoleResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserGrantRoleResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthUserGrantRoleResponse message. Does not implicitly {@link etcdserverpb.AuthUserGrantRoleResponse.verify|verify} messages.
         * @param message AuthUserGrantRoleResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserGrantRoleResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserGrantRoleResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserGrantRoleResponse & etcdserverpb.AuthUserGrantRoleResponse.$Shape} AuthUserGrantRoleResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserGrantRoleResponse & etcdserverpb.AuthUserGrantRoleResponse.$Shape;
    }

    namespace AuthUserGrantRoleResponse {

        /** Properties of an AuthUserGrantRoleResponse. */
        interface $Properties {

            /** AuthUserGrantRoleResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserGrantRoleResponse. */
        type $Shape = etcdserverpb.AuthUserGrantRoleResponse.$Properties;
    }

    /**
     * Properties of an AuthUserRevokeRoleRequest.
     * @deprecated Use etcdserverpb.AuthUserRevokeRoleRequest.$Properties instead.
     */
    interface IAuthUserRevokeRoleRequest extends etcdserverpb.AuthUserRevokeRoleRequest.$Properties {
    }

    /** Represents an AuthUserRevokeRoleRequest. */
    class AuthUserRevokeRoleRequest {

        /**
         * Constructs a new AuthUserRevokeRoleRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserRevokeRoleRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserRevokeRoleRequest name. */
        name: string;

        /** AuthUserRevokeRoleRequest role. */
        role: string;

        /**
         * Encodes the specified AuthUserRevokeRoleRequest message. Does not implicitly {@link etcdserverpb.AuthUserRevokeRoleRequest.verify|verify} messages.
         * @param message AuthUserRevokeRoleRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserRevokeRoleRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserRevokeRoleRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserRevokeRoleRequest & etcdserverpb.AuthUserRevokeRoleRequest.$Shape} AuthUserRevokeRoleRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserRevokeRoleRequest & etcdserverpb.AuthUserRevokeRoleRequest.$Shape;
    }

    namespace AuthUserRevokeRoleRequest {

        /** Properties of an AuthUserRevokeRoleRequest. */
        interface $Properties {

            /** AuthUserRevokeRoleRequest name */
            name?: (string|null);

            /** AuthUserRevokeRoleRequest role */
            role?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserRevokeRoleRequest. */
        type $Shape = etcdserverpb.AuthUserRevokeRoleRequest.$Properties;
    }

    /**
     * Properties of an AuthUserRevokeRoleResponse.
     * @deprecated Use etcdserverpb.AuthUserRevokeRoleResponse.$Properties instead.
     */
    interface IAuthUserRevokeRoleResponse extends etcdserverpb.AuthUserRevokeRoleResponse.$Properties {
    }

    /** Represents an AuthUserRevokeRoleResponse. */
    class AuthUserRevokeRoleResponse {

        /**
         * Constructs a new AuthUserRevokeRoleResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthUserRevokeRoleResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthUserRevokeRoleResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthUserRevokeRoleResponse message. Does not implicitly {@link etcdserverpb.AuthUserRevokeRoleResponse.verify|verify} messages.
         * @param message AuthUserRevokeRoleResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthUserRevokeRoleResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthUserRevokeRoleResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthUserRevokeRoleResponse & etcdserverpb.AuthUserRevokeRoleResponse.$Shape} AuthUserRevokeRoleResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthUserRevokeRoleResponse & etcdserverpb.AuthUserRevokeRoleResponse.$Shape;
    }

    namespace AuthUserRevokeRoleResponse {

        /** Properties of an AuthUserRevokeRoleResponse. */
        interface $Properties {

            /** AuthUserRevokeRoleResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthUserRevokeRoleResponse. */
        type $Shape = etcdserverpb.AuthUserRevokeRoleResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleAddRequest.
     * @deprecated Use etcdserverpb.AuthRoleAddRequest.$Properties instead.
     */
    interface IAuthRoleAddRequest extends etcdserverpb.AuthRoleAddRequest.$Properties {
    }

    /** Represents an AuthRoleAddRequest. */
    class AuthRoleAddRequest {

        /**
         * Constructs a new AuthRoleAddRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleAddRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleAddRequest name. */
        name: string;

        /**
         * Encodes the specified AuthRoleAddRequest message. Does not implicitly {@link etcdserverpb.AuthRoleAddRequest.verify|verify} messages.
         * @param message AuthRoleAddRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleAddRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleAddRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleAddRequest & etcdserverpb.AuthRoleAddRequest.$Shape} AuthRoleAddRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleAddRequest & etcdserverpb.AuthRoleAddRequest.$Shape;
    }

    namespace AuthRoleAddRequest {

        /** Properties of an AuthRoleAddRequest. */
        interface $Properties {

            /** AuthRoleAddRequest name */
            name?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleAddRequest. */
        type $Shape = etcdserverpb.AuthRoleAddRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleAddResponse.
     * @deprecated Use etcdserverpb.AuthRoleAddResponse.$Properties instead.
     */
    interface IAuthRoleAddResponse extends etcdserverpb.AuthRoleAddResponse.$Properties {
    }

    /** Represents an AuthRoleAddResponse. */
    class AuthRoleAddResponse {

        /**
         * Constructs a new AuthRoleAddResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleAddResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleAddResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthRoleAddResponse message. Does not implicitly {@link etcdserverpb.AuthRoleAddResponse.verify|verify} messages.
         * @param message AuthRoleAddResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleAddResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleAddResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleAddResponse & etcdserverpb.AuthRoleAddResponse.$Shape} AuthRoleAddResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleAddResponse & etcdserverpb.AuthRoleAddResponse.$Shape;
    }

    namespace AuthRoleAddResponse {

        /** Properties of an AuthRoleAddResponse. */
        interface $Properties {

            /** AuthRoleAddResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleAddResponse. */
        type $Shape = etcdserverpb.AuthRoleAddResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleGetRequest.
     * @deprecated Use etcdserverpb.AuthRoleGetRequest.$Properties instead.
     */
    interface IAuthRoleGetRequest extends etcdserverpb.AuthRoleGetRequest.$Properties {
    }

    /** Represents an AuthRoleGetRequest. */
    class AuthRoleGetRequest {

        /**
         * Constructs a new AuthRoleGetRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleGetRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleGetRequest role. */
        role: string;

        /**
         * Encodes the specified AuthRoleGetRequest message. Does not implicitly {@link etcdserverpb.AuthRoleGetRequest.verify|verify} messages.
         * @param message AuthRoleGetRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleGetRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleGetRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleGetRequest & etcdserverpb.AuthRoleGetRequest.$Shape} AuthRoleGetRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleGetRequest & etcdserverpb.AuthRoleGetRequest.$Shape;
    }

    namespace AuthRoleGetRequest {

        /** Properties of an AuthRoleGetRequest. */
        interface $Properties {

            /** AuthRoleGetRequest role */
            role?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleGetRequest. */
        type $Shape = etcdserverpb.AuthRoleGetRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleGetResponse.
     * @deprecated Use etcdserverpb.AuthRoleGetResponse.$Properties instead.
     */
    interface IAuthRoleGetResponse extends etcdserverpb.AuthRoleGetResponse.$Properties {
    }

    /** Represents an AuthRoleGetResponse. */
    class AuthRoleGetResponse {

        /**
         * Constructs a new AuthRoleGetResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleGetResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleGetResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthRoleGetResponse perm. */
        perm: authpb.Permission.$Properties[];

        /**
         * Encodes the specified AuthRoleGetResponse message. Does not implicitly {@link etcdserverpb.AuthRoleGetResponse.verify|verify} messages.
         * @param message AuthRoleGetResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleGetResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleGetResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleGetResponse & etcdserverpb.AuthRoleGetResponse.$Shape} AuthRoleGetResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleGetResponse & etcdserverpb.AuthRoleGetResponse.$Shape;
    }

    namespace AuthRoleGetResponse {

        /** Properties of an AuthRoleGetResponse. */
        interface $Properties {

            /** AuthRoleGetResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthRoleGetResponse perm */
            perm?: (authpb.Permission.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleGetResponse. */
        type $Shape = etcdserverpb.AuthRoleGetResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleListRequest.
     * @deprecated Use etcdserverpb.AuthRoleListRequest.$Properties instead.
     */
    interface IAuthRoleListRequest extends etcdserverpb.AuthRoleListRequest.$Properties {
    }

    /** Represents an AuthRoleListRequest. */
    class AuthRoleListRequest {

        /**
         * Constructs a new AuthRoleListRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleListRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified AuthRoleListRequest message. Does not implicitly {@link etcdserverpb.AuthRoleListRequest.verify|verify} messages.
         * @param message AuthRoleListRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleListRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleListRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleListRequest & etcdserverpb.AuthRoleListRequest.$Shape} AuthRoleListRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleListRequest & etcdserverpb.AuthRoleListRequest.$Shape;
    }

    namespace AuthRoleListRequest {

        /** Properties of an AuthRoleListRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleListRequest. */
        type $Shape = etcdserverpb.AuthRoleListRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleListResponse.
     * @deprecated Use etcdserverpb.AuthRoleListResponse.$Properties instead.
     */
    interface IAuthRoleListResponse extends etcdserverpb.AuthRoleListResponse.$Properties {
    }

    /** Represents an AuthRoleListResponse. */
    class AuthRoleListResponse {

        /**
         * Constructs a new AuthRoleListResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleListResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleListResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AuthRoleListResponse roles. */
        roles: string[];

        /**
         * Encodes the specified AuthRoleListResponse message. Does not implicitly {@link etcdserverpb.AuthRoleListResponse.verify|verify} messages.
         * @param message AuthRoleListResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleListResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleListResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleListResponse & etcdserverpb.AuthRoleListResponse.$Shape} AuthRoleListResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleListResponse & etcdserverpb.AuthRoleListResponse.$Shape;
    }

    namespace AuthRoleListResponse {

        /** Properties of an AuthRoleListResponse. */
        interface $Properties {

            /** AuthRoleListResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AuthRoleListResponse roles */
            roles?: (string[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleListResponse. */
        type $Shape = etcdserverpb.AuthRoleListResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleDeleteRequest.
     * @deprecated Use etcdserverpb.AuthRoleDeleteRequest.$Properties instead.
     */
    interface IAuthRoleDeleteRequest extends etcdserverpb.AuthRoleDeleteRequest.$Properties {
    }

    /** Represents an AuthRoleDeleteRequest. */
    class AuthRoleDeleteRequest {

        /**
         * Constructs a new AuthRoleDeleteRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleDeleteRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleDeleteRequest role. */
        role: string;

        /**
         * Encodes the specified AuthRoleDeleteRequest message. Does not implicitly {@link etcdserverpb.AuthRoleDeleteRequest.verify|verify} messages.
         * @param message AuthRoleDeleteRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleDeleteRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleDeleteRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleDeleteRequest & etcdserverpb.AuthRoleDeleteRequest.$Shape} AuthRoleDeleteRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleDeleteRequest & etcdserverpb.AuthRoleDeleteRequest.$Shape;
    }

    namespace AuthRoleDeleteRequest {

        /** Properties of an AuthRoleDeleteRequest. */
        interface $Properties {

            /** AuthRoleDeleteRequest role */
            role?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleDeleteRequest. */
        type $Shape = etcdserverpb.AuthRoleDeleteRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleDeleteResponse.
     * @deprecated Use etcdserverpb.AuthRoleDeleteResponse.$Properties instead.
     */
    interface IAuthRoleDeleteResponse extends etcdserverpb.AuthRoleDeleteResponse.$Properties {
    }

    /** Represents an AuthRoleDeleteResponse. */
    class AuthRoleDeleteResponse {

        /**
         * Constructs a new AuthRoleDeleteResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleDeleteResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleDeleteResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthRoleDeleteResponse message. Does not implicitly {@link etcdserverpb.AuthRoleDeleteResponse.verify|verify} messages.
         * @param message AuthRoleDeleteResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleDeleteResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleDeleteResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleDeleteResponse & etcdserverpb.AuthRoleDeleteResponse.$Shape} AuthRoleDeleteResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleDeleteResponse & etcdserverpb.AuthRoleDeleteResponse.$Shape;
    }

    namespace AuthRoleDeleteResponse {

        /** Properties of an AuthRoleDeleteResponse. */
        interface $Properties {

            /** AuthRoleDeleteResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleDeleteResponse. */
        type $Shape = etcdserverpb.AuthRoleDeleteResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleGrantPermissionRequest.
     * @deprecated Use etcdserverpb.AuthRoleGrantPermissionRequest.$Properties instead.
     */
    interface IAuthRoleGrantPermissionRequest extends etcdserverpb.AuthRoleGrantPermissionRequest.$Properties {
    }

    /** Represents an AuthRoleGrantPermissionRequest. */
    class AuthRoleGrantPermissionRequest {

        /**
         * Constructs a new AuthRoleGrantPermissionRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleGrantPermissionRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleGrantPermissionRequest name. */
        name: string;

        /** AuthRoleGrantPermissionRequest perm. */
        perm?: (authpb.Permission.$Properties|null);

        /**
         * Encodes the specified AuthRoleGrantPermissionRequest message. Does not implicitly {@link etcdserverpb.AuthRoleGrantPermissionRequest.verify|verify} messages.
         * @param message AuthRoleGrantPermissionRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleGrantPermissionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleGrantPermissionRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleGrantPermissionRequest & etcdserverpb.AuthRoleGrantPermissionRequest.$Shape} AuthRoleGrantPermissionRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleGrantPermissionRequest & etcdserverpb.AuthRoleGrantPermissionRequest.$Shape;
    }

    namespace AuthRoleGrantPermissionRequest {

        /** Properties of an AuthRoleGrantPermissionRequest. */
        interface $Properties {

            /** AuthRoleGrantPermissionRequest name */
            name?: (string|null);

            /** AuthRoleGrantPermissionRequest perm */
            perm?: (authpb.Permission.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleGrantPermissionRequest. */
        type $Shape = etcdserverpb.AuthRoleGrantPermissionRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleGrantPermissionResponse.
     * @deprecated Use etcdserverpb.AuthRoleGrantPermissionResponse.$Properties instead.
     */
    interface IAuthRoleGrantPermissionResponse extends etcdserverpb.AuthRoleGrantPermissionResponse.$Properties {
    }

    /** Represents an AuthRoleGrantPermissionResponse. */
    class AuthRoleGrantPermissionResponse {

        /**
         * Constructs a new AuthRoleGrantPermissionResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleGrantPermissionResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleGrantPermissionResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthRoleGrantPermissionResponse message. Does not implicitly {@link etcdserverpb.AuthRoleGrantPermissionResponse.verify|verify} messages.
         * @param message AuthRoleGrantPermissionResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleGrantPermissionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleGrantPermissionResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleGrantPermissionResponse & etcdserverpb.AuthRoleGrantPermissionResponse.$Shape} AuthRoleGrantPermissionResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleGrantPermissionResponse & etcdserverpb.AuthRoleGrantPermissionResponse.$Shape;
    }

    namespace AuthRoleGrantPermissionResponse {

        /** Properties of an AuthRoleGrantPermissionResponse. */
        interface $Properties {

            /** AuthRoleGrantPermissionResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleGrantPermissionResponse. */
        type $Shape = etcdserverpb.AuthRoleGrantPermissionResponse.$Properties;
    }

    /**
     * Properties of an AuthRoleRevokePermissionRequest.
     * @deprecated Use etcdserverpb.AuthRoleRevokePermissionRequest.$Properties instead.
     */
    interface IAuthRoleRevokePermissionRequest extends etcdserverpb.AuthRoleRevokePermissionRequest.$Properties {
    }

    /** Represents an AuthRoleRevokePermissionRequest. */
    class AuthRoleRevokePermissionRequest {

        /**
         * Constructs a new AuthRoleRevokePermissionRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleRevokePermissionRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleRevokePermissionRequest role. */
        role: string;

        /** AuthRoleRevokePermissionRequest key. */
        key: Uint8Array;

        /** AuthRoleRevokePermissionRequest rangeEnd. */
        rangeEnd: Uint8Array;

        /**
         * Encodes the specified AuthRoleRevokePermissionRequest message. Does not implicitly {@link etcdserverpb.AuthRoleRevokePermissionRequest.verify|verify} messages.
         * @param message AuthRoleRevokePermissionRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleRevokePermissionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleRevokePermissionRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleRevokePermissionRequest & etcdserverpb.AuthRoleRevokePermissionRequest.$Shape} AuthRoleRevokePermissionRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleRevokePermissionRequest & etcdserverpb.AuthRoleRevokePermissionRequest.$Shape;
    }

    namespace AuthRoleRevokePermissionRequest {

        /** Properties of an AuthRoleRevokePermissionRequest. */
        interface $Properties {

            /** AuthRoleRevokePermissionRequest role */
            role?: (string|null);

            /** AuthRoleRevokePermissionRequest key */
            key?: (Uint8Array|null);

            /** AuthRoleRevokePermissionRequest rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleRevokePermissionRequest. */
        type $Shape = etcdserverpb.AuthRoleRevokePermissionRequest.$Properties;
    }

    /**
     * Properties of an AuthRoleRevokePermissionResponse.
     * @deprecated Use etcdserverpb.AuthRoleRevokePermissionResponse.$Properties instead.
     */
    interface IAuthRoleRevokePermissionResponse extends etcdserverpb.AuthRoleRevokePermissionResponse.$Properties {
    }

    /** Represents an AuthRoleRevokePermissionResponse. */
    class AuthRoleRevokePermissionResponse {

        /**
         * Constructs a new AuthRoleRevokePermissionResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AuthRoleRevokePermissionResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AuthRoleRevokePermissionResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified AuthRoleRevokePermissionResponse message. Does not implicitly {@link etcdserverpb.AuthRoleRevokePermissionResponse.verify|verify} messages.
         * @param message AuthRoleRevokePermissionResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AuthRoleRevokePermissionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AuthRoleRevokePermissionResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AuthRoleRevokePermissionResponse & etcdserverpb.AuthRoleRevokePermissionResponse.$Shape} AuthRoleRevokePermissionResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AuthRoleRevokePermissionResponse & etcdserverpb.AuthRoleRevokePermissionResponse.$Shape;
    }

    namespace AuthRoleRevokePermissionResponse {

        /** Properties of an AuthRoleRevokePermissionResponse. */
        interface $Properties {

            /** AuthRoleRevokePermissionResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AuthRoleRevokePermissionResponse. */
        type $Shape = etcdserverpb.AuthRoleRevokePermissionResponse.$Properties;
    }

    /**
     * Properties of a ResponseHeader.
     * @deprecated Use etcdserverpb.ResponseHeader.$Properties instead.
     */
    interface IResponseHeader extends etcdserverpb.ResponseHeader.$Properties {
    }

    /** Represents a ResponseHeader. */
    class ResponseHeader {

        /**
         * Constructs a new ResponseHeader.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.ResponseHeader.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ResponseHeader clusterId. */
        clusterId: number;

        /** ResponseHeader memberId. */
        memberId: number;

        /** ResponseHeader revision. */
        revision: number;

        /** ResponseHeader raftTerm. */
        raftTerm: number;

        /**
         * Encodes the specified ResponseHeader message. Does not implicitly {@link etcdserverpb.ResponseHeader.verify|verify} messages.
         * @param message ResponseHeader message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.ResponseHeader.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ResponseHeader message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.ResponseHeader & etcdserverpb.ResponseHeader.$Shape} ResponseHeader
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.ResponseHeader & etcdserverpb.ResponseHeader.$Shape;
    }

    namespace ResponseHeader {

        /** Properties of a ResponseHeader. */
        interface $Properties {

            /** ResponseHeader clusterId */
            clusterId?: (number|null);

            /** ResponseHeader memberId */
            memberId?: (number|null);

            /** ResponseHeader revision */
            revision?: (number|null);

            /** ResponseHeader raftTerm */
            raftTerm?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ResponseHeader. */
        type $Shape = etcdserverpb.ResponseHeader.$Properties;
    }

    /**
     * Properties of a RangeRequest.
     * @deprecated Use etcdserverpb.RangeRequest.$Properties instead.
     */
    interface IRangeRequest extends etcdserverpb.RangeRequest.$Properties {
    }

    /** Represents a RangeRequest. */
    class RangeRequest {

        /**
         * Constructs a new RangeRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.RangeRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** RangeRequest key. */
        key: Uint8Array;

        /** RangeRequest rangeEnd. */
        rangeEnd: Uint8Array;

        /** RangeRequest limit. */
        limit: number;

        /** RangeRequest revision. */
        revision: number;

        /** RangeRequest sortOrder. */
        sortOrder: etcdserverpb.RangeRequest.SortOrder;

        /** RangeRequest sortTarget. */
        sortTarget: etcdserverpb.RangeRequest.SortTarget;

        /** RangeRequest serializable. */
        serializable: boolean;

        /** RangeRequest keysOnly. */
        keysOnly: boolean;

        /** RangeRequest countOnly. */
        countOnly: boolean;

        /** RangeRequest minModRevision. */
        minModRevision: number;

        /** RangeRequest maxModRevision. */
        maxModRevision: number;

        /** RangeRequest minCreateRevision. */
        minCreateRevision: number;

        /** RangeRequest maxCreateRevision. */
        maxCreateRevision: number;

        /**
         * Encodes the specified RangeRequest message. Does not implicitly {@link etcdserverpb.RangeRequest.verify|verify} messages.
         * @param message RangeRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.RangeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a RangeRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.RangeRequest & etcdserverpb.RangeRequest.$Shape} RangeRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.RangeRequest & etcdserverpb.RangeRequest.$Shape;
    }

    namespace RangeRequest {

        /** Properties of a RangeRequest. */
        interface $Properties {

            /** RangeRequest key */
            key?: (Uint8Array|null);

            /** RangeRequest rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** RangeRequest limit */
            limit?: (number|null);

            /** RangeRequest revision */
            revision?: (number|null);

            /** RangeRequest sortOrder */
            sortOrder?: (etcdserverpb.RangeRequest.SortOrder|null);

            /** RangeRequest sortTarget */
            sortTarget?: (etcdserverpb.RangeRequest.SortTarget|null);

            /** RangeRequest serializable */
            serializable?: (boolean|null);

            /** RangeRequest keysOnly */
            keysOnly?: (boolean|null);

            /** RangeRequest countOnly */
            countOnly?: (boolean|null);

            /** RangeRequest minModRevision */
            minModRevision?: (number|null);

            /** RangeRequest maxModRevision */
            maxModRevision?: (number|null);

            /** RangeRequest minCreateRevision */
            minCreateRevision?: (number|null);

            /** RangeRequest maxCreateRevision */
            maxCreateRevision?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a RangeRequest. */
        type $Shape = etcdserverpb.RangeRequest.$Properties;

        /** SortOrder enum. */
        enum SortOrder {

            /** NONE value */
            NONE = 0,

            /** ASCEND value */
            ASCEND = 1,

            /** DESCEND value */
            DESCEND = 2
        }

        /** SortTarget enum. */
        enum SortTarget {

            /** KEY value */
            KEY = 0,

            /** VERSION value */
            VERSION = 1,

            /** CREATE value */
            CREATE = 2,

            /** MOD value */
            MOD = 3,

            /** VALUE value */
            VALUE = 4
        }
    }

    /**
     * Properties of a RangeResponse.
     * @deprecated Use etcdserverpb.RangeResponse.$Properties instead.
     */
    interface IRangeResponse extends etcdserverpb.RangeResponse.$Properties {
    }

    /** Represents a RangeResponse. */
    class RangeResponse {

        /**
         * Constructs a new RangeResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.RangeResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** RangeResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** RangeResponse kvs. */
        kvs: mvccpb.KeyValue.$Properties[];

        /** RangeResponse more. */
        more: boolean;

        /** RangeResponse count. */
        count: number;

        /**
         * Encodes the specified RangeResponse message. Does not implicitly {@link etcdserverpb.RangeResponse.verify|verify} messages.
         * @param message RangeResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.RangeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a RangeResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.RangeResponse & etcdserverpb.RangeResponse.$Shape} RangeResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.RangeResponse & etcdserverpb.RangeResponse.$Shape;
    }

    namespace RangeResponse {

        /** Properties of a RangeResponse. */
        interface $Properties {

            /** RangeResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** RangeResponse kvs */
            kvs?: (mvccpb.KeyValue.$Properties[]|null);

            /** RangeResponse more */
            more?: (boolean|null);

            /** RangeResponse count */
            count?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a RangeResponse. */
        type $Shape = etcdserverpb.RangeResponse.$Properties;
    }

    /**
     * Properties of a RangeStreamResponse.
     * @deprecated Use etcdserverpb.RangeStreamResponse.$Properties instead.
     */
    interface IRangeStreamResponse extends etcdserverpb.RangeStreamResponse.$Properties {
    }

    /** Represents a RangeStreamResponse. */
    class RangeStreamResponse {

        /**
         * Constructs a new RangeStreamResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.RangeStreamResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** RangeStreamResponse rangeResponse. */
        rangeResponse?: (etcdserverpb.RangeResponse.$Properties|null);

        /**
         * Encodes the specified RangeStreamResponse message. Does not implicitly {@link etcdserverpb.RangeStreamResponse.verify|verify} messages.
         * @param message RangeStreamResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.RangeStreamResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a RangeStreamResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.RangeStreamResponse & etcdserverpb.RangeStreamResponse.$Shape} RangeStreamResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.RangeStreamResponse & etcdserverpb.RangeStreamResponse.$Shape;
    }

    namespace RangeStreamResponse {

        /** Properties of a RangeStreamResponse. */
        interface $Properties {

            /** RangeStreamResponse rangeResponse */
            rangeResponse?: (etcdserverpb.RangeResponse.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a RangeStreamResponse. */
        type $Shape = etcdserverpb.RangeStreamResponse.$Properties;
    }

    /**
     * Properties of a PutRequest.
     * @deprecated Use etcdserverpb.PutRequest.$Properties instead.
     */
    interface IPutRequest extends etcdserverpb.PutRequest.$Properties {
    }

    /** Represents a PutRequest. */
    class PutRequest {

        /**
         * Constructs a new PutRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.PutRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** PutRequest key. */
        key: Uint8Array;

        /** PutRequest value. */
        value: Uint8Array;

        /** PutRequest lease. */
        lease: (number|bigint);

        /** PutRequest prevKv. */
        prevKv: boolean;

        /** PutRequest ignoreValue. */
        ignoreValue: boolean;

        /** PutRequest ignoreLease. */
        ignoreLease: boolean;

        /**
         * Encodes the specified PutRequest message. Does not implicitly {@link etcdserverpb.PutRequest.verify|verify} messages.
         * @param message PutRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.PutRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a PutRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.PutRequest & etcdserverpb.PutRequest.$Shape} PutRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.PutRequest & etcdserverpb.PutRequest.$Shape;
    }

    namespace PutRequest {

        /** Properties of a PutRequest. */
        interface $Properties {

            /** PutRequest key */
            key?: (Uint8Array|null);

            /** PutRequest value */
            value?: (Uint8Array|null);

            /** PutRequest lease */
            lease?: (number|bigint|null);

            /** PutRequest prevKv */
            prevKv?: (boolean|null);

            /** PutRequest ignoreValue */
            ignoreValue?: (boolean|null);

            /** PutRequest ignoreLease */
            ignoreLease?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a PutRequest. */
        type $Shape = etcdserverpb.PutRequest.$Properties;
    }

    /**
     * Properties of a PutResponse.
     * @deprecated Use etcdserverpb.PutResponse.$Properties instead.
     */
    interface IPutResponse extends etcdserverpb.PutResponse.$Properties {
    }

    /** Represents a PutResponse. */
    class PutResponse {

        /**
         * Constructs a new PutResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.PutResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** PutResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** PutResponse prevKv. */
        prevKv?: (mvccpb.KeyValue.$Properties|null);

        /**
         * Encodes the specified PutResponse message. Does not implicitly {@link etcdserverpb.PutResponse.verify|verify} messages.
         * @param message PutResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.PutResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a PutResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.PutResponse & etcdserverpb.PutResponse.$Shape} PutResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.PutResponse & etcdserverpb.PutResponse.$Shape;
    }

    namespace PutResponse {

        /** Properties of a PutResponse. */
        interface $Properties {

            /** PutResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** PutResponse prevKv */
            prevKv?: (mvccpb.KeyValue.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a PutResponse. */
        type $Shape = etcdserverpb.PutResponse.$Properties;
    }

    /**
     * Properties of a DeleteRangeRequest.
     * @deprecated Use etcdserverpb.DeleteRangeRequest.$Properties instead.
     */
    interface IDeleteRangeRequest extends etcdserverpb.DeleteRangeRequest.$Properties {
    }

    /** Represents a DeleteRangeRequest. */
    class DeleteRangeRequest {

        /**
         * Constructs a new DeleteRangeRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DeleteRangeRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DeleteRangeRequest key. */
        key: Uint8Array;

        /** DeleteRangeRequest rangeEnd. */
        rangeEnd: Uint8Array;

        /** DeleteRangeRequest prevKv. */
        prevKv: boolean;

        /**
         * Encodes the specified DeleteRangeRequest message. Does not implicitly {@link etcdserverpb.DeleteRangeRequest.verify|verify} messages.
         * @param message DeleteRangeRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DeleteRangeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DeleteRangeRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DeleteRangeRequest & etcdserverpb.DeleteRangeRequest.$Shape} DeleteRangeRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DeleteRangeRequest & etcdserverpb.DeleteRangeRequest.$Shape;
    }

    namespace DeleteRangeRequest {

        /** Properties of a DeleteRangeRequest. */
        interface $Properties {

            /** DeleteRangeRequest key */
            key?: (Uint8Array|null);

            /** DeleteRangeRequest rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** DeleteRangeRequest prevKv */
            prevKv?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DeleteRangeRequest. */
        type $Shape = etcdserverpb.DeleteRangeRequest.$Properties;
    }

    /**
     * Properties of a DeleteRangeResponse.
     * @deprecated Use etcdserverpb.DeleteRangeResponse.$Properties instead.
     */
    interface IDeleteRangeResponse extends etcdserverpb.DeleteRangeResponse.$Properties {
    }

    /** Represents a DeleteRangeResponse. */
    class DeleteRangeResponse {

        /**
         * Constructs a new DeleteRangeResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DeleteRangeResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DeleteRangeResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** DeleteRangeResponse deleted. */
        deleted: number;

        /** DeleteRangeResponse prevKvs. */
        prevKvs: mvccpb.KeyValue.$Properties[];

        /**
         * Encodes the specified DeleteRangeResponse message. Does not implicitly {@link etcdserverpb.DeleteRangeResponse.verify|verify} messages.
         * @param message DeleteRangeResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DeleteRangeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DeleteRangeResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DeleteRangeResponse & etcdserverpb.DeleteRangeResponse.$Shape} DeleteRangeResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DeleteRangeResponse & etcdserverpb.DeleteRangeResponse.$Shape;
    }

    namespace DeleteRangeResponse {

        /** Properties of a DeleteRangeResponse. */
        interface $Properties {

            /** DeleteRangeResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** DeleteRangeResponse deleted */
            deleted?: (number|null);

            /** DeleteRangeResponse prevKvs */
            prevKvs?: (mvccpb.KeyValue.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DeleteRangeResponse. */
        type $Shape = etcdserverpb.DeleteRangeResponse.$Properties;
    }

    /**
     * Properties of a RequestOp.
     * @deprecated Use etcdserverpb.RequestOp.$Properties instead.
     */
    interface IRequestOp extends etcdserverpb.RequestOp.$Properties {
    }

    /** Represents a RequestOp. */
    class RequestOp {

        /**
         * Constructs a new RequestOp.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.RequestOp.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** RequestOp requestRange. */
        requestRange?: (etcdserverpb.RangeRequest.$Properties|null);

        /** RequestOp requestPut. */
        requestPut?: (etcdserverpb.PutRequest.$Properties|null);

        /** RequestOp requestDeleteRange. */
        requestDeleteRange?: (etcdserverpb.DeleteRangeRequest.$Properties|null);

        /** RequestOp requestTxn. */
        requestTxn?: (etcdserverpb.TxnRequest.$Properties|null);

        /** RequestOp request. */
        request?: ("requestRange"|"requestPut"|"requestDeleteRange"|"requestTxn");

        /**
         * Encodes the specified RequestOp message. Does not implicitly {@link etcdserverpb.RequestOp.verify|verify} messages.
         * @param message RequestOp message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.RequestOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a RequestOp message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.RequestOp & etcdserverpb.RequestOp.$Shape} RequestOp
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.RequestOp & etcdserverpb.RequestOp.$Shape;
    }

    namespace RequestOp {

        /** Properties of a RequestOp. */
        interface $Properties {

            /** RequestOp requestRange */
            requestRange?: (etcdserverpb.RangeRequest.$Properties|null);

            /** RequestOp requestPut */
            requestPut?: (etcdserverpb.PutRequest.$Properties|null);

            /** RequestOp requestDeleteRange */
            requestDeleteRange?: (etcdserverpb.DeleteRangeRequest.$Properties|null);

            /** RequestOp requestTxn */
            requestTxn?: (etcdserverpb.TxnRequest.$Properties|null);

            /** RequestOp request */
            request?: ("requestRange"|"requestPut"|"requestDeleteRange"|"requestTxn");

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Narrowed shape of a RequestOp. */
        type $Shape = {
          requestRange?: etcdserverpb.RangeRequest.$Shape|null;
          requestPut?: etcdserverpb.PutRequest.$Shape|null;
          requestDeleteRange?: etcdserverpb.DeleteRangeRequest.$Shape|null;
          requestTxn?: etcdserverpb.TxnRequest.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ request?: undefined; requestRange?: null; requestPut?: null; requestDeleteRange?: null; requestTxn?: null }|{ request?: "requestRange"; requestRange: etcdserverpb.RangeRequest.$Shape; requestPut?: null; requestDeleteRange?: null; requestTxn?: null }|{ request?: "requestPut"; requestRange?: null; requestPut: etcdserverpb.PutRequest.$Shape; requestDeleteRange?: null; requestTxn?: null }|{ request?: "requestDeleteRange"; requestRange?: null; requestPut?: null; requestDeleteRange: etcdserverpb.DeleteRangeRequest.$Shape; requestTxn?: null }|{ request?: "requestTxn"; requestRange?: null; requestPut?: null; requestDeleteRange?: null; requestTxn: etcdserverpb.TxnRequest.$Shape })
        );
    }

    /**
     * Properties of a ResponseOp.
     * @deprecated Use etcdserverpb.ResponseOp.$Properties instead.
     */
    interface IResponseOp extends etcdserverpb.ResponseOp.$Properties {
    }

    /** Represents a ResponseOp. */
    class ResponseOp {

        /**
         * Constructs a new ResponseOp.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.ResponseOp.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ResponseOp responseRange. */
        responseRange?: (etcdserverpb.RangeResponse.$Properties|null);

        /** ResponseOp responsePut. */
        responsePut?: (etcdserverpb.PutResponse.$Properties|null);

        /** ResponseOp responseDeleteRange. */
        responseDeleteRange?: (etcdserverpb.DeleteRangeResponse.$Properties|null);

        /** ResponseOp responseTxn. */
        responseTxn?: (etcdserverpb.TxnResponse.$Properties|null);

        /** ResponseOp response. */
        response?: ("responseRange"|"responsePut"|"responseDeleteRange"|"responseTxn");

        /**
         * Encodes the specified ResponseOp message. Does not implicitly {@link etcdserverpb.ResponseOp.verify|verify} messages.
         * @param message ResponseOp message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.ResponseOp.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ResponseOp message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.ResponseOp & etcdserverpb.ResponseOp.$Shape} ResponseOp
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.ResponseOp & etcdserverpb.ResponseOp.$Shape;
    }

    namespace ResponseOp {

        /** Properties of a ResponseOp. */
        interface $Properties {

            /** ResponseOp responseRange */
            responseRange?: (etcdserverpb.RangeResponse.$Properties|null);

            /** ResponseOp responsePut */
            responsePut?: (etcdserverpb.PutResponse.$Properties|null);

            /** ResponseOp responseDeleteRange */
            responseDeleteRange?: (etcdserverpb.DeleteRangeResponse.$Properties|null);

            /** ResponseOp responseTxn */
            responseTxn?: (etcdserverpb.TxnResponse.$Properties|null);

            /** ResponseOp response */
            response?: ("responseRange"|"responsePut"|"responseDeleteRange"|"responseTxn");

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Narrowed shape of a ResponseOp. */
        type $Shape = {
          responseRange?: etcdserverpb.RangeResponse.$Shape|null;
          responsePut?: etcdserverpb.PutResponse.$Shape|null;
          responseDeleteRange?: etcdserverpb.DeleteRangeResponse.$Shape|null;
          responseTxn?: etcdserverpb.TxnResponse.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ response?: undefined; responseRange?: null; responsePut?: null; responseDeleteRange?: null; responseTxn?: null }|{ response?: "responseRange"; responseRange: etcdserverpb.RangeResponse.$Shape; responsePut?: null; responseDeleteRange?: null; responseTxn?: null }|{ response?: "responsePut"; responseRange?: null; responsePut: etcdserverpb.PutResponse.$Shape; responseDeleteRange?: null; responseTxn?: null }|{ response?: "responseDeleteRange"; responseRange?: null; responsePut?: null; responseDeleteRange: etcdserverpb.DeleteRangeResponse.$Shape; responseTxn?: null }|{ response?: "responseTxn"; responseRange?: null; responsePut?: null; responseDeleteRange?: null; responseTxn: etcdserverpb.TxnResponse.$Shape })
        );
    }

    /**
     * Properties of a Compare.
     * @deprecated Use etcdserverpb.Compare.$Properties instead.
     */
    interface ICompare extends etcdserverpb.Compare.$Properties {
    }

    /** Represents a Compare. */
    class Compare {

        /**
         * Constructs a new Compare.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.Compare.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Compare result. */
        result: etcdserverpb.Compare.CompareResult;

        /** Compare target. */
        target: etcdserverpb.Compare.CompareTarget;

        /** Compare key. */
        key: Uint8Array;

        /** Compare version. */
        version?: (number|null);

        /** Compare createRevision. */
        createRevision?: (number|null);

        /** Compare modRevision. */
        modRevision?: (number|null);

        /** Compare value. */
        value?: (Uint8Array|null);

        /** Compare lease. */
        lease?: (number|bigint|null);

        /** Compare rangeEnd. */
        rangeEnd: Uint8Array;

        /** Compare targetUnion. */
        targetUnion?: ("version"|"createRevision"|"modRevision"|"value"|"lease");

        /**
         * Encodes the specified Compare message. Does not implicitly {@link etcdserverpb.Compare.verify|verify} messages.
         * @param message Compare message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.Compare.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Compare message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.Compare & etcdserverpb.Compare.$Shape} Compare
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.Compare & etcdserverpb.Compare.$Shape;
    }

    namespace Compare {

        /** Properties of a Compare. */
        interface $Properties {

            /** Compare result */
            result?: (etcdserverpb.Compare.CompareResult|null);

            /** Compare target */
            target?: (etcdserverpb.Compare.CompareTarget|null);

            /** Compare key */
            key?: (Uint8Array|null);

            /** Compare version */
            version?: (number|null);

            /** Compare createRevision */
            createRevision?: (number|null);

            /** Compare modRevision */
            modRevision?: (number|null);

            /** Compare value */
            value?: (Uint8Array|null);

            /** Compare lease */
            lease?: (number|bigint|null);

            /** Compare rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** Compare targetUnion */
            targetUnion?: ("version"|"createRevision"|"modRevision"|"value"|"lease");

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Narrowed shape of a Compare. */
        type $Shape = {
          result?: etcdserverpb.Compare.CompareResult|null;
          target?: etcdserverpb.Compare.CompareTarget|null;
          key?: Uint8Array|null;
          version?: number|null;
          createRevision?: number|null;
          modRevision?: number|null;
          value?: Uint8Array|null;
          lease?: number|null;
          rangeEnd?: Uint8Array|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ targetUnion?: undefined; version?: null; createRevision?: null; modRevision?: null; value?: null; lease?: null }|{ targetUnion?: "version"; version: number; createRevision?: null; modRevision?: null; value?: null; lease?: null }|{ targetUnion?: "createRevision"; version?: null; createRevision: number; modRevision?: null; value?: null; lease?: null }|{ targetUnion?: "modRevision"; version?: null; createRevision?: null; modRevision: number; value?: null; lease?: null }|{ targetUnion?: "value"; version?: null; createRevision?: null; modRevision?: null; value: Uint8Array; lease?: null }|{ targetUnion?: "lease"; version?: null; createRevision?: null; modRevision?: null; value?: null; lease: number })
        );

        /** CompareResult enum. */
        enum CompareResult {

            /** EQUAL value */
            EQUAL = 0,

            /** GREATER value */
            GREATER = 1,

            /** LESS value */
            LESS = 2,

            /** NOT_EQUAL value */
            NOT_EQUAL = 3
        }

        /** CompareTarget enum. */
        enum CompareTarget {

            /** VERSION value */
            VERSION = 0,

            /** CREATE value */
            CREATE = 1,

            /** MOD value */
            MOD = 2,

            /** VALUE value */
            VALUE = 3,

            /** LEASE value */
            LEASE = 4
        }
    }

    /**
     * Properties of a TxnRequest.
     * @deprecated Use etcdserverpb.TxnRequest.$Properties instead.
     */
    interface ITxnRequest extends etcdserverpb.TxnRequest.$Properties {
    }

    /** Represents a TxnRequest. */
    class TxnRequest {

        /**
         * Constructs a new TxnRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.TxnRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** TxnRequest compare. */
        compare: etcdserverpb.Compare.$Properties[];

        /** TxnRequest success. */
        success: etcdserverpb.RequestOp.$Properties[];

        /** TxnRequest failure. */
        failure: etcdserverpb.RequestOp.$Properties[];

        /**
         * Encodes the specified TxnRequest message. Does not implicitly {@link etcdserverpb.TxnRequest.verify|verify} messages.
         * @param message TxnRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.TxnRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a TxnRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.TxnRequest & etcdserverpb.TxnRequest.$Shape} TxnRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.TxnRequest & etcdserverpb.TxnRequest.$Shape;
    }

    namespace TxnRequest {

        /** Properties of a TxnRequest. */
        interface $Properties {

            /** TxnRequest compare */
            compare?: (etcdserverpb.Compare.$Properties[]|null);

            /** TxnRequest success */
            success?: (etcdserverpb.RequestOp.$Properties[]|null);

            /** TxnRequest failure */
            failure?: (etcdserverpb.RequestOp.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a TxnRequest. */
        type $Shape = {
          compare?: etcdserverpb.Compare.$Shape[]|null;
          success?: etcdserverpb.RequestOp.$Shape[]|null;
          failure?: etcdserverpb.RequestOp.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    /**
     * Properties of a TxnResponse.
     * @deprecated Use etcdserverpb.TxnResponse.$Properties instead.
     */
    interface ITxnResponse extends etcdserverpb.TxnResponse.$Properties {
    }

    /** Represents a TxnResponse. */
    class TxnResponse {

        /**
         * Constructs a new TxnResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.TxnResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** TxnResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** TxnResponse succeeded. */
        succeeded: boolean;

        /** TxnResponse responses. */
        responses: etcdserverpb.ResponseOp.$Properties[];

        /**
         * Encodes the specified TxnResponse message. Does not implicitly {@link etcdserverpb.TxnResponse.verify|verify} messages.
         * @param message TxnResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.TxnResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a TxnResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.TxnResponse & etcdserverpb.TxnResponse.$Shape} TxnResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.TxnResponse & etcdserverpb.TxnResponse.$Shape;
    }

    namespace TxnResponse {

        /** Properties of a TxnResponse. */
        interface $Properties {

            /** TxnResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** TxnResponse succeeded */
            succeeded?: (boolean|null);

            /** TxnResponse responses */
            responses?: (etcdserverpb.ResponseOp.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a TxnResponse. */
        type $Shape = {
          header?: etcdserverpb.ResponseHeader.$Shape|null;
          succeeded?: boolean|null;
          responses?: etcdserverpb.ResponseOp.$Shape[]|null;
          $unknowns?: Uint8Array[];
        };
    }

    /**
     * Properties of a CompactionRequest.
     * @deprecated Use etcdserverpb.CompactionRequest.$Properties instead.
     */
    interface ICompactionRequest extends etcdserverpb.CompactionRequest.$Properties {
    }

    /** Represents a CompactionRequest. */
    class CompactionRequest {

        /**
         * Constructs a new CompactionRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.CompactionRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** CompactionRequest revision. */
        revision: number;

        /** CompactionRequest physical. */
        physical: boolean;

        /**
         * Encodes the specified CompactionRequest message. Does not implicitly {@link etcdserverpb.CompactionRequest.verify|verify} messages.
         * @param message CompactionRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.CompactionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a CompactionRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.CompactionRequest & etcdserverpb.CompactionRequest.$Shape} CompactionRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.CompactionRequest & etcdserverpb.CompactionRequest.$Shape;
    }

    namespace CompactionRequest {

        /** Properties of a CompactionRequest. */
        interface $Properties {

            /** CompactionRequest revision */
            revision?: (number|null);

            /** CompactionRequest physical */
            physical?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a CompactionRequest. */
        type $Shape = etcdserverpb.CompactionRequest.$Properties;
    }

    /**
     * Properties of a CompactionResponse.
     * @deprecated Use etcdserverpb.CompactionResponse.$Properties instead.
     */
    interface ICompactionResponse extends etcdserverpb.CompactionResponse.$Properties {
    }

    /** Represents a CompactionResponse. */
    class CompactionResponse {

        /**
         * Constructs a new CompactionResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.CompactionResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** CompactionResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified CompactionResponse message. Does not implicitly {@link etcdserverpb.CompactionResponse.verify|verify} messages.
         * @param message CompactionResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.CompactionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a CompactionResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.CompactionResponse & etcdserverpb.CompactionResponse.$Shape} CompactionResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.CompactionResponse & etcdserverpb.CompactionResponse.$Shape;
    }

    namespace CompactionResponse {

        /** Properties of a CompactionResponse. */
        interface $Properties {

            /** CompactionResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a CompactionResponse. */
        type $Shape = etcdserverpb.CompactionResponse.$Properties;
    }

    /**
     * Properties of a LeaseGrantRequest.
     * @deprecated Use etcdserverpb.LeaseGrantRequest.$Properties instead.
     */
    interface ILeaseGrantRequest extends etcdserverpb.LeaseGrantRequest.$Properties {
    }

    /** Represents a LeaseGrantRequest. */
    class LeaseGrantRequest {

        /**
         * Constructs a new LeaseGrantRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseGrantRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseGrantRequest TTL. */
        TTL: number;

        /** LeaseGrantRequest ID. */
        ID: (number|bigint);

        /**
         * Encodes the specified LeaseGrantRequest message. Does not implicitly {@link etcdserverpb.LeaseGrantRequest.verify|verify} messages.
         * @param message LeaseGrantRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseGrantRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseGrantRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseGrantRequest & etcdserverpb.LeaseGrantRequest.$Shape} LeaseGrantRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseGrantRequest & etcdserverpb.LeaseGrantRequest.$Shape;
    }

    namespace LeaseGrantRequest {

        /** Properties of a LeaseGrantRequest. */
        interface $Properties {

            /** LeaseGrantRequest TTL */
            TTL?: (number|null);

            /** LeaseGrantRequest ID */
            ID?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseGrantRequest. */
        type $Shape = etcdserverpb.LeaseGrantRequest.$Properties;
    }

    /**
     * Properties of a LeaseGrantResponse.
     * @deprecated Use etcdserverpb.LeaseGrantResponse.$Properties instead.
     */
    interface ILeaseGrantResponse extends etcdserverpb.LeaseGrantResponse.$Properties {
    }

    /** Represents a LeaseGrantResponse. */
    class LeaseGrantResponse {

        /**
         * Constructs a new LeaseGrantResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseGrantResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseGrantResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LeaseGrantResponse ID. */
        ID: (number|bigint);

        /** LeaseGrantResponse TTL. */
        TTL: number;

        /** LeaseGrantResponse error. */
        error: string;

        /**
         * Encodes the specified LeaseGrantResponse message. Does not implicitly {@link etcdserverpb.LeaseGrantResponse.verify|verify} messages.
         * @param message LeaseGrantResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseGrantResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseGrantResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseGrantResponse & etcdserverpb.LeaseGrantResponse.$Shape} LeaseGrantResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseGrantResponse & etcdserverpb.LeaseGrantResponse.$Shape;
    }

    namespace LeaseGrantResponse {

        /** Properties of a LeaseGrantResponse. */
        interface $Properties {

            /** LeaseGrantResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LeaseGrantResponse ID */
            ID?: (number|bigint|null);

            /** LeaseGrantResponse TTL */
            TTL?: (number|null);

            /** LeaseGrantResponse error */
            error?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseGrantResponse. */
        type $Shape = etcdserverpb.LeaseGrantResponse.$Properties;
    }

    /**
     * Properties of a LeaseRevokeRequest.
     * @deprecated Use etcdserverpb.LeaseRevokeRequest.$Properties instead.
     */
    interface ILeaseRevokeRequest extends etcdserverpb.LeaseRevokeRequest.$Properties {
    }

    /** Represents a LeaseRevokeRequest. */
    class LeaseRevokeRequest {

        /**
         * Constructs a new LeaseRevokeRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseRevokeRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseRevokeRequest ID. */
        ID: (number|bigint);

        /**
         * Encodes the specified LeaseRevokeRequest message. Does not implicitly {@link etcdserverpb.LeaseRevokeRequest.verify|verify} messages.
         * @param message LeaseRevokeRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseRevokeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseRevokeRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseRevokeRequest & etcdserverpb.LeaseRevokeRequest.$Shape} LeaseRevokeRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseRevokeRequest & etcdserverpb.LeaseRevokeRequest.$Shape;
    }

    namespace LeaseRevokeRequest {

        /** Properties of a LeaseRevokeRequest. */
        interface $Properties {

            /** LeaseRevokeRequest ID */
            ID?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseRevokeRequest. */
        type $Shape = etcdserverpb.LeaseRevokeRequest.$Properties;
    }

    /**
     * Properties of a LeaseRevokeResponse.
     * @deprecated Use etcdserverpb.LeaseRevokeResponse.$Properties instead.
     */
    interface ILeaseRevokeResponse extends etcdserverpb.LeaseRevokeResponse.$Properties {
    }

    /** Represents a LeaseRevokeResponse. */
    class LeaseRevokeResponse {

        /**
         * Constructs a new LeaseRevokeResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseRevokeResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseRevokeResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified LeaseRevokeResponse message. Does not implicitly {@link etcdserverpb.LeaseRevokeResponse.verify|verify} messages.
         * @param message LeaseRevokeResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseRevokeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseRevokeResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseRevokeResponse & etcdserverpb.LeaseRevokeResponse.$Shape} LeaseRevokeResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseRevokeResponse & etcdserverpb.LeaseRevokeResponse.$Shape;
    }

    namespace LeaseRevokeResponse {

        /** Properties of a LeaseRevokeResponse. */
        interface $Properties {

            /** LeaseRevokeResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseRevokeResponse. */
        type $Shape = etcdserverpb.LeaseRevokeResponse.$Properties;
    }

    /**
     * Properties of a LeaseKeepAliveRequest.
     * @deprecated Use etcdserverpb.LeaseKeepAliveRequest.$Properties instead.
     */
    interface ILeaseKeepAliveRequest extends etcdserverpb.LeaseKeepAliveRequest.$Properties {
    }

    /** Represents a LeaseKeepAliveRequest. */
    class LeaseKeepAliveRequest {

        /**
         * Constructs a new LeaseKeepAliveRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseKeepAliveRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseKeepAliveRequest ID. */
        ID: (number|bigint);

        /**
         * Encodes the specified LeaseKeepAliveRequest message. Does not implicitly {@link etcdserverpb.LeaseKeepAliveRequest.verify|verify} messages.
         * @param message LeaseKeepAliveRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseKeepAliveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseKeepAliveRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseKeepAliveRequest & etcdserverpb.LeaseKeepAliveRequest.$Shape} LeaseKeepAliveRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseKeepAliveRequest & etcdserverpb.LeaseKeepAliveRequest.$Shape;
    }

    namespace LeaseKeepAliveRequest {

        /** Properties of a LeaseKeepAliveRequest. */
        interface $Properties {

            /** LeaseKeepAliveRequest ID */
            ID?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseKeepAliveRequest. */
        type $Shape = etcdserverpb.LeaseKeepAliveRequest.$Properties;
    }

    /**
     * Properties of a LeaseKeepAliveResponse.
     * @deprecated Use etcdserverpb.LeaseKeepAliveResponse.$Properties instead.
     */
    interface ILeaseKeepAliveResponse extends etcdserverpb.LeaseKeepAliveResponse.$Properties {
    }

    /** Represents a LeaseKeepAliveResponse. */
    class LeaseKeepAliveResponse {

        /**
         * Constructs a new LeaseKeepAliveResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseKeepAliveResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseKeepAliveResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LeaseKeepAliveResponse ID. */
        ID: (number|bigint);

        /** LeaseKeepAliveResponse TTL. */
        TTL: number;

        /**
         * Encodes the specified LeaseKeepAliveResponse message. Does not implicitly {@link etcdserverpb.LeaseKeepAliveResponse.verify|verify} messages.
         * @param message LeaseKeepAliveResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseKeepAliveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseKeepAliveResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseKeepAliveResponse & etcdserverpb.LeaseKeepAliveResponse.$Shape} LeaseKeepAliveResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseKeepAliveResponse & etcdserverpb.LeaseKeepAliveResponse.$Shape;
    }

    namespace LeaseKeepAliveResponse {

        /** Properties of a LeaseKeepAliveResponse. */
        interface $Properties {

            /** LeaseKeepAliveResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LeaseKeepAliveResponse ID */
            ID?: (number|bigint|null);

            /** LeaseKeepAliveResponse TTL */
            TTL?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseKeepAliveResponse. */
        type $Shape = etcdserverpb.LeaseKeepAliveResponse.$Properties;
    }

    /**
     * Properties of a LeaseTimeToLiveRequest.
     * @deprecated Use etcdserverpb.LeaseTimeToLiveRequest.$Properties instead.
     */
    interface ILeaseTimeToLiveRequest extends etcdserverpb.LeaseTimeToLiveRequest.$Properties {
    }

    /** Represents a LeaseTimeToLiveRequest. */
    class LeaseTimeToLiveRequest {

        /**
         * Constructs a new LeaseTimeToLiveRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseTimeToLiveRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseTimeToLiveRequest ID. */
        ID: (number|bigint);

        /** LeaseTimeToLiveRequest keys. */
        keys: boolean;

        /**
         * Encodes the specified LeaseTimeToLiveRequest message. Does not implicitly {@link etcdserverpb.LeaseTimeToLiveRequest.verify|verify} messages.
         * @param message LeaseTimeToLiveRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseTimeToLiveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseTimeToLiveRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseTimeToLiveRequest & etcdserverpb.LeaseTimeToLiveRequest.$Shape} LeaseTimeToLiveRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseTimeToLiveRequest & etcdserverpb.LeaseTimeToLiveRequest.$Shape;
    }

    namespace LeaseTimeToLiveRequest {

        /** Properties of a LeaseTimeToLiveRequest. */
        interface $Properties {

            /** LeaseTimeToLiveRequest ID */
            ID?: (number|bigint|null);

            /** LeaseTimeToLiveRequest keys */
            keys?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseTimeToLiveRequest. */
        type $Shape = etcdserverpb.LeaseTimeToLiveRequest.$Properties;
    }

    /**
     * Properties of a LeaseTimeToLiveResponse.
     * @deprecated Use etcdserverpb.LeaseTimeToLiveResponse.$Properties instead.
     */
    interface ILeaseTimeToLiveResponse extends etcdserverpb.LeaseTimeToLiveResponse.$Properties {
    }

    /** Represents a LeaseTimeToLiveResponse. */
    class LeaseTimeToLiveResponse {

        /**
         * Constructs a new LeaseTimeToLiveResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseTimeToLiveResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseTimeToLiveResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LeaseTimeToLiveResponse ID. */
        ID: (number|bigint);

        /** LeaseTimeToLiveResponse TTL. */
        TTL: number;

        /** LeaseTimeToLiveResponse grantedTTL. */
        grantedTTL: number;

        /** LeaseTimeToLiveResponse keys. */
        keys: Uint8Array[];

        /**
         * Encodes the specified LeaseTimeToLiveResponse message. Does not implicitly {@link etcdserverpb.LeaseTimeToLiveResponse.verify|verify} messages.
         * @param message LeaseTimeToLiveResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseTimeToLiveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseTimeToLiveResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseTimeToLiveResponse & etcdserverpb.LeaseTimeToLiveResponse.$Shape} LeaseTimeToLiveResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseTimeToLiveResponse & etcdserverpb.LeaseTimeToLiveResponse.$Shape;
    }

    namespace LeaseTimeToLiveResponse {

        /** Properties of a LeaseTimeToLiveResponse. */
        interface $Properties {

            /** LeaseTimeToLiveResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LeaseTimeToLiveResponse ID */
            ID?: (number|bigint|null);

            /** LeaseTimeToLiveResponse TTL */
            TTL?: (number|null);

            /** LeaseTimeToLiveResponse grantedTTL */
            grantedTTL?: (number|null);

            /** LeaseTimeToLiveResponse keys */
            keys?: (Uint8Array[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseTimeToLiveResponse. */
        type $Shape = etcdserverpb.LeaseTimeToLiveResponse.$Properties;
    }

    /**
     * Properties of a LeaseLeasesRequest.
     * @deprecated Use etcdserverpb.LeaseLeasesRequest.$Properties instead.
     */
    interface ILeaseLeasesRequest extends etcdserverpb.LeaseLeasesRequest.$Properties {
    }

    /** Represents a LeaseLeasesRequest. */
    class LeaseLeasesRequest {

        /**
         * Constructs a new LeaseLeasesRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseLeasesRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified LeaseLeasesRequest message. Does not implicitly {@link etcdserverpb.LeaseLeasesRequest.verify|verify} messages.
         * @param message LeaseLeasesRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseLeasesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseLeasesRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseLeasesRequest & etcdserverpb.LeaseLeasesRequest.$Shape} LeaseLeasesRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseLeasesRequest & etcdserverpb.LeaseLeasesRequest.$Shape;
    }

    namespace LeaseLeasesRequest {

        /** Properties of a LeaseLeasesRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseLeasesRequest. */
        type $Shape = etcdserverpb.LeaseLeasesRequest.$Properties;
    }

    /**
     * Properties of a LeaseStatus.
     * @deprecated Use etcdserverpb.LeaseStatus.$Properties instead.
     */
    interface ILeaseStatus extends etcdserverpb.LeaseStatus.$Properties {
    }

    /** Represents a LeaseStatus. */
    class LeaseStatus {

        /**
         * Constructs a new LeaseStatus.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseStatus.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseStatus ID. */
        ID: (number|bigint);

        /**
         * Encodes the specified LeaseStatus message. Does not implicitly {@link etcdserverpb.LeaseStatus.verify|verify} messages.
         * @param message LeaseStatus message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseStatus message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseStatus & etcdserverpb.LeaseStatus.$Shape} LeaseStatus
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseStatus & etcdserverpb.LeaseStatus.$Shape;
    }

    namespace LeaseStatus {

        /** Properties of a LeaseStatus. */
        interface $Properties {

            /** LeaseStatus ID */
            ID?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseStatus. */
        type $Shape = etcdserverpb.LeaseStatus.$Properties;
    }

    /**
     * Properties of a LeaseLeasesResponse.
     * @deprecated Use etcdserverpb.LeaseLeasesResponse.$Properties instead.
     */
    interface ILeaseLeasesResponse extends etcdserverpb.LeaseLeasesResponse.$Properties {
    }

    /** Represents a LeaseLeasesResponse. */
    class LeaseLeasesResponse {

        /**
         * Constructs a new LeaseLeasesResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.LeaseLeasesResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaseLeasesResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LeaseLeasesResponse leases. */
        leases: etcdserverpb.LeaseStatus.$Properties[];

        /**
         * Encodes the specified LeaseLeasesResponse message. Does not implicitly {@link etcdserverpb.LeaseLeasesResponse.verify|verify} messages.
         * @param message LeaseLeasesResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.LeaseLeasesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaseLeasesResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.LeaseLeasesResponse & etcdserverpb.LeaseLeasesResponse.$Shape} LeaseLeasesResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.LeaseLeasesResponse & etcdserverpb.LeaseLeasesResponse.$Shape;
    }

    namespace LeaseLeasesResponse {

        /** Properties of a LeaseLeasesResponse. */
        interface $Properties {

            /** LeaseLeasesResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LeaseLeasesResponse leases */
            leases?: (etcdserverpb.LeaseStatus.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaseLeasesResponse. */
        type $Shape = etcdserverpb.LeaseLeasesResponse.$Properties;
    }

    /**
     * Properties of a WatchRequest.
     * @deprecated Use etcdserverpb.WatchRequest.$Properties instead.
     */
    interface IWatchRequest extends etcdserverpb.WatchRequest.$Properties {
    }

    /** Represents a WatchRequest. */
    class WatchRequest {

        /**
         * Constructs a new WatchRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.WatchRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** WatchRequest createRequest. */
        createRequest?: (etcdserverpb.WatchCreateRequest.$Properties|null);

        /** WatchRequest cancelRequest. */
        cancelRequest?: (etcdserverpb.WatchCancelRequest.$Properties|null);

        /** WatchRequest progressRequest. */
        progressRequest?: (etcdserverpb.WatchProgressRequest.$Properties|null);

        /** WatchRequest requestUnion. */
        requestUnion?: ("createRequest"|"cancelRequest"|"progressRequest");

        /**
         * Encodes the specified WatchRequest message. Does not implicitly {@link etcdserverpb.WatchRequest.verify|verify} messages.
         * @param message WatchRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.WatchRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a WatchRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.WatchRequest & etcdserverpb.WatchRequest.$Shape} WatchRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.WatchRequest & etcdserverpb.WatchRequest.$Shape;
    }

    namespace WatchRequest {

        /** Properties of a WatchRequest. */
        interface $Properties {

            /** WatchRequest createRequest */
            createRequest?: (etcdserverpb.WatchCreateRequest.$Properties|null);

            /** WatchRequest cancelRequest */
            cancelRequest?: (etcdserverpb.WatchCancelRequest.$Properties|null);

            /** WatchRequest progressRequest */
            progressRequest?: (etcdserverpb.WatchProgressRequest.$Properties|null);

            /** WatchRequest requestUnion */
            requestUnion?: ("createRequest"|"cancelRequest"|"progressRequest");

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Narrowed shape of a WatchRequest. */
        type $Shape = {
          createRequest?: etcdserverpb.WatchCreateRequest.$Shape|null;
          cancelRequest?: etcdserverpb.WatchCancelRequest.$Shape|null;
          progressRequest?: etcdserverpb.WatchProgressRequest.$Shape|null;
          $unknowns?: Uint8Array[];
        } & (
          ({ requestUnion?: undefined; createRequest?: null; cancelRequest?: null; progressRequest?: null }|{ requestUnion?: "createRequest"; createRequest: etcdserverpb.WatchCreateRequest.$Shape; cancelRequest?: null; progressRequest?: null }|{ requestUnion?: "cancelRequest"; createRequest?: null; cancelRequest: etcdserverpb.WatchCancelRequest.$Shape; progressRequest?: null }|{ requestUnion?: "progressRequest"; createRequest?: null; cancelRequest?: null; progressRequest: etcdserverpb.WatchProgressRequest.$Shape })
        );
    }

    /**
     * Properties of a WatchCreateRequest.
     * @deprecated Use etcdserverpb.WatchCreateRequest.$Properties instead.
     */
    interface IWatchCreateRequest extends etcdserverpb.WatchCreateRequest.$Properties {
    }

    /** Represents a WatchCreateRequest. */
    class WatchCreateRequest {

        /**
         * Constructs a new WatchCreateRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.WatchCreateRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** WatchCreateRequest key. */
        key: Uint8Array;

        /** WatchCreateRequest rangeEnd. */
        rangeEnd: Uint8Array;

        /** WatchCreateRequest startRevision. */
        startRevision: number;

        /** WatchCreateRequest progressNotify. */
        progressNotify: boolean;

        /** WatchCreateRequest filters. */
        filters: etcdserverpb.WatchCreateRequest.FilterType[];

        /** WatchCreateRequest prevKv. */
        prevKv: boolean;

        /** WatchCreateRequest watchId. */
        watchId: number;

        /** WatchCreateRequest fragment. */
        fragment: boolean;

        /**
         * Encodes the specified WatchCreateRequest message. Does not implicitly {@link etcdserverpb.WatchCreateRequest.verify|verify} messages.
         * @param message WatchCreateRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.WatchCreateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a WatchCreateRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.WatchCreateRequest & etcdserverpb.WatchCreateRequest.$Shape} WatchCreateRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.WatchCreateRequest & etcdserverpb.WatchCreateRequest.$Shape;
    }

    namespace WatchCreateRequest {

        /** Properties of a WatchCreateRequest. */
        interface $Properties {

            /** WatchCreateRequest key */
            key?: (Uint8Array|null);

            /** WatchCreateRequest rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** WatchCreateRequest startRevision */
            startRevision?: (number|null);

            /** WatchCreateRequest progressNotify */
            progressNotify?: (boolean|null);

            /** WatchCreateRequest filters */
            filters?: (etcdserverpb.WatchCreateRequest.FilterType[]|null);

            /** WatchCreateRequest prevKv */
            prevKv?: (boolean|null);

            /** WatchCreateRequest watchId */
            watchId?: (number|null);

            /** WatchCreateRequest fragment */
            fragment?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a WatchCreateRequest. */
        type $Shape = etcdserverpb.WatchCreateRequest.$Properties;

        /** FilterType enum. */
        enum FilterType {

            /** NOPUT value */
            NOPUT = 0,

            /** NODELETE value */
            NODELETE = 1
        }
    }

    /**
     * Properties of a WatchCancelRequest.
     * @deprecated Use etcdserverpb.WatchCancelRequest.$Properties instead.
     */
    interface IWatchCancelRequest extends etcdserverpb.WatchCancelRequest.$Properties {
    }

    /** Represents a WatchCancelRequest. */
    class WatchCancelRequest {

        /**
         * Constructs a new WatchCancelRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.WatchCancelRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** WatchCancelRequest watchId. */
        watchId: number;

        /**
         * Encodes the specified WatchCancelRequest message. Does not implicitly {@link etcdserverpb.WatchCancelRequest.verify|verify} messages.
         * @param message WatchCancelRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.WatchCancelRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a WatchCancelRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.WatchCancelRequest & etcdserverpb.WatchCancelRequest.$Shape} WatchCancelRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.WatchCancelRequest & etcdserverpb.WatchCancelRequest.$Shape;
    }

    namespace WatchCancelRequest {

        /** Properties of a WatchCancelRequest. */
        interface $Properties {

            /** WatchCancelRequest watchId */
            watchId?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a WatchCancelRequest. */
        type $Shape = etcdserverpb.WatchCancelRequest.$Properties;
    }

    /**
     * Properties of a WatchProgressRequest.
     * @deprecated Use etcdserverpb.WatchProgressRequest.$Properties instead.
     */
    interface IWatchProgressRequest extends etcdserverpb.WatchProgressRequest.$Properties {
    }

    /** Represents a WatchProgressRequest. */
    class WatchProgressRequest {

        /**
         * Constructs a new WatchProgressRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.WatchProgressRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified WatchProgressRequest message. Does not implicitly {@link etcdserverpb.WatchProgressRequest.verify|verify} messages.
         * @param message WatchProgressRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.WatchProgressRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a WatchProgressRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.WatchProgressRequest & etcdserverpb.WatchProgressRequest.$Shape} WatchProgressRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.WatchProgressRequest & etcdserverpb.WatchProgressRequest.$Shape;
    }

    namespace WatchProgressRequest {

        /** Properties of a WatchProgressRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a WatchProgressRequest. */
        type $Shape = etcdserverpb.WatchProgressRequest.$Properties;
    }

    /**
     * Properties of a WatchResponse.
     * @deprecated Use etcdserverpb.WatchResponse.$Properties instead.
     */
    interface IWatchResponse extends etcdserverpb.WatchResponse.$Properties {
    }

    /** Represents a WatchResponse. */
    class WatchResponse {

        /**
         * Constructs a new WatchResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.WatchResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** WatchResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** WatchResponse watchId. */
        watchId: number;

        /** WatchResponse created. */
        created: boolean;

        /** WatchResponse canceled. */
        canceled: boolean;

        /** WatchResponse compactRevision. */
        compactRevision: number;

        /** WatchResponse cancelReason. */
        cancelReason: string;

        /** WatchResponse fragment. */
        fragment: boolean;

        /** WatchResponse events. */
        events: mvccpb.Event.$Properties[];

        /**
         * Encodes the specified WatchResponse message. Does not implicitly {@link etcdserverpb.WatchResponse.verify|verify} messages.
         * @param message WatchResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.WatchResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a WatchResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.WatchResponse & etcdserverpb.WatchResponse.$Shape} WatchResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.WatchResponse & etcdserverpb.WatchResponse.$Shape;
    }

    namespace WatchResponse {

        /** Properties of a WatchResponse. */
        interface $Properties {

            /** WatchResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** WatchResponse watchId */
            watchId?: (number|null);

            /** WatchResponse created */
            created?: (boolean|null);

            /** WatchResponse canceled */
            canceled?: (boolean|null);

            /** WatchResponse compactRevision */
            compactRevision?: (number|null);

            /** WatchResponse cancelReason */
            cancelReason?: (string|null);

            /** WatchResponse fragment */
            fragment?: (boolean|null);

            /** WatchResponse events */
            events?: (mvccpb.Event.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a WatchResponse. */
        type $Shape = etcdserverpb.WatchResponse.$Properties;
    }

    /**
     * Properties of a Member.
     * @deprecated Use etcdserverpb.Member.$Properties instead.
     */
    interface IMember extends etcdserverpb.Member.$Properties {
    }

    /** Represents a Member. */
    class Member {

        /**
         * Constructs a new Member.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.Member.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Member ID. */
        ID: number;

        /** Member name. */
        name: string;

        /** Member peerURLs. */
        peerURLs: string[];

        /** Member clientURLs. */
        clientURLs: string[];

        /** Member isLearner. */
        isLearner: boolean;

        /**
         * Encodes the specified Member message. Does not implicitly {@link etcdserverpb.Member.verify|verify} messages.
         * @param message Member message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Member message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.Member & etcdserverpb.Member.$Shape} Member
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.Member & etcdserverpb.Member.$Shape;
    }

    namespace Member {

        /** Properties of a Member. */
        interface $Properties {

            /** Member ID */
            ID?: (number|null);

            /** Member name */
            name?: (string|null);

            /** Member peerURLs */
            peerURLs?: (string[]|null);

            /** Member clientURLs */
            clientURLs?: (string[]|null);

            /** Member isLearner */
            isLearner?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a Member. */
        type $Shape = etcdserverpb.Member.$Properties;
    }

    /**
     * Properties of a MemberAddRequest.
     * @deprecated Use etcdserverpb.MemberAddRequest.$Properties instead.
     */
    interface IMemberAddRequest extends etcdserverpb.MemberAddRequest.$Properties {
    }

    /** Represents a MemberAddRequest. */
    class MemberAddRequest {

        /**
         * Constructs a new MemberAddRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberAddRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberAddRequest peerURLs. */
        peerURLs: string[];

        /** MemberAddRequest isLearner. */
        isLearner: boolean;

        /**
         * Encodes the specified MemberAddRequest message. Does not implicitly {@link etcdserverpb.MemberAddRequest.verify|verify} messages.
         * @param message MemberAddRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberAddRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberAddRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberAddRequest & etcdserverpb.MemberAddRequest.$Shape} MemberAddRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberAddRequest & etcdserverpb.MemberAddRequest.$Shape;
    }

    namespace MemberAddRequest {

        /** Properties of a MemberAddRequest. */
        interface $Properties {

            /** MemberAddRequest peerURLs */
            peerURLs?: (string[]|null);

            /** MemberAddRequest isLearner */
            isLearner?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberAddRequest. */
        type $Shape = etcdserverpb.MemberAddRequest.$Properties;
    }

    /**
     * Properties of a MemberAddResponse.
     * @deprecated Use etcdserverpb.MemberAddResponse.$Properties instead.
     */
    interface IMemberAddResponse extends etcdserverpb.MemberAddResponse.$Properties {
    }

    /** Represents a MemberAddResponse. */
    class MemberAddResponse {

        /**
         * Constructs a new MemberAddResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberAddResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberAddResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** MemberAddResponse member. */
        member?: (etcdserverpb.Member.$Properties|null);

        /** MemberAddResponse members. */
        members: etcdserverpb.Member.$Properties[];

        /**
         * Encodes the specified MemberAddResponse message. Does not implicitly {@link etcdserverpb.MemberAddResponse.verify|verify} messages.
         * @param message MemberAddResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberAddResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberAddResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberAddResponse & etcdserverpb.MemberAddResponse.$Shape} MemberAddResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberAddResponse & etcdserverpb.MemberAddResponse.$Shape;
    }

    namespace MemberAddResponse {

        /** Properties of a MemberAddResponse. */
        interface $Properties {

            /** MemberAddResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** MemberAddResponse member */
            member?: (etcdserverpb.Member.$Properties|null);

            /** MemberAddResponse members */
            members?: (etcdserverpb.Member.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberAddResponse. */
        type $Shape = etcdserverpb.MemberAddResponse.$Properties;
    }

    /**
     * Properties of a MemberRemoveRequest.
     * @deprecated Use etcdserverpb.MemberRemoveRequest.$Properties instead.
     */
    interface IMemberRemoveRequest extends etcdserverpb.MemberRemoveRequest.$Properties {
    }

    /** Represents a MemberRemoveRequest. */
    class MemberRemoveRequest {

        /**
         * Constructs a new MemberRemoveRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberRemoveRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberRemoveRequest ID. */
        ID: number;

        /**
         * Encodes the specified MemberRemoveRequest message. Does not implicitly {@link etcdserverpb.MemberRemoveRequest.verify|verify} messages.
         * @param message MemberRemoveRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberRemoveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberRemoveRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberRemoveRequest & etcdserverpb.MemberRemoveRequest.$Shape} MemberRemoveRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberRemoveRequest & etcdserverpb.MemberRemoveRequest.$Shape;
    }

    namespace MemberRemoveRequest {

        /** Properties of a MemberRemoveRequest. */
        interface $Properties {

            /** MemberRemoveRequest ID */
            ID?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberRemoveRequest. */
        type $Shape = etcdserverpb.MemberRemoveRequest.$Properties;
    }

    /**
     * Properties of a MemberRemoveResponse.
     * @deprecated Use etcdserverpb.MemberRemoveResponse.$Properties instead.
     */
    interface IMemberRemoveResponse extends etcdserverpb.MemberRemoveResponse.$Properties {
    }

    /** Represents a MemberRemoveResponse. */
    class MemberRemoveResponse {

        /**
         * Constructs a new MemberRemoveResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberRemoveResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberRemoveResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** MemberRemoveResponse members. */
        members: etcdserverpb.Member.$Properties[];

        /**
         * Encodes the specified MemberRemoveResponse message. Does not implicitly {@link etcdserverpb.MemberRemoveResponse.verify|verify} messages.
         * @param message MemberRemoveResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberRemoveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberRemoveResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberRemoveResponse & etcdserverpb.MemberRemoveResponse.$Shape} MemberRemoveResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberRemoveResponse & etcdserverpb.MemberRemoveResponse.$Shape;
    }

    namespace MemberRemoveResponse {

        /** Properties of a MemberRemoveResponse. */
        interface $Properties {

            /** MemberRemoveResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** MemberRemoveResponse members */
            members?: (etcdserverpb.Member.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberRemoveResponse. */
        type $Shape = etcdserverpb.MemberRemoveResponse.$Properties;
    }

    /**
     * Properties of a MemberUpdateRequest.
     * @deprecated Use etcdserverpb.MemberUpdateRequest.$Properties instead.
     */
    interface IMemberUpdateRequest extends etcdserverpb.MemberUpdateRequest.$Properties {
    }

    /** Represents a MemberUpdateRequest. */
    class MemberUpdateRequest {

        /**
         * Constructs a new MemberUpdateRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberUpdateRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberUpdateRequest ID. */
        ID: number;

        /** MemberUpdateRequest peerURLs. */
        peerURLs: string[];

        /**
         * Encodes the specified MemberUpdateRequest message. Does not implicitly {@link etcdserverpb.MemberUpdateRequest.verify|verify} messages.
         * @param message MemberUpdateRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberUpdateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberUpdateRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberUpdateRequest & etcdserverpb.MemberUpdateRequest.$Shape} MemberUpdateRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberUpdateRequest & etcdserverpb.MemberUpdateRequest.$Shape;
    }

    namespace MemberUpdateRequest {

        /** Properties of a MemberUpdateRequest. */
        interface $Properties {

            /** MemberUpdateRequest ID */
            ID?: (number|null);

            /** MemberUpdateRequest peerURLs */
            peerURLs?: (string[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberUpdateRequest. */
        type $Shape = etcdserverpb.MemberUpdateRequest.$Properties;
    }

    /**
     * Properties of a MemberUpdateResponse.
     * @deprecated Use etcdserverpb.MemberUpdateResponse.$Properties instead.
     */
    interface IMemberUpdateResponse extends etcdserverpb.MemberUpdateResponse.$Properties {
    }

    /** Represents a MemberUpdateResponse. */
    class MemberUpdateResponse {

        /**
         * Constructs a new MemberUpdateResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberUpdateResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberUpdateResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** MemberUpdateResponse members. */
        members: etcdserverpb.Member.$Properties[];

        /**
         * Encodes the specified MemberUpdateResponse message. Does not implicitly {@link etcdserverpb.MemberUpdateResponse.verify|verify} messages.
         * @param message MemberUpdateResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberUpdateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberUpdateResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberUpdateResponse & etcdserverpb.MemberUpdateResponse.$Shape} MemberUpdateResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberUpdateResponse & etcdserverpb.MemberUpdateResponse.$Shape;
    }

    namespace MemberUpdateResponse {

        /** Properties of a MemberUpdateResponse. */
        interface $Properties {

            /** MemberUpdateResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** MemberUpdateResponse members */
            members?: (etcdserverpb.Member.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberUpdateResponse. */
        type $Shape = etcdserverpb.MemberUpdateResponse.$Properties;
    }

    /**
     * Properties of a MemberListRequest.
     * @deprecated Use etcdserverpb.MemberListRequest.$Properties instead.
     */
    interface IMemberListRequest extends etcdserverpb.MemberListRequest.$Properties {
    }

    /** Represents a MemberListRequest. */
    class MemberListRequest {

        /**
         * Constructs a new MemberListRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberListRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberListRequest linearizable. */
        linearizable: boolean;

        /**
         * Encodes the specified MemberListRequest message. Does not implicitly {@link etcdserverpb.MemberListRequest.verify|verify} messages.
         * @param message MemberListRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberListRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberListRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberListRequest & etcdserverpb.MemberListRequest.$Shape} MemberListRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberListRequest & etcdserverpb.MemberListRequest.$Shape;
    }

    namespace MemberListRequest {

        /** Properties of a MemberListRequest. */
        interface $Properties {

            /** MemberListRequest linearizable */
            linearizable?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberListRequest. */
        type $Shape = etcdserverpb.MemberListRequest.$Properties;
    }

    /**
     * Properties of a MemberListResponse.
     * @deprecated Use etcdserverpb.MemberListResponse.$Properties instead.
     */
    interface IMemberListResponse extends etcdserverpb.MemberListResponse.$Properties {
    }

    /** Represents a MemberListResponse. */
    class MemberListResponse {

        /**
         * Constructs a new MemberListResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberListResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberListResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** MemberListResponse members. */
        members: etcdserverpb.Member.$Properties[];

        /**
         * Encodes the specified MemberListResponse message. Does not implicitly {@link etcdserverpb.MemberListResponse.verify|verify} messages.
         * @param message MemberListResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberListResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberListResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberListResponse & etcdserverpb.MemberListResponse.$Shape} MemberListResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberListResponse & etcdserverpb.MemberListResponse.$Shape;
    }

    namespace MemberListResponse {

        /** Properties of a MemberListResponse. */
        interface $Properties {

            /** MemberListResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** MemberListResponse members */
            members?: (etcdserverpb.Member.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberListResponse. */
        type $Shape = etcdserverpb.MemberListResponse.$Properties;
    }

    /**
     * Properties of a MemberPromoteRequest.
     * @deprecated Use etcdserverpb.MemberPromoteRequest.$Properties instead.
     */
    interface IMemberPromoteRequest extends etcdserverpb.MemberPromoteRequest.$Properties {
    }

    /** Represents a MemberPromoteRequest. */
    class MemberPromoteRequest {

        /**
         * Constructs a new MemberPromoteRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberPromoteRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberPromoteRequest ID. */
        ID: number;

        /**
         * Encodes the specified MemberPromoteRequest message. Does not implicitly {@link etcdserverpb.MemberPromoteRequest.verify|verify} messages.
         * @param message MemberPromoteRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberPromoteRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberPromoteRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberPromoteRequest & etcdserverpb.MemberPromoteRequest.$Shape} MemberPromoteRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberPromoteRequest & etcdserverpb.MemberPromoteRequest.$Shape;
    }

    namespace MemberPromoteRequest {

        /** Properties of a MemberPromoteRequest. */
        interface $Properties {

            /** MemberPromoteRequest ID */
            ID?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberPromoteRequest. */
        type $Shape = etcdserverpb.MemberPromoteRequest.$Properties;
    }

    /**
     * Properties of a MemberPromoteResponse.
     * @deprecated Use etcdserverpb.MemberPromoteResponse.$Properties instead.
     */
    interface IMemberPromoteResponse extends etcdserverpb.MemberPromoteResponse.$Properties {
    }

    /** Represents a MemberPromoteResponse. */
    class MemberPromoteResponse {

        /**
         * Constructs a new MemberPromoteResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MemberPromoteResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MemberPromoteResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** MemberPromoteResponse members. */
        members: etcdserverpb.Member.$Properties[];

        /**
         * Encodes the specified MemberPromoteResponse message. Does not implicitly {@link etcdserverpb.MemberPromoteResponse.verify|verify} messages.
         * @param message MemberPromoteResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MemberPromoteResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MemberPromoteResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MemberPromoteResponse & etcdserverpb.MemberPromoteResponse.$Shape} MemberPromoteResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MemberPromoteResponse & etcdserverpb.MemberPromoteResponse.$Shape;
    }

    namespace MemberPromoteResponse {

        /** Properties of a MemberPromoteResponse. */
        interface $Properties {

            /** MemberPromoteResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** MemberPromoteResponse members */
            members?: (etcdserverpb.Member.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MemberPromoteResponse. */
        type $Shape = etcdserverpb.MemberPromoteResponse.$Properties;
    }

    /** AlarmType enum. */
    enum AlarmType {

        /** NONE value */
        NONE = 0,

        /** NOSPACE value */
        NOSPACE = 1,

        /** CORRUPT value */
        CORRUPT = 2
    }

    /**
     * Properties of an AlarmRequest.
     * @deprecated Use etcdserverpb.AlarmRequest.$Properties instead.
     */
    interface IAlarmRequest extends etcdserverpb.AlarmRequest.$Properties {
    }

    /** Represents an AlarmRequest. */
    class AlarmRequest {

        /**
         * Constructs a new AlarmRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AlarmRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AlarmRequest action. */
        action: etcdserverpb.AlarmRequest.AlarmAction;

        /** AlarmRequest memberID. */
        memberID: number;

        /** AlarmRequest alarm. */
        alarm: etcdserverpb.AlarmType;

        /**
         * Encodes the specified AlarmRequest message. Does not implicitly {@link etcdserverpb.AlarmRequest.verify|verify} messages.
         * @param message AlarmRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AlarmRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AlarmRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AlarmRequest & etcdserverpb.AlarmRequest.$Shape} AlarmRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AlarmRequest & etcdserverpb.AlarmRequest.$Shape;
    }

    namespace AlarmRequest {

        /** Properties of an AlarmRequest. */
        interface $Properties {

            /** AlarmRequest action */
            action?: (etcdserverpb.AlarmRequest.AlarmAction|null);

            /** AlarmRequest memberID */
            memberID?: (number|null);

            /** AlarmRequest alarm */
            alarm?: (etcdserverpb.AlarmType|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AlarmRequest. */
        type $Shape = etcdserverpb.AlarmRequest.$Properties;

        /** AlarmAction enum. */
        enum AlarmAction {

            /** GET value */
            GET = 0,

            /** ACTIVATE value */
            ACTIVATE = 1,

            /** DEACTIVATE value */
            DEACTIVATE = 2
        }
    }

    /**
     * Properties of an AlarmMember.
     * @deprecated Use etcdserverpb.AlarmMember.$Properties instead.
     */
    interface IAlarmMember extends etcdserverpb.AlarmMember.$Properties {
    }

    /** Represents an AlarmMember. */
    class AlarmMember {

        /**
         * Constructs a new AlarmMember.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AlarmMember.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AlarmMember memberID. */
        memberID: number;

        /** AlarmMember alarm. */
        alarm: etcdserverpb.AlarmType;

        /**
         * Encodes the specified AlarmMember message. Does not implicitly {@link etcdserverpb.AlarmMember.verify|verify} messages.
         * @param message AlarmMember message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AlarmMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AlarmMember message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AlarmMember & etcdserverpb.AlarmMember.$Shape} AlarmMember
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AlarmMember & etcdserverpb.AlarmMember.$Shape;
    }

    namespace AlarmMember {

        /** Properties of an AlarmMember. */
        interface $Properties {

            /** AlarmMember memberID */
            memberID?: (number|null);

            /** AlarmMember alarm */
            alarm?: (etcdserverpb.AlarmType|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AlarmMember. */
        type $Shape = etcdserverpb.AlarmMember.$Properties;
    }

    /**
     * Properties of an AlarmResponse.
     * @deprecated Use etcdserverpb.AlarmResponse.$Properties instead.
     */
    interface IAlarmResponse extends etcdserverpb.AlarmResponse.$Properties {
    }

    /** Represents an AlarmResponse. */
    class AlarmResponse {

        /**
         * Constructs a new AlarmResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.AlarmResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** AlarmResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** AlarmResponse alarms. */
        alarms: etcdserverpb.AlarmMember.$Properties[];

        /**
         * Encodes the specified AlarmResponse message. Does not implicitly {@link etcdserverpb.AlarmResponse.verify|verify} messages.
         * @param message AlarmResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.AlarmResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an AlarmResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.AlarmResponse & etcdserverpb.AlarmResponse.$Shape} AlarmResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.AlarmResponse & etcdserverpb.AlarmResponse.$Shape;
    }

    namespace AlarmResponse {

        /** Properties of an AlarmResponse. */
        interface $Properties {

            /** AlarmResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** AlarmResponse alarms */
            alarms?: (etcdserverpb.AlarmMember.$Properties[]|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an AlarmResponse. */
        type $Shape = etcdserverpb.AlarmResponse.$Properties;
    }

    /**
     * Properties of a StatusRequest.
     * @deprecated Use etcdserverpb.StatusRequest.$Properties instead.
     */
    interface IStatusRequest extends etcdserverpb.StatusRequest.$Properties {
    }

    /** Represents a StatusRequest. */
    class StatusRequest {

        /**
         * Constructs a new StatusRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.StatusRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified StatusRequest message. Does not implicitly {@link etcdserverpb.StatusRequest.verify|verify} messages.
         * @param message StatusRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.StatusRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a StatusRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.StatusRequest & etcdserverpb.StatusRequest.$Shape} StatusRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.StatusRequest & etcdserverpb.StatusRequest.$Shape;
    }

    namespace StatusRequest {

        /** Properties of a StatusRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a StatusRequest. */
        type $Shape = etcdserverpb.StatusRequest.$Properties;
    }

    /**
     * Properties of a StatusResponse.
     * @deprecated Use etcdserverpb.StatusResponse.$Properties instead.
     */
    interface IStatusResponse extends etcdserverpb.StatusResponse.$Properties {
    }

    /** Represents a StatusResponse. */
    class StatusResponse {

        /**
         * Constructs a new StatusResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.StatusResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** StatusResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** StatusResponse version. */
        version: string;

        /** StatusResponse dbSize. */
        dbSize: number;

        /** StatusResponse leader. */
        leader: number;

        /** StatusResponse raftIndex. */
        raftIndex: number;

        /** StatusResponse raftTerm. */
        raftTerm: number;

        /** StatusResponse raftAppliedIndex. */
        raftAppliedIndex: number;

        /** StatusResponse errors. */
        errors: string[];

        /** StatusResponse dbSizeInUse. */
        dbSizeInUse: number;

        /** StatusResponse isLearner. */
        isLearner: boolean;

        /** StatusResponse storageVersion. */
        storageVersion: string;

        /** StatusResponse dbSizeQuota. */
        dbSizeQuota: number;

        /** StatusResponse downgradeInfo. */
        downgradeInfo?: (etcdserverpb.DowngradeInfo.$Properties|null);

        /**
         * Encodes the specified StatusResponse message. Does not implicitly {@link etcdserverpb.StatusResponse.verify|verify} messages.
         * @param message StatusResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.StatusResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a StatusResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.StatusResponse & etcdserverpb.StatusResponse.$Shape} StatusResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.StatusResponse & etcdserverpb.StatusResponse.$Shape;
    }

    namespace StatusResponse {

        /** Properties of a StatusResponse. */
        interface $Properties {

            /** StatusResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** StatusResponse version */
            version?: (string|null);

            /** StatusResponse dbSize */
            dbSize?: (number|null);

            /** StatusResponse leader */
            leader?: (number|null);

            /** StatusResponse raftIndex */
            raftIndex?: (number|null);

            /** StatusResponse raftTerm */
            raftTerm?: (number|null);

            /** StatusResponse raftAppliedIndex */
            raftAppliedIndex?: (number|null);

            /** StatusResponse errors */
            errors?: (string[]|null);

            /** StatusResponse dbSizeInUse */
            dbSizeInUse?: (number|null);

            /** StatusResponse isLearner */
            isLearner?: (boolean|null);

            /** StatusResponse storageVersion */
            storageVersion?: (string|null);

            /** StatusResponse dbSizeQuota */
            dbSizeQuota?: (number|null);

            /** StatusResponse downgradeInfo */
            downgradeInfo?: (etcdserverpb.DowngradeInfo.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a StatusResponse. */
        type $Shape = etcdserverpb.StatusResponse.$Properties;
    }

    /**
     * Properties of a DowngradeInfo.
     * @deprecated Use etcdserverpb.DowngradeInfo.$Properties instead.
     */
    interface IDowngradeInfo extends etcdserverpb.DowngradeInfo.$Properties {
    }

    /** Represents a DowngradeInfo. */
    class DowngradeInfo {

        /**
         * Constructs a new DowngradeInfo.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DowngradeInfo.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DowngradeInfo enabled. */
        enabled: boolean;

        /** DowngradeInfo targetVersion. */
        targetVersion: string;

        /**
         * Encodes the specified DowngradeInfo message. Does not implicitly {@link etcdserverpb.DowngradeInfo.verify|verify} messages.
         * @param message DowngradeInfo message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DowngradeInfo.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DowngradeInfo message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DowngradeInfo & etcdserverpb.DowngradeInfo.$Shape} DowngradeInfo
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DowngradeInfo & etcdserverpb.DowngradeInfo.$Shape;
    }

    namespace DowngradeInfo {

        /** Properties of a DowngradeInfo. */
        interface $Properties {

            /** DowngradeInfo enabled */
            enabled?: (boolean|null);

            /** DowngradeInfo targetVersion */
            targetVersion?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DowngradeInfo. */
        type $Shape = etcdserverpb.DowngradeInfo.$Properties;
    }

    /**
     * Properties of a DefragmentRequest.
     * @deprecated Use etcdserverpb.DefragmentRequest.$Properties instead.
     */
    interface IDefragmentRequest extends etcdserverpb.DefragmentRequest.$Properties {
    }

    /** Represents a DefragmentRequest. */
    class DefragmentRequest {

        /**
         * Constructs a new DefragmentRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DefragmentRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified DefragmentRequest message. Does not implicitly {@link etcdserverpb.DefragmentRequest.verify|verify} messages.
         * @param message DefragmentRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DefragmentRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DefragmentRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DefragmentRequest & etcdserverpb.DefragmentRequest.$Shape} DefragmentRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DefragmentRequest & etcdserverpb.DefragmentRequest.$Shape;
    }

    namespace DefragmentRequest {

        /** Properties of a DefragmentRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DefragmentRequest. */
        type $Shape = etcdserverpb.DefragmentRequest.$Properties;
    }

    /**
     * Properties of a DefragmentResponse.
     * @deprecated Use etcdserverpb.DefragmentResponse.$Properties instead.
     */
    interface IDefragmentResponse extends etcdserverpb.DefragmentResponse.$Properties {
    }

    /** Represents a DefragmentResponse. */
    class DefragmentResponse {

        /**
         * Constructs a new DefragmentResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DefragmentResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DefragmentResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified DefragmentResponse message. Does not implicitly {@link etcdserverpb.DefragmentResponse.verify|verify} messages.
         * @param message DefragmentResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DefragmentResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DefragmentResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DefragmentResponse & etcdserverpb.DefragmentResponse.$Shape} DefragmentResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DefragmentResponse & etcdserverpb.DefragmentResponse.$Shape;
    }

    namespace DefragmentResponse {

        /** Properties of a DefragmentResponse. */
        interface $Properties {

            /** DefragmentResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DefragmentResponse. */
        type $Shape = etcdserverpb.DefragmentResponse.$Properties;
    }

    /**
     * Properties of a HashRequest.
     * @deprecated Use etcdserverpb.HashRequest.$Properties instead.
     */
    interface IHashRequest extends etcdserverpb.HashRequest.$Properties {
    }

    /** Represents a HashRequest. */
    class HashRequest {

        /**
         * Constructs a new HashRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.HashRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified HashRequest message. Does not implicitly {@link etcdserverpb.HashRequest.verify|verify} messages.
         * @param message HashRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.HashRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a HashRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.HashRequest & etcdserverpb.HashRequest.$Shape} HashRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.HashRequest & etcdserverpb.HashRequest.$Shape;
    }

    namespace HashRequest {

        /** Properties of a HashRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a HashRequest. */
        type $Shape = etcdserverpb.HashRequest.$Properties;
    }

    /**
     * Properties of a HashResponse.
     * @deprecated Use etcdserverpb.HashResponse.$Properties instead.
     */
    interface IHashResponse extends etcdserverpb.HashResponse.$Properties {
    }

    /** Represents a HashResponse. */
    class HashResponse {

        /**
         * Constructs a new HashResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.HashResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** HashResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** HashResponse hash. */
        hash: number;

        /**
         * Encodes the specified HashResponse message. Does not implicitly {@link etcdserverpb.HashResponse.verify|verify} messages.
         * @param message HashResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.HashResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a HashResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.HashResponse & etcdserverpb.HashResponse.$Shape} HashResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.HashResponse & etcdserverpb.HashResponse.$Shape;
    }

    namespace HashResponse {

        /** Properties of a HashResponse. */
        interface $Properties {

            /** HashResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** HashResponse hash */
            hash?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a HashResponse. */
        type $Shape = etcdserverpb.HashResponse.$Properties;
    }

    /**
     * Properties of a HashKVRequest.
     * @deprecated Use etcdserverpb.HashKVRequest.$Properties instead.
     */
    interface IHashKVRequest extends etcdserverpb.HashKVRequest.$Properties {
    }

    /** Represents a HashKVRequest. */
    class HashKVRequest {

        /**
         * Constructs a new HashKVRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.HashKVRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** HashKVRequest revision. */
        revision: number;

        /**
         * Encodes the specified HashKVRequest message. Does not implicitly {@link etcdserverpb.HashKVRequest.verify|verify} messages.
         * @param message HashKVRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.HashKVRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a HashKVRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.HashKVRequest & etcdserverpb.HashKVRequest.$Shape} HashKVRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.HashKVRequest & etcdserverpb.HashKVRequest.$Shape;
    }

    namespace HashKVRequest {

        /** Properties of a HashKVRequest. */
        interface $Properties {

            /** HashKVRequest revision */
            revision?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a HashKVRequest. */
        type $Shape = etcdserverpb.HashKVRequest.$Properties;
    }

    /**
     * Properties of a HashKVResponse.
     * @deprecated Use etcdserverpb.HashKVResponse.$Properties instead.
     */
    interface IHashKVResponse extends etcdserverpb.HashKVResponse.$Properties {
    }

    /** Represents a HashKVResponse. */
    class HashKVResponse {

        /**
         * Constructs a new HashKVResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.HashKVResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** HashKVResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** HashKVResponse hash. */
        hash: number;

        /** HashKVResponse compactRevision. */
        compactRevision: number;

        /** HashKVResponse hashRevision. */
        hashRevision: number;

        /**
         * Encodes the specified HashKVResponse message. Does not implicitly {@link etcdserverpb.HashKVResponse.verify|verify} messages.
         * @param message HashKVResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.HashKVResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a HashKVResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.HashKVResponse & etcdserverpb.HashKVResponse.$Shape} HashKVResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.HashKVResponse & etcdserverpb.HashKVResponse.$Shape;
    }

    namespace HashKVResponse {

        /** Properties of a HashKVResponse. */
        interface $Properties {

            /** HashKVResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** HashKVResponse hash */
            hash?: (number|null);

            /** HashKVResponse compactRevision */
            compactRevision?: (number|null);

            /** HashKVResponse hashRevision */
            hashRevision?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a HashKVResponse. */
        type $Shape = etcdserverpb.HashKVResponse.$Properties;
    }

    /**
     * Properties of a SnapshotRequest.
     * @deprecated Use etcdserverpb.SnapshotRequest.$Properties instead.
     */
    interface ISnapshotRequest extends etcdserverpb.SnapshotRequest.$Properties {
    }

    /** Represents a SnapshotRequest. */
    class SnapshotRequest {

        /**
         * Constructs a new SnapshotRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.SnapshotRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /**
         * Encodes the specified SnapshotRequest message. Does not implicitly {@link etcdserverpb.SnapshotRequest.verify|verify} messages.
         * @param message SnapshotRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.SnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a SnapshotRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.SnapshotRequest & etcdserverpb.SnapshotRequest.$Shape} SnapshotRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.SnapshotRequest & etcdserverpb.SnapshotRequest.$Shape;
    }

    namespace SnapshotRequest {

        /** Properties of a SnapshotRequest. */
        interface $Properties {

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a SnapshotRequest. */
        type $Shape = etcdserverpb.SnapshotRequest.$Properties;
    }

    /**
     * Properties of a SnapshotResponse.
     * @deprecated Use etcdserverpb.SnapshotResponse.$Properties instead.
     */
    interface ISnapshotResponse extends etcdserverpb.SnapshotResponse.$Properties {
    }

    /** Represents a SnapshotResponse. */
    class SnapshotResponse {

        /**
         * Constructs a new SnapshotResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.SnapshotResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** SnapshotResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** SnapshotResponse remainingBytes. */
        remainingBytes: number;

        /** SnapshotResponse blob. */
        blob: Uint8Array;

        /** SnapshotResponse version. */
        version: string;

        /**
         * Encodes the specified SnapshotResponse message. Does not implicitly {@link etcdserverpb.SnapshotResponse.verify|verify} messages.
         * @param message SnapshotResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.SnapshotResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a SnapshotResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.SnapshotResponse & etcdserverpb.SnapshotResponse.$Shape} SnapshotResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.SnapshotResponse & etcdserverpb.SnapshotResponse.$Shape;
    }

    namespace SnapshotResponse {

        /** Properties of a SnapshotResponse. */
        interface $Properties {

            /** SnapshotResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** SnapshotResponse remainingBytes */
            remainingBytes?: (number|null);

            /** SnapshotResponse blob */
            blob?: (Uint8Array|null);

            /** SnapshotResponse version */
            version?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a SnapshotResponse. */
        type $Shape = etcdserverpb.SnapshotResponse.$Properties;
    }

    /**
     * Properties of a MoveLeaderRequest.
     * @deprecated Use etcdserverpb.MoveLeaderRequest.$Properties instead.
     */
    interface IMoveLeaderRequest extends etcdserverpb.MoveLeaderRequest.$Properties {
    }

    /** Represents a MoveLeaderRequest. */
    class MoveLeaderRequest {

        /**
         * Constructs a new MoveLeaderRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MoveLeaderRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MoveLeaderRequest targetID. */
        targetID: number;

        /**
         * Encodes the specified MoveLeaderRequest message. Does not implicitly {@link etcdserverpb.MoveLeaderRequest.verify|verify} messages.
         * @param message MoveLeaderRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MoveLeaderRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MoveLeaderRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MoveLeaderRequest & etcdserverpb.MoveLeaderRequest.$Shape} MoveLeaderRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MoveLeaderRequest & etcdserverpb.MoveLeaderRequest.$Shape;
    }

    namespace MoveLeaderRequest {

        /** Properties of a MoveLeaderRequest. */
        interface $Properties {

            /** MoveLeaderRequest targetID */
            targetID?: (number|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MoveLeaderRequest. */
        type $Shape = etcdserverpb.MoveLeaderRequest.$Properties;
    }

    /**
     * Properties of a MoveLeaderResponse.
     * @deprecated Use etcdserverpb.MoveLeaderResponse.$Properties instead.
     */
    interface IMoveLeaderResponse extends etcdserverpb.MoveLeaderResponse.$Properties {
    }

    /** Represents a MoveLeaderResponse. */
    class MoveLeaderResponse {

        /**
         * Constructs a new MoveLeaderResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.MoveLeaderResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** MoveLeaderResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified MoveLeaderResponse message. Does not implicitly {@link etcdserverpb.MoveLeaderResponse.verify|verify} messages.
         * @param message MoveLeaderResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.MoveLeaderResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a MoveLeaderResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.MoveLeaderResponse & etcdserverpb.MoveLeaderResponse.$Shape} MoveLeaderResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.MoveLeaderResponse & etcdserverpb.MoveLeaderResponse.$Shape;
    }

    namespace MoveLeaderResponse {

        /** Properties of a MoveLeaderResponse. */
        interface $Properties {

            /** MoveLeaderResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a MoveLeaderResponse. */
        type $Shape = etcdserverpb.MoveLeaderResponse.$Properties;
    }

    /**
     * Properties of a DowngradeRequest.
     * @deprecated Use etcdserverpb.DowngradeRequest.$Properties instead.
     */
    interface IDowngradeRequest extends etcdserverpb.DowngradeRequest.$Properties {
    }

    /** Represents a DowngradeRequest. */
    class DowngradeRequest {

        /**
         * Constructs a new DowngradeRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DowngradeRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DowngradeRequest action. */
        action: etcdserverpb.DowngradeRequest.DowngradeAction;

        /** DowngradeRequest version. */
        version: string;

        /**
         * Encodes the specified DowngradeRequest message. Does not implicitly {@link etcdserverpb.DowngradeRequest.verify|verify} messages.
         * @param message DowngradeRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DowngradeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DowngradeRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DowngradeRequest & etcdserverpb.DowngradeRequest.$Shape} DowngradeRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DowngradeRequest & etcdserverpb.DowngradeRequest.$Shape;
    }

    namespace DowngradeRequest {

        /** Properties of a DowngradeRequest. */
        interface $Properties {

            /** DowngradeRequest action */
            action?: (etcdserverpb.DowngradeRequest.DowngradeAction|null);

            /** DowngradeRequest version */
            version?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DowngradeRequest. */
        type $Shape = etcdserverpb.DowngradeRequest.$Properties;

        /** DowngradeAction enum. */
        enum DowngradeAction {

            /** VALIDATE value */
            VALIDATE = 0,

            /** ENABLE value */
            ENABLE = 1,

            /** CANCEL value */
            CANCEL = 2
        }
    }

    /**
     * Properties of a DowngradeResponse.
     * @deprecated Use etcdserverpb.DowngradeResponse.$Properties instead.
     */
    interface IDowngradeResponse extends etcdserverpb.DowngradeResponse.$Properties {
    }

    /** Represents a DowngradeResponse. */
    class DowngradeResponse {

        /**
         * Constructs a new DowngradeResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: etcdserverpb.DowngradeResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** DowngradeResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** DowngradeResponse version. */
        version: string;

        /**
         * Encodes the specified DowngradeResponse message. Does not implicitly {@link etcdserverpb.DowngradeResponse.verify|verify} messages.
         * @param message DowngradeResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: etcdserverpb.DowngradeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a DowngradeResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {etcdserverpb.DowngradeResponse & etcdserverpb.DowngradeResponse.$Shape} DowngradeResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): etcdserverpb.DowngradeResponse & etcdserverpb.DowngradeResponse.$Shape;
    }

    namespace DowngradeResponse {

        /** Properties of a DowngradeResponse. */
        interface $Properties {

            /** DowngradeResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** DowngradeResponse version */
            version?: (string|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a DowngradeResponse. */
        type $Shape = etcdserverpb.DowngradeResponse.$Properties;
    }
}

/** Namespace authpb. */
export namespace authpb {

    /**
     * Properties of a UserAddOptions.
     * @deprecated Use authpb.UserAddOptions.$Properties instead.
     */
    interface IUserAddOptions extends authpb.UserAddOptions.$Properties {
    }

    /** Represents a UserAddOptions. */
    class UserAddOptions {

        /**
         * Constructs a new UserAddOptions.
         * @param [properties] Properties to set
         */
        constructor(properties?: authpb.UserAddOptions.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** UserAddOptions noPassword. */
        noPassword: boolean;

        /**
         * Encodes the specified UserAddOptions message. Does not implicitly {@link authpb.UserAddOptions.verify|verify} messages.
         * @param message UserAddOptions message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: authpb.UserAddOptions.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a UserAddOptions message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {authpb.UserAddOptions & authpb.UserAddOptions.$Shape} UserAddOptions
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): authpb.UserAddOptions & authpb.UserAddOptions.$Shape;
    }

    namespace UserAddOptions {

        /** Properties of a UserAddOptions. */
        interface $Properties {

            /** UserAddOptions noPassword */
            noPassword?: (boolean|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a UserAddOptions. */
        type $Shape = authpb.UserAddOptions.$Properties;
    }

    /**
     * Properties of a Permission.
     * @deprecated Use authpb.Permission.$Properties instead.
     */
    interface IPermission extends authpb.Permission.$Properties {
    }

    /** Represents a Permission. */
    class Permission {

        /**
         * Constructs a new Permission.
         * @param [properties] Properties to set
         */
        constructor(properties?: authpb.Permission.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Permission permType. */
        permType: authpb.Permission.Type;

        /** Permission key. */
        key: Uint8Array;

        /** Permission rangeEnd. */
        rangeEnd: Uint8Array;

        /**
         * Encodes the specified Permission message. Does not implicitly {@link authpb.Permission.verify|verify} messages.
         * @param message Permission message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: authpb.Permission.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a Permission message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {authpb.Permission & authpb.Permission.$Shape} Permission
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): authpb.Permission & authpb.Permission.$Shape;
    }

    namespace Permission {

        /** Properties of a Permission. */
        interface $Properties {

            /** Permission permType */
            permType?: (authpb.Permission.Type|null);

            /** Permission key */
            key?: (Uint8Array|null);

            /** Permission rangeEnd */
            rangeEnd?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a Permission. */
        type $Shape = authpb.Permission.$Properties;

        /** Type enum. */
        enum Type {

            /** READ value */
            READ = 0,

            /** WRITE value */
            WRITE = 1,

            /** READWRITE value */
            READWRITE = 2
        }
    }
}

/** Namespace mvccpb. */
export namespace mvccpb {

    /**
     * Properties of a KeyValue.
     * @deprecated Use mvccpb.KeyValue.$Properties instead.
     */
    interface IKeyValue extends mvccpb.KeyValue.$Properties {
    }

    /** Represents a KeyValue. */
    class KeyValue {

        /**
         * Constructs a new KeyValue.
         * @param [properties] Properties to set
         */
        constructor(properties?: mvccpb.KeyValue.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** KeyValue key. */
        key: Uint8Array;

        /** KeyValue createRevision. */
        createRevision: number;

        /** KeyValue modRevision. */
        modRevision: number;

        /** KeyValue version. */
        version: number;

        /** KeyValue value. */
        value: Uint8Array;

        /** KeyValue lease. */
        lease: (number|bigint);

        /**
         * Encodes the specified KeyValue message. Does not implicitly {@link mvccpb.KeyValue.verify|verify} messages.
         * @param message KeyValue message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: mvccpb.KeyValue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a KeyValue message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {mvccpb.KeyValue & mvccpb.KeyValue.$Shape} KeyValue
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mvccpb.KeyValue & mvccpb.KeyValue.$Shape;
    }

    namespace KeyValue {

        /** Properties of a KeyValue. */
        interface $Properties {

            /** KeyValue key */
            key?: (Uint8Array|null);

            /** KeyValue createRevision */
            createRevision?: (number|null);

            /** KeyValue modRevision */
            modRevision?: (number|null);

            /** KeyValue version */
            version?: (number|null);

            /** KeyValue value */
            value?: (Uint8Array|null);

            /** KeyValue lease */
            lease?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a KeyValue. */
        type $Shape = mvccpb.KeyValue.$Properties;
    }

    /**
     * Properties of an Event.
     * @deprecated Use mvccpb.Event.$Properties instead.
     */
    interface IEvent extends mvccpb.Event.$Properties {
    }

    /** Represents an Event. */
    class Event {

        /**
         * Constructs a new Event.
         * @param [properties] Properties to set
         */
        constructor(properties?: mvccpb.Event.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** Event type. */
        type: mvccpb.Event.EventType;

        /** Event kv. */
        kv?: (mvccpb.KeyValue.$Properties|null);

        /** Event prevKv. */
        prevKv?: (mvccpb.KeyValue.$Properties|null);

        /**
         * Encodes the specified Event message. Does not implicitly {@link mvccpb.Event.verify|verify} messages.
         * @param message Event message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: mvccpb.Event.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an Event message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {mvccpb.Event & mvccpb.Event.$Shape} Event
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): mvccpb.Event & mvccpb.Event.$Shape;
    }

    namespace Event {

        /** Properties of an Event. */
        interface $Properties {

            /** Event type */
            type?: (mvccpb.Event.EventType|null);

            /** Event kv */
            kv?: (mvccpb.KeyValue.$Properties|null);

            /** Event prevKv */
            prevKv?: (mvccpb.KeyValue.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an Event. */
        type $Shape = mvccpb.Event.$Properties;

        /** EventType enum. */
        enum EventType {

            /** PUT value */
            PUT = 0,

            /** DELETE value */
            DELETE = 1
        }
    }
}

/** Namespace v3electionpb. */
export namespace v3electionpb {

    /**
     * Properties of a CampaignRequest.
     * @deprecated Use v3electionpb.CampaignRequest.$Properties instead.
     */
    interface ICampaignRequest extends v3electionpb.CampaignRequest.$Properties {
    }

    /** Represents a CampaignRequest. */
    class CampaignRequest {

        /**
         * Constructs a new CampaignRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.CampaignRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** CampaignRequest name. */
        name: Uint8Array;

        /** CampaignRequest lease. */
        lease: (number|bigint);

        /** CampaignRequest value. */
        value: Uint8Array;

        /**
         * Encodes the specified CampaignRequest message. Does not implicitly {@link v3electionpb.CampaignRequest.verify|verify} messages.
         * @param message CampaignRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.CampaignRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a CampaignRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.CampaignRequest & v3electionpb.CampaignRequest.$Shape} CampaignRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.CampaignRequest & v3electionpb.CampaignRequest.$Shape;
    }

    namespace CampaignRequest {

        /** Properties of a CampaignRequest. */
        interface $Properties {

            /** CampaignRequest name */
            name?: (Uint8Array|null);

            /** CampaignRequest lease */
            lease?: (number|bigint|null);

            /** CampaignRequest value */
            value?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a CampaignRequest. */
        type $Shape = v3electionpb.CampaignRequest.$Properties;
    }

    /**
     * Properties of a CampaignResponse.
     * @deprecated Use v3electionpb.CampaignResponse.$Properties instead.
     */
    interface ICampaignResponse extends v3electionpb.CampaignResponse.$Properties {
    }

    /** Represents a CampaignResponse. */
    class CampaignResponse {

        /**
         * Constructs a new CampaignResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.CampaignResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** CampaignResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** CampaignResponse leader. */
        leader?: (v3electionpb.LeaderKey.$Properties|null);

        /**
         * Encodes the specified CampaignResponse message. Does not implicitly {@link v3electionpb.CampaignResponse.verify|verify} messages.
         * @param message CampaignResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.CampaignResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a CampaignResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.CampaignResponse & v3electionpb.CampaignResponse.$Shape} CampaignResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.CampaignResponse & v3electionpb.CampaignResponse.$Shape;
    }

    namespace CampaignResponse {

        /** Properties of a CampaignResponse. */
        interface $Properties {

            /** CampaignResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** CampaignResponse leader */
            leader?: (v3electionpb.LeaderKey.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a CampaignResponse. */
        type $Shape = v3electionpb.CampaignResponse.$Properties;
    }

    /**
     * Properties of a LeaderKey.
     * @deprecated Use v3electionpb.LeaderKey.$Properties instead.
     */
    interface ILeaderKey extends v3electionpb.LeaderKey.$Properties {
    }

    /** Represents a LeaderKey. */
    class LeaderKey {

        /**
         * Constructs a new LeaderKey.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.LeaderKey.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaderKey name. */
        name: Uint8Array;

        /** LeaderKey key. */
        key: Uint8Array;

        /** LeaderKey rev. */
        rev: number;

        /** LeaderKey lease. */
        lease: (number|bigint);

        /**
         * Encodes the specified LeaderKey message. Does not implicitly {@link v3electionpb.LeaderKey.verify|verify} messages.
         * @param message LeaderKey message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.LeaderKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaderKey message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.LeaderKey & v3electionpb.LeaderKey.$Shape} LeaderKey
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.LeaderKey & v3electionpb.LeaderKey.$Shape;
    }

    namespace LeaderKey {

        /** Properties of a LeaderKey. */
        interface $Properties {

            /** LeaderKey name */
            name?: (Uint8Array|null);

            /** LeaderKey key */
            key?: (Uint8Array|null);

            /** LeaderKey rev */
            rev?: (number|null);

            /** LeaderKey lease */
            lease?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaderKey. */
        type $Shape = v3electionpb.LeaderKey.$Properties;
    }

    /**
     * Properties of a LeaderRequest.
     * @deprecated Use v3electionpb.LeaderRequest.$Properties instead.
     */
    interface ILeaderRequest extends v3electionpb.LeaderRequest.$Properties {
    }

    /** Represents a LeaderRequest. */
    class LeaderRequest {

        /**
         * Constructs a new LeaderRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.LeaderRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaderRequest name. */
        name: Uint8Array;

        /**
         * Encodes the specified LeaderRequest message. Does not implicitly {@link v3electionpb.LeaderRequest.verify|verify} messages.
         * @param message LeaderRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.LeaderRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaderRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.LeaderRequest & v3electionpb.LeaderRequest.$Shape} LeaderRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.LeaderRequest & v3electionpb.LeaderRequest.$Shape;
    }

    namespace LeaderRequest {

        /** Properties of a LeaderRequest. */
        interface $Properties {

            /** LeaderRequest name */
            name?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaderRequest. */
        type $Shape = v3electionpb.LeaderRequest.$Properties;
    }

    /**
     * Properties of a LeaderResponse.
     * @deprecated Use v3electionpb.LeaderResponse.$Properties instead.
     */
    interface ILeaderResponse extends v3electionpb.LeaderResponse.$Properties {
    }

    /** Represents a LeaderResponse. */
    class LeaderResponse {

        /**
         * Constructs a new LeaderResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.LeaderResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LeaderResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LeaderResponse kv. */
        kv?: (mvccpb.KeyValue.$Properties|null);

        /**
         * Encodes the specified LeaderResponse message. Does not implicitly {@link v3electionpb.LeaderResponse.verify|verify} messages.
         * @param message LeaderResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.LeaderResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LeaderResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.LeaderResponse & v3electionpb.LeaderResponse.$Shape} LeaderResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.LeaderResponse & v3electionpb.LeaderResponse.$Shape;
    }

    namespace LeaderResponse {

        /** Properties of a LeaderResponse. */
        interface $Properties {

            /** LeaderResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LeaderResponse kv */
            kv?: (mvccpb.KeyValue.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LeaderResponse. */
        type $Shape = v3electionpb.LeaderResponse.$Properties;
    }

    /**
     * Properties of a ResignRequest.
     * @deprecated Use v3electionpb.ResignRequest.$Properties instead.
     */
    interface IResignRequest extends v3electionpb.ResignRequest.$Properties {
    }

    /** Represents a ResignRequest. */
    class ResignRequest {

        /**
         * Constructs a new ResignRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.ResignRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ResignRequest leader. */
        leader?: (v3electionpb.LeaderKey.$Properties|null);

        /**
         * Encodes the specified ResignRequest message. Does not implicitly {@link v3electionpb.ResignRequest.verify|verify} messages.
         * @param message ResignRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.ResignRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ResignRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.ResignRequest & v3electionpb.ResignRequest.$Shape} ResignRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.ResignRequest & v3electionpb.ResignRequest.$Shape;
    }

    namespace ResignRequest {

        /** Properties of a ResignRequest. */
        interface $Properties {

            /** ResignRequest leader */
            leader?: (v3electionpb.LeaderKey.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ResignRequest. */
        type $Shape = v3electionpb.ResignRequest.$Properties;
    }

    /**
     * Properties of a ResignResponse.
     * @deprecated Use v3electionpb.ResignResponse.$Properties instead.
     */
    interface IResignResponse extends v3electionpb.ResignResponse.$Properties {
    }

    /** Represents a ResignResponse. */
    class ResignResponse {

        /**
         * Constructs a new ResignResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.ResignResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ResignResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified ResignResponse message. Does not implicitly {@link v3electionpb.ResignResponse.verify|verify} messages.
         * @param message ResignResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.ResignResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ResignResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.ResignResponse & v3electionpb.ResignResponse.$Shape} ResignResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.ResignResponse & v3electionpb.ResignResponse.$Shape;
    }

    namespace ResignResponse {

        /** Properties of a ResignResponse. */
        interface $Properties {

            /** ResignResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ResignResponse. */
        type $Shape = v3electionpb.ResignResponse.$Properties;
    }

    /**
     * Properties of a ProclaimRequest.
     * @deprecated Use v3electionpb.ProclaimRequest.$Properties instead.
     */
    interface IProclaimRequest extends v3electionpb.ProclaimRequest.$Properties {
    }

    /** Represents a ProclaimRequest. */
    class ProclaimRequest {

        /**
         * Constructs a new ProclaimRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.ProclaimRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ProclaimRequest leader. */
        leader?: (v3electionpb.LeaderKey.$Properties|null);

        /** ProclaimRequest value. */
        value: Uint8Array;

        /**
         * Encodes the specified ProclaimRequest message. Does not implicitly {@link v3electionpb.ProclaimRequest.verify|verify} messages.
         * @param message ProclaimRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.ProclaimRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ProclaimRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.ProclaimRequest & v3electionpb.ProclaimRequest.$Shape} ProclaimRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.ProclaimRequest & v3electionpb.ProclaimRequest.$Shape;
    }

    namespace ProclaimRequest {

        /** Properties of a ProclaimRequest. */
        interface $Properties {

            /** ProclaimRequest leader */
            leader?: (v3electionpb.LeaderKey.$Properties|null);

            /** ProclaimRequest value */
            value?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ProclaimRequest. */
        type $Shape = v3electionpb.ProclaimRequest.$Properties;
    }

    /**
     * Properties of a ProclaimResponse.
     * @deprecated Use v3electionpb.ProclaimResponse.$Properties instead.
     */
    interface IProclaimResponse extends v3electionpb.ProclaimResponse.$Properties {
    }

    /** Represents a ProclaimResponse. */
    class ProclaimResponse {

        /**
         * Constructs a new ProclaimResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3electionpb.ProclaimResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** ProclaimResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified ProclaimResponse message. Does not implicitly {@link v3electionpb.ProclaimResponse.verify|verify} messages.
         * @param message ProclaimResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3electionpb.ProclaimResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a ProclaimResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3electionpb.ProclaimResponse & v3electionpb.ProclaimResponse.$Shape} ProclaimResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3electionpb.ProclaimResponse & v3electionpb.ProclaimResponse.$Shape;
    }

    namespace ProclaimResponse {

        /** Properties of a ProclaimResponse. */
        interface $Properties {

            /** ProclaimResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a ProclaimResponse. */
        type $Shape = v3electionpb.ProclaimResponse.$Properties;
    }
}

/** Namespace v3lockpb. */
export namespace v3lockpb {

    /**
     * Properties of a LockRequest.
     * @deprecated Use v3lockpb.LockRequest.$Properties instead.
     */
    interface ILockRequest extends v3lockpb.LockRequest.$Properties {
    }

    /** Represents a LockRequest. */
    class LockRequest {

        /**
         * Constructs a new LockRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3lockpb.LockRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LockRequest name. */
        name: Uint8Array;

        /** LockRequest lease. */
        lease: (number|bigint);

        /**
         * Encodes the specified LockRequest message. Does not implicitly {@link v3lockpb.LockRequest.verify|verify} messages.
         * @param message LockRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3lockpb.LockRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LockRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3lockpb.LockRequest & v3lockpb.LockRequest.$Shape} LockRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3lockpb.LockRequest & v3lockpb.LockRequest.$Shape;
    }

    namespace LockRequest {

        /** Properties of a LockRequest. */
        interface $Properties {

            /** LockRequest name */
            name?: (Uint8Array|null);

            /** LockRequest lease */
            lease?: (number|bigint|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LockRequest. */
        type $Shape = v3lockpb.LockRequest.$Properties;
    }

    /**
     * Properties of a LockResponse.
     * @deprecated Use v3lockpb.LockResponse.$Properties instead.
     */
    interface ILockResponse extends v3lockpb.LockResponse.$Properties {
    }

    /** Represents a LockResponse. */
    class LockResponse {

        /**
         * Constructs a new LockResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3lockpb.LockResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** LockResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /** LockResponse key. */
        key: Uint8Array;

        /**
         * Encodes the specified LockResponse message. Does not implicitly {@link v3lockpb.LockResponse.verify|verify} messages.
         * @param message LockResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3lockpb.LockResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes a LockResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3lockpb.LockResponse & v3lockpb.LockResponse.$Shape} LockResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3lockpb.LockResponse & v3lockpb.LockResponse.$Shape;
    }

    namespace LockResponse {

        /** Properties of a LockResponse. */
        interface $Properties {

            /** LockResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** LockResponse key */
            key?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of a LockResponse. */
        type $Shape = v3lockpb.LockResponse.$Properties;
    }

    /**
     * Properties of an UnlockRequest.
     * @deprecated Use v3lockpb.UnlockRequest.$Properties instead.
     */
    interface IUnlockRequest extends v3lockpb.UnlockRequest.$Properties {
    }

    /** Represents an UnlockRequest. */
    class UnlockRequest {

        /**
         * Constructs a new UnlockRequest.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3lockpb.UnlockRequest.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** UnlockRequest key. */
        key: Uint8Array;

        /**
         * Encodes the specified UnlockRequest message. Does not implicitly {@link v3lockpb.UnlockRequest.verify|verify} messages.
         * @param message UnlockRequest message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3lockpb.UnlockRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an UnlockRequest message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3lockpb.UnlockRequest & v3lockpb.UnlockRequest.$Shape} UnlockRequest
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3lockpb.UnlockRequest & v3lockpb.UnlockRequest.$Shape;
    }

    namespace UnlockRequest {

        /** Properties of an UnlockRequest. */
        interface $Properties {

            /** UnlockRequest key */
            key?: (Uint8Array|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an UnlockRequest. */
        type $Shape = v3lockpb.UnlockRequest.$Properties;
    }

    /**
     * Properties of an UnlockResponse.
     * @deprecated Use v3lockpb.UnlockResponse.$Properties instead.
     */
    interface IUnlockResponse extends v3lockpb.UnlockResponse.$Properties {
    }

    /** Represents an UnlockResponse. */
    class UnlockResponse {

        /**
         * Constructs a new UnlockResponse.
         * @param [properties] Properties to set
         */
        constructor(properties?: v3lockpb.UnlockResponse.$Properties);

        /** Unknown fields preserved while decoding when enabled */
        $unknowns?: Uint8Array[];

        /** UnlockResponse header. */
        header?: (etcdserverpb.ResponseHeader.$Properties|null);

        /**
         * Encodes the specified UnlockResponse message. Does not implicitly {@link v3lockpb.UnlockResponse.verify|verify} messages.
         * @param message UnlockResponse message or plain object to encode
         * @param [writer] Writer to encode to
         * @returns Writer
         */
        static encode(message: v3lockpb.UnlockResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

        /**
         * Decodes an UnlockResponse message from the specified reader or buffer.
         * @param reader Reader or buffer to decode from
         * @param [length] Message length if known beforehand
         * @returns {v3lockpb.UnlockResponse & v3lockpb.UnlockResponse.$Shape} UnlockResponse
         * @throws {Error} If the payload is not a reader or valid buffer
         * @throws {$protobuf.util.ProtocolError} If required fields are missing
         */
        static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): v3lockpb.UnlockResponse & v3lockpb.UnlockResponse.$Shape;
    }

    namespace UnlockResponse {

        /** Properties of an UnlockResponse. */
        interface $Properties {

            /** UnlockResponse header */
            header?: (etcdserverpb.ResponseHeader.$Properties|null);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];
        }

        /** Shape of an UnlockResponse. */
        type $Shape = v3lockpb.UnlockResponse.$Properties;
    }
}

/** Namespace grpc. */
export namespace grpc {

    /** Namespace health. */
    namespace health {

        /** Namespace v1. */
        namespace v1 {

            /**
             * Properties of a HealthCheckRequest.
             * @deprecated Use grpc.health.v1.HealthCheckRequest.$Properties instead.
             */
            interface IHealthCheckRequest extends grpc.health.v1.HealthCheckRequest.$Properties {
            }

            /** Represents a HealthCheckRequest. */
            class HealthCheckRequest {

                /**
                 * Constructs a new HealthCheckRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.HealthCheckRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** HealthCheckRequest service. */
                service: string;

                /**
                 * Encodes the specified HealthCheckRequest message. Does not implicitly {@link grpc.health.v1.HealthCheckRequest.verify|verify} messages.
                 * @param message HealthCheckRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.HealthCheckRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthCheckRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.health.v1.HealthCheckRequest & grpc.health.v1.HealthCheckRequest.$Shape} HealthCheckRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthCheckRequest & grpc.health.v1.HealthCheckRequest.$Shape;
            }

            namespace HealthCheckRequest {

                /** Properties of a HealthCheckRequest. */
                interface $Properties {

                    /** HealthCheckRequest service */
                    service?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a HealthCheckRequest. */
                type $Shape = grpc.health.v1.HealthCheckRequest.$Properties;
            }

            /**
             * Properties of a HealthCheckResponse.
             * @deprecated Use grpc.health.v1.HealthCheckResponse.$Properties instead.
             */
            interface IHealthCheckResponse extends grpc.health.v1.HealthCheckResponse.$Properties {
            }

            /** Represents a HealthCheckResponse. */
            class HealthCheckResponse {

                /**
                 * Constructs a new HealthCheckResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.HealthCheckResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** HealthCheckResponse status. */
                status: grpc.health.v1.HealthCheckResponse.ServingStatus;

                /**
                 * Encodes the specified HealthCheckResponse message. Does not implicitly {@link grpc.health.v1.HealthCheckResponse.verify|verify} messages.
                 * @param message HealthCheckResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.HealthCheckResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthCheckResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.health.v1.HealthCheckResponse & grpc.health.v1.HealthCheckResponse.$Shape} HealthCheckResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthCheckResponse & grpc.health.v1.HealthCheckResponse.$Shape;
            }

            namespace HealthCheckResponse {

                /** Properties of a HealthCheckResponse. */
                interface $Properties {

                    /** HealthCheckResponse status */
                    status?: (grpc.health.v1.HealthCheckResponse.ServingStatus|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a HealthCheckResponse. */
                type $Shape = grpc.health.v1.HealthCheckResponse.$Properties;

                /** ServingStatus enum. */
                enum ServingStatus {

                    /** UNKNOWN value */
                    UNKNOWN = 0,

                    /** SERVING value */
                    SERVING = 1,

                    /** NOT_SERVING value */
                    NOT_SERVING = 2,

                    /** SERVICE_UNKNOWN value */
                    SERVICE_UNKNOWN = 3
                }
            }

            /**
             * Properties of a HealthListRequest.
             * @deprecated Use grpc.health.v1.HealthListRequest.$Properties instead.
             */
            interface IHealthListRequest extends grpc.health.v1.HealthListRequest.$Properties {
            }

            /** Represents a HealthListRequest. */
            class HealthListRequest {

                /**
                 * Constructs a new HealthListRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.HealthListRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /**
                 * Encodes the specified HealthListRequest message. Does not implicitly {@link grpc.health.v1.HealthListRequest.verify|verify} messages.
                 * @param message HealthListRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.HealthListRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthListRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.health.v1.HealthListRequest & grpc.health.v1.HealthListRequest.$Shape} HealthListRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthListRequest & grpc.health.v1.HealthListRequest.$Shape;
            }

            namespace HealthListRequest {

                /** Properties of a HealthListRequest. */
                interface $Properties {

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a HealthListRequest. */
                type $Shape = grpc.health.v1.HealthListRequest.$Properties;
            }

            /**
             * Properties of a HealthListResponse.
             * @deprecated Use grpc.health.v1.HealthListResponse.$Properties instead.
             */
            interface IHealthListResponse extends grpc.health.v1.HealthListResponse.$Properties {
            }

            /** Represents a HealthListResponse. */
            class HealthListResponse {

                /**
                 * Constructs a new HealthListResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.health.v1.HealthListResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** HealthListResponse statuses. */
                statuses: { [k: string]: grpc.health.v1.HealthCheckResponse.$Properties };

                /**
                 * Encodes the specified HealthListResponse message. Does not implicitly {@link grpc.health.v1.HealthListResponse.verify|verify} messages.
                 * @param message HealthListResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.health.v1.HealthListResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a HealthListResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.health.v1.HealthListResponse & grpc.health.v1.HealthListResponse.$Shape} HealthListResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.health.v1.HealthListResponse & grpc.health.v1.HealthListResponse.$Shape;
            }

            namespace HealthListResponse {

                /** Properties of a HealthListResponse. */
                interface $Properties {

                    /** HealthListResponse statuses */
                    statuses?: ({ [k: string]: grpc.health.v1.HealthCheckResponse.$Properties }|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a HealthListResponse. */
                type $Shape = grpc.health.v1.HealthListResponse.$Properties;
            }
        }
    }

    /** Namespace reflection. */
    namespace reflection {

        /** Namespace v1. */
        namespace v1 {

            /**
             * Properties of a ServerReflectionRequest.
             * @deprecated Use grpc.reflection.v1.ServerReflectionRequest.$Properties instead.
             */
            interface IServerReflectionRequest extends grpc.reflection.v1.ServerReflectionRequest.$Properties {
            }

            /** Represents a ServerReflectionRequest. */
            class ServerReflectionRequest {

                /**
                 * Constructs a new ServerReflectionRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ServerReflectionRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ServerReflectionRequest host. */
                host: string;

                /** ServerReflectionRequest fileByFilename. */
                fileByFilename?: (string|null);

                /** ServerReflectionRequest fileContainingSymbol. */
                fileContainingSymbol?: (string|null);

                /** ServerReflectionRequest fileContainingExtension. */
                fileContainingExtension?: (grpc.reflection.v1.ExtensionRequest.$Properties|null);

                /** ServerReflectionRequest allExtensionNumbersOfType. */
                allExtensionNumbersOfType?: (string|null);

                /** ServerReflectionRequest listServices. */
                listServices?: (string|null);

                /** ServerReflectionRequest messageRequest. */
                messageRequest?: ("fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices");

                /**
                 * Encodes the specified ServerReflectionRequest message. Does not implicitly {@link grpc.reflection.v1.ServerReflectionRequest.verify|verify} messages.
                 * @param message ServerReflectionRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ServerReflectionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServerReflectionRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ServerReflectionRequest & grpc.reflection.v1.ServerReflectionRequest.$Shape} ServerReflectionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServerReflectionRequest & grpc.reflection.v1.ServerReflectionRequest.$Shape;
            }

            namespace ServerReflectionRequest {

                /** Properties of a ServerReflectionRequest. */
                interface $Properties {

                    /** ServerReflectionRequest host */
                    host?: (string|null);

                    /** ServerReflectionRequest fileByFilename */
                    fileByFilename?: (string|null);

                    /** ServerReflectionRequest fileContainingSymbol */
                    fileContainingSymbol?: (string|null);

                    /** ServerReflectionRequest fileContainingExtension */
                    fileContainingExtension?: (grpc.reflection.v1.ExtensionRequest.$Properties|null);

                    /** ServerReflectionRequest allExtensionNumbersOfType */
                    allExtensionNumbersOfType?: (string|null);

                    /** ServerReflectionRequest listServices */
                    listServices?: (string|null);

                    /** ServerReflectionRequest messageRequest */
                    messageRequest?: ("fileByFilename"|"fileContainingSymbol"|"fileContainingExtension"|"allExtensionNumbersOfType"|"listServices");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ServerReflectionRequest. */
                type $Shape = {
                  host?: string|null;
                  fileByFilename?: string|null;
                  fileContainingSymbol?: string|null;
                  fileContainingExtension?: grpc.reflection.v1.ExtensionRequest.$Shape|null;
                  allExtensionNumbersOfType?: string|null;
                  listServices?: string|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ messageRequest?: undefined; fileByFilename?: null; fileContainingSymbol?: null; fileContainingExtension?: null; allExtensionNumbersOfType?: null; listServices?: null }|{ messageRequest?: "fileByFilename"; fileByFilename: string; fileContainingSymbol?: null; fileContainingExtension?: null; allExtensionNumbersOfType?: null; listServices?: null }|{ messageRequest?: "fileContainingSymbol"; fileByFilename?: null; fileContainingSymbol: string; fileContainingExtension?: null; allExtensionNumbersOfType?: null; listServices?: null }|{ messageRequest?: "fileContainingExtension"; fileByFilename?: null; fileContainingSymbol?: null; fileContainingExtension: grpc.reflection.v1.ExtensionRequest.$Shape; allExtensionNumbersOfType?: null; listServices?: null }|{ messageRequest?: "allExtensionNumbersOfType"; fileByFilename?: null; fileContainingSymbol?: null; fileContainingExtension?: null; allExtensionNumbersOfType: string; listServices?: null }|{ messageRequest?: "listServices"; fileByFilename?: null; fileContainingSymbol?: null; fileContainingExtension?: null; allExtensionNumbersOfType?: null; listServices: string })
                );
            }

            /**
             * Properties of an ExtensionRequest.
             * @deprecated Use grpc.reflection.v1.ExtensionRequest.$Properties instead.
             */
            interface IExtensionRequest extends grpc.reflection.v1.ExtensionRequest.$Properties {
            }

            /** Represents an ExtensionRequest. */
            class ExtensionRequest {

                /**
                 * Constructs a new ExtensionRequest.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ExtensionRequest.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ExtensionRequest containingType. */
                containingType: string;

                /** ExtensionRequest extensionNumber. */
                extensionNumber: number;

                /**
                 * Encodes the specified ExtensionRequest message. Does not implicitly {@link grpc.reflection.v1.ExtensionRequest.verify|verify} messages.
                 * @param message ExtensionRequest message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ExtensionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtensionRequest message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ExtensionRequest & grpc.reflection.v1.ExtensionRequest.$Shape} ExtensionRequest
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ExtensionRequest & grpc.reflection.v1.ExtensionRequest.$Shape;
            }

            namespace ExtensionRequest {

                /** Properties of an ExtensionRequest. */
                interface $Properties {

                    /** ExtensionRequest containingType */
                    containingType?: (string|null);

                    /** ExtensionRequest extensionNumber */
                    extensionNumber?: (number|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ExtensionRequest. */
                type $Shape = grpc.reflection.v1.ExtensionRequest.$Properties;
            }

            /**
             * Properties of a ServerReflectionResponse.
             * @deprecated Use grpc.reflection.v1.ServerReflectionResponse.$Properties instead.
             */
            interface IServerReflectionResponse extends grpc.reflection.v1.ServerReflectionResponse.$Properties {
            }

            /** Represents a ServerReflectionResponse. */
            class ServerReflectionResponse {

                /**
                 * Constructs a new ServerReflectionResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ServerReflectionResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ServerReflectionResponse validHost. */
                validHost: string;

                /** ServerReflectionResponse originalRequest. */
                originalRequest?: (grpc.reflection.v1.ServerReflectionRequest.$Properties|null);

                /** ServerReflectionResponse fileDescriptorResponse. */
                fileDescriptorResponse?: (grpc.reflection.v1.FileDescriptorResponse.$Properties|null);

                /** ServerReflectionResponse allExtensionNumbersResponse. */
                allExtensionNumbersResponse?: (grpc.reflection.v1.ExtensionNumberResponse.$Properties|null);

                /** ServerReflectionResponse listServicesResponse. */
                listServicesResponse?: (grpc.reflection.v1.ListServiceResponse.$Properties|null);

                /** ServerReflectionResponse errorResponse. */
                errorResponse?: (grpc.reflection.v1.ErrorResponse.$Properties|null);

                /** ServerReflectionResponse messageResponse. */
                messageResponse?: ("fileDescriptorResponse"|"allExtensionNumbersResponse"|"listServicesResponse"|"errorResponse");

                /**
                 * Encodes the specified ServerReflectionResponse message. Does not implicitly {@link grpc.reflection.v1.ServerReflectionResponse.verify|verify} messages.
                 * @param message ServerReflectionResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ServerReflectionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServerReflectionResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ServerReflectionResponse & grpc.reflection.v1.ServerReflectionResponse.$Shape} ServerReflectionResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServerReflectionResponse & grpc.reflection.v1.ServerReflectionResponse.$Shape;
            }

            namespace ServerReflectionResponse {

                /** Properties of a ServerReflectionResponse. */
                interface $Properties {

                    /** ServerReflectionResponse validHost */
                    validHost?: (string|null);

                    /** ServerReflectionResponse originalRequest */
                    originalRequest?: (grpc.reflection.v1.ServerReflectionRequest.$Properties|null);

                    /** ServerReflectionResponse fileDescriptorResponse */
                    fileDescriptorResponse?: (grpc.reflection.v1.FileDescriptorResponse.$Properties|null);

                    /** ServerReflectionResponse allExtensionNumbersResponse */
                    allExtensionNumbersResponse?: (grpc.reflection.v1.ExtensionNumberResponse.$Properties|null);

                    /** ServerReflectionResponse listServicesResponse */
                    listServicesResponse?: (grpc.reflection.v1.ListServiceResponse.$Properties|null);

                    /** ServerReflectionResponse errorResponse */
                    errorResponse?: (grpc.reflection.v1.ErrorResponse.$Properties|null);

                    /** ServerReflectionResponse messageResponse */
                    messageResponse?: ("fileDescriptorResponse"|"allExtensionNumbersResponse"|"listServicesResponse"|"errorResponse");

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Narrowed shape of a ServerReflectionResponse. */
                type $Shape = {
                  validHost?: string|null;
                  originalRequest?: grpc.reflection.v1.ServerReflectionRequest.$Shape|null;
                  fileDescriptorResponse?: grpc.reflection.v1.FileDescriptorResponse.$Shape|null;
                  allExtensionNumbersResponse?: grpc.reflection.v1.ExtensionNumberResponse.$Shape|null;
                  listServicesResponse?: grpc.reflection.v1.ListServiceResponse.$Shape|null;
                  errorResponse?: grpc.reflection.v1.ErrorResponse.$Shape|null;
                  $unknowns?: Uint8Array[];
                } & (
                  ({ messageResponse?: undefined; fileDescriptorResponse?: null; allExtensionNumbersResponse?: null; listServicesResponse?: null; errorResponse?: null }|{ messageResponse?: "fileDescriptorResponse"; fileDescriptorResponse: grpc.reflection.v1.FileDescriptorResponse.$Shape; allExtensionNumbersResponse?: null; listServicesResponse?: null; errorResponse?: null }|{ messageResponse?: "allExtensionNumbersResponse"; fileDescriptorResponse?: null; allExtensionNumbersResponse: grpc.reflection.v1.ExtensionNumberResponse.$Shape; listServicesResponse?: null; errorResponse?: null }|{ messageResponse?: "listServicesResponse"; fileDescriptorResponse?: null; allExtensionNumbersResponse?: null; listServicesResponse: grpc.reflection.v1.ListServiceResponse.$Shape; errorResponse?: null }|{ messageResponse?: "errorResponse"; fileDescriptorResponse?: null; allExtensionNumbersResponse?: null; listServicesResponse?: null; errorResponse: grpc.reflection.v1.ErrorResponse.$Shape })
                );
            }

            /**
             * Properties of a FileDescriptorResponse.
             * @deprecated Use grpc.reflection.v1.FileDescriptorResponse.$Properties instead.
             */
            interface IFileDescriptorResponse extends grpc.reflection.v1.FileDescriptorResponse.$Properties {
            }

            /** Represents a FileDescriptorResponse. */
            class FileDescriptorResponse {

                /**
                 * Constructs a new FileDescriptorResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.FileDescriptorResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** FileDescriptorResponse fileDescriptorProto. */
                fileDescriptorProto: Uint8Array[];

                /**
                 * Encodes the specified FileDescriptorResponse message. Does not implicitly {@link grpc.reflection.v1.FileDescriptorResponse.verify|verify} messages.
                 * @param message FileDescriptorResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.FileDescriptorResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a FileDescriptorResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.FileDescriptorResponse & grpc.reflection.v1.FileDescriptorResponse.$Shape} FileDescriptorResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.FileDescriptorResponse & grpc.reflection.v1.FileDescriptorResponse.$Shape;
            }

            namespace FileDescriptorResponse {

                /** Properties of a FileDescriptorResponse. */
                interface $Properties {

                    /** FileDescriptorResponse fileDescriptorProto */
                    fileDescriptorProto?: (Uint8Array[]|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a FileDescriptorResponse. */
                type $Shape = grpc.reflection.v1.FileDescriptorResponse.$Properties;
            }

            /**
             * Properties of an ExtensionNumberResponse.
             * @deprecated Use grpc.reflection.v1.ExtensionNumberResponse.$Properties instead.
             */
            interface IExtensionNumberResponse extends grpc.reflection.v1.ExtensionNumberResponse.$Properties {
            }

            /** Represents an ExtensionNumberResponse. */
            class ExtensionNumberResponse {

                /**
                 * Constructs a new ExtensionNumberResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ExtensionNumberResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ExtensionNumberResponse baseTypeName. */
                baseTypeName: string;

                /** ExtensionNumberResponse extensionNumber. */
                extensionNumber: number[];

                /**
                 * Encodes the specified ExtensionNumberResponse message. Does not implicitly {@link grpc.reflection.v1.ExtensionNumberResponse.verify|verify} messages.
                 * @param message ExtensionNumberResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ExtensionNumberResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ExtensionNumberResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ExtensionNumberResponse & grpc.reflection.v1.ExtensionNumberResponse.$Shape} ExtensionNumberResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ExtensionNumberResponse & grpc.reflection.v1.ExtensionNumberResponse.$Shape;
            }

            namespace ExtensionNumberResponse {

                /** Properties of an ExtensionNumberResponse. */
                interface $Properties {

                    /** ExtensionNumberResponse baseTypeName */
                    baseTypeName?: (string|null);

                    /** ExtensionNumberResponse extensionNumber */
                    extensionNumber?: (number[]|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ExtensionNumberResponse. */
                type $Shape = grpc.reflection.v1.ExtensionNumberResponse.$Properties;
            }

            /**
             * Properties of a ListServiceResponse.
             * @deprecated Use grpc.reflection.v1.ListServiceResponse.$Properties instead.
             */
            interface IListServiceResponse extends grpc.reflection.v1.ListServiceResponse.$Properties {
            }

            /** Represents a ListServiceResponse. */
            class ListServiceResponse {

                /**
                 * Constructs a new ListServiceResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ListServiceResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ListServiceResponse service. */
                service: grpc.reflection.v1.ServiceResponse.$Properties[];

                /**
                 * Encodes the specified ListServiceResponse message. Does not implicitly {@link grpc.reflection.v1.ListServiceResponse.verify|verify} messages.
                 * @param message ListServiceResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ListServiceResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ListServiceResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ListServiceResponse & grpc.reflection.v1.ListServiceResponse.$Shape} ListServiceResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ListServiceResponse & grpc.reflection.v1.ListServiceResponse.$Shape;
            }

            namespace ListServiceResponse {

                /** Properties of a ListServiceResponse. */
                interface $Properties {

                    /** ListServiceResponse service */
                    service?: (grpc.reflection.v1.ServiceResponse.$Properties[]|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ListServiceResponse. */
                type $Shape = grpc.reflection.v1.ListServiceResponse.$Properties;
            }

            /**
             * Properties of a ServiceResponse.
             * @deprecated Use grpc.reflection.v1.ServiceResponse.$Properties instead.
             */
            interface IServiceResponse extends grpc.reflection.v1.ServiceResponse.$Properties {
            }

            /** Represents a ServiceResponse. */
            class ServiceResponse {

                /**
                 * Constructs a new ServiceResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ServiceResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ServiceResponse name. */
                name: string;

                /**
                 * Encodes the specified ServiceResponse message. Does not implicitly {@link grpc.reflection.v1.ServiceResponse.verify|verify} messages.
                 * @param message ServiceResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ServiceResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes a ServiceResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ServiceResponse & grpc.reflection.v1.ServiceResponse.$Shape} ServiceResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ServiceResponse & grpc.reflection.v1.ServiceResponse.$Shape;
            }

            namespace ServiceResponse {

                /** Properties of a ServiceResponse. */
                interface $Properties {

                    /** ServiceResponse name */
                    name?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of a ServiceResponse. */
                type $Shape = grpc.reflection.v1.ServiceResponse.$Properties;
            }

            /**
             * Properties of an ErrorResponse.
             * @deprecated Use grpc.reflection.v1.ErrorResponse.$Properties instead.
             */
            interface IErrorResponse extends grpc.reflection.v1.ErrorResponse.$Properties {
            }

            /** Represents an ErrorResponse. */
            class ErrorResponse {

                /**
                 * Constructs a new ErrorResponse.
                 * @param [properties] Properties to set
                 */
                constructor(properties?: grpc.reflection.v1.ErrorResponse.$Properties);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];

                /** ErrorResponse errorCode. */
                errorCode: number;

                /** ErrorResponse errorMessage. */
                errorMessage: string;

                /**
                 * Encodes the specified ErrorResponse message. Does not implicitly {@link grpc.reflection.v1.ErrorResponse.verify|verify} messages.
                 * @param message ErrorResponse message or plain object to encode
                 * @param [writer] Writer to encode to
                 * @returns Writer
                 */
                static encode(message: grpc.reflection.v1.ErrorResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

                /**
                 * Decodes an ErrorResponse message from the specified reader or buffer.
                 * @param reader Reader or buffer to decode from
                 * @param [length] Message length if known beforehand
                 * @returns {grpc.reflection.v1.ErrorResponse & grpc.reflection.v1.ErrorResponse.$Shape} ErrorResponse
                 * @throws {Error} If the payload is not a reader or valid buffer
                 * @throws {$protobuf.util.ProtocolError} If required fields are missing
                 */
                static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): grpc.reflection.v1.ErrorResponse & grpc.reflection.v1.ErrorResponse.$Shape;
            }

            namespace ErrorResponse {

                /** Properties of an ErrorResponse. */
                interface $Properties {

                    /** ErrorResponse errorCode */
                    errorCode?: (number|null);

                    /** ErrorResponse errorMessage */
                    errorMessage?: (string|null);

                    /** Unknown fields preserved while decoding when enabled */
                    $unknowns?: Uint8Array[];
                }

                /** Shape of an ErrorResponse. */
                type $Shape = grpc.reflection.v1.ErrorResponse.$Properties;
            }
        }
    }
}

/** Namespace raft. */
export namespace raft {

    /** Namespace v1. */
    namespace v1 {

        /**
         * Properties of a StatusRequest.
         * @deprecated Use raft.v1.StatusRequest.$Properties instead.
         */
        interface IStatusRequest extends raft.v1.StatusRequest.$Properties {
        }

        /** Represents a StatusRequest. */
        class StatusRequest {

            /**
             * Constructs a new StatusRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.StatusRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatusRequest claimBytes. */
            claimBytes: number;

            /** StatusRequest peerPlaces. */
            peerPlaces: raft.v1.PeerPlace.$Properties[];

            /** StatusRequest scaleCommand. */
            scaleCommand: string;

            /** StatusRequest historyBounds. */
            historyBounds?: (raft.v1.HistoryBounds.$Properties|null);

            /** StatusRequest tlsPolicy. */
            tlsPolicy?: (raft.v1.TlsPolicy.$Properties|null);

            /** StatusRequest abandonedClusters. */
            abandonedClusters?: (raft.v1.AbandonedClusters.$Properties|null);

            /** StatusRequest historyBoundsAreDefault. */
            historyBoundsAreDefault: boolean;

            /** StatusRequest checkSchedule. */
            checkSchedule?: (raft.v1.CheckSchedule.$Properties|null);

            /** StatusRequest suspendedTenants. */
            suspendedTenants?: (raft.v1.SuspendedTenants.$Properties|null);

            /** StatusRequest replacedClusterId. */
            replacedClusterId: string;

            /** StatusRequest admittedClusterId. */
            admittedClusterId: string;

            /** StatusRequest holdPolicy. */
            holdPolicy?: (raft.v1.HoldPolicy.$Properties|null);

            /** StatusRequest formatLimit. */
            formatLimit?: (raft.v1.FormatLimit.$Properties|null);

            /** StatusRequest revokedNames. */
            revokedNames?: (raft.v1.RevokedNames.$Properties|null);

            /** StatusRequest userLabels. */
            userLabels?: (raft.v1.UserLabels.$Properties|null);

            /** StatusRequest admission. */
            admission?: (raft.v1.Admission.$Properties|null);

            /** StatusRequest rulesLimit. */
            rulesLimit?: (raft.v1.RulesLimit.$Properties|null);

            /**
             * Encodes the specified StatusRequest message. Does not implicitly {@link raft.v1.StatusRequest.verify|verify} messages.
             * @param message StatusRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.StatusRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.StatusRequest & raft.v1.StatusRequest.$Shape} StatusRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.StatusRequest & raft.v1.StatusRequest.$Shape;
        }

        namespace StatusRequest {

            /** Properties of a StatusRequest. */
            interface $Properties {

                /** StatusRequest claimBytes */
                claimBytes?: (number|null);

                /** StatusRequest peerPlaces */
                peerPlaces?: (raft.v1.PeerPlace.$Properties[]|null);

                /** StatusRequest scaleCommand */
                scaleCommand?: (string|null);

                /** StatusRequest historyBounds */
                historyBounds?: (raft.v1.HistoryBounds.$Properties|null);

                /** StatusRequest tlsPolicy */
                tlsPolicy?: (raft.v1.TlsPolicy.$Properties|null);

                /** StatusRequest abandonedClusters */
                abandonedClusters?: (raft.v1.AbandonedClusters.$Properties|null);

                /** StatusRequest historyBoundsAreDefault */
                historyBoundsAreDefault?: (boolean|null);

                /** StatusRequest checkSchedule */
                checkSchedule?: (raft.v1.CheckSchedule.$Properties|null);

                /** StatusRequest suspendedTenants */
                suspendedTenants?: (raft.v1.SuspendedTenants.$Properties|null);

                /** StatusRequest replacedClusterId */
                replacedClusterId?: (string|null);

                /** StatusRequest admittedClusterId */
                admittedClusterId?: (string|null);

                /** StatusRequest holdPolicy */
                holdPolicy?: (raft.v1.HoldPolicy.$Properties|null);

                /** StatusRequest formatLimit */
                formatLimit?: (raft.v1.FormatLimit.$Properties|null);

                /** StatusRequest revokedNames */
                revokedNames?: (raft.v1.RevokedNames.$Properties|null);

                /** StatusRequest userLabels */
                userLabels?: (raft.v1.UserLabels.$Properties|null);

                /** StatusRequest admission */
                admission?: (raft.v1.Admission.$Properties|null);

                /** StatusRequest rulesLimit */
                rulesLimit?: (raft.v1.RulesLimit.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatusRequest. */
            type $Shape = raft.v1.StatusRequest.$Properties;
        }

        /**
         * Properties of an Admission.
         * @deprecated Use raft.v1.Admission.$Properties instead.
         */
        interface IAdmission extends raft.v1.Admission.$Properties {
        }

        /** Represents an Admission. */
        class Admission {

            /**
             * Constructs a new Admission.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Admission.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Admission id. */
            id: string;

            /** Admission isComplete. */
            isComplete: boolean;

            /** Admission closesPort. */
            closesPort: boolean;

            /**
             * Encodes the specified Admission message. Does not implicitly {@link raft.v1.Admission.verify|verify} messages.
             * @param message Admission message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Admission.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an Admission message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Admission & raft.v1.Admission.$Shape} Admission
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Admission & raft.v1.Admission.$Shape;
        }

        namespace Admission {

            /** Properties of an Admission. */
            interface $Properties {

                /** Admission id */
                id?: (string|null);

                /** Admission isComplete */
                isComplete?: (boolean|null);

                /** Admission closesPort */
                closesPort?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an Admission. */
            type $Shape = raft.v1.Admission.$Properties;
        }

        /**
         * Properties of a UserLabels.
         * @deprecated Use raft.v1.UserLabels.$Properties instead.
         */
        interface IUserLabels extends raft.v1.UserLabels.$Properties {
        }

        /** Represents a UserLabels. */
        class UserLabels {

            /**
             * Constructs a new UserLabels.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UserLabels.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UserLabels metricsKey. */
            metricsKey: string;

            /**
             * Encodes the specified UserLabels message. Does not implicitly {@link raft.v1.UserLabels.verify|verify} messages.
             * @param message UserLabels message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UserLabels.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UserLabels message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UserLabels & raft.v1.UserLabels.$Shape} UserLabels
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UserLabels & raft.v1.UserLabels.$Shape;
        }

        namespace UserLabels {

            /** Properties of a UserLabels. */
            interface $Properties {

                /** UserLabels metricsKey */
                metricsKey?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UserLabels. */
            type $Shape = raft.v1.UserLabels.$Properties;
        }

        /**
         * Properties of a RevokedNames.
         * @deprecated Use raft.v1.RevokedNames.$Properties instead.
         */
        interface IRevokedNames extends raft.v1.RevokedNames.$Properties {
        }

        /** Represents a RevokedNames. */
        class RevokedNames {

            /**
             * Constructs a new RevokedNames.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RevokedNames.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RevokedNames names. */
            names: raft.v1.RevokedName.$Properties[];

            /**
             * Encodes the specified RevokedNames message. Does not implicitly {@link raft.v1.RevokedNames.verify|verify} messages.
             * @param message RevokedNames message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RevokedNames.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokedNames message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RevokedNames & raft.v1.RevokedNames.$Shape} RevokedNames
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RevokedNames & raft.v1.RevokedNames.$Shape;
        }

        namespace RevokedNames {

            /** Properties of a RevokedNames. */
            interface $Properties {

                /** RevokedNames names */
                names?: (raft.v1.RevokedName.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RevokedNames. */
            type $Shape = raft.v1.RevokedNames.$Properties;
        }

        /**
         * Properties of a RevokedName.
         * @deprecated Use raft.v1.RevokedName.$Properties instead.
         */
        interface IRevokedName extends raft.v1.RevokedName.$Properties {
        }

        /** Represents a RevokedName. */
        class RevokedName {

            /**
             * Constructs a new RevokedName.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RevokedName.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RevokedName name. */
            name: string;

            /** RevokedName beforeSeconds. */
            beforeSeconds: number;

            /** RevokedName untilSeconds. */
            untilSeconds: number;

            /**
             * Encodes the specified RevokedName message. Does not implicitly {@link raft.v1.RevokedName.verify|verify} messages.
             * @param message RevokedName message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RevokedName.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevokedName message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RevokedName & raft.v1.RevokedName.$Shape} RevokedName
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RevokedName & raft.v1.RevokedName.$Shape;
        }

        namespace RevokedName {

            /** Properties of a RevokedName. */
            interface $Properties {

                /** RevokedName name */
                name?: (string|null);

                /** RevokedName beforeSeconds */
                beforeSeconds?: (number|null);

                /** RevokedName untilSeconds */
                untilSeconds?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RevokedName. */
            type $Shape = raft.v1.RevokedName.$Properties;
        }

        /**
         * Properties of a SuspendedTenants.
         * @deprecated Use raft.v1.SuspendedTenants.$Properties instead.
         */
        interface ISuspendedTenants extends raft.v1.SuspendedTenants.$Properties {
        }

        /** Represents a SuspendedTenants. */
        class SuspendedTenants {

            /**
             * Constructs a new SuspendedTenants.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SuspendedTenants.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SuspendedTenants keyPrefixes. */
            keyPrefixes: string[];

            /**
             * Encodes the specified SuspendedTenants message. Does not implicitly {@link raft.v1.SuspendedTenants.verify|verify} messages.
             * @param message SuspendedTenants message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SuspendedTenants.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SuspendedTenants message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SuspendedTenants & raft.v1.SuspendedTenants.$Shape} SuspendedTenants
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SuspendedTenants & raft.v1.SuspendedTenants.$Shape;
        }

        namespace SuspendedTenants {

            /** Properties of a SuspendedTenants. */
            interface $Properties {

                /** SuspendedTenants keyPrefixes */
                keyPrefixes?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SuspendedTenants. */
            type $Shape = raft.v1.SuspendedTenants.$Properties;
        }

        /**
         * Properties of a FormatLimit.
         * @deprecated Use raft.v1.FormatLimit.$Properties instead.
         */
        interface IFormatLimit extends raft.v1.FormatLimit.$Properties {
        }

        /** Represents a FormatLimit. */
        class FormatLimit {

            /**
             * Constructs a new FormatLimit.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FormatLimit.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FormatLimit version. */
            version: number;

            /**
             * Encodes the specified FormatLimit message. Does not implicitly {@link raft.v1.FormatLimit.verify|verify} messages.
             * @param message FormatLimit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FormatLimit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FormatLimit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FormatLimit & raft.v1.FormatLimit.$Shape} FormatLimit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FormatLimit & raft.v1.FormatLimit.$Shape;
        }

        namespace FormatLimit {

            /** Properties of a FormatLimit. */
            interface $Properties {

                /** FormatLimit version */
                version?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FormatLimit. */
            type $Shape = raft.v1.FormatLimit.$Properties;
        }

        /**
         * Properties of a RulesLimit.
         * @deprecated Use raft.v1.RulesLimit.$Properties instead.
         */
        interface IRulesLimit extends raft.v1.RulesLimit.$Properties {
        }

        /** Represents a RulesLimit. */
        class RulesLimit {

            /**
             * Constructs a new RulesLimit.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RulesLimit.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RulesLimit version. */
            version: number;

            /** RulesLimit isHeld. */
            isHeld: boolean;

            /**
             * Encodes the specified RulesLimit message. Does not implicitly {@link raft.v1.RulesLimit.verify|verify} messages.
             * @param message RulesLimit message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RulesLimit.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RulesLimit message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RulesLimit & raft.v1.RulesLimit.$Shape} RulesLimit
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RulesLimit & raft.v1.RulesLimit.$Shape;
        }

        namespace RulesLimit {

            /** Properties of a RulesLimit. */
            interface $Properties {

                /** RulesLimit version */
                version?: (number|null);

                /** RulesLimit isHeld */
                isHeld?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RulesLimit. */
            type $Shape = raft.v1.RulesLimit.$Properties;
        }

        /**
         * Properties of a HoldPolicy.
         * @deprecated Use raft.v1.HoldPolicy.$Properties instead.
         */
        interface IHoldPolicy extends raft.v1.HoldPolicy.$Properties {
        }

        /** Represents a HoldPolicy. */
        class HoldPolicy {

            /**
             * Constructs a new HoldPolicy.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HoldPolicy.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HoldPolicy maxLagSeconds. */
            maxLagSeconds: number;

            /** HoldPolicy removedArchiverHost. */
            removedArchiverHost: string;

            /**
             * Encodes the specified HoldPolicy message. Does not implicitly {@link raft.v1.HoldPolicy.verify|verify} messages.
             * @param message HoldPolicy message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HoldPolicy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HoldPolicy message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HoldPolicy & raft.v1.HoldPolicy.$Shape} HoldPolicy
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HoldPolicy & raft.v1.HoldPolicy.$Shape;
        }

        namespace HoldPolicy {

            /** Properties of a HoldPolicy. */
            interface $Properties {

                /** HoldPolicy maxLagSeconds */
                maxLagSeconds?: (number|null);

                /** HoldPolicy removedArchiverHost */
                removedArchiverHost?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HoldPolicy. */
            type $Shape = raft.v1.HoldPolicy.$Properties;
        }

        /**
         * Properties of an AbandonedClusters.
         * @deprecated Use raft.v1.AbandonedClusters.$Properties instead.
         */
        interface IAbandonedClusters extends raft.v1.AbandonedClusters.$Properties {
        }

        /** Represents an AbandonedClusters. */
        class AbandonedClusters {

            /**
             * Constructs a new AbandonedClusters.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AbandonedClusters.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AbandonedClusters clusterIds. */
            clusterIds: string[];

            /**
             * Encodes the specified AbandonedClusters message. Does not implicitly {@link raft.v1.AbandonedClusters.verify|verify} messages.
             * @param message AbandonedClusters message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AbandonedClusters.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AbandonedClusters message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AbandonedClusters & raft.v1.AbandonedClusters.$Shape} AbandonedClusters
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AbandonedClusters & raft.v1.AbandonedClusters.$Shape;
        }

        namespace AbandonedClusters {

            /** Properties of an AbandonedClusters. */
            interface $Properties {

                /** AbandonedClusters clusterIds */
                clusterIds?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AbandonedClusters. */
            type $Shape = raft.v1.AbandonedClusters.$Properties;
        }

        /**
         * Properties of a TlsPolicy.
         * @deprecated Use raft.v1.TlsPolicy.$Properties instead.
         */
        interface ITlsPolicy extends raft.v1.TlsPolicy.$Properties {
        }

        /** Represents a TlsPolicy. */
        class TlsPolicy {

            /**
             * Constructs a new TlsPolicy.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TlsPolicy.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TlsPolicy client. */
            client: raft.v1.TlsPolicy.ClientMode;

            /** TlsPolicy clientCertificates. */
            clientCertificates: raft.v1.TlsPolicy.ClientCertificates;

            /** TlsPolicy peers. */
            peers: raft.v1.TlsPolicy.PeerMode;

            /**
             * Encodes the specified TlsPolicy message. Does not implicitly {@link raft.v1.TlsPolicy.verify|verify} messages.
             * @param message TlsPolicy message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TlsPolicy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TlsPolicy message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TlsPolicy & raft.v1.TlsPolicy.$Shape} TlsPolicy
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TlsPolicy & raft.v1.TlsPolicy.$Shape;
        }

        namespace TlsPolicy {

            /** Properties of a TlsPolicy. */
            interface $Properties {

                /** TlsPolicy client */
                client?: (raft.v1.TlsPolicy.ClientMode|null);

                /** TlsPolicy clientCertificates */
                clientCertificates?: (raft.v1.TlsPolicy.ClientCertificates|null);

                /** TlsPolicy peers */
                peers?: (raft.v1.TlsPolicy.PeerMode|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TlsPolicy. */
            type $Shape = raft.v1.TlsPolicy.$Properties;

            /** ClientMode enum. */
            enum ClientMode {

                /** CLIENT_MODE_UNSPECIFIED value */
                CLIENT_MODE_UNSPECIFIED = 0,

                /** CLIENT_OFF value */
                CLIENT_OFF = 1,

                /** CLIENT_ALLOW value */
                CLIENT_ALLOW = 2,

                /** CLIENT_REQUIRE value */
                CLIENT_REQUIRE = 3
            }

            /** ClientCertificates enum. */
            enum ClientCertificates {

                /** CLIENT_CERTIFICATES_UNSPECIFIED value */
                CLIENT_CERTIFICATES_UNSPECIFIED = 0,

                /** CERTIFICATES_NONE value */
                CERTIFICATES_NONE = 1,

                /** CERTIFICATES_OPTIONAL value */
                CERTIFICATES_OPTIONAL = 2,

                /** CERTIFICATES_REQUIRE value */
                CERTIFICATES_REQUIRE = 3
            }

            /** PeerMode enum. */
            enum PeerMode {

                /** PEER_MODE_UNSPECIFIED value */
                PEER_MODE_UNSPECIFIED = 0,

                /** PEERS_OFF value */
                PEERS_OFF = 1,

                /** PEERS_PREFER value */
                PEERS_PREFER = 2,

                /** PEERS_REQUIRE value */
                PEERS_REQUIRE = 3
            }
        }

        /**
         * Properties of a TlsStatus.
         * @deprecated Use raft.v1.TlsStatus.$Properties instead.
         */
        interface ITlsStatus extends raft.v1.TlsStatus.$Properties {
        }

        /** Represents a TlsStatus. */
        class TlsStatus {

            /**
             * Constructs a new TlsStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TlsStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TlsStatus policy. */
            policy?: (raft.v1.TlsPolicy.$Properties|null);

            /** TlsStatus certificate. */
            certificate: string;

            /** TlsStatus trusted. */
            trusted: string[];

            /** TlsStatus expiresAtSeconds. */
            expiresAtSeconds: number;

            /** TlsStatus problem. */
            problem: string;

            /** TlsStatus clientAuthorities. */
            clientAuthorities: string[];

            /** TlsStatus trustsIntermediates. */
            trustsIntermediates: boolean;

            /** TlsStatus revokedNames. */
            revokedNames?: (raft.v1.RevokedNames.$Properties|null);

            /**
             * Encodes the specified TlsStatus message. Does not implicitly {@link raft.v1.TlsStatus.verify|verify} messages.
             * @param message TlsStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TlsStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TlsStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TlsStatus & raft.v1.TlsStatus.$Shape} TlsStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TlsStatus & raft.v1.TlsStatus.$Shape;
        }

        namespace TlsStatus {

            /** Properties of a TlsStatus. */
            interface $Properties {

                /** TlsStatus policy */
                policy?: (raft.v1.TlsPolicy.$Properties|null);

                /** TlsStatus certificate */
                certificate?: (string|null);

                /** TlsStatus trusted */
                trusted?: (string[]|null);

                /** TlsStatus expiresAtSeconds */
                expiresAtSeconds?: (number|null);

                /** TlsStatus problem */
                problem?: (string|null);

                /** TlsStatus clientAuthorities */
                clientAuthorities?: (string[]|null);

                /** TlsStatus trustsIntermediates */
                trustsIntermediates?: (boolean|null);

                /** TlsStatus revokedNames */
                revokedNames?: (raft.v1.RevokedNames.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TlsStatus. */
            type $Shape = raft.v1.TlsStatus.$Properties;
        }

        /**
         * Properties of a HistoryBounds.
         * @deprecated Use raft.v1.HistoryBounds.$Properties instead.
         */
        interface IHistoryBounds extends raft.v1.HistoryBounds.$Properties {
        }

        /** Represents a HistoryBounds. */
        class HistoryBounds {

            /**
             * Constructs a new HistoryBounds.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HistoryBounds.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HistoryBounds maxAgeSeconds. */
            maxAgeSeconds: number;

            /** HistoryBounds maxRevisions. */
            maxRevisions: number;

            /**
             * Encodes the specified HistoryBounds message. Does not implicitly {@link raft.v1.HistoryBounds.verify|verify} messages.
             * @param message HistoryBounds message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HistoryBounds.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HistoryBounds message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HistoryBounds & raft.v1.HistoryBounds.$Shape} HistoryBounds
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HistoryBounds & raft.v1.HistoryBounds.$Shape;
        }

        namespace HistoryBounds {

            /** Properties of a HistoryBounds. */
            interface $Properties {

                /** HistoryBounds maxAgeSeconds */
                maxAgeSeconds?: (number|null);

                /** HistoryBounds maxRevisions */
                maxRevisions?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HistoryBounds. */
            type $Shape = raft.v1.HistoryBounds.$Properties;
        }

        /**
         * Properties of a PeerPlace.
         * @deprecated Use raft.v1.PeerPlace.$Properties instead.
         */
        interface IPeerPlace extends raft.v1.PeerPlace.$Properties {
        }

        /** Represents a PeerPlace. */
        class PeerPlace {

            /**
             * Constructs a new PeerPlace.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.PeerPlace.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PeerPlace address. */
            address: string;

            /** PeerPlace foundAt. */
            foundAt: string;

            /**
             * Encodes the specified PeerPlace message. Does not implicitly {@link raft.v1.PeerPlace.verify|verify} messages.
             * @param message PeerPlace message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.PeerPlace.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PeerPlace message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.PeerPlace & raft.v1.PeerPlace.$Shape} PeerPlace
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.PeerPlace & raft.v1.PeerPlace.$Shape;
        }

        namespace PeerPlace {

            /** Properties of a PeerPlace. */
            interface $Properties {

                /** PeerPlace address */
                address?: (string|null);

                /** PeerPlace foundAt */
                foundAt?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PeerPlace. */
            type $Shape = raft.v1.PeerPlace.$Properties;
        }

        /** NodeState enum. */
        enum NodeState {

            /** NODE_STATE_UNSPECIFIED value */
            NODE_STATE_UNSPECIFIED = 0,

            /** UNASSIGNED value */
            UNASSIGNED = 1,

            /** RUNNING value */
            RUNNING = 2,

            /** STOPPING value */
            STOPPING = 3
        }

        /** Role enum. */
        enum Role {

            /** ROLE_UNSPECIFIED value */
            ROLE_UNSPECIFIED = 0,

            /** FOLLOWER value */
            FOLLOWER = 1,

            /** PRE_CANDIDATE value */
            PRE_CANDIDATE = 2,

            /** CANDIDATE value */
            CANDIDATE = 3,

            /** LEADER value */
            LEADER = 4
        }

        /** Pace enum. */
        enum Pace {

            /** PACE_UNSPECIFIED value */
            PACE_UNSPECIFIED = 0,

            /** PACE_KEEPING_UP value */
            PACE_KEEPING_UP = 1,

            /** PACE_SILENT value */
            PACE_SILENT = 2,

            /** PACE_STALLED value */
            PACE_STALLED = 3,

            /** PACE_BEHIND value */
            PACE_BEHIND = 4
        }

        /**
         * Properties of a Member.
         * @deprecated Use raft.v1.Member.$Properties instead.
         */
        interface IMember extends raft.v1.Member.$Properties {
        }

        /** Represents a Member. */
        class Member {

            /**
             * Constructs a new Member.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Member.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Member nodeId. */
            nodeId: number;

            /** Member address. */
            address: string;

            /** Member storeId. */
            storeId: string;

            /** Member voter. */
            voter: boolean;

            /** Member learner. */
            learner: boolean;

            /** Member matchIndex. */
            matchIndex: number;

            /** Member recentlyActive. */
            recentlyActive: boolean;

            /** Member receivingSnapshot. */
            receivingSnapshot: boolean;

            /** Member formatVersionMax. */
            formatVersionMax: number;

            /** Member pace. */
            pace: raft.v1.Pace;

            /**
             * Encodes the specified Member message. Does not implicitly {@link raft.v1.Member.verify|verify} messages.
             * @param message Member message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Member.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Member message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Member & raft.v1.Member.$Shape} Member
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Member & raft.v1.Member.$Shape;
        }

        namespace Member {

            /** Properties of a Member. */
            interface $Properties {

                /** Member nodeId */
                nodeId?: (number|null);

                /** Member address */
                address?: (string|null);

                /** Member storeId */
                storeId?: (string|null);

                /** Member voter */
                voter?: (boolean|null);

                /** Member learner */
                learner?: (boolean|null);

                /** Member matchIndex */
                matchIndex?: (number|null);

                /** Member recentlyActive */
                recentlyActive?: (boolean|null);

                /** Member receivingSnapshot */
                receivingSnapshot?: (boolean|null);

                /** Member formatVersionMax */
                formatVersionMax?: (number|null);

                /** Member pace */
                pace?: (raft.v1.Pace|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Member. */
            type $Shape = raft.v1.Member.$Properties;
        }

        /**
         * Properties of a StatusResponse.
         * @deprecated Use raft.v1.StatusResponse.$Properties instead.
         */
        interface IStatusResponse extends raft.v1.StatusResponse.$Properties {
        }

        /** Represents a StatusResponse. */
        class StatusResponse {

            /**
             * Constructs a new StatusResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.StatusResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StatusResponse state. */
            state: raft.v1.NodeState;

            /** StatusResponse storeId. */
            storeId: string;

            /** StatusResponse clusterId. */
            clusterId: string;

            /** StatusResponse nodeId. */
            nodeId: number;

            /** StatusResponse role. */
            role: raft.v1.Role;

            /** StatusResponse leaderId. */
            leaderId: number;

            /** StatusResponse term. */
            term: number;

            /** StatusResponse commitIndex. */
            commitIndex: number;

            /** StatusResponse appliedIndex. */
            appliedIndex: number;

            /** StatusResponse lastIndex. */
            lastIndex: number;

            /** StatusResponse members. */
            members: raft.v1.Member.$Properties[];

            /** StatusResponse configurationIndex. */
            configurationIndex: number;

            /** StatusResponse highestNodeId. */
            highestNodeId: number;

            /** StatusResponse joint. */
            joint: boolean;

            /** StatusResponse version. */
            version: string;

            /** StatusResponse formatVersionMin. */
            formatVersionMin: number;

            /** StatusResponse formatVersionMax. */
            formatVersionMax: number;

            /** StatusResponse ready. */
            ready: boolean;

            /** StatusResponse notReadyReason. */
            notReadyReason: string;

            /** StatusResponse diskBytes. */
            diskBytes: number;

            /** StatusResponse firstIndex. */
            firstIndex: number;

            /** StatusResponse leadTransfereeId. */
            leadTransfereeId: number;

            /** StatusResponse incomingSnapshot. */
            incomingSnapshot?: (raft.v1.IncomingSnapshot.$Properties|null);

            /** StatusResponse changePending. */
            changePending: boolean;

            /** StatusResponse divergence. */
            divergence?: (raft.v1.Divergence.$Properties|null);

            /** StatusResponse formatVersionUsed. */
            formatVersionUsed: number;

            /** StatusResponse formatVersionKnownByAll. */
            formatVersionKnownByAll: number;

            /** StatusResponse formatVersionLimit. */
            formatVersionLimit: number;

            /** StatusResponse spaceShortage. */
            spaceShortage: string;

            /** StatusResponse historyBounds. */
            historyBounds?: (raft.v1.HistoryBounds.$Properties|null);

            /** StatusResponse restartReason. */
            restartReason: string;

            /** StatusResponse tls. */
            tls?: (raft.v1.TlsStatus.$Properties|null);

            /** StatusResponse lastTerm. */
            lastTerm: number;

            /** StatusResponse revision. */
            revision: number;

            /** StatusResponse auth. */
            auth?: (raft.v1.AuthStatus.$Properties|null);

            /** StatusResponse givenUpClusterIds. */
            givenUpClusterIds: string[];

            /** StatusResponse integrity. */
            integrity?: (raft.v1.IntegrityStatus.$Properties|null);

            /** StatusResponse closedAs. */
            closedAs: string;

            /** StatusResponse credentials. */
            credentials?: (raft.v1.CredentialsStatus.$Properties|null);

            /** StatusResponse canRaiseRevision. */
            canRaiseRevision: boolean;

            /** StatusResponse holdsClients. */
            holdsClients: boolean;

            /** StatusResponse machine. */
            machine?: (raft.v1.MachineStatus.$Properties|null);

            /** StatusResponse memberAuth. */
            memberAuth?: (raft.v1.MemberAuthStatus.$Properties|null);

            /** StatusResponse isCheckingRestore. */
            isCheckingRestore: boolean;

            /** StatusResponse restoreRefusal. */
            restoreRefusal: string;

            /** StatusResponse access. */
            access?: (raft.v1.AccessStatus.$Properties|null);

            /** StatusResponse carriedAccess. */
            carriedAccess?: (raft.v1.CarriedAccessStatus.$Properties|null);

            /** StatusResponse metricsKey. */
            metricsKey: string;

            /** StatusResponse diskLimitBytes. */
            diskLimitBytes: number;

            /**
             * Encodes the specified StatusResponse message. Does not implicitly {@link raft.v1.StatusResponse.verify|verify} messages.
             * @param message StatusResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.StatusResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StatusResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.StatusResponse & raft.v1.StatusResponse.$Shape} StatusResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.StatusResponse & raft.v1.StatusResponse.$Shape;
        }

        namespace StatusResponse {

            /** Properties of a StatusResponse. */
            interface $Properties {

                /** StatusResponse state */
                state?: (raft.v1.NodeState|null);

                /** StatusResponse storeId */
                storeId?: (string|null);

                /** StatusResponse clusterId */
                clusterId?: (string|null);

                /** StatusResponse nodeId */
                nodeId?: (number|null);

                /** StatusResponse role */
                role?: (raft.v1.Role|null);

                /** StatusResponse leaderId */
                leaderId?: (number|null);

                /** StatusResponse term */
                term?: (number|null);

                /** StatusResponse commitIndex */
                commitIndex?: (number|null);

                /** StatusResponse appliedIndex */
                appliedIndex?: (number|null);

                /** StatusResponse lastIndex */
                lastIndex?: (number|null);

                /** StatusResponse members */
                members?: (raft.v1.Member.$Properties[]|null);

                /** StatusResponse configurationIndex */
                configurationIndex?: (number|null);

                /** StatusResponse highestNodeId */
                highestNodeId?: (number|null);

                /** StatusResponse joint */
                joint?: (boolean|null);

                /** StatusResponse version */
                version?: (string|null);

                /** StatusResponse formatVersionMin */
                formatVersionMin?: (number|null);

                /** StatusResponse formatVersionMax */
                formatVersionMax?: (number|null);

                /** StatusResponse ready */
                ready?: (boolean|null);

                /** StatusResponse notReadyReason */
                notReadyReason?: (string|null);

                /** StatusResponse diskBytes */
                diskBytes?: (number|null);

                /** StatusResponse firstIndex */
                firstIndex?: (number|null);

                /** StatusResponse leadTransfereeId */
                leadTransfereeId?: (number|null);

                /** StatusResponse incomingSnapshot */
                incomingSnapshot?: (raft.v1.IncomingSnapshot.$Properties|null);

                /** StatusResponse changePending */
                changePending?: (boolean|null);

                /** StatusResponse divergence */
                divergence?: (raft.v1.Divergence.$Properties|null);

                /** StatusResponse formatVersionUsed */
                formatVersionUsed?: (number|null);

                /** StatusResponse formatVersionKnownByAll */
                formatVersionKnownByAll?: (number|null);

                /** StatusResponse formatVersionLimit */
                formatVersionLimit?: (number|null);

                /** StatusResponse spaceShortage */
                spaceShortage?: (string|null);

                /** StatusResponse historyBounds */
                historyBounds?: (raft.v1.HistoryBounds.$Properties|null);

                /** StatusResponse restartReason */
                restartReason?: (string|null);

                /** StatusResponse tls */
                tls?: (raft.v1.TlsStatus.$Properties|null);

                /** StatusResponse lastTerm */
                lastTerm?: (number|null);

                /** StatusResponse revision */
                revision?: (number|null);

                /** StatusResponse auth */
                auth?: (raft.v1.AuthStatus.$Properties|null);

                /** StatusResponse givenUpClusterIds */
                givenUpClusterIds?: (string[]|null);

                /** StatusResponse integrity */
                integrity?: (raft.v1.IntegrityStatus.$Properties|null);

                /** StatusResponse closedAs */
                closedAs?: (string|null);

                /** StatusResponse credentials */
                credentials?: (raft.v1.CredentialsStatus.$Properties|null);

                /** StatusResponse canRaiseRevision */
                canRaiseRevision?: (boolean|null);

                /** StatusResponse holdsClients */
                holdsClients?: (boolean|null);

                /** StatusResponse machine */
                machine?: (raft.v1.MachineStatus.$Properties|null);

                /** StatusResponse memberAuth */
                memberAuth?: (raft.v1.MemberAuthStatus.$Properties|null);

                /** StatusResponse isCheckingRestore */
                isCheckingRestore?: (boolean|null);

                /** StatusResponse restoreRefusal */
                restoreRefusal?: (string|null);

                /** StatusResponse access */
                access?: (raft.v1.AccessStatus.$Properties|null);

                /** StatusResponse carriedAccess */
                carriedAccess?: (raft.v1.CarriedAccessStatus.$Properties|null);

                /** StatusResponse metricsKey */
                metricsKey?: (string|null);

                /** StatusResponse diskLimitBytes */
                diskLimitBytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StatusResponse. */
            type $Shape = raft.v1.StatusResponse.$Properties;
        }

        /**
         * Properties of an AccessStatus.
         * @deprecated Use raft.v1.AccessStatus.$Properties instead.
         */
        interface IAccessStatus extends raft.v1.AccessStatus.$Properties {
        }

        /** Represents an AccessStatus. */
        class AccessStatus {

            /**
             * Constructs a new AccessStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AccessStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AccessStatus version. */
            version: string;

            /** AccessStatus appliedIndex. */
            appliedIndex: number;

            /** AccessStatus isFrozen. */
            isFrozen: boolean;

            /**
             * Encodes the specified AccessStatus message. Does not implicitly {@link raft.v1.AccessStatus.verify|verify} messages.
             * @param message AccessStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AccessStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AccessStatus & raft.v1.AccessStatus.$Shape} AccessStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AccessStatus & raft.v1.AccessStatus.$Shape;
        }

        namespace AccessStatus {

            /** Properties of an AccessStatus. */
            interface $Properties {

                /** AccessStatus version */
                version?: (string|null);

                /** AccessStatus appliedIndex */
                appliedIndex?: (number|null);

                /** AccessStatus isFrozen */
                isFrozen?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AccessStatus. */
            type $Shape = raft.v1.AccessStatus.$Properties;
        }

        /**
         * Properties of a CarriedAccessStatus.
         * @deprecated Use raft.v1.CarriedAccessStatus.$Properties instead.
         */
        interface ICarriedAccessStatus extends raft.v1.CarriedAccessStatus.$Properties {
        }

        /** Represents a CarriedAccessStatus. */
        class CarriedAccessStatus {

            /**
             * Constructs a new CarriedAccessStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CarriedAccessStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CarriedAccessStatus pageBytesMax. */
            pageBytesMax: number;

            /** CarriedAccessStatus version. */
            version: string;

            /** CarriedAccessStatus appliedIndex. */
            appliedIndex: number;

            /** CarriedAccessStatus choices. */
            choices?: (raft.v1.AccessChoices.$Properties|null);

            /** CarriedAccessStatus differences. */
            differences: string[];

            /**
             * Encodes the specified CarriedAccessStatus message. Does not implicitly {@link raft.v1.CarriedAccessStatus.verify|verify} messages.
             * @param message CarriedAccessStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CarriedAccessStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CarriedAccessStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CarriedAccessStatus & raft.v1.CarriedAccessStatus.$Shape} CarriedAccessStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CarriedAccessStatus & raft.v1.CarriedAccessStatus.$Shape;
        }

        namespace CarriedAccessStatus {

            /** Properties of a CarriedAccessStatus. */
            interface $Properties {

                /** CarriedAccessStatus pageBytesMax */
                pageBytesMax?: (number|null);

                /** CarriedAccessStatus version */
                version?: (string|null);

                /** CarriedAccessStatus appliedIndex */
                appliedIndex?: (number|null);

                /** CarriedAccessStatus choices */
                choices?: (raft.v1.AccessChoices.$Properties|null);

                /** CarriedAccessStatus differences */
                differences?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CarriedAccessStatus. */
            type $Shape = raft.v1.CarriedAccessStatus.$Properties;
        }

        /**
         * Properties of an AccessChoices.
         * @deprecated Use raft.v1.AccessChoices.$Properties instead.
         */
        interface IAccessChoices extends raft.v1.AccessChoices.$Properties {
        }

        /** Represents an AccessChoices. */
        class AccessChoices {

            /**
             * Constructs a new AccessChoices.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AccessChoices.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AccessChoices isCurrent. */
            isCurrent: boolean;

            /** AccessChoices isOwnBackup. */
            isOwnBackup: boolean;

            /** AccessChoices usersFromBackup. */
            usersFromBackup: boolean;

            /**
             * Encodes the specified AccessChoices message. Does not implicitly {@link raft.v1.AccessChoices.verify|verify} messages.
             * @param message AccessChoices message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AccessChoices.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessChoices message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AccessChoices & raft.v1.AccessChoices.$Shape} AccessChoices
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AccessChoices & raft.v1.AccessChoices.$Shape;
        }

        namespace AccessChoices {

            /** Properties of an AccessChoices. */
            interface $Properties {

                /** AccessChoices isCurrent */
                isCurrent?: (boolean|null);

                /** AccessChoices isOwnBackup */
                isOwnBackup?: (boolean|null);

                /** AccessChoices usersFromBackup */
                usersFromBackup?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AccessChoices. */
            type $Shape = raft.v1.AccessChoices.$Properties;
        }

        /**
         * Properties of a ReadAccessRequest.
         * @deprecated Use raft.v1.ReadAccessRequest.$Properties instead.
         */
        interface IReadAccessRequest extends raft.v1.ReadAccessRequest.$Properties {
        }

        /** Represents a ReadAccessRequest. */
        class ReadAccessRequest {

            /**
             * Constructs a new ReadAccessRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ReadAccessRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReadAccessRequest digest. */
            digest: string;

            /** ReadAccessRequest offset. */
            offset: number;

            /** ReadAccessRequest bytesMax. */
            bytesMax: number;

            /**
             * Encodes the specified ReadAccessRequest message. Does not implicitly {@link raft.v1.ReadAccessRequest.verify|verify} messages.
             * @param message ReadAccessRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ReadAccessRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReadAccessRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ReadAccessRequest & raft.v1.ReadAccessRequest.$Shape} ReadAccessRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ReadAccessRequest & raft.v1.ReadAccessRequest.$Shape;
        }

        namespace ReadAccessRequest {

            /** Properties of a ReadAccessRequest. */
            interface $Properties {

                /** ReadAccessRequest digest */
                digest?: (string|null);

                /** ReadAccessRequest offset */
                offset?: (number|null);

                /** ReadAccessRequest bytesMax */
                bytesMax?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReadAccessRequest. */
            type $Shape = raft.v1.ReadAccessRequest.$Properties;
        }

        /**
         * Properties of an AccessPage.
         * @deprecated Use raft.v1.AccessPage.$Properties instead.
         */
        interface IAccessPage extends raft.v1.AccessPage.$Properties {
        }

        /** Represents an AccessPage. */
        class AccessPage {

            /**
             * Constructs a new AccessPage.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AccessPage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AccessPage digest. */
            digest: string;

            /** AccessPage version. */
            version: string;

            /** AccessPage appliedIndex. */
            appliedIndex: number;

            /** AccessPage offset. */
            offset: number;

            /** AccessPage content. */
            content: Uint8Array;

            /** AccessPage isLast. */
            isLast: boolean;

            /**
             * Encodes the specified AccessPage message. Does not implicitly {@link raft.v1.AccessPage.verify|verify} messages.
             * @param message AccessPage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AccessPage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AccessPage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AccessPage & raft.v1.AccessPage.$Shape} AccessPage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AccessPage & raft.v1.AccessPage.$Shape;
        }

        namespace AccessPage {

            /** Properties of an AccessPage. */
            interface $Properties {

                /** AccessPage digest */
                digest?: (string|null);

                /** AccessPage version */
                version?: (string|null);

                /** AccessPage appliedIndex */
                appliedIndex?: (number|null);

                /** AccessPage offset */
                offset?: (number|null);

                /** AccessPage content */
                content?: (Uint8Array|null);

                /** AccessPage isLast */
                isLast?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AccessPage. */
            type $Shape = raft.v1.AccessPage.$Properties;
        }

        /**
         * Properties of a CarryAccessRequest.
         * @deprecated Use raft.v1.CarryAccessRequest.$Properties instead.
         */
        interface ICarryAccessRequest extends raft.v1.CarryAccessRequest.$Properties {
        }

        /** Represents a CarryAccessRequest. */
        class CarryAccessRequest {

            /**
             * Constructs a new CarryAccessRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CarryAccessRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CarryAccessRequest storeId. */
            storeId: string;

            /** CarryAccessRequest page. */
            page?: (raft.v1.AccessPage.$Properties|null);

            /** CarryAccessRequest choices. */
            choices?: (raft.v1.AccessChoices.$Properties|null);

            /**
             * Encodes the specified CarryAccessRequest message. Does not implicitly {@link raft.v1.CarryAccessRequest.verify|verify} messages.
             * @param message CarryAccessRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CarryAccessRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CarryAccessRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CarryAccessRequest & raft.v1.CarryAccessRequest.$Shape} CarryAccessRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CarryAccessRequest & raft.v1.CarryAccessRequest.$Shape;
        }

        namespace CarryAccessRequest {

            /** Properties of a CarryAccessRequest. */
            interface $Properties {

                /** CarryAccessRequest storeId */
                storeId?: (string|null);

                /** CarryAccessRequest page */
                page?: (raft.v1.AccessPage.$Properties|null);

                /** CarryAccessRequest choices */
                choices?: (raft.v1.AccessChoices.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CarryAccessRequest. */
            type $Shape = raft.v1.CarryAccessRequest.$Properties;
        }

        /**
         * Properties of a CarryAccessResponse.
         * @deprecated Use raft.v1.CarryAccessResponse.$Properties instead.
         */
        interface ICarryAccessResponse extends raft.v1.CarryAccessResponse.$Properties {
        }

        /** Represents a CarryAccessResponse. */
        class CarryAccessResponse {

            /**
             * Constructs a new CarryAccessResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CarryAccessResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified CarryAccessResponse message. Does not implicitly {@link raft.v1.CarryAccessResponse.verify|verify} messages.
             * @param message CarryAccessResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CarryAccessResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CarryAccessResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CarryAccessResponse & raft.v1.CarryAccessResponse.$Shape} CarryAccessResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CarryAccessResponse & raft.v1.CarryAccessResponse.$Shape;
        }

        namespace CarryAccessResponse {

            /** Properties of a CarryAccessResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CarryAccessResponse. */
            type $Shape = raft.v1.CarryAccessResponse.$Properties;
        }

        /**
         * Properties of a CredentialsStatus.
         * @deprecated Use raft.v1.CredentialsStatus.$Properties instead.
         */
        interface ICredentialsStatus extends raft.v1.CredentialsStatus.$Properties {
        }

        /** Represents a CredentialsStatus. */
        class CredentialsStatus {

            /**
             * Constructs a new CredentialsStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CredentialsStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CredentialsStatus tokenIds. */
            tokenIds: string[];

            /** CredentialsStatus distrustedConnections. */
            distrustedConnections: number;

            /** CredentialsStatus outdatedStreams. */
            outdatedStreams: number;

            /**
             * Encodes the specified CredentialsStatus message. Does not implicitly {@link raft.v1.CredentialsStatus.verify|verify} messages.
             * @param message CredentialsStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CredentialsStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CredentialsStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CredentialsStatus & raft.v1.CredentialsStatus.$Shape} CredentialsStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CredentialsStatus & raft.v1.CredentialsStatus.$Shape;
        }

        namespace CredentialsStatus {

            /** Properties of a CredentialsStatus. */
            interface $Properties {

                /** CredentialsStatus tokenIds */
                tokenIds?: (string[]|null);

                /** CredentialsStatus distrustedConnections */
                distrustedConnections?: (number|null);

                /** CredentialsStatus outdatedStreams */
                outdatedStreams?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CredentialsStatus. */
            type $Shape = raft.v1.CredentialsStatus.$Properties;
        }

        /** AuthMode enum. */
        enum AuthMode {

            /** AUTH_MODE_UNSPECIFIED value */
            AUTH_MODE_UNSPECIFIED = 0,

            /** AUTH_MODE_OFF value */
            AUTH_MODE_OFF = 1,

            /** AUTH_MODE_ALLOW value */
            AUTH_MODE_ALLOW = 2,

            /** AUTH_MODE_REQUIRE value */
            AUTH_MODE_REQUIRE = 3
        }

        /**
         * Properties of an AuthStatus.
         * @deprecated Use raft.v1.AuthStatus.$Properties instead.
         */
        interface IAuthStatus extends raft.v1.AuthStatus.$Properties {
        }

        /** Represents an AuthStatus. */
        class AuthStatus {

            /**
             * Constructs a new AuthStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AuthStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AuthStatus mode. */
            mode: raft.v1.AuthMode;

            /** AuthStatus managed. */
            managed: boolean;

            /** AuthStatus lastAnonymousCall. */
            lastAnonymousCall?: (raft.v1.AnonymousCall.$Properties|null);

            /** AuthStatus defaultLimits. */
            defaultLimits?: (raft.v1.UserLimits.$Properties|null);

            /** AuthStatus unlimitedUsers. */
            unlimitedUsers?: (raft.v1.UnlimitedUsers.$Properties|null);

            /**
             * Encodes the specified AuthStatus message. Does not implicitly {@link raft.v1.AuthStatus.verify|verify} messages.
             * @param message AuthStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AuthStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AuthStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AuthStatus & raft.v1.AuthStatus.$Shape} AuthStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AuthStatus & raft.v1.AuthStatus.$Shape;
        }

        namespace AuthStatus {

            /** Properties of an AuthStatus. */
            interface $Properties {

                /** AuthStatus mode */
                mode?: (raft.v1.AuthMode|null);

                /** AuthStatus managed */
                managed?: (boolean|null);

                /** AuthStatus lastAnonymousCall */
                lastAnonymousCall?: (raft.v1.AnonymousCall.$Properties|null);

                /** AuthStatus defaultLimits */
                defaultLimits?: (raft.v1.UserLimits.$Properties|null);

                /** AuthStatus unlimitedUsers */
                unlimitedUsers?: (raft.v1.UnlimitedUsers.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AuthStatus. */
            type $Shape = raft.v1.AuthStatus.$Properties;
        }

        /**
         * Properties of a MemberAuthStatus.
         * @deprecated Use raft.v1.MemberAuthStatus.$Properties instead.
         */
        interface IMemberAuthStatus extends raft.v1.MemberAuthStatus.$Properties {
        }

        /** Represents a MemberAuthStatus. */
        class MemberAuthStatus {

            /**
             * Constructs a new MemberAuthStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MemberAuthStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberAuthStatus mode. */
            mode: raft.v1.AuthMode;

            /** MemberAuthStatus lastAnonymousCall. */
            lastAnonymousCall?: (raft.v1.AnonymousCall.$Properties|null);

            /** MemberAuthStatus anonymousHosts. */
            anonymousHosts: string[];

            /**
             * Encodes the specified MemberAuthStatus message. Does not implicitly {@link raft.v1.MemberAuthStatus.verify|verify} messages.
             * @param message MemberAuthStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MemberAuthStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberAuthStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MemberAuthStatus & raft.v1.MemberAuthStatus.$Shape} MemberAuthStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MemberAuthStatus & raft.v1.MemberAuthStatus.$Shape;
        }

        namespace MemberAuthStatus {

            /** Properties of a MemberAuthStatus. */
            interface $Properties {

                /** MemberAuthStatus mode */
                mode?: (raft.v1.AuthMode|null);

                /** MemberAuthStatus lastAnonymousCall */
                lastAnonymousCall?: (raft.v1.AnonymousCall.$Properties|null);

                /** MemberAuthStatus anonymousHosts */
                anonymousHosts?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberAuthStatus. */
            type $Shape = raft.v1.MemberAuthStatus.$Properties;
        }

        /**
         * Properties of an UnlimitedUsers.
         * @deprecated Use raft.v1.UnlimitedUsers.$Properties instead.
         */
        interface IUnlimitedUsers extends raft.v1.UnlimitedUsers.$Properties {
        }

        /** Represents an UnlimitedUsers. */
        class UnlimitedUsers {

            /**
             * Constructs a new UnlimitedUsers.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UnlimitedUsers.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UnlimitedUsers count. */
            count: number;

            /** UnlimitedUsers names. */
            names: string[];

            /**
             * Encodes the specified UnlimitedUsers message. Does not implicitly {@link raft.v1.UnlimitedUsers.verify|verify} messages.
             * @param message UnlimitedUsers message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UnlimitedUsers.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an UnlimitedUsers message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UnlimitedUsers & raft.v1.UnlimitedUsers.$Shape} UnlimitedUsers
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UnlimitedUsers & raft.v1.UnlimitedUsers.$Shape;
        }

        namespace UnlimitedUsers {

            /** Properties of an UnlimitedUsers. */
            interface $Properties {

                /** UnlimitedUsers count */
                count?: (number|null);

                /** UnlimitedUsers names */
                names?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an UnlimitedUsers. */
            type $Shape = raft.v1.UnlimitedUsers.$Properties;
        }

        /**
         * Properties of an AnonymousCall.
         * @deprecated Use raft.v1.AnonymousCall.$Properties instead.
         */
        interface IAnonymousCall extends raft.v1.AnonymousCall.$Properties {
        }

        /** Represents an AnonymousCall. */
        class AnonymousCall {

            /**
             * Constructs a new AnonymousCall.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AnonymousCall.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AnonymousCall atSeconds. */
            atSeconds: number;

            /** AnonymousCall method. */
            method: string;

            /** AnonymousCall address. */
            address: string;

            /**
             * Encodes the specified AnonymousCall message. Does not implicitly {@link raft.v1.AnonymousCall.verify|verify} messages.
             * @param message AnonymousCall message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AnonymousCall.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AnonymousCall message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AnonymousCall & raft.v1.AnonymousCall.$Shape} AnonymousCall
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AnonymousCall & raft.v1.AnonymousCall.$Shape;
        }

        namespace AnonymousCall {

            /** Properties of an AnonymousCall. */
            interface $Properties {

                /** AnonymousCall atSeconds */
                atSeconds?: (number|null);

                /** AnonymousCall method */
                method?: (string|null);

                /** AnonymousCall address */
                address?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AnonymousCall. */
            type $Shape = raft.v1.AnonymousCall.$Properties;
        }

        /**
         * Properties of a Divergence.
         * @deprecated Use raft.v1.Divergence.$Properties instead.
         */
        interface IDivergence extends raft.v1.Divergence.$Properties {
        }

        /** Represents a Divergence. */
        class Divergence {

            /**
             * Constructs a new Divergence.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Divergence.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Divergence index. */
            index: number;

            /** Divergence committedIndex. */
            committedIndex: number;

            /** Divergence stateDiffers. */
            stateDiffers: boolean;

            /**
             * Encodes the specified Divergence message. Does not implicitly {@link raft.v1.Divergence.verify|verify} messages.
             * @param message Divergence message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Divergence.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Divergence message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Divergence & raft.v1.Divergence.$Shape} Divergence
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Divergence & raft.v1.Divergence.$Shape;
        }

        namespace Divergence {

            /** Properties of a Divergence. */
            interface $Properties {

                /** Divergence index */
                index?: (number|null);

                /** Divergence committedIndex */
                committedIndex?: (number|null);

                /** Divergence stateDiffers */
                stateDiffers?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Divergence. */
            type $Shape = raft.v1.Divergence.$Properties;
        }

        /**
         * Properties of an IncomingSnapshot.
         * @deprecated Use raft.v1.IncomingSnapshot.$Properties instead.
         */
        interface IIncomingSnapshot extends raft.v1.IncomingSnapshot.$Properties {
        }

        /** Represents an IncomingSnapshot. */
        class IncomingSnapshot {

            /**
             * Constructs a new IncomingSnapshot.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.IncomingSnapshot.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IncomingSnapshot fromNodeId. */
            fromNodeId: number;

            /** IncomingSnapshot index. */
            index: number;

            /** IncomingSnapshot bytesReceived. */
            bytesReceived: number;

            /**
             * Encodes the specified IncomingSnapshot message. Does not implicitly {@link raft.v1.IncomingSnapshot.verify|verify} messages.
             * @param message IncomingSnapshot message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.IncomingSnapshot.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IncomingSnapshot message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.IncomingSnapshot & raft.v1.IncomingSnapshot.$Shape} IncomingSnapshot
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.IncomingSnapshot & raft.v1.IncomingSnapshot.$Shape;
        }

        namespace IncomingSnapshot {

            /** Properties of an IncomingSnapshot. */
            interface $Properties {

                /** IncomingSnapshot fromNodeId */
                fromNodeId?: (number|null);

                /** IncomingSnapshot index */
                index?: (number|null);

                /** IncomingSnapshot bytesReceived */
                bytesReceived?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IncomingSnapshot. */
            type $Shape = raft.v1.IncomingSnapshot.$Properties;
        }

        /**
         * Properties of a BootstrapRequest.
         * @deprecated Use raft.v1.BootstrapRequest.$Properties instead.
         */
        interface IBootstrapRequest extends raft.v1.BootstrapRequest.$Properties {
        }

        /** Represents a BootstrapRequest. */
        class BootstrapRequest {

            /**
             * Constructs a new BootstrapRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.BootstrapRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BootstrapRequest clusterId. */
            clusterId: string;

            /** BootstrapRequest nodeId. */
            nodeId: number;

            /** BootstrapRequest storeId. */
            storeId: string;

            /** BootstrapRequest peerAddress. */
            peerAddress: string;

            /** BootstrapRequest authMode. */
            authMode: raft.v1.AuthMode;

            /**
             * Encodes the specified BootstrapRequest message. Does not implicitly {@link raft.v1.BootstrapRequest.verify|verify} messages.
             * @param message BootstrapRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.BootstrapRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BootstrapRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.BootstrapRequest & raft.v1.BootstrapRequest.$Shape} BootstrapRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.BootstrapRequest & raft.v1.BootstrapRequest.$Shape;
        }

        namespace BootstrapRequest {

            /** Properties of a BootstrapRequest. */
            interface $Properties {

                /** BootstrapRequest clusterId */
                clusterId?: (string|null);

                /** BootstrapRequest nodeId */
                nodeId?: (number|null);

                /** BootstrapRequest storeId */
                storeId?: (string|null);

                /** BootstrapRequest peerAddress */
                peerAddress?: (string|null);

                /** BootstrapRequest authMode */
                authMode?: (raft.v1.AuthMode|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BootstrapRequest. */
            type $Shape = raft.v1.BootstrapRequest.$Properties;
        }

        /**
         * Properties of a BootstrapResponse.
         * @deprecated Use raft.v1.BootstrapResponse.$Properties instead.
         */
        interface IBootstrapResponse extends raft.v1.BootstrapResponse.$Properties {
        }

        /** Represents a BootstrapResponse. */
        class BootstrapResponse {

            /**
             * Constructs a new BootstrapResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.BootstrapResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified BootstrapResponse message. Does not implicitly {@link raft.v1.BootstrapResponse.verify|verify} messages.
             * @param message BootstrapResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.BootstrapResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BootstrapResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.BootstrapResponse & raft.v1.BootstrapResponse.$Shape} BootstrapResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.BootstrapResponse & raft.v1.BootstrapResponse.$Shape;
        }

        namespace BootstrapResponse {

            /** Properties of a BootstrapResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BootstrapResponse. */
            type $Shape = raft.v1.BootstrapResponse.$Properties;
        }

        /**
         * Properties of a JoinRequest.
         * @deprecated Use raft.v1.JoinRequest.$Properties instead.
         */
        interface IJoinRequest extends raft.v1.JoinRequest.$Properties {
        }

        /** Represents a JoinRequest. */
        class JoinRequest {

            /**
             * Constructs a new JoinRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.JoinRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** JoinRequest clusterId. */
            clusterId: string;

            /** JoinRequest nodeId. */
            nodeId: number;

            /** JoinRequest storeId. */
            storeId: string;

            /**
             * Encodes the specified JoinRequest message. Does not implicitly {@link raft.v1.JoinRequest.verify|verify} messages.
             * @param message JoinRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.JoinRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a JoinRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.JoinRequest & raft.v1.JoinRequest.$Shape} JoinRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.JoinRequest & raft.v1.JoinRequest.$Shape;
        }

        namespace JoinRequest {

            /** Properties of a JoinRequest. */
            interface $Properties {

                /** JoinRequest clusterId */
                clusterId?: (string|null);

                /** JoinRequest nodeId */
                nodeId?: (number|null);

                /** JoinRequest storeId */
                storeId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a JoinRequest. */
            type $Shape = raft.v1.JoinRequest.$Properties;
        }

        /**
         * Properties of a JoinResponse.
         * @deprecated Use raft.v1.JoinResponse.$Properties instead.
         */
        interface IJoinResponse extends raft.v1.JoinResponse.$Properties {
        }

        /** Represents a JoinResponse. */
        class JoinResponse {

            /**
             * Constructs a new JoinResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.JoinResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified JoinResponse message. Does not implicitly {@link raft.v1.JoinResponse.verify|verify} messages.
             * @param message JoinResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.JoinResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a JoinResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.JoinResponse & raft.v1.JoinResponse.$Shape} JoinResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.JoinResponse & raft.v1.JoinResponse.$Shape;
        }

        namespace JoinResponse {

            /** Properties of a JoinResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a JoinResponse. */
            type $Shape = raft.v1.JoinResponse.$Properties;
        }

        /**
         * Properties of a RecoverRequest.
         * @deprecated Use raft.v1.RecoverRequest.$Properties instead.
         */
        interface IRecoverRequest extends raft.v1.RecoverRequest.$Properties {
        }

        /** Represents a RecoverRequest. */
        class RecoverRequest {

            /**
             * Constructs a new RecoverRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RecoverRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RecoverRequest clusterId. */
            clusterId: string;

            /** RecoverRequest abandonedClusterId. */
            abandonedClusterId: string;

            /** RecoverRequest storeId. */
            storeId: string;

            /** RecoverRequest raise. */
            raise?: (raft.v1.RevisionRaise.$Properties|null);

            /**
             * Encodes the specified RecoverRequest message. Does not implicitly {@link raft.v1.RecoverRequest.verify|verify} messages.
             * @param message RecoverRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RecoverRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecoverRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RecoverRequest & raft.v1.RecoverRequest.$Shape} RecoverRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RecoverRequest & raft.v1.RecoverRequest.$Shape;
        }

        namespace RecoverRequest {

            /** Properties of a RecoverRequest. */
            interface $Properties {

                /** RecoverRequest clusterId */
                clusterId?: (string|null);

                /** RecoverRequest abandonedClusterId */
                abandonedClusterId?: (string|null);

                /** RecoverRequest storeId */
                storeId?: (string|null);

                /** RecoverRequest raise */
                raise?: (raft.v1.RevisionRaise.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecoverRequest. */
            type $Shape = raft.v1.RecoverRequest.$Properties;
        }

        /**
         * Properties of a RevisionRaise.
         * @deprecated Use raft.v1.RevisionRaise.$Properties instead.
         */
        interface IRevisionRaise extends raft.v1.RevisionRaise.$Properties {
        }

        /** Represents a RevisionRaise. */
        class RevisionRaise {

            /**
             * Constructs a new RevisionRaise.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RevisionRaise.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RevisionRaise highestKnown. */
            highestKnown: number;

            /**
             * Encodes the specified RevisionRaise message. Does not implicitly {@link raft.v1.RevisionRaise.verify|verify} messages.
             * @param message RevisionRaise message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RevisionRaise.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RevisionRaise message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RevisionRaise & raft.v1.RevisionRaise.$Shape} RevisionRaise
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RevisionRaise & raft.v1.RevisionRaise.$Shape;
        }

        namespace RevisionRaise {

            /** Properties of a RevisionRaise. */
            interface $Properties {

                /** RevisionRaise highestKnown */
                highestKnown?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RevisionRaise. */
            type $Shape = raft.v1.RevisionRaise.$Properties;
        }

        /**
         * Properties of a RecoverResponse.
         * @deprecated Use raft.v1.RecoverResponse.$Properties instead.
         */
        interface IRecoverResponse extends raft.v1.RecoverResponse.$Properties {
        }

        /** Represents a RecoverResponse. */
        class RecoverResponse {

            /**
             * Constructs a new RecoverResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RecoverResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified RecoverResponse message. Does not implicitly {@link raft.v1.RecoverResponse.verify|verify} messages.
             * @param message RecoverResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RecoverResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RecoverResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RecoverResponse & raft.v1.RecoverResponse.$Shape} RecoverResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RecoverResponse & raft.v1.RecoverResponse.$Shape;
        }

        namespace RecoverResponse {

            /** Properties of a RecoverResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RecoverResponse. */
            type $Shape = raft.v1.RecoverResponse.$Properties;
        }

        /**
         * Properties of a RestartRequest.
         * @deprecated Use raft.v1.RestartRequest.$Properties instead.
         */
        interface IRestartRequest extends raft.v1.RestartRequest.$Properties {
        }

        /** Represents a RestartRequest. */
        class RestartRequest {

            /**
             * Constructs a new RestartRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RestartRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified RestartRequest message. Does not implicitly {@link raft.v1.RestartRequest.verify|verify} messages.
             * @param message RestartRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RestartRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestartRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RestartRequest & raft.v1.RestartRequest.$Shape} RestartRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RestartRequest & raft.v1.RestartRequest.$Shape;
        }

        namespace RestartRequest {

            /** Properties of a RestartRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestartRequest. */
            type $Shape = raft.v1.RestartRequest.$Properties;
        }

        /**
         * Properties of a RestartResponse.
         * @deprecated Use raft.v1.RestartResponse.$Properties instead.
         */
        interface IRestartResponse extends raft.v1.RestartResponse.$Properties {
        }

        /** Represents a RestartResponse. */
        class RestartResponse {

            /**
             * Constructs a new RestartResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RestartResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified RestartResponse message. Does not implicitly {@link raft.v1.RestartResponse.verify|verify} messages.
             * @param message RestartResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RestartResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestartResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RestartResponse & raft.v1.RestartResponse.$Shape} RestartResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RestartResponse & raft.v1.RestartResponse.$Shape;
        }

        namespace RestartResponse {

            /** Properties of a RestartResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestartResponse. */
            type $Shape = raft.v1.RestartResponse.$Properties;
        }

        /**
         * Properties of an AddLearnerNodeRequest.
         * @deprecated Use raft.v1.AddLearnerNodeRequest.$Properties instead.
         */
        interface IAddLearnerNodeRequest extends raft.v1.AddLearnerNodeRequest.$Properties {
        }

        /** Represents an AddLearnerNodeRequest. */
        class AddLearnerNodeRequest {

            /**
             * Constructs a new AddLearnerNodeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AddLearnerNodeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AddLearnerNodeRequest configurationIndex. */
            configurationIndex: number;

            /** AddLearnerNodeRequest nodeId. */
            nodeId: number;

            /** AddLearnerNodeRequest storeId. */
            storeId: string;

            /** AddLearnerNodeRequest peerAddress. */
            peerAddress: string;

            /**
             * Encodes the specified AddLearnerNodeRequest message. Does not implicitly {@link raft.v1.AddLearnerNodeRequest.verify|verify} messages.
             * @param message AddLearnerNodeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AddLearnerNodeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AddLearnerNodeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AddLearnerNodeRequest & raft.v1.AddLearnerNodeRequest.$Shape} AddLearnerNodeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AddLearnerNodeRequest & raft.v1.AddLearnerNodeRequest.$Shape;
        }

        namespace AddLearnerNodeRequest {

            /** Properties of an AddLearnerNodeRequest. */
            interface $Properties {

                /** AddLearnerNodeRequest configurationIndex */
                configurationIndex?: (number|null);

                /** AddLearnerNodeRequest nodeId */
                nodeId?: (number|null);

                /** AddLearnerNodeRequest storeId */
                storeId?: (string|null);

                /** AddLearnerNodeRequest peerAddress */
                peerAddress?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AddLearnerNodeRequest. */
            type $Shape = raft.v1.AddLearnerNodeRequest.$Properties;
        }

        /**
         * Properties of an AddNodeRequest.
         * @deprecated Use raft.v1.AddNodeRequest.$Properties instead.
         */
        interface IAddNodeRequest extends raft.v1.AddNodeRequest.$Properties {
        }

        /** Represents an AddNodeRequest. */
        class AddNodeRequest {

            /**
             * Constructs a new AddNodeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.AddNodeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** AddNodeRequest configurationIndex. */
            configurationIndex: number;

            /** AddNodeRequest nodeId. */
            nodeId: number;

            /** AddNodeRequest replacesNodeId. */
            replacesNodeId: number;

            /**
             * Encodes the specified AddNodeRequest message. Does not implicitly {@link raft.v1.AddNodeRequest.verify|verify} messages.
             * @param message AddNodeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.AddNodeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an AddNodeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.AddNodeRequest & raft.v1.AddNodeRequest.$Shape} AddNodeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.AddNodeRequest & raft.v1.AddNodeRequest.$Shape;
        }

        namespace AddNodeRequest {

            /** Properties of an AddNodeRequest. */
            interface $Properties {

                /** AddNodeRequest configurationIndex */
                configurationIndex?: (number|null);

                /** AddNodeRequest nodeId */
                nodeId?: (number|null);

                /** AddNodeRequest replacesNodeId */
                replacesNodeId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an AddNodeRequest. */
            type $Shape = raft.v1.AddNodeRequest.$Properties;
        }

        /**
         * Properties of a RemoveNodeRequest.
         * @deprecated Use raft.v1.RemoveNodeRequest.$Properties instead.
         */
        interface IRemoveNodeRequest extends raft.v1.RemoveNodeRequest.$Properties {
        }

        /** Represents a RemoveNodeRequest. */
        class RemoveNodeRequest {

            /**
             * Constructs a new RemoveNodeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RemoveNodeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RemoveNodeRequest configurationIndex. */
            configurationIndex: number;

            /** RemoveNodeRequest nodeId. */
            nodeId: number;

            /**
             * Encodes the specified RemoveNodeRequest message. Does not implicitly {@link raft.v1.RemoveNodeRequest.verify|verify} messages.
             * @param message RemoveNodeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RemoveNodeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RemoveNodeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RemoveNodeRequest & raft.v1.RemoveNodeRequest.$Shape} RemoveNodeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RemoveNodeRequest & raft.v1.RemoveNodeRequest.$Shape;
        }

        namespace RemoveNodeRequest {

            /** Properties of a RemoveNodeRequest. */
            interface $Properties {

                /** RemoveNodeRequest configurationIndex */
                configurationIndex?: (number|null);

                /** RemoveNodeRequest nodeId */
                nodeId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RemoveNodeRequest. */
            type $Shape = raft.v1.RemoveNodeRequest.$Properties;
        }

        /**
         * Properties of a MembershipResponse.
         * @deprecated Use raft.v1.MembershipResponse.$Properties instead.
         */
        interface IMembershipResponse extends raft.v1.MembershipResponse.$Properties {
        }

        /** Represents a MembershipResponse. */
        class MembershipResponse {

            /**
             * Constructs a new MembershipResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MembershipResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MembershipResponse configurationIndex. */
            configurationIndex: number;

            /**
             * Encodes the specified MembershipResponse message. Does not implicitly {@link raft.v1.MembershipResponse.verify|verify} messages.
             * @param message MembershipResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MembershipResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembershipResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MembershipResponse & raft.v1.MembershipResponse.$Shape} MembershipResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MembershipResponse & raft.v1.MembershipResponse.$Shape;
        }

        namespace MembershipResponse {

            /** Properties of a MembershipResponse. */
            interface $Properties {

                /** MembershipResponse configurationIndex */
                configurationIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MembershipResponse. */
            type $Shape = raft.v1.MembershipResponse.$Properties;
        }

        /**
         * Properties of a TransferLeadershipRequest.
         * @deprecated Use raft.v1.TransferLeadershipRequest.$Properties instead.
         */
        interface ITransferLeadershipRequest extends raft.v1.TransferLeadershipRequest.$Properties {
        }

        /** Represents a TransferLeadershipRequest. */
        class TransferLeadershipRequest {

            /**
             * Constructs a new TransferLeadershipRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TransferLeadershipRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TransferLeadershipRequest configurationIndex. */
            configurationIndex: number;

            /** TransferLeadershipRequest nodeId. */
            nodeId: number;

            /**
             * Encodes the specified TransferLeadershipRequest message. Does not implicitly {@link raft.v1.TransferLeadershipRequest.verify|verify} messages.
             * @param message TransferLeadershipRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TransferLeadershipRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeadershipRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TransferLeadershipRequest & raft.v1.TransferLeadershipRequest.$Shape} TransferLeadershipRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TransferLeadershipRequest & raft.v1.TransferLeadershipRequest.$Shape;
        }

        namespace TransferLeadershipRequest {

            /** Properties of a TransferLeadershipRequest. */
            interface $Properties {

                /** TransferLeadershipRequest configurationIndex */
                configurationIndex?: (number|null);

                /** TransferLeadershipRequest nodeId */
                nodeId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TransferLeadershipRequest. */
            type $Shape = raft.v1.TransferLeadershipRequest.$Properties;
        }

        /**
         * Properties of a TransferLeadershipResponse.
         * @deprecated Use raft.v1.TransferLeadershipResponse.$Properties instead.
         */
        interface ITransferLeadershipResponse extends raft.v1.TransferLeadershipResponse.$Properties {
        }

        /** Represents a TransferLeadershipResponse. */
        class TransferLeadershipResponse {

            /**
             * Constructs a new TransferLeadershipResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TransferLeadershipResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TransferLeadershipResponse leaderId. */
            leaderId: number;

            /**
             * Encodes the specified TransferLeadershipResponse message. Does not implicitly {@link raft.v1.TransferLeadershipResponse.verify|verify} messages.
             * @param message TransferLeadershipResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TransferLeadershipResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TransferLeadershipResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TransferLeadershipResponse & raft.v1.TransferLeadershipResponse.$Shape} TransferLeadershipResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TransferLeadershipResponse & raft.v1.TransferLeadershipResponse.$Shape;
        }

        namespace TransferLeadershipResponse {

            /** Properties of a TransferLeadershipResponse. */
            interface $Properties {

                /** TransferLeadershipResponse leaderId */
                leaderId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TransferLeadershipResponse. */
            type $Shape = raft.v1.TransferLeadershipResponse.$Properties;
        }

        /**
         * Properties of a SnapshotRequest.
         * @deprecated Use raft.v1.SnapshotRequest.$Properties instead.
         */
        interface ISnapshotRequest extends raft.v1.SnapshotRequest.$Properties {
        }

        /** Represents a SnapshotRequest. */
        class SnapshotRequest {

            /**
             * Constructs a new SnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SnapshotRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotRequest configurationIndex. */
            configurationIndex: number;

            /**
             * Encodes the specified SnapshotRequest message. Does not implicitly {@link raft.v1.SnapshotRequest.verify|verify} messages.
             * @param message SnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SnapshotRequest & raft.v1.SnapshotRequest.$Shape} SnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SnapshotRequest & raft.v1.SnapshotRequest.$Shape;
        }

        namespace SnapshotRequest {

            /** Properties of a SnapshotRequest. */
            interface $Properties {

                /** SnapshotRequest configurationIndex */
                configurationIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotRequest. */
            type $Shape = raft.v1.SnapshotRequest.$Properties;
        }

        /**
         * Properties of a SnapshotResponse.
         * @deprecated Use raft.v1.SnapshotResponse.$Properties instead.
         */
        interface ISnapshotResponse extends raft.v1.SnapshotResponse.$Properties {
        }

        /** Represents a SnapshotResponse. */
        class SnapshotResponse {

            /**
             * Constructs a new SnapshotResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SnapshotResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotResponse index. */
            index: number;

            /** SnapshotResponse term. */
            term: number;

            /**
             * Encodes the specified SnapshotResponse message. Does not implicitly {@link raft.v1.SnapshotResponse.verify|verify} messages.
             * @param message SnapshotResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SnapshotResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SnapshotResponse & raft.v1.SnapshotResponse.$Shape} SnapshotResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SnapshotResponse & raft.v1.SnapshotResponse.$Shape;
        }

        namespace SnapshotResponse {

            /** Properties of a SnapshotResponse. */
            interface $Properties {

                /** SnapshotResponse index */
                index?: (number|null);

                /** SnapshotResponse term */
                term?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotResponse. */
            type $Shape = raft.v1.SnapshotResponse.$Properties;
        }

        /**
         * Properties of a SetAuthModeRequest.
         * @deprecated Use raft.v1.SetAuthModeRequest.$Properties instead.
         */
        interface ISetAuthModeRequest extends raft.v1.SetAuthModeRequest.$Properties {
        }

        /** Represents a SetAuthModeRequest. */
        class SetAuthModeRequest {

            /**
             * Constructs a new SetAuthModeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SetAuthModeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SetAuthModeRequest mode. */
            mode: raft.v1.AuthMode;

            /** SetAuthModeRequest command. */
            command: string;

            /** SetAuthModeRequest forMember. */
            forMember: boolean;

            /**
             * Encodes the specified SetAuthModeRequest message. Does not implicitly {@link raft.v1.SetAuthModeRequest.verify|verify} messages.
             * @param message SetAuthModeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SetAuthModeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetAuthModeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SetAuthModeRequest & raft.v1.SetAuthModeRequest.$Shape} SetAuthModeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SetAuthModeRequest & raft.v1.SetAuthModeRequest.$Shape;
        }

        namespace SetAuthModeRequest {

            /** Properties of a SetAuthModeRequest. */
            interface $Properties {

                /** SetAuthModeRequest mode */
                mode?: (raft.v1.AuthMode|null);

                /** SetAuthModeRequest command */
                command?: (string|null);

                /** SetAuthModeRequest forMember */
                forMember?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SetAuthModeRequest. */
            type $Shape = raft.v1.SetAuthModeRequest.$Properties;
        }

        /**
         * Properties of a SetAuthModeResponse.
         * @deprecated Use raft.v1.SetAuthModeResponse.$Properties instead.
         */
        interface ISetAuthModeResponse extends raft.v1.SetAuthModeResponse.$Properties {
        }

        /** Represents a SetAuthModeResponse. */
        class SetAuthModeResponse {

            /**
             * Constructs a new SetAuthModeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SetAuthModeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified SetAuthModeResponse message. Does not implicitly {@link raft.v1.SetAuthModeResponse.verify|verify} messages.
             * @param message SetAuthModeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SetAuthModeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetAuthModeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SetAuthModeResponse & raft.v1.SetAuthModeResponse.$Shape} SetAuthModeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SetAuthModeResponse & raft.v1.SetAuthModeResponse.$Shape;
        }

        namespace SetAuthModeResponse {

            /** Properties of a SetAuthModeResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SetAuthModeResponse. */
            type $Shape = raft.v1.SetAuthModeResponse.$Properties;
        }

        /**
         * Properties of a ContinueAfterLossRequest.
         * @deprecated Use raft.v1.ContinueAfterLossRequest.$Properties instead.
         */
        interface IContinueAfterLossRequest extends raft.v1.ContinueAfterLossRequest.$Properties {
        }

        /** Represents a ContinueAfterLossRequest. */
        class ContinueAfterLossRequest {

            /**
             * Constructs a new ContinueAfterLossRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ContinueAfterLossRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ContinueAfterLossRequest highestKnown. */
            highestKnown: number;

            /** ContinueAfterLossRequest noticedAtSeconds. */
            noticedAtSeconds: number;

            /**
             * Encodes the specified ContinueAfterLossRequest message. Does not implicitly {@link raft.v1.ContinueAfterLossRequest.verify|verify} messages.
             * @param message ContinueAfterLossRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ContinueAfterLossRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ContinueAfterLossRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ContinueAfterLossRequest & raft.v1.ContinueAfterLossRequest.$Shape} ContinueAfterLossRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ContinueAfterLossRequest & raft.v1.ContinueAfterLossRequest.$Shape;
        }

        namespace ContinueAfterLossRequest {

            /** Properties of a ContinueAfterLossRequest. */
            interface $Properties {

                /** ContinueAfterLossRequest highestKnown */
                highestKnown?: (number|null);

                /** ContinueAfterLossRequest noticedAtSeconds */
                noticedAtSeconds?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ContinueAfterLossRequest. */
            type $Shape = raft.v1.ContinueAfterLossRequest.$Properties;
        }

        /**
         * Properties of a ContinueAfterLossResponse.
         * @deprecated Use raft.v1.ContinueAfterLossResponse.$Properties instead.
         */
        interface IContinueAfterLossResponse extends raft.v1.ContinueAfterLossResponse.$Properties {
        }

        /** Represents a ContinueAfterLossResponse. */
        class ContinueAfterLossResponse {

            /**
             * Constructs a new ContinueAfterLossResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ContinueAfterLossResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ContinueAfterLossResponse revision. */
            revision: number;

            /**
             * Encodes the specified ContinueAfterLossResponse message. Does not implicitly {@link raft.v1.ContinueAfterLossResponse.verify|verify} messages.
             * @param message ContinueAfterLossResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ContinueAfterLossResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ContinueAfterLossResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ContinueAfterLossResponse & raft.v1.ContinueAfterLossResponse.$Shape} ContinueAfterLossResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ContinueAfterLossResponse & raft.v1.ContinueAfterLossResponse.$Shape;
        }

        namespace ContinueAfterLossResponse {

            /** Properties of a ContinueAfterLossResponse. */
            interface $Properties {

                /** ContinueAfterLossResponse revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ContinueAfterLossResponse. */
            type $Shape = raft.v1.ContinueAfterLossResponse.$Properties;
        }

        /**
         * Properties of a HashStateRequest.
         * @deprecated Use raft.v1.HashStateRequest.$Properties instead.
         */
        interface IHashStateRequest extends raft.v1.HashStateRequest.$Properties {
        }

        /** Represents a HashStateRequest. */
        class HashStateRequest {

            /**
             * Constructs a new HashStateRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HashStateRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified HashStateRequest message. Does not implicitly {@link raft.v1.HashStateRequest.verify|verify} messages.
             * @param message HashStateRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HashStateRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashStateRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HashStateRequest & raft.v1.HashStateRequest.$Shape} HashStateRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HashStateRequest & raft.v1.HashStateRequest.$Shape;
        }

        namespace HashStateRequest {

            /** Properties of a HashStateRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashStateRequest. */
            type $Shape = raft.v1.HashStateRequest.$Properties;
        }

        /**
         * Properties of a HashStateResponse.
         * @deprecated Use raft.v1.HashStateResponse.$Properties instead.
         */
        interface IHashStateResponse extends raft.v1.HashStateResponse.$Properties {
        }

        /** Represents a HashStateResponse. */
        class HashStateResponse {

            /**
             * Constructs a new HashStateResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HashStateResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HashStateResponse index. */
            index: number;

            /** HashStateResponse hash. */
            hash: Uint8Array;

            /**
             * Encodes the specified HashStateResponse message. Does not implicitly {@link raft.v1.HashStateResponse.verify|verify} messages.
             * @param message HashStateResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HashStateResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashStateResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HashStateResponse & raft.v1.HashStateResponse.$Shape} HashStateResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HashStateResponse & raft.v1.HashStateResponse.$Shape;
        }

        namespace HashStateResponse {

            /** Properties of a HashStateResponse. */
            interface $Properties {

                /** HashStateResponse index */
                index?: (number|null);

                /** HashStateResponse hash */
                hash?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashStateResponse. */
            type $Shape = raft.v1.HashStateResponse.$Properties;
        }

        /**
         * Properties of an ExchangeRequest.
         * @deprecated Use raft.v1.ExchangeRequest.$Properties instead.
         */
        interface IExchangeRequest extends raft.v1.ExchangeRequest.$Properties {
        }

        /** Represents an ExchangeRequest. */
        class ExchangeRequest {

            /**
             * Constructs a new ExchangeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ExchangeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExchangeRequest clusterId. */
            clusterId: string;

            /** ExchangeRequest toNodeId. */
            toNodeId: number;

            /** ExchangeRequest indexes. */
            indexes: number[];

            /**
             * Encodes the specified ExchangeRequest message. Does not implicitly {@link raft.v1.ExchangeRequest.verify|verify} messages.
             * @param message ExchangeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ExchangeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ExchangeRequest & raft.v1.ExchangeRequest.$Shape} ExchangeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ExchangeRequest & raft.v1.ExchangeRequest.$Shape;
        }

        namespace ExchangeRequest {

            /** Properties of an ExchangeRequest. */
            interface $Properties {

                /** ExchangeRequest clusterId */
                clusterId?: (string|null);

                /** ExchangeRequest toNodeId */
                toNodeId?: (number|null);

                /** ExchangeRequest indexes */
                indexes?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExchangeRequest. */
            type $Shape = raft.v1.ExchangeRequest.$Properties;
        }

        /**
         * Properties of an ExchangeResponse.
         * @deprecated Use raft.v1.ExchangeResponse.$Properties instead.
         */
        interface IExchangeResponse extends raft.v1.ExchangeResponse.$Properties {
        }

        /** Represents an ExchangeResponse. */
        class ExchangeResponse {

            /**
             * Constructs a new ExchangeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ExchangeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExchangeResponse wallMs. */
            wallMs: number;

            /** ExchangeResponse agreedMs. */
            agreedMs: number;

            /** ExchangeResponse latest. */
            latest?: (raft.v1.WriteDigest.$Properties|null);

            /** ExchangeResponse asked. */
            asked: raft.v1.WriteDigest.$Properties[];

            /**
             * Encodes the specified ExchangeResponse message. Does not implicitly {@link raft.v1.ExchangeResponse.verify|verify} messages.
             * @param message ExchangeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ExchangeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ExchangeResponse & raft.v1.ExchangeResponse.$Shape} ExchangeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ExchangeResponse & raft.v1.ExchangeResponse.$Shape;
        }

        namespace ExchangeResponse {

            /** Properties of an ExchangeResponse. */
            interface $Properties {

                /** ExchangeResponse wallMs */
                wallMs?: (number|null);

                /** ExchangeResponse agreedMs */
                agreedMs?: (number|null);

                /** ExchangeResponse latest */
                latest?: (raft.v1.WriteDigest.$Properties|null);

                /** ExchangeResponse asked */
                asked?: (raft.v1.WriteDigest.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExchangeResponse. */
            type $Shape = raft.v1.ExchangeResponse.$Properties;
        }

        /**
         * Properties of a WriteDigest.
         * @deprecated Use raft.v1.WriteDigest.$Properties instead.
         */
        interface IWriteDigest extends raft.v1.WriteDigest.$Properties {
        }

        /** Represents a WriteDigest. */
        class WriteDigest {

            /**
             * Constructs a new WriteDigest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.WriteDigest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WriteDigest index. */
            index: number;

            /** WriteDigest digest. */
            digest: number;

            /**
             * Encodes the specified WriteDigest message. Does not implicitly {@link raft.v1.WriteDigest.verify|verify} messages.
             * @param message WriteDigest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.WriteDigest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteDigest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.WriteDigest & raft.v1.WriteDigest.$Shape} WriteDigest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.WriteDigest & raft.v1.WriteDigest.$Shape;
        }

        namespace WriteDigest {

            /** Properties of a WriteDigest. */
            interface $Properties {

                /** WriteDigest index */
                index?: (number|null);

                /** WriteDigest digest */
                digest?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WriteDigest. */
            type $Shape = raft.v1.WriteDigest.$Properties;
        }

        /**
         * Properties of a FetchValuesRequest.
         * @deprecated Use raft.v1.FetchValuesRequest.$Properties instead.
         */
        interface IFetchValuesRequest extends raft.v1.FetchValuesRequest.$Properties {
        }

        /** Represents a FetchValuesRequest. */
        class FetchValuesRequest {

            /**
             * Constructs a new FetchValuesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FetchValuesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FetchValuesRequest clusterId. */
            clusterId: string;

            /** FetchValuesRequest toNodeId. */
            toNodeId: number;

            /** FetchValuesRequest values. */
            values: raft.v1.WantedValue.$Properties[];

            /**
             * Encodes the specified FetchValuesRequest message. Does not implicitly {@link raft.v1.FetchValuesRequest.verify|verify} messages.
             * @param message FetchValuesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FetchValuesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchValuesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FetchValuesRequest & raft.v1.FetchValuesRequest.$Shape} FetchValuesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FetchValuesRequest & raft.v1.FetchValuesRequest.$Shape;
        }

        namespace FetchValuesRequest {

            /** Properties of a FetchValuesRequest. */
            interface $Properties {

                /** FetchValuesRequest clusterId */
                clusterId?: (string|null);

                /** FetchValuesRequest toNodeId */
                toNodeId?: (number|null);

                /** FetchValuesRequest values */
                values?: (raft.v1.WantedValue.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FetchValuesRequest. */
            type $Shape = raft.v1.FetchValuesRequest.$Properties;
        }

        /**
         * Properties of a WantedValue.
         * @deprecated Use raft.v1.WantedValue.$Properties instead.
         */
        interface IWantedValue extends raft.v1.WantedValue.$Properties {
        }

        /** Represents a WantedValue. */
        class WantedValue {

            /**
             * Constructs a new WantedValue.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.WantedValue.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WantedValue logIndex. */
            logIndex: number;

            /** WantedValue key. */
            key: Uint8Array;

            /** WantedValue modRevision. */
            modRevision: number;

            /**
             * Encodes the specified WantedValue message. Does not implicitly {@link raft.v1.WantedValue.verify|verify} messages.
             * @param message WantedValue message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.WantedValue.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WantedValue message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.WantedValue & raft.v1.WantedValue.$Shape} WantedValue
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.WantedValue & raft.v1.WantedValue.$Shape;
        }

        namespace WantedValue {

            /** Properties of a WantedValue. */
            interface $Properties {

                /** WantedValue logIndex */
                logIndex?: (number|null);

                /** WantedValue key */
                key?: (Uint8Array|null);

                /** WantedValue modRevision */
                modRevision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WantedValue. */
            type $Shape = raft.v1.WantedValue.$Properties;
        }

        /**
         * Properties of a FetchValuesResponse.
         * @deprecated Use raft.v1.FetchValuesResponse.$Properties instead.
         */
        interface IFetchValuesResponse extends raft.v1.FetchValuesResponse.$Properties {
        }

        /** Represents a FetchValuesResponse. */
        class FetchValuesResponse {

            /**
             * Constructs a new FetchValuesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FetchValuesResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FetchValuesResponse copies. */
            copies: raft.v1.ValueCopy.$Properties[];

            /**
             * Encodes the specified FetchValuesResponse message. Does not implicitly {@link raft.v1.FetchValuesResponse.verify|verify} messages.
             * @param message FetchValuesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FetchValuesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FetchValuesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FetchValuesResponse & raft.v1.FetchValuesResponse.$Shape} FetchValuesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FetchValuesResponse & raft.v1.FetchValuesResponse.$Shape;
        }

        namespace FetchValuesResponse {

            /** Properties of a FetchValuesResponse. */
            interface $Properties {

                /** FetchValuesResponse copies */
                copies?: (raft.v1.ValueCopy.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FetchValuesResponse. */
            type $Shape = raft.v1.FetchValuesResponse.$Properties;
        }

        /**
         * Properties of a ValueCopy.
         * @deprecated Use raft.v1.ValueCopy.$Properties instead.
         */
        interface IValueCopy extends raft.v1.ValueCopy.$Properties {
        }

        /** Represents a ValueCopy. */
        class ValueCopy {

            /**
             * Constructs a new ValueCopy.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ValueCopy.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ValueCopy kind. */
            kind: raft.v1.ValueCopy.Kind;

            /** ValueCopy data. */
            data: Uint8Array;

            /**
             * Encodes the specified ValueCopy message. Does not implicitly {@link raft.v1.ValueCopy.verify|verify} messages.
             * @param message ValueCopy message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ValueCopy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ValueCopy message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ValueCopy & raft.v1.ValueCopy.$Shape} ValueCopy
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ValueCopy & raft.v1.ValueCopy.$Shape;
        }

        namespace ValueCopy {

            /** Properties of a ValueCopy. */
            interface $Properties {

                /** ValueCopy kind */
                kind?: (raft.v1.ValueCopy.Kind|null);

                /** ValueCopy data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ValueCopy. */
            type $Shape = raft.v1.ValueCopy.$Properties;

            /** Kind enum. */
            enum Kind {

                /** LATER value */
                LATER = 0,

                /** FOUND value */
                FOUND = 1,

                /** ABSENT value */
                ABSENT = 2,

                /** DAMAGED value */
                DAMAGED = 3
            }
        }

        /**
         * Properties of a HashAtRequest.
         * @deprecated Use raft.v1.HashAtRequest.$Properties instead.
         */
        interface IHashAtRequest extends raft.v1.HashAtRequest.$Properties {
        }

        /** Represents a HashAtRequest. */
        class HashAtRequest {

            /**
             * Constructs a new HashAtRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HashAtRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HashAtRequest clusterId. */
            clusterId: string;

            /** HashAtRequest toNodeId. */
            toNodeId: number;

            /** HashAtRequest index. */
            index: number;

            /**
             * Encodes the specified HashAtRequest message. Does not implicitly {@link raft.v1.HashAtRequest.verify|verify} messages.
             * @param message HashAtRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HashAtRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashAtRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HashAtRequest & raft.v1.HashAtRequest.$Shape} HashAtRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HashAtRequest & raft.v1.HashAtRequest.$Shape;
        }

        namespace HashAtRequest {

            /** Properties of a HashAtRequest. */
            interface $Properties {

                /** HashAtRequest clusterId */
                clusterId?: (string|null);

                /** HashAtRequest toNodeId */
                toNodeId?: (number|null);

                /** HashAtRequest index */
                index?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashAtRequest. */
            type $Shape = raft.v1.HashAtRequest.$Properties;
        }

        /**
         * Properties of a HashAtResponse.
         * @deprecated Use raft.v1.HashAtResponse.$Properties instead.
         */
        interface IHashAtResponse extends raft.v1.HashAtResponse.$Properties {
        }

        /** Represents a HashAtResponse. */
        class HashAtResponse {

            /**
             * Constructs a new HashAtResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HashAtResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HashAtResponse hash. */
            hash: Uint8Array;

            /** HashAtResponse appliedIndex. */
            appliedIndex: number;

            /**
             * Encodes the specified HashAtResponse message. Does not implicitly {@link raft.v1.HashAtResponse.verify|verify} messages.
             * @param message HashAtResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HashAtResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HashAtResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HashAtResponse & raft.v1.HashAtResponse.$Shape} HashAtResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HashAtResponse & raft.v1.HashAtResponse.$Shape;
        }

        namespace HashAtResponse {

            /** Properties of a HashAtResponse. */
            interface $Properties {

                /** HashAtResponse hash */
                hash?: (Uint8Array|null);

                /** HashAtResponse appliedIndex */
                appliedIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HashAtResponse. */
            type $Shape = raft.v1.HashAtResponse.$Properties;
        }

        /**
         * Properties of a ReportComparisonRequest.
         * @deprecated Use raft.v1.ReportComparisonRequest.$Properties instead.
         */
        interface IReportComparisonRequest extends raft.v1.ReportComparisonRequest.$Properties {
        }

        /** Represents a ReportComparisonRequest. */
        class ReportComparisonRequest {

            /**
             * Constructs a new ReportComparisonRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ReportComparisonRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReportComparisonRequest clusterId. */
            clusterId: string;

            /** ReportComparisonRequest toNodeId. */
            toNodeId: number;

            /** ReportComparisonRequest comparison. */
            comparison?: (raft.v1.Comparison.$Properties|null);

            /** ReportComparisonRequest outvotedNodeIds. */
            outvotedNodeIds: number[];

            /**
             * Encodes the specified ReportComparisonRequest message. Does not implicitly {@link raft.v1.ReportComparisonRequest.verify|verify} messages.
             * @param message ReportComparisonRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ReportComparisonRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReportComparisonRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ReportComparisonRequest & raft.v1.ReportComparisonRequest.$Shape} ReportComparisonRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ReportComparisonRequest & raft.v1.ReportComparisonRequest.$Shape;
        }

        namespace ReportComparisonRequest {

            /** Properties of a ReportComparisonRequest. */
            interface $Properties {

                /** ReportComparisonRequest clusterId */
                clusterId?: (string|null);

                /** ReportComparisonRequest toNodeId */
                toNodeId?: (number|null);

                /** ReportComparisonRequest comparison */
                comparison?: (raft.v1.Comparison.$Properties|null);

                /** ReportComparisonRequest outvotedNodeIds */
                outvotedNodeIds?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReportComparisonRequest. */
            type $Shape = raft.v1.ReportComparisonRequest.$Properties;
        }

        /**
         * Properties of a ReportComparisonResponse.
         * @deprecated Use raft.v1.ReportComparisonResponse.$Properties instead.
         */
        interface IReportComparisonResponse extends raft.v1.ReportComparisonResponse.$Properties {
        }

        /** Represents a ReportComparisonResponse. */
        class ReportComparisonResponse {

            /**
             * Constructs a new ReportComparisonResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ReportComparisonResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified ReportComparisonResponse message. Does not implicitly {@link raft.v1.ReportComparisonResponse.verify|verify} messages.
             * @param message ReportComparisonResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ReportComparisonResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReportComparisonResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ReportComparisonResponse & raft.v1.ReportComparisonResponse.$Shape} ReportComparisonResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ReportComparisonResponse & raft.v1.ReportComparisonResponse.$Shape;
        }

        namespace ReportComparisonResponse {

            /** Properties of a ReportComparisonResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReportComparisonResponse. */
            type $Shape = raft.v1.ReportComparisonResponse.$Properties;
        }

        /**
         * Properties of a StartCheckRequest.
         * @deprecated Use raft.v1.StartCheckRequest.$Properties instead.
         */
        interface IStartCheckRequest extends raft.v1.StartCheckRequest.$Properties {
        }

        /** Represents a StartCheckRequest. */
        class StartCheckRequest {

            /**
             * Constructs a new StartCheckRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.StartCheckRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StartCheckRequest id. */
            id: string;

            /**
             * Encodes the specified StartCheckRequest message. Does not implicitly {@link raft.v1.StartCheckRequest.verify|verify} messages.
             * @param message StartCheckRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.StartCheckRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StartCheckRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.StartCheckRequest & raft.v1.StartCheckRequest.$Shape} StartCheckRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.StartCheckRequest & raft.v1.StartCheckRequest.$Shape;
        }

        namespace StartCheckRequest {

            /** Properties of a StartCheckRequest. */
            interface $Properties {

                /** StartCheckRequest id */
                id?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StartCheckRequest. */
            type $Shape = raft.v1.StartCheckRequest.$Properties;
        }

        /**
         * Properties of a StartCheckResponse.
         * @deprecated Use raft.v1.StartCheckResponse.$Properties instead.
         */
        interface IStartCheckResponse extends raft.v1.StartCheckResponse.$Properties {
        }

        /** Represents a StartCheckResponse. */
        class StartCheckResponse {

            /**
             * Constructs a new StartCheckResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.StartCheckResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified StartCheckResponse message. Does not implicitly {@link raft.v1.StartCheckResponse.verify|verify} messages.
             * @param message StartCheckResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.StartCheckResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StartCheckResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.StartCheckResponse & raft.v1.StartCheckResponse.$Shape} StartCheckResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.StartCheckResponse & raft.v1.StartCheckResponse.$Shape;
        }

        namespace StartCheckResponse {

            /** Properties of a StartCheckResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StartCheckResponse. */
            type $Shape = raft.v1.StartCheckResponse.$Properties;
        }

        /**
         * Properties of a CheckSchedule.
         * @deprecated Use raft.v1.CheckSchedule.$Properties instead.
         */
        interface ICheckSchedule extends raft.v1.CheckSchedule.$Properties {
        }

        /** Represents a CheckSchedule. */
        class CheckSchedule {

            /**
             * Constructs a new CheckSchedule.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CheckSchedule.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CheckSchedule intervalSeconds. */
            intervalSeconds: number;

            /** CheckSchedule bytesPerSecond. */
            bytesPerSecond: number;

            /**
             * Encodes the specified CheckSchedule message. Does not implicitly {@link raft.v1.CheckSchedule.verify|verify} messages.
             * @param message CheckSchedule message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CheckSchedule.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CheckSchedule message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CheckSchedule & raft.v1.CheckSchedule.$Shape} CheckSchedule
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CheckSchedule & raft.v1.CheckSchedule.$Shape;
        }

        namespace CheckSchedule {

            /** Properties of a CheckSchedule. */
            interface $Properties {

                /** CheckSchedule intervalSeconds */
                intervalSeconds?: (number|null);

                /** CheckSchedule bytesPerSecond */
                bytesPerSecond?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CheckSchedule. */
            type $Shape = raft.v1.CheckSchedule.$Properties;
        }

        /**
         * Properties of an IntegrityStatus.
         * @deprecated Use raft.v1.IntegrityStatus.$Properties instead.
         */
        interface IIntegrityStatus extends raft.v1.IntegrityStatus.$Properties {
        }

        /** Represents an IntegrityStatus. */
        class IntegrityStatus {

            /**
             * Constructs a new IntegrityStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.IntegrityStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IntegrityStatus damage. */
            damage?: (raft.v1.Damage.$Properties|null);

            /** IntegrityStatus repairedValues. */
            repairedValues: number;

            /** IntegrityStatus runningScrub. */
            runningScrub?: (raft.v1.Scrub.$Properties|null);

            /** IntegrityStatus lastScrub. */
            lastScrub?: (raft.v1.Scrub.$Properties|null);

            /** IntegrityStatus runningComparison. */
            runningComparison?: (raft.v1.RunningComparison.$Properties|null);

            /** IntegrityStatus lastComparison. */
            lastComparison?: (raft.v1.Comparison.$Properties|null);

            /**
             * Encodes the specified IntegrityStatus message. Does not implicitly {@link raft.v1.IntegrityStatus.verify|verify} messages.
             * @param message IntegrityStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.IntegrityStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IntegrityStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.IntegrityStatus & raft.v1.IntegrityStatus.$Shape} IntegrityStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.IntegrityStatus & raft.v1.IntegrityStatus.$Shape;
        }

        namespace IntegrityStatus {

            /** Properties of an IntegrityStatus. */
            interface $Properties {

                /** IntegrityStatus damage */
                damage?: (raft.v1.Damage.$Properties|null);

                /** IntegrityStatus repairedValues */
                repairedValues?: (number|null);

                /** IntegrityStatus runningScrub */
                runningScrub?: (raft.v1.Scrub.$Properties|null);

                /** IntegrityStatus lastScrub */
                lastScrub?: (raft.v1.Scrub.$Properties|null);

                /** IntegrityStatus runningComparison */
                runningComparison?: (raft.v1.RunningComparison.$Properties|null);

                /** IntegrityStatus lastComparison */
                lastComparison?: (raft.v1.Comparison.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IntegrityStatus. */
            type $Shape = raft.v1.IntegrityStatus.$Properties;
        }

        /**
         * Properties of a Damage.
         * @deprecated Use raft.v1.Damage.$Properties instead.
         */
        interface IDamage extends raft.v1.Damage.$Properties {
        }

        /** Represents a Damage. */
        class Damage {

            /**
             * Constructs a new Damage.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Damage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Damage kind. */
            kind: raft.v1.Damage.Kind;

            /** Damage description. */
            description: string;

            /** Damage values. */
            values: number;

            /** Damage keys. */
            keys: raft.v1.DamagedKey.$Properties[];

            /** Damage foundAtSeconds. */
            foundAtSeconds: number;

            /** Damage stopped. */
            stopped: boolean;

            /**
             * Encodes the specified Damage message. Does not implicitly {@link raft.v1.Damage.verify|verify} messages.
             * @param message Damage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Damage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Damage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Damage & raft.v1.Damage.$Shape} Damage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Damage & raft.v1.Damage.$Shape;
        }

        namespace Damage {

            /** Properties of a Damage. */
            interface $Properties {

                /** Damage kind */
                kind?: (raft.v1.Damage.Kind|null);

                /** Damage description */
                description?: (string|null);

                /** Damage values */
                values?: (number|null);

                /** Damage keys */
                keys?: (raft.v1.DamagedKey.$Properties[]|null);

                /** Damage foundAtSeconds */
                foundAtSeconds?: (number|null);

                /** Damage stopped */
                stopped?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Damage. */
            type $Shape = raft.v1.Damage.$Properties;

            /** Kind enum. */
            enum Kind {

                /** KIND_UNSPECIFIED value */
                KIND_UNSPECIFIED = 0,

                /** REPAIRING value */
                REPAIRING = 1,

                /** NO_GOOD_COPY value */
                NO_GOOD_COPY = 2,

                /** PERMANENT value */
                PERMANENT = 3
            }
        }

        /**
         * Properties of a DamagedKey.
         * @deprecated Use raft.v1.DamagedKey.$Properties instead.
         */
        interface IDamagedKey extends raft.v1.DamagedKey.$Properties {
        }

        /** Represents a DamagedKey. */
        class DamagedKey {

            /**
             * Constructs a new DamagedKey.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DamagedKey.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DamagedKey key. */
            key: Uint8Array;

            /** DamagedKey modRevision. */
            modRevision: number;

            /**
             * Encodes the specified DamagedKey message. Does not implicitly {@link raft.v1.DamagedKey.verify|verify} messages.
             * @param message DamagedKey message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DamagedKey.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DamagedKey message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DamagedKey & raft.v1.DamagedKey.$Shape} DamagedKey
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DamagedKey & raft.v1.DamagedKey.$Shape;
        }

        namespace DamagedKey {

            /** Properties of a DamagedKey. */
            interface $Properties {

                /** DamagedKey key */
                key?: (Uint8Array|null);

                /** DamagedKey modRevision */
                modRevision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DamagedKey. */
            type $Shape = raft.v1.DamagedKey.$Properties;
        }

        /**
         * Properties of a Scrub.
         * @deprecated Use raft.v1.Scrub.$Properties instead.
         */
        interface IScrub extends raft.v1.Scrub.$Properties {
        }

        /** Represents a Scrub. */
        class Scrub {

            /**
             * Constructs a new Scrub.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Scrub.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Scrub ids. */
            ids: string[];

            /** Scrub startedAtSeconds. */
            startedAtSeconds: number;

            /** Scrub finishedAtSeconds. */
            finishedAtSeconds: number;

            /** Scrub bytesRead. */
            bytesRead: number;

            /** Scrub bytesExpected. */
            bytesExpected: number;

            /** Scrub damagedValues. */
            damagedValues: number;

            /** Scrub passed. */
            passed: boolean;

            /**
             * Encodes the specified Scrub message. Does not implicitly {@link raft.v1.Scrub.verify|verify} messages.
             * @param message Scrub message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Scrub.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Scrub message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Scrub & raft.v1.Scrub.$Shape} Scrub
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Scrub & raft.v1.Scrub.$Shape;
        }

        namespace Scrub {

            /** Properties of a Scrub. */
            interface $Properties {

                /** Scrub ids */
                ids?: (string[]|null);

                /** Scrub startedAtSeconds */
                startedAtSeconds?: (number|null);

                /** Scrub finishedAtSeconds */
                finishedAtSeconds?: (number|null);

                /** Scrub bytesRead */
                bytesRead?: (number|null);

                /** Scrub bytesExpected */
                bytesExpected?: (number|null);

                /** Scrub damagedValues */
                damagedValues?: (number|null);

                /** Scrub passed */
                passed?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Scrub. */
            type $Shape = raft.v1.Scrub.$Properties;
        }

        /**
         * Properties of a RunningComparison.
         * @deprecated Use raft.v1.RunningComparison.$Properties instead.
         */
        interface IRunningComparison extends raft.v1.RunningComparison.$Properties {
        }

        /** Represents a RunningComparison. */
        class RunningComparison {

            /**
             * Constructs a new RunningComparison.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RunningComparison.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RunningComparison ids. */
            ids: string[];

            /** RunningComparison round. */
            round: number;

            /** RunningComparison bytesHashed. */
            bytesHashed: number;

            /**
             * Encodes the specified RunningComparison message. Does not implicitly {@link raft.v1.RunningComparison.verify|verify} messages.
             * @param message RunningComparison message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RunningComparison.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RunningComparison message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RunningComparison & raft.v1.RunningComparison.$Shape} RunningComparison
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RunningComparison & raft.v1.RunningComparison.$Shape;
        }

        namespace RunningComparison {

            /** Properties of a RunningComparison. */
            interface $Properties {

                /** RunningComparison ids */
                ids?: (string[]|null);

                /** RunningComparison round */
                round?: (number|null);

                /** RunningComparison bytesHashed */
                bytesHashed?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RunningComparison. */
            type $Shape = raft.v1.RunningComparison.$Properties;
        }

        /**
         * Properties of a Comparison.
         * @deprecated Use raft.v1.Comparison.$Properties instead.
         */
        interface IComparison extends raft.v1.Comparison.$Properties {
        }

        /** Represents a Comparison. */
        class Comparison {

            /**
             * Constructs a new Comparison.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Comparison.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Comparison ids. */
            ids: string[];

            /** Comparison finishedAtSeconds. */
            finishedAtSeconds: number;

            /** Comparison outcome. */
            outcome: raft.v1.Comparison.Outcome;

            /** Comparison index. */
            index: number;

            /** Comparison members. */
            members: raft.v1.MemberHash.$Properties[];

            /**
             * Encodes the specified Comparison message. Does not implicitly {@link raft.v1.Comparison.verify|verify} messages.
             * @param message Comparison message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Comparison.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Comparison message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Comparison & raft.v1.Comparison.$Shape} Comparison
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Comparison & raft.v1.Comparison.$Shape;
        }

        namespace Comparison {

            /** Properties of a Comparison. */
            interface $Properties {

                /** Comparison ids */
                ids?: (string[]|null);

                /** Comparison finishedAtSeconds */
                finishedAtSeconds?: (number|null);

                /** Comparison outcome */
                outcome?: (raft.v1.Comparison.Outcome|null);

                /** Comparison index */
                index?: (number|null);

                /** Comparison members */
                members?: (raft.v1.MemberHash.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Comparison. */
            type $Shape = raft.v1.Comparison.$Properties;

            /** Outcome enum. */
            enum Outcome {

                /** OUTCOME_UNSPECIFIED value */
                OUTCOME_UNSPECIFIED = 0,

                /** EQUAL value */
                EQUAL = 1,

                /** DIFFERENT value */
                DIFFERENT = 2,

                /** INCOMPLETE value */
                INCOMPLETE = 3
            }
        }

        /**
         * Properties of a MemberHash.
         * @deprecated Use raft.v1.MemberHash.$Properties instead.
         */
        interface IMemberHash extends raft.v1.MemberHash.$Properties {
        }

        /** Represents a MemberHash. */
        class MemberHash {

            /**
             * Constructs a new MemberHash.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MemberHash.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberHash nodeId. */
            nodeId: number;

            /** MemberHash hash. */
            hash: Uint8Array;

            /** MemberHash problem. */
            problem: string;

            /**
             * Encodes the specified MemberHash message. Does not implicitly {@link raft.v1.MemberHash.verify|verify} messages.
             * @param message MemberHash message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MemberHash.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberHash message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MemberHash & raft.v1.MemberHash.$Shape} MemberHash
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MemberHash & raft.v1.MemberHash.$Shape;
        }

        namespace MemberHash {

            /** Properties of a MemberHash. */
            interface $Properties {

                /** MemberHash nodeId */
                nodeId?: (number|null);

                /** MemberHash hash */
                hash?: (Uint8Array|null);

                /** MemberHash problem */
                problem?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberHash. */
            type $Shape = raft.v1.MemberHash.$Properties;
        }

        /**
         * Properties of a ListFailedTimersRequest.
         * @deprecated Use raft.v1.ListFailedTimersRequest.$Properties instead.
         */
        interface IListFailedTimersRequest extends raft.v1.ListFailedTimersRequest.$Properties {
        }

        /** Represents a ListFailedTimersRequest. */
        class ListFailedTimersRequest {

            /**
             * Constructs a new ListFailedTimersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListFailedTimersRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListFailedTimersRequest after. */
            after: string;

            /**
             * Encodes the specified ListFailedTimersRequest message. Does not implicitly {@link raft.v1.ListFailedTimersRequest.verify|verify} messages.
             * @param message ListFailedTimersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListFailedTimersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListFailedTimersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListFailedTimersRequest & raft.v1.ListFailedTimersRequest.$Shape} ListFailedTimersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListFailedTimersRequest & raft.v1.ListFailedTimersRequest.$Shape;
        }

        namespace ListFailedTimersRequest {

            /** Properties of a ListFailedTimersRequest. */
            interface $Properties {

                /** ListFailedTimersRequest after */
                after?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListFailedTimersRequest. */
            type $Shape = raft.v1.ListFailedTimersRequest.$Properties;
        }

        /**
         * Properties of a ListFailedTimersResponse.
         * @deprecated Use raft.v1.ListFailedTimersResponse.$Properties instead.
         */
        interface IListFailedTimersResponse extends raft.v1.ListFailedTimersResponse.$Properties {
        }

        /** Represents a ListFailedTimersResponse. */
        class ListFailedTimersResponse {

            /**
             * Constructs a new ListFailedTimersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListFailedTimersResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListFailedTimersResponse timers. */
            timers: raft.v1.FailedTimer.$Properties[];

            /**
             * Encodes the specified ListFailedTimersResponse message. Does not implicitly {@link raft.v1.ListFailedTimersResponse.verify|verify} messages.
             * @param message ListFailedTimersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListFailedTimersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListFailedTimersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListFailedTimersResponse & raft.v1.ListFailedTimersResponse.$Shape} ListFailedTimersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListFailedTimersResponse & raft.v1.ListFailedTimersResponse.$Shape;
        }

        namespace ListFailedTimersResponse {

            /** Properties of a ListFailedTimersResponse. */
            interface $Properties {

                /** ListFailedTimersResponse timers */
                timers?: (raft.v1.FailedTimer.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListFailedTimersResponse. */
            type $Shape = raft.v1.ListFailedTimersResponse.$Properties;
        }

        /**
         * Properties of a FailedTimer.
         * @deprecated Use raft.v1.FailedTimer.$Properties instead.
         */
        interface IFailedTimer extends raft.v1.FailedTimer.$Properties {
        }

        /** Represents a FailedTimer. */
        class FailedTimer {

            /**
             * Constructs a new FailedTimer.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FailedTimer.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FailedTimer name. */
            name: string;

            /** FailedTimer dueMs. */
            dueMs: number;

            /** FailedTimer failedMs. */
            failedMs: number;

            /** FailedTimer code. */
            code: string;

            /** FailedTimer message. */
            message: string;

            /** FailedTimer command. */
            command: string;

            /** FailedTimer isCut. */
            isCut: boolean;

            /**
             * Encodes the specified FailedTimer message. Does not implicitly {@link raft.v1.FailedTimer.verify|verify} messages.
             * @param message FailedTimer message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FailedTimer.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FailedTimer message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FailedTimer & raft.v1.FailedTimer.$Shape} FailedTimer
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FailedTimer & raft.v1.FailedTimer.$Shape;
        }

        namespace FailedTimer {

            /** Properties of a FailedTimer. */
            interface $Properties {

                /** FailedTimer name */
                name?: (string|null);

                /** FailedTimer dueMs */
                dueMs?: (number|null);

                /** FailedTimer failedMs */
                failedMs?: (number|null);

                /** FailedTimer code */
                code?: (string|null);

                /** FailedTimer message */
                message?: (string|null);

                /** FailedTimer command */
                command?: (string|null);

                /** FailedTimer isCut */
                isCut?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FailedTimer. */
            type $Shape = raft.v1.FailedTimer.$Properties;
        }

        /**
         * Properties of a ResolveTimerRequest.
         * @deprecated Use raft.v1.ResolveTimerRequest.$Properties instead.
         */
        interface IResolveTimerRequest extends raft.v1.ResolveTimerRequest.$Properties {
        }

        /** Represents a ResolveTimerRequest. */
        class ResolveTimerRequest {

            /**
             * Constructs a new ResolveTimerRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ResolveTimerRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ResolveTimerRequest name. */
            name: string;

            /** ResolveTimerRequest discard. */
            discard: boolean;

            /**
             * Encodes the specified ResolveTimerRequest message. Does not implicitly {@link raft.v1.ResolveTimerRequest.verify|verify} messages.
             * @param message ResolveTimerRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ResolveTimerRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ResolveTimerRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ResolveTimerRequest & raft.v1.ResolveTimerRequest.$Shape} ResolveTimerRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ResolveTimerRequest & raft.v1.ResolveTimerRequest.$Shape;
        }

        namespace ResolveTimerRequest {

            /** Properties of a ResolveTimerRequest. */
            interface $Properties {

                /** ResolveTimerRequest name */
                name?: (string|null);

                /** ResolveTimerRequest discard */
                discard?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ResolveTimerRequest. */
            type $Shape = raft.v1.ResolveTimerRequest.$Properties;
        }

        /**
         * Properties of a ResolveTimerResponse.
         * @deprecated Use raft.v1.ResolveTimerResponse.$Properties instead.
         */
        interface IResolveTimerResponse extends raft.v1.ResolveTimerResponse.$Properties {
        }

        /** Represents a ResolveTimerResponse. */
        class ResolveTimerResponse {

            /**
             * Constructs a new ResolveTimerResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ResolveTimerResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ResolveTimerResponse failure. */
            failure: string;

            /**
             * Encodes the specified ResolveTimerResponse message. Does not implicitly {@link raft.v1.ResolveTimerResponse.verify|verify} messages.
             * @param message ResolveTimerResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ResolveTimerResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ResolveTimerResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ResolveTimerResponse & raft.v1.ResolveTimerResponse.$Shape} ResolveTimerResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ResolveTimerResponse & raft.v1.ResolveTimerResponse.$Shape;
        }

        namespace ResolveTimerResponse {

            /** Properties of a ResolveTimerResponse. */
            interface $Properties {

                /** ResolveTimerResponse failure */
                failure?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ResolveTimerResponse. */
            type $Shape = raft.v1.ResolveTimerResponse.$Properties;
        }

        /**
         * Properties of a BrowseRequest.
         * @deprecated Use raft.v1.BrowseRequest.$Properties instead.
         */
        interface IBrowseRequest extends raft.v1.BrowseRequest.$Properties {
        }

        /** Represents a BrowseRequest. */
        class BrowseRequest {

            /**
             * Constructs a new BrowseRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.BrowseRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrowseRequest prefix. */
            prefix: string;

            /** BrowseRequest start. */
            start: string;

            /** BrowseRequest limit. */
            limit: number;

            /**
             * Encodes the specified BrowseRequest message. Does not implicitly {@link raft.v1.BrowseRequest.verify|verify} messages.
             * @param message BrowseRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.BrowseRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrowseRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.BrowseRequest & raft.v1.BrowseRequest.$Shape} BrowseRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.BrowseRequest & raft.v1.BrowseRequest.$Shape;
        }

        namespace BrowseRequest {

            /** Properties of a BrowseRequest. */
            interface $Properties {

                /** BrowseRequest prefix */
                prefix?: (string|null);

                /** BrowseRequest start */
                start?: (string|null);

                /** BrowseRequest limit */
                limit?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrowseRequest. */
            type $Shape = raft.v1.BrowseRequest.$Properties;
        }

        /**
         * Properties of a BrowseResponse.
         * @deprecated Use raft.v1.BrowseResponse.$Properties instead.
         */
        interface IBrowseResponse extends raft.v1.BrowseResponse.$Properties {
        }

        /** Represents a BrowseResponse. */
        class BrowseResponse {

            /**
             * Constructs a new BrowseResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.BrowseResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrowseResponse rows. */
            rows: raft.v1.BrowsedRow.$Properties[];

            /** BrowseResponse next. */
            next: string;

            /**
             * Encodes the specified BrowseResponse message. Does not implicitly {@link raft.v1.BrowseResponse.verify|verify} messages.
             * @param message BrowseResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.BrowseResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrowseResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.BrowseResponse & raft.v1.BrowseResponse.$Shape} BrowseResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.BrowseResponse & raft.v1.BrowseResponse.$Shape;
        }

        namespace BrowseResponse {

            /** Properties of a BrowseResponse. */
            interface $Properties {

                /** BrowseResponse rows */
                rows?: (raft.v1.BrowsedRow.$Properties[]|null);

                /** BrowseResponse next */
                next?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrowseResponse. */
            type $Shape = raft.v1.BrowseResponse.$Properties;
        }

        /**
         * Properties of a BrowsedRow.
         * @deprecated Use raft.v1.BrowsedRow.$Properties instead.
         */
        interface IBrowsedRow extends raft.v1.BrowsedRow.$Properties {
        }

        /** Represents a BrowsedRow. */
        class BrowsedRow {

            /**
             * Constructs a new BrowsedRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.BrowsedRow.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** BrowsedRow key. */
            key: string;

            /** BrowsedRow value. */
            value: string;

            /** BrowsedRow isCut. */
            isCut: boolean;

            /**
             * Encodes the specified BrowsedRow message. Does not implicitly {@link raft.v1.BrowsedRow.verify|verify} messages.
             * @param message BrowsedRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.BrowsedRow.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a BrowsedRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.BrowsedRow & raft.v1.BrowsedRow.$Shape} BrowsedRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.BrowsedRow & raft.v1.BrowsedRow.$Shape;
        }

        namespace BrowsedRow {

            /** Properties of a BrowsedRow. */
            interface $Properties {

                /** BrowsedRow key */
                key?: (string|null);

                /** BrowsedRow value */
                value?: (string|null);

                /** BrowsedRow isCut */
                isCut?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a BrowsedRow. */
            type $Shape = raft.v1.BrowsedRow.$Properties;
        }

        /**
         * Properties of a MachineStatus.
         * @deprecated Use raft.v1.MachineStatus.$Properties instead.
         */
        interface IMachineStatus extends raft.v1.MachineStatus.$Properties {
        }

        /** Represents a MachineStatus. */
        class MachineStatus {

            /**
             * Constructs a new MachineStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MachineStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MachineStatus rulesVersion. */
            rulesVersion: number;

            /** MachineStatus knownRulesVersion. */
            knownRulesVersion: number;

            /** MachineStatus codeHash. */
            codeHash: string;

            /** MachineStatus isEmbedded. */
            isEmbedded: boolean;

            /** MachineStatus timers. */
            timers?: (raft.v1.Timers.$Properties|null);

            /** MachineStatus clockSkewMs. */
            clockSkewMs: number;

            /** MachineStatus writeDifferences. */
            writeDifferences: raft.v1.WriteDifference.$Properties[];

            /** MachineStatus timeZone. */
            timeZone: string;

            /** MachineStatus locale. */
            locale: string;

            /** MachineStatus indexes. */
            indexes: raft.v1.IndexStatus.$Properties[];

            /** MachineStatus calls. */
            calls: raft.v1.CallTotals.$Properties[];

            /** MachineStatus allowedRulesVersion. */
            allowedRulesVersion: number;

            /** MachineStatus awaitsRollout. */
            awaitsRollout: boolean;

            /**
             * Encodes the specified MachineStatus message. Does not implicitly {@link raft.v1.MachineStatus.verify|verify} messages.
             * @param message MachineStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MachineStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MachineStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MachineStatus & raft.v1.MachineStatus.$Shape} MachineStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MachineStatus & raft.v1.MachineStatus.$Shape;
        }

        namespace MachineStatus {

            /** Properties of a MachineStatus. */
            interface $Properties {

                /** MachineStatus rulesVersion */
                rulesVersion?: (number|null);

                /** MachineStatus knownRulesVersion */
                knownRulesVersion?: (number|null);

                /** MachineStatus codeHash */
                codeHash?: (string|null);

                /** MachineStatus isEmbedded */
                isEmbedded?: (boolean|null);

                /** MachineStatus timers */
                timers?: (raft.v1.Timers.$Properties|null);

                /** MachineStatus clockSkewMs */
                clockSkewMs?: (number|null);

                /** MachineStatus writeDifferences */
                writeDifferences?: (raft.v1.WriteDifference.$Properties[]|null);

                /** MachineStatus timeZone */
                timeZone?: (string|null);

                /** MachineStatus locale */
                locale?: (string|null);

                /** MachineStatus indexes */
                indexes?: (raft.v1.IndexStatus.$Properties[]|null);

                /** MachineStatus calls */
                calls?: (raft.v1.CallTotals.$Properties[]|null);

                /** MachineStatus allowedRulesVersion */
                allowedRulesVersion?: (number|null);

                /** MachineStatus awaitsRollout */
                awaitsRollout?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MachineStatus. */
            type $Shape = raft.v1.MachineStatus.$Properties;
        }

        /**
         * Properties of an IndexStatus.
         * @deprecated Use raft.v1.IndexStatus.$Properties instead.
         */
        interface IIndexStatus extends raft.v1.IndexStatus.$Properties {
        }

        /** Represents an IndexStatus. */
        class IndexStatus {

            /**
             * Constructs a new IndexStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.IndexStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** IndexStatus name. */
            name: string;

            /** IndexStatus declaration. */
            declaration: string;

            /** IndexStatus state. */
            state: string;

            /** IndexStatus rows. */
            rows: number;

            /** IndexStatus problem. */
            problem: string;

            /**
             * Encodes the specified IndexStatus message. Does not implicitly {@link raft.v1.IndexStatus.verify|verify} messages.
             * @param message IndexStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.IndexStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an IndexStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.IndexStatus & raft.v1.IndexStatus.$Shape} IndexStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.IndexStatus & raft.v1.IndexStatus.$Shape;
        }

        namespace IndexStatus {

            /** Properties of an IndexStatus. */
            interface $Properties {

                /** IndexStatus name */
                name?: (string|null);

                /** IndexStatus declaration */
                declaration?: (string|null);

                /** IndexStatus state */
                state?: (string|null);

                /** IndexStatus rows */
                rows?: (number|null);

                /** IndexStatus problem */
                problem?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an IndexStatus. */
            type $Shape = raft.v1.IndexStatus.$Properties;
        }

        /**
         * Properties of a CallTotals.
         * @deprecated Use raft.v1.CallTotals.$Properties instead.
         */
        interface ICallTotals extends raft.v1.CallTotals.$Properties {
        }

        /** Represents a CallTotals. */
        class CallTotals {

            /**
             * Constructs a new CallTotals.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CallTotals.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallTotals kind. */
            kind: string;

            /** CallTotals name. */
            name: string;

            /** CallTotals outcomes. */
            outcomes: raft.v1.CallOutcome.$Properties[];

            /** CallTotals seconds. */
            seconds: number;

            /**
             * Encodes the specified CallTotals message. Does not implicitly {@link raft.v1.CallTotals.verify|verify} messages.
             * @param message CallTotals message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CallTotals.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallTotals message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CallTotals & raft.v1.CallTotals.$Shape} CallTotals
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CallTotals & raft.v1.CallTotals.$Shape;
        }

        namespace CallTotals {

            /** Properties of a CallTotals. */
            interface $Properties {

                /** CallTotals kind */
                kind?: (string|null);

                /** CallTotals name */
                name?: (string|null);

                /** CallTotals outcomes */
                outcomes?: (raft.v1.CallOutcome.$Properties[]|null);

                /** CallTotals seconds */
                seconds?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallTotals. */
            type $Shape = raft.v1.CallTotals.$Properties;
        }

        /**
         * Properties of a CallOutcome.
         * @deprecated Use raft.v1.CallOutcome.$Properties instead.
         */
        interface ICallOutcome extends raft.v1.CallOutcome.$Properties {
        }

        /** Represents a CallOutcome. */
        class CallOutcome {

            /**
             * Constructs a new CallOutcome.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CallOutcome.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CallOutcome outcome. */
            outcome: string;

            /** CallOutcome count. */
            count: number;

            /**
             * Encodes the specified CallOutcome message. Does not implicitly {@link raft.v1.CallOutcome.verify|verify} messages.
             * @param message CallOutcome message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CallOutcome.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CallOutcome message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CallOutcome & raft.v1.CallOutcome.$Shape} CallOutcome
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CallOutcome & raft.v1.CallOutcome.$Shape;
        }

        namespace CallOutcome {

            /** Properties of a CallOutcome. */
            interface $Properties {

                /** CallOutcome outcome */
                outcome?: (string|null);

                /** CallOutcome count */
                count?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CallOutcome. */
            type $Shape = raft.v1.CallOutcome.$Properties;
        }

        /**
         * Properties of a Timers.
         * @deprecated Use raft.v1.Timers.$Properties instead.
         */
        interface ITimers extends raft.v1.Timers.$Properties {
        }

        /** Represents a Timers. */
        class Timers {

            /**
             * Constructs a new Timers.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Timers.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Timers pending. */
            pending: number;

            /** Timers failed. */
            failed: number;

            /** Timers kept. */
            kept: number;

            /**
             * Encodes the specified Timers message. Does not implicitly {@link raft.v1.Timers.verify|verify} messages.
             * @param message Timers message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Timers.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Timers message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Timers & raft.v1.Timers.$Shape} Timers
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Timers & raft.v1.Timers.$Shape;
        }

        namespace Timers {

            /** Properties of a Timers. */
            interface $Properties {

                /** Timers pending */
                pending?: (number|null);

                /** Timers failed */
                failed?: (number|null);

                /** Timers kept */
                kept?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Timers. */
            type $Shape = raft.v1.Timers.$Properties;
        }

        /**
         * Properties of a WriteDifference.
         * @deprecated Use raft.v1.WriteDifference.$Properties instead.
         */
        interface IWriteDifference extends raft.v1.WriteDifference.$Properties {
        }

        /** Represents a WriteDifference. */
        class WriteDifference {

            /**
             * Constructs a new WriteDifference.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.WriteDifference.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** WriteDifference nodeId. */
            nodeId: number;

            /** WriteDifference index. */
            index: number;

            /** WriteDifference isFirst. */
            isFirst: boolean;

            /**
             * Encodes the specified WriteDifference message. Does not implicitly {@link raft.v1.WriteDifference.verify|verify} messages.
             * @param message WriteDifference message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.WriteDifference.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a WriteDifference message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.WriteDifference & raft.v1.WriteDifference.$Shape} WriteDifference
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.WriteDifference & raft.v1.WriteDifference.$Shape;
        }

        namespace WriteDifference {

            /** Properties of a WriteDifference. */
            interface $Properties {

                /** WriteDifference nodeId */
                nodeId?: (number|null);

                /** WriteDifference index */
                index?: (number|null);

                /** WriteDifference isFirst */
                isFirst?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a WriteDifference. */
            type $Shape = raft.v1.WriteDifference.$Properties;
        }

        /**
         * Properties of a UserLimits.
         * @deprecated Use raft.v1.UserLimits.$Properties instead.
         */
        interface IUserLimits extends raft.v1.UserLimits.$Properties {
        }

        /** Represents a UserLimits. */
        class UserLimits {

            /**
             * Constructs a new UserLimits.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UserLimits.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UserLimits storageBytes. */
            storageBytes: number;

            /** UserLimits watches. */
            watches: number;

            /** UserLimits callsPerSecond. */
            callsPerSecond: number;

            /**
             * Encodes the specified UserLimits message. Does not implicitly {@link raft.v1.UserLimits.verify|verify} messages.
             * @param message UserLimits message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UserLimits.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UserLimits message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UserLimits & raft.v1.UserLimits.$Shape} UserLimits
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UserLimits & raft.v1.UserLimits.$Shape;
        }

        namespace UserLimits {

            /** Properties of a UserLimits. */
            interface $Properties {

                /** UserLimits storageBytes */
                storageBytes?: (number|null);

                /** UserLimits watches */
                watches?: (number|null);

                /** UserLimits callsPerSecond */
                callsPerSecond?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UserLimits. */
            type $Shape = raft.v1.UserLimits.$Properties;
        }

        /** UserAccess enum. */
        enum UserAccess {

            /** USER_ACCESS_UNSPECIFIED value */
            USER_ACCESS_UNSPECIFIED = 0,

            /** USER_ACCESS_TENANT value */
            USER_ACCESS_TENANT = 1,

            /** USER_ACCESS_ROOT value */
            USER_ACCESS_ROOT = 2,

            /** USER_ACCESS_RANGES value */
            USER_ACCESS_RANGES = 3
        }

        /**
         * Properties of a UserRange.
         * @deprecated Use raft.v1.UserRange.$Properties instead.
         */
        interface IUserRange extends raft.v1.UserRange.$Properties {
        }

        /** Represents a UserRange. */
        class UserRange {

            /**
             * Constructs a new UserRange.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UserRange.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UserRange key. */
            key: Uint8Array;

            /** UserRange rangeEnd. */
            rangeEnd: Uint8Array;

            /** UserRange read. */
            read: boolean;

            /** UserRange write. */
            write: boolean;

            /**
             * Encodes the specified UserRange message. Does not implicitly {@link raft.v1.UserRange.verify|verify} messages.
             * @param message UserRange message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UserRange.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UserRange message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UserRange & raft.v1.UserRange.$Shape} UserRange
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UserRange & raft.v1.UserRange.$Shape;
        }

        namespace UserRange {

            /** Properties of a UserRange. */
            interface $Properties {

                /** UserRange key */
                key?: (Uint8Array|null);

                /** UserRange rangeEnd */
                rangeEnd?: (Uint8Array|null);

                /** UserRange read */
                read?: (boolean|null);

                /** UserRange write */
                write?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UserRange. */
            type $Shape = raft.v1.UserRange.$Properties;
        }

        /**
         * Properties of a ManagedUser.
         * @deprecated Use raft.v1.ManagedUser.$Properties instead.
         */
        interface IManagedUser extends raft.v1.ManagedUser.$Properties {
        }

        /** Represents a ManagedUser. */
        class ManagedUser {

            /**
             * Constructs a new ManagedUser.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ManagedUser.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ManagedUser name. */
            name: string;

            /** ManagedUser access. */
            access: raft.v1.UserAccess;

            /** ManagedUser keyPrefix. */
            keyPrefix: string;

            /** ManagedUser ranges. */
            ranges: raft.v1.UserRange.$Properties[];

            /** ManagedUser limits. */
            limits?: (raft.v1.UserLimits.$Properties|null);

            /** ManagedUser acceptsCertificates. */
            acceptsCertificates: boolean;

            /** ManagedUser certificatesNotBeforeSeconds. */
            certificatesNotBeforeSeconds: number;

            /** ManagedUser revocation. */
            revocation: string;

            /** ManagedUser command. */
            command: string;

            /**
             * Encodes the specified ManagedUser message. Does not implicitly {@link raft.v1.ManagedUser.verify|verify} messages.
             * @param message ManagedUser message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ManagedUser.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ManagedUser message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ManagedUser & raft.v1.ManagedUser.$Shape} ManagedUser
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ManagedUser & raft.v1.ManagedUser.$Shape;
        }

        namespace ManagedUser {

            /** Properties of a ManagedUser. */
            interface $Properties {

                /** ManagedUser name */
                name?: (string|null);

                /** ManagedUser access */
                access?: (raft.v1.UserAccess|null);

                /** ManagedUser keyPrefix */
                keyPrefix?: (string|null);

                /** ManagedUser ranges */
                ranges?: (raft.v1.UserRange.$Properties[]|null);

                /** ManagedUser limits */
                limits?: (raft.v1.UserLimits.$Properties|null);

                /** ManagedUser acceptsCertificates */
                acceptsCertificates?: (boolean|null);

                /** ManagedUser certificatesNotBeforeSeconds */
                certificatesNotBeforeSeconds?: (number|null);

                /** ManagedUser revocation */
                revocation?: (string|null);

                /** ManagedUser command */
                command?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ManagedUser. */
            type $Shape = raft.v1.ManagedUser.$Properties;
        }

        /**
         * Properties of a PutUserRequest.
         * @deprecated Use raft.v1.PutUserRequest.$Properties instead.
         */
        interface IPutUserRequest extends raft.v1.PutUserRequest.$Properties {
        }

        /** Represents a PutUserRequest. */
        class PutUserRequest {

            /**
             * Constructs a new PutUserRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.PutUserRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PutUserRequest user. */
            user?: (raft.v1.ManagedUser.$Properties|null);

            /** PutUserRequest password. */
            password: string;

            /** PutUserRequest previousPasswordUntilSeconds. */
            previousPasswordUntilSeconds: number;

            /** PutUserRequest owner. */
            owner?: (raft.v1.TenantOwner.$Properties|null);

            /** PutUserRequest usersCopy. */
            usersCopy?: (raft.v1.UsersCopy.$Properties|null);

            /**
             * Encodes the specified PutUserRequest message. Does not implicitly {@link raft.v1.PutUserRequest.verify|verify} messages.
             * @param message PutUserRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.PutUserRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PutUserRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.PutUserRequest & raft.v1.PutUserRequest.$Shape} PutUserRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.PutUserRequest & raft.v1.PutUserRequest.$Shape;
        }

        namespace PutUserRequest {

            /** Properties of a PutUserRequest. */
            interface $Properties {

                /** PutUserRequest user */
                user?: (raft.v1.ManagedUser.$Properties|null);

                /** PutUserRequest password */
                password?: (string|null);

                /** PutUserRequest previousPasswordUntilSeconds */
                previousPasswordUntilSeconds?: (number|null);

                /** PutUserRequest owner */
                owner?: (raft.v1.TenantOwner.$Properties|null);

                /** PutUserRequest usersCopy */
                usersCopy?: (raft.v1.UsersCopy.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PutUserRequest. */
            type $Shape = raft.v1.PutUserRequest.$Properties;
        }

        /**
         * Properties of a TenantOwner.
         * @deprecated Use raft.v1.TenantOwner.$Properties instead.
         */
        interface ITenantOwner extends raft.v1.TenantOwner.$Properties {
        }

        /** Represents a TenantOwner. */
        class TenantOwner {

            /**
             * Constructs a new TenantOwner.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TenantOwner.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TenantOwner namespaceUid. */
            namespaceUid: string;

            /** TenantOwner clusterNamespaceUid. */
            clusterNamespaceUid: string;

            /**
             * Encodes the specified TenantOwner message. Does not implicitly {@link raft.v1.TenantOwner.verify|verify} messages.
             * @param message TenantOwner message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TenantOwner.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TenantOwner message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TenantOwner & raft.v1.TenantOwner.$Shape} TenantOwner
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TenantOwner & raft.v1.TenantOwner.$Shape;
        }

        namespace TenantOwner {

            /** Properties of a TenantOwner. */
            interface $Properties {

                /** TenantOwner namespaceUid */
                namespaceUid?: (string|null);

                /** TenantOwner clusterNamespaceUid */
                clusterNamespaceUid?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TenantOwner. */
            type $Shape = raft.v1.TenantOwner.$Properties;
        }

        /**
         * Properties of a PutUserResponse.
         * @deprecated Use raft.v1.PutUserResponse.$Properties instead.
         */
        interface IPutUserResponse extends raft.v1.PutUserResponse.$Properties {
        }

        /** Represents a PutUserResponse. */
        class PutUserResponse {

            /**
             * Constructs a new PutUserResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.PutUserResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified PutUserResponse message. Does not implicitly {@link raft.v1.PutUserResponse.verify|verify} messages.
             * @param message PutUserResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.PutUserResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PutUserResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.PutUserResponse & raft.v1.PutUserResponse.$Shape} PutUserResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.PutUserResponse & raft.v1.PutUserResponse.$Shape;
        }

        namespace PutUserResponse {

            /** Properties of a PutUserResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PutUserResponse. */
            type $Shape = raft.v1.PutUserResponse.$Properties;
        }

        /**
         * Properties of a RestrictUserRequest.
         * @deprecated Use raft.v1.RestrictUserRequest.$Properties instead.
         */
        interface IRestrictUserRequest extends raft.v1.RestrictUserRequest.$Properties {
        }

        /** Represents a RestrictUserRequest. */
        class RestrictUserRequest {

            /**
             * Constructs a new RestrictUserRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RestrictUserRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** RestrictUserRequest name. */
            name: string;

            /** RestrictUserRequest maxLimits. */
            maxLimits?: (raft.v1.UserLimits.$Properties|null);

            /** RestrictUserRequest narrowsRanges. */
            narrowsRanges: boolean;

            /** RestrictUserRequest ranges. */
            ranges: raft.v1.UserRange.$Properties[];

            /**
             * Encodes the specified RestrictUserRequest message. Does not implicitly {@link raft.v1.RestrictUserRequest.verify|verify} messages.
             * @param message RestrictUserRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RestrictUserRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestrictUserRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RestrictUserRequest & raft.v1.RestrictUserRequest.$Shape} RestrictUserRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RestrictUserRequest & raft.v1.RestrictUserRequest.$Shape;
        }

        namespace RestrictUserRequest {

            /** Properties of a RestrictUserRequest. */
            interface $Properties {

                /** RestrictUserRequest name */
                name?: (string|null);

                /** RestrictUserRequest maxLimits */
                maxLimits?: (raft.v1.UserLimits.$Properties|null);

                /** RestrictUserRequest narrowsRanges */
                narrowsRanges?: (boolean|null);

                /** RestrictUserRequest ranges */
                ranges?: (raft.v1.UserRange.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestrictUserRequest. */
            type $Shape = raft.v1.RestrictUserRequest.$Properties;
        }

        /**
         * Properties of a RestrictUserResponse.
         * @deprecated Use raft.v1.RestrictUserResponse.$Properties instead.
         */
        interface IRestrictUserResponse extends raft.v1.RestrictUserResponse.$Properties {
        }

        /** Represents a RestrictUserResponse. */
        class RestrictUserResponse {

            /**
             * Constructs a new RestrictUserResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.RestrictUserResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified RestrictUserResponse message. Does not implicitly {@link raft.v1.RestrictUserResponse.verify|verify} messages.
             * @param message RestrictUserResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.RestrictUserResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a RestrictUserResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.RestrictUserResponse & raft.v1.RestrictUserResponse.$Shape} RestrictUserResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.RestrictUserResponse & raft.v1.RestrictUserResponse.$Shape;
        }

        namespace RestrictUserResponse {

            /** Properties of a RestrictUserResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a RestrictUserResponse. */
            type $Shape = raft.v1.RestrictUserResponse.$Properties;
        }

        /**
         * Properties of a DeleteUserRequest.
         * @deprecated Use raft.v1.DeleteUserRequest.$Properties instead.
         */
        interface IDeleteUserRequest extends raft.v1.DeleteUserRequest.$Properties {
        }

        /** Represents a DeleteUserRequest. */
        class DeleteUserRequest {

            /**
             * Constructs a new DeleteUserRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DeleteUserRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteUserRequest name. */
            name: string;

            /** DeleteUserRequest owner. */
            owner?: (raft.v1.TenantOwner.$Properties|null);

            /** DeleteUserRequest keyPrefix. */
            keyPrefix: string;

            /**
             * Encodes the specified DeleteUserRequest message. Does not implicitly {@link raft.v1.DeleteUserRequest.verify|verify} messages.
             * @param message DeleteUserRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DeleteUserRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteUserRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DeleteUserRequest & raft.v1.DeleteUserRequest.$Shape} DeleteUserRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DeleteUserRequest & raft.v1.DeleteUserRequest.$Shape;
        }

        namespace DeleteUserRequest {

            /** Properties of a DeleteUserRequest. */
            interface $Properties {

                /** DeleteUserRequest name */
                name?: (string|null);

                /** DeleteUserRequest owner */
                owner?: (raft.v1.TenantOwner.$Properties|null);

                /** DeleteUserRequest keyPrefix */
                keyPrefix?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteUserRequest. */
            type $Shape = raft.v1.DeleteUserRequest.$Properties;
        }

        /**
         * Properties of a DeleteUserResponse.
         * @deprecated Use raft.v1.DeleteUserResponse.$Properties instead.
         */
        interface IDeleteUserResponse extends raft.v1.DeleteUserResponse.$Properties {
        }

        /** Represents a DeleteUserResponse. */
        class DeleteUserResponse {

            /**
             * Constructs a new DeleteUserResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DeleteUserResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteUserResponse isForeign. */
            isForeign: boolean;

            /**
             * Encodes the specified DeleteUserResponse message. Does not implicitly {@link raft.v1.DeleteUserResponse.verify|verify} messages.
             * @param message DeleteUserResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DeleteUserResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteUserResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DeleteUserResponse & raft.v1.DeleteUserResponse.$Shape} DeleteUserResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DeleteUserResponse & raft.v1.DeleteUserResponse.$Shape;
        }

        namespace DeleteUserResponse {

            /** Properties of a DeleteUserResponse. */
            interface $Properties {

                /** DeleteUserResponse isForeign */
                isForeign?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteUserResponse. */
            type $Shape = raft.v1.DeleteUserResponse.$Properties;
        }

        /**
         * Properties of a DeleteTenantDataRequest.
         * @deprecated Use raft.v1.DeleteTenantDataRequest.$Properties instead.
         */
        interface IDeleteTenantDataRequest extends raft.v1.DeleteTenantDataRequest.$Properties {
        }

        /** Represents a DeleteTenantDataRequest. */
        class DeleteTenantDataRequest {

            /**
             * Constructs a new DeleteTenantDataRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DeleteTenantDataRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DeleteTenantDataRequest keyPrefix. */
            keyPrefix: string;

            /**
             * Encodes the specified DeleteTenantDataRequest message. Does not implicitly {@link raft.v1.DeleteTenantDataRequest.verify|verify} messages.
             * @param message DeleteTenantDataRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DeleteTenantDataRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteTenantDataRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DeleteTenantDataRequest & raft.v1.DeleteTenantDataRequest.$Shape} DeleteTenantDataRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DeleteTenantDataRequest & raft.v1.DeleteTenantDataRequest.$Shape;
        }

        namespace DeleteTenantDataRequest {

            /** Properties of a DeleteTenantDataRequest. */
            interface $Properties {

                /** DeleteTenantDataRequest keyPrefix */
                keyPrefix?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteTenantDataRequest. */
            type $Shape = raft.v1.DeleteTenantDataRequest.$Properties;
        }

        /**
         * Properties of a DeleteTenantDataResponse.
         * @deprecated Use raft.v1.DeleteTenantDataResponse.$Properties instead.
         */
        interface IDeleteTenantDataResponse extends raft.v1.DeleteTenantDataResponse.$Properties {
        }

        /** Represents a DeleteTenantDataResponse. */
        class DeleteTenantDataResponse {

            /**
             * Constructs a new DeleteTenantDataResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DeleteTenantDataResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified DeleteTenantDataResponse message. Does not implicitly {@link raft.v1.DeleteTenantDataResponse.verify|verify} messages.
             * @param message DeleteTenantDataResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DeleteTenantDataResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DeleteTenantDataResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DeleteTenantDataResponse & raft.v1.DeleteTenantDataResponse.$Shape} DeleteTenantDataResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DeleteTenantDataResponse & raft.v1.DeleteTenantDataResponse.$Shape;
        }

        namespace DeleteTenantDataResponse {

            /** Properties of a DeleteTenantDataResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DeleteTenantDataResponse. */
            type $Shape = raft.v1.DeleteTenantDataResponse.$Properties;
        }

        /**
         * Properties of a SuspendTenantRequest.
         * @deprecated Use raft.v1.SuspendTenantRequest.$Properties instead.
         */
        interface ISuspendTenantRequest extends raft.v1.SuspendTenantRequest.$Properties {
        }

        /** Represents a SuspendTenantRequest. */
        class SuspendTenantRequest {

            /**
             * Constructs a new SuspendTenantRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SuspendTenantRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SuspendTenantRequest keyPrefix. */
            keyPrefix: string;

            /** SuspendTenantRequest isSuspended. */
            isSuspended: boolean;

            /**
             * Encodes the specified SuspendTenantRequest message. Does not implicitly {@link raft.v1.SuspendTenantRequest.verify|verify} messages.
             * @param message SuspendTenantRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SuspendTenantRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SuspendTenantRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SuspendTenantRequest & raft.v1.SuspendTenantRequest.$Shape} SuspendTenantRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SuspendTenantRequest & raft.v1.SuspendTenantRequest.$Shape;
        }

        namespace SuspendTenantRequest {

            /** Properties of a SuspendTenantRequest. */
            interface $Properties {

                /** SuspendTenantRequest keyPrefix */
                keyPrefix?: (string|null);

                /** SuspendTenantRequest isSuspended */
                isSuspended?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SuspendTenantRequest. */
            type $Shape = raft.v1.SuspendTenantRequest.$Properties;
        }

        /**
         * Properties of a SuspendTenantResponse.
         * @deprecated Use raft.v1.SuspendTenantResponse.$Properties instead.
         */
        interface ISuspendTenantResponse extends raft.v1.SuspendTenantResponse.$Properties {
        }

        /** Represents a SuspendTenantResponse. */
        class SuspendTenantResponse {

            /**
             * Constructs a new SuspendTenantResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SuspendTenantResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified SuspendTenantResponse message. Does not implicitly {@link raft.v1.SuspendTenantResponse.verify|verify} messages.
             * @param message SuspendTenantResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SuspendTenantResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SuspendTenantResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SuspendTenantResponse & raft.v1.SuspendTenantResponse.$Shape} SuspendTenantResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SuspendTenantResponse & raft.v1.SuspendTenantResponse.$Shape;
        }

        namespace SuspendTenantResponse {

            /** Properties of a SuspendTenantResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SuspendTenantResponse. */
            type $Shape = raft.v1.SuspendTenantResponse.$Properties;
        }

        /**
         * Properties of a FenceTenantRequest.
         * @deprecated Use raft.v1.FenceTenantRequest.$Properties instead.
         */
        interface IFenceTenantRequest extends raft.v1.FenceTenantRequest.$Properties {
        }

        /** Represents a FenceTenantRequest. */
        class FenceTenantRequest {

            /**
             * Constructs a new FenceTenantRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FenceTenantRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** FenceTenantRequest keyPrefix. */
            keyPrefix: string;

            /** FenceTenantRequest fence. */
            fence?: (raft.v1.TenantFence.$Properties|null);

            /**
             * Encodes the specified FenceTenantRequest message. Does not implicitly {@link raft.v1.FenceTenantRequest.verify|verify} messages.
             * @param message FenceTenantRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FenceTenantRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FenceTenantRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FenceTenantRequest & raft.v1.FenceTenantRequest.$Shape} FenceTenantRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FenceTenantRequest & raft.v1.FenceTenantRequest.$Shape;
        }

        namespace FenceTenantRequest {

            /** Properties of a FenceTenantRequest. */
            interface $Properties {

                /** FenceTenantRequest keyPrefix */
                keyPrefix?: (string|null);

                /** FenceTenantRequest fence */
                fence?: (raft.v1.TenantFence.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FenceTenantRequest. */
            type $Shape = raft.v1.FenceTenantRequest.$Properties;
        }

        /**
         * Properties of a FenceTenantResponse.
         * @deprecated Use raft.v1.FenceTenantResponse.$Properties instead.
         */
        interface IFenceTenantResponse extends raft.v1.FenceTenantResponse.$Properties {
        }

        /** Represents a FenceTenantResponse. */
        class FenceTenantResponse {

            /**
             * Constructs a new FenceTenantResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.FenceTenantResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified FenceTenantResponse message. Does not implicitly {@link raft.v1.FenceTenantResponse.verify|verify} messages.
             * @param message FenceTenantResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.FenceTenantResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a FenceTenantResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.FenceTenantResponse & raft.v1.FenceTenantResponse.$Shape} FenceTenantResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.FenceTenantResponse & raft.v1.FenceTenantResponse.$Shape;
        }

        namespace FenceTenantResponse {

            /** Properties of a FenceTenantResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a FenceTenantResponse. */
            type $Shape = raft.v1.FenceTenantResponse.$Properties;
        }

        /**
         * Properties of a TenantFence.
         * @deprecated Use raft.v1.TenantFence.$Properties instead.
         */
        interface ITenantFence extends raft.v1.TenantFence.$Properties {
        }

        /** Represents a TenantFence. */
        class TenantFence {

            /**
             * Constructs a new TenantFence.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TenantFence.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TenantFence name. */
            name: string;

            /** TenantFence mark. */
            mark: number;

            /** TenantFence number. */
            number: number;

            /** TenantFence targetClusterId. */
            targetClusterId: number;

            /** TenantFence targetKeyPrefix. */
            targetKeyPrefix: string;

            /**
             * Encodes the specified TenantFence message. Does not implicitly {@link raft.v1.TenantFence.verify|verify} messages.
             * @param message TenantFence message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TenantFence.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TenantFence message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TenantFence & raft.v1.TenantFence.$Shape} TenantFence
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TenantFence & raft.v1.TenantFence.$Shape;
        }

        namespace TenantFence {

            /** Properties of a TenantFence. */
            interface $Properties {

                /** TenantFence name */
                name?: (string|null);

                /** TenantFence mark */
                mark?: (number|null);

                /** TenantFence number */
                number?: (number|null);

                /** TenantFence targetClusterId */
                targetClusterId?: (number|null);

                /** TenantFence targetKeyPrefix */
                targetKeyPrefix?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TenantFence. */
            type $Shape = raft.v1.TenantFence.$Properties;
        }

        /**
         * Properties of a ListUsersRequest.
         * @deprecated Use raft.v1.ListUsersRequest.$Properties instead.
         */
        interface IListUsersRequest extends raft.v1.ListUsersRequest.$Properties {
        }

        /** Represents a ListUsersRequest. */
        class ListUsersRequest {

            /**
             * Constructs a new ListUsersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListUsersRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListUsersRequest name. */
            name: string;

            /** ListUsersRequest password. */
            password: string;

            /**
             * Encodes the specified ListUsersRequest message. Does not implicitly {@link raft.v1.ListUsersRequest.verify|verify} messages.
             * @param message ListUsersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListUsersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListUsersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListUsersRequest & raft.v1.ListUsersRequest.$Shape} ListUsersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListUsersRequest & raft.v1.ListUsersRequest.$Shape;
        }

        namespace ListUsersRequest {

            /** Properties of a ListUsersRequest. */
            interface $Properties {

                /** ListUsersRequest name */
                name?: (string|null);

                /** ListUsersRequest password */
                password?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListUsersRequest. */
            type $Shape = raft.v1.ListUsersRequest.$Properties;
        }

        /**
         * Properties of a ListUsersResponse.
         * @deprecated Use raft.v1.ListUsersResponse.$Properties instead.
         */
        interface IListUsersResponse extends raft.v1.ListUsersResponse.$Properties {
        }

        /** Represents a ListUsersResponse. */
        class ListUsersResponse {

            /**
             * Constructs a new ListUsersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListUsersResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListUsersResponse users. */
            users: raft.v1.ManagedUser.$Properties[];

            /** ListUsersResponse tenants. */
            tenants: raft.v1.TenantStatus.$Properties[];

            /** ListUsersResponse defaultLimits. */
            defaultLimits?: (raft.v1.UserLimits.$Properties|null);

            /** ListUsersResponse login. */
            login?: (raft.v1.LoginStatus.$Properties|null);

            /** ListUsersResponse metricsIds. */
            metricsIds: raft.v1.MetricsId.$Properties[];

            /** ListUsersResponse usersCopy. */
            usersCopy?: (raft.v1.UsersCopy.$Properties|null);

            /**
             * Encodes the specified ListUsersResponse message. Does not implicitly {@link raft.v1.ListUsersResponse.verify|verify} messages.
             * @param message ListUsersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListUsersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListUsersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListUsersResponse & raft.v1.ListUsersResponse.$Shape} ListUsersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListUsersResponse & raft.v1.ListUsersResponse.$Shape;
        }

        namespace ListUsersResponse {

            /** Properties of a ListUsersResponse. */
            interface $Properties {

                /** ListUsersResponse users */
                users?: (raft.v1.ManagedUser.$Properties[]|null);

                /** ListUsersResponse tenants */
                tenants?: (raft.v1.TenantStatus.$Properties[]|null);

                /** ListUsersResponse defaultLimits */
                defaultLimits?: (raft.v1.UserLimits.$Properties|null);

                /** ListUsersResponse login */
                login?: (raft.v1.LoginStatus.$Properties|null);

                /** ListUsersResponse metricsIds */
                metricsIds?: (raft.v1.MetricsId.$Properties[]|null);

                /** ListUsersResponse usersCopy */
                usersCopy?: (raft.v1.UsersCopy.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListUsersResponse. */
            type $Shape = raft.v1.ListUsersResponse.$Properties;
        }

        /**
         * Properties of a UsersCopy.
         * @deprecated Use raft.v1.UsersCopy.$Properties instead.
         */
        interface IUsersCopy extends raft.v1.UsersCopy.$Properties {
        }

        /** Represents a UsersCopy. */
        class UsersCopy {

            /**
             * Constructs a new UsersCopy.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UsersCopy.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UsersCopy id. */
            id: string;

            /** UsersCopy isInherited. */
            isInherited: boolean;

            /**
             * Encodes the specified UsersCopy message. Does not implicitly {@link raft.v1.UsersCopy.verify|verify} messages.
             * @param message UsersCopy message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UsersCopy.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UsersCopy message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UsersCopy & raft.v1.UsersCopy.$Shape} UsersCopy
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UsersCopy & raft.v1.UsersCopy.$Shape;
        }

        namespace UsersCopy {

            /** Properties of a UsersCopy. */
            interface $Properties {

                /** UsersCopy id */
                id?: (string|null);

                /** UsersCopy isInherited */
                isInherited?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UsersCopy. */
            type $Shape = raft.v1.UsersCopy.$Properties;
        }

        /**
         * Properties of a MetricsId.
         * @deprecated Use raft.v1.MetricsId.$Properties instead.
         */
        interface IMetricsId extends raft.v1.MetricsId.$Properties {
        }

        /** Represents a MetricsId. */
        class MetricsId {

            /**
             * Constructs a new MetricsId.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MetricsId.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MetricsId userName. */
            userName: string;

            /** MetricsId id. */
            id: string;

            /**
             * Encodes the specified MetricsId message. Does not implicitly {@link raft.v1.MetricsId.verify|verify} messages.
             * @param message MetricsId message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MetricsId.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MetricsId message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MetricsId & raft.v1.MetricsId.$Shape} MetricsId
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MetricsId & raft.v1.MetricsId.$Shape;
        }

        namespace MetricsId {

            /** Properties of a MetricsId. */
            interface $Properties {

                /** MetricsId userName */
                userName?: (string|null);

                /** MetricsId id */
                id?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MetricsId. */
            type $Shape = raft.v1.MetricsId.$Properties;
        }

        /**
         * Properties of a LoginStatus.
         * @deprecated Use raft.v1.LoginStatus.$Properties instead.
         */
        interface ILoginStatus extends raft.v1.LoginStatus.$Properties {
        }

        /** Represents a LoginStatus. */
        class LoginStatus {

            /**
             * Constructs a new LoginStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.LoginStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LoginStatus isMirrored. */
            isMirrored: boolean;

            /** LoginStatus isUnmanaged. */
            isUnmanaged: boolean;

            /** LoginStatus passwordId. */
            passwordId: string;

            /** LoginStatus hasPassword. */
            hasPassword: boolean;

            /**
             * Encodes the specified LoginStatus message. Does not implicitly {@link raft.v1.LoginStatus.verify|verify} messages.
             * @param message LoginStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.LoginStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LoginStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.LoginStatus & raft.v1.LoginStatus.$Shape} LoginStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.LoginStatus & raft.v1.LoginStatus.$Shape;
        }

        namespace LoginStatus {

            /** Properties of a LoginStatus. */
            interface $Properties {

                /** LoginStatus isMirrored */
                isMirrored?: (boolean|null);

                /** LoginStatus isUnmanaged */
                isUnmanaged?: (boolean|null);

                /** LoginStatus passwordId */
                passwordId?: (string|null);

                /** LoginStatus hasPassword */
                hasPassword?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LoginStatus. */
            type $Shape = raft.v1.LoginStatus.$Properties;
        }

        /**
         * Properties of a TenantStatus.
         * @deprecated Use raft.v1.TenantStatus.$Properties instead.
         */
        interface ITenantStatus extends raft.v1.TenantStatus.$Properties {
        }

        /** Represents a TenantStatus. */
        class TenantStatus {

            /**
             * Constructs a new TenantStatus.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.TenantStatus.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** TenantStatus keyPrefix. */
            keyPrefix: string;

            /** TenantStatus userName. */
            userName: string;

            /** TenantStatus storedBytes. */
            storedBytes: number;

            /** TenantStatus isCounted. */
            isCounted: boolean;

            /** TenantStatus closedAs. */
            closedAs: string;

            /** TenantStatus closedReasons. */
            closedReasons: string[];

            /** TenantStatus metricsId. */
            metricsId: string;

            /** TenantStatus fence. */
            fence?: (raft.v1.TenantFence.$Properties|null);

            /** TenantStatus gateAttempt. */
            gateAttempt: number;

            /**
             * Encodes the specified TenantStatus message. Does not implicitly {@link raft.v1.TenantStatus.verify|verify} messages.
             * @param message TenantStatus message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.TenantStatus.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a TenantStatus message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.TenantStatus & raft.v1.TenantStatus.$Shape} TenantStatus
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.TenantStatus & raft.v1.TenantStatus.$Shape;
        }

        namespace TenantStatus {

            /** Properties of a TenantStatus. */
            interface $Properties {

                /** TenantStatus keyPrefix */
                keyPrefix?: (string|null);

                /** TenantStatus userName */
                userName?: (string|null);

                /** TenantStatus storedBytes */
                storedBytes?: (number|null);

                /** TenantStatus isCounted */
                isCounted?: (boolean|null);

                /** TenantStatus closedAs */
                closedAs?: (string|null);

                /** TenantStatus closedReasons */
                closedReasons?: (string[]|null);

                /** TenantStatus metricsId */
                metricsId?: (string|null);

                /** TenantStatus fence */
                fence?: (raft.v1.TenantFence.$Properties|null);

                /** TenantStatus gateAttempt */
                gateAttempt?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a TenantStatus. */
            type $Shape = raft.v1.TenantStatus.$Properties;
        }

        /**
         * Properties of a SetDefaultLimitsRequest.
         * @deprecated Use raft.v1.SetDefaultLimitsRequest.$Properties instead.
         */
        interface ISetDefaultLimitsRequest extends raft.v1.SetDefaultLimitsRequest.$Properties {
        }

        /** Represents a SetDefaultLimitsRequest. */
        class SetDefaultLimitsRequest {

            /**
             * Constructs a new SetDefaultLimitsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SetDefaultLimitsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SetDefaultLimitsRequest limits. */
            limits?: (raft.v1.UserLimits.$Properties|null);

            /**
             * Encodes the specified SetDefaultLimitsRequest message. Does not implicitly {@link raft.v1.SetDefaultLimitsRequest.verify|verify} messages.
             * @param message SetDefaultLimitsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SetDefaultLimitsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetDefaultLimitsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SetDefaultLimitsRequest & raft.v1.SetDefaultLimitsRequest.$Shape} SetDefaultLimitsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SetDefaultLimitsRequest & raft.v1.SetDefaultLimitsRequest.$Shape;
        }

        namespace SetDefaultLimitsRequest {

            /** Properties of a SetDefaultLimitsRequest. */
            interface $Properties {

                /** SetDefaultLimitsRequest limits */
                limits?: (raft.v1.UserLimits.$Properties|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SetDefaultLimitsRequest. */
            type $Shape = raft.v1.SetDefaultLimitsRequest.$Properties;
        }

        /**
         * Properties of a SetDefaultLimitsResponse.
         * @deprecated Use raft.v1.SetDefaultLimitsResponse.$Properties instead.
         */
        interface ISetDefaultLimitsResponse extends raft.v1.SetDefaultLimitsResponse.$Properties {
        }

        /** Represents a SetDefaultLimitsResponse. */
        class SetDefaultLimitsResponse {

            /**
             * Constructs a new SetDefaultLimitsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SetDefaultLimitsResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified SetDefaultLimitsResponse message. Does not implicitly {@link raft.v1.SetDefaultLimitsResponse.verify|verify} messages.
             * @param message SetDefaultLimitsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SetDefaultLimitsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SetDefaultLimitsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SetDefaultLimitsResponse & raft.v1.SetDefaultLimitsResponse.$Shape} SetDefaultLimitsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SetDefaultLimitsResponse & raft.v1.SetDefaultLimitsResponse.$Shape;
        }

        namespace SetDefaultLimitsResponse {

            /** Properties of a SetDefaultLimitsResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SetDefaultLimitsResponse. */
            type $Shape = raft.v1.SetDefaultLimitsResponse.$Properties;
        }

        /**
         * Properties of an ObserveRequest.
         * @deprecated Use raft.v1.ObserveRequest.$Properties instead.
         */
        interface IObserveRequest extends raft.v1.ObserveRequest.$Properties {
        }

        /** Represents an ObserveRequest. */
        class ObserveRequest {

            /**
             * Constructs a new ObserveRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ObserveRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ObserveRequest usersVersion. */
            usersVersion: string;

            /** ObserveRequest leases. */
            leases: Uint8Array;

            /**
             * Encodes the specified ObserveRequest message. Does not implicitly {@link raft.v1.ObserveRequest.verify|verify} messages.
             * @param message ObserveRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ObserveRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ObserveRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ObserveRequest & raft.v1.ObserveRequest.$Shape} ObserveRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ObserveRequest & raft.v1.ObserveRequest.$Shape;
        }

        namespace ObserveRequest {

            /** Properties of an ObserveRequest. */
            interface $Properties {

                /** ObserveRequest usersVersion */
                usersVersion?: (string|null);

                /** ObserveRequest leases */
                leases?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ObserveRequest. */
            type $Shape = raft.v1.ObserveRequest.$Properties;
        }

        /**
         * Properties of an ObserveResponse.
         * @deprecated Use raft.v1.ObserveResponse.$Properties instead.
         */
        interface IObserveResponse extends raft.v1.ObserveResponse.$Properties {
        }

        /** Represents an ObserveResponse. */
        class ObserveResponse {

            /**
             * Constructs a new ObserveResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ObserveResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ObserveResponse clusterId. */
            clusterId: string;

            /** ObserveResponse revision. */
            revision: number;

            /** ObserveResponse formatVersion. */
            formatVersion: number;

            /** ObserveResponse usersVersion. */
            usersVersion: string;

            /** ObserveResponse users. */
            users: raft.v1.StateRow.$Properties[];

            /** ObserveResponse leases. */
            leases: raft.v1.StateRow.$Properties[];

            /** ObserveResponse uptimeMs. */
            uptimeMs: number;

            /**
             * Encodes the specified ObserveResponse message. Does not implicitly {@link raft.v1.ObserveResponse.verify|verify} messages.
             * @param message ObserveResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ObserveResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ObserveResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ObserveResponse & raft.v1.ObserveResponse.$Shape} ObserveResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ObserveResponse & raft.v1.ObserveResponse.$Shape;
        }

        namespace ObserveResponse {

            /** Properties of an ObserveResponse. */
            interface $Properties {

                /** ObserveResponse clusterId */
                clusterId?: (string|null);

                /** ObserveResponse revision */
                revision?: (number|null);

                /** ObserveResponse formatVersion */
                formatVersion?: (number|null);

                /** ObserveResponse usersVersion */
                usersVersion?: (string|null);

                /** ObserveResponse users */
                users?: (raft.v1.StateRow.$Properties[]|null);

                /** ObserveResponse leases */
                leases?: (raft.v1.StateRow.$Properties[]|null);

                /** ObserveResponse uptimeMs */
                uptimeMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ObserveResponse. */
            type $Shape = raft.v1.ObserveResponse.$Properties;
        }

        /**
         * Properties of a StateRow.
         * @deprecated Use raft.v1.StateRow.$Properties instead.
         */
        interface IStateRow extends raft.v1.StateRow.$Properties {
        }

        /** Represents a StateRow. */
        class StateRow {

            /**
             * Constructs a new StateRow.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.StateRow.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** StateRow key. */
            key: Uint8Array;

            /** StateRow value. */
            value: Uint8Array;

            /**
             * Encodes the specified StateRow message. Does not implicitly {@link raft.v1.StateRow.verify|verify} messages.
             * @param message StateRow message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.StateRow.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a StateRow message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.StateRow & raft.v1.StateRow.$Shape} StateRow
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.StateRow & raft.v1.StateRow.$Shape;
        }

        namespace StateRow {

            /** Properties of a StateRow. */
            interface $Properties {

                /** StateRow key */
                key?: (Uint8Array|null);

                /** StateRow value */
                value?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a StateRow. */
            type $Shape = raft.v1.StateRow.$Properties;
        }

        /**
         * Properties of a CatchUpRequest.
         * @deprecated Use raft.v1.CatchUpRequest.$Properties instead.
         */
        interface ICatchUpRequest extends raft.v1.CatchUpRequest.$Properties {
        }

        /** Represents a CatchUpRequest. */
        class CatchUpRequest {

            /**
             * Constructs a new CatchUpRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CatchUpRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified CatchUpRequest message. Does not implicitly {@link raft.v1.CatchUpRequest.verify|verify} messages.
             * @param message CatchUpRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CatchUpRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CatchUpRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CatchUpRequest & raft.v1.CatchUpRequest.$Shape} CatchUpRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CatchUpRequest & raft.v1.CatchUpRequest.$Shape;
        }

        namespace CatchUpRequest {

            /** Properties of a CatchUpRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CatchUpRequest. */
            type $Shape = raft.v1.CatchUpRequest.$Properties;
        }

        /**
         * Properties of a CatchUpResponse.
         * @deprecated Use raft.v1.CatchUpResponse.$Properties instead.
         */
        interface ICatchUpResponse extends raft.v1.CatchUpResponse.$Properties {
        }

        /** Represents a CatchUpResponse. */
        class CatchUpResponse {

            /**
             * Constructs a new CatchUpResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CatchUpResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CatchUpResponse appliedIndex. */
            appliedIndex: number;

            /**
             * Encodes the specified CatchUpResponse message. Does not implicitly {@link raft.v1.CatchUpResponse.verify|verify} messages.
             * @param message CatchUpResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CatchUpResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CatchUpResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CatchUpResponse & raft.v1.CatchUpResponse.$Shape} CatchUpResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CatchUpResponse & raft.v1.CatchUpResponse.$Shape;
        }

        namespace CatchUpResponse {

            /** Properties of a CatchUpResponse. */
            interface $Properties {

                /** CatchUpResponse appliedIndex */
                appliedIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CatchUpResponse. */
            type $Shape = raft.v1.CatchUpResponse.$Properties;
        }

        /**
         * Properties of a SaveBackupRequest.
         * @deprecated Use raft.v1.SaveBackupRequest.$Properties instead.
         */
        interface ISaveBackupRequest extends raft.v1.SaveBackupRequest.$Properties {
        }

        /** Represents a SaveBackupRequest. */
        class SaveBackupRequest {

            /**
             * Constructs a new SaveBackupRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SaveBackupRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified SaveBackupRequest message. Does not implicitly {@link raft.v1.SaveBackupRequest.verify|verify} messages.
             * @param message SaveBackupRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SaveBackupRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SaveBackupRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SaveBackupRequest & raft.v1.SaveBackupRequest.$Shape} SaveBackupRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SaveBackupRequest & raft.v1.SaveBackupRequest.$Shape;
        }

        namespace SaveBackupRequest {

            /** Properties of a SaveBackupRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SaveBackupRequest. */
            type $Shape = raft.v1.SaveBackupRequest.$Properties;
        }

        /**
         * Properties of a SaveBackupResponse.
         * @deprecated Use raft.v1.SaveBackupResponse.$Properties instead.
         */
        interface ISaveBackupResponse extends raft.v1.SaveBackupResponse.$Properties {
        }

        /** Represents a SaveBackupResponse. */
        class SaveBackupResponse {

            /**
             * Constructs a new SaveBackupResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SaveBackupResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SaveBackupResponse blob. */
            blob: Uint8Array;

            /** SaveBackupResponse stateHash. */
            stateHash: number;

            /**
             * Encodes the specified SaveBackupResponse message. Does not implicitly {@link raft.v1.SaveBackupResponse.verify|verify} messages.
             * @param message SaveBackupResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SaveBackupResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SaveBackupResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SaveBackupResponse & raft.v1.SaveBackupResponse.$Shape} SaveBackupResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SaveBackupResponse & raft.v1.SaveBackupResponse.$Shape;
        }

        namespace SaveBackupResponse {

            /** Properties of a SaveBackupResponse. */
            interface $Properties {

                /** SaveBackupResponse blob */
                blob?: (Uint8Array|null);

                /** SaveBackupResponse stateHash */
                stateHash?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SaveBackupResponse. */
            type $Shape = raft.v1.SaveBackupResponse.$Properties;
        }

        /**
         * Properties of an OpenSessionRequest.
         * @deprecated Use raft.v1.OpenSessionRequest.$Properties instead.
         */
        interface IOpenSessionRequest extends raft.v1.OpenSessionRequest.$Properties {
        }

        /** Represents an OpenSessionRequest. */
        class OpenSessionRequest {

            /**
             * Constructs a new OpenSessionRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.OpenSessionRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified OpenSessionRequest message. Does not implicitly {@link raft.v1.OpenSessionRequest.verify|verify} messages.
             * @param message OpenSessionRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.OpenSessionRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpenSessionRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.OpenSessionRequest & raft.v1.OpenSessionRequest.$Shape} OpenSessionRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.OpenSessionRequest & raft.v1.OpenSessionRequest.$Shape;
        }

        namespace OpenSessionRequest {

            /** Properties of an OpenSessionRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OpenSessionRequest. */
            type $Shape = raft.v1.OpenSessionRequest.$Properties;
        }

        /**
         * Properties of an OpenSessionResponse.
         * @deprecated Use raft.v1.OpenSessionResponse.$Properties instead.
         */
        interface IOpenSessionResponse extends raft.v1.OpenSessionResponse.$Properties {
        }

        /** Represents an OpenSessionResponse. */
        class OpenSessionResponse {

            /**
             * Constructs a new OpenSessionResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.OpenSessionResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** OpenSessionResponse clientId. */
            clientId: number;

            /**
             * Encodes the specified OpenSessionResponse message. Does not implicitly {@link raft.v1.OpenSessionResponse.verify|verify} messages.
             * @param message OpenSessionResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.OpenSessionResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpenSessionResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.OpenSessionResponse & raft.v1.OpenSessionResponse.$Shape} OpenSessionResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.OpenSessionResponse & raft.v1.OpenSessionResponse.$Shape;
        }

        namespace OpenSessionResponse {

            /** Properties of an OpenSessionResponse. */
            interface $Properties {

                /** OpenSessionResponse clientId */
                clientId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OpenSessionResponse. */
            type $Shape = raft.v1.OpenSessionResponse.$Properties;
        }

        /**
         * Properties of a ProposeRequest.
         * @deprecated Use raft.v1.ProposeRequest.$Properties instead.
         */
        interface IProposeRequest extends raft.v1.ProposeRequest.$Properties {
        }

        /** Represents a ProposeRequest. */
        class ProposeRequest {

            /**
             * Constructs a new ProposeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ProposeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProposeRequest sequence. */
            sequence: number;

            /** ProposeRequest data. */
            data: Uint8Array;

            /** ProposeRequest clientId. */
            clientId: number;

            /** ProposeRequest acknowledged. */
            acknowledged: number;

            /** ProposeRequest requireLeader. */
            requireLeader: boolean;

            /**
             * Encodes the specified ProposeRequest message. Does not implicitly {@link raft.v1.ProposeRequest.verify|verify} messages.
             * @param message ProposeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ProposeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProposeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ProposeRequest & raft.v1.ProposeRequest.$Shape} ProposeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ProposeRequest & raft.v1.ProposeRequest.$Shape;
        }

        namespace ProposeRequest {

            /** Properties of a ProposeRequest. */
            interface $Properties {

                /** ProposeRequest sequence */
                sequence?: (number|null);

                /** ProposeRequest data */
                data?: (Uint8Array|null);

                /** ProposeRequest clientId */
                clientId?: (number|null);

                /** ProposeRequest acknowledged */
                acknowledged?: (number|null);

                /** ProposeRequest requireLeader */
                requireLeader?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProposeRequest. */
            type $Shape = raft.v1.ProposeRequest.$Properties;
        }

        /**
         * Properties of a ProposeResponse.
         * @deprecated Use raft.v1.ProposeResponse.$Properties instead.
         */
        interface IProposeResponse extends raft.v1.ProposeResponse.$Properties {
        }

        /** Represents a ProposeResponse. */
        class ProposeResponse {

            /**
             * Constructs a new ProposeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ProposeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ProposeResponse sequence. */
            sequence: number;

            /** ProposeResponse index. */
            index: number;

            /** ProposeResponse term. */
            term: number;

            /** ProposeResponse result. */
            result: Uint8Array;

            /** ProposeResponse code. */
            code: number;

            /** ProposeResponse message. */
            message: string;

            /**
             * Encodes the specified ProposeResponse message. Does not implicitly {@link raft.v1.ProposeResponse.verify|verify} messages.
             * @param message ProposeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ProposeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ProposeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ProposeResponse & raft.v1.ProposeResponse.$Shape} ProposeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ProposeResponse & raft.v1.ProposeResponse.$Shape;
        }

        namespace ProposeResponse {

            /** Properties of a ProposeResponse. */
            interface $Properties {

                /** ProposeResponse sequence */
                sequence?: (number|null);

                /** ProposeResponse index */
                index?: (number|null);

                /** ProposeResponse term */
                term?: (number|null);

                /** ProposeResponse result */
                result?: (Uint8Array|null);

                /** ProposeResponse code */
                code?: (number|null);

                /** ProposeResponse message */
                message?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ProposeResponse. */
            type $Shape = raft.v1.ProposeResponse.$Properties;
        }

        /**
         * Properties of a QueryRequest.
         * @deprecated Use raft.v1.QueryRequest.$Properties instead.
         */
        interface IQueryRequest extends raft.v1.QueryRequest.$Properties {
        }

        /** Represents a QueryRequest. */
        class QueryRequest {

            /**
             * Constructs a new QueryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.QueryRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** QueryRequest data. */
            data: Uint8Array;

            /** QueryRequest serializable. */
            serializable: boolean;

            /**
             * Encodes the specified QueryRequest message. Does not implicitly {@link raft.v1.QueryRequest.verify|verify} messages.
             * @param message QueryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.QueryRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QueryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.QueryRequest & raft.v1.QueryRequest.$Shape} QueryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.QueryRequest & raft.v1.QueryRequest.$Shape;
        }

        namespace QueryRequest {

            /** Properties of a QueryRequest. */
            interface $Properties {

                /** QueryRequest data */
                data?: (Uint8Array|null);

                /** QueryRequest serializable */
                serializable?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a QueryRequest. */
            type $Shape = raft.v1.QueryRequest.$Properties;
        }

        /**
         * Properties of a LiveQueryRequest.
         * @deprecated Use raft.v1.LiveQueryRequest.$Properties instead.
         */
        interface ILiveQueryRequest extends raft.v1.LiveQueryRequest.$Properties {
        }

        /** Represents a LiveQueryRequest. */
        class LiveQueryRequest {

            /**
             * Constructs a new LiveQueryRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.LiveQueryRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LiveQueryRequest data. */
            data: Uint8Array;

            /**
             * Encodes the specified LiveQueryRequest message. Does not implicitly {@link raft.v1.LiveQueryRequest.verify|verify} messages.
             * @param message LiveQueryRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.LiveQueryRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LiveQueryRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.LiveQueryRequest & raft.v1.LiveQueryRequest.$Shape} LiveQueryRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.LiveQueryRequest & raft.v1.LiveQueryRequest.$Shape;
        }

        namespace LiveQueryRequest {

            /** Properties of a LiveQueryRequest. */
            interface $Properties {

                /** LiveQueryRequest data */
                data?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LiveQueryRequest. */
            type $Shape = raft.v1.LiveQueryRequest.$Properties;
        }

        /**
         * Properties of a QueryResponse.
         * @deprecated Use raft.v1.QueryResponse.$Properties instead.
         */
        interface IQueryResponse extends raft.v1.QueryResponse.$Properties {
        }

        /** Represents a QueryResponse. */
        class QueryResponse {

            /**
             * Constructs a new QueryResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.QueryResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** QueryResponse index. */
            index: number;

            /** QueryResponse result. */
            result: Uint8Array;

            /**
             * Encodes the specified QueryResponse message. Does not implicitly {@link raft.v1.QueryResponse.verify|verify} messages.
             * @param message QueryResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.QueryResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a QueryResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.QueryResponse & raft.v1.QueryResponse.$Shape} QueryResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.QueryResponse & raft.v1.QueryResponse.$Shape;
        }

        namespace QueryResponse {

            /** Properties of a QueryResponse. */
            interface $Properties {

                /** QueryResponse index */
                index?: (number|null);

                /** QueryResponse result */
                result?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a QueryResponse. */
            type $Shape = raft.v1.QueryResponse.$Properties;
        }

        /**
         * Properties of a ListCallsRequest.
         * @deprecated Use raft.v1.ListCallsRequest.$Properties instead.
         */
        interface IListCallsRequest extends raft.v1.ListCallsRequest.$Properties {
        }

        /** Represents a ListCallsRequest. */
        class ListCallsRequest {

            /**
             * Constructs a new ListCallsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListCallsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified ListCallsRequest message. Does not implicitly {@link raft.v1.ListCallsRequest.verify|verify} messages.
             * @param message ListCallsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListCallsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListCallsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListCallsRequest & raft.v1.ListCallsRequest.$Shape} ListCallsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListCallsRequest & raft.v1.ListCallsRequest.$Shape;
        }

        namespace ListCallsRequest {

            /** Properties of a ListCallsRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListCallsRequest. */
            type $Shape = raft.v1.ListCallsRequest.$Properties;
        }

        /**
         * Properties of a ListCallsResponse.
         * @deprecated Use raft.v1.ListCallsResponse.$Properties instead.
         */
        interface IListCallsResponse extends raft.v1.ListCallsResponse.$Properties {
        }

        /** Represents a ListCallsResponse. */
        class ListCallsResponse {

            /**
             * Constructs a new ListCallsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListCallsResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListCallsResponse commands. */
            commands: string[];

            /** ListCallsResponse queries. */
            queries: string[];

            /**
             * Encodes the specified ListCallsResponse message. Does not implicitly {@link raft.v1.ListCallsResponse.verify|verify} messages.
             * @param message ListCallsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListCallsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListCallsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListCallsResponse & raft.v1.ListCallsResponse.$Shape} ListCallsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListCallsResponse & raft.v1.ListCallsResponse.$Shape;
        }

        namespace ListCallsResponse {

            /** Properties of a ListCallsResponse. */
            interface $Properties {

                /** ListCallsResponse commands */
                commands?: (string[]|null);

                /** ListCallsResponse queries */
                queries?: (string[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListCallsResponse. */
            type $Shape = raft.v1.ListCallsResponse.$Properties;
        }

        /**
         * Properties of a MembersRequest.
         * @deprecated Use raft.v1.MembersRequest.$Properties instead.
         */
        interface IMembersRequest extends raft.v1.MembersRequest.$Properties {
        }

        /** Represents a MembersRequest. */
        class MembersRequest {

            /**
             * Constructs a new MembersRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MembersRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified MembersRequest message. Does not implicitly {@link raft.v1.MembersRequest.verify|verify} messages.
             * @param message MembersRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MembersRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MembersRequest & raft.v1.MembersRequest.$Shape} MembersRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MembersRequest & raft.v1.MembersRequest.$Shape;
        }

        namespace MembersRequest {

            /** Properties of a MembersRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MembersRequest. */
            type $Shape = raft.v1.MembersRequest.$Properties;
        }

        /**
         * Properties of a MembersResponse.
         * @deprecated Use raft.v1.MembersResponse.$Properties instead.
         */
        interface IMembersResponse extends raft.v1.MembersResponse.$Properties {
        }

        /** Represents a MembersResponse. */
        class MembersResponse {

            /**
             * Constructs a new MembersResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MembersResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MembersResponse clusterId. */
            clusterId: string;

            /** MembersResponse leaderId. */
            leaderId: number;

            /** MembersResponse term. */
            term: number;

            /** MembersResponse members. */
            members: raft.v1.ClientMember.$Properties[];

            /**
             * Encodes the specified MembersResponse message. Does not implicitly {@link raft.v1.MembersResponse.verify|verify} messages.
             * @param message MembersResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MembersResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MembersResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MembersResponse & raft.v1.MembersResponse.$Shape} MembersResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MembersResponse & raft.v1.MembersResponse.$Shape;
        }

        namespace MembersResponse {

            /** Properties of a MembersResponse. */
            interface $Properties {

                /** MembersResponse clusterId */
                clusterId?: (string|null);

                /** MembersResponse leaderId */
                leaderId?: (number|null);

                /** MembersResponse term */
                term?: (number|null);

                /** MembersResponse members */
                members?: (raft.v1.ClientMember.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MembersResponse. */
            type $Shape = raft.v1.MembersResponse.$Properties;
        }

        /**
         * Properties of a ClientMember.
         * @deprecated Use raft.v1.ClientMember.$Properties instead.
         */
        interface IClientMember extends raft.v1.ClientMember.$Properties {
        }

        /** Represents a ClientMember. */
        class ClientMember {

            /**
             * Constructs a new ClientMember.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ClientMember.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ClientMember nodeId. */
            nodeId: number;

            /** ClientMember clientAddress. */
            clientAddress: string;

            /**
             * Encodes the specified ClientMember message. Does not implicitly {@link raft.v1.ClientMember.verify|verify} messages.
             * @param message ClientMember message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ClientMember.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ClientMember message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ClientMember & raft.v1.ClientMember.$Shape} ClientMember
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ClientMember & raft.v1.ClientMember.$Shape;
        }

        namespace ClientMember {

            /** Properties of a ClientMember. */
            interface $Properties {

                /** ClientMember nodeId */
                nodeId?: (number|null);

                /** ClientMember clientAddress */
                clientAddress?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ClientMember. */
            type $Shape = raft.v1.ClientMember.$Properties;
        }

        /**
         * Properties of a HoldRequest.
         * @deprecated Use raft.v1.HoldRequest.$Properties instead.
         */
        interface IHoldRequest extends raft.v1.HoldRequest.$Properties {
        }

        /** Represents a HoldRequest. */
        class HoldRequest {

            /**
             * Constructs a new HoldRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HoldRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** HoldRequest name. */
            name: string;

            /** HoldRequest host. */
            host: string;

            /** HoldRequest revisions. */
            revisions: number[];

            /**
             * Encodes the specified HoldRequest message. Does not implicitly {@link raft.v1.HoldRequest.verify|verify} messages.
             * @param message HoldRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HoldRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HoldRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HoldRequest & raft.v1.HoldRequest.$Shape} HoldRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HoldRequest & raft.v1.HoldRequest.$Shape;
        }

        namespace HoldRequest {

            /** Properties of a HoldRequest. */
            interface $Properties {

                /** HoldRequest name */
                name?: (string|null);

                /** HoldRequest host */
                host?: (string|null);

                /** HoldRequest revisions */
                revisions?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HoldRequest. */
            type $Shape = raft.v1.HoldRequest.$Properties;
        }

        /**
         * Properties of a HoldResponse.
         * @deprecated Use raft.v1.HoldResponse.$Properties instead.
         */
        interface IHoldResponse extends raft.v1.HoldResponse.$Properties {
        }

        /** Represents a HoldResponse. */
        class HoldResponse {

            /**
             * Constructs a new HoldResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.HoldResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified HoldResponse message. Does not implicitly {@link raft.v1.HoldResponse.verify|verify} messages.
             * @param message HoldResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.HoldResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a HoldResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.HoldResponse & raft.v1.HoldResponse.$Shape} HoldResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.HoldResponse & raft.v1.HoldResponse.$Shape;
        }

        namespace HoldResponse {

            /** Properties of a HoldResponse. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a HoldResponse. */
            type $Shape = raft.v1.HoldResponse.$Properties;
        }

        /**
         * Properties of a ReleaseHoldRequest.
         * @deprecated Use raft.v1.ReleaseHoldRequest.$Properties instead.
         */
        interface IReleaseHoldRequest extends raft.v1.ReleaseHoldRequest.$Properties {
        }

        /** Represents a ReleaseHoldRequest. */
        class ReleaseHoldRequest {

            /**
             * Constructs a new ReleaseHoldRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ReleaseHoldRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReleaseHoldRequest name. */
            name: string;

            /**
             * Encodes the specified ReleaseHoldRequest message. Does not implicitly {@link raft.v1.ReleaseHoldRequest.verify|verify} messages.
             * @param message ReleaseHoldRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ReleaseHoldRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReleaseHoldRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ReleaseHoldRequest & raft.v1.ReleaseHoldRequest.$Shape} ReleaseHoldRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ReleaseHoldRequest & raft.v1.ReleaseHoldRequest.$Shape;
        }

        namespace ReleaseHoldRequest {

            /** Properties of a ReleaseHoldRequest. */
            interface $Properties {

                /** ReleaseHoldRequest name */
                name?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReleaseHoldRequest. */
            type $Shape = raft.v1.ReleaseHoldRequest.$Properties;
        }

        /**
         * Properties of a ReleaseHoldResponse.
         * @deprecated Use raft.v1.ReleaseHoldResponse.$Properties instead.
         */
        interface IReleaseHoldResponse extends raft.v1.ReleaseHoldResponse.$Properties {
        }

        /** Represents a ReleaseHoldResponse. */
        class ReleaseHoldResponse {

            /**
             * Constructs a new ReleaseHoldResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ReleaseHoldResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ReleaseHoldResponse wasHeld. */
            wasHeld: boolean;

            /**
             * Encodes the specified ReleaseHoldResponse message. Does not implicitly {@link raft.v1.ReleaseHoldResponse.verify|verify} messages.
             * @param message ReleaseHoldResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ReleaseHoldResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ReleaseHoldResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ReleaseHoldResponse & raft.v1.ReleaseHoldResponse.$Shape} ReleaseHoldResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ReleaseHoldResponse & raft.v1.ReleaseHoldResponse.$Shape;
        }

        namespace ReleaseHoldResponse {

            /** Properties of a ReleaseHoldResponse. */
            interface $Properties {

                /** ReleaseHoldResponse wasHeld */
                wasHeld?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ReleaseHoldResponse. */
            type $Shape = raft.v1.ReleaseHoldResponse.$Properties;
        }

        /**
         * Properties of a ListHoldsRequest.
         * @deprecated Use raft.v1.ListHoldsRequest.$Properties instead.
         */
        interface IListHoldsRequest extends raft.v1.ListHoldsRequest.$Properties {
        }

        /** Represents a ListHoldsRequest. */
        class ListHoldsRequest {

            /**
             * Constructs a new ListHoldsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListHoldsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /**
             * Encodes the specified ListHoldsRequest message. Does not implicitly {@link raft.v1.ListHoldsRequest.verify|verify} messages.
             * @param message ListHoldsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListHoldsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListHoldsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListHoldsRequest & raft.v1.ListHoldsRequest.$Shape} ListHoldsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListHoldsRequest & raft.v1.ListHoldsRequest.$Shape;
        }

        namespace ListHoldsRequest {

            /** Properties of a ListHoldsRequest. */
            interface $Properties {

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListHoldsRequest. */
            type $Shape = raft.v1.ListHoldsRequest.$Properties;
        }

        /**
         * Properties of a ListHoldsResponse.
         * @deprecated Use raft.v1.ListHoldsResponse.$Properties instead.
         */
        interface IListHoldsResponse extends raft.v1.ListHoldsResponse.$Properties {
        }

        /** Represents a ListHoldsResponse. */
        class ListHoldsResponse {

            /**
             * Constructs a new ListHoldsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ListHoldsResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ListHoldsResponse holds. */
            holds: raft.v1.SharedHold.$Properties[];

            /** ListHoldsResponse revision. */
            revision: number;

            /** ListHoldsResponse compactedRevision. */
            compactedRevision: number;

            /** ListHoldsResponse unsweptRevisions. */
            unsweptRevisions: number;

            /**
             * Encodes the specified ListHoldsResponse message. Does not implicitly {@link raft.v1.ListHoldsResponse.verify|verify} messages.
             * @param message ListHoldsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ListHoldsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ListHoldsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ListHoldsResponse & raft.v1.ListHoldsResponse.$Shape} ListHoldsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ListHoldsResponse & raft.v1.ListHoldsResponse.$Shape;
        }

        namespace ListHoldsResponse {

            /** Properties of a ListHoldsResponse. */
            interface $Properties {

                /** ListHoldsResponse holds */
                holds?: (raft.v1.SharedHold.$Properties[]|null);

                /** ListHoldsResponse revision */
                revision?: (number|null);

                /** ListHoldsResponse compactedRevision */
                compactedRevision?: (number|null);

                /** ListHoldsResponse unsweptRevisions */
                unsweptRevisions?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ListHoldsResponse. */
            type $Shape = raft.v1.ListHoldsResponse.$Properties;
        }

        /**
         * Properties of a SharedHold.
         * @deprecated Use raft.v1.SharedHold.$Properties instead.
         */
        interface ISharedHold extends raft.v1.SharedHold.$Properties {
        }

        /** Represents a SharedHold. */
        class SharedHold {

            /**
             * Constructs a new SharedHold.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SharedHold.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SharedHold name. */
            name: string;

            /** SharedHold host. */
            host: string;

            /** SharedHold revisions. */
            revisions: number[];

            /** SharedHold version. */
            version: number;

            /** SharedHold ageMs. */
            ageMs: number;

            /**
             * Encodes the specified SharedHold message. Does not implicitly {@link raft.v1.SharedHold.verify|verify} messages.
             * @param message SharedHold message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SharedHold.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SharedHold message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SharedHold & raft.v1.SharedHold.$Shape} SharedHold
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SharedHold & raft.v1.SharedHold.$Shape;
        }

        namespace SharedHold {

            /** Properties of a SharedHold. */
            interface $Properties {

                /** SharedHold name */
                name?: (string|null);

                /** SharedHold host */
                host?: (string|null);

                /** SharedHold revisions */
                revisions?: (number[]|null);

                /** SharedHold version */
                version?: (number|null);

                /** SharedHold ageMs */
                ageMs?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SharedHold. */
            type $Shape = raft.v1.SharedHold.$Properties;
        }

        /**
         * Properties of an ExchangeHoldsRequest.
         * @deprecated Use raft.v1.ExchangeHoldsRequest.$Properties instead.
         */
        interface IExchangeHoldsRequest extends raft.v1.ExchangeHoldsRequest.$Properties {
        }

        /** Represents an ExchangeHoldsRequest. */
        class ExchangeHoldsRequest {

            /**
             * Constructs a new ExchangeHoldsRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ExchangeHoldsRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExchangeHoldsRequest clusterId. */
            clusterId: string;

            /** ExchangeHoldsRequest toNodeId. */
            toNodeId: number;

            /** ExchangeHoldsRequest holds. */
            holds: raft.v1.SharedHold.$Properties[];

            /**
             * Encodes the specified ExchangeHoldsRequest message. Does not implicitly {@link raft.v1.ExchangeHoldsRequest.verify|verify} messages.
             * @param message ExchangeHoldsRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ExchangeHoldsRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeHoldsRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ExchangeHoldsRequest & raft.v1.ExchangeHoldsRequest.$Shape} ExchangeHoldsRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ExchangeHoldsRequest & raft.v1.ExchangeHoldsRequest.$Shape;
        }

        namespace ExchangeHoldsRequest {

            /** Properties of an ExchangeHoldsRequest. */
            interface $Properties {

                /** ExchangeHoldsRequest clusterId */
                clusterId?: (string|null);

                /** ExchangeHoldsRequest toNodeId */
                toNodeId?: (number|null);

                /** ExchangeHoldsRequest holds */
                holds?: (raft.v1.SharedHold.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExchangeHoldsRequest. */
            type $Shape = raft.v1.ExchangeHoldsRequest.$Properties;
        }

        /**
         * Properties of an ExchangeHoldsResponse.
         * @deprecated Use raft.v1.ExchangeHoldsResponse.$Properties instead.
         */
        interface IExchangeHoldsResponse extends raft.v1.ExchangeHoldsResponse.$Properties {
        }

        /** Represents an ExchangeHoldsResponse. */
        class ExchangeHoldsResponse {

            /**
             * Constructs a new ExchangeHoldsResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ExchangeHoldsResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ExchangeHoldsResponse holds. */
            holds: raft.v1.SharedHold.$Properties[];

            /**
             * Encodes the specified ExchangeHoldsResponse message. Does not implicitly {@link raft.v1.ExchangeHoldsResponse.verify|verify} messages.
             * @param message ExchangeHoldsResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ExchangeHoldsResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an ExchangeHoldsResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ExchangeHoldsResponse & raft.v1.ExchangeHoldsResponse.$Shape} ExchangeHoldsResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ExchangeHoldsResponse & raft.v1.ExchangeHoldsResponse.$Shape;
        }

        namespace ExchangeHoldsResponse {

            /** Properties of an ExchangeHoldsResponse. */
            interface $Properties {

                /** ExchangeHoldsResponse holds */
                holds?: (raft.v1.SharedHold.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an ExchangeHoldsResponse. */
            type $Shape = raft.v1.ExchangeHoldsResponse.$Properties;
        }

        /**
         * Properties of a LeaseTimesRequest.
         * @deprecated Use raft.v1.LeaseTimesRequest.$Properties instead.
         */
        interface ILeaseTimesRequest extends raft.v1.LeaseTimesRequest.$Properties {
        }

        /** Represents a LeaseTimesRequest. */
        class LeaseTimesRequest {

            /**
             * Constructs a new LeaseTimesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.LeaseTimesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseTimesRequest clusterId. */
            clusterId: string;

            /** LeaseTimesRequest toNodeId. */
            toNodeId: number;

            /** LeaseTimesRequest renewed. */
            renewed: Uint8Array;

            /** LeaseTimesRequest asked. */
            asked: Uint8Array;

            /**
             * Encodes the specified LeaseTimesRequest message. Does not implicitly {@link raft.v1.LeaseTimesRequest.verify|verify} messages.
             * @param message LeaseTimesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.LeaseTimesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseTimesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.LeaseTimesRequest & raft.v1.LeaseTimesRequest.$Shape} LeaseTimesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.LeaseTimesRequest & raft.v1.LeaseTimesRequest.$Shape;
        }

        namespace LeaseTimesRequest {

            /** Properties of a LeaseTimesRequest. */
            interface $Properties {

                /** LeaseTimesRequest clusterId */
                clusterId?: (string|null);

                /** LeaseTimesRequest toNodeId */
                toNodeId?: (number|null);

                /** LeaseTimesRequest renewed */
                renewed?: (Uint8Array|null);

                /** LeaseTimesRequest asked */
                asked?: (Uint8Array|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseTimesRequest. */
            type $Shape = raft.v1.LeaseTimesRequest.$Properties;
        }

        /**
         * Properties of a LeaseTimesResponse.
         * @deprecated Use raft.v1.LeaseTimesResponse.$Properties instead.
         */
        interface ILeaseTimesResponse extends raft.v1.LeaseTimesResponse.$Properties {
        }

        /** Represents a LeaseTimesResponse. */
        class LeaseTimesResponse {

            /**
             * Constructs a new LeaseTimesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.LeaseTimesResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** LeaseTimesResponse leftMs. */
            leftMs: number[];

            /**
             * Encodes the specified LeaseTimesResponse message. Does not implicitly {@link raft.v1.LeaseTimesResponse.verify|verify} messages.
             * @param message LeaseTimesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.LeaseTimesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a LeaseTimesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.LeaseTimesResponse & raft.v1.LeaseTimesResponse.$Shape} LeaseTimesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.LeaseTimesResponse & raft.v1.LeaseTimesResponse.$Shape;
        }

        namespace LeaseTimesResponse {

            /** Properties of a LeaseTimesResponse. */
            interface $Properties {

                /** LeaseTimesResponse leftMs */
                leftMs?: (number[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a LeaseTimesResponse. */
            type $Shape = raft.v1.LeaseTimesResponse.$Properties;
        }

        /**
         * Properties of a DescribeSpaceRequest.
         * @deprecated Use raft.v1.DescribeSpaceRequest.$Properties instead.
         */
        interface IDescribeSpaceRequest extends raft.v1.DescribeSpaceRequest.$Properties {
        }

        /** Represents a DescribeSpaceRequest. */
        class DescribeSpaceRequest {

            /**
             * Constructs a new DescribeSpaceRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DescribeSpaceRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeSpaceRequest tenant. */
            tenant: string;

            /**
             * Encodes the specified DescribeSpaceRequest message. Does not implicitly {@link raft.v1.DescribeSpaceRequest.verify|verify} messages.
             * @param message DescribeSpaceRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DescribeSpaceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeSpaceRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DescribeSpaceRequest & raft.v1.DescribeSpaceRequest.$Shape} DescribeSpaceRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DescribeSpaceRequest & raft.v1.DescribeSpaceRequest.$Shape;
        }

        namespace DescribeSpaceRequest {

            /** Properties of a DescribeSpaceRequest. */
            interface $Properties {

                /** DescribeSpaceRequest tenant */
                tenant?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeSpaceRequest. */
            type $Shape = raft.v1.DescribeSpaceRequest.$Properties;
        }

        /**
         * Properties of a DescribeSpaceResponse.
         * @deprecated Use raft.v1.DescribeSpaceResponse.$Properties instead.
         */
        interface IDescribeSpaceResponse extends raft.v1.DescribeSpaceResponse.$Properties {
        }

        /** Represents a DescribeSpaceResponse. */
        class DescribeSpaceResponse {

            /**
             * Constructs a new DescribeSpaceResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DescribeSpaceResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeSpaceResponse space. */
            space: string;

            /** DescribeSpaceResponse clusterId. */
            clusterId: number;

            /** DescribeSpaceResponse revision. */
            revision: number;

            /** DescribeSpaceResponse state. */
            state: string;

            /** DescribeSpaceResponse attempt. */
            attempt: number;

            /** DescribeSpaceResponse closedAt. */
            closedAt: number;

            /** DescribeSpaceResponse historyFrom. */
            historyFrom: number;

            /** DescribeSpaceResponse copiesUsers. */
            copiesUsers: boolean;

            /** DescribeSpaceResponse plan. */
            plan: string;

            /** DescribeSpaceResponse step. */
            step: number;

            /** DescribeSpaceResponse isShifted. */
            isShifted: boolean;

            /** DescribeSpaceResponse note. */
            note: string;

            /** DescribeSpaceResponse isSupported. */
            isSupported: boolean;

            /** DescribeSpaceResponse authMode. */
            authMode: string;

            /** DescribeSpaceResponse requestBytesMax. */
            requestBytesMax: number;

            /** DescribeSpaceResponse limitBytes. */
            limitBytes: number;

            /** DescribeSpaceResponse spareBytes. */
            spareBytes: number;

            /** DescribeSpaceResponse isClusterClosed. */
            isClusterClosed: boolean;

            /** DescribeSpaceResponse earlierClusterIds. */
            earlierClusterIds: number[];

            /** DescribeSpaceResponse identity. */
            identity: string;

            /** DescribeSpaceResponse clientTls. */
            clientTls: string;

            /** DescribeSpaceResponse clientCertificates. */
            clientCertificates: string;

            /**
             * Encodes the specified DescribeSpaceResponse message. Does not implicitly {@link raft.v1.DescribeSpaceResponse.verify|verify} messages.
             * @param message DescribeSpaceResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DescribeSpaceResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeSpaceResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DescribeSpaceResponse & raft.v1.DescribeSpaceResponse.$Shape} DescribeSpaceResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DescribeSpaceResponse & raft.v1.DescribeSpaceResponse.$Shape;
        }

        namespace DescribeSpaceResponse {

            /** Properties of a DescribeSpaceResponse. */
            interface $Properties {

                /** DescribeSpaceResponse space */
                space?: (string|null);

                /** DescribeSpaceResponse clusterId */
                clusterId?: (number|null);

                /** DescribeSpaceResponse revision */
                revision?: (number|null);

                /** DescribeSpaceResponse state */
                state?: (string|null);

                /** DescribeSpaceResponse attempt */
                attempt?: (number|null);

                /** DescribeSpaceResponse closedAt */
                closedAt?: (number|null);

                /** DescribeSpaceResponse historyFrom */
                historyFrom?: (number|null);

                /** DescribeSpaceResponse copiesUsers */
                copiesUsers?: (boolean|null);

                /** DescribeSpaceResponse plan */
                plan?: (string|null);

                /** DescribeSpaceResponse step */
                step?: (number|null);

                /** DescribeSpaceResponse isShifted */
                isShifted?: (boolean|null);

                /** DescribeSpaceResponse note */
                note?: (string|null);

                /** DescribeSpaceResponse isSupported */
                isSupported?: (boolean|null);

                /** DescribeSpaceResponse authMode */
                authMode?: (string|null);

                /** DescribeSpaceResponse requestBytesMax */
                requestBytesMax?: (number|null);

                /** DescribeSpaceResponse limitBytes */
                limitBytes?: (number|null);

                /** DescribeSpaceResponse spareBytes */
                spareBytes?: (number|null);

                /** DescribeSpaceResponse isClusterClosed */
                isClusterClosed?: (boolean|null);

                /** DescribeSpaceResponse earlierClusterIds */
                earlierClusterIds?: (number[]|null);

                /** DescribeSpaceResponse identity */
                identity?: (string|null);

                /** DescribeSpaceResponse clientTls */
                clientTls?: (string|null);

                /** DescribeSpaceResponse clientCertificates */
                clientCertificates?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeSpaceResponse. */
            type $Shape = raft.v1.DescribeSpaceResponse.$Properties;
        }

        /**
         * Properties of a CloseSpaceRequest.
         * @deprecated Use raft.v1.CloseSpaceRequest.$Properties instead.
         */
        interface ICloseSpaceRequest extends raft.v1.CloseSpaceRequest.$Properties {
        }

        /** Represents a CloseSpaceRequest. */
        class CloseSpaceRequest {

            /**
             * Constructs a new CloseSpaceRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CloseSpaceRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CloseSpaceRequest space. */
            space: string;

            /** CloseSpaceRequest attempt. */
            attempt: number;

            /** CloseSpaceRequest state. */
            state: string;

            /** CloseSpaceRequest copiesUsers. */
            copiesUsers: boolean;

            /** CloseSpaceRequest plan. */
            plan: string;

            /** CloseSpaceRequest identity. */
            identity: string;

            /**
             * Encodes the specified CloseSpaceRequest message. Does not implicitly {@link raft.v1.CloseSpaceRequest.verify|verify} messages.
             * @param message CloseSpaceRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CloseSpaceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CloseSpaceRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CloseSpaceRequest & raft.v1.CloseSpaceRequest.$Shape} CloseSpaceRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CloseSpaceRequest & raft.v1.CloseSpaceRequest.$Shape;
        }

        namespace CloseSpaceRequest {

            /** Properties of a CloseSpaceRequest. */
            interface $Properties {

                /** CloseSpaceRequest space */
                space?: (string|null);

                /** CloseSpaceRequest attempt */
                attempt?: (number|null);

                /** CloseSpaceRequest state */
                state?: (string|null);

                /** CloseSpaceRequest copiesUsers */
                copiesUsers?: (boolean|null);

                /** CloseSpaceRequest plan */
                plan?: (string|null);

                /** CloseSpaceRequest identity */
                identity?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CloseSpaceRequest. */
            type $Shape = raft.v1.CloseSpaceRequest.$Properties;
        }

        /**
         * Properties of a CopyToSpaceRequest.
         * @deprecated Use raft.v1.CopyToSpaceRequest.$Properties instead.
         */
        interface ICopyToSpaceRequest extends raft.v1.CopyToSpaceRequest.$Properties {
        }

        /** Represents a CopyToSpaceRequest. */
        class CopyToSpaceRequest {

            /**
             * Constructs a new CopyToSpaceRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CopyToSpaceRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CopyToSpaceRequest space. */
            space: string;

            /** CopyToSpaceRequest attempt. */
            attempt: number;

            /** CopyToSpaceRequest step. */
            step: number;

            /** CopyToSpaceRequest note. */
            note: string;

            /** CopyToSpaceRequest users. */
            users: raft.v1.StateRow.$Properties[];

            /** CopyToSpaceRequest leases. */
            leases: raft.v1.CopiedLease.$Properties[];

            /** CopyToSpaceRequest changes. */
            changes: mvccpb.Event.$Properties[];

            /** CopyToSpaceRequest part. */
            part: string;

            /** CopyToSpaceRequest through. */
            through: number;

            /** CopyToSpaceRequest compacts. */
            compacts: boolean;

            /**
             * Encodes the specified CopyToSpaceRequest message. Does not implicitly {@link raft.v1.CopyToSpaceRequest.verify|verify} messages.
             * @param message CopyToSpaceRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CopyToSpaceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CopyToSpaceRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CopyToSpaceRequest & raft.v1.CopyToSpaceRequest.$Shape} CopyToSpaceRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CopyToSpaceRequest & raft.v1.CopyToSpaceRequest.$Shape;
        }

        namespace CopyToSpaceRequest {

            /** Properties of a CopyToSpaceRequest. */
            interface $Properties {

                /** CopyToSpaceRequest space */
                space?: (string|null);

                /** CopyToSpaceRequest attempt */
                attempt?: (number|null);

                /** CopyToSpaceRequest step */
                step?: (number|null);

                /** CopyToSpaceRequest note */
                note?: (string|null);

                /** CopyToSpaceRequest users */
                users?: (raft.v1.StateRow.$Properties[]|null);

                /** CopyToSpaceRequest leases */
                leases?: (raft.v1.CopiedLease.$Properties[]|null);

                /** CopyToSpaceRequest changes */
                changes?: (mvccpb.Event.$Properties[]|null);

                /** CopyToSpaceRequest part */
                part?: (string|null);

                /** CopyToSpaceRequest through */
                through?: (number|null);

                /** CopyToSpaceRequest compacts */
                compacts?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CopyToSpaceRequest. */
            type $Shape = raft.v1.CopyToSpaceRequest.$Properties;
        }

        /**
         * Properties of a CopiedLease.
         * @deprecated Use raft.v1.CopiedLease.$Properties instead.
         */
        interface ICopiedLease extends raft.v1.CopiedLease.$Properties {
        }

        /** Represents a CopiedLease. */
        class CopiedLease {

            /**
             * Constructs a new CopiedLease.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CopiedLease.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CopiedLease ID. */
            ID: (number|bigint);

            /** CopiedLease ttl. */
            ttl: number;

            /** CopiedLease owner. */
            owner: number;

            /**
             * Encodes the specified CopiedLease message. Does not implicitly {@link raft.v1.CopiedLease.verify|verify} messages.
             * @param message CopiedLease message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CopiedLease.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CopiedLease message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CopiedLease & raft.v1.CopiedLease.$Shape} CopiedLease
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CopiedLease & raft.v1.CopiedLease.$Shape;
        }

        namespace CopiedLease {

            /** Properties of a CopiedLease. */
            interface $Properties {

                /** CopiedLease ID */
                ID?: (number|bigint|null);

                /** CopiedLease ttl */
                ttl?: (number|null);

                /** CopiedLease owner */
                owner?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CopiedLease. */
            type $Shape = raft.v1.CopiedLease.$Properties;
        }

        /**
         * Properties of an OpenSpaceRequest.
         * @deprecated Use raft.v1.OpenSpaceRequest.$Properties instead.
         */
        interface IOpenSpaceRequest extends raft.v1.OpenSpaceRequest.$Properties {
        }

        /** Represents an OpenSpaceRequest. */
        class OpenSpaceRequest {

            /**
             * Constructs a new OpenSpaceRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.OpenSpaceRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** OpenSpaceRequest space. */
            space: string;

            /** OpenSpaceRequest attempt. */
            attempt: number;

            /** OpenSpaceRequest step. */
            step: number;

            /** OpenSpaceRequest revision. */
            revision: number;

            /** OpenSpaceRequest hidesHistory. */
            hidesHistory: boolean;

            /** OpenSpaceRequest plan. */
            plan: string;

            /** OpenSpaceRequest identity. */
            identity: string;

            /**
             * Encodes the specified OpenSpaceRequest message. Does not implicitly {@link raft.v1.OpenSpaceRequest.verify|verify} messages.
             * @param message OpenSpaceRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.OpenSpaceRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an OpenSpaceRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.OpenSpaceRequest & raft.v1.OpenSpaceRequest.$Shape} OpenSpaceRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.OpenSpaceRequest & raft.v1.OpenSpaceRequest.$Shape;
        }

        namespace OpenSpaceRequest {

            /** Properties of an OpenSpaceRequest. */
            interface $Properties {

                /** OpenSpaceRequest space */
                space?: (string|null);

                /** OpenSpaceRequest attempt */
                attempt?: (number|null);

                /** OpenSpaceRequest step */
                step?: (number|null);

                /** OpenSpaceRequest revision */
                revision?: (number|null);

                /** OpenSpaceRequest hidesHistory */
                hidesHistory?: (boolean|null);

                /** OpenSpaceRequest plan */
                plan?: (string|null);

                /** OpenSpaceRequest identity */
                identity?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an OpenSpaceRequest. */
            type $Shape = raft.v1.OpenSpaceRequest.$Properties;
        }

        /**
         * Properties of a SpaceChangeResponse.
         * @deprecated Use raft.v1.SpaceChangeResponse.$Properties instead.
         */
        interface ISpaceChangeResponse extends raft.v1.SpaceChangeResponse.$Properties {
        }

        /** Represents a SpaceChangeResponse. */
        class SpaceChangeResponse {

            /**
             * Constructs a new SpaceChangeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SpaceChangeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SpaceChangeResponse revision. */
            revision: number;

            /**
             * Encodes the specified SpaceChangeResponse message. Does not implicitly {@link raft.v1.SpaceChangeResponse.verify|verify} messages.
             * @param message SpaceChangeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SpaceChangeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SpaceChangeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SpaceChangeResponse & raft.v1.SpaceChangeResponse.$Shape} SpaceChangeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SpaceChangeResponse & raft.v1.SpaceChangeResponse.$Shape;
        }

        namespace SpaceChangeResponse {

            /** Properties of a SpaceChangeResponse. */
            interface $Properties {

                /** SpaceChangeResponse revision */
                revision?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SpaceChangeResponse. */
            type $Shape = raft.v1.SpaceChangeResponse.$Properties;
        }

        /**
         * Properties of a Hello.
         * @deprecated Use raft.v1.Hello.$Properties instead.
         */
        interface IHello extends raft.v1.Hello.$Properties {
        }

        /** Represents a Hello. */
        class Hello {

            /**
             * Constructs a new Hello.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Hello.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Hello clusterId. */
            clusterId: string;

            /** Hello fromNodeId. */
            fromNodeId: number;

            /** Hello fromStoreId. */
            fromStoreId: string;

            /** Hello fromAddress. */
            fromAddress: string;

            /** Hello toNodeId. */
            toNodeId: number;

            /** Hello toStoreId. */
            toStoreId: string;

            /** Hello formatVersionMin. */
            formatVersionMin: number;

            /** Hello formatVersionMax. */
            formatVersionMax: number;

            /** Hello epoch. */
            epoch: number;

            /** Hello fromName. */
            fromName: string;

            /** Hello fromClientAddress. */
            fromClientAddress: string;

            /** Hello rulesVersion. */
            rulesVersion: number;

            /** Hello clientAuthMode. */
            clientAuthMode: string;

            /** Hello requiresClientTls. */
            requiresClientTls: boolean;

            /** Hello runId. */
            runId: number;

            /**
             * Encodes the specified Hello message. Does not implicitly {@link raft.v1.Hello.verify|verify} messages.
             * @param message Hello message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Hello.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Hello message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Hello & raft.v1.Hello.$Shape} Hello
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Hello & raft.v1.Hello.$Shape;
        }

        namespace Hello {

            /** Properties of a Hello. */
            interface $Properties {

                /** Hello clusterId */
                clusterId?: (string|null);

                /** Hello fromNodeId */
                fromNodeId?: (number|null);

                /** Hello fromStoreId */
                fromStoreId?: (string|null);

                /** Hello fromAddress */
                fromAddress?: (string|null);

                /** Hello toNodeId */
                toNodeId?: (number|null);

                /** Hello toStoreId */
                toStoreId?: (string|null);

                /** Hello formatVersionMin */
                formatVersionMin?: (number|null);

                /** Hello formatVersionMax */
                formatVersionMax?: (number|null);

                /** Hello epoch */
                epoch?: (number|null);

                /** Hello fromName */
                fromName?: (string|null);

                /** Hello fromClientAddress */
                fromClientAddress?: (string|null);

                /** Hello rulesVersion */
                rulesVersion?: (number|null);

                /** Hello clientAuthMode */
                clientAuthMode?: (string|null);

                /** Hello requiresClientTls */
                requiresClientTls?: (boolean|null);

                /** Hello runId */
                runId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Hello. */
            type $Shape = raft.v1.Hello.$Properties;
        }

        /**
         * Properties of a Frame.
         * @deprecated Use raft.v1.Frame.$Properties instead.
         */
        interface IFrame extends raft.v1.Frame.$Properties {
        }

        /** Represents a Frame. */
        class Frame {

            /**
             * Constructs a new Frame.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.Frame.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** Frame number. */
            number: number;

            /** Frame messages. */
            messages: eraftpb.Message.$Properties[];

            /** Frame tightVolumes. */
            tightVolumes: raft.v1.MemberVolume.$Properties[];

            /**
             * Encodes the specified Frame message. Does not implicitly {@link raft.v1.Frame.verify|verify} messages.
             * @param message Frame message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.Frame.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a Frame message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.Frame & raft.v1.Frame.$Shape} Frame
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.Frame & raft.v1.Frame.$Shape;
        }

        namespace Frame {

            /** Properties of a Frame. */
            interface $Properties {

                /** Frame number */
                number?: (number|null);

                /** Frame messages */
                messages?: (eraftpb.Message.$Properties[]|null);

                /** Frame tightVolumes */
                tightVolumes?: (raft.v1.MemberVolume.$Properties[]|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a Frame. */
            type $Shape = raft.v1.Frame.$Properties;
        }

        /**
         * Properties of a MemberVolume.
         * @deprecated Use raft.v1.MemberVolume.$Properties instead.
         */
        interface IMemberVolume extends raft.v1.MemberVolume.$Properties {
        }

        /** Represents a MemberVolume. */
        class MemberVolume {

            /**
             * Constructs a new MemberVolume.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MemberVolume.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MemberVolume nodeId. */
            nodeId: number;

            /** MemberVolume volumeBytes. */
            volumeBytes: number;

            /** MemberVolume freeBytes. */
            freeBytes: number;

            /** MemberVolume marginBytes. */
            marginBytes: number;

            /** MemberVolume isShort. */
            isShort: boolean;

            /** MemberVolume isSettling. */
            isSettling: boolean;

            /** MemberVolume lastIndex. */
            lastIndex: number;

            /**
             * Encodes the specified MemberVolume message. Does not implicitly {@link raft.v1.MemberVolume.verify|verify} messages.
             * @param message MemberVolume message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MemberVolume.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MemberVolume message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MemberVolume & raft.v1.MemberVolume.$Shape} MemberVolume
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MemberVolume & raft.v1.MemberVolume.$Shape;
        }

        namespace MemberVolume {

            /** Properties of a MemberVolume. */
            interface $Properties {

                /** MemberVolume nodeId */
                nodeId?: (number|null);

                /** MemberVolume volumeBytes */
                volumeBytes?: (number|null);

                /** MemberVolume freeBytes */
                freeBytes?: (number|null);

                /** MemberVolume marginBytes */
                marginBytes?: (number|null);

                /** MemberVolume isShort */
                isShort?: (boolean|null);

                /** MemberVolume isSettling */
                isSettling?: (boolean|null);

                /** MemberVolume lastIndex */
                lastIndex?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MemberVolume. */
            type $Shape = raft.v1.MemberVolume.$Properties;
        }

        /**
         * Properties of a MessagesRequest.
         * @deprecated Use raft.v1.MessagesRequest.$Properties instead.
         */
        interface IMessagesRequest extends raft.v1.MessagesRequest.$Properties {
        }

        /** Represents a MessagesRequest. */
        class MessagesRequest {

            /**
             * Constructs a new MessagesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MessagesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MessagesRequest hello. */
            hello?: (raft.v1.Hello.$Properties|null);

            /** MessagesRequest frame. */
            frame?: (raft.v1.Frame.$Properties|null);

            /** MessagesRequest request. */
            request?: ("hello"|"frame");

            /**
             * Encodes the specified MessagesRequest message. Does not implicitly {@link raft.v1.MessagesRequest.verify|verify} messages.
             * @param message MessagesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MessagesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MessagesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MessagesRequest & raft.v1.MessagesRequest.$Shape} MessagesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MessagesRequest & raft.v1.MessagesRequest.$Shape;
        }

        namespace MessagesRequest {

            /** Properties of a MessagesRequest. */
            interface $Properties {

                /** MessagesRequest hello */
                hello?: (raft.v1.Hello.$Properties|null);

                /** MessagesRequest frame */
                frame?: (raft.v1.Frame.$Properties|null);

                /** MessagesRequest request */
                request?: ("hello"|"frame");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a MessagesRequest. */
            type $Shape = {
              hello?: raft.v1.Hello.$Shape|null;
              frame?: raft.v1.Frame.$Shape|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ request?: undefined; hello?: null; frame?: null }|{ request?: "hello"; hello: raft.v1.Hello.$Shape; frame?: null }|{ request?: "frame"; hello?: null; frame: raft.v1.Frame.$Shape })
            );
        }

        /**
         * Properties of a MessagesResponse.
         * @deprecated Use raft.v1.MessagesResponse.$Properties instead.
         */
        interface IMessagesResponse extends raft.v1.MessagesResponse.$Properties {
        }

        /** Represents a MessagesResponse. */
        class MessagesResponse {

            /**
             * Constructs a new MessagesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MessagesResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MessagesResponse received. */
            received: number;

            /** MessagesResponse serves. */
            serves: boolean;

            /**
             * Encodes the specified MessagesResponse message. Does not implicitly {@link raft.v1.MessagesResponse.verify|verify} messages.
             * @param message MessagesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MessagesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MessagesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MessagesResponse & raft.v1.MessagesResponse.$Shape} MessagesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MessagesResponse & raft.v1.MessagesResponse.$Shape;
        }

        namespace MessagesResponse {

            /** Properties of a MessagesResponse. */
            interface $Properties {

                /** MessagesResponse received */
                received?: (number|null);

                /** MessagesResponse serves */
                serves?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MessagesResponse. */
            type $Shape = raft.v1.MessagesResponse.$Properties;
        }

        /**
         * Properties of a SnapshotChunk.
         * @deprecated Use raft.v1.SnapshotChunk.$Properties instead.
         */
        interface ISnapshotChunk extends raft.v1.SnapshotChunk.$Properties {
        }

        /** Represents a SnapshotChunk. */
        class SnapshotChunk {

            /**
             * Constructs a new SnapshotChunk.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SnapshotChunk.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotChunk number. */
            number: number;

            /** SnapshotChunk data. */
            data: Uint8Array;

            /** SnapshotChunk crc32c. */
            crc32c: number;

            /**
             * Encodes the specified SnapshotChunk message. Does not implicitly {@link raft.v1.SnapshotChunk.verify|verify} messages.
             * @param message SnapshotChunk message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SnapshotChunk.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotChunk message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SnapshotChunk & raft.v1.SnapshotChunk.$Shape} SnapshotChunk
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SnapshotChunk & raft.v1.SnapshotChunk.$Shape;
        }

        namespace SnapshotChunk {

            /** Properties of a SnapshotChunk. */
            interface $Properties {

                /** SnapshotChunk number */
                number?: (number|null);

                /** SnapshotChunk data */
                data?: (Uint8Array|null);

                /** SnapshotChunk crc32c */
                crc32c?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotChunk. */
            type $Shape = raft.v1.SnapshotChunk.$Properties;
        }

        /**
         * Properties of a SnapshotEnd.
         * @deprecated Use raft.v1.SnapshotEnd.$Properties instead.
         */
        interface ISnapshotEnd extends raft.v1.SnapshotEnd.$Properties {
        }

        /** Represents a SnapshotEnd. */
        class SnapshotEnd {

            /**
             * Constructs a new SnapshotEnd.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SnapshotEnd.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SnapshotEnd chunks. */
            chunks: number;

            /** SnapshotEnd bytes. */
            bytes: number;

            /**
             * Encodes the specified SnapshotEnd message. Does not implicitly {@link raft.v1.SnapshotEnd.verify|verify} messages.
             * @param message SnapshotEnd message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SnapshotEnd.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SnapshotEnd message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SnapshotEnd & raft.v1.SnapshotEnd.$Shape} SnapshotEnd
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SnapshotEnd & raft.v1.SnapshotEnd.$Shape;
        }

        namespace SnapshotEnd {

            /** Properties of a SnapshotEnd. */
            interface $Properties {

                /** SnapshotEnd chunks */
                chunks?: (number|null);

                /** SnapshotEnd bytes */
                bytes?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SnapshotEnd. */
            type $Shape = raft.v1.SnapshotEnd.$Properties;
        }

        /**
         * Properties of a SendSnapshotRequest.
         * @deprecated Use raft.v1.SendSnapshotRequest.$Properties instead.
         */
        interface ISendSnapshotRequest extends raft.v1.SendSnapshotRequest.$Properties {
        }

        /** Represents a SendSnapshotRequest. */
        class SendSnapshotRequest {

            /**
             * Constructs a new SendSnapshotRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SendSnapshotRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SendSnapshotRequest hello. */
            hello?: (raft.v1.Hello.$Properties|null);

            /** SendSnapshotRequest message. */
            message?: (eraftpb.Message.$Properties|null);

            /** SendSnapshotRequest chunk. */
            chunk?: (raft.v1.SnapshotChunk.$Properties|null);

            /** SendSnapshotRequest end. */
            end?: (raft.v1.SnapshotEnd.$Properties|null);

            /** SendSnapshotRequest omitsHash. */
            omitsHash: boolean;

            /** SendSnapshotRequest request. */
            request?: ("hello"|"message"|"chunk"|"end");

            /**
             * Encodes the specified SendSnapshotRequest message. Does not implicitly {@link raft.v1.SendSnapshotRequest.verify|verify} messages.
             * @param message SendSnapshotRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SendSnapshotRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SendSnapshotRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SendSnapshotRequest & raft.v1.SendSnapshotRequest.$Shape} SendSnapshotRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SendSnapshotRequest & raft.v1.SendSnapshotRequest.$Shape;
        }

        namespace SendSnapshotRequest {

            /** Properties of a SendSnapshotRequest. */
            interface $Properties {

                /** SendSnapshotRequest hello */
                hello?: (raft.v1.Hello.$Properties|null);

                /** SendSnapshotRequest message */
                message?: (eraftpb.Message.$Properties|null);

                /** SendSnapshotRequest chunk */
                chunk?: (raft.v1.SnapshotChunk.$Properties|null);

                /** SendSnapshotRequest end */
                end?: (raft.v1.SnapshotEnd.$Properties|null);

                /** SendSnapshotRequest omitsHash */
                omitsHash?: (boolean|null);

                /** SendSnapshotRequest request */
                request?: ("hello"|"message"|"chunk"|"end");

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Narrowed shape of a SendSnapshotRequest. */
            type $Shape = {
              hello?: raft.v1.Hello.$Shape|null;
              message?: eraftpb.Message.$Shape|null;
              chunk?: raft.v1.SnapshotChunk.$Shape|null;
              end?: raft.v1.SnapshotEnd.$Shape|null;
              omitsHash?: boolean|null;
              $unknowns?: Uint8Array[];
            } & (
              ({ request?: undefined; hello?: null; message?: null; chunk?: null; end?: null }|{ request?: "hello"; hello: raft.v1.Hello.$Shape; message?: null; chunk?: null; end?: null }|{ request?: "message"; hello?: null; message: eraftpb.Message.$Shape; chunk?: null; end?: null }|{ request?: "chunk"; hello?: null; message?: null; chunk: raft.v1.SnapshotChunk.$Shape; end?: null }|{ request?: "end"; hello?: null; message?: null; chunk?: null; end: raft.v1.SnapshotEnd.$Shape })
            );
        }

        /**
         * Properties of a SendSnapshotResponse.
         * @deprecated Use raft.v1.SendSnapshotResponse.$Properties instead.
         */
        interface ISendSnapshotResponse extends raft.v1.SendSnapshotResponse.$Properties {
        }

        /** Represents a SendSnapshotResponse. */
        class SendSnapshotResponse {

            /**
             * Constructs a new SendSnapshotResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.SendSnapshotResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** SendSnapshotResponse received. */
            received: number;

            /** SendSnapshotResponse hashIsOptional. */
            hashIsOptional: boolean;

            /**
             * Encodes the specified SendSnapshotResponse message. Does not implicitly {@link raft.v1.SendSnapshotResponse.verify|verify} messages.
             * @param message SendSnapshotResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.SendSnapshotResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a SendSnapshotResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.SendSnapshotResponse & raft.v1.SendSnapshotResponse.$Shape} SendSnapshotResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.SendSnapshotResponse & raft.v1.SendSnapshotResponse.$Shape;
        }

        namespace SendSnapshotResponse {

            /** Properties of a SendSnapshotResponse. */
            interface $Properties {

                /** SendSnapshotResponse received */
                received?: (number|null);

                /** SendSnapshotResponse hashIsOptional */
                hashIsOptional?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a SendSnapshotResponse. */
            type $Shape = raft.v1.SendSnapshotResponse.$Properties;
        }

        /**
         * Properties of a MeasureActivityRequest.
         * @deprecated Use raft.v1.MeasureActivityRequest.$Properties instead.
         */
        interface IMeasureActivityRequest extends raft.v1.MeasureActivityRequest.$Properties {
        }

        /** Represents a MeasureActivityRequest. */
        class MeasureActivityRequest {

            /**
             * Constructs a new MeasureActivityRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MeasureActivityRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MeasureActivityRequest seconds. */
            seconds: number;

            /** MeasureActivityRequest tenant. */
            tenant: string;

            /**
             * Encodes the specified MeasureActivityRequest message. Does not implicitly {@link raft.v1.MeasureActivityRequest.verify|verify} messages.
             * @param message MeasureActivityRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MeasureActivityRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MeasureActivityRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MeasureActivityRequest & raft.v1.MeasureActivityRequest.$Shape} MeasureActivityRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MeasureActivityRequest & raft.v1.MeasureActivityRequest.$Shape;
        }

        namespace MeasureActivityRequest {

            /** Properties of a MeasureActivityRequest. */
            interface $Properties {

                /** MeasureActivityRequest seconds */
                seconds?: (number|null);

                /** MeasureActivityRequest tenant */
                tenant?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MeasureActivityRequest. */
            type $Shape = raft.v1.MeasureActivityRequest.$Properties;
        }

        /**
         * Properties of a MeasureActivityResponse.
         * @deprecated Use raft.v1.MeasureActivityResponse.$Properties instead.
         */
        interface IMeasureActivityResponse extends raft.v1.MeasureActivityResponse.$Properties {
        }

        /** Represents a MeasureActivityResponse. */
        class MeasureActivityResponse {

            /**
             * Constructs a new MeasureActivityResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.MeasureActivityResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** MeasureActivityResponse seconds. */
            seconds: number;

            /** MeasureActivityResponse users. */
            users: raft.v1.UserUsage.$Properties[];

            /** MeasureActivityResponse prefixes. */
            prefixes: raft.v1.PrefixUsage.$Properties[];

            /** MeasureActivityResponse members. */
            members: number;

            /**
             * Encodes the specified MeasureActivityResponse message. Does not implicitly {@link raft.v1.MeasureActivityResponse.verify|verify} messages.
             * @param message MeasureActivityResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.MeasureActivityResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a MeasureActivityResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.MeasureActivityResponse & raft.v1.MeasureActivityResponse.$Shape} MeasureActivityResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.MeasureActivityResponse & raft.v1.MeasureActivityResponse.$Shape;
        }

        namespace MeasureActivityResponse {

            /** Properties of a MeasureActivityResponse. */
            interface $Properties {

                /** MeasureActivityResponse seconds */
                seconds?: (number|null);

                /** MeasureActivityResponse users */
                users?: (raft.v1.UserUsage.$Properties[]|null);

                /** MeasureActivityResponse prefixes */
                prefixes?: (raft.v1.PrefixUsage.$Properties[]|null);

                /** MeasureActivityResponse members */
                members?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a MeasureActivityResponse. */
            type $Shape = raft.v1.MeasureActivityResponse.$Properties;
        }

        /**
         * Properties of a CountPrefixesRequest.
         * @deprecated Use raft.v1.CountPrefixesRequest.$Properties instead.
         */
        interface ICountPrefixesRequest extends raft.v1.CountPrefixesRequest.$Properties {
        }

        /** Represents a CountPrefixesRequest. */
        class CountPrefixesRequest {

            /**
             * Constructs a new CountPrefixesRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CountPrefixesRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CountPrefixesRequest tenant. */
            tenant: string;

            /**
             * Encodes the specified CountPrefixesRequest message. Does not implicitly {@link raft.v1.CountPrefixesRequest.verify|verify} messages.
             * @param message CountPrefixesRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CountPrefixesRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CountPrefixesRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CountPrefixesRequest & raft.v1.CountPrefixesRequest.$Shape} CountPrefixesRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CountPrefixesRequest & raft.v1.CountPrefixesRequest.$Shape;
        }

        namespace CountPrefixesRequest {

            /** Properties of a CountPrefixesRequest. */
            interface $Properties {

                /** CountPrefixesRequest tenant */
                tenant?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CountPrefixesRequest. */
            type $Shape = raft.v1.CountPrefixesRequest.$Properties;
        }

        /**
         * Properties of a CountPrefixesResponse.
         * @deprecated Use raft.v1.CountPrefixesResponse.$Properties instead.
         */
        interface ICountPrefixesResponse extends raft.v1.CountPrefixesResponse.$Properties {
        }

        /** Represents a CountPrefixesResponse. */
        class CountPrefixesResponse {

            /**
             * Constructs a new CountPrefixesResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.CountPrefixesResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** CountPrefixesResponse prefixes. */
            prefixes: raft.v1.PrefixUsage.$Properties[];

            /** CountPrefixesResponse isCounted. */
            isCounted: boolean;

            /** CountPrefixesResponse isCounting. */
            isCounting: boolean;

            /** CountPrefixesResponse rowsRead. */
            rowsRead: number;

            /** CountPrefixesResponse ageSeconds. */
            ageSeconds: number;

            /**
             * Encodes the specified CountPrefixesResponse message. Does not implicitly {@link raft.v1.CountPrefixesResponse.verify|verify} messages.
             * @param message CountPrefixesResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.CountPrefixesResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a CountPrefixesResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.CountPrefixesResponse & raft.v1.CountPrefixesResponse.$Shape} CountPrefixesResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.CountPrefixesResponse & raft.v1.CountPrefixesResponse.$Shape;
        }

        namespace CountPrefixesResponse {

            /** Properties of a CountPrefixesResponse. */
            interface $Properties {

                /** CountPrefixesResponse prefixes */
                prefixes?: (raft.v1.PrefixUsage.$Properties[]|null);

                /** CountPrefixesResponse isCounted */
                isCounted?: (boolean|null);

                /** CountPrefixesResponse isCounting */
                isCounting?: (boolean|null);

                /** CountPrefixesResponse rowsRead */
                rowsRead?: (number|null);

                /** CountPrefixesResponse ageSeconds */
                ageSeconds?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a CountPrefixesResponse. */
            type $Shape = raft.v1.CountPrefixesResponse.$Properties;
        }

        /**
         * Properties of a UsageFigures.
         * @deprecated Use raft.v1.UsageFigures.$Properties instead.
         */
        interface IUsageFigures extends raft.v1.UsageFigures.$Properties {
        }

        /** Represents a UsageFigures. */
        class UsageFigures {

            /**
             * Constructs a new UsageFigures.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UsageFigures.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UsageFigures storedBytes. */
            storedBytes: number;

            /** UsageFigures keys. */
            keys: number;

            /** UsageFigures calls. */
            calls: number;

            /** UsageFigures work. */
            work: number;

            /** UsageFigures delayed. */
            delayed: number;

            /** UsageFigures refused. */
            refused: number;

            /** UsageFigures watches. */
            watches: number;

            /** UsageFigures connections. */
            connections: number;

            /**
             * Encodes the specified UsageFigures message. Does not implicitly {@link raft.v1.UsageFigures.verify|verify} messages.
             * @param message UsageFigures message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UsageFigures.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UsageFigures message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UsageFigures & raft.v1.UsageFigures.$Shape} UsageFigures
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UsageFigures & raft.v1.UsageFigures.$Shape;
        }

        namespace UsageFigures {

            /** Properties of a UsageFigures. */
            interface $Properties {

                /** UsageFigures storedBytes */
                storedBytes?: (number|null);

                /** UsageFigures keys */
                keys?: (number|null);

                /** UsageFigures calls */
                calls?: (number|null);

                /** UsageFigures work */
                work?: (number|null);

                /** UsageFigures delayed */
                delayed?: (number|null);

                /** UsageFigures refused */
                refused?: (number|null);

                /** UsageFigures watches */
                watches?: (number|null);

                /** UsageFigures connections */
                connections?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UsageFigures. */
            type $Shape = raft.v1.UsageFigures.$Properties;
        }

        /**
         * Properties of a UserUsage.
         * @deprecated Use raft.v1.UserUsage.$Properties instead.
         */
        interface IUserUsage extends raft.v1.UserUsage.$Properties {
        }

        /** Represents a UserUsage. */
        class UserUsage {

            /**
             * Constructs a new UserUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.UserUsage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** UserUsage name. */
            name: string;

            /** UserUsage tenantPrefix. */
            tenantPrefix: string;

            /** UserUsage figures. */
            figures?: (raft.v1.UsageFigures.$Properties|null);

            /** UserUsage storageLimitBytes. */
            storageLimitBytes: number;

            /** UserUsage isCounted. */
            isCounted: boolean;

            /**
             * Encodes the specified UserUsage message. Does not implicitly {@link raft.v1.UserUsage.verify|verify} messages.
             * @param message UserUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.UserUsage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a UserUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.UserUsage & raft.v1.UserUsage.$Shape} UserUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.UserUsage & raft.v1.UserUsage.$Shape;
        }

        namespace UserUsage {

            /** Properties of a UserUsage. */
            interface $Properties {

                /** UserUsage name */
                name?: (string|null);

                /** UserUsage tenantPrefix */
                tenantPrefix?: (string|null);

                /** UserUsage figures */
                figures?: (raft.v1.UsageFigures.$Properties|null);

                /** UserUsage storageLimitBytes */
                storageLimitBytes?: (number|null);

                /** UserUsage isCounted */
                isCounted?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a UserUsage. */
            type $Shape = raft.v1.UserUsage.$Properties;
        }

        /**
         * Properties of a PrefixUsage.
         * @deprecated Use raft.v1.PrefixUsage.$Properties instead.
         */
        interface IPrefixUsage extends raft.v1.PrefixUsage.$Properties {
        }

        /** Represents a PrefixUsage. */
        class PrefixUsage {

            /**
             * Constructs a new PrefixUsage.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.PrefixUsage.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** PrefixUsage tenant. */
            tenant: string;

            /** PrefixUsage prefix. */
            prefix: Uint8Array;

            /** PrefixUsage figures. */
            figures?: (raft.v1.UsageFigures.$Properties|null);

            /** PrefixUsage isRest. */
            isRest: boolean;

            /**
             * Encodes the specified PrefixUsage message. Does not implicitly {@link raft.v1.PrefixUsage.verify|verify} messages.
             * @param message PrefixUsage message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.PrefixUsage.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a PrefixUsage message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.PrefixUsage & raft.v1.PrefixUsage.$Shape} PrefixUsage
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.PrefixUsage & raft.v1.PrefixUsage.$Shape;
        }

        namespace PrefixUsage {

            /** Properties of a PrefixUsage. */
            interface $Properties {

                /** PrefixUsage tenant */
                tenant?: (string|null);

                /** PrefixUsage prefix */
                prefix?: (Uint8Array|null);

                /** PrefixUsage figures */
                figures?: (raft.v1.UsageFigures.$Properties|null);

                /** PrefixUsage isRest */
                isRest?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a PrefixUsage. */
            type $Shape = raft.v1.PrefixUsage.$Properties;
        }

        /**
         * Properties of a DescribeVolumeRequest.
         * @deprecated Use raft.v1.DescribeVolumeRequest.$Properties instead.
         */
        interface IDescribeVolumeRequest extends raft.v1.DescribeVolumeRequest.$Properties {
        }

        /** Represents a DescribeVolumeRequest. */
        class DescribeVolumeRequest {

            /**
             * Constructs a new DescribeVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DescribeVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeVolumeRequest knowsRestored. */
            knowsRestored: boolean;

            /**
             * Encodes the specified DescribeVolumeRequest message. Does not implicitly {@link raft.v1.DescribeVolumeRequest.verify|verify} messages.
             * @param message DescribeVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DescribeVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DescribeVolumeRequest & raft.v1.DescribeVolumeRequest.$Shape} DescribeVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DescribeVolumeRequest & raft.v1.DescribeVolumeRequest.$Shape;
        }

        namespace DescribeVolumeRequest {

            /** Properties of a DescribeVolumeRequest. */
            interface $Properties {

                /** DescribeVolumeRequest knowsRestored */
                knowsRestored?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeVolumeRequest. */
            type $Shape = raft.v1.DescribeVolumeRequest.$Properties;
        }

        /**
         * Properties of a DescribeVolumeResponse.
         * @deprecated Use raft.v1.DescribeVolumeResponse.$Properties instead.
         */
        interface IDescribeVolumeResponse extends raft.v1.DescribeVolumeResponse.$Properties {
        }

        /** Represents a DescribeVolumeResponse. */
        class DescribeVolumeResponse {

            /**
             * Constructs a new DescribeVolumeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.DescribeVolumeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** DescribeVolumeResponse storeId. */
            storeId: string;

            /** DescribeVolumeResponse clusterId. */
            clusterId: string;

            /** DescribeVolumeResponse members. */
            members: raft.v1.VolumeOwner.$Properties[];

            /** DescribeVolumeResponse highestNodeId. */
            highestNodeId: number;

            /** DescribeVolumeResponse configurationIndex. */
            configurationIndex: number;

            /** DescribeVolumeResponse nodeId. */
            nodeId: number;

            /** DescribeVolumeResponse isRestored. */
            isRestored: boolean;

            /** DescribeVolumeResponse founders. */
            founders: string[];

            /** DescribeVolumeResponse wantedClusterId. */
            wantedClusterId: string;

            /**
             * Encodes the specified DescribeVolumeResponse message. Does not implicitly {@link raft.v1.DescribeVolumeResponse.verify|verify} messages.
             * @param message DescribeVolumeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.DescribeVolumeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a DescribeVolumeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.DescribeVolumeResponse & raft.v1.DescribeVolumeResponse.$Shape} DescribeVolumeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.DescribeVolumeResponse & raft.v1.DescribeVolumeResponse.$Shape;
        }

        namespace DescribeVolumeResponse {

            /** Properties of a DescribeVolumeResponse. */
            interface $Properties {

                /** DescribeVolumeResponse storeId */
                storeId?: (string|null);

                /** DescribeVolumeResponse clusterId */
                clusterId?: (string|null);

                /** DescribeVolumeResponse members */
                members?: (raft.v1.VolumeOwner.$Properties[]|null);

                /** DescribeVolumeResponse highestNodeId */
                highestNodeId?: (number|null);

                /** DescribeVolumeResponse configurationIndex */
                configurationIndex?: (number|null);

                /** DescribeVolumeResponse nodeId */
                nodeId?: (number|null);

                /** DescribeVolumeResponse isRestored */
                isRestored?: (boolean|null);

                /** DescribeVolumeResponse founders */
                founders?: (string[]|null);

                /** DescribeVolumeResponse wantedClusterId */
                wantedClusterId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a DescribeVolumeResponse. */
            type $Shape = raft.v1.DescribeVolumeResponse.$Properties;
        }

        /**
         * Properties of an EnrolVolumeRequest.
         * @deprecated Use raft.v1.EnrolVolumeRequest.$Properties instead.
         */
        interface IEnrolVolumeRequest extends raft.v1.EnrolVolumeRequest.$Properties {
        }

        /** Represents an EnrolVolumeRequest. */
        class EnrolVolumeRequest {

            /**
             * Constructs a new EnrolVolumeRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.EnrolVolumeRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** EnrolVolumeRequest address. */
            address: string;

            /** EnrolVolumeRequest storeId. */
            storeId: string;

            /** EnrolVolumeRequest clusterId. */
            clusterId: string;

            /** EnrolVolumeRequest wantsVote. */
            wantsVote: boolean;

            /**
             * Encodes the specified EnrolVolumeRequest message. Does not implicitly {@link raft.v1.EnrolVolumeRequest.verify|verify} messages.
             * @param message EnrolVolumeRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.EnrolVolumeRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EnrolVolumeRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.EnrolVolumeRequest & raft.v1.EnrolVolumeRequest.$Shape} EnrolVolumeRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.EnrolVolumeRequest & raft.v1.EnrolVolumeRequest.$Shape;
        }

        namespace EnrolVolumeRequest {

            /** Properties of an EnrolVolumeRequest. */
            interface $Properties {

                /** EnrolVolumeRequest address */
                address?: (string|null);

                /** EnrolVolumeRequest storeId */
                storeId?: (string|null);

                /** EnrolVolumeRequest clusterId */
                clusterId?: (string|null);

                /** EnrolVolumeRequest wantsVote */
                wantsVote?: (boolean|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an EnrolVolumeRequest. */
            type $Shape = raft.v1.EnrolVolumeRequest.$Properties;
        }

        /**
         * Properties of an EnrolVolumeResponse.
         * @deprecated Use raft.v1.EnrolVolumeResponse.$Properties instead.
         */
        interface IEnrolVolumeResponse extends raft.v1.EnrolVolumeResponse.$Properties {
        }

        /** Represents an EnrolVolumeResponse. */
        class EnrolVolumeResponse {

            /**
             * Constructs a new EnrolVolumeResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.EnrolVolumeResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** EnrolVolumeResponse nodeId. */
            nodeId: number;

            /**
             * Encodes the specified EnrolVolumeResponse message. Does not implicitly {@link raft.v1.EnrolVolumeResponse.verify|verify} messages.
             * @param message EnrolVolumeResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.EnrolVolumeResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes an EnrolVolumeResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.EnrolVolumeResponse & raft.v1.EnrolVolumeResponse.$Shape} EnrolVolumeResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.EnrolVolumeResponse & raft.v1.EnrolVolumeResponse.$Shape;
        }

        namespace EnrolVolumeResponse {

            /** Properties of an EnrolVolumeResponse. */
            interface $Properties {

                /** EnrolVolumeResponse nodeId */
                nodeId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of an EnrolVolumeResponse. */
            type $Shape = raft.v1.EnrolVolumeResponse.$Properties;
        }

        /**
         * Properties of a ChangeMemberRequest.
         * @deprecated Use raft.v1.ChangeMemberRequest.$Properties instead.
         */
        interface IChangeMemberRequest extends raft.v1.ChangeMemberRequest.$Properties {
        }

        /** Represents a ChangeMemberRequest. */
        class ChangeMemberRequest {

            /**
             * Constructs a new ChangeMemberRequest.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ChangeMemberRequest.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeMemberRequest clusterId. */
            clusterId: string;

            /** ChangeMemberRequest nodeId. */
            nodeId: number;

            /**
             * Encodes the specified ChangeMemberRequest message. Does not implicitly {@link raft.v1.ChangeMemberRequest.verify|verify} messages.
             * @param message ChangeMemberRequest message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ChangeMemberRequest.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeMemberRequest message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ChangeMemberRequest & raft.v1.ChangeMemberRequest.$Shape} ChangeMemberRequest
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ChangeMemberRequest & raft.v1.ChangeMemberRequest.$Shape;
        }

        namespace ChangeMemberRequest {

            /** Properties of a ChangeMemberRequest. */
            interface $Properties {

                /** ChangeMemberRequest clusterId */
                clusterId?: (string|null);

                /** ChangeMemberRequest nodeId */
                nodeId?: (number|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeMemberRequest. */
            type $Shape = raft.v1.ChangeMemberRequest.$Properties;
        }

        /**
         * Properties of a ChangeMemberResponse.
         * @deprecated Use raft.v1.ChangeMemberResponse.$Properties instead.
         */
        interface IChangeMemberResponse extends raft.v1.ChangeMemberResponse.$Properties {
        }

        /** Represents a ChangeMemberResponse. */
        class ChangeMemberResponse {

            /**
             * Constructs a new ChangeMemberResponse.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.ChangeMemberResponse.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** ChangeMemberResponse reason. */
            reason: string;

            /** ChangeMemberResponse refusal. */
            refusal: string;

            /**
             * Encodes the specified ChangeMemberResponse message. Does not implicitly {@link raft.v1.ChangeMemberResponse.verify|verify} messages.
             * @param message ChangeMemberResponse message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.ChangeMemberResponse.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a ChangeMemberResponse message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.ChangeMemberResponse & raft.v1.ChangeMemberResponse.$Shape} ChangeMemberResponse
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.ChangeMemberResponse & raft.v1.ChangeMemberResponse.$Shape;
        }

        namespace ChangeMemberResponse {

            /** Properties of a ChangeMemberResponse. */
            interface $Properties {

                /** ChangeMemberResponse reason */
                reason?: (string|null);

                /** ChangeMemberResponse refusal */
                refusal?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a ChangeMemberResponse. */
            type $Shape = raft.v1.ChangeMemberResponse.$Properties;
        }

        /**
         * Properties of a VolumeOwner.
         * @deprecated Use raft.v1.VolumeOwner.$Properties instead.
         */
        interface IVolumeOwner extends raft.v1.VolumeOwner.$Properties {
        }

        /** Represents a VolumeOwner. */
        class VolumeOwner {

            /**
             * Constructs a new VolumeOwner.
             * @param [properties] Properties to set
             */
            constructor(properties?: raft.v1.VolumeOwner.$Properties);

            /** Unknown fields preserved while decoding when enabled */
            $unknowns?: Uint8Array[];

            /** VolumeOwner nodeId. */
            nodeId: number;

            /** VolumeOwner address. */
            address: string;

            /** VolumeOwner storeId. */
            storeId: string;

            /**
             * Encodes the specified VolumeOwner message. Does not implicitly {@link raft.v1.VolumeOwner.verify|verify} messages.
             * @param message VolumeOwner message or plain object to encode
             * @param [writer] Writer to encode to
             * @returns Writer
             */
            static encode(message: raft.v1.VolumeOwner.$Properties, writer?: $protobuf.Writer): $protobuf.Writer;

            /**
             * Decodes a VolumeOwner message from the specified reader or buffer.
             * @param reader Reader or buffer to decode from
             * @param [length] Message length if known beforehand
             * @returns {raft.v1.VolumeOwner & raft.v1.VolumeOwner.$Shape} VolumeOwner
             * @throws {Error} If the payload is not a reader or valid buffer
             * @throws {$protobuf.util.ProtocolError} If required fields are missing
             */
            static decode(reader: ($protobuf.Reader|Uint8Array), length?: number): raft.v1.VolumeOwner & raft.v1.VolumeOwner.$Shape;
        }

        namespace VolumeOwner {

            /** Properties of a VolumeOwner. */
            interface $Properties {

                /** VolumeOwner nodeId */
                nodeId?: (number|null);

                /** VolumeOwner address */
                address?: (string|null);

                /** VolumeOwner storeId */
                storeId?: (string|null);

                /** Unknown fields preserved while decoding when enabled */
                $unknowns?: Uint8Array[];
            }

            /** Shape of a VolumeOwner. */
            type $Shape = raft.v1.VolumeOwner.$Properties;
        }
    }
}
