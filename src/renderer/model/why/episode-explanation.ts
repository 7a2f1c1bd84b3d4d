// Explains an outage, a fault or a change of members: what followed from it, and why the others could go on.

import { ExitCode } from '../../../../engine/protocol/control/control.ts';
import { durationsOf } from '../../../../engine/protocol/control/durations.ts';
import { diskFaultExplanation, diskOperationName } from '../../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../../engine/raft/types.ts';
import type { FeedItem } from '../../../analysis/model/cluster-view.ts';
import { isResponsive, isSuspended } from '../../../analysis/model/process-state.ts';
import { electionFacts } from '../../../analysis/timeline/election-facts.ts';
import { type Episode, latestWon } from '../../../analysis/timeline/episodes.ts';
import { deposalOf } from '../../../drawings/election/election-steps.ts';
import { isDown, nodeName } from '../text/appearance.ts';
import { forecastSentence } from '../text/catch-up.ts';
import { faultsOf } from '../text/episode-faults.ts';
import {
  deposalText,
  headlineOf,
  memberChangeIn,
  outageBegin,
  outageSpan,
  outageStates,
  removedIn,
  spanWords,
} from '../text/episodes.ts';
import { isEcho, logWords, sentenceOf } from '../text/events.ts';
import { count, listed } from '../text/format.ts';
import { isCorruptionFound, isLogRepaired } from '../text/recovery.ts';
import { type Context, type Explanation, episodesDuring, leadsStill, type Step } from './explanation.ts';
import { liarsIn } from './lying-disks.ts';

export function explainOutage(episode: Episode, context: Context): Explanation {
  const why = outageAnswer(episode, context);
  const exits = diskExits(episode, context);
  const after = (answer: string | null): string => [...exits, answer].join(' ');
  return { ...why, answer: after(why.answer), ...(why.ownAnswer && { ownAnswer: after(why.ownAnswer) }) };
}

/** Returns a sentence for each node of the outage that has exited because of a disk error. */
function diskExits({ items }: Episode, { episodes }: Context): string[] {
  const sentences = items.flatMap((item) => {
    if (item.source !== 'process' || item.process.state !== 'crashed') return [];
    if (item.process.exit?.code !== ExitCode.diskFailed) return [];
    const report = episodes
      .flatMap((each) => each.items)
      .filter((other) => other.source === 'node' && other.nodeId === item.nodeId && other.at <= item.at)
      .sort((left, right) => left.at - right.at)
      .map((other) => (other.source === 'node' ? other.event : undefined))
      .findLast((event) => event?.type === 'diskFailed' || event?.type === 'started');
    const failure =
      report?.type === 'diskFailed'
        ? `${diskOperationName(report.operation)} failed with ${report.code}`
        : 'a disk error';
    return `${nodeName(item.nodeId)} exited after ${failure}, because a retry is unsafe.`;
  });
  return [...new Set(sentences)];
}

function outageAnswer(episode: Episode, context: Context): Explanation {
  const { nodes, to } = episode;
  const { standstill } = context;
  const states = outageStates(episode);
  const away = [...states].flatMap(([id, state]) => (state === 'running' ? [] : id));
  const names = listed((to === null && away.length > 0 ? away : nodes).map(nodeName));
  const common = { steps: stepsOf(episode, context), otherwise: null, clients: null };
  if (outageBegin(episode) === 'start') {
    const answer =
      'A starting node reads its log, connects to its peers and waits for a leader. If no leader contacts it, a voter starts an election.';
    return { ...common, question: `What did ${names} do at startup?`, answer };
  }
  if (to !== null) return { ...common, ...howItEnded(episode, to, context) };
  if (away.length === 0) {
    const answer = `A restarted node waits for a leader to follow${standstill === null ? '' : `, and there is none: ${standstill.reason}`}.`;
    return { ...common, question: `What ${nodes.length === 1 ? 'is' : 'are'} ${names} waiting for?`, answer };
  }
  const successor = whoTookOver(episode, context);
  const isSilent = away.every((id) => states.get(id) === 'unreachable');
  if (isSilent && (successor === null || standstill !== null))
    return { ...common, question: `What happened to ${names}?`, answer: silenceWords(context) };
  if (standstill !== null) {
    const answer = `A write must be on disk on a majority of the voters, but ${standstill.reason}.`;
    const otherwise = {
      title: 'If the remaining nodes acknowledged writes anyway',
      text: 'The other nodes could return and elect a leader that does not have those writes.',
    };
    return { ...common, question: `Why are writes unavailable without ${names}?`, answer, otherwise };
  }
  const leadership = successor ?? whoLeadsWithout(names, context);
  const needs = context.snapshotNeeds?.filter(({ nodeId }) => away.includes(nodeId)) ?? [];
  return { ...common, ...leadership, answer: [leadership.answer, ...needs.map(forecastSentence)].join(' ') };
}

