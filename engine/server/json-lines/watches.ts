// Sends every change of the watched keys to the clients that watch them, once and in order. [K10]
// All watches read from one history of changes, each at its own position. So nothing is queued for a client that reads
// slowly: it goes on where it was, as long as the history still reaches back that far.

import type { Change, ChangeHistory } from '../../kv/change-history.ts';
import type { Keyspace } from '../../kv/keyspace.ts';
import { bytesFromByteString, textBytes } from '../../protocol/bytes/byte-string.ts';
import type { UnwatchRequest, WatchRequest } from '../../protocol/json-lines/line.ts';
import { errorReply } from '../../protocol/json-lines/reply.ts';
import {
  changeMembers,
  compactedReply,
  eventLine,
  progressLine,
  unwatchReply,
  type WatchedNode,
  type WatchId,
  watchEndLine,
  watchReply,
} from '../../protocol/json-lines/watch.ts';

/** What is needed of a connection to send events on it. */
export interface WatchConnection {
  reserve(requestBytes?: number): number;
  reply(slot: number, line: string): void;
  /** Hands the replies to the socket now instead of at the end of the turn. */
  flush(): void;
  readonly closed: boolean;
  /** Bytes that the client has not read. */
  readonly unreadBytes: number;
}

interface Watcher {
  watch: WatchId;
  /** The key or prefix. Nothing else of the request is kept: its `id` may be as long as a line. */
  key: Uint8Array;
  isPrefix: boolean;
  /** Position in the history of the next change to look at. */
  position: number;
  /** All changes before this revision have been sent. */
  nextRevision: number;
  /** `addedBytes` of the history when its client was last told the newest revision. */
  toldAtBytes: number;
}

/** One call of `sendChanges`, which all watches share. */
interface Pass {
  history: ChangeHistory;
  lines: EventCache;
  /** How many changes may still be looked at. Less than 0 when an entry had to be sent to its end. */
  looksLeft: number;
  /** A client that reads has changes still to get. */
  isAwaited: boolean;
}

interface WatchingConnection {
  connection: WatchConnection;
  watchers: Map<WatchId, Watcher>;
  /** For watches without a name of their own. */
  nextName: number;
  /** Memory of its watchers. */
  bytes: number;
  /** When it last had room for events, in milliseconds of the node's monotonic clock. */
  readAt: number;
}

export interface WatchesOptions {
  keyspace: Keyspace;
  node(): WatchedNode;
  /** See reply.ts. */
  datesAhead(): number;
  /** Asks for another call of `sendChanges`: this one has left something to do. */
  wake(): void;
  watchesPerConnectionMax: number;
  looksMax?: number | undefined;
}

/** While more than this waits to be read by a client, its watches get no further events. */
const PENDING_BYTES_MAX = 256 * 1024;
/** For a client that has read nothing for so long, the history is no longer kept beyond its size. */
const READ_WITHIN_MS = 5000;
/** Changes looked at in one call, for all watches together: some 10 ms. */
const LOOKS_MAX = 100_000;
/** Sending an event takes as long as so many looks, and so many more for each KiB: a call sends some 5 MiB. */
const LOOKS_PER_EVENT = 10;
const LOOKS_PER_KIB = 20;
/** Comparing so many bytes of a key takes as long as one more look. */
const COMPARED_BYTES_PER_LOOK = 32;
const PROGRESS_INTERVAL_MS = 5000;
/** Also when this share of the history is new: the revision that a client knows must be one from which other nodes can go on. */
const PROGRESS_HISTORY_SHARE = 1 / 8;
/** Lines of progress in one tick: some 10 ms. */
const PROGRESS_LINES_MAX = 8192;
/** Memory of a watcher besides its key, roughly. */
const WATCHER_BYTES = 512;

