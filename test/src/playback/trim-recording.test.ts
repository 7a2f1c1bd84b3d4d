// A part of a tape is a tape: it begins with the picture of its first moment.
import { expect, test } from 'vitest';
import { Random } from '../../../engine/platform/random.ts';
import type { Role } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../../../src/analysis/model/cluster-view.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { TapeWriter } from '../../../src/analysis/recording/writer.ts';
import { initialView } from '../../../src/analysis/reducer/reduce.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { TapeIndex } from '../../../src/playback/recording-index.ts';
import { excerptOf, excerptParts, type TapeChunk, trimTape } from '../../../src/playback/trim-recording.ts';
import { SEED } from '../../support/randomised.ts';
import { roleEvent, sampleProcess, sampleStatus } from '../backend/sample-values.ts';

const TAPE = [
  '{"tape":1,"title":"Turns","nodes":["1","2"],"startedAt":1000}',
  '{"t":0,"n":"1","role":"leader","term":3,"commit":7}',
  '{"t":10,"n":"1","life":"dead"}',
  '{"t":20,"n":"2","role":"leader","term":4}',
  '{"t":30,"n":"2","commit":9}',
].join('\n');

test('the pictures of its moments are those of the whole', () => {
  const part = new Playback(readTape(trimTape(TAPE, { from: 1015, to: 1025 })));
  const whole = new Playback(readTape(TAPE));
  expect([part.from, part.to]).toEqual([1015, 1020]);
  for (const at of [1015, 1022]) {
    const said = ({ nodes }: { nodes: readonly object[] }) => nodes;
    expect(said(part.viewAt(at))).toEqual(said(whole.viewAt(at)));
  }
});

test('an event that is reported after a newer frame keeps its time', () => {
  const frame = initialView({ clusterId: 'c', at: 1140, processes: [] });
  const rows = [
    { tape: 1, nodes: ['1'], startedAt: 1000 },
    { t: 140, frame },
    { t: 127, n: '1', sequence: 9, event: { type: 'electionStarted', term: 3, preVote: true } },
  ];
  const { items } = new Playback(readTape(rows.map((row) => JSON.stringify(row)).join('\n')));
  expect(items).toMatchObject([{ at: 1140, item: { event: { at: 1127 } } }]);
});

test('a leader that is dead at the cut does not lead when it starts again', () => {
  const tape = [
    '{"tape":1,"nodes":["1","2"],"startedAt":1000}',
    '{"t":0,"n":"1","role":"leader","term":3}',
    '{"t":1,"n":"2","role":"follower","term":3}',
    '{"t":10,"n":"1","life":"dead"}',
    '{"t":20,"n":"1","life":"up"}',
    '{"t":21,"n":"1","commit":7}',
    '{"t":22,"n":"2","commit":7}',
  ].join('\n');
  const raftsIn = (text: string) => {
    const { nodes } = new Playback(readTape(text)).viewAt(1022);
    return nodes.map(({ status }) => [status?.raft.role, status?.raft.leaderId]);
  };
  const part = trimTape(tape, { from: 1015, to: 1022 });
  expect(raftsIn(part)).toEqual(raftsIn(tape));
  expect(raftsIn(part)).toEqual([
    ['follower', 0],
    ['follower', 0],
  ]);
});

test('its messages stay, though nodes tell of them later', () => {
  const messages = [{ at: 1019 }, { at: 1026 }];
  const told = { t: 60, n: '2', event: { type: 'messages', messages, dropped: 0 }, sequence: 4 };
  const { lines } = readTape(trimTape(`${TAPE}\n${JSON.stringify(told)}`, { from: 1015, to: 1025 }));
  expect(lines.at(-1)?.line).toMatchObject({ t: 25, event: { messages: [{ at: 1019 }] } });
});

