import { expect, it } from 'vitest';
import { KEY_COMMANDS } from '../../../../engine/server/redis/commands/keys.ts';
import type { ReadCommand, RespSession } from '../../../../engine/server/redis/session.ts';
import { Machine } from '../../kv/machine.ts';

it('KEYS gives up before a leader has been silent for too long', () => {
  const machine = new Machine();
  for (let from = 0; from < 40_000; from += 10_000) {
    const items = Array.from({ length: 10_000 }, (_, at) => ({
      key: `k${from + at}`,
      value: '',
      kind: 0 as const,
    }));
    machine.apply({ type: 'bulkSet', items });
  }
  const ask = (msPerLook: number): string => {
    let now = 0;
    const clock = { now: () => (now += msPerLook) };
    const session = { node: { clock } } as unknown as RespSession;
    return (KEY_COMMANDS.keys as ReadCommand).serve?.(machine.keyspace, session, ['KEYS', '*999']) ?? '';
  };
  expect(ask(1)).toMatch(/^\*40\r\n/);
  expect(ask(200)).toMatch(/^-ERR .* use SCAN/);
});