function silenceWords({ standstill }: Context): string {
  const writes =
    standstill === null
      ? 'In both cases, writes continue as long as a majority is connected.'
      : 'If all unreachable members are down, the cluster has no quorum and cannot accept writes.';
  return `This app receives no response. It cannot distinguish a member that is down from a member that only this app cannot reach. ${writes}`;
}

/** Null unless a leader was among them, and has been replaced. */
function whoTookOver(
  episode: Episode,
  { episodes }: Context,
): Pick<Explanation, 'question' | 'answer' | 'ownAnswer'> | null {
  // A leader that is stopped hands over first.
  const isIts = ({ before, cause, to }: Episode) =>
    episode.nodes.includes(before?.leaderId ?? 0) &&
    (cause?.id === episode.id || Math.abs(episode.from - (to ?? 0)) < durationsOf(episode.timing).nearMs);
  const { before, after } = episodes.findLast((other) => other.after !== null && isIts(other)) ?? {};
  if (!before || !after) return null;
  const answer = `${nodeName(after.leaderId)} was ${after.leaderId === before.leaderId ? 're-elected' : 'elected'} in term ${after.term}.`;
  const name = nodeName(before.leaderId);
  const ownAnswer = `${name} was the leader, so the cluster needed an election.`;
  return { question: `Which node took over from ${name}?`, answer, ownAnswer };
}

/** Of an outage that goes on while a majority is up. */
function whoLeadsWithout(
  names: string,
  context: Context,
): Pick<Explanation, 'question' | 'answer' | 'otherwise'> {
  const { episodes } = context;
  const open = episodes.findLast((other) => other.isLost && other.to === null);
  const last = latestWon(episodes);
  const leaderId = open?.before?.leaderId ?? last?.after?.leaderId ?? 0;
  const isAway = episodes.some(
    (other) =>
      other.to === null && ['paused', 'unresponsive'].includes(outageStates(other).get(leaderId) ?? ''),
  );
  const isLaunch = episodes.some(
    (other) => other.kind === 'outage' && other.to === null && outageBegin(other) === 'start',
  );
  if (open === undefined && !isAway && (last === undefined ? !isLaunch : leadsStill(last, context))) {
    const answer =
      'A write commits when a majority has it on disk. The leader does not wait for the other nodes.';
    const otherwise = {
      title: 'If the leader had failed instead',
      text: 'A majority would still be running. If those nodes could reach each other, they would elect a new leader. Writes would pause until then.',
    };
    return { question: `Why do writes continue without ${names}?`, answer, otherwise };
  }
  const answer =
    open !== undefined && electionFacts(open).candidates.length > 0
      ? 'The remaining nodes are electing a new leader. Writes wait until the election ends.'
      : 'No node has requested votes yet. A follower starts an election when its connection to the leader closes or its election timer expires.';
  const question =
    leaderId === 0
      ? 'Which node will become the leader?'
      : `Which node will take over from ${nodeName(leaderId)}?`;
  return { question, answer, otherwise: null };
}

