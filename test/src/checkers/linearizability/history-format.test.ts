// Does docs/reference/history-format.md tell the truth? Its examples are checked, each against the verdict written beside it.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { checkText } from '../../../../src/checkers/linearizability/check-text.ts';
import { parseHistory } from '../../../../src/checkers/linearizability/parse-history.ts';

const document = readFileSync(
  new URL('../../../../docs/reference/history-format.md', import.meta.url),
  'utf8',
);
const blocks = [...document.matchAll(/```json(?: (\w+))?\n(.*?)```/gs)].map(([, verdict, text]) => ({
  verdict,
  text: text ?? '',
}));
const examples = blocks.filter((block) => block.verdict !== undefined);

test('the document has examples of both outcomes of a check', () => {
  expect([...new Set(examples.map((example) => example.verdict))].sort()).toEqual(['ok', 'violation']);
});

test.each(examples)('example %#: $verdict', ({ verdict, text }) => {
  expect(checkText(text).result).toBe(verdict);
});

test.each(blocks.filter((block) => block.verdict === undefined))('snippet %# can be read', ({ text }) => {
  expect(parseHistory(text).ok).toBe(true);
});