export class Watches {
  readonly #options: WatchesOptions;
  readonly #connected = new Map<WatchConnection, WatchingConnection>();
  /** End and lowest revision of the history when all watches had been sent everything. -1: some have not. */
  #sentEnd = -1;
  #sentLowest = -1;
  /** The last call left something to look at. */
  #isCatchingUp = false;
  #now = 0;
  #progressAt = 0;
  /** Connections that are still to be told in this round of progress. */
  #untold: WatchingConnection[] = [];

  constructor(options: WatchesOptions) {
    this.#options = options;
  }

  get watchCount(): number {
    let count = 0;
    for (const { watchers } of this.#connected.values()) count += watchers.size;
    return count;
  }

  /** Memory that the watches of this connection take. */
  readonly keptBytes = (connection: WatchConnection): number => this.#connected.get(connection)?.bytes ?? 0;

  /** Begins or ends a watch. Returns the reply. */
  take(request: WatchRequest | UnwatchRequest, connection: WatchConnection): string {
    return request.type === 'watch' ? this.#begin(request, connection) : this.#end(request, connection);
  }

  #begin(request: WatchRequest, connection: WatchConnection): string {
    const { keyspace, watchesPerConnectionMax } = this.#options;
    const { history, revision } = keyspace;
    const { id, fromRevision } = request;
    if (history === null)
      return errorReply(
        id,
        'UNAVAILABLE',
        'this node does not keep a change history, so it cannot serve watches',
      );
    const connected = this.#connected.get(connection) ?? {
      connection,
      watchers: new Map(),
      nextName: 1,
      bytes: 0,
      readAt: this.#now,
    };
    if (connected.watchers.size >= watchesPerConnectionMax) {
      const limit = `${watchesPerConnectionMax} watches (setting watchesPerConnectionMax)`;
      return errorReply(id, 'TOO_LARGE', `this connection is at its limit of ${limit}`);
    }
    const watch = request.watch ?? unusedName(connected);
    if (connected.watchers.has(watch)) {
      const name = JSON.stringify(watch);
      return errorReply(id, 'INVALID_ARGUMENT', `watch ${name} already exists on this connection`);
    }
    // After a start the history may begin behind the last change: see beginHistory.
    const from = fromRevision ?? Math.max(revision + 1, history.lowestRevision);
    const position = fromRevision === null ? history.end : history.positionOf(from);
    if (position === null) return compactedReply(id, history.lowestRevision);
    const key = bytesFromByteString(request.bytes);
    const place = { position, nextRevision: from, toldAtBytes: history.addedBytes };
    connected.watchers.set(watch, { watch, key, isPrefix: request.isPrefix, ...place });
    connected.bytes += WATCHER_BYTES + key.length;
    this.#connected.set(connection, connected);
    this.#sentEnd = -1;
    return watchReply(id, watch, from);
  }

  #end({ id, watch }: UnwatchRequest, connection: WatchConnection): string {
    const connected = this.#connected.get(connection);
    const existed = connected !== undefined && forget(connected, watch);
    if (connected?.watchers.size === 0) this.#connected.delete(connection);
    return unwatchReply(id, existed);
  }

  /** Sends the changes since the last call. Costs nothing when there are none, or nobody watches. */
  sendChanges(): void {
    const { history } = this.#options.keyspace;
    if (history === null) return;
    const pass = this.#sendToAll(history);
    this.#isCatchingUp = pass !== null && pass.looksLeft <= 0;
    // Not before: one entry may bring more changes than the history keeps, and a watch that keeps up must get them all.
    if (!this.#isCatchingUp && !pass?.isAwaited) history.trim();
  }

  /** As `sendChanges`, after entries. Leaves the time to them while watches that look far back have their part of each turn. */
  applied(): void {
    if (!this.#isCatchingUp) this.sendChanges();
  }

  /** Null when there was nothing to do. */
  #sendToAll(history: ChangeHistory): Pass | null {
    if (this.#connected.size === 0) return null;
    if (this.#sentEnd === history.end && this.#sentLowest === history.lowestRevision) return null;
    const { datesAhead, looksMax = LOOKS_MAX } = this.#options;
    const lines = new EventCache(history, datesAhead());
    const pass = { history, lines, looksLeft: looksMax, isAwaited: false };
    const served: WatchingConnection[] = [];
    let allSent = true;
    for (const connected of this.#connected.values()) {
      if (pass.looksLeft <= 0) break;
      served.push(connected);
      if (connected.connection.closed) this.#connected.delete(connected.connection);
      else if (!this.#sendWhileTaken(connected, pass)) {
        allSent = false;
        pass.isAwaited ||= this.#now - connected.readAt < READ_WITHIN_MS;
      }
    }
    const isDone = pass.looksLeft > 0;
    this.#sentEnd = allSent && isDone ? history.end : -1;
    this.#sentLowest = history.lowestRevision;
    if (!isDone) this.#goOnBehind(served);
    return pass;
  }

  /** The next call begins with the connections behind these. */
  #goOnBehind(served: readonly WatchingConnection[]): void {
    for (const connected of served) {
      const { connection } = connected;
      if (this.#connected.delete(connection)) this.#connected.set(connection, connected);
    }
    this.#options.wake();
  }

  /** Reports progress every five seconds. `now`: milliseconds of the node's monotonic clock. */
  tick(now: number): void {
    this.#now = now;
    if (this.#untold.length === 0 && now - this.#progressAt >= PROGRESS_INTERVAL_MS) {
      this.#progressAt = now;
      this.#untold = [...this.#connected.values()].reverse();
    }
    for (let lines = 0; lines < PROGRESS_LINES_MAX; ) {
      const connected = this.#untold.pop();
      if (connected === undefined) return;
      const { connection, watchers } = connected;
      if (connection.closed) {
        this.#connected.delete(connection);
        continue;
      }
      const node = this.#options.node();
      lines += watchers.size;
      for (const { watch, nextRevision } of watchers.values()) {
        send(connection, progressLine(watch, nextRevision - 1, node));
      }
    }
  }

  /** As `#sendTo`, again for as long as the socket takes what was sent: one turn may apply many times what may wait. */
  #sendWhileTaken(connected: WatchingConnection, pass: Pass): boolean {
    const { connection } = connected;
    while (!this.#sendTo(connected, pass)) {
      if (pass.looksLeft <= 0) return false;
      connection.flush();
      if (connection.closed || connection.unreadBytes > 0) return false;
    }
    return true;
  }

  /** False when changes are left, because the client must read first what it was sent, or for the next call. */
  #sendTo(connected: WatchingConnection, pass: Pass): boolean {
    const { connection, watchers } = connected;
    const { history } = pass;
    let room = PENDING_BYTES_MAX - connection.unreadBytes;
    if (room > 0) connected.readAt = this.#now;
    const served: Watcher[] = [];
    for (const watcher of watchers.values()) {
      if (watcher.nextRevision < history.lowestRevision) {
        forget(connected, watcher.watch);
        send(connection, watchEndLine(watcher.watch, history.lowestRevision));
        continue;
      }
      room = this.#sendToWatcher(watcher, { connection, pass, room });
      served.push(watcher);
      room -= this.#tellIfFar(watcher, connection, pass);
      if (watcher.position === history.end) continue;
      // The next call begins with those that this one has not come to.
      for (const each of served) {
        watchers.delete(each.watch);
        watchers.set(each.watch, each);
      }
      return false;
    }
    if (watchers.size === 0) this.#connected.delete(connection);
    return true;
  }

  /** Tells a watch that is level how far it is, if much has happened since. Returns the bytes sent. */
  #tellIfFar(watcher: Watcher, connection: WatchConnection, pass: Pass): number {
    const { end, addedBytes, bytesMax } = pass.history;
    if (watcher.position < end || addedBytes - watcher.toldAtBytes <= bytesMax * PROGRESS_HISTORY_SHARE)
      return 0;
    watcher.toldAtBytes = addedBytes;
    const line = progressLine(watcher.watch, watcher.nextRevision - 1, this.#options.node());
    pass.looksLeft -= LOOKS_PER_EVENT;
    send(connection, line);
    return textBytes(line);
  }

  /** Returns how many more bytes the connection may be sent now. */
  #sendToWatcher(
    watcher: Watcher,
    { connection, pass, room: roomBefore }: { connection: WatchConnection; pass: Pass; room: number },
  ): number {
    const { history, lines } = pass;
    let room = roomBefore;
    // Each change is sent when the next one is known, because its line says whether another of its revision follows.
    let held: Change | null = null;
    const sendChange = (change: Change, more: boolean) => {
      const line = eventLine(watcher.watch, lines.membersOf(change), more);
      const bytes = textBytes(line);
      room -= bytes;
      pass.looksLeft -= LOOKS_PER_EVENT + LOOKS_PER_KIB * Math.floor(bytes / 1024);
      if (change.revision === this.#options.keyspace.revision) watcher.toldAtBytes = history.addedBytes;
      send(connection, line);
    };
    // The history may have dropped changes that this watcher did not need. If it had needed them, `#sendTo` would have
    // ended the watch.
    let at = Math.max(watcher.position, history.begin);
    for (; at < history.end && room > 0; at++) {
      if (pass.looksLeft <= 0 && held?.revision !== history.revisionAt(at)) break;
      const { key, isPrefix, nextRevision: revision } = watcher;
      const { comparedBytes } = history;
      const isWanted = history.concerns(at, { key, isPrefix, revision });
      pass.looksLeft -= 1 + Math.floor((history.comparedBytes - comparedBytes) / COMPARED_BYTES_PER_LOOK);
      if (!isWanted) continue;
      const change = lines.changeAt(at);
      if (held !== null) sendChange(held, held.revision === change.revision);
      held = room > 0 ? change : null;
      if (held === null) break;
    }
    // All changes of its revision were looked at: an entry is applied as a whole before its changes are sent.
    if (held !== null) sendChange(held, false);
    watcher.position = at;
    const reached = at === history.end ? this.#options.keyspace.revision + 1 : history.revisionAt(at);
    watcher.nextRevision = Math.max(watcher.nextRevision, reached);
    return room;
  }
}

