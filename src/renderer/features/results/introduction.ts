// The strip of the first screen, which describes the cluster to a reader who does not know Raft.
import { assess } from '../../../analysis/model/assessment.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { membersOf } from '../../../analysis/model/membership.ts';
import { killLeaderRefusal } from '../../../shared/failover-experiment.ts';
import { nodeName } from '../../model/text/appearance.ts';
import type { StripContent } from './strip-content.ts';

const NUMBERS_FROM_TWO = ['Two', 'Three', 'Four', 'Five', 'Six', 'Seven'];

/** Replaces `strip` with the introduction, unless it has a result or a problem to report. */
export function withIntroduction(strip: StripContent, view: ClusterView, isSimulated: boolean): StripContent {
  const { phase, leader, problems } = assess(view);
  const isHealthy = phase === 'working' && problems.length === 0 && strip.tone === 'plain';
  if (!isHealthy || leader === null || strip.kind !== 'advice' || strip.figures.length > 0) return strip;
  const { voters, learners } = membersOf(view);
  const copies = voters.length + learners.length;
  const process = isSimulated ? 'simulated process' : 'process';
  const invitation = `They use Raft to agree on every write. Kill their leader, ${nodeName(leader.process.nodeId)}, and watch another take over.`;
  return {
    ...strip,
    kind: 'introduction',
    headline:
      copies === 1
        ? `One ${process} keeps the only copy of a database.`
        : `${NUMBERS_FROM_TWO[copies - 2] ?? copies} ${process}es each keep a copy of one database.`,
    story: [killLeaderRefusal(view) ?? invitation],
    remedies: [{ label: 'Kill leader', command: { type: 'killLeader' } }],
  };
}
