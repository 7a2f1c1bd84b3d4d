// What a step of a lesson expects of the cluster, such as `new leader within 1s` or `no election for 3s`. This is checked on the
// ClusterView that the window draws, and on what a client sees that writes all the time.

import type { Alarm } from '../../../engine/protocol/control/node-status.ts';
import type { NodeId, Role } from '../../../engine/raft/types.ts';
import type { ClusterView, NodeView } from '../../analysis/model/cluster-view.ts';
import { STALL_MS_MIN } from '../../analysis/model/fault-result.ts';
import { latestClaimant } from '../../analysis/model/leader.ts';
import { RULES } from '../../checkers/recording/rules.ts';
import { unitMs } from '../console/durations.ts';
import { ABOUT_CLIENT, CLIENT_EXPECTATIONS, type ClientReplies } from './client-expectations.ts';
import { type Claim, type ElectionState, firstElection, newLeaderObstacle } from './elections.ts';
import { isExpectedReply, normalizeSpaces, STORES_PATTERN, unquote } from './expected-values.ts';
import { describeReply, type Reply, repliesIn } from './replies.ts';
import { SPEED_EXPECTATIONS } from './speed-expectations.ts';
import { type Condition, STATE_EXPECTATIONS } from './state-expectations.ts';
import { alarmWords, SYMPTOM_EXPECTATIONS } from './symptom-expectations.ts';

export interface Expectation {
  /** As it was written. */
  text: string;
  /** The normalized text without its time limit. */
  condition: string;
  /** The expectation as the window describes it, without its time limit. */
  label: string;
  /** Whether it checks the reply to the step's last command. */
  isAboutReply: boolean;
  /** Whether it uses the lesson's own client, which does not run in step mode. */
  needsClient: boolean;
  /** `within`: true once before so many milliseconds have passed. `for`: true all that time. */
  time: { kind: 'within' | 'for'; ms: number };
  /** For what the ClusterView does not tell: asks the cluster itself, before each call of `holds`. The result is `problem`. */
  inquire?: ((requests: ClusterRequests) => Promise<string | null>) | undefined;
  /** Called again and again. Null while it cannot be decided. */
  holds(seen: Observation): boolean | null;
  /** What was seen instead, in words, when the expectation has failed. */
  instead(seen: Observation): string;
  /** Returns the checker's finding that satisfied the expectation, if there is one. */
  found(seen: Observation): string | undefined;
}

/** What some expectations ask the cluster itself. Each resolves to the problem in words, or to null. */
export interface ClusterRequests {
  /** Reads back every write that was acknowledged to the lesson's client. WriteReport has the result. */
  readBack(): Promise<null>;
  /** Whether all nodes have the same keys and values. The lesson's client does not write meanwhile. */
  compareKeys(): Promise<string | null>;
  /** Whether the answers to all clients of the panel are linearizable. */
  judgeAnswers(): Promise<string | null>;
  /** Whether a read is refused, by this node or, without one, by the whole cluster. */
  tryToRead(node: string | undefined): Promise<string | null>;
  /** Whether the node's own state machine has this value. A null value means that the key must be absent. */
  compareValue(node: string, key: string, value: string | null): Promise<string | null>;
}

/** What is known at one moment, and since the last step that did something. */
export interface Observation extends ClientReplies {
  view: ClusterView;
  /** Milliseconds since 1970. */
  now: number;
  /** When its commands began and when they were done, and the state and highest term before them. `nodes` are those after the commands. */
  since: { from: number; at: number; state: ElectionState; term: number; nodes?: ClusterView['nodes'] };
  /** Who led before the present leader; null when nobody did in this lesson. */
  former: NodeId | null;
  /** The node that was added last; without one the highest id. */
  newest: NodeId | null;
  writes: WriteReport;
  /** What the console said to the step's last command, and the pending requests that the step finished; null before the first. */
  reply: Reply | null;
  /** In a goal, the latest key command and its result. It describes an unmet `answer` or `refused`. */
  latestRequest?: string;
  /** In a goal, the nodes that have recovered their files since its start. */
  recoveredIds?: readonly NodeId[];
  /** In a goal, the candidates and leaders that its moves have made. */
  claims?: readonly Claim[];
  /** The cluster is so many times slower than usual. */
  pace: number;
  /** The result of `inquire`. */
  problem: string | null;
}

