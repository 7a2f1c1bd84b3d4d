import { expect, test } from 'vitest';
import { parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';
import { argumentsOf } from '../../../../src/cluster/local/node-program.ts';

const SETTINGS = {
  clusterId: 'c',
  nodeId: 1,
  dataDir: 'n1',
  wasMember: false,
  client: { host: '127.0.0.1', port: 0 },
  peer: { host: '127.0.0.1', port: 0 },
  peers: [{ id: 1, peer: '127.0.0.1:0', client: '127.0.0.1:0' }],
};

test('valid settings are also passed with their defaults, in step mode too', () => {
  const settings = { ...SETTINGS, stepping: true };
  const [, config = '', flag, validated = ''] = argumentsOf(settings);
  expect(JSON.parse(config)).toEqual(settings);
  expect(flag).toBe('--validated-config');
  expect(JSON.parse(validated)).toEqual(parseNodeConfig(SETTINGS));
});

test('invalid settings are left for the node to report', () => {
  const settings = { ...SETTINGS, heartbeatIntervalMs: 5000 };
  expect(argumentsOf(settings)).toEqual(['--config', JSON.stringify(settings)]);
});
