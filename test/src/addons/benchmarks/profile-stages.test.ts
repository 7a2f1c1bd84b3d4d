// A pattern that matches no source file causes no error, only a wrong profile.
import { readdirSync } from 'node:fs';
import { sep } from 'node:path';
import { expect, it } from 'vitest';
import { RULES } from '../../../../src/addons/benchmarks/profile-stages.ts';

const sources = readdirSync('engine', { recursive: true, encoding: 'utf8' }).map((path) =>
  path.replaceAll(sep, '/'),
);

it.each(RULES)('%s matches a source file', (pattern) => {
  expect(sources.some((path) => pattern.test(path))).toBe(true);
});