/** What the lesson's own client saw, which writes a key every few milliseconds and remembers each answer. */
export interface WriteReport {
  /** When the last write was acknowledged, and when it was sent; null before the first. */
  lastAcknowledged: { startedAt: number; at: number } | null;
  /** Since when it has written without a rest. Infinite while it rests. */
  writesSince: number;
  acknowledged: number;
  unknown: number;
  /** Acknowledged, and not there when all were read back the last time; null: they were not read back yet. */
  lost: number | null;
  /** The number of writes that the check of `lost` has read back. */
  checked?: number | undefined;
}

const WITHIN_MS = 10_000;
const LEVEL_MS = 250;

/** A reply does not change any more. */
const AT_ONCE: Expectation['time'] = { kind: 'for', ms: 0 };

interface Kind extends Condition<Observation> {
  needsClient?: true;
  /** When it says no time of its own. */
  time?: Expectation['time'];
  inquire?(requests: ClusterRequests, match: RegExpExecArray): Promise<string | null>;
}

const ROLES: Readonly<Record<string, Role>> = {
  leads: 'leader',
  follows: 'follower',
  campaigns: 'candidate',
};
const STATES: Readonly<Record<string, readonly string[]>> = {
  up: ['running'],
  dead: ['crashed', 'stopped'],
  paused: ['paused'],
};

const ALARMS: readonly Alarm[] = ['noSpace', 'diskHung', 'refetching', 'noQuorum'];

const NO_PROBLEM = {
  holds: ({ problem }: Observation) => problem === null,
  instead: ({ problem }: Observation) => problem ?? 'the result changed during the check',
};

