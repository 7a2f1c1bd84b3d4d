// Creates the Raft core of a node from its configuration and what was found on its disk.

import type { ChangeHistory } from '../../kv/change-history.ts';
import type { Keyspace } from '../../kv/keyspace.ts';
import type { Clock } from '../../platform/clock.ts';
import type { NodeConfig } from '../../protocol/control/node-config.ts';
import { allocateEntry } from '../../protocol/operations/entry-frame.ts';
import { entryBytes } from '../../raft/log.ts';
import { lostIndexAt } from '../../raft/loss-entry.ts';
import type { RaftOptions } from '../../raft/options.ts';
import { Raft } from '../../raft/raft.ts';
import type { Configuration, Entry } from '../../raft/types.ts';
import { readMarker } from '../../storage/number-marker.ts';
import type { Recovered } from '../../storage/types.ts';
import { LogChecksums } from './log-checksums.ts';
import { raftOptionsOf } from './raft-options.ts';

export interface CoreParts {
  config: NodeConfig;
  clock: Clock;
  recovered: Recovered;
  keyspace: Keyspace;
  /** The names of the files in the data directory, which include its number markers. */
  fileNames: readonly string[];
  /** Options that differ from the usual ones. */
  bounds?: Partial<RaftOptions>;
}

export function createCore({ config, clock, recovered, keyspace, fileNames, bounds }: CoreParts): Raft {
  const checksums = new LogChecksums(keyspace);
  const options: RaftOptions = {
    ...raftOptionsOf(config, clock, recovered.hasLostMemory),
    checksumAt: (log, index) => checksums.at(log, index),
    compareCommitted: (log, leaderSpans) => checksums.compareCommitted(log, leaderSpans),
    createEntry: allocateEntry,
    ...bounds,
  };
  const raft = new Raft(options, {
    ...recovered,
    divergedFrom: readMarker(fileNames, 'diverged-from'),
    lostIndex: Math.max(readMarker(fileNames, 'lost-through'), lostIndexAt(keyspace.revision)),
    configuration: withOwnAddress(recovered.configuration, config),
    refetchIndex: recovered.lastDurableIndexKnown,
  });
  const { history } = keyspace;
  if (history !== null) beginHistory(history, recovered.entries, raft.commitIndex);
  return raft;
}

/** The snapshot of a recovered node has no address. The first membership change must log it for the others. [M10] [W15] */
function withOwnAddress(
  configuration: Configuration | null,
  { nodeId, peers }: NodeConfig,
): Configuration | null {
  if (configuration === null || configuration.addresses?.length) return configuration;
  if (String(configuration.voters) !== String(nodeId)) return configuration;
  return { ...configuration, addresses: peers.filter(({ id }) => id === nodeId) };
}

/**
 * After a start, the log's entries are applied again and fill the history of changes. It skips the oldest of them: what
 * has more committed bytes behind it than the history holds would be forgotten again anyway.
 */
export function beginHistory(history: ChangeHistory, entries: readonly Entry[], commitIndex: number): void {
  let bytes = 0;
  for (let at = entries.length - 1; at >= 0; at--) {
    const entry = entries[at] as Entry;
    if (entry.index > commitIndex) continue;
    if (bytes > history.bytesMax) {
      history.beginAfter(entry.index);
      return;
    }
    bytes += entryBytes(entry);
  }
}
