// What a member of etcd says about itself. It tells less than our own nodes, and other things: only those stand here.
import type { ReactNode } from 'react';
import type {
  FollowerProgress,
  LinkStatus,
  NodeStatus,
} from '../../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { NodeTag } from '../../../renderer/components/node-tag.tsx';
import { TableHead } from '../../../renderer/components/table-head.tsx';
import { LATE_MS } from '../../../renderer/features/inspector/raft-sections.tsx';
import { Facts, Section } from '../../../renderer/features/inspector/section.tsx';
import { WhyLeader } from '../../../renderer/features/inspector/why-leader.tsx';
import { useView } from '../../../renderer/hooks/panel-context.tsx';
import { nodeName } from '../../../renderer/model/text/appearance.ts';
import { bytes, count, latency, milliseconds, UNKNOWN } from '../../../renderer/model/text/format.ts';

export const PARTS = { Badge: EtcdVersion, NodeSections: EtcdSections };

function EtcdVersion() {
  const version = useView(({ nodes }) => nodes.find(({ status }) => status?.etcd)?.status?.etcd?.version);
  return version === undefined ? null : <span className="whitespace-nowrap text-dim">etcd {version}</span>;
}

function EtcdSections({ status, process }: { status: NodeStatus; process: ProcessView }) {
  const { raft, disk, keyspace, etcd } = status;
  if (etcd === undefined) return null;
  // The connections of an unreachable member are unknown, and those of an exited process are closed.
  const hasExited = process.state === 'crashed' || process.state === 'stopped';
  const links = status.links.map((link) => (hasExited ? { ...link, connected: false } : link));
  const leader =
    raft.leaderId === 0 ? (
      'unknown'
    ) : (
      <span key="leader">
        {nodeName(raft.leaderId)} <WhyLeader nodeId={raft.leaderId} />
      </span>
    );
  return (
    <>
      <Section title="Raft">
        <Facts
          facts={[
            ['Term', count(raft.currentTerm)],
            ['Leader', leader],
            ['Commit index', count(raft.commitIndex)],
            ['Last applied', count(raft.lastApplied)],
          ]}
        />
      </Section>
      {raft.progress.length === 0 ? null : <Followers progress={raft.progress} />}
      <Section title="Store" aside={`etcd ${etcd.version}`}>
        <Facts
          facts={[
            ['Revision', count(keyspace.revision)],
            ['Database size', bytes(etcd.storeBytes)],
            ['In use', bytes(etcd.storeBytesInUse)],
            ...(etcd.quotaBytes === null ? [] : [['Quota', bytes(etcd.quotaBytes)] as const]),
          ]}
        />
        <p className="mt-1 flex justify-between text-faint">
          Member ID <span className="selectable font-medium text-text">{etcd.memberId}</span>
        </p>
        {etcd.errors.map((error) => (
          <p key={error} className="mt-1 text-bad">
            {error}
          </p>
        ))}
      </Section>
      <Section title="Write-ahead log">
        <Facts
          facts={[
            ['fsync calls', count(disk.syncsTotal)],
            ['fsync p50', latency(disk.syncP50Ms)],
            ['fsync p99', latency(disk.syncP99Ms)],
          ]}
        />
      </Section>
      {process.state === 'unreachable' ? null : <Links links={links} />}
    </>
  );
}

function Followers({ progress }: { progress: readonly FollowerProgress[] }) {
  return (
    <Table title="Followers" aside="polled individually" columns={['Node', 'Applied', 'Lag', 'Delay']}>
      {progress.map(({ id, matchIndex, lagEntries, lagMs }) => (
        <tr key={id} className="align-baseline">
          <td className="text-left">
            <NodeTag nodeId={id} />
          </td>
          <td className="font-medium">{matchIndex === 0 ? UNKNOWN : count(matchIndex)}</td>
          <td>{matchIndex === 0 ? UNKNOWN : count(lagEntries)}</td>
          <td className={lagMs > LATE_MS ? 'font-medium text-warn' : 'text-dim'}>
            {lagMs === 0 ? UNKNOWN : milliseconds(lagMs)}
          </td>
        </tr>
      ))}
    </Table>
  );
}

function Links({ links }: { links: readonly LinkStatus[] }) {
  return (
    <Table title="Links" aside="sent by this node" columns={['To', 'State', 'RTT', 'Bytes']}>
      {links.map(({ peer, connected, roundTripMs, bytesSent }) => (
        <tr key={peer} className="align-baseline">
          <td className="text-left">
            <NodeTag nodeId={peer} />
          </td>
          <td className={connected ? 'text-dim' : 'text-bad'}>{connected ? 'open' : 'closed'}</td>
          <td>{roundTripMs === null || !connected ? UNKNOWN : milliseconds(roundTripMs)}</td>
          <td>{bytes(bytesSent)}</td>
        </tr>
      ))}
    </Table>
  );
}

function Table(props: { title: string; aside: string; columns: readonly string[]; children: ReactNode }) {
  return (
    <Section title={props.title} aside={props.aside}>
      <table className="w-full text-right">
        <TableHead columns={props.columns} />
        <tbody>{props.children}</tbody>
      </table>
    </Section>
  );
}
