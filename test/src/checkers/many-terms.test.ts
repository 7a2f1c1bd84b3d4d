// A status has only the last terms of its log. A node that has missed more than those has broken no promise.
import { expect, test } from 'vitest';
import { TERM_RUNS_MAX } from '../../../src/analysis/model/log-runs.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { TapeWriter } from '../../../src/analysis/recording/writer.ts';
import { judgeTape } from '../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { sampleStatus } from '../backend/sample-values.ts';

/** Its log has one entry of each term up to this one. */
function statusIn(nodeId: number, term: number) {
  const status = sampleStatus(nodeId, { term, at: 1000 + term });
  const logTerms = Array.from({ length: term }, (_, at) => [at + 1, at + 1] as const).slice(-TERM_RUNS_MAX);
  const log = { firstIndex: 1, lastIndex: term, lastLogTerm: term, commitIndex: term, logTerms };
  return { ...status, raft: { ...status.raft, ...log } };
}

test('a node that was away for ninety terms', () => {
  const writer = new TapeWriter(1000);
  const all = Array.from({ length: 92 }, (_, at) => statusIn(1, at + 1));
  const back = statusIn(2, 92);
  const lines = [statusIn(2, 1), ...all, back].map((status) =>
    writer.line({ type: 'status', status }, status.at),
  );
  const rows = [{ tape: 1, nodes: ['1', '2'], startedAt: 1000 }, ...lines];
  const tape = readTape(rows.map((row) => JSON.stringify(row)).join('\n'));
  expect(judgeTape(tape).findings).toEqual([]);
  expect(new Playback(tape).items.at(-1)?.item).toMatchObject({
    status: { raft: { logTerms: back.raft.logTerms } },
  });
});