function howItEnded(
  episode: Episode,
  to: number,
  { episodes }: Context,
): Pick<Explanation, 'question' | 'answer' | 'ownAnswer'> {
  const { nodes, items } = episode;
  const names = listed([...outageStates(episode).keys()].map(nodeName));
  const removed = listed(removedIn(episode).map(nodeName));
  if (removed !== '') {
    const answer = `The cluster removed ${removed} from its configuration and no longer waits for ${removedIn(episode).length === 1 ? 'it' : 'them'}.`;
    return { question: `What happened to ${names}?`, answer };
  }
  const question = `How did ${names} recover?`;
  const span = `${names} ${nodes.length === 1 ? 'was' : 'were'} unavailable ${outageSpan(episode, to)}.`;
  const started = items.findLast((item) => item.source === 'node' && item.event.type === 'started');
  if (started?.source !== 'node' || started.event.type !== 'started' || nodes.length > 1)
    return { question, answer: span };
  const hasWon = episodes.some((other) => other.after?.leaderId === started.nodeId && other.to === to);
  const then = hasWon
    ? 'was elected with that log'
    : catchUpWords(started, to + durationsOf(episode.timing).electionMs, episodes);
  const recovery = `had ${logWords(started.event.lastIndex)} on disk and ${then}.${repairWords(started.nodeId, episode, episodes)}`;
  return { question, answer: `${span} It ${recovery}`, ownAnswer: `${names} ${recovery}` };
}

/** Describes the corruption that a node found at startup, and whether it has reported the repair before its next exit. */
function repairWords(nodeId: NodeId, { items }: Episode, episodes: readonly Episode[]): string {
  const found = items.findLast((item) => item.nodeId === nodeId && isCorruptionFound(item));
  if (found === undefined) return '';
  const next = episodes
    .flatMap((episode) => episode.items)
    .filter((item) => item.nodeId === nodeId && item.at >= found.at)
    .sort((left, right) => left.at - right.at)
    // A simulated node can restart in the instant of its exit.
    .find((item) => isLogRepaired(item) || (item.source === 'process' && isDown(item) && item.at > found.at));
  return next !== undefined && isLogRepaired(next)
    ? ` It detected a corrupt record at startup, and its log was repaired ${spanWords(next.at - found.at)} later.`
    : ' It detected a corrupt record at startup. No repair was recorded after that start.';
}

/** A snapshot that the node installs by `until` is one that it lacked when it started. */
function catchUpWords(started: FeedItem, until: number, episodes: readonly Episode[]): string {
  for (const item of episodes.flatMap(({ items }) => items)) {
    if (item.source !== 'node' || item.event.type !== 'snapshotInstalled') continue;
    if (item.nodeId !== started.nodeId || item.at < started.at || item.at > until) continue;
    const { from, index } = item.event;
    return `received a snapshot from ${nodeName(from)} up to entry ${count(index)}, because that node had already compacted the missing entries`;
  }
  return 'receives any missing entries from the leader';
}

export function explainFault(episode: Episode, context: Context): Explanation {
  const disks = faultyDisks([episode]);
  const ends = faultsOf(episode).flatMap(({ kind, nodeIds }) => (kind === 'disk' ? [] : nodeIds));
  const links = ends.map((id) => `${nodeName(id)}’s`);
  const ofLinks = `on ${listed(links)} links`;
  const where =
    disks.length === 0 ? ofLinks : `on ${listed(disks)} disk${links.length === 0 ? '' : ` and ${ofLinks}`}`;
  const during = episodesDuring(episode, context);
  const isOfOthers = ({ nodes }: Episode) => nodes.some((id) => !episode.nodes.includes(id));
  const isAlone =
    faultyDisks([episode, ...during]).length === 1 &&
    !during.some((other) => other.kind === 'outage' && other.cause?.id !== episode.id && isOfOthers(other));
  const rule =
    disks.length === 0 || isAlone || during.some(({ cause }) => cause?.id === episode.id)
      ? ''
      : ' More than one node was affected, and a write waits until a majority has it on disk.';
  const { standstill } = context;
  const now =
    episode.to === null && standstill !== null ? ` Writes are now blocked: ${standstill.reason}.` : '';
  const lie = liarsIn([episode]).length > 0 ? lieOutcome(episode, context) : null;
  const { answer, ownAnswer = answer } = faultOutcome(episode, context);
  return {
    question: `What was the effect of the fault ${where}?`,
    answer: lie ?? `${answer}${now || rule}`,
    ownAnswer: lie ?? `${ownAnswer}${rule}`,
    steps: stepsOf(episode, context),
    otherwise: deposed(episode, effectsOf(episode, context)),
    clients: null,
  };
}

