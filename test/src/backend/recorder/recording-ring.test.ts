// The panel's tape on disk: any moment is found, old ones go, and a disk that fails costs no more than its reach.

import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { afterEach, beforeEach, expect, it } from 'vitest';
import type { ClusterItem, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import type { TapeLine } from '../../../../src/analysis/model/recording-line.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { recordingDirectory } from '../../../../src/backend/recorder/recording-directory.ts';
import { TapeRing } from '../../../../src/backend/recorder/recording-ring.ts';
import { memoryRecordingStorage } from '../../../../src/backend/recorder/recording-storage.ts';
import { judgeTape } from '../../../../src/checkers/recording/check-recording.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { TapeIndex } from '../../../../src/playback/recording-index.ts';
import { excerptOf, trimTape } from '../../../../src/playback/trim-recording.ts';
import { roleEvent, sampleProcess, sampleStatus } from '../sample-values.ts';

const START = 1_700_000_000_000;
const KIB = 1024;
const LIMITS = {
  ...{ durationMs: 5000, bytes: 1024 * KIB, memoryBytes: 256 * KIB },
  ...{ fileMs: 1000, fileBytes: 64 * KIB },
};
let folder: string;
let now: number;
let view: ClusterView;
let ring: TapeRing;
const rings: TapeRing[] = [];
let troubles: string[];
let lines: TapeLine[];

beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'tape-'));
  begin(folder);
});
afterEach(async () => {
  // They may still be writing into the folder.
  await Promise.all(rings.splice(0).map((each) => each.close()));
  await rm(folder, { recursive: true, force: true });
});

function begin(path: string, storage = recordingDirectory(path)): void {
  now = START;
  troubles = [];
  lines = [];
  const processes = [1, 2, 3].map((id) => sampleProcess(id, 'running', { at: START }));
  view = initialView({ clusterId: 'c', at: START, processes });
  ring = new TapeRing({
    storage,
    view: () => view,
    now: () => now,
    onTrouble: (text) => troubles.push(text),
    onLine: (line) => lines.push(line),
    limits: LIMITS,
  });
  rings.push(ring);
}

function happen(item: ClusterItem): void {
  const batch = { sequence: view.sequence + 1, at: now, dropped: 0, items: [item] };
  view = reduceBatch(view, batch);
  ring.record(batch, view);
}

/** A status every 100 ms whose term is the number of seconds since the start. */
function pass(seconds: number): void {
  for (let round = 0; round < seconds * 10; round++) {
    now += 100;
    const term = Math.floor((now - START) / 1000);
    happen({ type: 'status', status: sampleStatus(1, { at: now, role: 'leader', term }) });
  }
}

/** So many files of the tape, within as many milliseconds. */
function fill(files: number): void {
  for (let file = 0; file < files; file++) {
    now += 1;
    const words = 'x'.repeat(LIMITS.fileBytes);
    const operation = { client: 'c', words, from: now, to: now, isWitness: false, untold: 0 };
    happen({ type: 'operations', operations: [{ ...operation, outcome: 'ok' }] });
  }
}

async function termAt(at: number): Promise<number | undefined> {
  const { text } = await ring.chunk(at);
  return new Playback(readTape(text)).viewAt(at).nodes[0]?.status?.raft.currentTerm;
}

it('finds any moment, on disk or not yet there', async () => {
  pass(4);
  expect(await termAt(START + 1550)).toBe(1);
  expect(await termAt(START + 3950)).toBe(3);
  await ring.close();
  expect(await termAt(START + 1550)).toBe(1);
  expect(await readdir(folder)).toHaveLength(5);
});

it('keeps the newest files in memory storage and drops the oldest beyond its limit', async () => {
  begin(folder, memoryRecordingStorage(4 * LIMITS.fileBytes));
  pass(2);
  await ring.close();
  expect(await termAt(START + 1550)).toBe(1);
  fill(8);
  await ring.close();
  const { from } = ring.outline();
  expect(from).toBeGreaterThan(START + 2000);
  expect((await ring.chunk(from)).text).toContain('xxx');
  expect(troubles).toEqual([]);
});

it('reaches back as long as it may, and says from when', async () => {
  pass(20);
  await ring.close();
  const { from, spans } = ring.outline();
  expect(now - from).toBeGreaterThanOrEqual(LIMITS.durationMs);
  expect(now - from).toBeLessThan(LIMITS.durationMs + 2 * LIMITS.fileMs);
  expect(spans.every(({ at, nodeId }) => at >= from || nodeId !== 1 || at > from - 1100)).toBe(true);
  expect((await readdir(folder)).length).toBeLessThanOrEqual(7);
  expect(await termAt(from + 10)).toBe(Math.floor((from + 10 - START) / 1000));
});

it('what shows a broken promise stays until a reset, and nothing else that is as old', async () => {
  pass(2);
  const broken = { rule: 'oneVoteATerm', message: 'n1 voted twice', from: START + 1550, to: START + 1550 };
  happen({ type: 'judgement', judgement: { operations: 0, broken } });
  pass(30);
  expect(await termAt(START + 1550)).toBe(1);
  const { from } = ring.outline();
  expect(from).toBeGreaterThan(START + 20_000);
  const { from: next } = await ring.chunk(START + 15_000);
  expect(next).toBe(from);
  const texts = await excerptOf((at) => ring.chunk(at), { from: START + 11_000, to: START + 18_000 });
  expect(new Playback(readTape(texts.join(''))).to).toBeLessThan(START + 13_000);
  ring.clear();
  await ring.close();
  expect(await readdir(folder)).toHaveLength(1);
});

