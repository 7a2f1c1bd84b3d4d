// Shows beside each log whether its node could win an election, and with whose votes.
import { Check, X } from 'lucide-react';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { Logs } from '../../../drawings/logs/node-logs.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { possibleVotes } from './possible-votes.ts';

const VOTE_RULES = ['election-restriction', 'one-vote', 'quorum'] as const;

export function VoteColumn({ view, logs }: { view: ClusterView; logs: Logs }) {
  const all = possibleVotes(view, logs);
  const { step, nodes } = view;
  const isChanged =
    step?.rules?.['election-restriction'] === false || VOTE_RULES.some((rule) => step?.edits?.[rule]);
  return (
    <section
      className="vote-column"
      aria-label="Who could win"
      style={{ ['--rows' as string]: nodes.length }}
    >
      <div className="text-dim" title="In a new term, if all nodes ran with these logs and could communicate">
        Votes<span className="vote-words"> under {isChanged ? 'your rules' : "the paper's rules"}</span>
      </div>
      {nodes.map(({ process: { nodeId } }) => {
        const votes = all.find((each) => each.nodeId === nodeId);
        return (
          <div key={nodeId} className="large-log" data-testid={`votes-${nodeId}`}>
            {votes === undefined ? null : (
              <p data-wins={votes.canWin}>
                {votes.canWin ? <Check size={13} /> : <X size={13} />}
                <b className="vote-words">
                  {nodeName(nodeId)} {votes.canWin ? 'could win' : 'cannot win'}
                </b>{' '}
                <span>{votes.voters.map(nodeName).join(' ') || 'not eligible'}</span>
              </p>
            )}
          </div>
        );
      })}
    </section>
  );
}
