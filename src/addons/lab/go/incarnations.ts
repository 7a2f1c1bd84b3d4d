// Determines which incarnation of which server owns each client end, service and disk of a test, and when it ran.
import type { TraceEvent } from './trace-reader.ts';

export interface Incarnation {
  node: string;
  /** The tester's name for the server. */
  server: string;
  /** Its client end for each peer. */
  ends: readonly string[];
  service: string;
  disk: string;
  /** The positions of the events at which it starts and stops. */
  start: number;
  stop: number;
  /**
   * The position of its last save that reached the next incarnation. The tester copies the disk shortly after the
   * crash, so this can be later than `stop`.
   */
  lastSave: number;
}

export interface Cluster {
  nodes: string[];
  incarnations: Incarnation[];
  /** The servers form several Raft groups, as in the sharded labs. */
  hasSeveralGroups: boolean;
}

export function nodeName(index: number): string {
  return `S${index}`;
}

export function findCluster(events: readonly TraceEvent[]): Cluster {
  const connections = new Map<string, { server: string; position: number }>();
  const incarnations: Incarnation[] = [];
  const groups = new Set<string>();
  let size = 0;
  for (const [position, event] of events.entries()) {
    if (event.k === 'connect') connections.set(event.end, { server: event.server, position });
    if (event.k === 'delete')
      for (const other of incarnations)
        if (other.server === event.server) other.stop = Math.min(other.stop, position);
    if (event.k !== 'service') continue;
    const { ends, service, disk } = event;
    const peers = ends.map((end) => connections.get(end));
    const servers = peers.map((peer) => peer?.server);
    const me = event.me >= 0 ? event.me : servers.indexOf(nextAdded(events, position));
    if (me < 0 || me >= servers.length) continue;
    // A program may discard its own end.
    const server = servers[me] ?? nextAdded(events, position);
    servers[me] = server;
    groups.add(JSON.stringify(servers));
    size = Math.max(size, ends.length);
    // The tester connects new ends just before it calls Make.
    const start = Math.max(...peers.map((peer) => peer?.position ?? 0));
    for (const other of incarnations) if (other.server === server) other.stop = Math.min(other.stop, start);
    incarnations.push({
      node: nodeName(me),
      server,
      ends,
      service,
      disk,
      start,
      stop: Infinity,
      lastSave: -1,
    });
  }
  findLastSaves(events, incarnations);
  const nodes = Array.from({ length: size }, (_, index) => nodeName(index));
  return { nodes, incarnations, hasSeveralGroups: groups.size > 1 };
}

function nextAdded(events: readonly TraceEvent[], from: number): string {
  for (let position = from; position < events.length; position++) {
    const event = events[position];
    if (event?.k === 'add') return event.server;
  }
  return '';
}

function findLastSaves(events: readonly TraceEvent[], incarnations: readonly Incarnation[]): void {
  const initialDigests = new Map<string, string>();
  for (const event of events)
    if ((event.k === 'load' || event.k === 'save') && !initialDigests.has(event.disk))
      initialDigests.set(event.disk, event.digest);
  const inherited = new Map<string, { incarnation: Incarnation; digest: string | undefined }>();
  const successors = new Map<string, Incarnation>();
  for (const incarnation of incarnations.toReversed()) {
    const successor = successors.get(incarnation.node);
    inherited.set(incarnation.disk, { incarnation, digest: successor && initialDigests.get(successor.disk) });
    successors.set(incarnation.node, incarnation);
  }
  for (const [position, event] of events.entries()) {
    if (event.k !== 'save') continue;
    const owner = inherited.get(event.disk);
    if (owner?.digest === event.digest) owner.incarnation.lastSave = position;
  }
}
