// Explains a single event. Null for events that only their whole episode can explain.

import type { FeedEvent, FeedItem } from '../../../../engine/analysis/model/cluster-view.ts';
import type { LogEnd } from '../../../../engine/raft/types.ts';
import { alarmAdvice, alarmSentence } from '../text/alarms.ts';
import { nodeName } from '../text/appearance.ts';
import { sentenceOf } from '../text/events.ts';
import { count } from '../text/format.ts';
import { capital, refusalWords } from './election-steps.ts';
import type { Explanation } from './explanation.ts';

export function explainEvent(item: FeedItem): Explanation | null {
  if (item.source !== 'node') return null;
  const name = nodeName(item.nodeId);
  const question = questionOf(name, item.event);
  if (question === null) return null;
  const { text, rule } = sentenceOf(item);
  // Whoever votes has compared the logs.
  const isVote = item.event.type === 'voteCast' && item.event.granted;
  const rules = new Set([...(rule === null ? [] : [rule]), ...(isVote ? ['E5'] : [])]);
  const step = { at: item.at, nodeId: item.nodeId, text: `${text}.`, rules: [...rules] };
  return { question, answer: answerOf(name, item.event), steps: [step], otherwise: null, clients: null };
}

function questionOf(name: string, event: FeedEvent): string | null {
  switch (event.type) {
    case 'roleChanged':
      if (event.from === 'leader') return `Why did ${name} stop leading?`;
      return event.leaderId === 0
        ? `Why did ${name} give up asking?`
        : `Why does ${name} follow ${nodeName(event.leaderId)}?`;
    case 'electionStarted':
      return event.preVote
        ? `Why did ${name} ask whether it could win?`
        : `Why did ${name} begin term ${event.term}?`;
    case 'voteCast': {
      const candidate = nodeName(event.candidate);
      if (!event.granted) return `Why did ${name} refuse ${candidate}?`;
      return event.preVote
        ? `Why did ${name} say yes to ${candidate}?`
        : `Why did ${name} vote for ${candidate}?`;
    }
    case 'leaderChanged':
      return event.leaderId === 0 ? null : `Why does ${name} follow ${nodeName(event.leaderId)}?`;
    case 'quorumLost':
      return `Why did ${name} stop leading?`;
    case 'logTruncated':
      return `Why did ${name} remove entries?`;
    case 'recovery':
      return `What did ${name} find on its disk?`;
    case 'diskFailed':
      return `Why did ${name} end when its disk failed?`;
    case 'snapshotTaken':
      return `Why does ${name} take snapshots?`;
    case 'snapshotInstalled':
      return `Why did ${name} get a snapshot, and not the entries?`;
    case 'snapshotFailed':
      return `What was lost with ${name}’s snapshot?`;
    case 'alarmRaised':
      return `What does it mean that ${alarmSentence(event.alarm, name)}?`;
    default:
      return null;
  }
}

/** What the sentence does not say. */
function answerOf(name: string, event: FeedEvent): string | null {
  if (event.type === 'alarmRaised') return alarmAdvice(event.alarm);
  if (event.type !== 'voteCast') return null;
  if (!event.granted && event.rule !== 'E5')
    return `${capital(refusalWords(event, { ...event, logEnd: event.candidateLogEnd }))}.`;
  const { candidate, candidateLogEnd, logEnd } = event;
  if (candidateLogEnd === undefined || logEnd === undefined)
    return 'The recording does not tell where both logs ended.';
  return `${nodeName(candidate)}’s log ended with ${entryWords(candidateLogEnd)}, ${name}’s with ${entryWords(logEnd)}.`;
}

function entryWords({ index, term }: LogEnd): string {
  return index === 0 ? 'nothing' : `entry ${count(index)} of term ${term}`;
}