test('what clients did in it stays, though it is told later', () => {
  const operation = (from: number) => {
    const said = { client: 'load 1', words: 'set a 1', outcome: 'ok', isWitness: false, untold: 0 };
    return { ...said, from, to: from + 3 };
  };
  const told = { t: 900, operations: { operations: [operation(1018), operation(1500)] } };
  const part = new Playback(readTape(trimTape(`${TAPE}\n${JSON.stringify(told)}`, { from: 1015, to: 1025 })));
  const operations = part.items.flatMap(({ item }) => (item.type === 'operations' ? item.operations : []));
  expect(operations.map(({ from }) => from)).toEqual([1018]);
  expect(part.to).toBe(1025);
});

test.each([
  ['nothing else happens', {}, { kind: 'checked', acknowledged: 9, lost: 0 }],
  [
    'the node restarts first',
    { observations: [{ kind: 'restarted', nodeId: 1, at: 1030 }] },
    { kind: 'pending' },
  ],
])('it gets only the count of a later read-back, if %s', (_, changes, loss) => {
  const result = (t: number, loss: object, fields = {}) => {
    const faults = [{ kind: 'kill', nodeId: 1, at: 1016, endedAt: null }];
    const verdict = { availability: { kind: 'noWrites' }, loss };
    return {
      t,
      faultResult: {
        faultResult: {
          id: 1,
          startedAt: 1016,
          endedAt: null,
          phase: 'active',
          faults,
          observations: [],
          verdict,
          ...fields,
        },
      },
    };
  };
  const lines = [
    { tape: 1, nodes: ['1', '2'], startedAt: 1000 },
    result(20, { kind: 'pending' }),
    { t: 40, failover: { failover: { id: 1, lastAcknowledgedAt: 900, firstAcknowledgedAt: 950 } } },
    result(300, { kind: 'checked', acknowledged: 9, lost: 0 }, changes),
    { t: 900, failover: { failover: { id: 2, lastAcknowledgedAt: 1024, firstAcknowledgedAt: 1900 } } },
    result(2300, { kind: 'checked', acknowledged: 99, lost: 0 }, { endedAt: 3300 }),
  ];
  const text = trimTape(lines.map((line) => JSON.stringify(line)).join('\n'), { from: 1015, to: 1025 });
  expect(new Playback(readTape(text)).viewAt(1025)).toMatchObject({
    faultResult: { endedAt: null, observations: [], verdict: { loss } },
    failovers: [{ id: 1 }],
  });
});

test('also what the next part of the tape tells of it', async () => {
  const operation = { client: 'load 1', words: 'set a 1', outcome: 'ok', isWitness: false, untold: 0 };
  const next = [
    { tape: 1, title: 'Turns', nodes: ['1', '2'], startedAt: 1040 },
    { t: 300, operations: { operations: [{ ...operation, from: 1021, to: 1022 }] } },
  ];
  const parts = [
    { from: 1000, to: 1040, text: TAPE },
    { from: 1040, to: null, text: next.map((line) => JSON.stringify(line)).join('\n') },
  ];
  const texts = await excerptOf(async (at) => (at < 1040 ? parts[0] : parts[1]) as TapeChunk, {
    from: 1015,
    to: 1025,
  });
  const { items, to } = new Playback(readTape(texts.join('')));
  expect(items.at(-1)).toMatchObject({ at: 1025, item: { type: 'operations' } });
  expect(to).toBe(1025);
});

test('it is no longer than what there was', () => {
  const all = new Playback(readTape(trimTape(TAPE, { from: 0, to: 9000 })));
  expect([all.from, all.to]).toEqual([1000, 1030]);
});

