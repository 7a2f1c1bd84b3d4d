// The feed in plain words: what happened, who says so, under which rule, and how much it matters.

import { diskFaultWords } from '../../../../engine/protocol/control/faults.ts';
import type { HostEvent } from '../../../../engine/protocol/control/node-status.ts';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { eventReasonText } from '../../../../engine/protocol/control/reason-text.ts';
import type { Configuration, NodeId, RaftEvent } from '../../../../engine/raft/types.ts';
import {
  type FailoverGap,
  type FeedEvent,
  type FeedItem,
  outageMsOf,
} from '../../../analysis/model/cluster-view.ts';
import { isRecordedCut } from '../../../analysis/model/fault.ts';
import { observedState } from '../../../analysis/model/process-state.ts';
import { actionText, linkFaultWords } from '../../../shared/action-text.ts';
import { ALARMS_OVER, alarmWords } from './alarms.ts';
import { nodeName } from './appearance.ts';
import { bytes, count, listed, milliseconds } from './format.ts';
import { recoveryWords } from './recovery.ts';

/** The kinds that the feed can be filtered by. */
export type EventKind = 'election' | 'members' | 'vote' | 'log' | 'process' | 'fault' | 'you';

export interface Sentence {
  text: string;
  kind: EventKind;
  tone: 'plain' | 'good' | 'warn' | 'bad';
  /** Of docs/internals/rules.md, such as `E3`; null where none was at work. */
  rule: string | null;
}

/**
 * Whether another event of the same moment says the same and more: a node that became the leader was elected,
 * one that became a candidate started an election.
 */
export function isEcho(item: FeedItem): boolean {
  return item.source === 'node' && item.event.type === 'roleChanged' && item.event.to !== 'follower';
}

export function sentenceOf(item: FeedItem): Sentence {
  switch (item.source) {
    case 'node':
      return isHostEvent(item.event) ? hostSentence(item.event) : raftSentence(item.event);
    case 'process':
      return processSentence(item.process);
    case 'failover':
      return failoverSentence(item.failover);
    case 'action': {
      if (item.action.kind === 'clientFault')
        return { text: actionText(item.action), kind: 'fault', tone: 'warn', rule: null };
      const tone = item.action.outcome === 'failed' ? 'warn' : 'plain';
      return { text: actionText(item.action), kind: 'you', tone, rule: null };
    }
    case 'userAction':
      return item.isFault
        ? { text: item.text, kind: 'fault', tone: 'warn', rule: null }
        : { text: item.text, kind: 'you', tone: 'plain', rule: null };
  }
}

/** Omits file positions, which nodes and recordings report only as part of a message. */
export function withoutFileOffsets(text: string): string {
  return text.replace(/ at offset \d+( of \S*\w)?/g, '');
}

/** Of a node's host around the core. */
type HostFeedEvent = Extract<FeedEvent, HostEvent>;

const HOST_EVENTS: Record<HostFeedEvent['type'], true> = {
  started: true,
  recovery: true,
  stopping: true,
  diskFailed: true,
  snapshotTaken: true,
  snapshotInstalled: true,
  snapshotSent: true,
  snapshotFailed: true,
  alarmRaised: true,
  alarmCleared: true,
  faultsChanged: true,
  peerConnected: true,
  peerDisconnected: true,
};

function isHostEvent(event: FeedEvent): event is HostFeedEvent {
  return Object.hasOwn(HOST_EVENTS, event.type);
}

/** Rules arrive as `E3` or `[E3]`; the brackets are the feed's to draw. */
function bareRule(rule = ''): string | null {
  const bare = rule.replace(/^\[|\]$/g, '');
  return bare === '' ? null : bare;
}

function because(reason: string): string {
  return reason === '' ? '' : `: ${reason}`;
}

const ROLE_WORDS = {
  follower: 'a follower',
  preCandidate: 'a pre-candidate',
  candidate: 'a candidate',
  leader: 'the leader',
} as const;

