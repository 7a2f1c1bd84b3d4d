// Describes an episode in one line: its result, or what is happening while it has not ended.

import { diskFaultCost } from '../../../../engine/protocol/control/faults.ts';
import { exitedForTiming, WIPED } from '../../../../engine/protocol/control/process-view.ts';
import { eventReasonText } from '../../../../engine/protocol/control/reason-text.ts';
import type { Configuration, NodeId } from '../../../../engine/raft/types.ts';
import { type FeedItem, outageMsOf } from '../../../analysis/model/cluster-view.ts';
import { isResponsive, isSuspended, observedState } from '../../../analysis/model/process-state.ts';
import {
  type ElectionFacts,
  electionFacts,
  failedSuccessorIn,
  isHandingOver,
  type LeaderEnd,
  type Win,
  winsIn,
} from '../../../analysis/timeline/election-facts.ts';
import { isUndoing } from '../../../analysis/timeline/episode-draft.ts';
import type { Episode } from '../../../analysis/timeline/episodes.ts';
import {
  exitLabel,
  faultClause,
  faultEffect,
  faultRow,
  killPointClause,
} from '../../../shared/action-text.ts';
import { alarmWords } from './alarms.ts';
import { nodeName } from './appearance.ts';
import { effectOn, faultsClause, faultsOf } from './episode-faults.ts';
import { hadWrites, lostContactText, type Sentence, sentenceOf } from './events.ts';
import { atPace, duration, listed, milliseconds } from './format.ts';

export type Headline = Pick<Sentence, 'text' | 'tone'>;

export function headlineOf(episode: Episode): Headline {
  switch (episode.kind) {
    case 'election':
      return electionHeadline(episode);
    case 'outage':
      return outageHeadline(episode);
    case 'fault':
      return faultHeadline(episode);
    case 'members':
      return membersHeadline(episode);
    case 'other':
      return repeatedHeadline(episode);
  }
}

/** Of events of one kind and one node, such as its snapshots. */
function repeatedHeadline({ items }: Episode): Headline {
  const last = items.at(-1);
  if (last === undefined) return { text: '', tone: 'plain' };
  const { text, tone } = sentenceOf(last);
  const nodes = items.flatMap(({ source, nodeId }) => (source === 'userAction' ? (nodeId ?? []) : []));
  if (nodes.length > 0 && last.source === 'userAction' && last.isFault)
    return { text: `${namesOf(nodes)}: ${text}`, tone };
  if (items.length === 1 || last.source !== 'node') return { text, tone };
  return { text: `${nodeName(last.nodeId)}: ${text}. Latest of ${items.length} similar events`, tone };
}

/** `12.3 s`, `3 min 4 s` */
export function spanWords(ms: number): string {
  return ms < 60_000 ? milliseconds(ms) : duration(ms);
}

/** Goes on after the leader's name: `was paused`. */
export function endWords(end: LeaderEnd, leaderId: NodeId, cause: Episode | null): string {
  const fault = cause?.kind === 'fault' ? cause : null;
  const effect = fault && effectOn(leaderId, fault);
  // A fault on other nodes can also cost the leader its majority.
  const after = fault ? ` after ${faultsClause(fault)}` : '';
  switch (end.how) {
    case 'died':
      if (end.killPoint) return killPointClause(end.killPoint);
      if (end.reason === '' || end.exitCause === 'powerCut' || end.exitCause === 'diskError')
        return exitLabel(end.exitCause);
      return end.exitCause === 'killed' ? `was ${end.reason}` : `crashed: ${firstReason(end.reason)}`;
    case 'stopped':
      return faultEffect('stop');
    case 'paused':
      return faultEffect(end.isUnresponsive ? 'silence' : 'pause');
    case 'handedOver': {
      const why = end.alarm === null ? '' : `: ${alarmWords(end.alarm)}`;
      return `${end.isInVain ? 'tried to transfer' : 'transferred'} leadership to ${nodeName(end.target)}${why}`;
    }
    case 'lostQuorum':
      return effect
        ? `${effect} and ${lostContactText(end.active)}`
        : `${lostContactText(end.active)}${after}`;
    case 'deposed':
      // Other programs do not tell why.
      return end.reason === '' ? 'stepped down' : `stepped down: ${eventReasonText(end)}`;
    case 'silent':
      if (end.isUnreachable) return 'was unreachable from this app';
      return effect || (fault ? `lost its majority${after}` : 'was not reported down');
  }
}

