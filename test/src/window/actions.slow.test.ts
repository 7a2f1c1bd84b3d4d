// Gives random commands that overlap and repeat faults on the same links. It compares the nodes' faults and the rows of
// Events with a model of the commands in the order in which they were given.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sleep } from '../../../engine/client/timer.ts';
import { readTape } from '../../../src/analysis/recording/reader.ts';
import { reduceBatch } from '../../../src/analysis/reducer/reduce.ts';
import { wallClockMs } from '../../../src/cluster/local/wall-clock.ts';
import { Playback } from '../../../src/playback/playback.ts';
import { excerptOf } from '../../../src/playback/trim-recording.ts';
import { chartMarkers } from '../../../src/renderer/features/charts/chart-markers.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { rowsOf } from '../../../src/renderer/model/text/event-rows.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { inVirtualTime } from './virtual-time.ts';

const IDS = [1, 2, 3, 4];
const KINDS = ['partition', 'replace', 'cut', 'cut', 'disk', 'heal', 'healLinks', 'healOne'] as const;

const link = (a, b) => `cut ${Math.min(a, b)}-${Math.max(a, b)}`;

class Model {
  /** Maps each fault in effect, such as `cut 1-3` or `disk 2`, to its position in `injected`. */
  readonly owners = new Map<string, number>();
  /** The faults of each command that has injected any. */
  readonly injected: string[][] = [];

  /** Returns the command's line, or null if it would change nothing. */
  apply({ kind, a, offset }): string | null {
    const b = ((a + offset - 1) % IDS.length) + 1;
    const isolation = IDS.filter((id) => id !== a).map((id) => link(a, id));
    const isCut = (fault) => fault.startsWith('cut');
    if (kind === 'cut') return this.#inject(`cut n${a} n${b}`, [link(a, b)]);
    if (kind === 'disk') return this.#inject(`fault n${a} sync-delay 5`, [`disk ${a}`]);
    if (kind === 'partition') return this.#inject(`partition n${a}`, isolation);
    if (kind === 'healLinks') return this.#remove(isCut) ? 'heal links' : null;
    if (kind === 'healOne') return this.#remove((fault) => fault === link(a, b)) ? `heal n${a} n${b}` : null;
    this.#remove(kind === 'heal' ? () => true : isCut);
    return kind === 'heal' ? 'heal' : this.#inject(`partition n${a} --replace`, isolation);
  }

  get rows() {
    const lasting = [...this.owners.values()];
    return this.injected.map((faults, position) => ({ faults, hasEnded: !lasting.includes(position) }));
  }

  #inject(line: string, faults: string[]): string {
    for (const fault of faults) this.owners.set(fault, this.injected.length);
    this.injected.push(faults.toSorted());
    return line;
  }

  #remove(matches): boolean {
    const faults = [...this.owners.keys()].filter(matches);
    for (const fault of faults) this.owners.delete(fault);
    return faults.length > 0;
  }
}

const namesOf = ({ nodeId, disk, links }) => [
  ...disk.map(() => `disk ${nodeId}`),
  ...links.map(({ peer }) => link(nodeId, peer)),
];
const rowsIn = ({ feed }) => rowsOf(episodesIn(feed), { hidden: [], search: '', unfolded: new Set() });

function faultRows(view) {
  return rowsIn(view)
    .filter(({ type, episode }) => type === 'episode' && episode.kind === 'fault')
    .sort((left, right) => left.episode.id - right.episode.id)
    .map(({ episode, headline }) => ({
      faults: episode.faults.flatMap(namesOf).sort(),
      hasEnded: headline.text.includes('Ended after'),
    }));
}

function onCluster(seed: number, nodes: number, work) {
  return inVirtualTime(seed, async () => {
    const host = await persistentMemoryCluster(nodes, {}, seed).launch();
    await host.started;
    await sleep(2000);
    const run = async (line: string) => {
      const reply = await host.call('console:execute', { line, confirmed: true });
      expect(reply.ok, `${line}: ${reply.lines[0]?.text}`).toBe(true);
    };
    await work({ host, run, view: () => host.call('cluster:view', undefined) });
    await host.close();
  });
}

const plans = fc.array(
  fc.record({
    kind: fc.constantFrom(...KINDS),
    a: fc.constantFrom(...IDS),
    offset: fc.constantFrom(1, 2, 3),
    pauseMs: fc.constantFrom(0, 0, 0, 1, 2000),
  }),
  { minLength: 4, maxLength: 8 },
);

