// Every fault of the catalogue can be asked for from outside, with the figures that it takes.
import { expect, test } from 'vitest';
import { diskFault, linkFault } from '../../../../engine/protocol/control/fault-schemas.ts';
import {
  figureOfFault,
  LINK_EFFECTS,
  NAMED_DISK_FAULTS,
  type NamedDiskFault,
  namedDiskFault,
} from '../../../../engine/protocol/control/faults.ts';

test('of a disk, up to the largest figure', () => {
  for (const name of Object.keys(NAMED_DISK_FAULTS) as NamedDiskFault[]) {
    const max = figureOfFault(name)?.max;
    const isAccepted = (figure?: number) => diskFault.safeParse(namedDiskFault(name, figure)).success;
    expect([name, isAccepted(max)]).toEqual([name, true]);
    if (max !== undefined) expect([name, isAccepted(max + 1)]).toEqual([name, false]);
  }
  const unknown = { id: 'x', operations: ['sync'], effect: { kind: 'explode' } };
  expect(diskFault.safeParse(unknown).success).toBe(false);
});

test('of a link, up to the largest figures', () => {
  for (const { command, figures, of } of Object.values(LINK_EFFECTS)) {
    const isAccepted = (more: number) => {
      const effect = of(...figures.map(({ max }) => max + more));
      return linkFault.safeParse({ id: 'x', peer: 2, direction: 'both', effect }).success;
    };
    expect([command, isAccepted(0), isAccepted(1)]).toEqual([command, true, figures.length === 0]);
  }
});
