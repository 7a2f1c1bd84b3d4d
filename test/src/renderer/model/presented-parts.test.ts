import { expect, test } from 'vitest';
import { type PresentedStep, presentedParts } from '../../../../src/renderer/model/presented-parts.ts';

const STEP: PresentedStep = {
  view: 'stage',
  isOverview: true,
  isSandbox: false,
  isInspecting: false,
  hasLanes: true,
  nodeCount: 3,
  heightPx: 378,
};

test.each<[Partial<PresentedStep>, boolean, string | null, string | null]>([
  [{}, true, 'below', 'narrow'],
  [{ heightPx: 280 }, true, 'beside', null],
  [{ nodeCount: 7 }, true, 'beside', null],
  [{ view: 'log' }, true, 'beside', null],
  [{ view: 'disk', isOverview: false }, true, 'beside', null],
  [{ view: 'metrics' }, true, null, 'wide'],
  [{ view: 'metrics', isOverview: false }, true, 'beside', null],
  [{ view: 'members', isInspecting: true }, true, 'below', null],
  [{ view: 'members', isInspecting: true, heightPx: 280 }, true, null, null],
  [{ view: 'log', isInspecting: true }, false, 'below', null],
  [{ view: 'clients', heightPx: 340 }, false, 'below', null],
  [{ view: 'clients', heightPx: 340, hasLanes: false }, true, 'below', null],
  [{ isSandbox: true }, true, 'beside', null],
])('a step with %j has nodes: %s, drawing: %s, charts: %s', (step, hasNodes, drawing, charts) => {
  expect(presentedParts({ ...STEP, ...step })).toEqual({ hasNodes, drawing, charts });
});
