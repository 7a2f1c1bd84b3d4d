// The Write and Logs drawings of entries that a node only reported as durable.
import { expect, it, onTestFinished } from 'vitest';
import { compareLogs } from '../../../../src/drawings/logs/log-differences.ts';
import { typedProgress } from '../../../../src/drawings/write/write-progress.ts';
import { logsSentences } from '../../../../src/renderer/features/log/logs-text.ts';
import {
  writeLabels,
  writeNotes,
  writeTitle,
} from '../../../../src/renderer/features/sequences/write-text.ts';
import { openMemoryBackend } from '../../backend/memory-launches.ts';
import { allUp, host, leaderId, run, view, watch } from '../../backend/watch-backend.ts';

/** `nF` in a script is the only running follower. */
let follower = 0;

async function play(script) {
  for (const line of script.split(', ')) await run(line.replace('nF', `n${follower}`));
}

async function open(script) {
  await watch(await openMemoryBackend({}));
  onTestFinished(() => host.close());
  await allUp();
  const [killed, other] = [1, 2, 3].filter((id) => id !== leaderId());
  follower = other;
  await play(`kill n${killed}, set a 1, ${script}`);
}

const progressOf = (key) =>
  typedProgress(
    view,
    view.writes.findLast((write) => write.key === key),
  );
const caption = (key) => `${writeTitle(progressOf(key))} ${writeNotes(progressOf(key))}`.trim();
const risks = () =>
  compareLogs(view).nodes.flatMap((log) => log.risks.filter(({ kind }) => kind === 'unwritten'));
const lie = () => `had reported it as durable. No fsync had written it on n${follower}.`;

it('marks exactly the entries whose fsync lied', async () => {
  await open('fault nF sync-lies, set b 2, set c 3, fault nF clear, set d 4');
  await expect.poll(() => caption('d')).toMatch(/had it on disk\.$/);
  expect(caption('a')).toMatch(/had it on disk\.$/);
  expect(caption('b')).toContain(lie());
  const [first, last] = ['b', 'c'].map((key) => progressOf(key).entry.index);
  await expect.poll(risks).toEqual([{ kind: 'unwritten', first, last }]);
  expect(logsSentences(compareLogs(view))[0]).toBe(
    `n${follower} reported entries as durable that fsync did not write.`,
  );

  const progress = progressOf('b');
  const { stage, commit } = writeLabels(progress, 0);
  const marked = progress.stages.filter((each) => stage(each)[0] === 'fsync did not write');
  expect(marked).toMatchObject([{ kind: 'fsync', from: follower }]);
  expect(commit).toBe('Committed: 2 of 3 reports');
});

it('remembers the lie after a later fsync has written the entry', async () => {
  await open('fault nF sync-lies, set b 2');
  await expect.poll(risks).toHaveLength(1);
  await play('fault nF clear, fault nF sync-delay 1, set c 3');
  await expect.poll(risks).toEqual([]);
  expect(caption('b')).toContain(lie());
});

it('does not report the page cache of a sandbox as a disk', async () => {
  await watch(await openMemoryBackend({ sandbox: true }));
  onTestFinished(() => host.close());
  await play('timeout n1, settle, rule fsync-before-reply off, set b 2, settle');
  const { entries } = await host.call('node:entries', { nodeId: 2, from: 1, count: 2 });
  expect(entries.at(-1).life.isSyncSkipped).toBe(true);
});
