// The title, captions and message labels of an election's drawing.
import type { Reason } from '../../../../engine/raft/types.ts';
import type { Obstacle } from '../../../analysis/model/quorum.ts';
import type { Caption } from '../../../drawings/diagram/election-diagram.ts';
import type {
  Election,
  ElectionContent,
  ElectionRound,
  ElectionStep,
} from '../../../drawings/election/election.ts';
import type { DrawnMessage } from '../../../drawings/election/election-messages.ts';
import { exitLabel } from '../../../shared/action-text.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { effectOn, faultsSentence } from '../../model/text/episode-faults.ts';
import { spanWords } from '../../model/text/episodes.ts';
import { count, duration, listed } from '../../model/text/format.ts';

const OCCASIONS = { launch: 'at launch', timing: 'after a change of timing' };
const FAILURES = { splitVote: 'split vote', noWinner: 'no winner', preVoteFailed: 'pre-vote repeated' };
const MISSING = { none: '', some: 'Some messages are missing', all: 'No messages available' };
const REJECTIONS: Partial<Record<Reason['code'], string>> = {
  logBehind: 'no: log is behind',
  alreadyVoted: 'no: already voted',
  staleTerm: 'no: old term',
  leaderActive: 'no: has a leader',
  termHasLeader: 'no: has a leader',
  stillLeader: 'no: is the leader',
  entriesLost: 'no: lost entries',
};

/** `content` is null until the messages have been read. */
export function electionTitle(election: Election, content: ElectionContent | null, now: number): string {
  const { state, term, occasion, isEarlier, majority, path, steps, episode } = election;
  const subject = occasion === null ? `for term ${count(term)}` : OCCASIONS[occasion];
  if (state.kind === 'won') {
    const age = ageText(now - state.at);
    if (isEarlier) return `Earlier election ${subject}, ${age}`;
    return content?.missing === 'all' && path.length === 0
      ? `${nodeName(state.leaderId)} became leader of term ${count(term)}, ${age}`
      : `Election ${subject}, ${age}`;
  }
  if (state.kind === 'blocked') {
    // Nodes that this app cannot reach may still reach each other.
    const verdict = election.polledIds.length > 0 ? 'No leader is known' : 'No leader can be elected';
    const tally =
      path[0] && state.votes < majority
        ? `${nodeName(path[0].candidate)} has ${state.votes} of the ${majority} votes that it needs`
        : verdict;
    return `${tally}: ${obstacleText(state.obstacle, election.polledIds)}`;
  }
  const [loss] = steps;
  if (state.kind === 'campaigning' || occasion !== null || loss === undefined || loss.kind === 'handedOver')
    return `Election ${subject}, in progress`;
  const isDown = ['died', 'stopped'].includes(loss.kind);
  const cause = loss.kind === 'fault' ? episode.cause : null;
  const effect = isDown ? 'went down' : cause && effectOn(loss.nodeId, cause);
  const other = cause ? faultsSentence(cause) : stepLabel(loss);
  const hasFollower = content?.lanes.some(({ spans }) => spans.at(-1)?.role === 'follower') ?? true;
  const outlook = hasFollower ? 'the followers’ timers are running' : 'there is no new leader yet';
  return `${effect ? `${nodeName(loss.nodeId)} ${effect}` : other}; ${outlook}`;
}

/** Rounds down to 10 s and later to minutes, so that an idle window is not redrawn every second. */
function ageText(ageMs: number): string {
  if (ageMs < 10_000) return 'just now';
  if (ageMs < 60_000) return `${duration(ageMs - (ageMs % 10_000))} ago`;
  return `${count(Math.floor(ageMs / 60_000))} min ago`;
}

export function obstacleText(obstacle: Obstacle, polledIds: Election['polledIds'] = []): string {
  if (obstacle.kind === 'links') return 'no majority is connected';
  const activity =
    obstacle.kind === 'down' && obstacle.hasUnresponsive ? 'unresponsive or not running' : 'not running';
  const problems = {
    down:
      polledIds.length > 0
        ? 'cannot be reached'
        : `${obstacle.nodeIds.length === 1 ? 'is' : 'are'} ${activity}`,
    lostEntries: 'lost entries',
    diverged: 'diverged',
    disks: 'cannot write to disk',
  };
  return `${listed(obstacle.nodeIds.map(nodeName))} ${problems[obstacle.kind]}`;
}

