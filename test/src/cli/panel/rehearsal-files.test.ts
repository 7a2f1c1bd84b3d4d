// Which of several runs of a rehearsal is kept.
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { RehearsalFiles } from '../../../../src/cli/panel/rehearsal-files.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorumlab-rehearsals-'));
});
afterEach(() => rmSync(folder, { recursive: true, force: true }));

it('keeps the last run that failed, and else the last', async () => {
  const tape = join(folder, 'run.tape.jsonl');
  const files = new RehearsalFiles({ recording: tape, rendererDir: folder });
  const kept: string[] = [];
  for (const [text, held] of [
    ['first', true],
    ['second', true],
    ['third', false],
    ['fourth', true],
    ['fifth', false],
  ] as const) {
    await files.write(text, held);
    kept.push(readFileSync(tape, 'utf8'));
  }
  expect(kept).toEqual(['first', 'second', 'third', 'third', 'fifth']);
});
