// Backups, recordings and lessons of earlier releases give the results that those releases gave.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { Playback } from '../../../engine/analysis/playback/playback.ts';
import { readTape } from '../../../engine/analysis/recording/reader.ts';
import { findFixtures, readExpected } from '../../compatibility/fixture-files.ts';
import { checkRecording, restoreBackup, runLesson } from '../../compatibility/user-files.ts';
import { program } from './harness.ts';

let directory: string;

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumlab-release-files-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

test.each(findFixtures('backup.jsonl'))(
  'a backup of $release restores every key',
  async ({ release, name, path }) => {
    const contents = await restoreBackup(
      await program('cli.js'),
      await program('engine-node.js'),
      path,
      directory,
    );
    expect(contents).toEqual(readExpected(release, name));
  },
);

test.each(findFixtures('lesson.yaml'))(
  'a lesson of $release runs the same steps',
  async ({ release, name, path }) => {
    expect(await runLesson(await program('cli.js'), path)).toEqual(readExpected(release, name));
  },
);

test.each(findFixtures('.tape.jsonl.br'))(
  'a recording of $release has the same verdict and replays its failover',
  async ({ release, name, path }) => {
    const text = brotliDecompressSync(await readFile(path)).toString();
    const file = join(directory, 'recording.tape.jsonl');
    await writeFile(file, text);
    expect(await checkRecording(await program('cli.js'), file)).toMatchObject(
      readExpected<object>(release, name),
    );

    const playback = new Playback(readTape(text));
    const states = new Set<string>();
    const leaders = new Set<number>();
    for (let at = playback.from; at <= playback.to; at += 10) {
      for (const { process, status } of playback.viewAt(at).nodes) {
        states.add(process.state);
        if (status?.raft.role === 'leader') leaders.add(status.nodeId);
      }
    }
    expect(states).toContain('crashed');
    expect(leaders.size).toBeGreaterThan(1);
  },
);
