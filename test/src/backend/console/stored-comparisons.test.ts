// A line has the same result on a cluster, in a sandbox and in a lesson. Stored links and lessons keep their earlier results.
import { expect, onTestFinished, test } from 'vitest';
import { parseConsoleLine } from '../../../../src/shared/console/grammar.ts';
import { withTextModifier } from '../../../../src/shared/legacy/console-v2.ts';
import { describeLesson } from '../../../../src/shared/lessons/describe-lesson.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { readRecord } from '../../../../src/shared/lessons/read-work.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { encodeWork } from '../../../../src/shared/lessons/work-format.ts';
import { encode } from '../../../../src/shared/link-format.ts';
import { lessonOf, workOn } from '../../shared/lessons/sample-work.ts';
import { openMemoryBackend } from '../memory-launches.ts';
import { openSandbox } from '../steps/sandbox.ts';

const LINES = [
  'bulk-set {"k":{"a":1e1,"b":2},"n":1}',
  'txn if k = {"b":2,"a":10} then set branch then1 else set branch else1',
  'cas n 1 2',
];
const READ = 'get branch n';
const BY_VALUE = 'get branch: "then1" get n: 2';
const BY_TEXT = 'get branch: "else1" get n: "2"';

async function openCluster() {
  const host = await openMemoryBackend();
  onTestFinished(() => host.close());
  await host.started;
  const run = async (line) =>
    (await host.call('console:execute', { line })).lines.map(({ text }) => text).join(' ');
  return { host, run };
}

async function readInSandbox({ host, run }): Promise<string> {
  await run(READ);
  await run('settle');
  return (await host.call('cluster:view', undefined)).step.finished.at(-1).text;
}

test.each([
  ['', BY_VALUE],
  ['by-text ', BY_TEXT],
])('typed lines with the prefix %j', async (prefix, result) => {
  const { run } = await openCluster();
  for (const line of LINES) await run(prefix + line);
  expect(await run(READ)).toBe(result);
});

test('a JSON request can ask for a comparison by text', async () => {
  const { run } = await openCluster();
  await run(LINES[0]);
  const cas = '{"command":"cas","key":"k","expected":{"a":10,"b":2},"value":1';
  expect(await run(`${cas},"by_text":true}`)).toMatch(/^Not applied/);
  expect(await run(`${cas}}`)).toBe('OK');
});

test.each([
  [3, BY_TEXT],
  [4, BY_VALUE],
])('a link in version %i and its copy', async (version, result) => {
  const moves = ['timeout n1', ...LINES].flatMap((line) => [line, 'settle']);
  const [original, copy] = [await openSandbox(), await openSandbox()];
  await original.host.call('sandbox:load', { link: encode(version, JSON.stringify([3, 'paper', ...moves])) });
  const fragment = await original.host.call('link:create', undefined);
  expect(fragment).toMatch(/^sandbox=4\./);
  await copy.host.call('sandbox:load', { link: fragment.slice('sandbox='.length) });
  expect([await readInSandbox(original), await readInSandbox(copy)]).toEqual([result, result]);
});

test.each([
  [2, BY_TEXT],
  [3, BY_VALUE],
])('a lesson in format %i on a running cluster', async (format, result) => {
  const { host, run } = await openCluster();
  const text = JSON.stringify({
    title: 'A',
    format,
    steps: [{ do: [...LINES, 'set done 1'] }, { say: 'Done.' }],
  });
  await host.call('lesson:start', { text, onOwnCluster: true });
  await host.call('lesson:next', {});
  await expect.poll(() => run('get done'), { timeout: 20_000 }).not.toBe('(nil)');
  expect(await run(READ)).toBe(result);
});

test.each([
  [1, BY_TEXT],
  [2, BY_TEXT],
  [3, BY_VALUE],
])("a reader's moves in a sandbox lesson in format %i", async (format, result) => {
  const steps = [
    { do: ['timeout n1', 'settle'] },
    { goal: 'Compare.', solution: ['kill n3'], expect: 'n3 is dead' },
  ];
  const sandbox = await openSandbox(3, format === 1 ? 'legacy-paper' : 'paper');
  const { host, view, execute } = sandbox;
  await host.call('lesson:start', { text: JSON.stringify({ title: 'A', format, sandbox: 'paper', steps }) });
  while ((await view()).lesson.stop?.prompt.kind !== 'challenge') await host.call('lesson:next', {});
  for (const line of LINES.flatMap((each) => [each, 'settle'])) await execute(line);
  expect(await readInSandbox(sandbox)).toBe(result);
});

test.each([
  'at $leader cas k $term x',
  'txn set a 1; cas k true false',
  'txn if a exists then get a else cas k [1] x',
  'at n2 txn if k != 1.0 then get k',
  '{"command":"cas","key":"k","expected":{"a":1},"value":1}',
])('the stored line %s gets the modifier once', (line) => {
  expect(withTextModifier(withTextModifier(line))).toBe(`by-text ${line}`);
  expect(parseConsoleLine(withTextModifier(line.replace('$leader', 'n1'))).ok).toBe(true);
});

test.each([
  'cas lock me you',
  'cas k 1 --absent',
  'txn if k = on then incr n',
  'legacy cas k 1 2',
  '# cas k 1 2',
])('the stored line %s stays as it is', (line) => expect(withTextModifier(line)).toBe(line));

test('a lesson in format 2 gets the modifier only in memory', () => {
  const lessonIn = (format: number) =>
    parseLesson(JSON.stringify({ title: 'A', format, sandbox: 'paper', steps: [{ do: LINES }] }));
  expect(lessonIn(2).steps[0].do[2]).toBe('by-text cas n 1 2');
  expect(removeSolutions(lessonIn(2), () => {})).not.toContain('by-text');
  expect(describeLesson(lessonIn(2)).version).toBe(describeLesson(lessonIn(3)).version);
});

test.each([
  [3, 'by-text cas n 1 2'],
  [4, 'cas n 1 2'],
])('a move of work in version %i is read as %s', (version, line) => {
  const lesson = lessonOf([{ goal: 'Swap.', solution: 'cas n 1 2', expect: 'no violation' }]);
  const moves = [{ line: 'cas n 1 2', ok: true }];
  const work = {
    ...workOn(lesson, {}, { 1: { attempts: [{ moves, isSolved: true, at: 1 }] } }),
    current: moves,
  };
  const { current, revisions } = readRecord(version + encodeWork(work).slice(1), lesson);
  expect([current[0].line, revisions[0].tasks[0].work.attempts[0].moves[0].line]).toEqual([line, line]);
});
