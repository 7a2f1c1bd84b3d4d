// Prepares the files of a release for .github/workflows/release.yml. It uploads and publishes nothing.
import { existsSync, realpathSync } from 'node:fs';
import { copyFile, mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, join, relative, sep } from 'node:path';
import { fileURLToPath } from 'node:url';
import { filesBelow, sha256OfFile } from './lib/hashing.mjs';
import { projectRoot } from './lib/paths.mjs';
import { run, runNpm } from './lib/processes.mjs';
import { PlainError, runMain, say, step } from './lib/terminal.mjs';

const TEST_BUILD_FLAG = '--allow-test-build';
const USAGE = `Usage: node scripts/release.mjs check|build|finish TAG [${TEST_BUILD_FLAG}]

  check   compare the tag with package.json and CHANGELOG.md
  build   replace dist/release with this system's verified files; Linux adds the playground and the npm tarball
  finish  check that dist/release has every system's files, then write SHA256SUMS and dist/release-notes.md

${TEST_BUILD_FLAG} accepts an app on a fallback Electron, and a release without the apps for macOS and Windows.`;
const CHECKSUMS_FILE = 'SHA256SUMS';
/** Covers the downloads, the build and the archives. It ends before the workflow's limit, which would discard the output. */
const PACKAGING_LIMIT_MS = 25 * 60_000;

/** @type {Record<string, string>} */
const PROCESSORS = {
  x64: 'x86-64 (Intel or AMD)',
  amd64: 'x86-64 (Intel or AMD)',
  arm64: 'ARM64 (such as Apple silicon)',
};

const OPENING_NOTES = `## First launch

The apps are not signed with a developer's certificate. Compare your download with \`${CHECKSUMS_FILE}\`, and unpack an archive with \`tar -xzf FILE\`.

- **macOS:** Open \`quorumlab.app\`. When macOS blocks it, choose **Open Anyway** in **System Settings > Privacy & Security**.
- **Windows:** Run \`quorumlab.exe\`. If SmartScreen blocks it, choose **More info**, then **Run anyway**.
- **Linux:** Install the Debian package with \`sudo apt install ./FILE\`, or follow the archive's \`README.txt\`.`;

/** The files of a release, with VERSION for its version. scripts/package.mjs adds "-test-build" on a fallback runtime. */
const FILE_KINDS = [
  {
    label: 'the Linux app',
    system: 'Linux',
    name: /^quorumlab(-test-build)?-linux-(?<arch>\w+)-VERSION\.tar\.gz$/,
    isFromLinux: true,
  },
  {
    label: 'the Debian package',
    system: 'Debian or Ubuntu',
    name: /^quorumlab(-test-build)?_VERSION_(?<arch>\w+)\.deb$/,
    isFromLinux: true,
  },
  {
    label: 'the playground',
    system: 'A browser, without installation',
    name: /^quorumlab-playground-VERSION\.html$/,
    isFromLinux: true,
  },
  {
    label: 'the npm tarball',
    system: 'Node.js: the command line and the library',
    name: /^quorumlab-VERSION\.tgz$/,
    isFromLinux: true,
  },
  {
    label: 'the macOS app',
    system: 'macOS 13 or later',
    name: /^quorumlab-darwin-(?<arch>\w+)-VERSION\.tar\.gz$/,
    isFromLinux: false,
  },
  {
    label: 'the Windows app',
    system: 'Windows',
    name: /^quorumlab-win32-(?<arch>\w+)-VERSION\.tar\.gz$/,
    isFromLinux: false,
  },
];

/**
 * @typedef {object} Release
 * @property {string} root the checkout
 * @property {string} directory holds the files to attach
 * @property {string} version
 * @property {string} notes the version's section of the changelog
 * @property {boolean} allowsTestBuild
 */

