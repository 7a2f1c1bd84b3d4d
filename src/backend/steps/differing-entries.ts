// Compares the commands in the logs of a sandbox. The live checkers see only indexes and terms, which identify an entry
// only while all safety rules hold.

import { ENTRIES_READ_MAX, type EntryView } from '../../../engine/protocol/control/entry-view.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { Supervisor } from '../cluster/supervisor.ts';

interface Finding {
  rule: 'logsMatch' | 'committedEntryLost';
  message: string;
}

interface StoredEntry extends EntryView {
  node: string;
  isCommitted: boolean;
}

/** Returns the violations among the first ENTRIES_READ_MAX entries of the running nodes, lowest index first. */
export async function findDifferingEntries(
  view: ClusterView,
  supervisor: Pick<Supervisor, 'readEntries'>,
): Promise<Finding[]> {
  const logs = await Promise.all(
    view.nodes.map(async ({ process: { nodeId, state }, status }): Promise<StoredEntry[]> => {
      if (state !== 'running' || status === null) return [];
      // A node that exits meanwhile has no log to compare.
      const read = await supervisor.readEntries(nodeId, 1, ENTRIES_READ_MAX).catch(() => null);
      return (read?.entries ?? []).map((entry) => ({
        ...entry,
        node: `n${nodeId}`,
        isCommitted: entry.index <= status.raft.commitIndex,
      }));
    }),
  );
  const seen = new Map<number, StoredEntry[]>();
  const findings: Finding[] = [];
  for (const entry of logs.flat().sort((a, b) => a.index - b.index)) {
    const others = seen.get(entry.index) ?? [];
    seen.set(entry.index, [...others, entry]);
    for (const other of others) {
      if (other.term !== entry.term || haveSameContent(other, entry)) continue;
      const second = other.words === entry.words ? 'an entry with different content' : entry.words;
      const both = `${other.words} on ${other.node} and ${second} on ${entry.node}`;
      findings.push({ rule: 'logsMatch', message: `entry ${entry.index} of term ${entry.term} is ${both}` });
      if (!other.isCommitted || !entry.isCommitted) continue;
      const message = `two different entries were committed at index ${entry.index}: ${both}`;
      findings.push({ rule: 'committedEntryLost', message });
    }
  }
  return findings;
}

/** The time at which a command was proposed does not count. Entries that were too large to decode are compared by size. */
function haveSameContent(one: EntryView, other: EntryView): boolean {
  if (one.kind !== other.kind) return false;
  if (one.checksum === undefined || other.checksum === undefined) return one.sizeBytes === other.sizeBytes;
  return one.checksum === other.checksum;
}
