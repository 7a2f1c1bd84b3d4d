// Plays and checks each example recording of the manual, and compares the verdict with the label of its code block.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { TapeError } from '../../../../src/analysis/recording/parse-line.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { RULE_TEXTS } from '../../../../src/checkers/recording/rules.ts';
import { Playback } from '../../../../src/playback/playback.ts';

const read = (name: string) => readFileSync(new URL(`../../../../docs/${name}`, import.meta.url), 'utf8');
const document = read('reference/recording-checks.md');
const pages = document + read('reference/recording-format.md') + read('guides/recordings.md');
const examples = Array.from(pages.matchAll(/```json (\w+)\n(.*?)```/gs), ([, verdict, text = '']) => {
  return { verdict, text };
});

function verdictOf(text: string): string {
  try {
    const tape = readTape(text);
    new Playback(tape).viewAt(Number.MAX_SAFE_INTEGER);
    const { verdict, findings } = judgeTape(tape);
    return findings[0]?.rule ?? verdict;
  } catch (error) {
    if (error instanceof TapeError) return 'invalid';
    throw error;
  }
}

test.each(examples)('example %#: $verdict', ({ verdict, text }) => {
  expect(verdictOf(text)).toBe(verdict);
});

test('every rule is described, and every verdict has an example', () => {
  for (const rule of Object.keys(RULE_TEXTS)) expect(document).toContain(`| \`${rule}\` |`);
  expect(examples.map(({ verdict }) => verdict)).toEqual(
    expect.arrayContaining(['ok', 'undecided', 'invalid', 'linearizable']),
  );
});
