// The layout of fixtures/<release>/, and the archive format of its data directories: tar, compressed with Brotli.
// A release stores only the files that differ from those of the releases before it.
import { execFileSync } from 'node:child_process';
import { appendFileSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import type { Json } from './node-process.ts';
import type { Contents } from './release-cluster.ts';

export const FIXTURES = fileURLToPath(new URL('fixtures', import.meta.url));
export const ARCHIVE_SUFFIX = '.tar.br';
export const LINK_SUFFIX = '.link';

/** A data directory as the release that wrote it read it back. */
export interface ExpectedData {
  members: number[];
  /** The snapshot files of each member. */
  snapshots: Record<string, string[]>;
  /** Writes that were applied under a session, with their replies. A client may retry them after an upgrade. */
  retries: { request: Json; reply: Json }[];
  contents: Contents;
  /** A vote that the node stored only in its `term-and-vote` file. */
  vote?: { nodeId: number; currentTerm: number; votedFor: number } | undefined;
}

const RELEASES_FILE = new URL('releases.txt', import.meta.url);

/** Returns the directories of fixtures/, oldest first. */
function listReleases(): string[] {
  return readFileSync(RELEASES_FILE, 'utf8').trim().split('\n');
}

function nameOf(file: string): string {
  return file.split('.')[0] as string;
}

/** Returns the newest copy of the file in the given releases. */
function findCopy(releases: string[], file: string): string | undefined {
  return releases.map((release) => join(FIXTURES, release, file)).findLast(existsSync);
}

/** Returns the path of a release's file, which an earlier release holds if the file has not changed since. */
export function fixturePath(release: string, file: string): string {
  const releases = listReleases();
  return findCopy(releases.slice(0, releases.indexOf(release) + 1), file) ?? join(FIXTURES, release, file);
}

/** Returns whether the release stores a file of the fixture. */
export function hasFixture(release: string, name: string): boolean {
  return readdirSync(join(FIXTURES, release)).some((file) => nameOf(file) === name);
}

/** Lists the fixtures whose file names end in `suffix`, for each release that changed the file or its expectation. */
export function findFixtures(suffix: string): { release: string; name: string; path: string }[] {
  const known = new Set<string>();
  return listReleases().flatMap((release) => {
    const stored = readdirSync(join(FIXTURES, release));
    for (const file of stored) if (file.endsWith(suffix)) known.add(file);
    return [...known]
      .filter((file) => stored.includes(file) || stored.includes(`${nameOf(file)}.expected.json`))
      .map((file) => ({ release, name: nameOf(file), path: fixturePath(release, file) }));
  });
}

export function readExpected<T>(release: string, name: string): T {
  return JSON.parse(readFileSync(fixturePath(release, `${name}.expected.json`), 'utf8'));
}

/** Adds a new release to the list, and deletes its files that equal those of the release before it. */
export function storeOnce(release: string): void {
  if (!listReleases().includes(release)) appendFileSync(RELEASES_FILE, `${release}\n`);
  const earlier = listReleases().slice(0, listReleases().indexOf(release));
  for (const file of readdirSync(join(FIXTURES, release))) {
    const path = join(FIXTURES, release, file);
    const copy = findCopy(earlier, file);
    if (copy !== undefined && readFileSync(copy).equals(readFileSync(path))) rmSync(path);
  }
}

/** Needs GNU tar. Lock files are sockets, which an archive cannot hold. */
export function pack(directory: string, names: string[], archive: string): void {
  const options = ['--format=ustar', '--owner=0', '--group=0', '--numeric-owner', '--exclude=lock*'];
  const tar = execFileSync('tar', ['-cf', '-', ...options, ...names], { cwd: directory, maxBuffer: 2 ** 30 });
  writeFileSync(archive, compress(tar));
}

export function compress(bytes: Uint8Array): Uint8Array {
  const params = { [constants.BROTLI_PARAM_QUALITY]: 9, [constants.BROTLI_PARAM_LGWIN]: 24 };
  return brotliCompressSync(bytes, { params });
}

export function unpack(archive: string, directory: string): void {
  execFileSync('tar', ['-xf', '-'], { cwd: directory, input: brotliDecompressSync(readFileSync(archive)) });
}