test.each(seedsFrom(SEED, 24 * VOLUME))('Events has one true row for each injected fault (%i)', (seed) =>
  onCluster(seed, IDS.length, async ({ host, run, view }) => {
    const model = new Model();
    const from = wallClockMs();
    const given = [];
    const replies = [];
    for (const step of fc.sample(plans, { seed, numRuns: 1, unbiased: true })[0]) {
      const line = model.apply(step);
      if (line === null) continue;
      given.push(`${line}, then ${step.pauseMs} ms`);
      replies.push(run(line));
      if (step.pauseMs > 0) await sleep(step.pauseMs);
    }
    await Promise.all(replies);
    await sleep(3000);
    const live = await view();
    const where = given.join('\n');
    const active = live.nodes.flatMap(({ process, disk, links }) => namesOf({ ...process, disk, links }));
    expect(new Set(active), where).toEqual(new Set(model.owners.keys()));
    expect(faultRows(live), where).toEqual(model.rows);
    const to = wallClockMs();
    const texts = await excerptOf((at) => host.call('tape:chunk', { at }), { from, to });
    expect(faultRows(new Playback(readTape(texts.join(''))).viewAt(to)), where).toEqual(model.rows);
  }),
);

test('a kill that is given during a heal stays in effect', () =>
  onCluster(1, 3, async ({ run, view }) => {
    await run('kill n3');
    await Promise.all([run('heal'), run('kill n1')]);
    await sleep(2000);
    expect((await view()).nodes.map(({ process }) => process.state)).toEqual([
      'crashed',
      'running',
      'running',
    ]);
  }));

test('a fault that is given while a heal leaves step mode stays in effect', () =>
  onCluster(1, 3, async ({ run, view }) => {
    await run('step on');
    await Promise.all([run('heal'), run('cut n1 n2'), run('kill n3')]);
    await sleep(2000);
    const { step, nodes } = await view();
    expect(step).toBeUndefined();
    expect(nodes.flatMap(({ process, disk, links }) => namesOf({ ...process, disk, links }))).toEqual([
      'cut 1-2',
    ]);
    expect(nodes[2].process.state).toBe('crashed');
  }));

test('each action has its own chart marker, however close two actions are', () =>
  onCluster(1, 5, async ({ run, view }) => {
    for (const line of ['cut n1 n2', 'cut n3 n4', 'kill n1', 'kill n2', 'kill all', 'restart n1', 'heal'])
      await run(line);
    await sleep(2000);
    const labels = chartMarkers((await view()).feed).flatMap(({ kind, label }) =>
      kind === 'election' ? [] : label,
    );
    expect(labels.toSorted()).toEqual([
      '4 nodes restarted',
      'cut link',
      'cut link',
      'fault ended',
      'n1 killed',
      'n1 restarted',
      'n2 killed',
      'n3, n4, n5 killed',
    ]);
  }));

test('nodes share a row if one action has killed them, however close two actions are', () =>
  onCluster(1, 5, async ({ run, view }) => {
    await Promise.all([run('kill n1'), run('kill n2')]);
    await run('kill all');
    const rows = rowsIn(await view()).filter(
      ({ episode }) => episode.kind === 'outage' && episode.to === null,
    );
    expect(rows.map(({ episode }) => episode.nodes).sort()).toEqual([[1], [2], [3, 4, 5]]);
  }));

test('no view depends on the wording of a message', () =>
  onCluster(1, 3, async ({ host, run, view }) => {
    const reword = (text) => `Corrupted entry ${[...text].reverse().join('')}`;
    const messages = [];
    let reworded = await view();
    host.onBatch((batch) => {
      const items = batch.items.map((item) => {
        if (item.type === 'userAction' && messages.push(item.text))
          return { ...item, text: reword(item.text) };
        return item.action?.error
          ? { ...item, action: { ...item.action, error: reword(item.action.error) } }
          : item;
      });
      reworded = reduceBatch(reworded, { ...batch, items });
    });
    const shapeOf = (each) => ({
      rows: rowsIn(each).map(({ type, episode, item, headline }) => [
        type,
        episode.id,
        item?.id,
        headline?.tone,
      ]),
      markers: chartMarkers(each.feed),
      strip: stripOf(each),
    });
    const lines = [
      'set a 1',
      'fault n1 torn-write',
      'fault n1 clear',
      'fault n2 sync-delay 5',
      'kill n2',
      'heal',
    ];
    lines.push(
      'corrupt n3',
      'heal --repair',
      'kill leader --at after-commit',
      'set b 1',
      'heal',
      'member add',
    );
    for (const line of lines) {
      await run(line);
      await sleep(3000);
      const original = await view();
      expect(shapeOf(reworded), line).toEqual(shapeOf(original));
    }
    expect(messages.length).toBeGreaterThan(3);
  }));