export function deposalText({ nodeId, from }: { nodeId: NodeId; from: NodeId }): string {
  return `${nodeName(from)}’s higher term deposed ${nodeName(nodeId)}`;
}

/** Reasons go from the general to what the system said, with a colon between. */
function firstReason(reason: string): string {
  return reason.split(': ')[0] ?? reason;
}

/** Names the leaders of one term: `n1 and n2 both`. */
export function leadersWords(wins: readonly Win[]): string {
  return `${namesOf(wins.map(({ leaderId }) => leaderId))} ${wins.length === 2 ? 'both' : 'all'}`;
}

/** Whether nodes are requesting votes although nothing shows that the leader has been lost. */
export function isChallenge({ to, isLost, cause }: Episode, { end }: Pick<ElectionFacts, 'end'>): boolean {
  return to === null && (!isLost || (cause === null && end?.how === 'silent'));
}

function electionHeadline(episode: Episode): Headline {
  const { before, after, to, cause } = episode;
  const wins = winsIn(episode);
  if (after !== null && wins.length > 1)
    return {
      text: `Safety violation: ${leadersWords(wins)} elected leader (term ${after.term})`,
      tone: 'bad',
    };
  const { end, failover, candidates } = electionFacts(episode);
  const later =
    end?.how === 'deposed' && after !== null && to !== null && end.at > to ? ' (after the election)' : '';
  const why =
    before === null || end === null
      ? ''
      : `. ${nodeName(before.leaderId)} ${endWords(end, before.leaderId, cause)}${later}`;
  if (after !== null) {
    const gapMs = failover && hadWrites(failover) ? outageMsOf(failover) : null;
    const gap = gapMs === null ? '' : `. Writable again after ${spanWords(gapMs)}${atPace(failover ?? {})}`;
    return {
      text: `${nodeName(after.leaderId)} elected leader (term ${after.term})${after.leaderId === before?.leaderId ? why.replace('. ', '. Earlier, ') : why}${gap}`,
      tone: 'good',
    };
  }
  const successor = failedSuccessorIn(episode);
  if (to !== null && before !== null && candidates.length === 0) {
    const { length } = episode.items.filter(
      (item) => item.source === 'node' && item.event.type === 'transferEnded' && !item.event.completed,
    );
    const what =
      successor === null
        ? 'was not replaced'
        : `failed to transfer leadership ${length > 1 ? `${length} times` : `to ${nodeName(successor)}`}`;
    return { text: `${nodeName(before.leaderId)} ${what} and remains the leader`, tone: 'plain' };
  }
  const asked = `${listed(candidates.map(nodeName))} requested votes`;
  if (isChallenge(episode, { end })) return { text: asked, tone: 'warn' };
  if (to === null && before !== null && end?.how === 'handedOver' && isHandingOver(episode, { end }))
    return {
      text: `${nodeName(before.leaderId)} is transferring leadership to ${nodeName(end.target)}`,
      tone: 'warn',
    };
  if (to === null) return { text: `No leader${why}`, tone: 'bad' };
  const leads = before === null ? '' : `. ${nodeName(before.leaderId)} remains the leader`;
  return { text: `${asked} without success${leads}`, tone: 'plain' };
}

/** What an outage began with: a first start, a pause, or the end of a process. */
export function outageBegin({ items }: Episode): 'start' | 'pause' | 'end' {
  const first = items.find((item) => item.source === 'process')?.process;
  if (first === undefined || first.state === 'crashed' || first.state === 'unreachable') return 'end';
  if (first.state === 'stopped') return first.exit === null ? 'start' : 'end';
  return isSuspended({ process: first }) ? 'pause' : 'start';
}

const OUTAGE_STATES = {
  crashed: 'down',
  stopped: 'down',
  unreachable: 'unreachable',
  paused: 'paused',
  unresponsive: 'unresponsive',
  starting: 'starting',
  running: 'running',
} as const;

/** How each node of an outage is at its last item. One that runs is back only when it follows a leader. */
export function outageStates({ items, nodes, to }: Episode) {
  const states = items
    .filter(({ at }) => at <= (to ?? at))
    .flatMap((item) =>
      item.source === 'process' && nodes.includes(item.nodeId)
        ? [[item.nodeId, OUTAGE_STATES[observedState(item)]] as const]
        : [],
    );
  return new Map(states.sort(([left], [right]) => left - right));
}

