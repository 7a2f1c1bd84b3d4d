// The isolated lessons, on production nodes in memory.
import { readdirSync, readFileSync } from 'node:fs';
import { it } from 'vitest';
import { createSwitchableHost } from '../../../../src/backend/switchable-backend.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import type { Outcome } from '../../../../src/shared/lessons/run-types.ts';
import { eventually } from '../../../support/wait-until.ts';
import { openMemoryBackend } from '../memory-launches.ts';

const lessons = readdirSync('lessons')
  .filter((name) => name.endsWith('.lesson.yaml'))
  .map((name) => parseLesson(readFileSync(`lessons/${name}`, 'utf8')))
  .filter(({ isolated }) => isolated);

it.concurrent.for(lessons)(
  'meets every expectation of $title',
  async (lesson, { expect, onTestFinished }) => {
    const host = await openMemoryBackend({ nodes: lesson.nodes });
    onTestFinished(() => host.close());
    await host.started;
    const unmet: Outcome[] = [];
    const end = await host.rehearse(lesson, (event) => {
      if (event.type === 'expected' && !event.outcome.held) unmet.push(event.outcome);
    });
    expect([unmet, end]).toEqual([[], { held: true }]);
  },
);

it.concurrent("starts and restarts on an empty cluster, and keeps the user's keys", async ({
  expect,
  onTestFinished,
}) => {
  const own = await openMemoryBackend();
  const host = createSwitchableHost({ own, attach: () => Promise.reject(new Error('unused')) });
  onTestFinished(() => host.close());
  await own.started;
  const run = async (line: string) =>
    JSON.stringify((await host.call('console:execute', { line, confirmed: true })).lines);
  const reach = (stop: string) =>
    eventually(stop, async () => (await host.call('cluster:view', undefined)).lesson?.waitsFor === stop);
  await run('set balance mine');
  await host.call('lesson:start', { name: 'lost-update', step: 2 });
  await reach('answer');
  expect(await run('scan')).toContain('100');
  await host.call('lesson:restart', undefined);
  await reach('next');
  expect(await run('scan')).not.toMatch(/balance|lesson:/);
  await host.call('lesson:stop', undefined);
  expect(await run('get balance')).toContain('mine');
});
