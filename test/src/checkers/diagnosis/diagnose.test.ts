// The Go fixture has a planted bug for each link. These tests cover the cases in which a link must not be blamed.
import { expect, it } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { diagnose } from '../../../../src/checkers/diagnosis/diagnose.ts';
import { describeLinks } from '../../../../src/checkers/diagnosis/diagnosis-text.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Script } from '../message-script.ts';

function explain(
  script: Script,
  outcome: object | null = { result: 'failed' },
  observed = ['applies', 'starts', 'waits'],
) {
  if (outcome !== null) script.add({ outcome });
  const tape = readTape(script.text({ observed }));
  const diagnosis = diagnose(tape.header, tape.lines, judgeTape(tape).findings);
  const last = diagnosis && describeLinks(diagnosis).at(-1);
  return diagnosis && { ...diagnosis, last: `${last?.link} ${last?.status}`, text: last?.text };
}

const FAILED = { wait: { id: 1, over: true, isMet: false } };

/** A leads term 1, and the tester waits for all nodes to apply x at index 1. */
function started() {
  return new Script()
    .elect('A', 'B', 1)
    .add({ wait: { id: 1, for: 'agreement', command: 'x', servers: 3 } })
    .add({ n: 'A', start: { command: 'x', index: 1, term: 1, isLeader: true } });
}

/** A sends entry 1 to both followers every 100 ms. */
function replicate(script: Script, rounds: number, commit: number) {
  for (let round = 0; round < rounds; round++) {
    for (const to of 'BC') script.finish(script.append('A', to, 1, [0, 0], [1], round === 0 ? 0 : commit));
    script.wait(100);
  }
  return script;
}

const applied = (nodes: string, index = 1) => [...nodes].map((n) => ({ n, apply: { index, command: 'x' } }));

it('explains nothing in a test that passed', () => {
  expect(explain(replicate(started(), 20, 0), { result: 'passed' })).toBeNull();
});

it('names the node that never applied a committed entry', () => {
  const script = replicate(started(), 20, 1).add(...applied('AB'), FAILED);
  expect(explain(script)).toMatchObject({ last: 'apply broken', broken: { node: 'C' }, cause: null });
});

it.each([
  [150, 'commitStayed'],
  [1500, 'processStalled'],
])('after a process pause of %i ms, reports %s', (stalledMs, kind) => {
  const script = replicate(started().wait(stalledMs).add({ stalledMs }), 20, 0);
  expect(explain(script.add(FAILED))?.broken?.evidence.kind).toBe(kind);
});

it.each([
  ['a recorded pause', (script: Script) => script.add({ stalledMs: 450 }), 'processStalled'],
  ['a silence of all nodes', (script: Script) => script.append('A', 'C', 1), 'recordingSilent'],
  ['a silence of the leader', () => {}, 'deposed'],
])('explains an election that follows %s', (_name, resume, kind) => {
  const script = replicate(started(), 1, 0).wait(400);
  resume(script);
  script.elect('B', 'C', 2).wait(1800);
  script.finish(script.append('B', 'C', 2));
  expect(explain(script.add(FAILED))?.links.at(-1)?.evidence.kind).toBe(kind);
});

it('recognizes a leader that wins the same term again after a restart', () => {
  const script = replicate(new Script().elect('A', 'B', 1), 1, 0);
  for (const n of 'ABC') script.add({ n, life: 'dead' }, { n, life: 'up' });
  replicate(script.wait(200).elect('A', 'B', 1), 3, 0);
  expect(explain(script)?.last).toBe('leadership held');
});

it('does not blame applies that the recorder could not see', () => {
  const script = replicate(started(), 20, 1).add(FAILED);
  expect(explain(script, { result: 'failed' }, ['starts', 'waits'])).toMatchObject({
    last: 'apply notObserved',
    broken: null,
  });
});

it.each([
  [5, 'commit undecided'],
  [20, 'commit broken'],
])('after %i rounds without a commit, reports %s', (rounds, last) => {
  expect(explain(replicate(started(), rounds, 0).add(FAILED))?.last).toBe(last);
});

it('does not blame a wait that a panic or the time limit interrupted', () => {
  expect(explain(replicate(started(), 20, 0), { result: 'unfinished' })?.broken).toBeNull();
  expect(explain(replicate(started(), 60, 0), { result: 'failed', message: 'panic: x' })?.broken).toBeNull();
});

it('does not blame a link if a message was not understood', () => {
  const script = replicate(started(), 20, 0);
  script.send('A', 'B', 'Commit', { term: 1 });
  expect(explain(script.add(FAILED))).toMatchObject({ last: 'campaign notObserved', broken: null });
});