/** All expectations. docs/reference/lesson-format.md lists the examples; a test compares them. */
export const EXPECTATIONS: readonly Kind[] = [
  {
    example: 'new leader within 1s',
    pattern: /^new leader$/,
    label: () => 'A new leader is elected',
    holds: (seen) => newLeaderObstacle(seen) === null,
    instead: (seen) => newLeaderObstacle(seen) ?? leaderWords(seen.view),
  },
  {
    example: 'a leader within 5s',
    pattern: /^(a|some) leader$/,
    label: () => 'The cluster has a leader',
    holds: ({ view }) => latestClaimant(view) !== null,
    instead: ({ view }) => leaderWords(view),
  },
  {
    example: 'no leader',
    pattern: /^no leader$/,
    label: () => 'The cluster has no leader',
    holds: ({ view }) => latestClaimant(view) === null,
    instead: ({ view }) => leaderWords(view),
  },
  {
    example: 'no election for 3s',
    pattern: /^no election$/,
    label: () => 'No election takes place',
    time: { kind: 'for', ms: 3000 },
    holds: (seen) => firstElection(seen) === null,
    instead: (seen) => firstElection(seen) ?? 'no election took place',
  },
  {
    example: 'n2 leads within 2s',
    pattern: /^n(\d+) (leads|follows|campaigns)$/,
    label: ([, id, verb = '']) => `n${id} is ${verb === 'leads' ? 'the' : 'a'} ${ROLES[verb]}`,
    holds: ({ view }, [, id, verb = '']) => {
      const role = roleOf(nodeOf(view, id));
      return role === ROLES[verb] || (verb === 'campaigns' && role === 'preCandidate');
    },
    instead: ({ view }, [, id]) => nodeWords(view, id),
  },
  {
    example: 'n2 is dead',
    pattern: /^n(\d+) is (up|dead|paused)$/,
    label: ([, id, state]) => `n${id} is ${state === 'dead' ? 'down' : state}`,
    holds: ({ view }, [, id, state = '']) =>
      STATES[state]?.includes(nodeOf(view, id)?.process.state ?? '') ?? false,
    instead: ({ view }, [, id]) => nodeWords(view, id),
  },
  {
    example: 'writes within 1s',
    pattern: /^writes$/,
    needsClient: true,
    label: () => 'Writes are acknowledged',
    holds: (seen) => {
      const last = seen.writes.lastAcknowledged;
      if (quietMs(seen) >= STALL_MS_MIN * seen.pace) return false;
      return last !== null && last.startedAt >= seen.since.at ? true : null;
    },
    instead: (seen) => `no write was acknowledged for ${Math.round(quietMs(seen))} ms`,
  },
  {
    example: 'no writes for 2s',
    pattern: /^no writes$/,
    needsClient: true,
    label: () => 'No write is acknowledged',
    time: { kind: 'for', ms: 2000 },
    // One that was under way when the step began may still be answered.
    holds: ({ writes: { lastAcknowledged }, since }) =>
      lastAcknowledged === null || lastAcknowledged.startedAt < since.at,
    instead: () => 'a write was acknowledged',
  },
  {
    example: 'all level within 10s',
    pattern: /^all level$/,
    label: () => 'All nodes caught up',
    holds: ({ view, pace }) => {
      const leader = latestClaimant(view);
      const areUp = view.nodes.every(({ process, status }) => process.state === 'running' && status !== null);
      if (leader?.status == null || !areUp) return false;
      const { progress, logTerms } = leader.status.raft;
      // Time behind counts from when this leader was elected, so whoever lacks an entry from before that is behind.
      const [ownFrom] = logTerms.at(-1) ?? [1];
      return view.nodes.every((node) => {
        const known = progress.find(({ id }) => id === node.process.nodeId);
        const isLevel = known?.recentActive && known.matchIndex >= ownFrom && known.lagMs < LEVEL_MS * pace;
        return node === leader || isLevel === true;
      });
    },
    instead: ({ view }) => {
      const down = view.nodes.filter(({ process }) => process.state !== 'running');
      if (down.length > 0)
        return down.map(({ process }) => `n${process.nodeId} is ${stateWords(process.state)}`).join(', ');
      const behind =
        latestClaimant(view)?.status?.raft.progress.filter(({ lagEntries }) => lagEntries > 0) ?? [];
      return (
        behind
          .map(
            ({ id, lagEntries }) =>
              `n${id} is ${lagEntries} ${lagEntries === 1 ? 'entry' : 'entries'} behind`,
          )
          .join(', ') || leaderWords(view)
      );
    },
  },
  {
    example: 'alarm diskHung on n2 within 2s',
    pattern: new RegExp(`^alarm (${ALARMS.join('|')})(?: on n(\\d+))?$`),
    label: ([, alarm, id]) => `${id === undefined ? 'A node' : `n${id}`} raises the ${alarm} alarm`,
    holds: ({ view }, [, alarm, id]) => alarmed(view, alarm as Alarm, id).length > 0,
    instead: ({ view }) => alarmWords(view),
  },
  {
    example: 'damage found',
    pattern: /^damage found$/,
    label: () => 'A corrupt log record is detected',
    // A node says it while it starts, which is before the command that starts it is done.
    holds: ({ view, since, recoveredIds }) =>
      view.nodes.some(({ process, recovery }) =>
        recovery.some(
          ({ rule, at }) => rule === 'W8' && (recoveredIds?.includes(process.nodeId) ?? at >= since.from),
        ),
      ),
    instead: () => 'no node has detected a corrupt record',
  },
  {
    example: 'refused',
    pattern: /^refused$/,
    label: () => 'The command fails',
    time: AT_ONCE,
    holds: ({ reply }) => repliesIn(reply).some(({ ok }) => !ok),
    instead: ({ reply, latestRequest }) =>
      latestRequest ?? (reply === null ? 'the step has no command' : `the command succeeded: ${reply.text}`),
  },
  {
    example: 'answer blue',
    pattern: /^answer (.+)$/,
    label: ([, value]) => `The reply is ${value}`,
    time: AT_ONCE,
    holds: ({ reply }, [, value = '']) => repliesIn(reply).some(({ text }) => isExpectedReply(text, value)),
    instead: ({ reply, latestRequest }) =>
      latestRequest ?? (reply === null ? 'the step has no command' : describeReply(reply)),
  },
  {
    example: 'reads refused on n2 within 5s',
    pattern: /^reads refused(?: on (n\d+))?$/,
    needsClient: true,
    label: ([, node]) => `${node ?? 'The cluster'} rejects reads`,
    inquire: (requests, [, node]) => requests.tryToRead(node),
    ...NO_PROBLEM,
  },
  {
    example: 'keys equal within 10s',
    pattern: /^keys equal$/,
    label: () => 'All nodes store the same keys',
    inquire: (requests) => requests.compareKeys(),
    ...NO_PROBLEM,
  },
  {
    example: 'linearizable',
    pattern: /^linearizable$/,
    label: () => 'The history is linearizable',
    inquire: (requests) => requests.judgeAnswers(),
    ...NO_PROBLEM,
  },
  {
    example: 'nothing lost',
    pattern: /^nothing lost$/,
    needsClient: true,
    label: () => 'No acknowledged write is lost',
    inquire: (requests) => requests.readBack(),
    holds: ({ writes: { lost } }) => (lost === null ? null : lost === 0),
    instead: ({ writes }) => lossWords(writes),
  },
  {
    example: 'n1 stores color = blue',
    pattern: STORES_PATTERN,
    label: ([text]) => text,
    inquire: async (requests, [, node = '', key, value = null, absentKey = '']) => {
      const compare = (expected: string | null) =>
        requests.compareValue(node, unquote(key ?? absentKey), expected);
      const unquoted = value && unquote(value);
      const problem = await compare(unquoted);
      // The quotes may be part of the stored value.
      return problem === null || unquoted === value ? problem : (await compare(value)) && problem;
    },
    ...NO_PROBLEM,
  },
  ...SPEED_EXPECTATIONS,
  ...SYMPTOM_EXPECTATIONS,
  ...STATE_EXPECTATIONS,
  ...CLIENT_EXPECTATIONS,
];

