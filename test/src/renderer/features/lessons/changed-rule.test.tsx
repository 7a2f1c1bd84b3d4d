import { renderToStaticMarkup } from 'react-dom/server';
import { expect, test } from 'vitest';
import type { ChallengePrompt } from '../../../../../src/analysis/model/lesson-view.ts';
import { ChangedRule } from '../../../../../src/renderer/features/lessons/changed-rule.tsx';

test("an edited rule completes the editor's sentence, beside the paper's version", () => {
  const prompt = { rule: 'truncation', expression: 'true' } as ChallengePrompt;
  const text = renderToStaticMarkup(<ChangedRule prompt={prompt} />).replace(/<[^>]+>/g, '');
  expect(text).toMatch(
    /^A follower deletes .* if:In this cluster: true \(always\)In the paper \(§5.3\): hasConflict$/,
  );
});
