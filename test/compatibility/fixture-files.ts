// The layout of fixtures/<release>/, and the archive format of its data directories: tar, compressed with Brotli.
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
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

/** Lists the fixtures of all releases whose file names end in `suffix`. */
export function findFixtures(suffix: string): { release: string; name: string; path: string }[] {
  return readdirSync(FIXTURES).flatMap((release) =>
    readdirSync(join(FIXTURES, release))
      .filter((file) => file.endsWith(suffix))
      .map((file) => ({ release, name: file.split('.')[0] as string, path: join(FIXTURES, release, file) })),
  );
}

export function expectedPath(release: string, name: string): string {
  return join(FIXTURES, release, `${name}.expected.json`);
}

export function readExpected<T>(release: string, name: string): T {
  return JSON.parse(readFileSync(expectedPath(release, name), 'utf8'));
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
