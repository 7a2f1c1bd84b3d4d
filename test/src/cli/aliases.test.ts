// Both spellings of a command or flag reach the same action.
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { printJson } from '../../../src/cli/common/terminal.ts';
import { rehearse } from '../../../src/cli/panel/rehearse.ts';
import { addRehearse } from '../../../src/cli/panel/rehearse-command.ts';
import { createProgram } from '../../../src/cli/program.ts';
import { addTapePages } from '../../../src/cli/recordings/tape-page-command.ts';

vi.mock('../../../src/cli/panel/rehearse.ts', () => ({ rehearse: vi.fn() }));
vi.mock('../../../src/cli/common/terminal.ts');

const run = (...args: string[]) =>
  createProgram([addRehearse, addTapePages]).parseAsync(args, { from: 'user' });

test.each([
  ['lesson', '--recording'],
  ['rehearse', '--tape'],
])('quorumlab %s %s saves a recording of the lesson', async (command, flag) => {
  await run(command, 'leader-dies', flag, `${command}.jsonl`);
  expect(rehearse).toHaveBeenLastCalledWith(
    'leader-dies',
    expect.objectContaining({ tape: `${command}.jsonl` }),
  );
});

test.each([
  ['recording', 'check'],
  ['tape', 'judge'],
])('quorumlab %s %s checks a recording', async (command, subcommand) => {
  const directory = mkdtempSync(join(tmpdir(), 'quorumlab-aliases-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const file = join(directory, 'one.tape.jsonl');
  writeFileSync(file, '{"tape":1,"nodes":["1"]}\n{"t":0.5,"n":"1","term":3,"role":"leader"}\n');
  vi.mocked(printJson).mockClear();
  await run(command, subcommand, file, '--json');
  expect(printJson).toHaveBeenCalledWith(expect.objectContaining({ verdict: 'ok', exitCode: 0 }));
});
