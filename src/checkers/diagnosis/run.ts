// Reads the lines of a recording into the calls, faults and tester events that a diagnosis needs.

import { fieldOf, integerIn } from '../../analysis/model/message-body.ts';
import type { AppliedEntry, StartResult, TapeHeader, TapeLine } from '../../analysis/model/recording-line.ts';
import type { NumberedLine } from '../../analysis/recording/reader.ts';
import { hasUnreadEntries, isHarmless } from '../messages/calls.ts';

export interface Moment {
  line: number;
  t: number;
}

export interface NodeMoment extends Moment {
  node: string;
}

export type CallType = 'RequestVote' | 'AppendEntries' | 'InstallSnapshot';

/** A request of Raft. A number is undefined if the recording does not have it. */
export interface Call {
  type: CallType;
  from: string;
  to: string;
  term: number;
  /** The last entry of a candidate or of a snapshot, or the entry before those of an AppendEntries. */
  index: number | undefined;
  indexTerm: number | undefined;
  /** The last index that an AppendEntries or a snapshot covers, and the term of that entry. */
  end: number | undefined;
  endTerm: number | undefined;
  commit: number | undefined;
  /** The request as the program spells it. */
  fields: TapeLine['fields'];
  commands: NonNullable<TapeLine['commands']>;
  sent: Moment;
  arrived?: Moment;
  answer?: Moment & { term: number | undefined; isYes: boolean | undefined };
  replied?: Moment;
  lost?: Moment;
}

/** The running nodes and the cut links from this moment on. */
export interface Topology extends Moment {
  up: ReadonlySet<string>;
  cut: NonNullable<TapeLine['cut']>;
}

export interface Run {
  nodes: readonly string[];
  majority: number;
  observed: NonNullable<TapeHeader['observed']>;
  calls: Call[];
  preVotes: NodeMoment[];
  /** Messages that may have a part in Raft but were not understood, and places where lines are missing. */
  unread: Moment[];
  topologies: Topology[];
  /** The moments at which nodes lost their volatile state. */
  stops: NodeMoment[];
  applies: (NodeMoment & AppliedEntry)[];
  starts: (NodeMoment & StartResult)[];
  saves: (NodeMoment & NonNullable<TapeLine['saved']>)[];
  /** Whether the recording shows when handlers return. */
  hasAnswers: boolean;
}

const INDEX_FIELDS: Readonly<Record<CallType, readonly [string, string]>> = {
  RequestVote: ['lastLogIndex', 'lastLogTerm'],
  AppendEntries: ['prevLogIndex', 'prevLogTerm'],
  InstallSnapshot: ['lastIncludedIndex', 'lastIncludedTerm'],
};

/** Reads the lines up to the time `until`. */
export function readRun(
  header: Pick<TapeHeader, 'nodes' | 'observed'>,
  lines: readonly NumberedLine[],
  until: number,
): Run {
  const { nodes, observed = [] } = header;
  const hasLives = lines.some(({ line }) => line.life === 'up' && line.t <= (lines[0]?.line.t ?? 0));
  let topology: Topology = { line: 0, t: lines[0]?.line.t ?? 0, up: new Set(hasLives ? [] : nodes), cut: [] };
  const run: Run = {
    nodes,
    majority: Math.floor(nodes.length / 2) + 1,
    observed,
    calls: [],
    preVotes: [],
    unread: [],
    topologies: [topology],
    stops: [],
    applies: [],
    starts: [],
    saves: [],
    hasAnswers: false,
  };
  const calls = new Map<unknown, Call>();
  for (const { number, line } of lines) {
    const { t, n: node, life, cut } = line;
    if (t > until) break;
    const at = { line: number, t };
    if (line.dropped !== undefined || line.voters !== undefined) run.unread.push(at);
    if (cut !== undefined || (life !== undefined && node !== undefined)) {
      const up = new Set(topology.up);
      if (node !== undefined && life === 'up') up.add(node);
      else if (node !== undefined && life !== undefined) up.delete(node);
      topology = { ...at, up, cut: cut ?? topology.cut };
      run.topologies.push(topology);
    }
    const call = calls.get(line.recv ?? line.answer ?? line.reply ?? line.lost);
    if (call !== undefined) advance(call, line, at);
    if (node === undefined) continue;
    run.hasAnswers ||= line.answer !== undefined;
    if (life === 'dead' || life === 'wiped') run.stops.push({ ...at, node });
    if (line.apply !== undefined) run.applies.push({ ...line.apply, ...at, node });
    if (line.start !== undefined) run.starts.push({ ...line.start, ...at, node });
    if (line.saved !== undefined) run.saves.push({ ...line.saved, ...at, node });
    if (line.send === undefined) continue;
    const sent = isHarmless(line) ? null : callIn(line, at);
    calls.delete(line.send);
    if (sent !== null) {
      calls.set(line.send, sent);
      run.calls.push(sent);
      if (hasUnreadEntries(line)) run.unread.push(at);
    } else if (/vote/i.test(line.type ?? '') && isHarmless(line)) run.preVotes.push({ ...at, node });
    else if (!isHarmless(line) || /heart.?beat/i.test(line.type ?? '')) run.unread.push(at);
  }
  return run;
}

function callIn(
  { n: from, to, type: name = '', body, fields, commands = [] }: TapeLine,
  sent: Moment,
): Call | null {
  const term = integerIn(body, 'term');
  if (!Object.hasOwn(INDEX_FIELDS, name) || term === undefined || from === undefined || to === undefined)
    return null;
  const type = name as CallType;
  const [index, indexTerm] = INDEX_FIELDS[type].map((field) => integerIn(body, field));
  const count = type === 'AppendEntries' ? integerIn(body, 'entries') : 0;
  const end = index === undefined || count === undefined ? undefined : index + count;
  const runs = fieldOf(body, 'entryTerms');
  const lastTerm: unknown = Array.isArray(runs) ? runs.at(-1)?.[1] : undefined;
  const endTerm = count === 0 ? indexTerm : typeof lastTerm === 'number' ? lastTerm : undefined;
  const commit = type === 'InstallSnapshot' ? index : integerIn(body, 'leaderCommit');
  return { type, from, to, term, index, indexTerm, end, endTerm, commit, fields, commands, sent };
}

function advance(call: Call, line: TapeLine, at: Moment): void {
  if (line.recv !== undefined) call.arrived ??= at;
  else if (line.lost !== undefined) call.lost = at;
  else {
    const term = integerIn(line.body, 'term');
    const flag = fieldOf(line.body, call.type === 'RequestVote' ? 'voteGranted' : 'success');
    const isInstalled = call.type === 'InstallSnapshot' ? (term ?? 0) <= call.term : undefined;
    call.answer ??= { ...at, term, isYes: isInstalled ?? (typeof flag === 'boolean' ? flag : undefined) };
    if (line.reply !== undefined) call.replied = at;
  }
}

/** Returns the largest set of running nodes that can all reach each other, as far as a greedy search finds it. */
export function connectedGroup(nodes: readonly string[], { up, cut }: Topology): string[] {
  const cuts = new Set(cut.flatMap(([from, to]) => [`${from}\n${to}`, `${to}\n${from}`]));
  const running = nodes.filter((node) => up.has(node));
  let best: string[] = [];
  for (const seed of running) {
    if (best.includes(seed)) continue;
    const group = [seed];
    for (const node of running)
      if (node !== seed && group.every((member) => !cuts.has(`${member}\n${node}`))) group.push(node);
    if (group.length > best.length) best = running.filter((node) => group.includes(node));
  }
  return best;
}