/** Of an outage that is over: those that never ran again, because they were removed. */
export function removedIn(episode: Episode): readonly NodeId[] {
  return [...outageStates(episode)].flatMap(([id, state]) => (state === 'running' ? [] : id));
}

/** Returns how long the nodes did not run: `for 3 s`. A node may have found a leader, at `to`, much later. */
export function outageSpan({ items, nodes }: Episode, to: number): string {
  const spansMs = nodes.map((nodeId) => {
    const own = items.filter((item) => item.source === 'process' && item.nodeId === nodeId && item.at <= to);
    const ran = own.find((item) => item.source === 'process' && isResponsive(item));
    return (ran?.at ?? to) - (own[0]?.at ?? to);
  });
  return `for ${nodes.length === 1 ? '' : 'up to '}${spanWords(Math.max(...spansMs))}`;
}

/** `n2 and n3 are down: power cut. n1 was down and is running again` */
function openOutageWords(episode: Episode): string {
  const states = [...outageStates(episode)];
  const sentences = [...new Set(Object.values(OUTAGE_STATES))].flatMap((state) => {
    const ids = states.flatMap(([id, its]) => (its === state ? id : []));
    if (ids.length === 0) return [];
    const [is, was] = ids.length === 1 ? ['is', 'was'] : ['are', 'were'];
    if (state === 'starting' || state === 'running')
      return `${namesOf(ids)} ${was} unavailable and ${is} ${state} again`;
    // Why it went down, and why it did not come up again.
    const lasts = ids.flatMap((id) => {
      const own = episode.items.filter((item) => item.source === 'process' && item.nodeId === id);
      const ran = own.findLastIndex((item) => item.source === 'process' && item.process.state === 'running');
      // A paused process still has the exit of an earlier one.
      const ends = own.slice(ran + 1).filter((item) => item.source === 'process' && !isSuspended(item));
      return [ends[0], own.at(-1)];
    });
    return `${namesOf(ids)} ${is} ${state}${state === 'paused' || state === 'unresponsive' ? '' : reasonsIn(lasts, ids.length)}`;
  });
  return sentences.join('. ');
}

/** Returns a colon and the reasons why these processes ended, or an empty string if no reason is known. */
function reasonsIn(items: readonly (FeedItem | undefined)[], nodeCount: number): string {
  const exits = items.flatMap((item) => (item?.source === 'process' ? (item.process.exit ?? []) : []));
  const texts = exits.map(({ reason, killPoint }) =>
    killPoint ? killPointClause(killPoint).replace(/^was /, '') : firstReason(reason),
  );
  const reasons = [...new Set(texts)].filter((text) => text !== '');
  // A recorded reason refers to one node, as in "its disk failed". In a group, it may apply to only some of the nodes.
  const shown = nodeCount === 1 ? reasons : reasons.map((reason) => reason.replace(/^its /, ''));
  return shown.length === 0 ? '' : `: ${shown.join(', ')}`;
}

function outageHeadline(episode: Episode): Headline {
  const { nodes, items, to } = episode;
  const first = items.find((item) => item.source === 'process');
  const names = namesOf(nodes);
  const begin = outageBegin(episode);
  const [is, was] = nodes.length === 1 ? ['is', 'was'] : ['are', 'were'];
  if (begin === 'start') {
    // The episode stays open until the nodes follow a leader, which in step mode can take any time.
    const isStarting =
      to === null && [...outageStates(episode).values()].some((state) => state !== 'running');
    return { text: isStarting ? `${names} ${is} starting` : `${names} started`, tone: 'good' };
  }
  const ends = deathsIn(episode, to ?? Number.POSITIVE_INFINITY);
  const isBack = [...outageStates(episode).values()].every((state) => state === 'running');
  if (
    isBack &&
    ends.length > 0 &&
    ends.every((item) => item.source === 'process' && exitedForTiming(item.process))
  )
    return { text: `${names} restarted for a change of timing`, tone: 'plain' };
  if (to === null) return { text: openOutageWords(episode), tone: 'bad' };
  const state = first && observedState(first);
  const hasDied = items.some((item) => item.source === 'process' && item.process.state === 'crashed');
  const paused = hasDied ? `${state} and then down` : state;
  const how = state === 'unreachable' ? 'unreachable' : begin === 'pause' ? paused : 'down';
  // Before a pause, the exit is that of an earlier process.
  const firsts = [...outageStates(episode).keys()].map((id) =>
    items.find(({ source, nodeId }) => source === 'process' && nodeId === id),
  );
  const why =
    begin === 'pause' ? '' : reasonsIn(nodes.length === 1 ? deathsIn(episode, to) : firsts, nodes.length);
  const wiped = items.flatMap((item) =>
    item.source === 'process' && item.process.state === 'stopped' && item.process.exit?.reason === WIPED
      ? item.nodeId
      : [],
  );
  const emptied = wiped.length === 0 ? '' : `. The data directory of ${namesOf(wiped)} was wiped`;
  const removal = { kind: 'removeMember', nodeIds: removedIn(episode) } as const;
  if (removal.nodeIds.length > 0)
    return { text: `${names} ${was} ${how}${why}. ${faultClause(removal, true)}`, tone: 'plain' };
  return { text: `${names} ${was} ${how} ${outageSpan(episode, to)}${why}${emptied}`, tone: 'plain' };
}

