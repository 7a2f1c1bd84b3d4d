// @vitest-environment node
// One cursor for every view: the past is shown while the cluster goes on, and live is where it was left.
import { expect, test } from 'vitest';
import type { ClusterItem, ClusterView, NodeView } from '../../../../src/analysis/model/cluster-view.ts';
import { TapeWriter } from '../../../../src/analysis/recording/writer.ts';
import { OutlineBuilder } from '../../../../src/analysis/timeline/outline.ts';
import { togglePlay } from '../../../../src/renderer/actions/toggle-play.ts';
import { ClusterFeed } from '../../../../src/renderer/store/cluster-store.ts';
import { TapeCursor } from '../../../../src/renderer/store/tape-cursor.ts';
import { HandTurnedHost, settled } from '../hand-turned-host.ts';
import { MemoryBridge } from '../memory-bridge.ts';
import { killed, START, statusItem, viewAfter } from '../sample-view.ts';

/** A cluster whose leader commits an entry every 10 ms, from 201 on. */
async function looking() {
  const bridge = new MemoryBridge(viewAfter());
  const host = new HandTurnedHost();
  bridge.now = () => host.now();
  const feed = new ClusterFeed(bridge, host);
  await host.pass(10_000);
  const outline = OutlineBuilder.from(viewAfter(), START);
  const writer = new TapeWriter(START);
  const lines = [
    { tape: 1, nodes: [], startedAt: START },
    writer.frame({ ...viewAfter(), at: START }),
  ] as object[];
  const commit = (count: number): ClusterItem =>
    statusItem(1, { at: START + count * 10, raft: { role: 'leader', commitIndex: 200 + count } });
  for (let count = 1; count <= 100; count++) lines.push(writer.line(commit(count), START + count * 10) ?? {});
  let reads = 0;
  let begin = START;
  const source = {
    outline: async () => outline.outline(),
    chunk: async () => {
      reads += 1;
      return { from: begin, to: START + 2000, text: lines.map((line) => JSON.stringify(line)).join('\n') };
    },
  };
  let nowMs = 0;
  const cursorHost = {
    now: () => nowMs,
    requestFrame: (callback: () => void) => host.requestFrame(callback),
  };
  const cursor = new TapeCursor(source, feed, cursorHost);
  await settled();
  const frame = async (ms: number) => {
    nowMs += ms;
    host.frame();
    await settled();
  };
  const committed = () => feed.store.getState().view?.nodes[0]?.status?.raft.commitIndex;
  /** The next stretch that can be read begins there. */
  const lose = (at: number) => {
    begin = at;
  };
  return { bridge, host, feed, cursor, commit, committed, frame, lose, outline, reads: () => reads };
}

test('shows any moment, and reads a stretch once', async () => {
  const { cursor, committed, feed, reads } = await looking();
  await cursor.goTo(START + 505);
  expect(committed()).toBe(250);
  expect(feed.shownTime()).toBe(START + 505);
  const before = reads();
  await cursor.goTo(START + 95);
  expect(committed()).toBe(209);
  expect(reads()).toBe(before);
});

test('the moment under the pointer is read before the click, and once, and nothing else changes', async () => {
  const { cursor, committed, reads } = await looking();
  cursor.expect(START + 505);
  cursor.expect(START + 506);
  await settled();
  expect([reads(), cursor.store.getState().at]).toEqual([1, null]);
  await cursor.goTo(START + 505);
  expect(committed()).toBe(250);
});

test('the cluster goes on meanwhile, and live shows it as it is now', async () => {
  const { cursor, committed, bridge, host, commit } = await looking();
  await cursor.goTo(START + 505);
  bridge.push(commit(400));
  host.frame();
  expect(committed()).toBe(250);
  cursor.live();
  expect(committed()).toBe(600);
});

test('what happened while the window was busy stands at its own time', async () => {
  const { cursor, bridge, host } = await looking();
  const diedAt = host.now();
  bridge.push({ type: 'process', process: killed(1, diedAt) });
  await host.pass(1000);
  bridge.push();
  await host.pass(1400);
  host.frame();
  expect(cursor.store.getState().outline?.marks.map(({ at }) => at)).toEqual([diedAt]);
});

test('the timeline of a live cluster can be looked at further back, and Escape or its right end leads to now', async () => {
  const { cursor, host } = await looking();
  const range = () => cursor.store.getState().range;
  cursor.showRange({ spanMs: 1000, to: host.now() - 500 });
  expect(range().to).toBe(host.now() - 500);
  cursor.live();
  expect(range()).toEqual({ spanMs: 1000, to: null });
  cursor.showRange({ spanMs: 1000, to: host.now() - 500 });
  await cursor.goTo(START + 505);
  cursor.live();
  expect(range()).toEqual({ spanMs: 1000, to: null });
  // Slowly away, and slowly back.
  for (const away of [10, 20, 30, 500]) {
    cursor.showRange({ spanMs: 1000, to: host.now() - away });
    expect(range().to).toBe(host.now() - away);
  }
  cursor.showRange({ spanMs: 1000, to: host.now() - 30 });
  expect(range()).toEqual({ spanMs: 1000, to: null });
});

