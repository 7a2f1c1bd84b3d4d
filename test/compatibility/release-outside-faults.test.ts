// A recording of an earlier release still shows the nodes that were killed or frozen from outside the app.
import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { readTape } from '../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../src/analysis/timeline/episodes.ts';
import { OutlineBuilder } from '../../src/analysis/timeline/outline.ts';
import { currentElection, electionContext } from '../../src/drawings/election/current-election.ts';
import { electionContent } from '../../src/drawings/election/election-content.ts';
import { Playback } from '../../src/playback/playback.ts';
import { chartMarkers } from '../../src/renderer/features/charts/chart-markers.ts';
import { headlineOf } from '../../src/renderer/model/text/episodes.ts';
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

test('Events, the charts and the election call a frozen leader unresponsive', () => {
  const { path } = findFixtures(`${OUTSIDE_FAULTS_RECORDING}.tape.jsonl.br`).find(
    ({ release }) => release === 'ba2382a1',
  );
  const playback = new Playback(readTape(brotliDecompressSync(readFileSync(path)).toString()));
  const view = playback.viewAt(playback.to);
  const episodes = episodesOf(view.feed);
  const election = currentElection(episodes, electionContext(view));
  const outline = OutlineBuilder.from(playback.viewAt(playback.from));
  for (const { item, at } of playback.items) outline.add(item, at);
  const { lanes } = electionContent(election, { items: [], spans: outline.outline().spans, nodeIds: [2] });
  expect(election.steps[0]).toMatchObject({ kind: 'unresponsive', nodeId: 2 });
  expect(lanes.find(({ nodeId }) => nodeId === 2).spans).toMatchObject([
    { role: 'leader' },
    { isUnresponsive: true },
  ]);
  expect(
    [election.episode.cause, election.episode].map((each) => headlineOf(each).text),
  ).toMatchInlineSnapshot(`
    [
      "n2 was unresponsive for 3.57 s",
      "n1 elected leader (term 3). n2 was unresponsive. Writable again after 1.16 s",
    ]
  `);
  expect(
    chartMarkers(view.feed)
      .slice(-3)
      .map(({ label }) => label),
  ).toMatchInlineSnapshot(`
    [
      "n2 unresponsive",
      "n1 elected",
      "n2 resumed",
    ]
  `);
});
