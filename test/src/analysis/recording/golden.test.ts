// Tapes that people have kept open for ever: a file of each version, which is never written anew.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../../src/playback/playback.ts';

test('version 1', () => {
  const text = readFileSync(new URL('../golden/version-1.tape.jsonl', import.meta.url), 'utf8');
  const tape = readTape(text);
  const playback = new Playback(tape);
  const at = (t: number) =>
    playback.viewAt(tape.header.startedAt + t).nodes.map(({ process, status }) => {
      return [process.state, status?.raft.role, status?.raft.currentTerm];
    });
  expect(at(4800)).toEqual([
    ['running', 'leader', 1],
    ['running', 'follower', 1],
    ['running', 'follower', 1],
  ]);
  expect(at(11_610)).toEqual([
    ['crashed', undefined, undefined],
    ['running', 'leader', 2],
    ['running', 'follower', 2],
  ]);
  // What the picture has got since is there, and empty.
  expect(playback.viewAt(0)).toMatchObject({ experiment: null, lesson: null });
  expect(playback.viewAt(playback.to).feed.map((item) => 'text' in item && item.text)).toContain(
    'looked at it',
  );
  expect(judgeTape(tape)).toMatchObject({
    verdict: 'ok',
    notSeen: ['statesDiffer'],
    operations: 2,
    dropped: 3,
  });
});
