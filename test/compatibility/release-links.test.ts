// Sandbox links of earlier releases replay with the messages and the final state that they had in those releases.
// Links and saved lessons name messages by ID, so one added, removed or reordered message changes their meaning.
// If a test fails, restore the behavior for that link version. Do not regenerate the fixture.
import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { upgradeLine } from '../../src/shared/legacy/console-v1.ts';
import { decodeSandbox } from '../../src/shared/link-format.ts';
import { findFixtures, LINK_SUFFIX, readExpected } from './fixture-files.ts';
import { createLink, type ExpectedLink, openLink, transcribeLink } from './link-summary.ts';

const CONTEXT_LINES = 8;

describe.each(findFixtures(LINK_SUFFIX))('$name of $release', ({ release, name, path }) => {
  const link = readFileSync(path, 'utf8').trim();
  const expected = readExpected<ExpectedLink>(release, name);
  // The fixture of an old link names each move and request by its line in the old syntax.
  const upgraded = (text: string): string =>
    /^[12]\./.test(link)
      ? text.replace(/^(!?)(\w.*?)(?=(?<! ): |$)/, (_, failed, line) => failed + upgradeLine(line))
      : text;
  const { scenario } = expected;
  const transcript = expected.transcript.map(upgraded);
  const { pending, finished } = expected.state;
  const state = { ...expected.state, pending: pending.map(upgraded), finished: finished.map(upgraded) };

  test('every move causes the same messages', async () => {
    const actual = await transcribeLink(link);
    // One extra message changes every later ID, so the comparison ends shortly after the first difference.
    const first = transcript.findIndex((line, index) => line !== actual[index]);
    const end = first === -1 ? undefined : first + CONTEXT_LINES;
    expect(actual.slice(0, end)).toEqual(transcript.slice(0, end));
  });

  test('the link opens with the same final state', async () => {
    expect(await openLink(link)).toEqual(state);
  });

  // A link stores the moves that Play made, but a lesson can contain `play` itself.
  if (!name.startsWith('link-play-')) return;
  test('Play chooses the same moves', async () => {
    expect(decodeSandbox(await createLink(scenario)).moves).toEqual(decodeSandbox(link).moves);
  });
});
