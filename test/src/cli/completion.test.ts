// Completion scripts against the program they are made from, and the one for bash in a real bash.
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { createProgram } from '../../../src/cli/command-loaders.ts';
import { completionScript } from '../../../src/cli/completion-command.ts';

const run = promisify(execFile);
const program = await createProgram();

const BASH_SCRIPT = completionScript(program, 'bash');

async function bash(...words: string[]): Promise<string[]> {
  const script = `${BASH_SCRIPT}
COMP_WORDS=("$@"); COMP_CWORD=$(( $# - 1 )); _quorumlab; printf '%s\\n' "\${COMPREPLY[@]}"`;
  // With a socket for its input, bash would read the start-up file of whoever runs the tests.
  const { stdout } = await run('bash', ['--norc', '-c', script, 'bash', 'quorumlab', ...words]);
  return stdout.split('\n').filter((line) => line !== '');
}

function everyCommand(command: Command): Command[] {
  const visible = command.createHelp().visibleCommands(command);
  return [command, ...visible.filter((each) => each.name() !== 'help').flatMap(everyCommand)];
}

describe('in bash', () => {
  test('commands, subcommands, options and choices are completed', async () => {
    expect(await bash('wa')).toEqual(['watch', 'wal']);
    expect(await bash('wal', '')).toEqual(expect.arrayContaining(['dump', 'verify', 'repair']));
    expect(await bash('-e', '7001', 'set', '--only')).toEqual(['--only-if']);
    expect(await bash('set', 'k', 'v', '--only-if', '')).toEqual(['absent', 'present']);
    expect(await bash('completion', 'f')).toEqual(['fish']);
    expect(await bash('member', 'a')).toEqual(['add']);
  });

  test('the commands of the panel are completed', async () => {
    expect(await bash('')).toEqual(expect.arrayContaining(['recording', 'lesson']));
    expect(await bash('recording', '')).toContain('check');
    expect(await bash('recording', 'check', '--j')).toEqual(['--json']);
    expect(await bash('lesson', '--rep')).toContain('--repeat');
  });

  test('file names are left to Readline, which quotes them', async () => {
    expect(await bash('recording', 'check', 'package')).toEqual([]);
    expect(await bash('serve', '--config', 'package')).toEqual([]);
    const script = `${completionScript(program, 'bash')}complete -p quorumlab`;
    expect((await run('bash', ['--norc', '-c', script])).stdout).toContain('-o default');
  });

  test('every option of every command is', async () => {
    for (const command of everyCommand(program)) {
      const path: string[] = [];
      for (let at: Command | null = command; at?.parent; at = at.parent) path.unshift(at.name());
      const found = await bash(...path, '--');
      for (const { long } of command.options) expect(found, path.join(' ')).toContain(long);
    }
  });
});

test.each(['zsh', 'fish'] as const)('the script for %s knows every command and option', (shell) => {
  const script = completionScript(program, shell);
  for (const command of everyCommand(program)) {
    if (command !== program) expect(script).toContain(command.name());
    for (const { long } of command.options) {
      expect(script).toContain(shell === 'fish' ? `-l ${long?.slice(2)}` : `${long}:`);
    }
  }
});
