// The node's disk in the inspector: what is wrong with it, its log, its snapshots, and what its last start found.

import type { DiskStatus, NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { NodeView, RecoveryNote } from '../../../analysis/model/cluster-view.ts';
import { TableHead } from '../../components/table-head.tsx';
import { useIsSimulated, useRefusal, useView } from '../../hooks/panel-context.tsx';
import { target } from '../../model/actions/action.ts';
import { alarmAdvice, alarmSentence } from '../../model/text/alarms.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, clockTime, count, latency, milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { recoveryWords, refetchWords } from '../../model/text/recovery.ts';
import { ruleLabel } from '../../model/why/rule-texts.ts';
import { Facts, Section } from './section.tsx';

export function AlarmsSection({ node }: { node: NodeView }) {
  const alarms = node.status?.alarms ?? [];
  const refetching = node.status?.raft.refetching ?? null;
  const isSimulated = useIsSimulated();
  if (alarms.length === 0) return null;
  const name = nodeName(node.process.nodeId);
  return (
    <Section title={alarms.length === 1 ? 'Alarm' : 'Alarms'}>
      <ul className="grid gap-1.5" data-testid="alarms">
        {alarms.map((alarm) => (
          <li key={alarm}>
            <p className="font-medium text-bad">{alarmSentence(alarm, name)}</p>
            {alarm === 'refetching' && refetching !== null ? (
              <p className="font-medium">{refetchWords(refetching)}</p>
            ) : null}
            <p className="text-dim">{alarmAdvice(alarm, isSimulated)}</p>
          </li>
        ))}
      </ul>
    </Section>
  );
}

/** What the last start found and decided: kept until the next start, for it explains what the node does now. */
export function RecoverySection({ node }: { node: NodeView }) {
  const { status, process } = node;
  // Every node begins with an empty folder once; that is news only of one that had something in it.
  const recovery = node.recovery.filter(({ rule }) => rule !== 'W1' || process.restarts > 0);
  if (recovery.length === 0) return null;
  const back = status !== null && !status.alarms.includes('refetching');
  return (
    <Section title="Recovery at last start" aside={back ? 'complete' : undefined}>
      <ul className="grid gap-1.5" data-testid="recovery">
        {recovery.map((note) => (
          <Verdict key={`${note.at} ${note.message}`} note={note} />
        ))}
      </ul>
    </Section>
  );
}

function Verdict({ note }: { note: RecoveryNote }) {
  const { headline, detail } = recoveryWords(note);
  return (
    <li>
      <p className="font-medium">{headline}</p>
      <p className="selectable break-words text-dim">{detail}</p>
      <p className="text-small text-faint">Rule: {ruleLabel(note.rule)}</p>
    </li>
  );
}

export function LogSection({ disk, keyspace }: { disk: DiskStatus; keyspace: NodeStatus['keyspace'] }) {
  const { recent } = disk;
  const perSync = recent && recent.syncs > 0 ? (recent.entries / recent.syncs).toFixed(1) : UNKNOWN;
  const isSimulated = useIsSimulated();
  const hangs = !isSimulated && disk.syncInFlightMs > 100;
  const times: [string, string][] = [
    ['fsync p50', latency(disk.syncP50Ms)],
    ['fsync p99', latency(disk.syncP99Ms)],
  ];
  return (
    <Section
      title={isSimulated ? 'Write-ahead log (simulated disk)' : 'Write-ahead log'}
      aside={
        hangs ? (
          <span className="text-bad">fsync pending for {milliseconds(disk.syncInFlightMs)}</span>
        ) : undefined
      }
    >
      <Facts
        facts={[
          ['Segments', count(disk.segments)],
          ['Size', bytes(disk.bytes)],
          ['Synced index', count(disk.syncedIndex)],
          ['fsync calls', count(disk.syncsTotal)],
          ['Entries', count(disk.entriesSyncedTotal)],
          ['Entries/fsync', perSync],
          ...(isSimulated ? [] : times),
          ['Keys', count(keyspace.keys)],
          ['Data', bytes(keyspace.bytes)],
        ]}
      />
    </Section>
  );
}

export function SnapshotsSection({ nodeId, disk }: { nodeId: number; disk: DiskStatus }) {
  const { snapshots, snapshotWrittenBytes } = disk;
  const [newest] = snapshots;
  const canTake = useRefusal({ type: 'snapshot', target: target(nodeId) }) === null;
  // As text, so that the feed's growth draws this section only when a time was found in it.
  const times = useView(({ feed }) =>
    snapshots.map(({ index }) => snapshotTime(feed, nodeId, index)).join(' '),
  ).split(' ');
  return (
    <Section
      title="Snapshots"
      aside={snapshotWrittenBytes === null ? undefined : `writing, ${bytes(snapshotWrittenBytes)}`}
    >
      <div data-testid="snapshots">
        {snapshotWrittenBytes === null ? null : (
          <Progress
            label={`Snapshot progress on ${nodeName(nodeId)}`}
            // Its size is known at its end; the last one's is the best guess at it.
            done={snapshotWrittenBytes}
            total={newest?.sizeBytes ?? null}
          />
        )}
        {newest === undefined ? (
          <p className="text-dim">
            No snapshots yet. The node takes one when its log grows large.
            {canTake ? ' You can also take one from the node’s menu.' : ''}
          </p>
        ) : (
          <table className="w-full text-right">
            <TableHead columns={['Up to index', 'Term', 'Size', 'Taken']} />
            <tbody>
              {snapshots.map(({ index, term, sizeBytes }, position) => (
                <tr key={index} className={position === 0 ? 'align-baseline' : 'align-baseline text-dim'}>
                  <td className="text-left font-medium">{count(index)}</td>
                  <td>{count(term)}</td>
                  <td>{bytes(sizeBytes)}</td>
                  <td>{times[position] === '0' ? 'earlier' : clockTime(Number(times[position]))}</td>
                </tr>
              ))}
            </tbody>
          </table>
        )}
      </div>
    </Section>
  );
}

/** When this session saw it appear, in milliseconds since the epoch; 0 when it is older than the feed. */
function snapshotTime(
  feed: readonly { at: number; source: string; nodeId: number | null }[],
  nodeId: number,
  index: number,
): number {
  const found = feed.findLast((item) => {
    if (item.nodeId !== nodeId || !('event' in item)) return false;
    const event = item.event as { type: string; index?: number };
    return (event.type === 'snapshotTaken' || event.type === 'snapshotInstalled') && event.index === index;
  });
  return found === undefined ? 0 : Math.floor(found.at);
}

/** `total` is null when it is unknown. */
export function Progress({ label, done, total }: { label: string; done: number; total: number | null }) {
  const share = total === null || total === 0 ? null : Math.min(1, done / total);
  return (
    <div
      role="progressbar"
      aria-label={label}
      aria-valuemin={0}
      aria-valuemax={100}
      {...(share === null ? {} : { 'aria-valuenow': Math.round(share * 100) })}
      className="my-1 h-1.5 overflow-hidden rounded-full bg-sunken"
    >
      <div
        className="h-full rounded-full bg-accent transition-[width] duration-150 motion-reduce:transition-none"
        style={{ width: share === null ? '100%' : `${share * 100}%`, opacity: share === null ? 0.4 : 1 }}
      />
    </div>
  );
}
