import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { run } from '../../scripts/lib/processes.mjs';
import { outputOf, runRelease } from '../../scripts/release.mjs';

const CHANGELOG =
  '# Changelog\n\n## 1.2.30\n\n- Later.\n\n## 1.2.3\n\n- One.\n- Two.\n\n## 1.2.2\n\n- Earlier.\n';
const SHARED_FILES = ['quorumlab-1.2.3.tgz', 'quorumlab-playground-1.2.3.html'];
const LINUX_FILES = [...SHARED_FILES, 'quorumlab-linux-x64-1.2.3.tar.gz', 'quorumlab_1.2.3_amd64.deb'];
const ALL_FILES = [...LINUX_FILES, 'quorumlab-darwin-arm64-1.2.3.tar.gz', 'quorumlab-win32-x64-1.2.3.tar.gz'];
const TEST_BUILD_FILES = [
  ...SHARED_FILES,
  'quorumlab-test-build-linux-x64-1.2.3.tar.gz',
  'quorumlab-test-build_1.2.3_amd64.deb',
];
/** The test vector of FIPS 180-2. */
const SHA256_OF_ABC = 'ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad';

/** Creates a checkout of version 1.2.3 whose release files each contain "abc". */
function checkout(files: string[], changelog = CHANGELOG): string {
  const root = mkdtempSync(join(tmpdir(), 'quorumlab-release-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, 'package.json'), '{"version":"1.2.3"}');
  writeFileSync(join(root, 'CHANGELOG.md'), changelog);
  mkdirSync(join(root, 'dist/release'), { recursive: true });
  for (const name of files) writeFileSync(join(root, 'dist/release', name), 'abc');
  return root;
}

test('finish writes the checksums and the section of the changelog, and can be repeated', async () => {
  const root = checkout(ALL_FILES);
  await runRelease(['finish', 'v1.2.3'], root);
  await runRelease(['finish', 'v1.2.3'], root);
  const lines = ALL_FILES.toSorted().map((name) => `${SHA256_OF_ABC}  ${name}\n`);
  expect(readFileSync(join(root, 'dist/release/SHA256SUMS'), 'utf8')).toBe(lines.join(''));
  expect(readFileSync(join(root, 'dist/release-notes.md'), 'utf8')).toMatch(
    /^- One.\n- Two.\n\n## Downloads\n/,
  );
});

test("the notes give each file's system and processor, and explain how to open an unsigned app", async () => {
  const root = checkout(ALL_FILES);
  await runRelease(['finish', 'v1.2.3'], root);
  const notes = readFileSync(join(root, 'dist/release-notes.md'), 'utf8');
  expect(notes.match(/^\| `.*/gm)).toEqual([
    '| `quorumlab-1.2.3.tgz` | Node.js: the command line and the library | Any |',
    '| `quorumlab-darwin-arm64-1.2.3.tar.gz` | macOS 13 or later | ARM64 (such as Apple silicon) |',
    '| `quorumlab-linux-x64-1.2.3.tar.gz` | Linux | x86-64 (Intel or AMD) |',
    '| `quorumlab-playground-1.2.3.html` | A browser, without installation | Any |',
    '| `quorumlab-win32-x64-1.2.3.tar.gz` | Windows | x86-64 (Intel or AMD) |',
    '| `quorumlab_1.2.3_amd64.deb` | Debian or Ubuntu | x86-64 (Intel or AMD) |',
  ]);
  expect(notes).toMatch(/macOS.*Open Anyway.*\n.*Windows.*Run anyway/);
});

test('a step that exceeds its time limit reports that cause', async () => {
  const running = run(process.execPath, ['-e', 'setInterval(() => {}, 1000)'], { timeLimitMs: 1 });
  await expect(outputOf('Packaging', running)).rejects.toThrow('Packaging exceeded its time limit');
});

test.each([
  [['check', 'v1.2.4'], 'The tag "v1.2.4" differs from the version 1.2.3'],
  [['build', '1.2.3'], 'The tag "1.2.3" differs from the version 1.2.3'],
  [['finish', 'v1.2.30', '--allow-test-build'], 'The tag "v1.2.30" differs from the version 1.2.3'],
  [['publish', 'v1.2.3'], 'Usage:'],
  [['finish', 'v1.2.3', '--force'], 'Usage:'],
])('the arguments %j are rejected', async (args, message) => {
  await expect(runRelease(args, checkout(ALL_FILES))).rejects.toThrow(message);
});

test.each(['## 1.2.30\n\n- Later.\n', '## 1.2.3\n\n## 1.2.2\n\n- Earlier.\n'])(
  'the changelog %j is rejected',
  async (changelog) => {
    await expect(runRelease(['check', 'v1.2.3'], checkout([], changelog))).rejects.toThrow(
      'CHANGELOG.md has no text under "## 1.2.3"',
    );
  },
);

test.each([
  ['a test build', TEST_BUILD_FILES, 'quorumlab-test-build-linux-x64-1.2.3.tar.gz is a test build'],
  ['missing systems', LINUX_FILES, 'lacks the macOS app, the Windows app.'],
  ['another version', [...ALL_FILES, 'quorumlab-1.2.30.tgz'], '1.2.30.tgz is not a file of release 1.2.3'],
])('finish rejects %s and writes no checksums', async (_, files, message) => {
  const root = checkout(files);
  await expect(runRelease(['finish', 'v1.2.3'], root)).rejects.toThrow(message);
  expect(existsSync(join(root, 'dist/release/SHA256SUMS'))).toBe(false);
});

test('--allow-test-build accepts a test build for Linux alone, and marks the notes', async () => {
  const root = checkout(TEST_BUILD_FILES);
  await runRelease(['finish', 'v1.2.3', '--allow-test-build'], root);
  expect(readFileSync(join(root, 'dist/release-notes.md'), 'utf8')).toContain(
    '**This is a test build. Do not publish it.**\n\n- One.\n- Two.\n',
  );
});

test('the changelog has a section for the current version', async () => {
  const { version } = JSON.parse(readFileSync('package.json', 'utf8'));
  expect((await runRelease(['check', `v${version}`], '.')).notes).toMatch(/^- /m);
});

test('the workflow creates only a draft, and allows no test build', () => {
  const workflow = readFileSync('.github/workflows/release.yml', 'utf8');
  expect(workflow).toMatch(/gh release create .*--draft /);
  expect(workflow).not.toContain('--allow-test-build');
});
