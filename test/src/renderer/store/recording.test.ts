// @vitest-environment node
// Files that people open: our own, other people's, those that are no recording, and logs put together by `cat`.
import { gzipSync } from 'node:zlib';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import type { FailoverGap } from '../../../../src/analysis/model/cluster-view.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import { recordingActions } from '../../../../src/renderer/actions/recording-actions.ts';
import { nameNodes, nodeName } from '../../../../src/renderer/model/text/appearance.ts';
import { rowsOf } from '../../../../src/renderer/model/text/event-rows.ts';
import { ClusterFeed } from '../../../../src/renderer/store/cluster-store.ts';
import { INTERFACE_STATE } from '../../../../src/renderer/store/interface-store.ts';
import { openRecording, unpacked } from '../../../../src/renderer/store/recording.ts';
import { Stores } from '../../../../src/renderer/store/stores.ts';
import { hostTape, TapeCursor } from '../../../../src/renderer/store/tape-cursor.ts';
import { tapePage } from '../../../../src/shared/tape-page.ts';
import { HandTurnedHost, settled } from '../hand-turned-host.ts';
import { MemoryBridge } from '../memory-bridge.ts';
import { failoverOf, START, statusItem, viewAfter } from '../sample-view.ts';

const HEADER = '{"tape":1,"title":"A leader dies","nodes":["a","b"],"startedAt":5000}';
const ROWS = [
  '{"t":0,"n":"a","role":"leader","term":3,"commit":17}',
  '{"t":0,"n":"b","role":"follower","term":3}',
  '{"t":100,"n":"a","life":"dead","reason":"tripped over the cable"}',
  '{"t":250,"n":"b","role":"leader","term":4}',
];
afterEach(() => nameNodes(new Map()));

const fileOf = (...rows: string[]) => new Blob([rows.join('\n')]);

async function shown(file: Blob) {
  const bridge = new MemoryBridge(viewAfter());
  const host = new HandTurnedHost();
  const feed = new ClusterFeed(bridge, host);
  const tape = new TapeCursor(hostTape(bridge), feed, {
    now: () => host.now(),
    requestFrame: (callback) => host.requestFrame(callback),
  });
  await settled();
  const recording = await openRecording(file, 'cable.tape.jsonl');
  if (recording === null) throw new Error('not read');
  await tape.open(recording);
  const roles = () =>
    feed.store.getState().view?.nodes.map(({ process, status }) => status?.raft.role ?? process.state);
  const frame = async (ms: number) => {
    await host.pass(ms);
    host.frame();
    await settled();
  };
  return { ...{ tape, feed, roles, frame, recording }, bridge, host };
}

test('what is packed shows in the file, not in its name', async () => {
  const plain = new File([HEADER], 'cable.tape.jsonl.gz');
  expect(await (await unpacked(plain)).text()).toBe(HEADER);
  expect(await (await unpacked(new Blob([gzipSync(HEADER)]))).text()).toBe(HEADER);
});

test('a page that was sent gives its recording back, and another page says that it has none', async () => {
  const empty = `<!doctype html><head><link rel="icon" href="./i"><link rel="stylesheet" href="./s"></head>`;
  const read = async (name: string) =>
    name === 'index.html' ? `${empty}<script type="module" src="./m"></script>` : '';
  const href = `data:application/gzip;base64,${gzipSync(HEADER).toString('base64')}`;
  const page = await tapePage(read, { title: 'a "cable"', href });
  expect(await (await unpacked(new Blob([page]))).text()).toBe(HEADER);
  await expect(unpacked(new Blob([empty]))).rejects.toThrow('a web page that contains no recording');
});

test('a line may tell of a message or a fault, and of what that has changed', async () => {
  const { tape, roles, recording } = await shown(
    fileOf(
      HEADER,
      ...ROWS.slice(0, 2),
      '{"t":10,"n":"b","send":1,"to":"a","type":"RequestVote","role":"candidate","term":4}',
      '{"t":11,"n":"a","recv":1,"role":"follower","term":4}',
      '{"t":20,"n":"b","fault":"unplugged","life":"dead"}',
    ),
  );
  await tape.goTo(5015);
  expect(roles()).toEqual(['follower', 'candidate']);
  await tape.goTo(recording.all.to);
  expect(roles()).toEqual(['follower', 'crashed']);
  expect(recording.all.marks).toContainEqual(expect.objectContaining({ kind: 'fault', text: 'unplugged' }));
});

