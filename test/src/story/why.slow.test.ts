// Repeats, replaces and overlaps faults and membership changes. After each command, it compares the result's Why? and the
// top bar with a model of the commands, and with the actions and elections that the backend has reported.
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { sleep } from '../../../engine/client/timer.ts';
import { stripOf } from '../../../src/renderer/features/results/strip-content.ts';
import { healthOf } from '../../../src/renderer/model/cluster/health.ts';
import { episodesIn } from '../../../src/renderer/model/playback/feed-episodes.ts';
import { rowsOf } from '../../../src/renderer/model/text/event-rows.ts';
import { incidentRows } from '../../../src/renderer/model/why/incident-rows.ts';
import { SEED, seedsFrom, VOLUME } from '../../support/randomised.ts';
import { persistentMemoryCluster } from '../backend/memory-launches.ts';
import { HeadlessWindow } from '../window/headless-window.ts';
import { whyOf } from '../window/texts.ts';
import { inVirtualTime } from '../window/virtual-time.ts';

/** Covers an election and a catch-up. */
const STEP_MS = 3000;
const KINDS = ['isolate', 'isolate', 'slow', 'slow', 'kill', 'pause', 'revive', 'add', 'remove', 'heal'];

/** The members and their faults, as the commands have left them. */
class Model {
  members = [1, 2, 3];
  readonly states = new Map<number, 'down' | 'paused'>();
  readonly slow = new Set<number>();
  isolated: number | undefined;
  #delayMs = 0;
  #lastId = 3;

  get up(): number[] {
    return this.members.filter((id) => !this.states.has(id));
  }

  get faults(): number {
    return this.states.size + this.slow.size + Number(this.isolated !== undefined);
  }

  get hasQuorum(): boolean {
    return this.up.filter((id) => id !== this.isolated).length > this.members.length / 2;
  }

