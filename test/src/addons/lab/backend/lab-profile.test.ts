import { expect, test } from 'vitest';
import { describeLab, LAB_LIMITS } from '../../../../../src/addons/lab/backend/lab-profile.ts';
import { offered, SEPARATOR } from '../../../../../src/renderer/model/actions/action.ts';
import { nodeActions } from '../../../../../src/renderer/model/actions/node-actions.ts';
import { parseConsoleLine } from '../../../../../src/shared/console/grammar.ts';
import { modeRefusalOf } from '../../../../../src/shared/console/refusal.ts';
import { modeOf } from '../../../../../src/shared/mode.ts';
import { INFO } from '../../../renderer/memory-bridge.ts';
import { viewAfter } from '../../../renderer/sample-view.ts';

const view = viewAfter();
const lab = modeOf({ ...INFO, addon: describeLab({ command: 'node', ratePerSecond: 1 }) }, view);

test.each([
  ['fault n2 clear', undefined],
  ['fault n2 clear --disk', LAB_LIMITS.disks],
  ['member add', LAB_LIMITS.members],
  ['undo', LAB_LIMITS.sandbox],
  ['campaign n1', LAB_LIMITS.other],
])('"%s" is rejected with: %s', (line, reason) => {
  expect(modeRefusalOf(parseConsoleLine(line).command, lab)?.reason).toBe(reason);
});

test('a menu omits unsupported actions with their submenus and separators', () => {
  const entries = offered([SEPARATOR, ...nodeActions(lab, view, view.nodes[0])], lab, view);
  expect(entries.map((entry) => ('label' in entry ? entry.label : '-')).join()).toBe(
    'Kill,Pause,Wipe and restart,-,Cut link,Remove all faults of n1',
  );
});