test('a recording takes the place of the live cluster until live is wanted', async () => {
  const { tape, feed, roles, recording } = await shown(fileOf(HEADER, ...ROWS));
  expect(recording.title).toBe('A leader dies');
  expect(roles()).toEqual(['leader', 'follower']);
  expect([1, 2, 3].map(nodeName)).toEqual(['a', 'b', 'n3']);
  await tape.goTo(5120);
  expect(roles()).toEqual(['crashed', 'follower']);
  await tape.goTo(START);
  expect(feed.shownTime()).toBe(5250);
  expect(roles()).toEqual(['crashed', 'leader']);
  tape.live();
  expect(roles()).toEqual(['leader', 'follower', 'follower']);
  expect(nodeName(1)).toBe('n1');
  expect(tape.store.getState()).toMatchObject({ recording: null, outline: { from: START } });
});

test('its nodes keep their names when the live cluster speaks while it is opened', async () => {
  const { tape, recording, bridge, host } = await shown(fileOf(HEADER, ...ROWS));
  tape.live();
  const opened = tape.open(recording);
  bridge.push(statusItem(1, { at: START }));
  host.frame();
  await opened;
  expect([1, 2].map(nodeName)).toEqual(['a', 'b']);
});

test('it opens when everybody has heard of its first leader, and not when somebody joins later', async () => {
  const [led, follows] = ROWS;
  const late = (t: number) => follows?.replace('"t":0', `"t":${t}`);
  const opened = async (t: number) =>
    (await shown(fileOf(HEADER, `${led}`, `${late(t)}`, '{"t":9000,"n":"a","commit":20}'))).feed.shownTime();
  expect(await opened(40)).toBe(5040);
  expect(await opened(4000)).toBe(5000);
});

test('other programs tell who led and who asked, and not why', async () => {
  const rows = [
    ...['{"t":0,"n":"a","role":"leader","term":3}', '{"t":5000,"n":"a","role":"follower","term":4}'],
    ...['{"t":5050,"n":"b","role":"leader","term":4}', '{"t":20000,"n":"a","role":"candidate","term":5}'],
  ];
  const { tape, feed } = await shown(fileOf(HEADER, ...rows));
  const events = async (at: number) => {
    await tape.goTo(at);
    const episodes = episodesOf(feed.store.getState().view?.feed ?? []);
    const shownRows = rowsOf(episodes, { hidden: [], search: '', unfolded: new Set() });
    return shownRows.map((row) => (row.type === 'episode' ? row.headline : row.sentence).text);
  };
  expect(await events(5000)).toEqual(['a elected leader (term 3)']);
  expect(await events(25_000)).toEqual([
    'a requested votes',
    'b elected leader (term 4). a stepped down',
    'a elected leader (term 3)',
  ]);
});

test('how long clients could not write is known before it was reported', async () => {
  const reported = (t: number, changes: Partial<FailoverGap>) =>
    JSON.stringify({ t, failover: { failover: failoverOf({ lastAcknowledgedAt: 5090, ...changes }) } });
  const { tape, feed } = await shown(
    fileOf(
      ...[
        HEADER,
        ...ROWS.slice(0, 3),
        reported(150, { firstAcknowledgedAt: null, gapMs: null }),
        ...ROWS.slice(3),
      ],
      ...[reported(260, { firstAcknowledgedAt: 5252, gapMs: 162 }), '{"t":300,"n":"b","commit":18}'],
    ),
  );
  const gapAt = async (at: number) => {
    await tape.goTo(at);
    return feed.store.getState().view?.failovers.map(({ gapMs }) => gapMs);
  };
  expect(await gapAt(5089)).toEqual([]);
  expect(await gapAt(5120)).toEqual([null]);
  expect(await gapAt(5251)).toEqual([null]);
  expect(await gapAt(5255)).toEqual([162]);
  expect(await gapAt(5300)).toEqual([162]);
});

