import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { startProcessGroup } from '../../../../src/cluster/local/process-group.ts';
import { invocationOf } from '../../../../src/cluster/local/windows-command.ts';
import { imitatePlatform } from '../../../support/imitate-platform.ts';
import { temporaryDirectory } from '../../../support/temporary-directory.ts';

function windowsWith(...files: string[]) {
  const [cwd, tools] = [temporaryDirectory(), temporaryDirectory()];
  for (const file of files) writeFileSync(join(tools, file), '');
  imitatePlatform('win32');
  return { tools, options: { cwd, env: { Path: `missing;${tools}` } } };
}

test('a batch file on the PATH runs through cmd.exe, and its arguments stay text', () => {
  const { tools, options } = windowsWith('npm', 'npm.cmd');
  const { args, isVerbatim } = invocationOf(['npm', 'run', 'a & b', 'say "x"', 'a b\\', ''], options);
  expect(isVerbatim).toBe(true);
  expect(args.at(-1)).toBe(`"${join(tools, 'npm.cmd')} run "a & b" "say ""x""" "a b\\\\" """`);
  for (const argument of ['a\nb', '%OS%'])
    expect(() => invocationOf(['npm', argument], options)).toThrow('cannot receive % or a line break');
});

test('an executable takes precedence over a batch file and needs no shell', () => {
  const { options } = windowsWith('go.exe', 'go.cmd');
  expect(invocationOf(['go', 'a & b'], options)).toEqual({
    program: 'go',
    args: ['a & b'],
    isVerbatim: false,
  });
});

test('an error that spawn throws is reported like any other failure to start', async () => {
  const group = startProcessGroup([join(import.meta.filename, 'program')]);
  group.stdin.end('input');
  expect((await group.exited).error?.code).toBe('ENOTDIR');
  expect(await text(group.stdout)).toBe('');
});
