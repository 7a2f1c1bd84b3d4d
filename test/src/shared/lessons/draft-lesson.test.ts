// What was typed becomes a lesson that makes sense, and that speaks of roles instead of the nodes that had them.
import { expect, it } from 'vitest';
import type { LinkFault } from '../../../../engine/protocol/control/faults.ts';
import type { ProcessState } from '../../../../engine/protocol/control/process-view.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { draftText } from '../../../../src/shared/lessons/draft.ts';
import { draftLesson as draftOf } from '../../../../src/shared/lessons/draft-lesson.ts';
import type { Lesson } from '../../../../src/shared/lessons/lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import type { TypedLine } from '../../../../src/shared/lessons/typed-line.ts';
import { sampleProcess, sampleStatus } from '../../backend/sample-values.ts';

const typed = (line: string, from: number, ok = true, pace = 1): Omit<TypedLine, 'before'> => ({
  line,
  command: parseConsoleLine(line).command,
  actions: [],
  ok,
  from,
  to: from + 10,
  pace,
});
const draftLesson = (lines, options) =>
  draftText(
    draftOf(
      lines.map((line) => ({ ...line, before: options.viewAt(line.from) })),
      options,
    ),
  );

type States = Record<number, ProcessState>;

const up: States = { 1: 'running', 2: 'running', 3: 'running' };
const cut: LinkFault = { id: 'cut', peer: 2, direction: 'both', effect: { kind: 'cut' } };

type TypedIn = readonly [line: string, states: States];

const repeated = (...typedIn: readonly TypedIn[]) => drafted(typedIn).steps.flatMap((step) => step.do);

/** What becomes of lines, each typed while the nodes were in these states. n1 leads while it runs. A link is cut until the line after the next. */
function drafted(typedIn: readonly TypedIn[], canSetTimeouts = true): Lesson {
  const view = (at: number) => {
    const done = typedIn.slice(0, Math.floor(at / 1000));
    const states = done.at(-1)?.[1] ?? up;
    const processes = Object.entries(states).map(([id, state]) => sampleProcess(Number(id), state));
    const isCut = done.at(-2)?.[0].startsWith('cut') ?? false;
    const faults = { disk: [], links: isCut ? [cut] : [] };
    const status = sampleStatus(1, { role: 'leader', at, faults });
    const items = states[1] === 'running' ? [{ type: 'status', status } as const] : [];
    return reduceBatch(initialView({ clusterId: 'c', at, processes }), {
      ...{ sequence: 1, at, dropped: 0, items },
    });
  };
  const lines = typedIn.map(([line], position) => typed(line, (position + 1) * 1000));
  const now = typedIn.length * 1000 + 500;
  return parseLesson(draftLesson(lines, { viewAt: view, now, canSetTimeouts }));
}

it.each([
  [true, []],
  [false, ['set order "value"']],
])('a key is created in advance unless a failed write may have created it (%s)', (mayHaveWritten, setup) => {
  const write = { ...typed('set order paid', 1000, false), mayHaveWritten };
  const read = { ...typed('get order', 1500), found: [{ key: 'order', value: 'paid', expiresAt: null }] };
  const { steps } = parseLesson(draftLesson([write, read], { viewAt, now: 1900, canSetTimeouts: true }));
  expect(steps.flatMap((step) => step.do)).toEqual([...setup, 'set order paid', 'get order']);
});

it('the step of a held write is announced with its hold', () => {
  const write = { ...typed('alice: set x 1', 1100), to: 1505 };
  const lines = [typed('hold-request alice', 1000), write, typed('release-request', 1500)];
  const { steps } = parseLesson(draftLesson(lines, { viewAt, now: 1900, canSetTimeouts: true }));
  expect(steps.at(-1)).toMatchObject({ say: 'The lesson runs "hold-request alice".', background: [2] });
});

/** n1 leads until it dies at 2000; n2 leads from 2400 on. */
function viewAt(at: number) {
  const isDead = at > 2000;
  const processes = [1, 2, 3].map((id) => sampleProcess(id, isDead && id === 1 ? 'crashed' : 'running'));
  const [nodeId, term] = at < 2400 ? [1, 1] : [2, 2];
  const status = sampleStatus(nodeId, { role: 'leader', term, at, leaderId: nodeId });
  const view = initialView({ clusterId: 'c', at, processes });
  if (isDead && nodeId === 1) return view;
  return reduceBatch(view, { sequence: 1, at, dropped: 0, items: [{ type: 'status', status }] });
}

