// Checks the timeouts, rates and episodes of a slowed cluster in virtual time.
import { expect, test } from 'vitest';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { headlineOf } from '../../../../src/renderer/model/text/episodes.ts';
import { recordRun } from '../../drawings/election/recorded-run.ts';

/** Returns the view after the commands, each of which is followed by 18 s. */
async function runInSlow(lines: readonly string[], seed = 1): Promise<ClusterView> {
  const { first, batches } = await recordRun({ seed, nodes: 3, pace: 20, isLate: false, lines });
  return batches.reduce(reduceBatch, first);
}

/** Returns the time from the first fault to each later event of this type. */
function delaysMs({ feed }: ClusterView, type: string): number[] {
  const events = feed.filter((item) => item.source === 'node');
  const faultAt = events.find(({ event }) => event.type === 'faultsChanged')?.at ?? Number.NaN;
  return events.filter(({ at, event }) => at > faultAt && event.type === type).map(({ at }) => at - faultAt);
}

test.each([1, 2, 3])('a follower of a partitioned leader campaigns within 8 s (%i)', async (seed) => {
  const view = await runInSlow(['partition leader'], seed);
  expect(delaysMs(view, 'electionStarted')[0]).toBeLessThan(8000);
  expect(episodesOf(view.feed).map((episode) => headlineOf(episode).text)).toContainEqual(
    expect.stringMatching(/elected leader .* was partitioned/),
  );
});

test('a steady load has a steady rate', async () => {
  const { samples } = await runInSlow(['load 100']);
  const rates = samples.slice(-20).map(({ writesPerSecond }) => writesPerSecond);
  expect(Math.min(...rates)).toBeGreaterThan(Math.max(...rates) / 2);
});

test.each([1, 2, 3])('the campaigns of a partitioned follower are one election (%i)', async (seed) => {
  const { feed } = await runInSlow(['timing paper', 'partition follower', 'status', 'heal', 'status'], seed);
  const episodes = episodesOf(feed);
  const campaigns = episodes
    .slice(episodes.findIndex(({ kind }) => kind === 'fault'))
    .filter(({ items }) =>
      items.some((item) => item.source === 'node' && item.event.type === 'electionStarted'),
    );
  expect(campaigns.map((episode) => headlineOf(episode).text)).toEqual([
    expect.stringMatching(/elected leader .* stepped down/),
  ]);
});
