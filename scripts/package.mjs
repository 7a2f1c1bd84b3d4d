// `npm run package`: the desktop app as a folder, an archive and, on Debian, a package, all in dist/. They need neither Node.js
// nor this repository. What it takes to build them is fetched when it is first asked for: nothing else uses it.
import { createWriteStream, existsSync } from 'node:fs';
import { chmod, cp, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { basename, dirname, join, relative } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import { resolveElectronRuntime } from './electron-runtime.mjs';
import { proxyEnvironment } from './lib/electron-download.mjs';
import { LICENSES_FILE } from './lib/licenses.mjs';
import { withLock } from './lib/lock.mjs';
import { signAdHoc } from './lib/mac-signature.mjs';
import { cacheRoot, inProject } from './lib/paths.mjs';
import { prepare } from './lib/prepare.mjs';
import { findProgram, run, runNpm } from './lib/processes.mjs';
import { PlainError, runMain, say, step } from './lib/terminal.mjs';

const TOOLS = ['@electron/packager@18.4.4', 'electron-installer-debian@3.2.0', 'yazl@3.3.1'];
const toolsFolder = join(cacheRoot, 'packaging-2');
/** The packager's extractor asks for yauzl 2, which never finishes a large file on Node.js 24.16 and later. */
const OVERRIDES = { yauzl: '3.4.0' };
/** The script that chooses between the app and its command line on Linux. */
const LAUNCHER = 'quorumlab.sh';
const dist = inProject('dist');

/** A package out of the cache. @param {string} name */
async function tool(name) {
  const require = createRequire(join(toolsFolder, 'package.json'));
  const loaded = await import(pathToFileURL(require.resolve(name)).href);
  return loaded.default ?? loaded;
}

async function fetchTools() {
  const stamp = join(toolsFolder, 'complete.txt');
  if (existsSync(stamp)) return;
  await step('downloading the packaging tools (43 MB, once)', async () => {
    await mkdir(toolsFolder, { recursive: true });
    await writeFile(
      join(toolsFolder, 'package.json'),
      JSON.stringify({ private: true, overrides: OVERRIDES }),
    );
    const manner = ['--ignore-scripts', '--no-audit', '--no-fund', '--loglevel=error'];
    const { code, output } = await runNpm(['install', ...TOOLS, ...manner], { cwd: toolsFolder });
    if (code !== 0)
      throw new PlainError(`npm could not install the packaging tools: ${output.trim().slice(-600)}`);
    await writeFile(stamp, TOOLS.join('\n'));
  });
}

/** The app as packager wants it: a folder with a package.json. @param {string} folder */
async function stageApp(folder) {
  const { name, version, description, author, license, type, main } = JSON.parse(
    await readFile(inProject('package.json'), 'utf8'),
  );
  await mkdir(folder, { recursive: true });
  const about = { name, productName: 'Quorumlab', version, description, author, license, type, main };
  await writeFile(join(folder, 'package.json'), JSON.stringify(about, null, 2));
  const isNeeded = (/** @type {string} */ path) => !path.endsWith('.map');
  for (const part of ['lessons', 'out/main', 'out/preload', 'out/renderer']) {
    await cp(inProject(part), join(folder, part), { recursive: true, filter: isNeeded });
  }
  return { name, version };
}

/** Packager takes a runtime only as the archive that Electron publishes. @param {string} folder @param {string} archive */
async function zipRuntime(folder, archive) {
  const { ZipFile } = await tool('yazl');
  const zip = new ZipFile();
  for (const entry of await readdir(folder, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile()) zip.addFile(path, relative(folder, path), { compress: false });
  }
  zip.end();
  await pipeline(zip.outputStream, createWriteStream(archive));
}

/**
 * @param {string} work a folder for what is in between
 * @returns {Promise<{ folder: string, name: string, version: string }>}
 */
async function buildFolder(work) {
  const runtime = await resolveElectronRuntime();
  const electronVersion = (await readFile(join(runtime.distPath, 'version'), 'utf8'))
    .replace(/^v/, '')
    .trim();
  const app = await stageApp(join(work, 'app'));
  // A fallback runtime is not the pinned official Electron, so the package must not look like a release.
  const name = runtime.isFallback ? `${app.name}-test-build` : app.name;
  // Packager would fetch its own. It does on a Mac, where the archive would lose its links.
  const isPacked = process.platform !== 'darwin';
  if (isPacked) {
    const archive = `electron-v${electronVersion}-${process.platform}-${process.arch}.zip`;
    await zipRuntime(runtime.distPath, join(work, archive));
  }
  Object.assign(process.env, proxyEnvironment());
  const { packager } = await tool('@electron/packager');
  const [folder] = await packager({
    ...{ dir: join(work, 'app'), out: dist, name, electronVersion, executableName: 'quorumlab' },
    ...{ overwrite: true, prune: false, quiet: true, tmpdir: join(work, 'tmp') },
    ...(isPacked ? { electronZipDir: work } : {}),
    extendInfo: {
      CFBundleDocumentTypes: [
        {
          ...{ CFBundleTypeName: 'Recording of a cluster', CFBundleTypeRole: 'Viewer' },
          ...{ CFBundleTypeExtensions: ['jsonl', 'gz'], LSHandlerRank: 'Alternate' },
        },
        {
          ...{ CFBundleTypeName: 'Quorumlab lesson', CFBundleTypeRole: 'Viewer' },
          ...{ CFBundleTypeExtensions: ['yaml', 'yml'], LSHandlerRank: 'Alternate' },
        },
      ],
    },
  });
  // Packager leaves it to its owner alone, and so would the installed app be.
  await chmod(folder, 0o755);
  // LICENSE becomes the Debian package's copyright file. The runtime may have its own under that name.
  const license = join(folder, 'LICENSE');
  if (existsSync(license)) await cp(license, join(folder, 'licenses', 'electron.txt'));
  await cp(inProject('LICENSE'), license);
  for (const part of ['main', 'preload', 'renderer']) {
    await cp(inProject('out', part, LICENSES_FILE), join(folder, 'licenses', `${part}.txt`));
  }
  if (process.platform === 'linux') {
    await cp(inProject('scripts', 'desktop', 'README.txt'), join(folder, 'README.txt'));
    await cp(inProject('scripts', 'desktop', LAUNCHER), join(folder, LAUNCHER));
    await chmod(join(folder, LAUNCHER), 0o755);
  }
  if (process.platform === 'darwin') await signAdHoc(folder);
  return { folder, name, version: app.version };
}

/** @param {{ folder: string, name: string, version: string }} built @returns {Promise<string>} the archive */
async function buildArchive({ folder, version }) {
  const archive = `${folder}-${version}.tar.gz`;
  // GNU tar takes a drive letter for a host name, and the tar of macOS would add ._ files to the signed bundle.
  const { code, output } = await run('tar', ['-czf', basename(archive), basename(folder)], {
    cwd: dist,
    env: { ...process.env, COPYFILE_DISABLE: '1' },
  });
  if (code !== 0) throw new PlainError(`tar failed: ${output.trim().slice(-600)}`);
  return archive;
}

/** @param {{ folder: string, name: string }} built */
async function buildDebianPackage({ folder, name }) {
  /** @type {{ Installer: new (data: object) => any }} */
  const { Installer } = await tool('electron-installer-debian');
  class InstallerWithFileTypes extends Installer {
    get contentFunctions() {
      return [...super.contentFunctions, 'copyFileTypes'];
    }

    /** So that recordings and lessons have a name of their own, and are opened by a double click. */
    async copyFileTypes() {
      const target = join(this.stagingDir, 'usr/share/mime/packages', `${name}.xml`);
      await mkdir(dirname(target), { recursive: true });
      await cp(inProject('scripts', 'desktop', 'file-types.xml'), target);
    }
  }
  const installer = new InstallerWithFileTypes({
    ...{ src: folder, dest: dist, arch: process.arch === 'x64' ? 'amd64' : process.arch },
    ...{ rename: (/** @type {string} */ to, /** @type {string} */ file) => join(to, file), logger: () => {} },
    options: {
      ...{ name, bin: LAUNCHER, compression: 'gzip', section: 'devel' },
      maintainer: 'Quorumlab contributors <nobody@localhost>',
      categories: ['Development', 'Education'],
      mimeType: ['application/x-quorumlab-tape', 'application/x-quorumlab-lesson'],
      icon: { scalable: inProject('src', 'renderer', 'public', 'icon.svg') },
    },
  });
  await installer.generateDefaults();
  installer.generateOptions();
  await installer.createStagingDir();
  await installer.createContents();
  await installer.createPackage();
  await installer.movePackage();
  return installer.options.packagePaths[0];
}

runMain(async () => {
  await prepare();
  await withLock(
    `${toolsFolder}.lock`,
    { onWait: () => say('  waiting for another packaging process') },
    fetchTools,
  );
  const work = join(tmpdir(), `quorumlab-package-${process.pid}`);
  try {
    const built = await step('assembling the app', () => buildFolder(work));
    const results = [built.folder, await step('archive', () => buildArchive(built))];
    const hasDebian = (await findProgram(['dpkg-deb'])) && (await findProgram(['fakeroot']));
    if (hasDebian) results.push(await step('Debian package', () => buildDebianPackage(built)));
    else say('  skipping the .deb, which needs dpkg-deb and fakeroot');
    for (const result of results) say(result);
  } finally {
    await rm(work, { recursive: true, force: true, maxRetries: 5 });
  }
  return 0;
});
