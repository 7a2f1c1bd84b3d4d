// The cluster as each member sees it, side by side: whom it follows, and how far it is. What differs from the leader stands out.

import { reports } from '../../../../engine/protocol/control/engine-profile.ts';
import type { ClusterView, NodeView } from '../../../analysis/model/cluster-view.ts';
import { otherLeaderOf } from '../../../analysis/model/disagreement.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { reportedFigures } from '../../../analysis/model/reported.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { alarmWords } from '../../model/text/alarms.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { bytes, count, latency, milliseconds, toldCount, UNKNOWN } from '../../model/text/format.ts';
import { useView } from '../../store/panel-context.tsx';

const HEAD = ['Member', 'Address', 'Leader', 'Term', 'Commit', 'Applied', 'fsync', 'RTT', 'Size', 'Alarms'];
const SIMULATED = 'simulated';

export function MembersPanel() {
  const view = useView((current) => current);
  return (
    <ScrollRegion label="The state that each member reports" className="h-full overflow-auto px-4 py-1">
      <table className="members [&_:is(th,td)]:pr-3 [&_tbody_:is(th,td)]:h-5.25" data-testid="members">
        <thead>
          <tr>
            {HEAD.map((title) => (
              <th key={title} scope="col">
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {view.nodes.map((node) => (
            <Member key={node.process.nodeId} view={view} node={node} />
          ))}
        </tbody>
      </table>
    </ScrollRegion>
  );
}

function Member({ view, node }: { view: ClusterView; node: NodeView }) {
  const { process, status } = node;
  const head = (
    <>
      <th scope="row">
        <NodeTag nodeId={process.nodeId} />
      </th>
      <td className="selectable">{process.isSimulated ? SIMULATED : process.clientAddress || UNKNOWN}</td>
    </>
  );
  if (status === null) {
    return (
      <tr>
        {head}
        <td colSpan={HEAD.length - 2} className="whitespace-normal text-bad">
          {process.exit === null ? 'No status reported yet' : process.exit.reason || 'Down'}
        </td>
      </tr>
    );
  }
  const { raft, disk, alarms, etcd } = status;
  const { commitIndex, lastApplied, storeBytes } = reportedFigures(status);
  const term = leaderOf(view)?.status?.raft.currentTerm;
  const isOther = otherLeaderOf(view, node) !== null;
  // etcd has more alarms than ours, and its own words for them.
  const troubles = etcd?.errors.length ? etcd.errors : alarms.map(alarmWords);
  return (
    <tr data-disagrees={isOther}>
      {head}
      <td data-differs={isOther}>{followsWords(node)}</td>
      <td data-differs={term !== undefined && term !== raft.currentTerm}>{count(raft.currentTerm)}</td>
      <td>{toldCount(commitIndex)}</td>
      <td>{toldCount(lastApplied)}</td>
      <td>{process.isSimulated ? SIMULATED : latency(disk.syncP50Ms)}</td>
      <td>{process.isSimulated ? SIMULATED : tripWords(node)}</td>
      <td title={etcd?.quotaBytes == null ? undefined : `Quota: ${bytes(etcd.quotaBytes)}`}>
        {storeBytes === undefined ? UNKNOWN : bytes(storeBytes)}
      </td>
      <td className={troubles.length === 0 ? 'text-faint' : 'whitespace-normal text-bad'}>
        {troubles.join('; ') || (reports(status, 'alarms') ? 'none' : UNKNOWN)}
      </td>
    </tr>
  );
}

function followsWords({ process, status }: NodeView): string {
  if (process.state === 'paused') return '(paused)';
  if (status?.raft.role === 'leader') return 'self';
  return status?.raft.leaderId ? nodeName(status.raft.leaderId) : 'none';
}

/** To the other members, from the quickest to the slowest. */
function tripWords({ process, status }: NodeView): string {
  if (process.state === 'paused') return UNKNOWN;
  const trips = (status?.links ?? []).flatMap(({ connected, roundTripMs }) =>
    connected && roundTripMs !== null ? roundTripMs : [],
  );
  if (trips.length === 0) return UNKNOWN;
  const [least, most] = [Math.min(...trips), Math.max(...trips)].map(milliseconds);
  return least === most ? (least ?? UNKNOWN) : `${least} to ${most}`;
}
