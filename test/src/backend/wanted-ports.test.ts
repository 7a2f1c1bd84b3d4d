import { expect, it } from 'vitest';
import { wantedPorts } from '../../../src/backend/app-paths.ts';

it('QUORUMLAB_PORTS is a first port, or any', () => {
  expect(['', 'any', '8001'].map(wantedPorts)).toEqual([undefined, 'any', 8001]);
});

it.each(['all', '80', '65535', '8001.5'])('QUORUMLAB_PORTS=%s is refused with what it may be', (wanted) => {
  expect(() => wantedPorts(wanted)).toThrow('from 1024 to 65000, or "any"');
});
