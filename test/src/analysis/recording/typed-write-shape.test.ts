// A typed write of another shape is ignored, in a line and in a frame.
import { expect, test } from 'vitest';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { viewAfter } from '../../renderer/sample-view.ts';

const WRITE = { id: 1, command: 'set', key: 'a', keyCount: 1, sentAt: 1, attempts: [], outcome: null };
const ATTEMPT = { type: 'accepted', nodeId: 1, at: 1, index: 5, term: 1, voters: [1], lives: [] };

test.each<[object, number]>([
  [{ attempts: [ATTEMPT], addedLater: true }, 1],
  [{ attempts: [null] }, 0],
  [{ attempts: [{ ...ATTEMPT, voters: undefined }] }, 0],
  [{ attempts: [{ ...ATTEMPT, lives: [{ nodeId: 1, life: {} }] }] }, 0],
  [{ outcome: undefined }, 0],
  [{ key: {} }, 0],
])('a write with %j is read as %i writes', (fields, length) => {
  const write = { ...WRITE, ...fields };
  const frame = viewAfter();
  const header = { tape: 1, startedAt: frame.at, nodes: ['n1', 'n2', 'n3'] };
  for (const lines of [
    [header, { t: 0, frame }, { t: 1, typedWrite: { write } }],
    [header, { t: 0, frame: { ...frame, writes: [write] } }],
  ]) {
    const tape = readTape(lines.map((line) => `${JSON.stringify(line)}\n`).join(''));
    expect(new Playback(tape).viewAt(Number.MAX_SAFE_INTEGER).writes ?? []).toHaveLength(length);
  }
});