test('plays slowly, and what happens is told as it happens', async () => {
  const { cursor, committed, feed, frame } = await looking();
  await cursor.goTo(START + 100);
  const seen: string[] = [];
  feed.onItems((items) => seen.push(...items.map(({ type }) => type)));
  cursor.play(0.1);
  await frame(200);
  expect(committed()).toBe(212);
  expect(seen).toEqual(['status', 'status']);
  cursor.pause();
  await frame(200);
  expect(committed()).toBe(212);
});

test('what plays as fast as it happens, just behind now, is live; what plays slowly is not', async () => {
  const { cursor, frame, host } = await looking();
  await cursor.goTo(host.now() - 500);
  cursor.play(0.1);
  await frame(16);
  expect(cursor.store.getState().at).not.toBeNull();
  cursor.play(1);
  await frame(16);
  expect(cursor.store.getState()).toMatchObject({ at: null, plays: false });
});

test('what cannot be read is said, and the picture stays', async () => {
  const { feed } = await looking();
  const broken = {
    outline: async () => OutlineBuilder.from(viewAfter(), START).outline(),
    chunk: () => Promise.reject(new Error('gone')),
  };
  const cursor = new TapeCursor(broken, feed);
  await settled();
  await cursor.goTo(START + 5);
  expect(cursor.store.getState().failure).toBe('gone');
  expect(feed.store.getState().pastAt).toBeNull();
});

test('what the tape has forgotten is not shown as if it were there', async () => {
  const { cursor, feed, lose, outline } = await looking();
  lose(START + 300);
  outline.forgetBefore(START + 300);
  await cursor.goTo(START + 100);
  await settled();
  expect(feed.shownTime()).toBe(START + 300);
  expect(cursor.store.getState()).toMatchObject({ at: START + 300, outline: { from: START + 300 } });
});

test('a replay of what is forgotten says so, and plays nothing else', async () => {
  const { cursor, lose } = await looking();
  lose(START + 300);
  await cursor.replaySlowly({ from: START + 100, to: START + 200 });
  expect(cursor.store.getState()).toMatchObject({
    plays: false,
    failure: 'The recording no longer covers that time.',
  });
});

test('a resumed replay stops at its end, and playback then continues beyond it', async () => {
  const { cursor, frame } = await looking();
  await cursor.replaySlowly({ from: START + 100, to: START + 200 });
  await frame(1000);
  cursor.pause();
  cursor.play(0.1);
  await frame(5000);
  expect(cursor.store.getState()).toMatchObject({ at: START + 220, plays: false, replay: null });
  cursor.play(0.1);
  await frame(1000);
  expect(cursor.store.getState()).toMatchObject({ at: START + 320, plays: true });
});

test('a replay can be paused while its first moment is read', async () => {
  const { cursor, frame } = await looking();
  const started = cursor.replaySlowly({ from: START + 100, to: START + 200 });
  togglePlay(cursor);
  await started;
  await frame(1000);
  expect(cursor.store.getState()).toMatchObject({ at: START + 90, plays: false });
});

test('a jump out of a replay or a return to live ends the replay', async () => {
  const { cursor } = await looking();
  for (const leave of [() => cursor.goTo(START + 50), () => cursor.goTo(START + 500), () => cursor.live()]) {
    await cursor.replaySlowly({ from: START + 100, to: START + 200 });
    await cursor.goTo(START + 150);
    expect(cursor.store.getState().replay).toEqual({ from: START + 90, to: START + 220 });
    await leave();
    expect(cursor.store.getState().replay).toBeNull();
  }
});

test('the timeline follows to the oldest moment that is kept', async () => {
  const { cursor, lose } = await looking();
  lose(START + 300);
  cursor.showRange({ spanMs: 50, to: START + 120 });
  await cursor.goTo(START + 100);
  expect(cursor.store.getState().range.to).toBeGreaterThan(START + 300);
});

test('a gap in the tape hides nothing before it', async () => {
  const { cursor, feed, lose } = await looking();
  lose(START + 300);
  await cursor.goTo(START + 100);
  await settled();
  expect(feed.shownTime()).toBe(START + 300);
  expect(cursor.store.getState()).toMatchObject({ at: START + 300, outline: { from: START } });
});

test('marks that a hidden window has missed are there afterwards', async () => {
  const { cursor, bridge, host, commit, outline } = await looking();
  const action = { type: 'userAction', at: START + 5000, text: 'killed n1', nodeId: 1 } as const;
  outline.add(action, action.at);
  bridge.view = { ...bridge.view, sequence: bridge.view.sequence + 300 };
  bridge.push(commit(300));
  host.frame();
  await settled();
  expect(cursor.store.getState().outline?.marks).toMatchObject([{ text: 'killed n1' }]);
});

