import type { RecoveryStep } from '../protocol/control/recovery-report.ts';
import type { Recovered, RecoveryVerdict } from './types.ts';

/** The order in which the steps are listed. */
const ORDER: Record<RecoveryStep['kind'], number> = {
  startEmpty: 0,
  dropLeftover: 1,
  skipSnapshot: 2,
  loadSnapshot: 3,
  skipCorrupt: 4,
  readLog: 5,
  discardTorn: 6,
  discardCorrupt: 6,
  discardLog: 7,
  restoreVote: 8,
  suspendVoting: 9,
};

/** Lists what `openStorage` kept and discarded. */
export function listRecoverySteps(recovered: Recovered): RecoveryStep[] {
  const { lastIncludedIndex, lastDurableIndexKnown, hardState, hasLostMemory } = recovered;
  const lastIndex = lastIncludedIndex + recovered.entries.length;
  const steps = recovered.verdicts.flatMap(stepsOfVerdict);
  if (lastIncludedIndex > 0) steps.push({ kind: 'loadSnapshot', index: lastIncludedIndex });
  if (!steps.some(({ kind }) => kind === 'startEmpty' || kind === 'discardLog')) {
    const entries = lastIndex > lastIncludedIndex ? { from: lastIncludedIndex + 1, to: lastIndex } : null;
    steps.push({ kind: 'readLog', entries });
  }
  if (hardState.currentTerm > 0 && !hasLostMemory)
    steps.push({ kind: 'restoreVote', term: hardState.currentTerm, votedFor: hardState.votedFor });
  if (hasLostMemory) steps.push({ kind: 'suspendVoting', entries: null });
  else if (lastDurableIndexKnown > lastIndex)
    steps.push({ kind: 'suspendVoting', entries: { from: lastIndex + 1, to: lastDurableIndexKnown } });
  // A lost snapshot and the missing segments before it both discard the same log.
  const discardsLogAt = steps.findIndex(({ kind }) => kind === 'discardLog');
  return steps
    .filter(({ kind }, at) => kind !== 'discardLog' || at === discardsLogAt)
    .sort((left, right) => ORDER[left.kind] - ORDER[right.kind]);
}

function stepsOfVerdict({ kind, file, offsetBytes, lostBytes, isCovered }: RecoveryVerdict): RecoveryStep[] {
  switch (kind) {
    case 'folderEmpty':
      return [{ kind: 'startEmpty' }];
    case 'leftover':
      return [{ kind: 'dropLeftover', file }];
    case 'snapshotCorrupt':
      return [{ kind: 'skipSnapshot', file }];
    case 'tornTail':
      return [{ kind: 'discardTorn', file, offsetBytes, lostBytes }];
    case 'corruption':
      // An empty range at the start of a segment means that the damage precedes the log.
      if (offsetBytes === 0 && lostBytes === 0) return [{ kind: 'discardLog' }];
      return [{ kind: isCovered ? 'skipCorrupt' : 'discardCorrupt', file, offsetBytes, lostBytes }];
    case 'memoryLost':
      return [];
  }
}
