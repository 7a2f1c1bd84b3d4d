// In a real-time lesson of an earlier release, a restart keeps its effect on a partition.
import { readFileSync } from 'node:fs';
import { expect, onTestFinished, test } from 'vitest';
import { parseLesson } from '../../src/shared/lessons/parse-lesson.ts';
import type { Outcome } from '../../src/shared/lessons/run-types.ts';
import { openMemoryBackend } from '../src/backend/memory-launches.ts';
import { findFixtures } from './fixture-files.ts';

test.each(findFixtures('partition-restart.yaml'))(
  '$name of $release meets every expectation',
  async ({ path }) => {
    const host = await openMemoryBackend();
    onTestFinished(() => host.close());
    await host.started;
    const unmet: Outcome[] = [];
    const end = await host.rehearse(parseLesson(readFileSync(path, 'utf8')), (event) => {
      if (event.type === 'expected' && !event.outcome.held) unmet.push(event.outcome);
    });
    expect([unmet, end]).toEqual([[], { held: true }]);
  },
);
