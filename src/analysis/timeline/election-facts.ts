// Collects what the events of an election tell: how the old leader was lost, who asked for votes, who granted them, and
// where each node's log ended.

import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { KillPointReport } from '../../../engine/protocol/control/kill-point.ts';
import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import type { LogEnd, NodeId, Reason } from '../../../engine/raft/types.ts';
import type { FailoverGap, FeedItem } from '../model/cluster-view.ts';
import { type ExitCause, exitCause } from '../model/exit-cause.ts';
import { isUnresponsive } from '../model/process-state.ts';
import { endsLeadership, isAboutDisk } from './episode-draft.ts';
import type { Episode } from './episodes.ts';
import { delayMsOn, wasCut } from './link-faults.ts';

export interface Answer {
  at: number;
  voter: NodeId;
  granted: boolean;
  reason: string;
  cause?: Reason | undefined;
  /** A rule of docs/internals/rules.md. */
  rule: string;
  /** Of the voter's log at that time, if it is known. */
  logEnd: LogEnd | undefined;
  /** By so much faults slowed the question and this answer, together. */
  delayMs: number;
  /** The link back to the candidate was cut. */
  isLost: boolean;
}

/** One node asks all others for votes, or for pre-votes before it raises its term. */
export interface Campaign {
  at: number;
  candidate: NodeId;
  term: number;
  preVote: boolean;
  /** Of another program's node, which gives no `reason` and need not record every answer. */
  isForeign: boolean;
  reason: string;
  cause?: Reason | undefined;
  rule: string;
  /** Of the candidate's log at that time, if it is known. */
  logEnd: LogEnd | undefined;
  answers: readonly Answer[];
  /** A link of its candidate was slowed when it asked: answers may come when all is over. */
  isSlowed: boolean;
  /** The nodes that the candidate could not reach when it asked. */
  unreachable: readonly NodeId[];
  /** An answer came long after another had won. It is not among the `answers`. */
  isAnsweredLate: boolean;
  /** Its time ran out, and its candidate began anew. */
  isRepeated: boolean;
  /** It became a follower again before it had a majority. `yieldedTo`: who asked at the same time and went first. [E12] */
  gaveUp: { reason: string; cause?: Reason | undefined; rule: string; yieldedTo: NodeId | null } | null;
}

/** How a leader ended, and when that was first noticed. */
export type LeaderEnd =
  | {
      how: 'died' | 'stopped';
      at: number;
      reason: string;
      exitCause?: ExitCause;
      killPoint?: KillPointReport;
    }
  | { how: 'paused'; at: number; isUnresponsive?: true }
  /** `alarm`: of its disk, which made it do so. `isInVain`: another than `target` was elected. */
  | { how: 'handedOver'; at: number; target: NodeId; alarm: Alarm | null; isInVain?: boolean }
  /**
   * It stepped down, because it heard from no majority. `active`: the nodes that it heard, with itself. `toldAt`: when it did so,
   * which may be after others had noticed.
   */
  | { how: 'lostQuorum'; at: number; toldAt: number; active: readonly NodeId[] }
  /** It heard of a later term. */
  | { how: 'deposed'; at: number; reason: string; cause?: Reason | undefined }
  /** The cause is unknown. `isUnreachable`: this app received no response from it. Otherwise no failure was recorded. */
  | { how: 'silent'; at: number; isUnreachable?: true };

/** A node's report that it has become the leader. */
export interface Win {
  at: number;
  leaderId: NodeId;
  /** The first log index of its term, if it was reported. */
  firstIndex: number | undefined;
  /** Sorted by ID. Empty if the node does not report its votes. */
  votes: readonly NodeId[];
}

/** Returns the leaders that an election produced, in order of time. More than one is a violation of Election Safety. */
export function winsIn({ items }: Episode): readonly Win[] {
  const wins = items.flatMap((item) =>
    item.source === 'node' && item.event.type === 'leaderElected'
      ? {
          at: item.at,
          leaderId: item.nodeId,
          firstIndex: item.event.firstIndex,
          votes: item.event.votes.toSorted((left, right) => left - right),
        }
      : [],
  );
  return wins.filter((win) => wins.find(({ leaderId }) => leaderId === win.leaderId) === win);
}