test('with the data of a cluster its past is gone, in every window', async () => {
  const { cursor, bridge, host, commit, reads } = await looking();
  bridge.push({ type: 'userAction', at: START + 9000, text: 'killed n1', nodeId: 1 }, commit(900));
  host.frame();
  await cursor.goTo(START + 100);
  bridge.push({ type: 'cluster', clusterId: 'another', at: START + 9500 });
  host.frame();
  expect(cursor.store.getState().at).toBeNull();
  const { outline } = cursor.store.getState();
  expect(outline?.marks).toEqual([]);
  expect(outline?.from).toBeGreaterThan(START + 9000);
  const before = reads();
  await cursor.goTo(START + 9999);
  expect(reads()).toBeGreaterThan(before);
});

test('now is when the host says, also after its machine slept or a clock was set', async () => {
  const { cursor, bridge, host, commit } = await looking();
  bridge.now = () => host.now() - 3_600_000;
  bridge.push(commit(300));
  expect(cursor.edges().to).toBe(host.now() - 3_600_000);
});

/** A tape of two files. n1 has received entries up to 205 before the border, and says it after it. */
async function lookingAcross() {
  const bridge = new MemoryBridge(viewAfter());
  const host = new HandTurnedHost();
  const feed = new ClusterFeed(bridge, host);
  const border = START + 5000;
  const writer = new TapeWriter(START);
  const text = (view: ClusterView, ...items: [number, ClusterItem][]) =>
    [
      { tape: 1, nodes: [], startedAt: START },
      writer.frame(view),
      ...items.map(([at, item]) => writer.line(item, at)),
    ]
      .map((line) => JSON.stringify(line))
      .join('\n');
  const entries = { received: [[201, 205, border - 40]], followers: [] } as const;
  const event = { type: 'messages', messages: [], dropped: 0, entries } as const;
  const told = { type: 'event', event: { nodeId: 1, sequence: 1, at: border + 50, event } } as const;
  const status = statusItem(1, { at: border - 60, raft: { role: 'leader', lastIndex: 200 } });
  const process = { ...(viewAfter().nodes[0] as NodeView).process, state: 'paused' } as const;
  const paused: ClusterItem = { type: 'process', process };
  const dead: ClusterItem = { type: 'process', process: { ...killed(2), at: border - 30 } };
  const files = [
    { from: START, to: border, text: text(viewAfter(), [border - 60, status]) },
    {
      from: border,
      to: border + 5000,
      text: text(
        { ...viewAfter(status), at: border },
        [border - 30, dead],
        [border + 50, told],
        [border + 60, paused],
      ),
    },
  ] as const;
  let reads = 0;
  const source = {
    outline: async () => OutlineBuilder.from(viewAfter(), START).outline(),
    chunk: async (at: number) => {
      reads += 1;
      return at < border ? files[0] : files[1];
    },
  };
  bridge.now = () => border + 9000;
  await host.pass(10_000);
  const cursor = new TapeCursor(source, feed, host);
  await settled();
  const lastIndex = () => feed.store.getState().view?.nodes[0]?.status?.raft.lastIndex;
  return { cursor, feed, border, lastIndex, reads: () => reads };
}

test('what a node says after the end of a file is known before it', async () => {
  const { cursor, border, lastIndex, reads } = await lookingAcross();
  await cursor.goTo(border - 50);
  expect(lastIndex()).toBe(200);
  await cursor.goTo(border - 20);
  expect(lastIndex()).toBe(205);
  expect(reads()).toBe(2);
});

test('a death that is told in the next file shows at its own moment', async () => {
  const { cursor, border, feed } = await lookingAcross();
  const state = () => feed.store.getState().view?.nodes[1]?.process.state;
  await cursor.goTo(border - 35);
  expect(state()).toBe('running');
  await cursor.goTo(border - 25);
  expect(state()).toBe('crashed');
});

test('a paused node keeps what it had', async () => {
  const { cursor, border, lastIndex } = await lookingAcross();
  await cursor.goTo(border + 4000);
  expect(lastIndex()).toBe(205);
});

test('a jump is shown before the file beside its own is read, a step only after it', async () => {
  const shownOn = async (...offsets: number[]) => {
    const { cursor, border, lastIndex, feed } = await lookingAcross();
    const shown: unknown[] = [];
    feed.store.subscribe(() => shown.push(lastIndex()));
    for (const offset of offsets) {
      shown.length = 0;
      await cursor.goTo(border + offset);
    }
    return shown;
  };
  expect(await shownOn(-20)).toEqual([200, 205]);
  expect(await shownOn(-1500, -20)).toEqual([205]);
});
