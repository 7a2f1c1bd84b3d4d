// @vitest-environment node
import { expect, test } from 'vitest';
import { delayMsMax, linkTroublesIn } from '../../../../../src/analysis/timeline/link-faults.ts';
import { OutlineBuilder } from '../../../../../src/analysis/timeline/outline.ts';
import { START, statusItem, viewAfter } from '../../sample-view.ts';

test('a link that was slowed before the tape begins is known to be slow', () => {
  const effect = { kind: 'delay', delayMs: 50, jitterMs: 0 } as const;
  const faults = { disk: [], links: [{ id: 'slow', peer: 2, direction: 'both', effect }] } as const;
  const view = viewAfter(statusItem(1, { faults, at: START + 1 }));
  const { marks, from } = OutlineBuilder.from(view).outline();
  expect(delayMsMax(linkTroublesIn(marks), from, from + 1)).toBe(50);
});