it('keeps what was done, and what came of it', () => {
  const lines = [
    typed('set colour blue', 1000),
    typed('kill n1', 2000),
    typed('at n1 get colour', 4000, false),
    typed('restart n1', 5000),
  ];
  const { steps, nodes } = parseLesson(draftLesson(lines, { viewAt, now: 5100, canSetTimeouts: true }));
  expect(nodes).toBe(3);
  expect(steps.slice(1).map(({ do: done, expect: expected }) => [done, expected])).toEqual([
    [['set colour blue'], []],
    [['kill leader'], ['new leader within 5s']],
    [['at $dead get colour'], ['refused']],
    [['restart $dead'], []],
  ]);
  // A reader stops only at a step with text.
  expect(steps.filter(({ say }) => say === null)).toEqual([]);
});

it.each([
  ['kill n1', ['new leader within 5s'], [{ kind: 'kill', nodeIds: [1], leaderId: 1 }]],
  ['pause n2', [], [{ kind: 'pause', nodeIds: [2], leaderId: 1 }]],
  ['at leader get color', [], []],
])('after an omitted fault and before a failover, "%s" expects %j', (line, expected, actions) => {
  const withPausedNode = (at) => {
    const view = viewAt(at);
    return { ...view, nodes: view.nodes.with(2, { ...view.nodes[2], process: sampleProcess(3, 'paused') }) };
  };
  const omitted = [{ at: 1900, text: 'a custom disk fault', canDisturb: true }];
  const options = { viewAt: withPausedNode, now: 3000, canSetTimeouts: true, omitted };
  const text = draftLesson([{ ...typed(line, 2000), actions }], options);
  expect(parseLesson(text).steps.at(-1)?.expect).toEqual(expected);
});

it('expects the failover during a failed command', () => {
  const text = draftLesson([typed('redis incr sold', 2000, false)], {
    viewAt,
    now: 3000,
    canSetTimeouts: true,
  });
  expect(parseLesson(text).steps.at(-1)?.expect).toEqual(['refused', 'new leader within 5s']);
});

it('expects any leader after a command that was typed while none led', () => {
  const text = draftLesson([typed('heal', 2200)], { viewAt, now: 3000, canSetTimeouts: true });
  expect(parseLesson(text).steps.at(-1)?.expect).toEqual(['a leader within 2s']);
});

it('waits for the leader to step down before it addresses that node as a follower', () => {
  const withoutMajority = (at) => {
    const processes = [1, 2, 3].map((id) =>
      sampleProcess(id, id > 1 && at > id * 1000 ? 'crashed' : 'running'),
    );
    const status = sampleStatus(1, { role: at < 3400 ? 'leader' : 'follower', at });
    const batch = { sequence: 1, at, dropped: 0, items: [{ type: 'status', status }] };
    return reduceBatch(initialView({ clusterId: 'c', at, processes }), batch);
  };
  const lines = [typed('kill n2', 2000), typed('kill n3', 3000), typed('kill n1', 4000)];
  const text = draftLesson(lines, { viewAt: withoutMajority, now: 4100, canSetTimeouts: true });
  expect(parseLesson(text).steps.slice(1)).toMatchObject([
    { do: ['kill follower'] },
    { do: ['kill follower'], expect: ['no leader within 5s'] },
    { do: ['kill follower'] },
  ]);
});

it('takes keys and values as they are', () => {
  const lines = [typed('set n1 $money', 1000), typed('at n1 get n1', 1100)];
  const { steps } = parseLesson(draftLesson(lines, { viewAt, now: 1200, canSetTimeouts: true }));
  expect(steps.at(-1)?.do).toEqual(['set n1 $money', 'at leader get n1']);
});

it.each([
  'set price $term',
  "set '$leader' 'a $dead1 b'",
  'set k {"a":"$term"}',
  'bulk-set {"a":{"b":"$term"}}',
  'bulk-set a=$term $lost=2',
  'txn if k = $term then set k $$former',
])('keeps the variables in "%s" literal', (line) => {
  const [written] = repeated([line, up]);
  expect(written).not.toMatch(/\$[a-z]/);
  expect(parseConsoleLine(written)).toEqual(parseConsoleLine(line));
});