function send(connection: WatchConnection, line: string): void {
  if (!connection.closed) connection.reply(connection.reserve(), line);
}

/** False when there is no such watch. */
function forget(connected: WatchingConnection, watch: WatchId): boolean {
  const watcher = connected.watchers.get(watch);
  if (watcher !== undefined) connected.bytes -= WATCHER_BYTES + watcher.key.length;
  return connected.watchers.delete(watch);
}

function unusedName(connected: WatchingConnection): number {
  while (connected.watchers.has(connected.nextName)) connected.nextName++;
  return connected.nextName++;
}

/** Reads each change, and writes its JSON, only once for all watches that are sent it in one turn. */
class EventCache {
  readonly #history: ChangeHistory;
  readonly #datesAhead: number;
  readonly #changes = new Map<number, Change>();
  readonly #members = new Map<Change, string>();

  constructor(history: ChangeHistory, datesAhead: number) {
    this.#history = history;
    this.#datesAhead = datesAhead;
  }

  changeAt(position: number): Change {
    const known = this.#changes.get(position);
    if (known !== undefined) return known;
    const change = this.#history.at(position);
    if (change === null) throw new RangeError(`change ${position} is forgotten`);
    this.#changes.set(position, change);
    return change;
  }

  membersOf(change: Change): string {
    let members = this.#members.get(change);
    if (members === undefined) {
      members = changeMembers(change, this.#datesAhead);
      this.#members.set(change, members);
    }
    return members;
  }
}
