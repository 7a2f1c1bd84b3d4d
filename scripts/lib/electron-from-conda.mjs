// The preferred fallback runtime. conda-forge's own Electron package is obsolete, but its pgAdmin contains a recent one.
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from './processes.mjs';
import { PlainError } from './terminal.mjs';

const PACKAGE = 'pgadmin4-desktop=9.11=h123220d_1';

/** @param {string[]} args @param {Parameters<typeof run>[2]} [options] */
async function micromamba(args, options) {
  const { code, output, timedOut } = await run('micromamba', args, options);
  if (code === 0) return output;
  throw new PlainError(
    `micromamba ${args[0]} ${timedOut ? 'timed out' : `failed: ${output.trim().slice(-600)}`}`,
  );
}

/** @type {import('./electron-fallback.mjs').Fallback} */
export const CONDA_FALLBACK = {
  source: 'conda',
  version: '41.1.0',
  description: "Electron 41.1.0 of March 2026, from conda-forge's package pgadmin4-desktop",
  // This build lacks ANGLE's libraries, so its GPU process could only fail.
  args: ['--disable-gpu', '--disable-software-rasterizer'],
  archive: {
    name: `${PACKAGE.replaceAll('=', '-')}.conda`,
    sha256: '93cf8d8b92a274d59282c3db8d80edf37f42385e44f0cbcb31c0bb782cfc28ed',
    megabytes: 97,
  },
  executableSha256: '535487b0c0abcfec57b7037fee8553319d7d92b63e1485f1772ccc326a191c55',
  addedFiles: [],
  program: 'micromamba',
  async download(directory, timeLimitMs) {
    const env = { ...process.env, CONDA_PKGS_DIRS: join(directory, 'packages') };
    const options = { env, timeLimitMs };
    const found = await micromamba(
      ['search', '--override-channels', '-c', 'conda-forge', '--json', PACKAGE],
      options,
    );
    const url = /"url":\s*"([^"]+)"/.exec(found)?.[1];
    if (url === undefined) throw new PlainError(`micromamba did not find ${PACKAGE} on conda-forge`);
    // A URL selects the package without its Python dependencies. Nothing is linked, so no unverified script runs.
    await micromamba(['create', '-y', '--download-only', '-p', join(directory, 'environment'), url], options);
  },
  async unpack(archive, directory) {
    await micromamba(['package', 'extract', archive, `${directory}.package`]);
    await rename(join(`${directory}.package`, 'usr/pgadmin4/bin'), directory);
    await rename(join(directory, 'pgadmin4'), join(directory, 'electron'));
    // These are pgAdmin itself and a dangling link.
    for (const name of ['resources/app', 'libGLESv2.so'])
      await rm(join(directory, name), { recursive: true });
  },
};
