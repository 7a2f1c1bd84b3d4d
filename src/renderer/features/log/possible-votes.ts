// Computes the votes that each node of a sandbox would get in a new term, if all nodes ran with their last known logs.

import { DEFAULT_RULES } from '../../../../engine/protocol/control/stepping.ts';
import type { LogTerms } from '../../../../engine/raft/safety-rules.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import { type Logs, termAt } from '../../../drawings/logs/node-logs.ts';
import { compileEdits } from '../../../sandbox/rule-language/compile-rule.ts';
import { switchedSafetyRules } from '../../../sandbox/rules.ts';

export interface PossibleVotes {
  nodeId: NodeId;
  /** Includes the candidate. Empty if it is not a voter or is recovering lost data. */
  voters: readonly NodeId[];
  canWin: boolean;
}

export function possibleVotes({ nodes, step }: ClusterView, logs: Logs): PossibleVotes[] {
  const edits = compileEdits(step?.edits ?? {});
  const rules = switchedSafetyRules(
    () => step?.rules ?? DEFAULT_RULES,
    () => {},
    { edits: () => edits },
  );
  const members = nodes.flatMap(({ process: { nodeId }, status, lastWords }) => {
    const [known, shown] = [status ?? lastWords, logs.nodes.find((each) => each.nodeId === nodeId)];
    if (known === null || shown === undefined) return [];
    const { lastIndex } = shown;
    const lastTerm = lastIndex === 0 ? 0 : (termAt(shown, lastIndex) ?? known.raft.lastLogTerm);
    const log: LogTerms = {
      lastIndex,
      lastTerm,
      termAt: (index) => {
        if (index === lastIndex) return lastTerm;
        return index === 0 ? 0 : termAt(shown, index);
      },
    };
    const { voters, votersOutgoing } = known.raft.configuration;
    const groups = [voters, votersOutgoing].filter(({ length }) => length > 0);
    return [{ nodeId, log, groups, mayVote: groups.length > 0 && !known.alarms.includes('refetching') }];
  });
  return members.map(({ nodeId, log, groups, mayVote }) => {
    const electorate = groups.flat();
    if (!mayVote || !electorate.includes(nodeId)) return { nodeId, voters: [], canWin: false };
    const isGranted = (voterLog: LogTerms): boolean =>
      rules.mayVoteFor(0, nodeId) && rules.isCandidateUpToDate(voterLog, log.lastIndex, log.lastTerm);
    const voters = members
      .filter((voter) => voter.mayVote && electorate.includes(voter.nodeId))
      .filter((voter) => voter.nodeId === nodeId || isGranted(voter.log))
      .map((voter) => voter.nodeId);
    const canWin = groups.every((group) =>
      rules.isQuorum(group.filter((id) => voters.includes(id)).length, group.length, true),
    );
    return { nodeId, voters, canWin };
  });
}
