// `npm run explore -- install`: installs the committed HEAD outside the checkout in each way that the manual describes. Each
// installation must serve the panel and pass the lesson in which the leader dies. Arguments select forms by name.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { pathToFileURL } from 'node:url';
import { projectRoot } from './lib/paths.mjs';
import { run } from './lib/processes.mjs';
import { PlainError, runMain, say, step } from './lib/terminal.mjs';

/** @typedef {[string, ...string[]]} CommandLine */

const gitUrl = `git+${pathToFileURL(projectRoot).href}`;
/** npm 12 rejects a git URL without the flag. */
const fromGit = ['--allow-git=all', gitUrl];
/** The environment of a user's shell, without the variables that `npm run` adds. */
const env = {
  ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !name.startsWith('npm_'))),
  QUORUMLAB_PORTS: 'any',
};

/** @param {string} cwd @param {CommandLine} commandLine */
async function succeed(cwd, [command, ...args]) {
  const { code, output } = await run(command, args, { cwd, env });
  if (code !== 0) throw new PlainError(`${output}\n${command} ${args.join(' ')} exited with ${code}.`);
  return output;
}

/** Each form installs into `cwd` and returns the command. @type {Record<string, (cwd: string) => Promise<CommandLine>>} */
const FORMS = {
  async tarball(cwd) {
    const tarball = (await succeed(cwd, ['npm', 'pack', '--silent', ...fromGit])).trim().split('\n').at(-1);
    await succeed(cwd, ['npm', 'install', '--offline', `./${tarball}`]);
    return [join(cwd, 'node_modules', '.bin', 'quorumlab')];
  },
  async project(cwd) {
    await succeed(cwd, ['npm', 'install', ...fromGit]);
    return [join(cwd, 'node_modules', '.bin', 'quorumlab')];
  },
  async global(cwd) {
    const install = ['install', '-g', '--prefix', join(cwd, 'prefix'), ...fromGit];
    const { code, output } = await run('npm', install, { cwd, env });
    if (code !== 0 && !output.includes('npm install -g --install-links')) throw new PlainError(output);
    if (code !== 0) await succeed(cwd, ['npm', ...install, '--install-links']);
    return [join(cwd, 'prefix', 'bin', 'quorumlab')];
  },
  async npx(cwd) {
    await succeed(cwd, ['npx', '--yes', ...fromGit, '--version']);
    return ['npx', '--yes', ...fromGit];
  },
};

/** @param {string} cwd @param {CommandLine} commandLine */
async function checkPanel(cwd, [command, ...args]) {
  const flags = ['panel', '--ephemeral', '--port', '0', '--no-open', '--json'];
  const panel = spawn(command, [...args, ...flags], { cwd, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const closed = once(panel, 'close');
  try {
    const { value: line = '{}' } = await createInterface(panel.stdout)[Symbol.asyncIterator]().next();
    const { url } = JSON.parse(line);
    if (url === undefined || !(await (await fetch(url)).text()).includes('<div id="root">'))
      throw new PlainError(`The panel did not serve its page. It printed: ${line}`);
  } finally {
    panel.kill();
    await closed;
  }
}

runMain(async () => {
  const names = process.argv.length > 2 ? process.argv.slice(2) : Object.keys(FORMS);
  const root = await mkdtemp(join(tmpdir(), 'quorumlab-install-'));
  try {
    for (const name of names) {
      const install = FORMS[name];
      if (install === undefined)
        throw new PlainError(`Unknown form "${name}". Use one of: ${Object.keys(FORMS).join(', ')}.`);
      const cwd = join(root, name);
      await mkdir(cwd);
      await writeFile(join(cwd, 'package.json'), '{}');
      const quorumlab = await step(`${name}: installing`, () => install(cwd));
      await step(`${name}: serving the panel`, () => checkPanel(cwd, quorumlab));
      say(await step(`${name}: failover`, () => succeed(cwd, [...quorumlab, 'lesson', 'leader-dies'])));
    }
  } finally {
    await rm(root, { recursive: true, force: true });
  }
});
