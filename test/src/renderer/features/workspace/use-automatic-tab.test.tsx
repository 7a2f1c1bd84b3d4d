import { expect, test } from 'vitest';
import { showFault } from '../../../../../src/renderer/features/workspace/use-automatic-tab.ts';
import { createInterfaceStore, openTab } from '../../../../../src/renderer/store/interface-store.ts';

test('a fault opens Disk or Overview until the user chooses a tab', () => {
  const ui = createInterfaceStore();
  const tabAfter = (kind: 'kill' | 'powerCut') => {
    showFault(ui, { kind, nodeId: 2, at: 0, wasLeader: false, endedAt: null });
    return ui.getState().tab;
  };
  expect([tabAfter('powerCut'), tabAfter('kill')]).toEqual(['disk', 'overview']);
  openTab(ui, 'keys');
  expect([tabAfter('powerCut'), tabAfter('kill')]).toEqual(['keys', 'keys']);
});
