import { expect, it } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { diagnose } from '../../../../src/checkers/diagnosis/diagnose.ts';
import { describeDiagnosis } from '../../../../src/cli/recordings/describe-diagnosis.ts';
import { Script } from '../message-script.ts';

function explain(script: Script, message: string, panicked?: string): string {
  script.add({ outcome: { result: 'failed', message, panicked } });
  const { header, lines } = readTape(script.text({ observed: ['applies'] }));
  const diagnosis = diagnose(header, lines, []);
  return diagnosis === null ? '' : describeDiagnosis(diagnosis).join('\n');
}

const apply = (n: string, index: number, command = 'x') => ({ n, apply: { index, command } });

it.each([false, true])('compares a save with all requests in progress (concurrent: %s)', (isConcurrent) => {
  const script = new Script()
    .add({ n: 'B', start: { index: 2, term: 0, isLeader: true } })
    .elect('A', 'B', 1)
    .save('B', 1, 'A', 1);
  if (isConcurrent) script.arrive(script.append('A', 'B', 1, [0, 0], [1, 1]));
  const call = script.append('A', 'B', 1, [0, 0], [1]);
  script
    .arrive(call)
    .save('B', 1, 'A', 2)
    .answer(call)
    .add(apply('B', 2), apply('A', 2, 'y'));
  const text = explain(script, 'apply error: commit index=2 server=0 y != server=1 x');
  expect(text).toMatch(/History of index 2 on B.*History of index 2 on A/s);
  expect(text.includes('B saved a log ending at 2 for a request ending at 1')).toBe(!isConcurrent);
});

it('explains the apply that the tester names, with the save that emptied the snapshot', () => {
  const saves = [80, 0, 0].map((snapshotBytes) => ({ n: 'B', saved: { term: 1, last: 10, snapshotBytes } }));
  const script = new Script()
    .add(...saves, apply('A', 3))
    .restart('B')
    .add(apply('B', 10));
  expect(explain(script, 'apply error: server 1 apply out of order, expected index 1, got 10')).toMatch(
    /B applied index 10, but the tester expected index 1.*0\.002 s[\w ]+an empty snapshot.*restarted/s,
  );
});

it.each([
  ["apply error: server 1 snapshot doesn't match m.SnapshotIndex", true],
  ['snapshot decode error', false],
  ['nil snapshot', false],
])('lists the snapshots for "%s"', (message, isNodeNamed) => {
  const script = new Script();
  script.finish(script.send('A', 'B', 'InstallSnapshot', { term: 1, lastIncludedIndex: 9 }));
  const text = explain(script.add({ n: 'B', apply: { index: 0, isSnapshot: true } }), message);
  expect(text).toMatch(/received snapshot 9 from A.*delivered snapshot 0/s);
  expect(/no +B /.test(text)).toBe(isNodeNamed);
});

it('reports a restart before a panic unless the node has applied an entry since', () => {
  const script = () => new Script().restart('A').restart('B').add(apply('A', 1)).wait(100);
  expect(explain(script(), 'panic: x').match(/\w had restarted \S+ s/g)).toEqual(['B had restarted 0.1 s']);
  expect(explain(script(), 'panic: x', 'A').match(/History of \w|had restarted/g)).toEqual(['History of A']);
});

it('lists the restart and the sizes of snapshots before an early exit', () => {
  const script = new Script()
    .add({ n: 'B', saved: { term: 1, last: 9, snapshotBytes: 80 }, first: 10 })
    .restart('B');
  const id = 'snapshot';
  script.add(
    {
      n: 'A',
      send: id,
      to: 'B',
      type: 'InstallSnapshot',
      body: { term: 1, lastIncludedIndex: 9 },
      fields: { Data: '70 bytes' },
    },
    { n: 'B', recv: id },
    { n: 'B', apply: { index: 9, isSnapshot: true, bytes: 0 } },
  );
  expect(explain(script, 'the test process ended early (exit status 1)')).toMatch(
    /snapshot of 80 bytes.*restarted with a compacted log.*received snapshot 9 \(70 bytes\).*delivered snapshot 9 \(0 bytes\)/s,
  );
});