/** Returns the owners of the disks: `n1’s`. */
function faultyDisks(episodes: readonly Episode[]): readonly string[] {
  const ids = episodes.flatMap(({ faults }) =>
    faults.flatMap((told) => (told.disk.length > 0 ? told.nodeId : [])),
  );
  return [...new Set(ids)].map((id) => `${nodeName(id)}’s`);
}

function diskExplanations({ faults }: Episode): string[] {
  return [...new Set(faults.flatMap(({ disk }) => disk.map(diskFaultExplanation)))];
}

function lieOutcome(episode: Episode, { broken }: Context): string {
  const rule = diskExplanations(episode).join(' ');
  return broken === null || broken.to < episode.from
    ? rule
    : `${rule} A safety violation followed: ${broken.message}.`;
}

function faultOutcome(episode: Episode, context: Context): { answer: string; ownAnswer?: string } {
  const told = (episodes: readonly Episode[]) =>
    episodes.map((each) => `${headlineOf(each).text}.`).join(' ');
  const effects = effectsOf(episode, context);
  const losses = effects.map(({ kind, before, nodes }) =>
    kind === 'election'
      ? `the loss of ${before ? `leader ${nodeName(before.leaderId)}` : 'the leader'}`
      : `the exit of ${listed(nodes.map(nodeName))}`,
  );
  if (effects.length > 0)
    return { answer: told(effects), ownAnswer: `The fault caused ${listed([...new Set(losses)])}.` };
  const elections = episodesDuring(episode, context).filter(({ kind }) => kind === 'election');
  for (const election of elections) {
    const deposal = deposalOf(election, electionFacts(election).end);
    if (deposal && episode.nodes.includes(deposal.from))
      return { answer: told([election]), ownAnswer: `${deposalText(deposal)}.` };
  }
  const overlap =
    'The fault overlapped with an election. The recording does not show that the fault caused it.';
  if (elections.length > 0) return { answer: `${overlap} ${told(elections.slice(-1))}`, ownAnswer: overlap };
  if (episode.to === null && context.standstill !== null)
    return { answer: 'No other leader has been elected.' };
  const outcome = `No new leader ${episode.to === null ? 'has been' : 'was'} elected during the fault.`;
  return { answer: [outcome, ...diskExplanations(episode)].join(' ') };
}

/** Where a leader heard no majority any more, and another one was elected while the fault lasted. */
function deposed({ to: healedAt }: Episode, effects: readonly Episode[]): Explanation['otherwise'] {
  const election = effects.find(
    (effect) => effect.after !== null && electionFacts(effect).end?.how === 'lostQuorum',
  );
  if (election === undefined || election.before === null || election.after === null) return null;
  const [old, next] = [nodeName(election.before.leaderId), nodeName(election.after.leaderId)];
  if (old === next || (healedAt !== null && healedAt <= (election.to ?? 0))) return null;
  return {
    title: `If ${old} had kept serving clients`,
    text: `Its clients could have read stale values that other clients had already overwritten through ${next}.`,
  };
}

export function explainMembers(episode: Episode): Explanation {
  // Every node tells of every change.
  const steps = firstOfEach(ownSteps(episode), ({ text }) => text);
  return { ...membersWords(episode), steps, clients: null };
}

const ONE_IS_SAFE =
  'When a single voter is added or removed, every majority of the old configuration overlaps every majority of the new one (thesis §4.1).';
const SEVERAL_ARE_NOT =
  'If several voters changed in one step, the old and the new configuration could form two disjoint majorities.';
const BOTH_ARE_ASKED =
  'Nodes learn of a change at different times, so during joint consensus every decision needs a majority of both the old and the new voters.';