/** Messages count as missing only if `isComplete`, that is, once all reports have been read. */
export function electionCaptions(
  { originAt, isTruncated }: Election,
  content: ElectionContent,
  now: number,
  showsAll = false,
  isComplete = true,
): { steps: Caption[]; rounds: Caption[] } {
  // If the win is the first known event, the election's duration was not measured.
  const originText = content.steps[0]?.kind === 'elected' ? '' : '0 ms';
  const steps = content.steps.map((step) => ({
    label: stepLabel(step),
    value: step.at > originAt ? spanWords(step.at - originAt) : originText,
    nodeId: step.nodeId,
    at: step.at,
  }));
  const rounds = content.rounds.map((round) => ({
    ...roundText(round),
    at: round.at,
    until: round.until ?? now,
  }));
  const note =
    (isComplete && MISSING[content.missing]) || (showsAll && isTruncated ? 'Earlier messages omitted' : '');
  return { steps, rounds: note === '' ? rounds : [{ label: '', value: note, at: originAt }, ...rounds] };
}

function stepLabel(step: ElectionStep): string {
  const name = nodeName(step.nodeId);
  if (step.kind === 'elected') return `${name} elected${step.votes > 1 ? ` with ${step.votes} votes` : ''}`;
  if (step.kind === 'died') return `${name} ${exitLabel(step.exitCause)}`;
  const labels: Partial<Record<ElectionStep['kind'], string>> = {
    handedOver: 'Transfer started',
    fault: 'Fault injected',
    deposed: `${name} deposed by a higher term`,
    lostQuorum: `${name} stepped down`,
    connectionClosed: 'Connection closed',
    timedOut: `${name} timed out`,
    clusterStarted: `${name} campaigned at startup`,
    firstCommit: 'First commit',
  };
  return labels[step.kind] ?? `${name} ${step.kind}`;
}

function roundText(round: ElectionRound): Omit<Caption, 'at'> {
  switch (round.kind) {
    case 'PreVote':
      return { label: round.kind, value: '', isMinor: true };
    case 'RequestVote':
      return { label: round.kind, value: `term ${count(round.term)}` };
    case 'AppendEntries':
      return { label: round.kind, value: `entry ${count(round.index)}`, isMinor: true };
    case 'failed':
      return { label: `term ${count(round.term)}: ${FAILURES[round.failure]}`, value: '', isFailed: true };
    case 'folded': {
      const amount = round.isLowerBound ? 'Many' : count(round.attempts);
      return { label: `${amount} ${round.isSplit ? 'split votes' : 'attempts'}`, value: '', isFailed: true };
    }
  }
}

/** Returns an empty string for a request, unless it was lost or repeated. */
export function messageLabel(message: DrawnMessage): string {
  const { type, reply, delivery, isFaint, folded } = message;
  if (isFaint) return '';
  if (delivery === 'lost') return 'not delivered';
  const repeats =
    folded && folded.requests > 1 && !folded.hadRejection ? `${count(folded.requests)} requests` : '';
  if (reply === null) return repeats;
  const granted = type === 'RequestVoteResponse' ? 'vote' : 'yes';
  const vote = reply.isAccepted ? granted : ((reply.reason && REJECTIONS[reply.reason]) ?? 'no');
  const meaning = type === 'AppendEntriesResponse' ? appendResult(message) : vote;
  if (delivery === 'inFlight') return `${meaning}, in flight`;
  return repeats ? `${meaning} (${repeats})` : meaning;
}

function appendResult({ reply, folded }: DrawnMessage): string {
  // The reply has the leader's term, so only the consistency check can have failed. [L2]
  if (!reply?.isAccepted) return 'no: log mismatch';
  return folded?.hadRejection ? 'log mismatch, then stored' : 'stored';
}