test('it plays to its end and stands still there', async () => {
  const { tape, feed, frame } = await shown(fileOf(HEADER, ...ROWS));
  tape.play(1);
  await frame(200);
  expect(feed.shownTime()).toBe(5200);
  await frame(200);
  await frame(200);
  expect(feed.shownTime()).toBe(5250);
  expect(tape.store.getState().plays).toBe(false);
});

test('the logs of several nodes in one file are put in order of time', async () => {
  const late = ROWS.map((row) => row.replace('"t":', '"t":9000').replace('"n":"a"', '"n":"b"'));
  const { roles, tape } = await shown(fileOf(HEADER, ...late, ...ROWS));
  await tape.goTo(5120);
  expect(roles()).toEqual(['crashed', 'follower']);
});

test('a tape that does not say when it began counts from midnight', async () => {
  const { recording } = await shown(fileOf('{"tape":1,"nodes":["a"]}', '{"t":1500,"n":"a","role":"leader"}'));
  expect(new Date(recording.all.to).toTimeString()).toMatch(/^00:00:01/);
});

test('what is no recording is refused with its line and the reason', async () => {
  await expect(openRecording(fileOf('GIF89a'), 'cat.gif')).rejects.toThrow('line 1: no line holds a header');
  await expect(openRecording(fileOf(HEADER, ...ROWS, '{"t":"soon"}'), 'x')).rejects.toThrow(
    'line 6: "t" must',
  );
  await expect(openRecording(fileOf(''), 'x')).rejects.toThrow('line 1');
});

test.each(['Pacific/Kiritimati', 'Europe/Berlin', 'America/Los_Angeles'])(
  'a tape that does not say when it began begins at a midnight after 0 in %s',
  async (zone) => {
    vi.stubEnv('TZ', zone);
    onTestFinished(() => void vi.unstubAllEnvs());
    const from = (await openRecording(fileOf('{"tape":1,"nodes":["a","b"]}', ...ROWS), 'x'))?.all.from ?? 0;
    expect([from > 0, new Date(from).getHours()]).toEqual([true, 0]);
  },
);

test('reading ends when nobody wants it any more', async () => {
  expect(await openRecording(fileOf(HEADER, ...ROWS), 'x', () => false)).toBeNull();
});

test('logs of nodes that were started one after the other are one recording', async () => {
  const { roles, tape, recording } = await shown(
    fileOf(
      ...['{"tape":1,"nodes":["b"],"startedAt":9000}', '{"t":0,"n":"b","role":"leader","term":2}'],
      ...['{"tape":1,"nodes":["a"],"startedAt":5000}', '{"t":0,"n":"a","role":"leader","term":1}'],
      ...['{"t":3000,"n":"a","role":"follower","term":1}'],
    ),
  );
  expect(recording.all).toMatchObject({ from: 5000, to: 9000 });
  expect(recording.names).toEqual(
    new Map([
      ...([
        [1, 'b'],
        [2, 'a'],
      ] as const),
    ]),
  );
  await tape.goTo(6000);
  expect(roles()).toEqual(['running', 'leader']);
});

test('a promise that was broken long ago is shown from what the host has kept of it', async () => {
  const { tape, feed, roles } = await shown(fileOf(HEADER, ...ROWS));
  tape.live();
  const bridge = new MemoryBridge(viewAfter());
  const notify = (title: string, why: string) => expect.unreachable(`${title}: ${why}`);
  const { openEvidence } = recordingActions({ bridge, stores: new Stores(), tape, notify });
  const text = [HEADER, ...ROWS, ''].join('\n');
  bridge.answers['tape:chunk'] = ({ at }) =>
    at < 6000 ? { from: 5000, to: 6000, text } : { from: START, to: null, text: `${HEADER}\n` };
  await openEvidence({ from: START, to: START });
  expect(tape.store.getState().recording).toBeNull();
  await openEvidence({ from: 5100, to: 5250 });
  expect(tape.store.getState().recording).toMatchObject({ all: { from: 5000, to: 5250 } });
  await tape.goTo(5250);
  expect(feed.shownTime()).toBe(5250);
  expect(roles()).toEqual(['crashed', 'leader']);
});