function raftSentence(event: RaftEvent): Sentence {
  const rule = bareRule(event.rule);
  switch (event.type) {
    case 'roleChanged':
      return {
        text: `Became ${ROLE_WORDS[event.to]} in term ${event.term}${because(eventReasonText(event))}`,
        kind: 'election',
        tone: event.to === 'leader' ? 'good' : event.to === 'follower' ? 'plain' : 'warn',
        rule,
      };
    case 'electionStarted': {
      const what = event.preVote ? 'Requested pre-votes for' : 'Started an election for';
      return {
        text: `${what} term ${event.term}${because(eventReasonText(event))}`,
        kind: 'election',
        tone: 'warn',
        rule,
      };
    }
    case 'voteCast': {
      const vote = event.preVote ? 'pre-vote' : 'vote';
      const verb = event.granted ? `Granted its ${vote} to` : `Denied its ${vote} to`;
      const text = `${verb} ${nodeName(event.candidate)} for term ${event.term}${because(eventReasonText(event))}`;
      return { text, kind: 'vote', tone: 'plain', rule };
    }
    case 'leaderElected': {
      const votes = listed([...event.votes].sort((a, b) => a - b).map(nodeName));
      // Members of other clusters do not tell who voted for them.
      const by = votes === '' ? '' : ` with votes from ${votes}`;
      const text = `Elected leader of term ${event.term}${by}`;
      return { text, kind: 'election', tone: 'good', rule };
    }
    case 'leaderChanged': {
      const text =
        event.leaderId === 0
          ? `Has no leader in term ${event.term}`
          : `Follows ${nodeName(event.leaderId)} in term ${event.term}`;
      return { text, kind: 'election', tone: 'plain', rule };
    }
    case 'logTruncated': {
      const entries =
        event.fromIndex === event.toIndex
          ? `entry ${count(event.fromIndex)}`
          : `entries ${count(event.fromIndex)} to ${count(event.toIndex)}`;
      return {
        text: `Replaced conflicting ${entries} with the leader’s log`,
        kind: 'log',
        tone: 'warn',
        rule,
      };
    }
    case 'quorumLost': {
      return {
        text: `Stepped down in term ${event.term}: ${lostContactText(event.active)}`,
        kind: 'election',
        tone: 'bad',
        rule,
      };
    }
    case 'configurationChanged':
      return configurationSentence(event, rule);
    case 'transferStarted':
      return {
        text: `Started a leadership transfer to ${nodeName(event.target)}`,
        kind: 'election',
        tone: 'plain',
        rule,
      };
    case 'transferEnded': {
      const text = event.completed
        ? `Transferred leadership to ${nodeName(event.target)}`
        : `Failed to transfer leadership to ${nodeName(event.target)}`;
      return { text, kind: 'election', tone: event.completed ? 'good' : 'warn', rule };
    }
    default:
      return unknownSentence(event);
  }
}

/** Recordings may come from versions that have more to tell. */
function unknownSentence({ type }: { type: string }): Sentence {
  return {
    text: `Reported the event "${type}", which this version does not support`,
    kind: 'process',
    tone: 'plain',
    rule: null,
  };
}

/** `voters n1, n2 and n3; learner n4` */
function membersWords({ voters, votersOutgoing, learners }: Configuration): string {
  const names = (ids: readonly NodeId[]) => listed([...ids].sort((a, b) => a - b).map(nodeName));
  const votes =
    votersOutgoing.length > 0
      ? `needs a majority of ${names(votersOutgoing)} and a majority of ${names(voters)}`
      : voters.length === 0
        ? 'no known voters'
        : `${voters.length === 1 ? 'voter' : 'voters'} ${names(voters)}`;
  const learning =
    learners.length === 0 ? '' : `; ${learners.length === 1 ? 'learner' : 'learners'} ${names(learners)}`;
  return votes + learning;
}

function configurationSentence(
  { configuration, index, committed, reason, cause }: Extract<RaftEvent, { type: 'configurationChanged' }>,
  rule: string | null,
): Sentence {
  const isJoint = configuration.votersOutgoing.length > 0;
  const begin = committed
    ? isJoint
      ? 'Joint configuration committed'
      : 'Configuration committed'
    : isJoint
      ? 'Entered joint consensus'
      : 'New configuration in effect';
  const where = index === 0 ? '' : ` (entry ${count(index)})`;
  // Beside the members, a node has more to say only when it is none of them any more.
  const why = rule === 'M7' ? `; ${eventReasonText({ reason, cause })}` : '';
  const text = `${begin}: ${membersWords(configuration)}${where}${why}`;
  return { text, kind: 'members', tone: committed && !isJoint ? 'good' : 'plain', rule };
}

/** What came before may be in a snapshot, so this is no number of entries. */
export function logWords(lastIndex: number): string {
  return lastIndex === 0 ? 'an empty log' : `a log up to entry ${count(lastIndex)}`;
}