test('a node is what it says it is, also where the cut is between its event and its next status', () => {
  const writer = new TapeWriter(1000);
  const role = (from: Role, to: Role, at: number): ClusterItem => {
    return { type: 'event', event: { ...roleEvent(1, { from, to, term: 1, sequence: at }), at } };
  };
  const status = (at: number): ClusterItem => {
    return { type: 'status', status: sampleStatus(1, { at, sequence: at }) };
  };
  const items = [status(1000), role('follower', 'candidate', 1010), role('candidate', 'follower', 1020)];
  const view = initialView({ clusterId: 'c', at: 1000, processes: [sampleProcess(1)] });
  const lines = [...items, status(1030)].map((item, place) => writer.line(item, 1000 + place * 10));
  const rows = [{ tape: 1, nodes: ['1'], startedAt: 1000 }, writer.frame(view), ...lines];
  const text = rows.map((row) => JSON.stringify(row)).join('\n');
  const part = new Playback(readTape(trimTape(text, { from: 1015, to: 1040 })));
  const roleAt = (at: number) => part.viewAt(at).nodes[0]?.status?.raft.role;
  expect([1015, 1020, 1030].map(roleAt)).toEqual(['candidate', 'follower', 'follower']);
});

/** n1 leads term 1 and has committed entry 5; then come `lines`. Saved from between the two. */
async function savedWith(...lines: object[]): Promise<string> {
  const writer = new TapeWriter(1000);
  const status = sampleStatus(1, { role: 'leader' });
  const raft = { ...status.raft, commitIndex: 5, lastIndex: 5 };
  const processes = [1, 2].map((id) => ({ ...sampleProcess(id), dataDir: `/home/me/n${id}` }));
  const rows = [
    { tape: 1, nodes: ['1', '2'], startedAt: 1000 },
    writer.frame(initialView({ clusterId: 'c', at: 1000, processes })),
    writer.line({ type: 'status', status: { ...status, raft } }, 1000),
    ...lines,
  ];
  const text = rows.map((row) => JSON.stringify(row)).join('\n');
  return (await excerptOf(async () => ({ from: 1000, to: null, text }), { from: 1015, to: 1040 })).join('');
}

test('it is judged with what its first picture tells', async () => {
  const ruleWith = async (last: number) =>
    judgeTape(readTape(await savedWith({ t: 20, n: '2', role: 'leader', term: 2, last }))).findings[0]?.rule;
  expect([await ruleWith(5), await ruleWith(4)]).toEqual([undefined, 'committedEntryLost']);
});

test('two parts that are put together are not taken for one time', async () => {
  const text = [
    '{"tape":1,"nodes":["1","2"],"startedAt":1000}',
    '{"t":0,"n":"1","role":"leader","term":1,"commit":5,"last":5}',
    '{"t":0,"n":"2","life":"dead"}',
    '{"t":9000,"n":"1","last":300}',
    '{"t":9000,"n":"2","life":"up","role":"follower","term":1}',
    '{"t":20010,"n":"1","commit":300}',
  ].join('\n');
  const saved = (from: number) =>
    excerptOf(async () => ({ from: 1000, to: null, text }), { from, to: from + 50 });
  const joined = [...(await saved(1000)), ...(await saved(21_000))].join('');
  expect(judgeTape(readTape(joined)).findings).toEqual([]);
  const index = new TapeIndex();
  for (const row of joined.split('\n')) index.add(row);
  expect(index.outline().spans.findLast(({ nodeId }) => nodeId === 2)).toMatchObject({ role: 'follower' });
});

test.each([10, 20])('what the panel found at %i ms is a violation, though no line shows it', async (t) => {
  const broken = { rule: 'linearizable', message: 'a read went back', from: 1001, to: 1002 };
  const saved = await savedWith({ t, judgement: { judgement: { operations: 2, broken } } });
  expect(judgeTape(readTape(saved))).toMatchObject({ verdict: 'violation' });
});

test('so is what it found a moment after the end', async () => {
  const broken = { rule: 'linearizable', message: 'a read went back', from: 1001, to: 1002 };
  const saved = await savedWith({ t: 900, judgement: { judgement: { operations: 2, broken } } });
  expect(judgeTape(readTape(saved))).toMatchObject({ verdict: 'violation' });
});

