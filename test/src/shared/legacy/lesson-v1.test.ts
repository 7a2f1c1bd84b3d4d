// A lesson in format 1 keeps its meaning.
import { expect, test } from 'vitest';
import { initialView } from '../../../../src/analysis/reducer/reduce.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import { removeSolutions } from '../../../../src/shared/lessons/remove-solutions.ts';
import { fillCommand, fillText } from '../../../../src/shared/lessons/texts.ts';
import { sampleProcess } from '../../backend/sample-values.ts';

const processes = [1, 2, 3].map((id) => sampleProcess(id, id === 1 ? 'running' : 'crashed'));
const seen = { view: initialView({ clusterId: 'c', at: 0, processes }) };

test.each([
  [1, ['n2 and n32, n2 and n30', 'set n22 x']],
  [2, ['n3, n2 and n3', 'set n3 x']],
])('a digit after the variable "dead" in format %i gives %j, also in a handout', (format, filled) => {
  const steps = [{ say: '$dead2, $dead0', do: 'set $dead2 x' }];
  const lesson = parseLesson(JSON.stringify({ title: 'Digits', format, steps }));
  for (const {
    steps: [step],
  } of [lesson, parseLesson(removeSolutions(lesson, () => {}))])
    expect([fillText(step.say, seen), fillCommand(step.do[0], seen)]).toEqual(filled);
});