function hostSentence(event: HostFeedEvent): Sentence {
  switch (event.type) {
    case 'started': {
      const text = `Started with ${logWords(event.lastIndex)}`;
      return { text, kind: 'process', tone: 'good', rule: null };
    }
    case 'recovery': {
      const { headline, detail } = recoveryWords({ at: 0, ...event });
      return {
        text: `${headline}. ${detail.replace(/\.$/, '')}`,
        kind: 'log',
        tone: event.lostBytes > 0 ? 'warn' : 'plain',
        rule: bareRule(event.rule),
      };
    }
    case 'stopping':
      return { text: `Shutting down${because(event.reason)}`, kind: 'process', tone: 'plain', rule: null };
    case 'diskFailed': {
      const text = `Disk failed: ${event.code} on ${event.operation}${because(event.message)}`;
      return { text, kind: 'fault', tone: 'bad', rule: bareRule(event.rule) };
    }
    case 'snapshotTaken': {
      const text = `Took a snapshot up to index ${count(event.index)}, ${bytes(event.sizeBytes)}`;
      return { text, kind: 'log', tone: 'plain', rule: bareRule(event.rule) };
    }
    case 'snapshotInstalled': {
      const text = `Installed a snapshot from ${nodeName(event.from)} up to index ${count(event.index)}, ${bytes(event.sizeBytes)}`;
      return { text, kind: 'log', tone: 'good', rule: bareRule(event.rule) };
    }
    case 'snapshotSent': {
      const text = `Sent a snapshot to ${nodeName(event.to)} up to index ${count(event.index)}, ${bytes(event.sizeBytes)}`;
      return { text, kind: 'log', tone: 'plain', rule: bareRule(event.rule) };
    }
    case 'snapshotFailed':
      return {
        text: `Snapshot failed${because(event.message)}`,
        kind: 'fault',
        tone: 'bad',
        rule: bareRule(event.rule),
      };
    case 'alarmRaised':
      return {
        text: `Alarm raised (${alarmWords(event.alarm)})${because(event.message)}`,
        kind: 'fault',
        tone: 'bad',
        rule: null,
      };
    case 'alarmCleared':
      return { text: `Alarm cleared: ${ALARMS_OVER[event.alarm]}`, kind: 'fault', tone: 'good', rule: null };
    case 'faultsChanged': {
      const { links } = event.faults;
      if (links.length > 0 && links.every((link) => isRecordedCut(link) && link.direction === 'both')) {
        const text = `Partitioned from ${listed(links.map(({ peer }) => nodeName(peer)))}`;
        return { text, kind: 'fault', tone: 'warn', rule: null };
      }
      const faults = [...event.faults.disk.map(diskFaultWords), ...event.faults.links.map(linkFaultWords)];
      const text = faults.length === 0 ? 'No active faults' : `Active faults: ${faults.join('; ')}`;
      return { text, kind: 'fault', tone: faults.length === 0 ? 'good' : 'warn', rule: null };
    }
    default:
      return peerSentence(event);
  }
}

type PeerEvent = Extract<HostFeedEvent, { peer: NodeId }>;

function peerSentence(event: PeerEvent): Sentence {
  const peer = nodeName(event.peer);
  switch (event.type) {
    case 'peerConnected':
      return { text: `Connected to ${peer}`, kind: 'process', tone: 'plain', rule: null };
    case 'peerDisconnected':
      return {
        text: `Lost its connection to ${peer}${because(event.reason)}`,
        kind: 'process',
        tone: 'warn',
        rule: null,
      };
  }
}

function processSentence(process: ProcessView): Sentence {
  const at = { kind: 'process', rule: null } as const;
  const why = process.exit === null ? '' : because(process.exit.reason);
  const pid = process.pid === 0 || process.isSimulated ? '' : `${process.pid} `;
  switch (observedState({ process })) {
    case 'starting':
      return { ...at, text: `Process ${pid}is starting`, tone: 'plain' };
    case 'running':
      return { ...at, text: `Process ${pid}is running`, tone: 'good' };
    case 'paused':
      return { ...at, text: `Process ${pid}is paused`, tone: 'warn' };
    case 'unresponsive':
      return { ...at, text: `Process ${pid}is unresponsive`, tone: 'warn' };
    case 'crashed':
      return { ...at, text: `Process exited${why}`, tone: 'bad' };
    case 'stopped':
      return {
        ...at,
        text: `Process stopped${process.exit?.code === 0 ? '' : why}`,
        tone: 'plain',
      };
    case 'unreachable':
      return { ...at, text: `Unreachable from this app${why}`, tone: 'bad' };
  }
}

/** Without a client that wrote, a failover is measured from the loss of the leader. */
export function hadWrites({ measuredFrom, outageMs }: FailoverGap): boolean {
  return measuredFrom === 'acknowledgement' || outageMs !== undefined;
}

function failoverSentence(failover: FailoverGap): Sentence {
  const { fromLeader, fromTerm, toLeader, toTerm } = failover;
  const gapMs = outageMsOf(failover);
  if (gapMs === null) return { text: 'Writes are unavailable', kind: 'election', tone: 'bad', rule: null };
  const what = hadWrites(failover) ? 'Writable again after' : 'No leader could accept writes for';
  const goesOn = toLeader === fromLeader && toTerm === fromTerm ? 'is still the leader' : 'is the leader';
  const now =
    toLeader === null
      ? ''
      : `. ${nodeName(toLeader)} ${goesOn}${toTerm === null ? '' : ` in term ${toTerm}`}`;
  const text = `${what} ${milliseconds(gapMs)}${now}`;
  return { text, kind: 'election', tone: 'warn', rule: null };
}

/** Describes a leader's loss of quorum. `active` starts with the leader itself, and is empty if it was not reported. */
export function lostContactText(active: readonly number[]): string {
  const reached = active.length > 1 ? ` (only ${listed(active.slice(1).map(nodeName))} responded)` : '';
  return `lost contact with ${active.length === 1 ? 'all followers' : 'the majority'}${reached}`;
}
