// playground --lesson publishes no lesson that YAML misreads.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { readAddedLesson } from '../../../src/cli/panel/playground.ts';

function publish(step: string) {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-playground-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'week.lesson.yaml');
  writeFileSync(file, `title: Week\nsandbox: paper\nsteps:\n  - ${step}\n`);
  return readAddedLesson(file, true);
}

const question = (options: string, answer: string) =>
  `ask: How many?\n    options: [${options}]\n    answer: ${answer}\n    because: A majority.`;

test.each([
  ['say: Entry #3 is stored', 'line 4: "#3 is stored" is a YAML comment'],
  [question('2, 3, 4', '3'), 'line 6: "answer: 3" selects option 3, which is "4"'],
  [question('Yes, it has a quorum, No', '1'), 'YAML splits "Yes, it has a quorum"'],
  ['say: Watch.\n      expect:n2 leads', '"expect:" is part of the text of "say"'],
  ['do: delete x\n      status', 'YAML joins the lines of "do"'],
])('%j is rejected', async (step, message) => {
  await expect(publish(step)).rejects.toThrow(message);
});

test.each(['say: "Entry #3 is stored"', question('2, 3, 4', '2 # by position'), '{ do: heal, expect: [] }'])(
  '%j is published',
  async (step) => {
    expect(await publish(step)).toMatchObject({ name: 'week', text: expect.stringContaining(step) });
  },
);
