// The backend on the memory host, with production nodes and as a sandbox.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { leaderOf } from '../../../src/analysis/model/leader.ts';
import { lessonFiles } from '../../../src/backend/lessons/lesson-files.ts';
import { createMemoryBackend } from '../../../src/backend/memory-backend.ts';
import { actionText } from '../../../src/shared/action-text.ts';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';

async function open(options: { sandbox?: true; nodes?: number }) {
  const host = await createMemoryBackend({
    host: 'browser',
    version: '0.0.0',
    runtime: 'test',
    system: 'test',
    lessons: lessonFiles('lessons'),
    isStandIn: true,
    seed: 1,
    ...options,
  });
  onTestFinished(() => host.close());
  await host.started;
  const view = () => host.call('cluster:view', undefined);
  /** Runs the commands, and returns the text of their replies. */
  const run = async (...commands: string[]) => {
    const texts: string[] = [];
    for (const line of commands) {
      const { ok, lines } = await host.call('console:execute', { line, confirmed: true });
      texts.push(...lines.map(({ text }) => text));
      if (!ok) throw new Error(`${line}: ${texts.at(-1)}`);
    }
    return texts.join('\n');
  };
  return { host, view, run };
}

it('elects a leader of production nodes, and keeps a write when that leader is killed', async () => {
  const { view, run } = await open({});
  const leaderId = async () => leaderOf(await view())?.process.nodeId ?? 0;
  await expect.poll(leaderId).not.toBe(0);
  const first = await leaderId();
  await run('set colour black', `kill n${first}`);
  await expect.poll(async () => [0, first].includes(await leaderId())).toBe(false);
  expect(await run('get colour')).toContain('black');
  await expect(run('rule one-vote off')).rejects.toThrow('only in a sandbox');
});

it('reports a sandbox as simulated, without a pid, a path or a signal', async () => {
  const { host, view, run } = await open({ sandbox: true });
  const texts: string[] = [];
  host.onBatch(({ items }) => {
    for (const item of items) if (item.type === 'clusterAction') texts.push(actionText(item.action));
  });
  texts.push(await run('timeout n1', 'settle', 'pause n2', 'kill n3', 'status'));
  const { nodes } = await view();
  expect(host.info).toMatchObject({ isInMemory: true, isSandbox: true, dataDir: '' });
  for (const { process } of nodes) expect(process).toMatchObject({ isSimulated: true, pid: 0, dataDir: '' });
  expect(nodes[2]?.process.exit?.reason).toBe('killed (simulated)');
  expect(texts).toContain('Killed n3 (simulated)');
  expect(texts.join('\n')).not.toMatch(/SIG[A-Z]|pid|127\.0\.0\.1/);
});

it('keeps unsynced entries through a kill and drops them in a power cut', async () => {
  const { host, run } = await open({ sandbox: true });
  const lastIndexOf = async (nodeId: number) =>
    (await host.call('node:entries', { nodeId, from: 1, count: 1 })).lastIndex;
  await run('timeout n1', 'settle', 'set synced 1', 'settle');
  await run('rule fsync-before-reply off', 'set unsynced 1', 'settle', 'kill n2', 'restart n2');
  expect(await lastIndexOf(2)).toBe(2);
  await run('power-cut n2', 'restart n2');
  expect(await lastIndexOf(2)).toBe(1);
  await run('rule fsync-before-reply on', 'set later 1', 'settle', 'power-cut n3', 'restart n3');
  expect(await lastIndexOf(3)).toBe(3);
});

it('rejects a sandbox of an unsupported size', async () => {
  await expect(open({ sandbox: true, nodes: 8 })).rejects.toThrow('A sandbox has 3 to 7 nodes.');
});

const sandboxLessons = readdirSync('lessons')
  .filter((name) => name.endsWith('.lesson.yaml'))
  .map((name) => ({ name, lesson: parseLesson(readFileSync(join('lessons', name), 'utf8')) }))
  .filter(({ lesson }) => lesson.sandbox);

it.each(sandboxLessons)('meets every expectation of $name', async ({ lesson }) => {
  const { host } = await open({ sandbox: lesson.sandbox || undefined, nodes: lesson.nodes });
  const outcomes: { held: boolean }[] = [];
  const end = await host.rehearse(lesson, (event) => {
    if (event.type === 'expected') outcomes.push(event.outcome);
  });
  expect(outcomes.filter(({ held }) => !held)).toEqual([]);
  expect([end.held, outcomes.length > 0]).toEqual([true, true]);
});
