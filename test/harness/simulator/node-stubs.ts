// The parts of a simulated node that do nothing.
import type { PeerTransport } from '../../../engine/platform/peers.ts';
import type { ProcessFacts } from '../../../engine/platform/process-facts.ts';
import type { Raft } from '../../../engine/raft/raft.ts';

export const FACTS: ProcessFacts = {
  ...{ pid: 1, platform: 'simulated', nodeVersion: '', allowsDebug: false },
  block: () => {},
  residentBytes: () => 0,
  memory: () => ({ heapUsedBytes: 0, heapTotalBytes: 0, outsideBytes: 0 }),
  cpuSeconds: () => ({ user: 0, system: 0 }),
};
/** Stands for the core while the node is down. */
export const NO_CORE = {
  ...{ role: 'follower', leaderId: 0, currentTerm: 0, commitIndex: 0, lastApplied: 0, isRefetching: false },
} as unknown as Raft;

/** Returns a transport that only sends. The simulated network has no connections to manage. */
export function createTransport(send: PeerTransport['send']): PeerTransport {
  return {
    ...{ address: '', send, sendNow: send, flush: () => {}, setLinkFaults: () => {} },
    ...{ status: () => [], addPeer: () => {}, removePeer: () => {}, close: async () => {} },
    counters: () => ({ handshakesRefusedTotal: 0, malformedTotal: 0, unaddressedTotal: 0 }),
  };
}
