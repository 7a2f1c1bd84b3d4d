// The limits of the client port. Those that a node can be configured with have the same names there. Limits of a single
// request are the protocol's.

export interface ClientLimits {
  /** Open connections. A further one gets an error and is closed. */
  connectionsMax: number;
  /** Open connections that speak HTTP. */
  httpConnectionsMax: number;
  /** Requests of one connection without a reply. At this number, the connection is not read for now. */
  requestsOutstandingMax: number;
  /** Bytes of one connection's requests without a reply. At this size, the connection is not read for now. */
  requestBytesMax: number;
  /** The same of all connections together. At this size, none with a request under way is read for now. */
  requestBytesTotalMax: number;
  /** Bytes of replies that a client has not read. At this size, its connection is not read for now. */
  replyBytesPauseMax: number;
  /** Bytes of replies that a client has not read. Its connection is closed when there are more for `replyMsMax`. */
  replyBytesMax: number;
  replyMsMax: number;
  /** Bytes of replies that a client is still to get, estimated. Beyond this, its next write waits for them. */
  replyBytesOwedMax: number;
  /** Bytes of replies to reads that are made in one turn of the event loop. Further reads are answered in the next. */
  replyBytesPerTurnMax: number;
  /** Bytes that all connections together hold in memory. Beyond this, the one that holds most is closed. */
  heldBytesMax: number;
}

const MIB = 1024 * 1024;

export const CLIENT_LIMITS_DEFAULT: ClientLimits = {
  connectionsMax: 10_000,
  httpConnectionsMax: 64,
  requestsOutstandingMax: 1024,
  requestBytesMax: 16 * MIB,
  requestBytesTotalMax: 4 * MIB,
  replyBytesPauseMax: 1 * MIB,
  replyBytesMax: 64 * MIB,
  replyMsMax: 30_000,
  replyBytesOwedMax: 1 * MIB,
  // To make them and to hand them to their sockets takes some 20 ms.
  replyBytesPerTurnMax: 5 * MIB,
  heldBytesMax: 512 * MIB,
};
