// The parts that a node runs on. engine/node supplies those of an operating system process, and src/sandbox/memory simulated ones.

import type { ByteStream, Dial } from '../../platform/byte-stream.ts';
import type { Clock } from '../../platform/clock.ts';
import type { PeerAddress, PeerTransport, PeerTransportListener } from '../../platform/peers.ts';
import type { ProcessFacts } from '../../platform/process-facts.ts';
import type { NodeStatus } from '../../protocol/control/node-status.ts';
import type { Raft } from '../../raft/raft.ts';
import type { NodeId } from '../../raft/types.ts';
import type { ClientCounters } from '../../server/requests/client-counters.ts';
import type { ClientPort } from '../../server/requests/client-port.ts';
import type { FileSystem } from '../../storage/files/file-system.ts';
import type { Origin } from './cluster-origin.ts';
import type { DirectoryMarkers } from './directory-markers.ts';
import type { RemovalNotices } from './removal-notices.ts';

export interface LostFile {
  path: string;
  /** `missing`: the path leads to no file. `replaced`: it leads to a different file. */
  how: 'missing' | 'replaced';
}

export interface DataDirectory {
  fs: FileSystem;
  /** Returns the path of a file in the directory, for messages. */
  pathOf(name: string): string;
  /** Reports an open file that was deleted or replaced. Returns a function that ends the watch. [W16] */
  watchOpenFiles(onLost: (file: LostFile) => void): () => void;
}

export interface PeerOptions {
  origin: Origin;
  peers: readonly PeerAddress[];
  listener: PeerTransportListener;
  /** Returns true if the committed configuration lists the node as a former member. */
  isFormerMember(id: NodeId): boolean;
  removalNotices: RemovalNotices;
}

export interface ClientListener {
  /** `host:port`. */
  readonly address: string;
  /** Stops listening, and sends the replies that are ready. Resolves when all connections are closed. */
  close(): Promise<void>;
}

/** The state that the HTTP endpoints report. */
export interface HttpSources {
  status(): NodeStatus;
  counters(): ClientCounters;
  raft: Raft;
}

/** The parts of one node. They already know its directory and its addresses. */
export interface NodePlatform {
  clock: Clock;
  /** Timers that keep the process alive, unlike those of `clock`. Startup and shutdown wait on them. */
  foregroundTimers: Pick<Clock, 'after'>;
  process: ProcessFacts;
  /** Set if other programs can connect to the node. */
  isReachable?: true;
  markers: DirectoryMarkers;
  dial: Dial;
  /** Returns a random integer in [min, max). */
  randomInt(min: number, max: number): number;
  /** Throws if the node must not use its directory. */
  openDirectory(): DataDirectory;
  /** Rejects if the port cannot be opened. */
  openPeers(options: PeerOptions): Promise<PeerTransport>;
  /** Rejects if the port cannot be opened. */
  listenForClients(clients: ClientPort): Promise<ClientListener>;
  /** Returns the function that takes over the connection of an HTTP client. */
  serveHttp(sources: HttpSources): (stream: ByteStream) => void;
}