export interface ElectionFacts {
  end: LeaderEnd | null;
  /** In order of time. */
  campaigns: readonly Campaign[];
  /** By id. Nodes of other programs may tell that they are candidates, and nothing of their campaigns. */
  candidates: readonly NodeId[];
  /** The nodes that voted for the winner, with itself. Empty while nobody has won. */
  votes: readonly NodeId[];
  wonAt: number | null;
  /** The last entry of each node's log, for the nodes that asked or voted. */
  logEnds: ReadonlyMap<NodeId, LogEnd | undefined>;
  /** How long clients could not write, as reported last. */
  failover: FailoverGap | null;
}

/** A report can be this late, whatever the timing of the cluster. */
const LATE_MS = 500;

export function electionFacts(episode: Episode): ElectionFacts {
  const campaigns: (Campaign & { answers: Answer[] })[] = [];
  const { linkTroubles: troubles } = episode;
  const { responseMs } = durationsOf(episode.timing);
  const candidates = new Set<NodeId>();
  const logEnds = new Map<NodeId, LogEnd | undefined>();
  const wins = winsIn(episode);
  let winner: NodeId | null = null;
  let facts: Pick<ElectionFacts, 'votes' | 'wonAt' | 'failover'> = { votes: [], wonAt: null, failover: null };
  for (const item of episode.items) {
    if (item.source === 'failover') facts = { ...facts, failover: item.failover };
    if (item.source !== 'node') continue;
    const { at, nodeId, event } = item;
    if (event.type === 'roleChanged' && (event.to === 'candidate' || event.to === 'preCandidate'))
      candidates.add(nodeId);
    if (event.type === 'electionStarted') {
      candidates.add(nodeId);
      const { term, preVote, reason, cause, rule, logEnd } = event;
      const former = campaigns.findLast(({ candidate }) => candidate === nodeId);
      if (former !== undefined && preVote && winner !== nodeId) former.isRepeated = true;
      campaigns.push({
        at,
        candidate: nodeId,
        term,
        preVote,
        isForeign: reason === '',
        reason,
        cause,
        rule,
        logEnd,
        answers: [],
        isSlowed: troubles.some(
          ({ from, to }) => from === nodeId && delayMsOn(troubles, { from, to, at }) > 0,
        ),
        unreachable: [
          ...new Set(
            troubles
              .filter(({ from, to }) => from === nodeId && wasCut(troubles, { from, to, at }))
              .map(({ to }) => to),
          ),
        ].sort((left, right) => left - right),
        isAnsweredLate: false,
        isRepeated: false,
        gaveUp: null,
      });
      if (winner === null) logEnds.set(nodeId, logEnd);
    } else if (event.type === 'voteCast') {
      const { granted, reason, cause, rule, logEnd } = event;
      const back = { from: nodeId, to: event.candidate, at };
      const thereMs = delayMsOn(troubles, { from: event.candidate, to: nodeId, at });
      const way = { delayMs: thereMs + delayMsOn(troubles, back), isLost: wasCut(troubles, back) };
      const asked = campaignAnswered(campaigns, event, at - thereMs, responseMs);
      // A node that was paused votes late, and changes nothing. Others may still be asked in vain.
      const isLate = event.candidate === winner || at - (asked?.at ?? at) > responseMs;
      const isCounted = wins.some((win) => win.leaderId === event.candidate && at < win.at);
      if (winner !== null && isLate && !isCounted) {
        if (asked !== undefined) asked.isAnsweredLate = true;
        continue;
      }
      asked?.answers.push({ at, voter: nodeId, granted, reason, cause, rule, logEnd, ...way });
      if (winner === null) logEnds.set(nodeId, logEnd);
    } else if (event.type === 'roleChanged' && event.to === 'follower' && event.from !== 'leader') {
      const own = campaigns.findLast(({ candidate }) => candidate === nodeId);
      const yieldedTo = event.cause?.code === 'yielded' ? event.cause.to : null;
      if (own !== undefined)
        own.gaveUp ??= { reason: event.reason, cause: event.cause, rule: event.rule, yieldedTo };
    } else if (event.type === 'leaderElected' && winner === null) {
      winner = nodeId;
      facts = { ...facts, votes: [...event.votes].sort((left, right) => left - right), wonAt: at };
    }
  }
  return {
    ...{ ...facts, end: endOf(episode, campaigns, facts), campaigns, logEnds },
    candidates: [...candidates].sort((left, right) => left - right),
  };
}

