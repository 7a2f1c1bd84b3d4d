// What is made of a tape leaves the tape as it is, and a tape that is gone ends no server.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { servePage, writePage } from '../../../../src/cli/recordings/tape-page.ts';
import { waitUntilPasses } from '../../../support/wait-until.ts';

const TAPE = '{"tape":1,"nodes":["1"]}\n{"t":1,"n":"1","role":"leader","term":1}\n';
const WINDOW = `<head></head>
<script type="module" src="./a.js"></script><link rel="stylesheet" href="./a.css"><link rel="icon" href="./a.svg">`;
let rendererDir: string;
let file: string;

beforeEach(async () => {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  rendererDir = await mkdtemp(join(tmpdir(), 'quorumlab-page-'));
  await mkdir(join(rendererDir, 'recordings'));
  for (const [name, text] of Object.entries({
    'index.html': WINDOW,
    'page.js': '',
    'a.css': '',
    'a.svg': '',
  })) {
    await writeFile(join(rendererDir, name), text);
  }
  file = join(rendererDir, 'my.tape.jsonl');
  await writeFile(file, TAPE);
});

afterEach(async () => {
  vi.restoreAllMocks();
  await rm(rendererDir, { recursive: true });
});

test('a page is never written over its tape, by whatever name', async () => {
  const link = join(rendererDir, 'link.html');
  await symlink(file, link);
  for (const output of [file, link]) {
    await expect(writePage({ file, rendererDir, output })).rejects.toThrow('it is the input file');
  }
  expect(await readFile(file, 'utf8')).toBe(TAPE);
});

test("the default name replaces an earlier page of the recording, but not the user's file", async () => {
  const output = join(rendererDir, 'my.html');
  await writeFile(output, 'mine');
  await expect(writePage({ file, rendererDir })).rejects.toThrow(`pass -o ${output} to replace it`);
  expect(await readFile(output, 'utf8')).toBe('mine');
  await writePage({ file, rendererDir, output });
  const first = await readFile(output, 'utf8');
  await writeFile(file, `${TAPE}{"t":2,"n":"1","commit":0}\n`);
  await writePage({ file, rendererDir });
  expect(await readFile(output, 'utf8')).not.toBe(first);
});

test.each([
  ['one tape', '{"tape":1}\n{"t":0,"n":"1","role":"leader","term":1}\n'],
  ['two in a file', `${TAPE}{"tape":1,"nodes":["2"]}\n{"t":0,"n":"b","role":"follower"}\n`],
])('no page is made of what the window cannot play: %s', async (_, text) => {
  await writeFile(file, text);
  const output = join(rendererDir, 'page.html');
  await expect(writePage({ file, rendererDir, output })).rejects.toThrow('unknown node');
  expect(existsSync(output)).toBe(false);
});

test('a compressed tape is in the page as what it is once the window has unpacked it', async () => {
  const [packed, output] = [`${file}.gz`, join(rendererDir, 'page.html')];
  await writeFile(packed, gzipSync(TAPE));
  await writePage({ file: packed, rendererDir, output });
  const [, title, data = ''] =
    /title="([^"]+)" href="data:[^,]+,([^"]+)"/.exec(await readFile(output, 'utf8')) ?? [];
  expect(title).toBe('my.tape.jsonl');
  expect(gunzipSync(Buffer.from(data, 'base64')).toString()).toBe(TAPE);
});

test('and so it is under any name', async () => {
  const output = join(rendererDir, 'page.html');
  await writeFile(file, gzipSync(TAPE));
  await writePage({ file, rendererDir, output });
  expect(await readFile(output, 'utf8')).toContain(gzipSync(TAPE).toString('base64'));
});

test('no page is made of what can be read only once', async () => {
  const output = join(rendererDir, 'page.html');
  await expect(writePage({ file: '/dev/null', rendererDir, output })).rejects.toThrow(
    'Save the recording to a file',
  );
});

test('a tape that was deleted while it is served ends one answer, and not the server', async () => {
  const printed = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  const served = servePage({ file, rendererDir, port: 0 });
  await waitUntilPasses(() => expect(printed).toHaveBeenCalled());
  const address = String(printed.mock.calls[0]?.[0]).trim();
  expect((await fetch(`${address}tape`)).ok).toBe(true);
  await rm(file);
  await expect(fetch(`${address}tape`).then((answer) => answer.text())).rejects.toThrow();
  expect((await fetch(address)).ok).toBe(true);
  process.emit('SIGTERM');
  await served;
});
