// Checks docs/operations/configuration.md against the configuration schema.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { nodeConfigSchema, parseNodeConfig } from '../../../../engine/protocol/control/node-config.ts';

const page = readFileSync('docs/operations/configuration.md', 'utf8');
/** Maps each documented key to the text of its Default column. */
const documented = new Map(
  Array.from(page.matchAll(/^\| `([\w.]+)` \| (.+?) \|/gm), ([, key = '', text = '']) => [key, text]),
);

/** Returns the dotted name of every setting. */
function keysOf(schema: z.core.JSONSchema.JSONSchema, prefix = ''): string[] {
  return Object.entries(schema.properties ?? {}).flatMap(([key, field]) =>
    typeof field === 'object' && field.properties ? keysOf(field, `${prefix}${key}.`) : [prefix + key],
  );
}

function parseDefault(text: string): unknown {
  const [, digits, unit] = /^([\d,]+)(?: (KiB|MiB))?$/.exec(text) ?? [];
  if (digits === undefined) return text.replaceAll('`', '');
  return Number(digits.replaceAll(',', '')) * (unit === 'MiB' ? 2 ** 20 : unit === 'KiB' ? 2 ** 10 : 1);
}

test('the page lists exactly the keys of the schema', () => {
  const keys = keysOf(z.toJSONSchema(nodeConfigSchema, { io: 'input' }));
  expect([...documented.keys()].sort()).toEqual(keys.sort());
});

test('the page states the defaults of the schema', () => {
  const peers = [{ id: 1, peer: '127.0.0.1:2', client: '127.0.0.1:1' }];
  const given = { clusterId: 'c', nodeId: 1, dataDir: 'd', client: { port: 1 }, peer: { port: 2 }, peers };
  const { limits, ...config } = parseNodeConfig(given);
  const defaults = [
    ...Object.entries(config).filter(([key]) => !(key in given)),
    ...Object.entries(limits).map(([key, value]) => [`limits.${key}`, value] as const),
  ];
  expect(defaults.length).toBeGreaterThan(20);
  for (const [key, value] of defaults) {
    const expected = typeof value === 'number' ? value : JSON.stringify(value);
    expect(parseDefault(documented.get(key) ?? ''), key).toBe(expected);
  }
});

test('the example file is valid with the secrets from the environment', () => {
  const example = JSON.parse(/```json\n(.+?)```/s.exec(page)?.[1] ?? '');
  const config = parseNodeConfig({ ...example, password: 'p', peerSecret: 's'.repeat(16) });
  expect(config).toMatchObject(example);
});