/** @param {string} root @param {string} tag @param {boolean} allowsTestBuild @returns {Promise<Release>} */
async function readRelease(root, tag, allowsTestBuild) {
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8'));
  if (tag !== `v${version}`)
    throw new PlainError(
      `The tag "${tag}" differs from the version ${version} in package.json. Use the tag v${version}, or change the version.`,
    );
  const sections = (await readFile(join(root, 'CHANGELOG.md'), 'utf8')).split(/^## /m);
  const heading = `${version}\n`;
  const section = sections.find((text) => text.startsWith(heading));
  const notes = section?.slice(heading.length).trim();
  if (!notes) throw new PlainError(`CHANGELOG.md has no text under "## ${version}". Add that section.`);
  return { root, directory: join(root, 'dist', 'release'), version, notes, allowsTestBuild };
}

/** Returns the file's kind. Rejects a foreign file, and a test build unless it is allowed. @param {Release} release @param {string} name */
function checkFileName({ version, allowsTestBuild }, name) {
  const template = name.replace(version, 'VERSION');
  const kind = FILE_KINDS.find((each) => each.name.test(template));
  if (kind === undefined) throw new PlainError(`${name} is not a file of release ${version}. Remove it.`);
  if (name.includes('-test-build') && !allowsTestBuild)
    throw new PlainError(
      `${name} is a test build: its fallback Electron receives no security fixes. Build with the official Electron, or pass ${TEST_BUILD_FLAG} for a trial.`,
    );
  return kind;
}

/** Returns the output of a program that must succeed. @param {string} label @param {ReturnType<typeof run>} running */
export async function outputOf(label, running) {
  const { code, output, timedOut } = await running;
  if (timedOut)
    throw new PlainError(
      `${output.trim()}\n\n${label} exceeded its time limit and was stopped. Check its last step above, and try again.`,
    );
  if (code !== 0) throw new PlainError(`${output.trim()}\n\n${label} failed (exit code ${code}).`);
  return output;
}

/** Unpacks an app or the npm tarball, and runs its command line. An app runs it on its own Electron. @param {Release} release @param {string} name */
async function verifyArchive({ directory, version }, name) {
  const cwd = await mkdtemp(`${directory}-verify-`);
  try {
    // GNU tar takes a drive letter for a host name, so the path is relative.
    const archive = relative(cwd, join(directory, name)).replaceAll(sep, '/');
    const unpacking = name.endsWith('.deb')
      ? run('dpkg-deb', ['--extract', archive, '.'], { cwd })
      : run('tar', ['-xzf', archive], { cwd });
    await outputOf(`Unpacking ${name}`, unpacking);
    const cli = filesBelow(cwd).find((file) => file.endsWith(join('out', 'main', 'cli.js')));
    if (cli === undefined) throw new PlainError(`${name} lacks out/main/cli.js.`);
    const resources = join(dirname(cli), '..', '..', '..');
    const electron = join(resources, '..', process.platform === 'darwin' ? 'MacOS' : '', 'quorumlab');
    const executable = name.endsWith('.tgz') ? process.execPath : electron;
    const env = { ...process.env, ELECTRON_RUN_AS_NODE: '1' };
    const running = name.endsWith('.deb')
      ? run(join(cwd, 'usr', 'bin', name.slice(0, name.indexOf('_'))), ['--version'], { cwd })
      : run(executable, [cli, '--version'], { cwd, env });
    const printed = await outputOf(`Running ${name}`, running);
    if (!printed.split(/\r?\n/).includes(version))
      throw new PlainError(`${name} prints the version "${printed.trim()}" instead of ${version}.`);
  } finally {
    await rm(cwd, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** @param {Release} release */
async function build(release) {
  const { root, directory, version } = release;
  await rm(directory, { recursive: true, force: true, maxRetries: 5 });
  const packaging = run(process.execPath, [join(root, 'scripts', 'package.mjs')], {
    cwd: root,
    timeLimitMs: PACKAGING_LIMIT_MS,
  });
  const output = await step('packaging the app', () => outputOf('Packaging', packaging));
  // dist/ can hold older packages, so only the paths that this run printed count.
  const packages = output.split(/\r?\n/).filter((line) => /\.(tar\.gz|deb)$/.test(line) && existsSync(line));
  for (const file of packages) checkFileName(release, basename(file));
  await mkdir(directory, { recursive: true });
  for (const file of packages) await copyFile(file, join(directory, basename(file)));
  if (process.platform === 'linux') {
    const cli = join(root, 'out', 'main', 'cli.js');
    const page = join(directory, `quorumlab-playground-${version}.html`);
    await outputOf('quorumlab playground', run(process.execPath, [cli, 'playground', '--out', page]));
    await outputOf('npm pack', runNpm(['pack', '--pack-destination', directory], { cwd: root }));
  }
  for (const name of await readdir(directory)) {
    if (!name.endsWith('.html')) await step(`verifying ${name}`, () => verifyArchive(release, name));
  }
}

/** Returns the section that gives each file's system and processor. @param {Release} release @param {string[]} names */
function describeDownloads(release, names) {
  const rows = names.map((name) => {
    const kind = checkFileName(release, name);
    const arch = kind.name.exec(name.replace(release.version, 'VERSION'))?.groups?.arch;
    const processor = arch === undefined ? 'Any' : (PROCESSORS[arch] ?? arch);
    return `| \`${name}\` | ${kind.system} | ${processor} |`;
  });
  return ['## Downloads', '', '| File | System | Processor |', '|---|---|---|', ...rows].join('\n');
}

/** @param {Release} release */
async function finish(release) {
  const { directory, notes, allowsTestBuild } = release;
  const entries = existsSync(directory) ? await readdir(directory) : [];
  const names = entries.filter((name) => name !== CHECKSUMS_FILE).sort();
  const present = names.map((name) => checkFileName(release, name));
  const required = FILE_KINDS.filter((kind) => kind.isFromLinux || !allowsTestBuild);
  const missing = required.filter((kind) => !present.includes(kind)).map((kind) => kind.label);
  if (missing.length > 0)
    throw new PlainError(
      `${directory} lacks ${missing.join(', ')}. Run "build" on each system, and copy its files there.`,
    );
  let checksums = '';
  for (const name of names) checksums += `${await sha256OfFile(join(directory, name))}  ${name}\n`;
  await writeFile(join(directory, CHECKSUMS_FILE), checksums);
  const warning = allowsTestBuild ? '**This is a test build. Do not publish it.**\n\n' : '';
  const sections = [notes, describeDownloads(release, names), OPENING_NOTES];
  await writeFile(`${directory}-notes.md`, `${warning}${sections.join('\n\n')}\n`);
}

/** Runs the command in `args` on the checkout in `root`. @param {string[]} args @param {string} root */
export async function runRelease(args, root) {
  const [command = '', tag, ...extra] = args.filter((arg) => arg !== TEST_BUILD_FLAG);
  if (!['check', 'build', 'finish'].includes(command) || tag === undefined || extra.length > 0)
    throw new PlainError(USAGE);
  const release = await readRelease(root, tag, args.includes(TEST_BUILD_FLAG));
  if (command === 'build') await build(release);
  if (command === 'finish') await finish(release);
  return release;
}

if (process.argv[1] && realpathSync(process.argv[1]) === fileURLToPath(import.meta.url)) {
  runMain(async () => {
    const { version } = await runRelease(process.argv.slice(2), projectRoot);
    say(`Release ${version}: done.`);
  });
}
