// The drills, on production nodes in memory and in virtual time.
import { readdirSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { lessonRefusal } from '../../../../src/backend/cluster/unsupported.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { openMemoryBackend } from '../memory-launches.ts';

const DRILLS = readdirSync('lessons').filter((file) => file.startsWith('drill-'));

const read = (file: string) => parseLesson(readFileSync(`lessons/${file}`, 'utf8'));

it('offers on etcd only the drill whose fault and symptoms etcd supports', () => {
  expect(DRILLS.filter((file) => lessonRefusal('etcd', read(file)) === null)).toEqual([
    'drill-timeouts.lesson.yaml',
  ]);
  expect(lessonRefusal('etcd', read('drill-no-leader-warning.lesson.yaml'))).toContain('dropped messages');
});

it.each(DRILLS)('%s shows its symptoms, and its remedy works', (file) =>
  inVirtualTime(1, async () => {
    const lesson = read(file);
    const host = await openMemoryBackend({ isStandIn: true });
    try {
      await host.started;
      const failures: unknown[] = [];
      const { held } = await host.rehearse(lesson, (event) => {
        if (event.type === 'expected' && !event.outcome.held) failures.push(event.outcome);
        if (event.type === 'done' && !event.ok) failures.push(event);
      });
      expect({ failures, held }).toEqual({ failures: [], held: true });
    } finally {
      await host.close();
    }
  }),
);