it('does not blame a follower whose requests were lost', () => {
  const script = started();
  for (let round = 0; round < 20; round++) {
    script.finish(script.append('A', 'B', 1, [0, 0], [1]));
    script.add({ lost: script.append('A', 'C', 1, [0, 0], [1]).id }).wait(100);
  }
  expect(explain(script.add(FAILED))).toMatchObject({ last: 'replication undecided', broken: null });
});

const CONFLICT = { result: 'failed', message: 'apply error: commit index=1 server=2 y != server=0 x' };
const OTHER_APPLY = { n: 'C', apply: { index: 1, command: 'y' } };

it.each([
  ['C', 'acceptedWithoutPreviousEntry'],
  ['B', undefined],
])('relates a skipped log check on %s to a wrong apply only on that node', (node, rule) => {
  const script = started();
  script.finish(script.append('A', node === 'C' ? 'B' : 'C', 1, [0, 0], [1])).add(...applied('A'));
  script.finish(script.append('A', node, 1, [1, 1], [], 1)).add(OTHER_APPLY);
  expect(explain(script, CONFLICT)?.cause?.rule).toBe(rule);
});

it.each([
  ['dead', 'termGoesBack'],
  ['wiped', undefined],
])('names a restart without saved state as the cause unless the disk was lost: %s', (life, rule) => {
  const script = replicate(started(), 2, 1).add(...applied('A'));
  script.restart('B', life).restart('C', life).elect('C', 'B', 1).add(OTHER_APPLY);
  expect(explain(script, CONFLICT)?.cause?.rule).toBe(rule);
});

it.each([
  [1, 'termGoesBack'],
  [2, undefined],
])('blames an election only for a command applied at its own index (Start returned %i)', (index, rule) => {
  const script = replicate(started(), 2, 1).add(...applied('A'));
  script.restart('B').restart('C').elect('C', 'B', 1);
  script.add({ n: 'C', start: { command: 'y', index, term: 1, isLeader: true } }, OTHER_APPLY);
  const diagnosis = explain(script, CONFLICT);
  expect(diagnosis?.cause?.rule).toBe(rule);
  expect(diagnosis?.text?.includes(`Start returned index ${index} for the command that C applied`)).toBe(
    index === 2,
  );
});

it.each([
  ['B', 'leaderWithoutMajority'],
  ['C', undefined],
])('blames an election only if the two nodes had different entries (%s received the entry)', (to, rule) => {
  const script = new Script().elect('A', 'B', 1);
  script.add({ n: 'A', start: { command: 'x', index: 1, term: 2, isLeader: true } });
  script.finish(script.append('A', to, 2, [0, 0], [2])).add(...applied('A'), OTHER_APPLY);
  expect(explain(script, CONFLICT)?.cause?.rule).toBe(rule);
});

it.each([
  [200, true],
  [100, false],
])('compares heartbeats every %i ms with the election timeout', (ms, isOneEnough) => {
  const script = new Script().add({ wait: { id: 1, for: 'agreement', command: 'x', servers: 3 } });
  for (let term = 1; term < 8; term += 2) {
    script.elect('A', 'B', term);
    for (let round = 0; round < 3; round++) script.finish(script.append('A', 'B', term)).wait(ms - 4);
    script.add({ lost: script.append('A', 'B', term).id }).wait(350 - ms);
    script.finish(script.ask('B', 'A', term + 1), false);
  }
  const text = explain(script.add(FAILED))?.text;
  expect(text).toContain(`about ${ms} ms apart, and a follower campaigned after 350 ms`);
  expect(text?.includes('one lost heartbeat')).toBe(isOneEnough);
});

it.each([
  ['B', 'snapshotErased'],
  ['C', undefined],
])('relates a snapshot that %s erased only to its own gap after a restart', (n, rule) => {
  const script = replicate(started(), 2, 1).add(...applied('B'));
  for (const snapshotBytes of [20, 0]) script.add({ n, saved: { term: 1, snapshotBytes } });
  script.restart('B').add(...applied('B', 2), {
    outcome: {
      result: 'failed',
      message: 'apply error: server 1 apply out of order, expected index 1, got 2',
    },
  });
  const tape = readTape(script.text().replaceAll('"B"', '"S1"'));
  const diagnosis = diagnose(tape.header, tape.lines, judgeTape(tape).findings);
  expect([diagnosis?.broken?.node, diagnosis?.cause?.rule]).toEqual(['S1', rule]);
});