/** Returns an error that lists all expectations when the text is not one of them. */
export function parseExpectation(text: string): Expectation | { error: string } {
  const { words, kind, amount, unit } = partsOf(normalizeSpaces(text));
  if (/\bn0+\b/.test(words.replace(/(^answer| stores| receives) .*/, '')))
    return { error: `invalid node in "${text}": nodes are numbered from n1.` };
  for (const known of EXPECTATIONS) {
    const match = known.pattern.exec(words);
    if (match === null) continue;
    const ms = unitMs(unit);
    if (kind !== undefined && ms === null)
      return { error: `the time in "${text}" needs one of the units ms, s, m, h and d, as in "${kind} 2s".` };
    const said =
      ms === null
        ? null
        : // Whether nothing happens within two seconds is known after them.
          { kind: known.time?.kind ?? (kind as 'within' | 'for'), ms: amount * ms };
    const usual = known.time ?? { kind: 'within', ms: WITHIN_MS };
    const time = said === null || known.time === AT_ONCE ? usual : said;
    return {
      text,
      condition: words,
      label: known.label(match),
      isAboutReply: known.time === AT_ONCE,
      needsClient: known.needsClient === true,
      time,
      inquire: known.inquire && ((requests) => known.inquire?.(requests, match) ?? Promise.resolve(null)),
      holds: (seen) => known.holds(seen, match),
      instead: (seen) => known.instead(seen, match),
      found: (seen) => known.found?.(seen, match),
    };
  }
  if (words.startsWith('violates'))
    return { error: `unknown rule in "${text}". Valid rules: ${Object.keys(RULES).join(', ')}.` };
  const examples = EXPECTATIONS.map(({ example }) => example).join('; ');
  return { error: `unknown expectation "${text}". Valid forms: ${examples}.` };
}

