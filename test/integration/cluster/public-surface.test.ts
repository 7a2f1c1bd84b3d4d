// The build still has every entry of the committed report of the public surface.
import { beforeAll, expect, test } from 'vitest';
import { committedSurface, currentSurface, UPDATE_COMMAND } from '../../compatibility/surface/report.ts';
import { cli } from './run-cli.ts';

const committed = new Set(committedSurface());
let current: Set<string>;

beforeAll(async () => {
  current = new Set(await currentSurface());
});

test('no entry of the public surface has disappeared', () => {
  const advice = `Programs depend on these entries. Restore them, as aliases if they were renamed, and add the new names with "${UPDATE_COMMAND}"`;
  expect(
    [...committed].filter((entry) => !current.has(entry)),
    advice,
  ).toEqual([]);
});

test('the report lists every entry of the public surface', () => {
  const advice = `These entries are new. Add them with "${UPDATE_COMMAND}"`;
  expect(
    [...current].filter((entry) => !committed.has(entry)),
    advice,
  ).toEqual([]);
});

test('the report is built from the same commands as the CLI', async () => {
  const { stdout } = await cli(['--help']);
  const groups = stdout.slice(0, stdout.indexOf('Getting started:'));
  const listed = groups.match(/(?<=^ {2})[a-z][a-z-]*/gm) ?? [];
  const reported = [...current].flatMap((entry) => /^cli quorumlab ([a-z][a-z-]*)$/.exec(entry)?.[1] ?? []);
  expect(listed).toContain('serve');
  expect(listed.filter((name) => name !== 'help' && !reported.includes(name))).toEqual([]);
});