test('a tape that was checked opens where the violation ends', async () => {
  const verdict = { result: 'violation', reason: 'no order', shows: { from: 90, to: 120 }, isTimed: true };
  const header = JSON.stringify({ ...JSON.parse(HEADER), verdict });
  const { feed, recording } = await shown(fileOf(header, ...ROWS));
  expect(feed.shownTime()).toBe(5120);
  expect(recording.broken).toEqual({ rule: 'linearizable', message: 'no order', from: 5090, to: 5120 });
});

test('saving much shows how far it is, and ends when it is not wanted any more', async () => {
  const { tape } = await shown(fileOf(HEADER, ...ROWS));
  const [bridge, stores, notices] = [new MemoryBridge(viewAfter()), new Stores(), [] as string[]];
  const ui = stores.of(INTERFACE_STATE);
  const shares: number[] = [];
  ui.subscribe(({ fileWork }) => {
    if (fileWork !== null) shares.push(fileWork.share);
    if (fileWork?.share === 0.5) ui.setState({ fileWork: null });
  });
  bridge.answers['tape:chunk'] = ({ at }) => ({ from: at, to: at + 25, text: `${HEADER}\n` });
  const notify = (title: string) => void notices.push(title);
  await recordingActions({ bridge, stores, tape, notify }).saveRecording({ from: 5000, to: 5100 });
  expect(shares).toEqual([0, 0.25, 0.5]);
  expect(notices).toEqual([]);
});

test('a recording that nobody has judged is judged as it is opened', async () => {
  const leads = (n: string, t: number) => ({ t, n, term: 3, role: 'leader' });
  const lines = [{ tape: 1, nodes: ['1', '2', '3'], startedAt: 1000 }, leads('1', 0), leads('2', 50)];
  const recording = await openRecording(new Blob(lines.map((line) => `${JSON.stringify(line)}\n`)), 'two');
  expect(recording?.broken).toMatchObject({ rule: 'oneLeaderATerm', from: 1000, to: 1050 });
});

const clientRows = (read: number | null) => [
  '{"t":3,"process":"c1","type":"invoke","f":"write","key":"x","value":1}',
  '{"t":4,"process":"c1","type":"ok"}',
  '{"t":5,"process":"c2","type":"invoke","f":"read","key":"y"}',
  '{"t":6,"process":"c2","type":"ok","value":null}',
  '{"t":7,"process":"c2","type":"invoke","f":"read","key":"x"}',
  `{"t":8,"process":"c2","type":"ok","value":${read}}`,
];

test('what its clients saw is judged, and it opens at what no order explains', async () => {
  const sound = await openRecording(fileOf(HEADER, ...clientRows(1)), 'sound');
  expect(sound).toMatchObject({ clients: { result: 'ok', operations: 3 }, broken: null, verdict: null });
  const stale = await openRecording(fileOf(HEADER, ...clientRows(null)), 'stale');
  expect(stale?.broken).toMatchObject({ rule: 'linearizable', from: 5003, to: 5008 });
  expect(stale?.all.operations?.map(({ isWitness }) => isWitness)).toEqual([true, false, true]);
});

test('clients that cannot be judged here are said to be so, and the recording plays all the same', async () => {
  const clientsOf = async (rows: string[]) =>
    (await openRecording(fileOf(HEADER, rows.join('\n')), 'x'))?.clients;
  expect(await clientsOf(ROWS)).toMatchObject({ result: 'notSeen' });
  expect(await clientsOf(clientRows(1).slice(1))).toMatchObject({
    result: 'undecided',
    reason: expect.stringContaining('line 2'),
  });
  const many = Array.from(
    { length: 60_001 },
    (_, process) => `{"process":${process},"type":"invoke","f":"read"}`,
  );
  expect(await clientsOf(many)).toMatchObject({
    result: 'undecided',
    reason: expect.stringContaining('more than 60,000 lines'),
  });
});

