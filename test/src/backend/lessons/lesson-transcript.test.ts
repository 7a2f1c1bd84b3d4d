// A lesson's lines bear the time of what they tell, and the lesson that of its last change.
import { expect, it } from 'vitest';
import { LessonTranscript } from '../../../../src/backend/lessons/lesson-transcript.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';

it('what is told later has its own time', () => {
  const transcript = new LessonTranscript(parseLesson('title: x\nsteps: [{ do: heal }]'), () => {});
  const outcome = { text: 'writes', held: true, afterMs: 500, instead: null };
  transcript.add({ step: 1, type: 'done', at: 1000, line: 'heal', ok: true, lines: [] });
  transcript.add({ step: 1, type: 'expected', at: 1500, written: 'writes', outcome });
  const { at, lines } = transcript.view;
  expect(lines.map((line) => line.at)).toEqual([1000, 1500]);
  expect(at).toBeGreaterThan(1500);
});
