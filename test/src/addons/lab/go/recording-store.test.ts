import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RunDirectory, requireWritable } from '../../../../../src/addons/lab/go/recording-store.ts';

let out: string;
beforeEach(() => {
  out = mkdtempSync(join(tmpdir(), 'quorumlab-store-'));
});
afterEach(() => rmSync(out, { recursive: true }));

it('adds directories and files beside existing ones', async () => {
  mkdirSync(join(out, 'run-1'));
  writeFileSync(join(out, 'run-7'), 'mine');
  const [first, second] = [new RunDirectory(out), new RunDirectory(out)];
  const paths = [
    await first.writeRecording('TestA', [{ tape: 1 }, { t: 0 }]),
    await first.writeRecording('TestA', []),
    await second.writeRecording('../A', []),
  ];
  expect(paths).toEqual(
    ['run-8/TestA', 'run-8/TestA-2', 'run-9/___A'].map((name) => join(out, `${name}.tape.jsonl`)),
  );
  expect(readFileSync(paths[0] ?? '', 'utf8')).toBe('{"tape":1}\n{"t":0}\n');
  if (process.platform !== 'win32') expect(statSync(paths[0]).mode & 0o777).toBe(0o600);
  expect(readdirSync(out).sort()).toEqual(['run-1', 'run-7', 'run-8', 'run-9']);
});

it('checks the directory without creating it', () => {
  requireWritable(join(out, 'a', 'b'));
  expect(existsSync(join(out, 'a'))).toBe(false);
  writeFileSync(join(out, 'file'), '');
  expect(() => requireWritable(join(out, 'file', 'b'))).toThrow(/is not a directory.*--out/);
});
