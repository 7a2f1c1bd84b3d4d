import { expect, test } from 'vitest';
import { SUITES as ALL_SUITES, describeSlowTier, selectFiles } from '../../scripts/lib/suites.mjs';
import { describeSlowest, selectTests, tierOf } from '../../scripts/lib/tiers.mjs';

const SUITES = ['unit', 'cluster', 'desktop', 'browser'];

test.each([
  ['engine/raft/log.test.ts', 'quick'],
  ['engine/storage/slow.test.ts', 'quick'],
  ['src/renderer/app.slow.test.tsx', 'slow'],
  ['compatibility/release-links.test.ts', 'slow'],
  ['integration/cluster/recover.test.ts', 'slow'],
  ['e2e/browser/playground.spec.ts', 'slow'],
  ['e2e/main-job.quick.spec.ts', 'quick'],
])('%s belongs to the %s tier', (file, tier) => {
  expect(tierOf(file)).toBe(tier);
});

test.each([
  [[], ['quick'], SUITES],
  [['slow'], ['slow'], SUITES],
  [['all'], ['quick', 'slow'], SUITES],
  [['unit'], ['quick', 'slow'], ['unit']],
  [['slow', 'e2e'], ['slow'], ['desktop', 'browser']],
])('the arguments %j select the tiers %j of %j', (names, tiers, suites) => {
  expect(selectTests(names, SUITES)).toEqual({ tiers, suites });
});

test('an unknown argument is rejected with the known ones', () => {
  expect(() => selectTests(['fast'], SUITES)).toThrow(
    'Unknown tier or suite fast. Use one of: quick, slow, all, unit',
  );
});

test('the summary of a portable run offers only the slow unit files that would run', () => {
  const [portable, all] = [true, false].map((isPortable) => selectFiles(ALL_SUITES[0], ['slow'], isPortable));
  expect(portable.length).toBeLessThan(all.length);
  expect(describeSlowTier(true)).toContain(`unit, ${portable.length} files`);
});

test('the summary does not offer the cluster suite on Windows', () => {
  expect(describeSlowTier(true, false)).toContain('  cluster, ');
  expect(describeSlowTier(true, true)).not.toContain('  cluster, ');
});

test('a tier lists its ten slowest files, the slowest first', () => {
  const quick = Array.from({ length: 12 }, (_, at) => ({ file: `engine/${at}.test.ts`, ms: 1500 * at }));
  const lines = describeSlowest([...quick, { file: 'e2e/a.spec.ts', ms: 90_000 }], 'quick').split('\n');
  expect(lines).toHaveLength(11);
  expect([lines[1], lines[10]]).toEqual([
    '    16.5 s  test/engine/11.test.ts',
    '     3.0 s  test/engine/2.test.ts',
  ]);
});
