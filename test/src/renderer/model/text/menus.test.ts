// What the menus offer, by what a node has said.
import { expect, test } from 'vitest';
import { diskEntry, type Question } from '../../../../../src/renderer/features/topology/disk-menu.tsx';
import type { Actions } from '../../../../../src/renderer/store/actions.ts';

test('of the entries that can be damaged, those that the log holds are offered', () => {
  const asked: Question[] = [];
  const log = () => ({ first: 101, last: 250 });
  const disk = {
    nodeId: 1,
    running: true,
    alive: true,
    log,
    ask: (question: Question) => asked.push(question),
  };
  const entry = diskEntry({} as Actions, disk);
  const entries = entry.kind === 'sub' ? entry.entries : [];
  const damage = entries.find((one) => one.kind === 'item' && one.label === 'Corrupt entry…');
  if (damage?.kind === 'item') damage.onSelect();
  expect(asked).toMatchObject([{ kind: 'number', question: { min: 101, max: 250, initial: 250 } }]);
});