it('calls a follower by its role', () => {
  const dead: States = { ...up, 2: 'crashed' };
  expect(repeated(['kill n2', up], ['kill n3', dead], ['restart n3', { ...dead, 3: 'crashed' }])).toEqual([
    'kill follower',
    'kill follower',
    'restart $dead2',
  ]);
  expect(repeated(['pause n3', up], ['resume n3', { ...up, 3: 'paused' }])).toEqual([
    'pause follower',
    'resume $paused',
  ]);
});

it('keeps the numbers of paused nodes that only their numbers tell apart', () => {
  const one: States = { ...up, 2: 'paused' };
  const lines = repeated(['pause n2', up], ['pause n3', one], ['resume n3', { ...one, 3: 'paused' }]);
  expect(lines).toEqual(['pause n2', 'pause n3', 'resume n3']);
});

it('keeps the numbers of followers that faults tell apart', () => {
  expect(repeated(['cut n1 n3', up], ['heal', up], ['kill n2', up])).toEqual([
    ...['cut leader follower', 'heal', 'kill follower'],
  ]);
  expect(repeated(['cut n1 n3', up], ['cut n1 n2', up])).toEqual(['cut n1 n3', 'cut n1 n2']);
});

it('makes the same node lead where numbers are kept, if the cluster can', () => {
  const both: TypedIn[] = [
    ['cut n1 n3', up],
    ['cut n1 n2', up],
  ];
  expect(drafted(both).timeouts).toEqual({ 1: 100, 2: 1000, 3: 1000 });
  expect(drafted(both, false).timeouts).toEqual({});
  expect(drafted([['cut n1 n3', up]]).timeouts).toEqual({});
  const joined: States = { 1: 'running', 2: 'running', 4: 'running' };
  expect(
    drafted([
      ['cut n1 n2', joined],
      ['cut n1 n4', joined],
    ]).timeouts,
  ).toEqual({});
});

it('takes times as they would be at full speed, and a new pace for no new leader', () => {
  /** n1 leads, again from 5000 on, and dies at 60000. n2 leads from 66000 on. */
  const view = (at: number) => {
    const processes = [1, 2, 3].map((id) =>
      sampleProcess(id, at > 60_000 && id === 1 ? 'crashed' : 'running'),
    );
    const [nodeId, term] = at < 1000 ? [1, 1] : at < 66_000 ? [1, 2] : [2, 3];
    const leads = at <= 900 || (at >= 5000 && at <= 60_000) || at >= 66_000;
    const status = sampleStatus(nodeId, { role: 'leader', term, at });
    const items = leads ? [{ type: 'status', status } as const] : [];
    return reduceBatch(initialView({ clusterId: 'c', at, processes }), {
      ...{ sequence: 1, at, dropped: 0, items },
    });
  };
  const lines = [
    typed('pace 20', 900, true, 20),
    typed('kill n1', 60_000, true, 20),
    typed('pause n3', 100_000, true, 20),
    typed('set a b', 141_000, true, 20),
    typed('set c d', 200_000, true, 20),
  ];
  const { steps } = parseLesson(draftLesson(lines, { viewAt: view, now: 250_000, canSetTimeouts: true }));
  expect(steps.slice(1).map(({ expect: expected }) => expected)).toEqual([
    ['a leader within 2s'],
    ['new leader within 2s'],
    ['no election for 2s'],
    [],
  ]);
});

it('names one side of a partition only where the other is all the rest', () => {
  const partition = (groups: string) => repeated([`partition ${groups}`, up])[0];
  expect(partition('n1 | n2 n3')).toBe('partition leader');
  expect(partition('n2 n3 | n1')).toBe('partition leader');
  expect(partition('n1 | n2')).toBe('partition leader | follower');
  expect(partition('n1 | n2 | n3')).toBe('partition n1 | n2 | n3');
});

it('calls a node that was added the newest: its number is used once', () => {
  const four: States = { ...up, 4: 'running' };
  expect(repeated(['member add n4', up], ['kill n4', four], ['member remove n4 --delete', four])).toEqual([
    'member add',
    'kill $newest',
    'member remove $newest --delete',
  ]);
});

it('names no successor, who may lead already', () => {
  expect(repeated(['step-down n1 n3', up])).toEqual(['step-down leader']);
});

it('says so when there is nothing to repeat', () => {
  expect(() => draftLesson([], { viewAt, now: 2000, canSetTimeouts: true })).toThrow('Nothing was typed');
});