/** On a slow link the question that is answered is not the last one, but the last that had been asked by `sentAt`. */
function campaignAnswered<Asked extends Campaign>(
  campaigns: readonly Asked[],
  vote: Pick<Campaign, 'candidate' | 'term' | 'preVote'>,
  sentAt: number,
  responseMs: number,
): Asked | undefined {
  const alike = campaigns.filter(
    ({ candidate, term, preVote }) =>
      candidate === vote.candidate && term === vote.term && preVote === vote.preVote,
  );
  // etcd tells the voter's term only. When that is ahead of the candidate's, the term that was asked for is an earlier one.
  const isJustAsked = ({ candidate, term, preVote, at }: Asked) =>
    vote.preVote &&
    preVote &&
    candidate === vote.candidate &&
    term < vote.term &&
    Math.abs(sentAt - at) < responseMs;
  return alike.findLast(({ at }) => at <= sentAt) ?? alike[0] ?? campaigns.findLast(isJustAsked);
}

function endOf(
  episode: Episode,
  campaigns: readonly Campaign[],
  { wonAt, votes }: Pick<ElectionFacts, 'wonAt' | 'votes'>,
): LeaderEnd | null {
  const { before, after, cause, items } = episode;
  if (before === null) return null;
  const { electionMs } = durationsOf(episode.timing);
  // When all have died together, the election begins only after they are back.
  const since = Math.min(episode.from - electionMs, cause?.kind === 'outage' ? cause.from : episode.from);
  const isOlder = (item: FeedItem) =>
    item.source === 'node' && 'term' in item.event && item.event.term < before.term;
  const ends = [...(cause?.items ?? []), ...items].flatMap((item) =>
    item.nodeId === before.leaderId && item.at >= since && !isOlder(item) ? (endIn(item) ?? []) : [],
  );
  const hasKept = failedSuccessorIn(episode) !== null;
  // What befell it after it had stepped down did not end its leadership.
  const steppedDownAt = ends.find(({ how }) => how === 'lostQuorum')?.at ?? Number.POSITIVE_INFINITY;
  // Whatever became of the leader afterwards, and though it may have given up waiting.
  const chosen = campaigns.find(
    ({ candidate, term, preVote, rule }) =>
      !preVote && rule === 'E10' && candidate === after?.leaderId && term === after.term,
  );
  if (chosen !== undefined) {
    const at = ends.findLast(({ how }) => how === 'handedOver')?.at ?? chosen.at;
    return { how: 'handedOver', at, target: chosen.candidate, alarm: alarmOf(episode, before.leaderId, at) };
  }
  // Nor did what befell it when it was paused and had been missed.
  const missed = campaigns[0]?.at ?? Number.POSITIVE_INFINITY;
  const wasPaused = ends.some(({ how, at }) => how === 'paused' && at <= missed);
  // Killed between two pauses, it may have been elected again meanwhile. Paused it was in either case.
  const pauses = ends.flatMap(({ how, at }) => (how === 'paused' ? at : []));
  const end = ends
    // Nor did a death after its successor was elected.
    .filter(({ how, at }) => (how !== 'died' && how !== 'stopped') || at <= (wonAt ?? at) + LATE_MS)
    .filter(({ how, at }) => how !== 'died' || at < Math.min(...pauses) || at > Math.max(...pauses))
    .filter(({ at }) => at <= steppedDownAt && (!wasPaused || at <= missed))
    .filter(({ how }) => how !== 'handedOver' || !hasKept)
    .sort((left, right) => PRIORITY.indexOf(left.how) - PRIORITY.indexOf(right.how))[0];
  if (end !== undefined) {
    const at = Math.min(killedAt(end, cause) ?? end.at, noticedAt(end, campaigns, votes.length));
    if (end.how === 'lostQuorum') return { ...end, at, toldAt: end.at };
    // It was deposed by what the others did, and not before.
    if (end.how === 'deposed') return end;
    if (end.how !== 'handedOver') return { ...end, at };
    const isInVain = after !== null && after.leaderId !== end.target;
    return { ...end, at, alarm: alarmOf(episode, before.leaderId, end.at), ...(isInVain && { isInVain }) };
  }
  return campaigns.length === 0 ? null : { how: 'silent', at: missed };
}