/** A node can exit again while it starts. */
function deathsIn({ items }: Episode, to: number): readonly FeedItem[] {
  const changes = items.flatMap((item) => (item.source === 'process' && item.at <= to ? item : []));
  const isEnd = (at: number) => /crashed|stopped/.test(changes[at]?.process.state ?? '');
  return changes.filter((_, at) => isEnd(at) && !isEnd(at - 1));
}

function faultHeadline(episode: Episode): Headline {
  const { faults, from, to, wasRemoved } = episode;
  const what = faultsOf(episode).map(faultRow).join('; ');
  if (to === null) return { text: what, tone: 'bad' };
  // Such a fault leaves the node's list when it strikes, but its effect lasts until the restart.
  if (faults.some(({ disk }) => disk.some((fault) => diskFaultCost(fault) === 'process')))
    return { text: wasRemoved ? `${what}. Removed after ${spanWords(to - from)}` : what, tone: 'plain' };
  return { text: `${what}. Ended after ${spanWords(to - from)}`, tone: 'plain' };
}

export interface MemberChange {
  voters: readonly NodeId[];
  joined: readonly NodeId[];
  /** Also learners that never got their vote. */
  left: readonly NodeId[];
  isUndone: boolean;
}

/** What an episode of members has come to so far. */
export function memberChangeIn({ items, to }: Episode): MemberChange {
  const events = items.flatMap((item) =>
    item.source === 'node' && item.event.type === 'configurationChanged' ? item.event : [],
  );
  const configurations = events.map(({ configuration }) => configuration);
  const last = events.at(-1);
  const { voters = [], learners = [] } = last?.configuration ?? {};
  const isMember = (id: NodeId) => voters.includes(id) || learners.includes(id);
  const came = [...new Set(configurations.flatMap(joining))];
  return {
    voters,
    joined: came.filter(isMember),
    left: [...new Set([...configurations.flatMap(leaving), ...came.filter((id) => !isMember(id))])],
    isUndone: to !== null && last !== undefined && isUndoing(last),
  };
}

function membersHeadline(episode: Episode): Headline {
  const { voters, joined, left, isUndone } = memberChangeIn(episode);
  const vote = `${voters.length === 1 ? 'Voter' : 'Voters'}: ${namesOf(voters)}`;
  if (isUndone) return { text: `Membership change rolled back. ${vote}`, tone: 'plain' };
  const isOver = episode.to !== null;
  const told = (ids: readonly NodeId[], verb: string, past: string) =>
    ids.length === 0 ? [] : [`${namesOf(ids)} ${isOver ? past : `${ids.length > 1 ? 'are' : 'is'} ${verb}`}`];
  const changes = [...told(joined, 'joining', 'joined'), ...told(left, 'leaving', 'left')];
  const what = changes.length === 0 ? 'Membership changed' : changes.join(', ');
  return { text: `${what}. ${vote}`, tone: isOver ? 'good' : 'warn' };
}

function joining({ learners, voters, votersOutgoing }: Configuration): readonly NodeId[] {
  const added = votersOutgoing.length === 0 ? [] : voters.filter((id) => !votersOutgoing.includes(id));
  return [...learners, ...added];
}

function leaving({ voters, votersOutgoing }: Configuration): readonly NodeId[] {
  return votersOutgoing.filter((id) => !voters.includes(id));
}

function namesOf(nodes: readonly NodeId[]): string {
  return listed([...new Set(nodes)].sort((left, right) => left - right).map(nodeName));
}