test('joined tapes may each list their own node alone, end torn, and have their fields in any order', async () => {
  const joined = [
    '{"nodes":["alice"],"tape":1}',
    '{"t":1,"n":"alice","role":"follower","term":1,"vote":"bob"}',
    '{"t":3,"n":"ali{"nodes":["bob"],"tape":1}',
    '{"t":2,"n":"bob","role":"leader","term":1}',
  ];
  const recording = await openRecording(fileOf(...joined), 'joined');
  expect([...(recording?.names.values() ?? [])]).toEqual(['alice', 'bob']);
  await expect(openRecording(fileOf(...joined.slice(0, 2)), 'one')).rejects.toThrow(
    'line 2: unknown node "bob"',
  );
});

test('a tape whose writer has found a violation opens there', async () => {
  const { feed, recording } = await shown(fileOf(HEADER, ...ROWS, '{"t":9000,"violation":"a key is gone"}'));
  expect(feed.shownTime()).toBe(14_000);
  expect(recording.broken).toMatchObject({ rule: 'violationTold', message: 'a key is gone' });
});

/** A part as the window saves it: a picture at `t` with these failovers, and lines behind it. */
function savedPart(t: number, failovers: FailoverGap[], ...lines: object[]): string[] {
  const frame = { ...viewAfter(), at: START + t, failovers };
  const header = { tape: 1, nodes: ['1', '2', '3'], startedAt: START };
  return [header, { isCut: true, t, frame }, ...lines].map((row) => JSON.stringify(row));
}

test('the time between two saved parts is skipped, and a gap that ended in it has ended', async () => {
  const ended = failoverOf({
    lastAcknowledgedAt: START + 100,
    firstAcknowledgedAt: START + 5100,
    gapMs: 5000,
  });
  const open = { ...ended, firstAcknowledgedAt: null, gapMs: null };
  const first = savedPart(0, [], { t: 200, failover: { failover: open } });
  const second = savedPart(60_000, [ended], { t: 61_000, action: 'healed' });
  const { tape, feed, recording } = await shown(fileOf(...first, ...second));
  await tape.goTo(START + 30_000);
  expect(feed.shownTime()).toBe(START + 60_000);
  expect(feed.store.getState().view?.failovers).toEqual([ended]);
  const lane = recording.all.spans.filter(({ nodeId }) => nodeId === 1);
  expect(lane.slice(-2).map(({ at, role }) => [at - START, role])).toEqual([
    [200, 'gone'],
    [60_000, 'leader'],
  ]);
});

test('what two saved parts both have is told once, whichever stands first', async () => {
  const did = (t: number) => ({ t, action: `at ${t}` });
  const parts = [savedPart(0, [], did(10), did(30)), savedPart(20, [], did(30), did(40))];
  for (const rows of [parts.flat(), parts.toReversed().flat()]) {
    const { recording } = await shown(fileOf(...rows));
    expect(recording.all.marks.map(({ at }) => at - START)).toEqual([10, 30, 40]);
  }
});

test('parts of two runs keep a failover each, though both are the first of their run', async () => {
  const failedAt = (t: number) =>
    failoverOf({ lastAcknowledgedAt: START + t, firstAcknowledgedAt: START + t + 100 });
  const parts = [100, 90_000].map((t) =>
    savedPart(t - 100, [], { t: t + 100, failover: { failover: failedAt(t) } }),
  );
  const { recording, feed, tape } = await shown(fileOf(...parts.flat()));
  expect(recording.all.gaps).toHaveLength(2);
  await tape.goTo(START + 200);
  expect(feed.store.getState().view?.failovers).toEqual([failedAt(100)]);
});

test('a UTF-16 recording with log lines and an unknown role opens, and is undecided', async () => {
  const text = ['\uFEFFstarting', HEADER, ...ROWS, '{"t":900,"n":"b","role":"primary"}', ''].join('\r\n');
  const bytes = Uint16Array.from(text, (character) => character.charCodeAt(0));
  const { recording, roles, tape } = await shown(new Blob([bytes]));
  expect(recording.notices).toEqual(['skipped 1 line without a record (line 1)']);
  expect(recording.doubt).toContain('line 7: unknown role "primary"');
  await tape.goTo(5120);
  expect(roles()).toEqual(['crashed', 'follower']);
});