/**
 * The others may notice an end before it is known: nobody grants a vote while it hears a leader [E7]. But a minority that is cut
 * off does so among itself, and what befalls a process is known at once. `majority`: 0 when that is unknown.
 */
function noticedAt({ how, at }: LeaderEnd, campaigns: readonly Campaign[], majority: number): number {
  const since =
    how === 'died' || how === 'stopped' || how === 'paused' ? at - LATE_MS : Number.NEGATIVE_INFINITY;
  const isBacked = ({ answers }: Campaign) =>
    answers.filter(({ granted }) => granted).length >= Math.max(1, majority - 1);
  return campaigns.find((campaign) => campaign.at >= since && isBacked(campaign))?.at ?? at;
}

/** Returns the time at which the user sent SIGKILL. The exit is reported later, often after the first campaign. */
function killedAt(end: LeaderEnd, cause: Episode | null): number | undefined {
  if (end.how !== 'died' || end.exitCause !== 'killed' || end.killPoint) return undefined;
  return cause?.items.findLast(
    (item) => item.source === 'action' && item.action.kind === 'kill' && item.at <= end.at,
  )?.at;
}

/** The leader has chosen a successor, and has not stepped down. */
export function isHandingOver({ items }: Episode, { end }: Pick<ElectionFacts, 'end'>): boolean {
  return end?.how === 'handedOver' && !items.some(endsLeadership);
}

/** To whom the leader could not hand over in time; null when it did, or never tried. */
export function failedSuccessorIn({ items }: Episode): NodeId | null {
  const ends = items.flatMap((item) =>
    item.source === 'node' && item.event.type === 'transferEnded' ? item.event : [],
  );
  const last = ends.at(-1);
  return last === undefined || last.completed ? null : last.target;
}

/** Returns the disk alarm that was active on the leader at `until`. No other alarm causes a transfer. */
function alarmOf({ cause, items }: Episode, leaderId: NodeId, until: number): Alarm | null {
  const last = [...(cause?.items ?? []), ...items]
    .filter(({ nodeId, at }) => nodeId === leaderId && at <= until)
    .sort((left, right) => left.at - right.at)
    .flatMap((item) => (item.source === 'node' && isAboutDisk(item.event) ? item.event : []))
    .at(-1);
  return last?.type === 'alarmRaised' ? last.alarm : null;
}

/** When several things happened to the leader, the first of these is the reason. */
const PRIORITY: readonly LeaderEnd['how'][] = [
  'died',
  'stopped',
  'paused',
  'handedOver',
  'lostQuorum',
  'deposed',
  'silent',
];

function endIn(item: FeedItem): LeaderEnd | null {
  const { at } = item;
  if (item.source === 'process') {
    const { state, exit } = item.process;
    if (isUnresponsive(item)) return { how: 'paused', at, isUnresponsive: true };
    if (state === 'paused') return { how: 'paused', at };
    if (state === 'unreachable') return { how: 'silent', at, isUnreachable: true };
    if (state !== 'crashed' && state !== 'stopped') return null;
    const how = state === 'crashed' ? 'died' : 'stopped';
    if (exit === null) return { how, at, reason: '' };
    const { reason, killPoint } = exit;
    return { how, at, reason, exitCause: exitCause(exit), ...(killPoint && { killPoint }) };
  }
  if (item.source !== 'node') return null;
  const { event } = item;
  if (event.type === 'diskFailed')
    return {
      how: 'died',
      at,
      reason: 'its disk failed',
      exitCause: event.rule === 'W16' ? 'dataLost' : 'diskError',
    };
  if (event.type === 'transferStarted') return { how: 'handedOver', at, target: event.target, alarm: null };
  if (event.type === 'quorumLost') return { how: 'lostQuorum', at, toldAt: at, active: event.active };
  if (event.type === 'roleChanged' && event.from === 'leader') {
    return { how: 'deposed', at, reason: event.reason, cause: event.cause };
  }
  return null;
}
