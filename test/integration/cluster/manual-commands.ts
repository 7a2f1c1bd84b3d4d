// Reads the shell commands that the manual prints, and runs them with the built CLI.
import { spawnSync } from 'node:child_process';
import fs from 'node:fs';
import { join } from 'node:path';
import { program } from './harness.ts';

/** Returns the shell blocks of a section of a page in docs/operations. */
export function commandsOf(page: string, heading: string): string[] {
  const sections = fs.readFileSync(`docs/operations/${page}`, 'utf8').split(/^## /m);
  const section = sections.find((text) => text.startsWith(`${heading}\n`));
  return Array.from(section.matchAll(/```sh\n(.*?)```/gs), ([, block]) => block);
}

/** Returns a shell in `cwd` that has `quorumlab`, and any script that `install` adds, on its path. */
export async function openShell(cwd: string, variables: NodeJS.ProcessEnv = {}) {
  const bin = join(cwd, 'bin');
  fs.mkdirSync(bin);
  const install = (name, script) =>
    fs.writeFileSync(join(bin, name), `#!/bin/sh\n${script}`, { mode: 0o755 });
  install('quorumlab', `exec "${process.execPath}" "${await program('cli.js')}" "$@"`);
  const env = { ...process.env, NO_COLOR: '1', PATH: `${bin}:${process.env.PATH}`, ...variables };
  return {
    install,
    uninstall: (name) => fs.rmSync(join(bin, name)),
    run: (command) => spawnSync('sh', ['-c', command], { cwd, env, encoding: 'utf8' }),
  };
}