it('one file holds the minutes that are asked for', async () => {
  pass(4);
  const part = { from: START + 1500, to: START + 3250 };
  const texts = await excerptOf((at) => ring.chunk(at), part);
  expect(texts).toHaveLength(3);
  const playback = new Playback(readTape(texts.join('')));
  for (const [at, term] of [
    [1500, 1],
    [2450, 2],
    [3250, 3],
  ] as const) {
    expect(playback.viewAt(START + at).nodes[0]?.status?.raft.currentTerm).toBe(term);
  }
  expect(playback).toMatchObject({ from: START + 1500, to: START + 3200 });
});

it('a picture that is longer than a file begins no more files', async () => {
  const text = 'x'.repeat(LIMITS.fileBytes);
  happen({ type: 'userAction', at: now, text, nodeId: null });
  for (let round = 0; round < 5; round++) happen({ type: 'userAction', at: now, text: 'a', nodeId: null });
  await ring.close();
  expect(await readdir(folder)).toHaveLength(2);
});

it('tapes of former sessions and of deleted data go', async () => {
  await ring.close();
  await writeFile(join(folder, '000099.tape.jsonl'), 'old');
  await writeFile(join(folder, 'monday.tape.jsonl'), 'somebody’s');
  begin(folder);
  pass(2);
  ring.clear();
  await ring.close();
  expect(ring.outline()).toMatchObject({ from: now, marks: [] });
  expect((await readdir(folder)).sort()).toEqual([expect.stringMatching(/\.gz$/), 'monday.tape.jsonl']);
});

it('what was thrown away is on the tape, and whoever judges it hears of it', async () => {
  ring.record({ sequence: 1, at: now, dropped: 7, items: [] }, view);
  expect(lines).toEqual([{ t: 0, dropped: 7 }]);
  const { items } = new Playback(readTape((await ring.chunk(now)).text));
  expect(items).toMatchObject([{ item: { type: 'userAction', text: '7 lines are missing here' } }]);
});

it('without a disk it says so once, and keeps the last minutes in memory', async () => {
  await writeFile(join(folder, 'file'), '');
  begin(join(folder, 'file', 'tape'));
  pass(3);
  await ring.close();
  expect(troubles).toHaveLength(1);
  expect(await termAt(START + 1550)).toBe(1);
  fill(10);
  expect((await ring.chunk(START + 1550)).from).toBeGreaterThan(START + 2500);
});

it('a write that fails costs nothing that is on disk, and is tried again', async () => {
  pass(2);
  await ring.close();
  const [path, at] = [join(folder, '000003.tape.jsonl.gz'), now];
  await rm(path);
  await mkdir(path);
  fill(2);
  await ring.close();
  expect(troubles).toHaveLength(1);
  for (let file = 0; file < 6; file++) {
    fill(1);
    await ring.close();
  }
  expect(await termAt(START + 1550)).toBe(1);
  await rm(path, { recursive: true });
  fill(1);
  await ring.close();
  expect((await ring.chunk(at)).text).toBe(String(gunzipSync(await readFile(path))));
  expect(troubles).toHaveLength(1);
});

it('its folder is made again when somebody has removed it', async () => {
  await ring.close();
  await rm(folder, { recursive: true });
  pass(3);
  await ring.close();
  expect(troubles).toEqual([]);
  expect(await termAt(START + 1550)).toBe(1);
});

it('a stalled run keeps its order when it is saved and reopened, and passes the checks', async () => {
  for (const id of [1, 2, 3]) happen({ type: 'status', status: sampleStatus(id, { at: now, term: 2 }) });
  now += 6000;
  happen({ type: 'userAction', at: now, nodeId: null, text: 'The first line after the stall' });
  // All reports of n2 arrive before those of n3.
  for (const [id, from, to, ms] of [
    [2, 'follower', 'candidate', 100],
    [2, 'candidate', 'leader', 120],
    [3, 'follower', 'candidate', 110],
    [3, 'candidate', 'follower', 130],
  ] as const) {
    now += 1;
    const at = START + ms;
    happen({
      type: 'event',
      event: { ...roleEvent(id, { from, to, term: 2, at, sequence: ms }), isClockMeasured: true },
    });
    happen({
      type: 'status',
      status: { ...sampleStatus(id, { role: to, term: 2, at }), isClockMeasured: true },
    });
  }
  const text = (await excerptOf((at) => ring.chunk(at), { from: START, to: now })).join('');
  const index = new TapeIndex();
  for (const row of text.trimEnd().split('\n')) index.add(row);
  expect(index.isOrdered).toBe(true);
  for (const { spans } of [ring.outline(), index.outline()])
    expect(
      spans
        .filter(({ at }) => at > START)
        .map(({ at }) => at - START)
        .sort(),
    ).toEqual([100, 110, 120, 130]);
  for (const saved of [text, trimTape(text, { from: START + 115, to: now })]) {
    const { feed } = new Playback(readTape(saved)).viewAt(START + 200);
    expect(feed.map(({ at }) => at - START)).toEqual([100, 110, 120, 130]);
    expect(judgeTape(readTape(saved))).toMatchObject({ verdict: 'ok', findings: [] });
  }
});