it('keeps an unrelated violation apart from the cause', () => {
  const script = replicate(started(), 20, 1).add(...applied('AAB'), FAILED);
  expect(explain(script)).toMatchObject({
    broken: { node: 'C' },
    cause: null,
    others: [{ rule: 'applyRepeated' }],
  });
});

it('explains an apply error by the apply that the tester rejected', () => {
  const script = replicate(started(), 2, 1).add(...applied('B', 2));
  expect(
    explain(script, { result: 'failed', message: 'apply error: server 1 apply out of order 2' }),
  ).toMatchObject({
    last: 'apply broken',
    broken: { evidence: { rule: 'applyOutOfOrder' } },
    cause: null,
  });
});

it.each(['got index 2 but expected 1', 'apply error: commit index=1 server=0 12 != server=2 11'])(
  'does not blame an apply that is out of order for "%s"',
  (message) => {
    const script = replicate(started(), 2, 1).add(...applied('B', 2));
    expect(explain(script, { result: 'failed', message })).toMatchObject({ broken: null, cause: null });
  },
);

it.each([
  ['split votes', 0, { voted: 20, none: 0 }],
  ['rejections without a reason', 1, { voted: 0, none: 20 }],
])('tells whether Figure 2 required %s', (_name, offset, rejections) => {
  const script = new Script().add({ wait: { id: 1, for: 'leader' } });
  for (let term = 1; term < 20; term += 2)
    script
      .finish(script.ask('A', 'B', term), false)
      .wait(100)
      .finish(script.ask('B', 'A', term + offset), false)
      .wait(300);
  expect(explain(script.add(FAILED))?.broken?.evidence).toMatchObject({ kind: 'noWinner', rejections });
});

it('takes the wait from the message of the tester if the recording has none', () => {
  const outcome = { result: 'failed', message: 'expected one leader, got none' };
  expect(explain(new Script().add({ action: 'begin' }).wait(5000), outcome, [])?.last).toBe(
    'campaign broken',
  );
});

it.each([
  ['info', 'commit broken'],
  ['ok', undefined],
])('treats a write that ends with %s as the wait of a run without a tester', (type, last) => {
  const write = { process: 'c1', f: 'write', key: 'k', value: 1 };
  const script = new Script().add(...[...'ABC'].map((n) => ({ n, life: 'up' }))).elect('A', 'B', 1);
  replicate(script.add({ ...write, type: 'invoke' }), 30, 0).add({ ...write, type });
  expect(explain(script, null, [])?.last).toBe(last);
});

it('blames replication if a follower rejects every leader until it starts an election', () => {
  const script = new Script().add({ wait: { id: 1, for: 'agreement', command: 'x', servers: 3 } });
  for (let term = 1; term < 8; term += 2) {
    script.elect('A', 'B', term).add({ n: 'A', start: { command: 'x', index: 20, term, isLeader: true } });
    for (let previous = 19; previous > 14; previous--)
      script.finish(script.append('A', 'C', term, [previous, 1], [term]), false).wait(80);
    script.finish(script.ask('C', 'A', term + 1), false);
  }
  expect(explain(script.add(FAILED))?.broken).toMatchObject({
    link: 'replication',
    evidence: { follower: 'C', firstIndex: 19, lastIndex: 15, repeats: 3 },
  });
});

it.each([
  ['cmd y missing in [x]', 'append'],
  ['too many RPCs (90) for 1 second of idleness', undefined],
])('blames a reused index only if the tester checked it: %s', (message, link) => {
  const script = started().add({ n: 'A', start: { command: 'y', index: 1, term: 1, isLeader: true } });
  expect(explain(replicate(script, 20, 0), { result: 'failed', message })?.broken?.link).toBe(link);
});

it.each([
  ['1 committed but no majority', 'commit'],
  ['expected no leader among connected servers, but 0 claims to be leader', 'election'],
])('explains "%s" by what an isolated node did', (message, link) => {
  const script = new Script()
    .add({
      cut: [
        ['A', 'B'],
        ['A', 'C'],
        ['B', 'C'],
      ],
    })
    .wait(500);
  script.append('A', 'B', 1);
  script.add({ n: 'A', start: { command: 'x', index: 1, term: 1, isLeader: true } }, ...applied('A'));
  expect(explain(script, { result: 'failed', message })?.broken).toMatchObject({ link, node: 'A' });
});

it("blames a stuck handler when Go's time limit ends the test", () => {
  const script = new Script().elect('A', 'B', 1);
  script.arrive(script.append('A', 'B', 1)).wait(5000);
  const outcome = { result: 'failed', message: 'panic: test timed out after 40s' };
  expect(explain(script, outcome)?.broken).toMatchObject({ link: 'handlers', node: 'B' });
});
