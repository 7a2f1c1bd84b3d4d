// Explains a single event. Null for events that only their whole episode can explain.

import type { LogEnd } from '../../../../engine/raft/types.ts';
import type { FeedEvent, FeedItem } from '../../../analysis/model/cluster-view.ts';
import { alarmAdvice, alarmSentence } from '../text/alarms.ts';
import { nodeName } from '../text/appearance.ts';
import { sentenceOf } from '../text/events.ts';
import { count } from '../text/format.ts';
import { capital, refusalWords } from './election-steps.ts';
import type { Explanation } from './explanation.ts';

export function explainEvent(item: FeedItem, isSimulated = false): Explanation | null {
  if (item.source !== 'node') return null;
  const name = nodeName(item.nodeId);
  const question = questionOf(name, item.event);
  if (question === null) return null;
  const { text, rule } = sentenceOf(item);
  // Whoever votes has compared the logs.
  const isVote = item.event.type === 'voteCast' && item.event.granted;
  const rules = new Set([...(rule === null ? [] : [rule]), ...(isVote ? ['E5'] : [])]);
  const step = { at: item.at, nodeId: item.nodeId, text: `${text}.`, rules: [...rules] };
  return {
    question,
    answer: answerOf(name, item.event, isSimulated),
    steps: [step],
    otherwise: null,
    clients: null,
  };
}

function questionOf(name: string, event: FeedEvent): string | null {
  switch (event.type) {
    case 'roleChanged':
      if (event.from === 'leader') return `Why did ${name} step down?`;
      return event.leaderId === 0
        ? `Why did ${name} stop campaigning?`
        : `Why does ${name} follow ${nodeName(event.leaderId)}?`;
    case 'electionStarted':
      return event.preVote
        ? `Why did ${name} request pre-votes?`
        : `Why did ${name} start term ${event.term}?`;
    case 'voteCast': {
      const candidate = nodeName(event.candidate);
      if (!event.granted) return `Why did ${name} reject ${candidate}?`;
      return event.preVote
        ? `Why did ${name} grant its pre-vote to ${candidate}?`
        : `Why did ${name} vote for ${candidate}?`;
    }
    case 'leaderChanged':
      return event.leaderId === 0 ? null : `Why does ${name} follow ${nodeName(event.leaderId)}?`;
    case 'quorumLost':
      return `Why did ${name} step down?`;
    case 'logTruncated':
      return `Why did ${name} replace log entries?`;
    case 'recovery':
      return `What did ${name} find on its disk?`;
    case 'diskFailed':
      return `Why did ${name} exit when its disk failed?`;
    case 'snapshotTaken':
      return `Why does ${name} take snapshots?`;
    case 'snapshotInstalled':
      return `Why did ${name} receive a snapshot instead of entries?`;
    case 'snapshotFailed':
      return `Did ${name} lose data when its snapshot failed?`;
    case 'alarmRaised':
      return `What does it mean that ${alarmSentence(event.alarm, name)}?`;
    default:
      return null;
  }
}

/** What the sentence does not say. */
function answerOf(name: string, event: FeedEvent, isSimulated: boolean): string | null {
  if (event.type === 'alarmRaised') return alarmAdvice(event.alarm, isSimulated);
  if (event.type !== 'voteCast') return null;
  if (!event.granted && event.rule !== 'E5')
    return `${capital(refusalWords(event, { ...event, logEnd: event.candidateLogEnd }))}.`;
  const { candidate, candidateLogEnd, logEnd } = event;
  if (candidateLogEnd === undefined || logEnd === undefined)
    return 'The recording does not include the last entry of both logs.';
  return `${nodeName(candidate)}’s log ${logEndText(candidateLogEnd)}, and ${name}’s ${logEndText(logEnd)}.`;
}

function logEndText({ index, term }: LogEnd): string {
  return index === 0 ? 'was empty' : `ended with entry ${count(index)} of term ${term}`;
}