function membersWords(episode: Episode): Pick<Explanation, 'question' | 'answer' | 'otherwise'> {
  const { joined, isUndone } = memberChangeIn(episode);
  if (isUndone) {
    const answer =
      'The configuration entry was not committed, and a later leader overwrote it. A node uses the latest configuration in its log, so the previous configuration is in effect again.';
    return { question: 'Why was the membership change rolled back?', answer, otherwise: null };
  }
  // etcd takes one step. Of members that are only asked, the step in between may have been missed.
  const joints = episode.items
    .flatMap((item) =>
      item.source === 'node' && item.event.type === 'configurationChanged' ? item.event.configuration : [],
    )
    .filter(({ votersOutgoing }) => votersOutgoing.length > 0);
  const wasJoint = joints.length > 0;
  if (joined.length > 0) {
    const text = 'Writes that needed its acknowledgement would have waited until it had caught up.';
    return {
      question: 'Why does a new node not vote immediately?',
      answer: `A new node joins as a learner, and becomes a voter after it has caught up.${wasJoint ? ` ${BOTH_ARE_ASKED}` : ''}`,
      otherwise: { title: 'If it had become a voter immediately', text },
    };
  }
  if (!wasJoint) {
    const answer = `A membership change is a log entry, and only one can be in progress at a time. ${ONE_IS_SAFE}`;
    const otherwise = { title: 'If several voters had changed in one step', text: SEVERAL_ARE_NOT };
    return { question: 'How can membership change while the cluster is running?', answer, otherwise };
  }
  const isOneByOne = joints.every(({ voters, votersOutgoing }) => votersOutgoing.length - voters.length <= 1);
  const text = isOneByOne
    ? `In this case, that would also have been safe. ${ONE_IS_SAFE} ${SEVERAL_ARE_NOT}`
    : SEVERAL_ARE_NOT;
  const isSeveral = new Set(joints.map(({ voters }) => String(voters))).size > 1;
  const otherwise = {
    title: isSeveral ? 'If each change had taken one step' : 'If the change had taken one step',
    text,
  };
  return { question: 'Why does a membership change take two steps?', answer: BOTH_ARE_ASKED, otherwise };
}

function effectsOf(episode: Episode, { episodes }: Context): readonly Episode[] {
  return episodes.filter(({ cause }) => cause?.id === episode.id);
}

function stepsOf(episode: Episode, context: Context): readonly Step[] {
  const effects = effectsOf(episode, context).map((effect) => ({
    // An election is told by its result.
    ...{
      at: (effect.after === null ? null : effect.to) ?? effect.from,
      nodeId: null,
      text: `${headlineOf(effect).text}.`,
      rules: [],
      about: effect,
    },
  }));
  const steps = [...ownSteps(episode), ...effects].sort((left, right) => left.at - right.at);
  // A slow disk raises its alarm with every sync, each time after a few milliseconds more or less.
  return firstOfEach(
    steps,
    ({ nodeId, text }) => `${nodeId} ${text.replace(/(of life|not responded) for .*/, '')}`,
  );
}

function ownSteps({ kind, items }: Episode): readonly Step[] {
  const told = items.filter((item, position) => !isEcho(item) && !isDetail(item, items, position));
  // What a person did to a node is left out, because its effect is a step already.
  const isDone = (item: FeedItem) =>
    (item.source === 'action' || item.source === 'userAction') && item.nodeId !== null && kind !== 'members';
  return told
    .filter((item) => !isDone(item))
    .map((item) => {
      const { text, rule } = sentenceOf(item);
      return {
        at: item.at,
        nodeId: item.nodeId,
        text: /[.!?]$/.test(text) ? text : `${text}.`,
        rules: rule === null ? [] : [rule],
      };
    });
}

/** Another item says it too, or says more. */
function isDetail(item: FeedItem, items: readonly FeedItem[], position: number): boolean {
  if (item.source === 'process') {
    const former = items
      .slice(0, position)
      .findLast(({ source, nodeId }) => source === 'process' && nodeId === item.nodeId);
    const isResumed = isResponsive(item) && former?.source === 'process' && isSuspended(former);
    return !isSuspended(item) && !isResumed && (item.process.exit === null || !isDown(item));
  }
  return item.source === 'node' && 'peer' in item.event;
}

/** Leaves out steps with the key of an earlier one. */
function firstOfEach(steps: readonly Step[], keyOf: (step: Step) => string): readonly Step[] {
  const keys = new Set<string>();
  return steps.filter((step) => !keys.has(keyOf(step)) && keys.add(keyOf(step)));
}