  /** Returns the step's command, or `heal` if the step is not possible now. `pick` 0 selects the leader. */
  apply(kind: string, pick: number, leaderId: number | undefined): string {
    const id = pick === 0 && this.up.includes(leaderId) ? leaderId : this.up[pick % this.up.length];
    const [stopped] = this.states.keys();
    // A node that does not run cannot report that its links have changed.
    const canChangeLinks = ![...this.states.values()].includes('paused');
    if (kind === 'slow') {
      this.slow.add(id);
      return `fault n${id} sync-delay ${++this.#delayMs}`;
    }
    if ((kind === 'kill' || kind === 'pause') && this.up.length > 2) {
      this.states.set(id, kind === 'kill' ? 'down' : 'paused');
      if (kind === 'kill') this.slow.delete(id);
      return `${kind} n${id}`;
    }
    if (kind === 'isolate' && canChangeLinks) {
      this.isolated = id;
      return `partition n${id} --replace`;
    }
    if (kind === 'revive' && stopped !== undefined) {
      const verb = this.states.get(stopped) === 'down' ? 'restart' : 'resume';
      this.states.delete(stopped);
      return `${verb} n${stopped}`;
    }
    if (kind === 'add' && this.hasQuorum && this.members.length < 5) {
      this.members.push(++this.#lastId);
      return `member add n${this.#lastId}`;
    }
    if (kind === 'remove' && this.hasQuorum && canChangeLinks && this.members.length > 3) {
      const gone = this.isolated ?? stopped ?? id;
      this.members = this.members.filter((each) => each !== gone);
      this.isolated = undefined;
      for (const faults of [this.states, this.slow]) faults.delete(gone);
      return `member remove n${gone}`;
    }
    this.isolated = undefined;
    for (const faults of [this.states, this.slow]) faults.clear();
    return 'heal';
  }
}

const idsIn = (text: string): number[] => [...text.matchAll(/\bn(\d+)/g)].map(([, id]) => Number(id));
const eventRows = (view) => rowsOf(episodesIn(view.feed), { hidden: [], search: '', unfolded: new Set() });

/** Checks each sentence about the present, and that every fault has one. */
function checkPresent(sentences: readonly string[], model: Model, win): void {
  const named = (pattern: RegExp): number[] =>
    sentences
      .filter((text) => pattern.test(text))
      .flatMap(idsIn)
      .sort();
  const inState = (state: string): number[] => model.members.filter((id) => model.states.get(id) === state);
  expect(named(/ (is|are) down\.$/)).toEqual(inState('down'));
  expect(named(/ (is|are) paused\.$/)).toEqual(inState('paused'));
  expect(named(/ has a slow fsync\.$/)).toEqual([...model.slow].sort());
  expect(named(/^Partitioned: n\d+ isolated\.$/)).toEqual([model.isolated ?? []].flat());
  if (model.hasQuorum) expect(sentences[0]).toBe(`n${win.nodeId} is the leader of term ${win.term}.`);
  else expect(sentences[0]).toBe('The cluster has no leader.');
  const faulty = [...model.states.keys(), ...model.slow, model.isolated];
  for (const id of named(/ behind\.$/)) expect(faulty).toContain(id);
  const others = sentences
    .slice(1)
    .filter((text) => !/(down|paused|slow fsync|isolated|behind)\.$/.test(text));
  expect(others.filter((text) => model.hasQuorum || !/no leader/.test(text))).toEqual([]);
}

function checkRows(view, incident, actions, wins): void {
  const rows = incidentRows(incident, view);
  const isDuring = ({ at }) => at >= incident.startedAt - 1 && at <= (incident.endedAt ?? at);
  for (const { id, kind, at } of actions.filter(isDuring)) {
    const holders = rows.filter(({ asked, at: rowAt }) =>
      asked
        ? asked.item === null && asked.episode.items.some(({ action }) => action?.id === id)
        : rowAt === at,
    );
    expect(holders, `the rows of ${kind} ${id}`).toHaveLength(1);
  }
  const text = whyOf(view).join('\n');
  for (const { nodeId, term } of wins.filter(isDuring))
    expect(text.split(`n${nodeId} elected leader (term ${term})`), `term ${term}`).toHaveLength(2);
  expect(rows.map(({ at }) => at)).toEqual(rows.map(({ at }) => at).sort((a, b) => a - b));
  const partitions = actions.filter(({ kind }) => kind === 'partition');
  const isolated = partitions.map(({ groups }) => groups.find(({ length }) => length === 1)[0]);
  for (const [, id] of text.matchAll(/n(\d+) was partitioned/g)) expect(isolated).toContain(Number(id));
  for (const { asked, text: row } of rows) {
    const partition = partitions.find(({ id }) => id === asked?.episode.action?.id && asked.item === null);
    if (partition) expect(idsIn(row).sort()).toEqual(partition.nodeIds.toSorted());
  }
}

function checkTopBar(view, model: Model): void {
  const [, first, more] = /^(.*), (\d+) more faults?$/.exec(healthOf(view).words) ?? [];
  if (more !== undefined) expect(idsIn(first).length + Number(more)).toBe(model.faults);
}

function run(seed: number, steps: readonly (readonly [string, number])[]): Promise<void> {
  return inVirtualTime(seed, async () => {
    const window = new HeadlessWindow();
    const host = await persistentMemoryCluster(3, {}, seed).launch();
    const [actions, wins] = [[], []];
    host.onBatch(({ items }) => {
      for (const { action, event: report } of items) {
        if (action?.outcome === 'running') actions.push(action);
        if (report?.event.type === 'leaderElected') wins.push({ ...report, term: report.event.term });
      }
    });
    await window.open(host);
    const model = new Model();
    try {
      await window.execute('load 5 --clients 1');
      await sleep(STEP_MS);
      for (const [kind, pick] of steps) {
        expect(await window.execute(model.apply(kind, pick, wins.at(-1)?.nodeId))).toBe(true);
        await sleep(STEP_MS);
        const { view } = window;
        const { incident, story, headline } = stripOf(view);
        if (model.faults > 0) expect(incident).toBeDefined();
        expect(eventRows(view).filter(({ item }) => item?.event?.type === 'peerConnected')).toEqual([]);
        checkTopBar(view, model);
        if (incident === undefined) continue;
        checkRows(view, incident, actions, wins);
        checkPresent(story, model, wins.at(-1));
        if (model.faults === 0 && wins.at(-1).at > incident.startedAt)
          expect(headline).toMatch(new RegExp(`n${wins.at(-1).nodeId} (took over|was (re-)?elected)`));
      }
    } catch (error) {
      const replay = `QUORUMLAB_SEED=${seed} npm run test:unit -- test/src/story/why.slow.test.ts`;
      throw new Error([error.message, ...window.transcript, ...whyOf(window.view), replay].join('\n'), {
        cause: error,
      });
    } finally {
      await window.close();
    }
  });
}

const STEPS = fc.array(fc.tuple(fc.constantFrom(...KINDS), fc.nat(3)), { minLength: 8, maxLength: 8 });

test.each(seedsFrom(SEED, 4 * VOLUME))(
  'Why? has each action and election once, and a true present (seed %i)',
  (seed) => run(seed, fc.sample(STEPS, { seed, numRuns: 1, unbiased: true })[0]),
);

test.each<[string, [string, number][]]>([
  [
    'a slow disk is replaced by a slower one',
    [
      ['slow', 1],
      ['slow', 1],
      ['slow', 2],
      ['pause', 0],
    ],
  ],
  [
    'a node joins during a partition, and the isolated one is removed',
    [
      ['isolate', 0],
      ['add', 0],
      ['remove', 0],
    ],
  ],
  [
    'one follower is down and the other isolated',
    [
      ['kill', 1],
      ['isolate', 1],
      ['heal', 0],
    ],
  ],
  [
    'each new leader is isolated',
    [
      ['isolate', 0],
      ['isolate', 0],
      ['isolate', 0],
      ['heal', 0],
    ],
  ],
])('Why? is true after %s', (_name, steps) => run(1, steps));
