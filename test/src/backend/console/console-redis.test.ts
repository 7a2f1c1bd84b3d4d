// The commands that the console passes to a node's Redis API.
import { expect, onTestFinished, test } from 'vitest';
import { lessonFiles } from '../../../../src/backend/lessons/lesson-files.ts';
import { createMemoryBackend } from '../../../../src/backend/memory-backend.ts';

test("Redis commands show the node's results and cause no violation", async () => {
  const program = { host: 'browser', version: '0.0.0', runtime: 'test' } as const;
  const host = await createMemoryBackend({ ...program, lessons: lessonFiles('lessons'), system: 'test' });
  onTestFinished(() => host.close());
  await host.started;
  for (const [line, text] of [
    ['randomkey', '(nil)'],
    ['set "\\xff" "\\xfe\\x80"', 'OK'],
    ['randomkey', '"\\xff"'],
    ['set a "é\\r\\n+OK"', 'OK'],
    ['set b newer', 'OK'],
    ['RENAME a b', 'OK'],
    ['get a', '(nil)'],
    ['get b', '"é\\r\\n+OK"'],
    ['rename a b', 'ERR no such key'],
    ['set c newer', 'OK'],
    ['at follower copy b c REPLACE', '1'],
    ['get c', '"é\\r\\n+OK"'],
    ['renamenx b c', '0'],
    ['lcs b c', '"é\\r\\n+OK"'],
    ['lcs b c IDX', '["matches", [[[0, 6], [0, 6]]], "len", 7]'],
    ['set d é', 'OK'],
    ['set e ä', 'OK'],
    ['lcs d e', '"\\xc3"'],
    ['object é', "ERR unknown subcommand 'é'. Try OBJECT HELP."],
    ['setrange c 7 é', '9'],
    ['incrbyfloat n 0.5', '"0.5"'],
    ['object encoding b', '"embstr"'],
  ] as const)
    expect(await host.call('console:execute', { line }), line).toMatchObject({
      ok: !text.startsWith('ERR'),
      lines: [{ text }],
    });
  const judgement = async () => (await host.call('cluster:view', undefined)).judgement;
  await expect
    .poll(async () => (await judgement())?.operations, { timeout: 10_000 })
    .toBeGreaterThanOrEqual(15);
  expect((await judgement())?.broken).toBeNull();
});