/** Separates the time from the condition, and normalizes the case of everything but an expected key or value. */
function partsOf(text: string): { words: string; kind: string | undefined; amount: number; unit: string } {
  const time = / (within|for) (\d+(?:\.\d+)?) ?([a-z]*)$/i.exec(text);
  const [kind, unit = ''] = [time?.[1]?.toLowerCase(), time?.[3]?.toLowerCase()];
  const condition = text.slice(0, time?.index);
  if (/^answer /i.test(text)) {
    // A value may end like a time, as in "valid for 2 days".
    const isTime = time?.[1] === 'within' ? unitMs(unit) !== null : / for [\d.]+ ?(ms|s|min)$/.test(text);
    const value = (isTime ? condition : text).slice('answer'.length);
    return { words: `answer${value}`, kind: undefined, amount: 0, unit: '' };
  }
  if (ABOUT_CLIENT.test(condition)) return { words: condition, kind, amount: Number(time?.[2]), unit };
  const words = ALARMS.reduce(
    (all, alarm) => all.replace(new RegExp(`^alarm ${alarm}`, 'i'), `alarm ${alarm}`),
    condition.replace(/^n\d+ stores |^.*/i, (start) => start.toLowerCase()),
  );
  return { words, kind, amount: Number(time?.[2]), unit };
}

export function lossWords({ lost, acknowledged }: Pick<WriteReport, 'lost' | 'acknowledged'>): string {
  return lost === null
    ? 'the writes could not be read back'
    : `${lost} of ${acknowledged} acknowledged writes are missing`;
}

export function highestTerm({ nodes }: Pick<ClusterView, 'nodes'>): number {
  return Math.max(0, ...nodes.map(termOf));
}

/** Null unless the node runs: a paused one has said long ago what it was. */
export function roleOf(node: NodeView | undefined): Role | null {
  return node?.process.state === 'running' ? (node.status?.raft.role ?? null) : null;
}

function termOf({ status, lastWords }: NodeView): number {
  return (status ?? lastWords)?.raft.currentTerm ?? 0;
}

function nodeOf({ nodes }: ClusterView, id: string | undefined): NodeView | undefined {
  return nodes.find(({ process }) => process.nodeId === Number(id));
}

/** Since the last acknowledged write, or since the commands or the client's last rest when it is older. */
function quietMs({ writes: { lastAcknowledged, writesSince }, since, now }: Observation): number {
  return Math.max(0, now - Math.max(since.at, writesSince, lastAcknowledged?.at ?? 0));
}

function alarmed({ nodes }: ClusterView, alarm: Alarm, id: string | undefined): readonly NodeView[] {
  return nodes.filter(
    ({ process, status }) =>
      status?.alarms.includes(alarm) && (id === undefined || process.nodeId === Number(id)),
  );
}

export function stateWords(state: string): string {
  return STATES.dead?.includes(state) ? 'down' : state;
}

function leaderWords(view: ClusterView): string {
  const leader = latestClaimant(view);
  return leader === null
    ? 'there is no leader'
    : `n${leader.process.nodeId} is the leader in term ${termOf(leader)}`;
}

function nodeWords(view: ClusterView, id: string | undefined): string {
  const node = nodeOf(view, id);
  if (node === undefined) return `there is no n${id}`;
  const role =
    node.status === null
      ? ''
      : `, ${node.status.raft.role === 'preCandidate' ? 'pre-candidate' : node.status.raft.role} in term ${termOf(node)}`;
  return `n${id} is ${stateWords(node.process.state)}${role}`;
}