test('it names no folder, not even in an error', async () => {
  const saved = await savedWith({
    t: 20,
    n: '1',
    life: 'dead',
    reason: 'sync /home/me/n1/segment-1.log: EIO, as in /home/me/n7/segment-1.log',
  });
  expect(saved).toContain('sync segment-1.log');
  expect(saved).not.toContain('/home');
});

test('a time that the tape has forgotten is not replaced by another one', async () => {
  const later: TapeChunk = { from: 9000, to: null, text: '{"tape":1,"nodes":[],"startedAt":0}\n' };
  await expect(excerptOf(async () => later, { from: 1000, to: 2000 })).rejects.toThrow('no longer covers');
});

test('a death that was told behind the first picture stays a line', () => {
  const frame = { t: 50, frame: initialView({ clusterId: '', at: 1050, processes: [] }) };
  const rows = [{ tape: 1, nodes: ['1'], startedAt: 1000 }, frame, { t: 40, n: '1', life: 'dead' }];
  const part = trimTape(rows.map((row) => JSON.stringify(row)).join('\n'), { from: 1000, to: 1060 });
  expect(readTape(part).lines.map(({ line }) => line.life)).toEqual([undefined, 'dead']);
});

test('two runs are judged apart, whichever stands first', () => {
  const run = (startedAt: number, leader: string) => [
    { tape: 1, nodes: ['1', '2'], startedAt },
    new TapeWriter(startedAt).frame(initialView({ clusterId: 'c', at: startedAt, processes: [] })),
    { t: 10, n: leader, role: 'leader', term: 1 },
  ];
  const runs = [run(1000, '1'), run(9000, '2')];
  for (const rows of [runs.flat(), runs.toReversed().flat()])
    expect(judgeTape(readTape(rows.map((row) => JSON.stringify(row)).join('\n'))).findings).toEqual([]);
});

test('a long excerpt is given part by part, each before the next is read', async () => {
  const text = '{"tape":1,"nodes":["1"],"startedAt":0}\n';
  let read = 0;
  const parts = excerptParts(async (at) => ({ from: at, to: ++read * 10, text }), { from: 0, to: 10_000 });
  await parts.next();
  await parts.next();
  expect(read).toBe(2);
});

test('an excerpt counts the connections of other programs without their names, whatever these contain', async () => {
  const random = new Random(SEED);
  const characters = [...'"\\[]{},:é\n', 'secret', '"outsideClients":[', '"connections":1}]'];
  const randomName = () => `secret${Array.from({ length: 5 }, () => random.pick(characters)).join('')}`;
  const lists = Array.from({ length: 50 }, () =>
    Array.from({ length: random.below(4) }, () => ({
      name: randomName(),
      connections: random.within([1, 200]),
    })),
  );
  const writer = new TapeWriter(1000);
  const rows = [
    { tape: 1, source: 'quorumlab', nodes: ['1'], startedAt: 1000 },
    writer.frame(initialView({ clusterId: 'names', at: 1000, processes: [sampleProcess(1)] })),
    ...lists.map((outsideClients, step) => {
      const at = 1001 + step;
      return writer.line({ type: 'status', status: { ...sampleStatus(1), at, outsideClients } }, at);
    }),
  ];
  const chunk = { from: 1000, to: null, text: rows.map((row) => `${JSON.stringify(row)}\n`).join('') };
  const excerpt = async (options?) =>
    (await excerptOf(async () => chunk, { from: 1010, to: 2000 }, options)).join('');
  const clientsIn = (text: string) => {
    const playback = new Playback(readTape(text));
    return lists.slice(9).map((_, step) => playback.viewAt(1010 + step).nodes[0].status.outsideClients);
  };
  const unnamed = (list) =>
    list.length === 0
      ? []
      : [{ name: '', connections: list.reduce((sum, each) => sum + each.connections, 0) }];
  expect(await excerpt()).not.toContain('secret');
  expect(clientsIn(await excerpt())).toEqual(lists.slice(9).map(unnamed));
  expect(clientsIn(await excerpt({ withClientNames: true }))).toEqual(lists.slice(9));
});
