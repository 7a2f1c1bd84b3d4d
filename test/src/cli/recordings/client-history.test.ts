// `quorumlab check` reads tapes as all other commands do.
import { readFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readLines } from '../../../../src/backend/read-lines.ts';
import { checkClients, readHistory } from '../../../../src/cli/recordings/client-history.ts';

const GOLDEN = new URL('../../analysis/golden/version-1.tape.jsonl', import.meta.url);

async function check(file: Uint8Array | readonly object[]) {
  const bytes =
    file instanceof Uint8Array ? file : Buffer.from(file.map((row) => JSON.stringify(row)).join('\n'));
  const chunks = (async function* () {
    yield bytes;
  })();
  return checkClients(await readHistory(readLines(chunks, 'history')));
}

const call = (t: number, process: string, f: string, value?: unknown) => {
  return { t, process, type: 'invoke', f, key: 'x', value };
};
const ok = (t: number, process: string, value?: unknown) => ({ t, process, type: 'ok', value });

test('a history, and a tape with what clients did among its lines', async () => {
  expect(await check([call(1, 'a', 'write', 1), ok(2, 'a')])).toMatchObject({ result: 'ok' });
  const tape = { result: 'ok', verdict: { counts: { operations: 2 } } };
  expect(await check(readFileSync(GOLDEN))).toMatchObject(tape);
  expect(await check(gzipSync(readFileSync(GOLDEN)))).toMatchObject(tape);
});

test('tapes that were put together count from when each of them began', async () => {
  const writer = [{ tape: 1, startedAt: 5000 }, call(0, 'a', 'write', 1), ok(1, 'a')];
  const reader = [{ tape: 1, startedAt: 1000 }, call(8, 'b', 'read'), ok(9, 'b', null)];
  expect(await check([...writer, ...reader])).toMatchObject({ result: 'ok' });
});

test('what is not on the tape is held against nobody', async () => {
  const read = [call(1, 'a', 'read'), ok(2, 'a', 7)];
  expect(await check([{ tape: 1 }, ...read])).toMatchObject({ result: 'violation', exitCode: 1 });
  expect(await check([{ tape: 1, continues: true }, ...read])).toMatchObject({ result: 'ok' });
  expect(await check([{ tape: 1 }, { t: 0, dropped: 3 }, ...read])).toMatchObject({
    result: 'undecided',
    exitCode: 2,
    reason: 'some client operations were dropped from the recording',
  });
});

test('the last line may be cut off, and no other', async () => {
  const rows = [{ tape: 1 }, call(1, 'a', 'write', 1), ok(2, 'a')].map((row) => JSON.stringify(row));
  expect(await check(Buffer.from([...rows, '{"t":6,"n'].join('\n')))).toMatchObject({ result: 'ok' });
  const torn = await check(Buffer.from([rows[0], '{"t":6,"n', ...rows.slice(1)].join('\n')));
  expect(torn).toMatchObject({ result: 'invalid', exitCode: 2, errors: [{ line: 2 }] });
  expect(torn.reason).toMatch(/^line 2: invalid JSON/);
});
