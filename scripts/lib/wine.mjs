// Runs Windows Node.js under Wine, in a private Wine prefix.
import { spawn, spawnSync } from 'node:child_process';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { cacheRoot } from './paths.mjs';
import { run } from './processes.mjs';
import { PlainError, step } from './terminal.mjs';

const CACHED_NODE = join(cacheRoot, 'windows-node-20');

/** Returns what is missing for a run and how to get it, or undefined if nothing is. */
export function missingForWine() {
  const isInstalled = (/** @type {string} */ program) =>
    spawnSync(program, ['--version']).error === undefined;
  if (!isInstalled('wine') || !isInstalled('wineserver'))
    return 'Wine is not installed. On Debian or Ubuntu, run: sudo apt-get install wine wine64';
  if (process.env.QUORUMLAB_WINDOWS_NODE || existsSync(join(CACHED_NODE, 'node.exe'))) return undefined;
  if (isInstalled('micromamba')) return undefined;
  return 'Windows Node.js is not installed. Set QUORUMLAB_WINDOWS_NODE to the node.exe in the Windows x64 archive from nodejs.org, or install micromamba, which downloads it from conda-forge';
}

/** Returns the path of node.exe. Installs it in the cache unless QUORUMLAB_WINDOWS_NODE is set. */
export async function ensureWindowsNode() {
  const given = process.env.QUORUMLAB_WINDOWS_NODE;
  if (given) {
    if (/\.exe$/i.test(given) && existsSync(given)) return resolve(given);
    throw new PlainError(
      `QUORUMLAB_WINDOWS_NODE: "${given}" is not an .exe file. Set it to the path of node.exe.`,
    );
  }
  const cached = join(CACHED_NODE, 'node.exe');
  if (existsSync(cached)) return cached;
  await step('installing Windows Node.js from conda-forge', async () => {
    const source = ['--platform', 'win-64', '--override-channels', '--channel', 'conda-forge'];
    const { output } = await run('micromamba', [
      'create',
      '--yes',
      '--prefix',
      CACHED_NODE,
      ...source,
      'nodejs=20',
    ]);
    if (existsSync(cached)) return;
    throw new PlainError(
      `${output.trim()}\n\nmicromamba did not install node.exe. Download it from nodejs.org and set QUORUMLAB_WINDOWS_NODE to its path.`,
    );
  });
  return cached;
}

/** Converts an absolute path to the drive that Wine maps to the root directory. @param {string} path */
export function windowsPath(path) {
  return `Z:${path.replaceAll('/', '\\')}`;
}

export class WinePrefix {
  #directory;
  /** @type {NodeJS.ProcessEnv} */
  #env;
  #starts = 0;

  /** @param {string} directory an empty directory for the prefix and the output of its processes */
  constructor(directory) {
    this.#directory = directory;
    const { DISPLAY: _x11, WAYLAND_DISPLAY: _wayland, ...inherited } = process.env;
    this.#env = {
      ...inherited,
      WINEPREFIX: join(directory, 'prefix'),
      WINEARCH: 'win64',
      WINEDEBUG: '-all',
      // Skips the Mono and Gecko installers, and adds nothing to the user's desktop menus.
      WINEDLLOVERRIDES: 'mscoree,mshtml,winemenubuilder.exe=',
      LC_ALL: 'C.UTF-8',
    };
  }

  /** Creates the prefix and selects Windows 10, because Node.js rejects older versions. */
  async create() {
    const winecfg = this.start(['winecfg', '-v', 'win10']);
    if ((await winecfg.exited) !== 0)
      throw new PlainError(`${winecfg.output()}\n\nWine could not create a prefix.`);
  }

  version() {
    return spawnSync('wine', ['--version'], { env: this.#env, encoding: 'utf8' }).stdout.trim();
  }

  /**
   * Starts a Windows program. Its output goes to a file, because Node.js under Wine cannot write to a Unix pipe.
   * @param {string[]} args
   */
  start(args) {
    const path = join(this.#directory, `output-${++this.#starts}.txt`);
    const file = openSync(path, 'a');
    const child = spawn('wine', args, {
      cwd: this.#directory,
      env: this.#env,
      stdio: ['ignore', file, file],
    });
    closeSync(file);
    /** @type {Promise<number | null>} */
    const exited = new Promise((done) => child.on('exit', done).on('error', () => done(null)));
    return { child, exited, output: () => readFileSync(path, 'utf8') };
  }

  /** Ends the processes of this prefix, and of no other. */
  stop() {
    for (const flag of ['--kill', '--wait'])
      spawnSync('wineserver', [flag], { env: this.#env, timeout: 20_000 });
  }
}
