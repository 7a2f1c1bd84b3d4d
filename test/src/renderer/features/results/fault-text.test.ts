// @vitest-environment node
import { expect, test } from 'vitest';
import { faultSentences } from '../../../../../src/renderer/features/results/fault-text.ts';

const slow = (peer) => ({
  kind: 'link',
  nodeId: 1,
  endedAt: null,
  links: [
    { nodeId: 1, fault: { peer, direction: 'both', effect: { kind: 'delay', delayMs: 30, jitterMs: 0 } } },
  ],
});
const kill = { kind: 'kill', nodeId: 3, endedAt: null };

test('up to three slow links are named, and more are counted', () => {
  const sentences = (faults) => faultSentences(faults, { nodes: [] });
  expect(sentences([2, 3, 4].map(slow))).toEqual([2, 3, 4].map((id) => `Link n1–n${id} is slowed by 30 ms.`));
  expect(sentences([...[2, 3, 4, 5].map(slow), kill])).toEqual(['4 links are slowed.', 'n3 was killed.']);
});
