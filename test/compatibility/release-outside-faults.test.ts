// A recording of an earlier release still shows the nodes that were killed or frozen from outside the app.
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { Playback } from '../../src/analysis/playback/playback.ts';
import { readTape } from '../../src/analysis/recording/reader.ts';
import { findFixtures, readExpected } from './fixture-files.ts';
import { OUTSIDE_FAULTS_RECORDING, type OutsideFaults, replayOutsideFaults } from './outside-faults.ts';

test.each(findFixtures(`${OUTSIDE_FAULTS_RECORDING}.tape.jsonl.br`))(
  'the outside kill and the frozen node of $release are replayed as in that release',
  ({ release, name, path }) => {
    const text = brotliDecompressSync(readFileSync(path)).toString();
    const replayed = replayOutsideFaults(new Playback(readTape(text)));
    expect(replayed).toEqual(readExpected<{ outside: OutsideFaults }>(release, name).outside);

    const { faults, processes } = replayed;
    expect(faults).toMatchObject([
      { kind: 'kill', observed: { signal: 'SIGKILL' }, wasLeader: true, endedAt: expect.any(Number) },
      { kind: 'pause', observed: 'silence', wasLeader: true, endedAt: expect.any(Number) },
    ]);
    expect(processes.filter(({ state, silentSince }) => state === 'crashed' || silentSince)).toMatchObject([
      { nodeId: faults[0]?.nodeId, state: 'crashed', signal: 'SIGKILL' },
      { nodeId: faults[1]?.nodeId, state: 'running', silentSince: expect.any(Number) },
    ]);
  },
);
