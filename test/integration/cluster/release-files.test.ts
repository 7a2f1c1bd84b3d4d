// Backups, recordings and lessons of earlier releases give the results that those releases gave.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { afterEach, beforeAll, beforeEach, expect, test } from 'vitest';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { parseLesson } from '../../../src/shared/lessons/parse-lesson.ts';
import { findFixtures, readExpected } from '../../compatibility/fixture-files.ts';
import { NodeInProcess } from '../../compatibility/node-in-process.ts';
import { summarizeReplay } from '../../compatibility/replay-summary.ts';
import { checkRecording, restoreBackup, runLesson } from '../../compatibility/user-files.ts';
import { IS_EXPLORING } from './explore-only.ts';
import { program } from './harness.ts';
import { runHere } from './run-here.ts';

const lessons = findFixtures('.yaml');
/** A lesson on real processes takes seconds. `npm test -- slow` only parses those. */
const lessonsToRun = lessons.filter(({ name }) => IS_EXPLORING || name.startsWith('sandbox-'));

let directory: string;

// A lesson starts the built node.
beforeAll(() => program('engine-node.js'));

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'quorumlab-release-files-'));
});

afterEach(() => rm(directory, { recursive: true, force: true }));

test.each(findFixtures('backup.jsonl'))(
  'a backup of $release restores every key',
  async ({ release, name, path }) => {
    const contents = await restoreBackup(runHere, NodeInProcess, path, directory);
    expect(contents).toEqual(readExpected(release, name));
  },
);

test.each(lessons)(
  '$name of $release parses with the same number of steps',
  async ({ release, name, path }) => {
    const warnings: string[] = [];
    const { steps, sandbox } = parseLesson(await readFile(path, 'utf8'), (warning) => warnings.push(warning));
    expect({ steps: steps.length, sandbox: Boolean(sandbox), warnings }).toEqual({
      steps: Math.max(...readExpected<{ step: number }[]>(release, name).map(({ step }) => step)),
      sandbox: name.startsWith('sandbox-'),
      // In this lesson, the position of an answer is also the text of another option.
      warnings:
        release === '46856717' && name === 'sandbox-log-replication'
          ? [expect.stringContaining('selects option 1')]
          : [],
    });
  },
);

test.each(lessonsToRun)('$name of $release runs the same steps', async ({ release, name, path }) => {
  expect(await runLesson(runHere, path)).toEqual(readExpected(release, name));
});

/** Lines of a replay that the release derived wrongly, with their corrections. */
const CORRECTIONS = {
  // The release moved a vote to the time of the preceding frame, after the win, and so omitted it.
  '1c445716/recording-faults': {
    '  n1 RequestVote term 3 [E6]': '  n1 RequestVote term 3 [E6], n3 granted [E3]',
  },
  // The release did not recognize a silence as an outage, or as the cause of an election.
  'ba2382a1/recording-outside-faults': {
    'election of nodes 2,1, cause: none, old leader: silent, votes: 1,3': [
      'outage of nodes 2, cause: none',
      'election of nodes 2,1, cause: outage, old leader: paused, votes: 1,3',
    ],
    'other of nodes 2, cause: none': [],
  },
};

test.each(findFixtures('.tape.jsonl.br'))(
  '$name of $release has the same verdict and replay',
  async ({ release, name, path }) => {
    const text = brotliDecompressSync(await readFile(path)).toString();
    const file = join(directory, 'recording.tape.jsonl');
    await writeFile(file, text);
    // release-typed-writes.test.ts and release-outside-faults.test.ts compare the omitted fields.
    const {
      replay,
      writes: _writes,
      outside: _outside,
      ...report
    } = readExpected<{ replay?: object; writes?: object; outside?: object }>(release, name);
    expect(await checkRecording(runHere, file)).toMatchObject(report);
    if (replay !== undefined) {
      const incidents = replay.incidents.flatMap((line) => CORRECTIONS[`${release}/${name}`]?.[line] ?? line);
      return expect(summarizeReplay(text)).toEqual({ ...replay, incidents });
    }

    // A fixture without a summary is a recording of one failover.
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
