// What is written onto the tape comes back as it was, from any picture on.
import { expect, it } from 'vitest';
import type { ProcessState } from '../../../../engine/protocol/control/process-view.ts';
import type { ClusterItem, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import type { TapeLine } from '../../../../src/analysis/model/recording-line.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { TapeWriter } from '../../../../src/analysis/recording/writer.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { roleEvent, sampleProcess, sampleStatus } from '../../../src/backend/sample-values.ts';

const START = 1_700_000_000_000;

/** A failover: node 1 leads, dies, and node 2 is elected. One item every 10 ms. */
function failover(): { at: number; item: ClusterItem }[] {
  const items: ((at: number) => ClusterItem)[] = [];
  const status = (nodeId: number, changes: Parameters<typeof sampleStatus>[1]) =>
    items.push((at) => ({ type: 'status', status: sampleStatus(nodeId, { at, ...changes }) }));
  for (let round = 0; round < 200; round++) {
    status(1, { role: 'leader', writesTotal: round, uptimeMs: round });
    status(2, { uptimeMs: round });
    status(3, {});
  }
  items.push((at) => ({ type: 'userAction', at, text: 'Killed n1', nodeId: 1 }));
  items.push((at) => ({
    type: 'process',
    process: sampleProcess(1, 'crashed', {
      at,
      exit: { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL', at },
    }),
  }));
  items.push((at) => {
    const event = roleEvent(2, { from: 'follower', to: 'leader', term: 2 });
    return { type: 'event', event: { ...event, at, sequence: 5 } };
  });
  for (let round = 0; round < 100; round++) {
    status(2, { role: 'leader', term: 2, leaderId: 2, sequence: 5, writesTotal: round });
    status(3, { term: 2, leaderId: 2, sequence: 5 });
  }
  return items.map((make, position) => ({ at: START + position * 10, item: make(START + position * 10) }));
}

const begin = () =>
  initialView({
    clusterId: 'c',
    at: START,
    processes: [1, 2, 3].map((id) => sampleProcess(id, 'running', { at: START })),
  });

function add(view: ClusterView, { at, item }: { at: number; item: ClusterItem }): ClusterView {
  return reduceBatch(view, { sequence: view.sequence + 1, at, dropped: 0, items: [item] });
}

function tapeOf(lines: readonly TapeLine[]) {
  const header = { tape: 1, nodes: ['1', '2', '3'], startedAt: START };
  return readTape([header, ...lines].map((line) => JSON.stringify(line)).join('\n'));
}

/** Batches are cut elsewhere, and so numbered otherwise. */
const picture = ({ sequence: _, ...view }: ClusterView) => view;

it('every moment of the tape is the picture that there was', () => {
  const writer = new TapeWriter(START);
  const lines = [writer.frame(begin())];
  const pictures: { at: number; view: ClusterView }[] = [];
  let view = begin();
  for (const timed of failover()) {
    const line = writer.line(timed.item, timed.at);
    if (line !== null) lines.push(line);
    view = add(view, timed);
    pictures.push({ at: timed.at, view });
  }
  const playback = new Playback(tapeOf(lines));
  // Forward and back: what is kept on the way changes nothing.
  const some = pictures.filter((_, position) => position % 23 === 0 || (position > 590 && position < 620));
  for (const { at, view: was } of [...some, ...some.toReversed()]) {
    expect(picture(playback.viewAt(at))).toEqual(picture(was));
  }
  expect(playback.viewAt(START - 1000).nodes.map(({ status }) => status)).toEqual([null, null, null]);
});

it('a tape that begins in the middle, with a frame, says the same from there on', () => {
  const writer = new TapeWriter(START);
  const items = failover();
  let view = begin();
  for (const timed of items.slice(0, 400)) {
    writer.line(timed.item, timed.at);
    view = add(view, timed);
  }
  const lines = [writer.frame(view)];
  for (const timed of items.slice(400)) {
    const line = writer.line(timed.item, timed.at);
    if (line !== null) lines.push(line);
    view = add(view, timed);
  }
  const playback = new Playback(tapeOf(lines));
  expect(picture(playback.viewAt(playback.to))).toEqual(picture(view));
});

it('a status that repeats the one before takes few bytes', () => {
  const writer = new TapeWriter(START);
  const first = JSON.stringify(
    writer.line({ type: 'status', status: sampleStatus(1, { at: START }) }, START),
  );
  const second = JSON.stringify(
    writer.line({ type: 'status', status: sampleStatus(1, { at: START + 100, uptimeMs: 100 }) }, START + 100),
  );
  expect(second.length).toBeLessThan(first.length / 10);
});

it('a node whose clock is an hour ahead stands where its words came', () => {
  const writer = new TapeWriter(START);
  const status = sampleStatus(1, { at: START + 3_600_000 });
  expect(writer.line({ type: 'status', status }, START + 50)?.t).toBe(50);
});

it('and so do its messages and entries', () => {
  const writer = new TapeWriter(START);
  const at = START + 3_600_000;
  const vote = { direction: 'sent', peer: 2, type: 'RequestVote', term: 2, body: {}, lost: false } as const;
  const entries = { synced: [[1, 4, at - 10]], followers: [{ id: 2, sent: [[1, 4, at - 8]] }] } as const;
  const event = { type: 'messages', messages: [{ ...vote, at: at - 20 }], dropped: 0, entries } as const;
  const said = { nodeId: 1, sequence: 1, at, event };
  expect(writer.line({ type: 'event', event: said }, START + 50)).toMatchObject({
    t: 50,
    event: {
      messages: [{ at: START + 30 }],
      entries: { synced: [[1, 4, START + 40]], followers: [{ id: 2, sent: [[1, 4, START + 42]] }] },
    },
  });
});

it('what was under way when a part of the tape began does not come before its picture', () => {
  const writer = new TapeWriter(START);
  const leads = { role: 'leader', term: 7 } as const;
  const status = (at: number): ClusterItem => {
    return { type: 'status', status: sampleStatus(1, { at, ...leads }) };
  };
  const view = add(begin(), { at: START + 50, item: status(START + 50) });
  const lines = [writer.frame({ ...view, at: START + 100 })];
  for (const at of [99, 199]) lines.push(writer.line(status(START + at), START + at + 5) as TapeLine);
  const { nodes } = new Playback(tapeOf(lines)).viewAt(START + 150);
  expect(nodes[0]?.status?.raft).toMatchObject({ role: 'leader', currentTerm: 7 });
});

it('who goes to the moment of an event sees it, to the last fraction of a millisecond', () => {
  const at = START + 10 + 3 / 4096;
  const writer = new TapeWriter(START);
  const event = { ...roleEvent(1, { from: 'candidate', to: 'leader', term: 2 }), at };
  const line = writer.line({ type: 'event', event }, at) as TapeLine;
  const playback = new Playback(tapeOf([writer.frame(begin()), line]));
  expect(playback.viewAt(at).feed).toHaveLength(1);
});

it('a member that was out of reach may have been restarted meanwhile', () => {
  const writer = new TapeWriter(START);
  const status = (at: number, commitIndex: number): ClusterItem => {
    const said = sampleStatus(1, { at: START + at });
    return { type: 'status', status: { ...said, raft: { ...said.raft, commitIndex } } };
  };
  const process = (at: number, state: ProcessState): ClusterItem => {
    return { type: 'process', process: sampleProcess(1, state, { at: START + at }) };
  };
  const items = [status(0, 5), process(10, 'unreachable'), process(20, 'running'), status(30, 3)];
  const lines = items.map((item, place) => writer.line(item, START + place * 10) as TapeLine);
  expect(judgeTape(tapeOf(lines)).findings).toEqual([]);
});
