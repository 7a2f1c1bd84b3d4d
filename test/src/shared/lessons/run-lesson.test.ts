// What comes of each step, on a cluster that does what the test says.
import { expect, it } from 'vitest';
import type { ClusterItem, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { parseLesson } from '../../../../src/shared/lessons/parse-lesson.ts';
import {
  type LessonCluster,
  type LessonEvent,
  type LessonReader,
  runLesson,
} from '../../../../src/shared/lessons/run-lesson.ts';
import { sampleProcess, sampleStatus } from '../../backend/sample-values.ts';

/** n1 leads term 1. `kill leader` lets n2 lead term 2 after 300 ms, in which nothing is acknowledged. */
function clusterOf(lost = 0, changes: Partial<LessonCluster> = {}) {
  let now = 1000;
  let view: ClusterView = initialView({
    clusterId: 'c',
    at: now,
    processes: [1, 2, 3].map((id) => sampleProcess(id)),
  });
  let writesAgainAt = 0;
  const happen = (...items: ClusterItem[]) => {
    view = reduceBatch(view, { sequence: view.sequence + 1, at: now, dropped: 0, items });
  };
  const leads = (nodeId: number, term: number): ClusterItem => ({
    type: 'status',
    status: sampleStatus(nodeId, { role: 'leader', term, at: now, leaderId: nodeId }),
  });
  happen(leads(1, 1));
  const lines: string[] = [];
  const cluster: LessonCluster = {
    view: () => view,
    now: () => now,
    wait: async (ms) => {
      now += ms;
      if (writesAgainAt > 0 && now >= writesAgainAt) happen(leads(2, 2));
    },
    execute: async (line) => {
      lines.push(line);
      if (line === 'kill leader') {
        writesAgainAt = now + 300;
        happen({ type: 'process', process: sampleProcess(1, 'crashed') });
      }
      return { ok: !line.startsWith('at '), lines: [{ tone: 'ok', text: 'OK' }] };
    },
    writes: () => {
      const at = now < writesAgainAt ? writesAgainAt - 300 : now;
      return {
        lastAcknowledged: { startedAt: at - 1, at },
        writesSince: 0,
        acknowledged: 40,
        unknown: 1,
        lost,
      };
    },
    pace: () => 1,
    readBack: async () => null,
    compareKeys: async () => null,
    judgeAnswers: async () => null,
    tryToRead: async () => null,
    compareValue: async () => null,
    ...changes,
  };
  return { cluster, lines };
}

async function take(text: string, { cluster, lines } = clusterOf(), reader?: LessonReader) {
  const events: LessonEvent[] = [];
  const held = await runLesson(
    parseLesson(`title: x\nsteps:\n${text}`),
    cluster,
    (event) => void events.push(event),
    reader,
  );
  const outcomes = events.flatMap((event) => (event.type === 'expected' ? [event.outcome] : []));
  return { held, events, outcomes, lines };
}

it('fills its texts with what happened, and answers a question afterwards', async () => {
  const { held, events, outcomes } = await take(`
  - say: $leader leads term $term
    ask: Who will lead?
    options: [n1, n2]
    answer: 2
    because: $leader leads, and $former is dead
  - do: kill leader
    expect: [new leader within 1s, writes within 1s, n1 is dead]`);
  expect(held).toBe(true);
  expect(events.map(({ type }) => type)).toEqual([
    'said',
    'asked',
    'done',
    'expected',
    'expected',
    'expected',
    'answered',
  ]);
  expect(events[0]).toMatchObject({ text: 'n1 leads term 1' });
  expect(events.at(-1)).toMatchObject({ question: { because: 'n2 leads, and n1 is dead' } });
  expect(outcomes.map(({ afterMs }) => afterMs)).toEqual([300, 300, expect.any(Number)]);
});

it('tells when a command began, and when each expectation was decided', async () => {
  const slow = clusterOf();
  const { execute, wait } = slow.cluster;
  slow.cluster.execute = async (line) => {
    const reply = await execute(line);
    await wait(50);
    return reply;
  };
  const text = '  - do: kill leader\n    expect: [new leader within 1s, n1 is dead for 2s]';
  const { events } = await take(text, slow);
  expect(events).toMatchObject([{ type: 'done', at: 1000 }, { type: 'expected' }, { type: 'expected' }]);
  const begins = events.flatMap((event) =>
    event.type === 'expected' ? [event.at - event.outcome.afterMs] : [],
  );
  expect(begins).toEqual([1050, 1050]);
});

it('answers nothing when something else happened than it expected', async () => {
  const { events } = await take(`
  - ask: What happens?
    options: [Nothing, A new leader]
    answer: 2
    because: $leader leads
  - do: kill leader
    expect: new leader within 100ms`);
  expect(events.map(({ type }) => type)).toEqual(['asked', 'done', 'expected']);
});

it('tells the options as they were asked, and each expectation as it was written too', async () => {
  const { events } = await take(`
  - ask: Who leads after $leader?
    options: [$leader, another one]
    answer: 2
    because: $leader does
  - do: kill leader
    expect: [$former is dead, new leader]`);
  expect(events.find(({ type }) => type === 'answered')).toMatchObject({
    question: { ask: 'Who leads after n1?', options: ['n1', 'another one'], because: 'n2 does' },
  });
  expect(events.find(({ type }) => type === 'expected')).toMatchObject({
    ...{ written: '$former is dead', outcome: { text: 'n1 is dead' } },
  });
});

it('says what was seen instead, and ends there', async () => {
  const { held, outcomes, lines } = await take(`
  - do: kill leader
    expect: [new leader within 100ms, no election for 1s]
  - do: heal`);
  expect(held).toBe(false);
  expect(outcomes).toMatchObject([
    { held: false, afterMs: 100, instead: 'there is no leader' },
    { held: false, afterMs: 300, instead: 'n2 became the leader in term 2' },
  ]);
  expect(lines).toEqual(['kill leader']);
});

it('a command that is refused fails the lesson, unless that was expected', async () => {
  expect((await take('  - do: at n1 get x')).held).toBe(false);
  expect((await take('  - do: at n1 get x\n    expect: refused')).held).toBe(true);
  expect((await take('  - do: heal\n    expect: refused within 10ms')).held).toBe(false);
});

it.each(['Refused', 'REFUSED'])('accepts a rejected command if the step expects "%s"', async (word) => {
  expect((await take(`  - do: at n1 get x\n    expect: ${word}`)).held).toBe(true);
});

it('a command that makes no sense, as while $former is nobody, is no refusal', async () => {
  expect((await take('  - do: at $former get x\n    expect: refused')).held).toBe(false);
});

it('what is met after its time is not met', async () => {
  const { cluster, lines } = clusterOf();
  let looks = 0;
  const compareKeys = async () => {
    if (looks++ > 0) return null;
    await cluster.wait(5000);
    return 'n2 differs';
  };
  const { held } = await take('  - expect: keys equal within 1s', {
    cluster: { ...cluster, compareKeys },
    lines,
  });
  expect(held).toBe(false);
});

it('a step without a command was refused nothing, whatever the one before was', async () => {
  const { outcomes } = await take(`
  - do: at n1 get x
    expect: refused
  - expect: refused within 10ms`);
  expect(outcomes).toMatchObject([{ held: true }, { held: false, instead: 'the step has no command' }]);
});

it('only the last command of a step may be refused', async () => {
  const { held, lines } = await take('  - do: [at n1 get x, set x 1]\n    expect: refused');
  expect(held).toBe(false);
  expect(lines).toEqual(['at n1 get x']);
});

it('what nobody could tell has not held', async () => {
  const unread = clusterOf(0);
  const { writes } = unread.cluster;
  unread.cluster.writes = () => ({ ...writes(), lost: null });
  const { outcomes } = await take('  - expect: [nothing lost for 50ms, $former is dead for 50ms]', unread);
  expect(outcomes).toMatchObject([
    { held: false, instead: 'the writes could not be read back' },
    { held: false, text: 'the former leader is dead for 50ms', instead: 'there is no former leader yet' },
  ]);
});

it('that nothing happens within a while is judged all the while', async () => {
  const { outcomes } = await take('  - do: kill leader\n    expect: no election within 1s');
  expect(outcomes).toMatchObject([{ held: false, instead: 'n2 became the leader in term 2' }]);
});

it('writes that go on for a while never stop in it', async () => {
  expect((await take('  - expect: writes for 1s')).outcomes).toMatchObject([{ held: true, afterMs: 1000 }]);
  const { outcomes } = await take('  - do: kill leader\n    expect: writes for 1s');
  expect(outcomes).toMatchObject([{ held: false, instead: 'no write was acknowledged for 250 ms' }]);
});

it('a client that rested has not stopped writing', async () => {
  const resting = clusterOf();
  const { writes, now } = resting.cluster;
  const lastAcknowledged = { startedAt: 999, at: 1000 };
  const rest = (writesSince: number) => () => ({ ...writes(), lastAcknowledged, writesSince });
  resting.cluster.writes = () => rest(now() < 1400 ? Number.POSITIVE_INFINITY : 1400)();
  const { outcomes } = await take('  - expect: writes within 600ms', resting);
  expect(outcomes).toMatchObject([
    { held: false, afterMs: 600, instead: 'no write was acknowledged for 200 ms' },
  ]);
});

it('names stand for nodes in what is expected, too', async () => {
  const { outcomes } = await take(`
  - do: kill leader
    expect: [$former is dead, $leader leads within 1s]`);
  expect(outcomes.map(({ text, held }) => ({ text, held }))).toEqual([
    { text: 'n1 is dead', held: true },
    { text: 'n2 leads within 1s', held: true },
  ]);
});

it('a slower cluster has more time', async () => {
  const lesson = '  - do: kill leader\n    expect: new leader within 100ms';
  expect((await take(lesson)).held).toBe(false);
  expect((await take(lesson, clusterOf(0, { pace: () => 5 }))).held).toBe(true);
});

it('nodes are level with a new leader once they have what was there before it', async () => {
  const { cluster, lines } = clusterOf();
  const follower = {
    ...({ state: 'replicate', nextIndex: 1, inflightMessages: 0, inflightBytes: 0 } as const),
  };
  const rows = (matchIndex: number) =>
    [1, 3].map((id) => ({
      ...{ ...follower, id, matchIndex, recentActive: true, lagEntries: 9 - matchIndex, lagMs: 0 },
      ...{ learner: false, snapshot: null },
    }));
  const leaderWith = (progress: ReturnType<typeof rows>) => {
    const leader = sampleStatus(2, { role: 'leader', term: 2, at: 2000, progress });
    const raft = {
      ...leader.raft,
      logTerms: [
        [1, 1],
        [8, 2],
      ] as const,
      lastIndex: 9,
    };
    const statuses = [sampleStatus(1), { ...leader, raft }, sampleStatus(3)];
    const items = statuses.map(
      (status): ClusterItem => ({ type: 'status', status: { ...status, sequence: 2 } }),
    );
    return reduceBatch(cluster.view(), { sequence: 9, at: 2000, dropped: 0, items });
  };
  const isLevel = async (progress: ReturnType<typeof rows>) => {
    const changed = { ...cluster, view: () => leaderWith(progress) };
    return (await take('  - expect: all level within 10ms', { cluster: changed, lines })).held;
  };
  expect(await isLevel(rows(8))).toBe(true);
  expect(await isLevel(rows(7))).toBe(false);
  expect(await isLevel(rows(8).slice(1))).toBe(false);
});

it('damage that was found before is not found now', async () => {
  const { cluster, lines } = clusterOf();
  const damaged = (at: number) => () => {
    const event = { type: 'recovery', message: '', lostBytes: 9, rule: 'W8' } as const;
    const item: ClusterItem = { type: 'event', event: { nodeId: 3, sequence: 1, at, event } };
    return reduceBatch(cluster.view(), { sequence: 9, at, dropped: 0, items: [item] });
  };
  const isFound = async (at: number) =>
    (
      await take('  - expect: damage found within 10ms', {
        cluster: { ...cluster, view: damaged(at) },
        lines,
      })
    ).held;
  expect(await isFound(5000)).toBe(true);
  expect(await isFound(500)).toBe(false);
});

it('an answer is the one that was expected', async () => {
  const execute = async () => ({ ok: true, lines: [{ tone: 'value', text: '"blue"' } as const] });
  const { outcomes } = await take(
    '  - do: get colour\n    expect: [answer blue, answer green within 10ms]',
    clusterOf(0, { execute }),
  );
  expect(outcomes).toMatchObject([{ held: true }, { held: false, instead: 'the reply was "blue"' }]);
});

it('what the picture does not show is asked for until nothing speaks against it', async () => {
  const answers = ['n1 and n3 differ in colour', null];
  const compareKeys = async () => answers.shift() ?? null;
  const { outcomes } = await take('  - expect: keys equal within 1s', clusterOf(0, { compareKeys }));
  expect(outcomes).toMatchObject([{ held: true, afterMs: 10 }]);
  const judgeAnswers = async () => 'get colour does not see entry 7';
  const broken = await take('  - expect: linearizable within 50ms', clusterOf(0, { judgeAnswers }));
  expect(broken.outcomes).toMatchObject([{ held: false, instead: 'get colour does not see entry 7' }]);
});

it('a leader that was cut off does not hold what the others have committed in its place', async () => {
  const { cluster } = clusterOf();
  const status = (nodeId: number, logTerms: [number, number][], commitIndex: number): ClusterItem => {
    const sample = sampleStatus(nodeId, { at: 2000 });
    return {
      type: 'status',
      status: {
        ...sample,
        raft: { ...sample.raft, logTerms, commitIndex, lastIndex: 9 },
        disk: { ...sample.disk, syncedIndex: 9 },
      },
    };
  };
  const newer: [number, number][] = [
    [1, 1],
    [6, 2],
  ];
  const items = [status(1, [[1, 1]], 5), status(2, newer, 9), status(3, newer, 8)];
  const view = reduceBatch(cluster.view(), { sequence: 9, at: 2000, dropped: 0, items });
  const { events } = await take('  - say: $holders', clusterOf(0, { view: () => view }));
  expect(events).toMatchObject([{ text: 'n2 and n3' }]);

  const unsynced = status(3, newer, 9);
  unsynced.status.disk.syncedIndex = 8;
  const later = reduceBatch(view, { sequence: 10, at: 2000, dropped: 0, items: [unsynced] });
  const withFullDisk = await take('  - say: $holders', clusterOf(0, { view: () => later }));
  expect(withFullDisk.events).toMatchObject([{ text: 'n2' }]);
});

it('a paused node does not lead, whatever it said last', async () => {
  const { cluster } = clusterOf();
  const items: ClusterItem[] = [{ type: 'process', process: sampleProcess(1, 'paused') }];
  const view = reduceBatch(cluster.view(), { sequence: 9, at: 2000, dropped: 0, items });
  const { outcomes } = await take('  - expect: n1 leads within 10ms', clusterOf(0, { view: () => view }));
  expect(outcomes).toMatchObject([{ held: false, instead: expect.stringContaining('n1 is paused') }]);
});

it('the newest node is the one that was added last, whatever its number', async () => {
  const { cluster } = clusterOf();
  let view = cluster.view();
  const execute = async (line: string) => {
    const item: ClusterItem = { type: 'process', process: sampleProcess(Number(line.slice(-1))) };
    view = reduceBatch(view, { sequence: view.sequence + 1, at: 2000, dropped: 0, items: [item] });
    return { ok: true, lines: [] };
  };
  const text = '  - do: [member add n9, member add n4]\n  - say: $newest';
  const { events } = await take(text, clusterOf(0, { view: () => view, execute }));
  expect(events.at(-1)).toMatchObject({ text: 'n4' });
});

it('a command takes one of several that are dead', async () => {
  const { cluster, lines } = clusterOf();
  const items = [2, 3].map((id): ClusterItem => ({ type: 'process', process: sampleProcess(id, 'crashed') }));
  const view = reduceBatch(cluster.view(), { sequence: 9, at: 2000, dropped: 0, items });
  const text = '  - say: $dead\n    do: restart $dead';
  const { events } = await take(text, { cluster: { ...cluster, view: () => view }, lines });
  expect(events).toMatchObject([{ text: 'n2 and n3' }, { line: 'restart n2' }]);
});

it('says nothing of a failover before it', async () => {
  const { cluster } = clusterOf();
  const gap = { lastAcknowledgedAt: 1, firstAcknowledgedAt: 301, gapMs: 300, measuredFrom: 'loss' } as const;
  const failover = { ...gap, id: 1, fromLeader: 2, fromTerm: 1, toLeader: 1, toTerm: 2 };
  const items: ClusterItem[] = [{ type: 'failover', failover }];
  const view = reduceBatch(cluster.view(), { sequence: 9, at: 2000, dropped: 0, items });
  const { events } = await take('  - say: $gap', clusterOf(0, { view: () => view }));
  expect(events).toMatchObject([{ text: 'unknown' }]);
});

it('a lost write is told', async () => {
  const { outcomes } = await take('  - expect: nothing lost within 1s', clusterOf(2));
  expect(outcomes).toMatchObject([{ held: false, instead: '2 of 40 acknowledged writes are missing' }]);
});

/** Makes the given choices in order, and then none. */
function readerOf(...choices: ('retry' | 'skip')[]) {
  const stalls: unknown[] = [];
  const views: string[] = [];
  const reader: LessonReader = {
    show: (view) => void views.push(view),
    withdraw: () => {},
    choose: (stall) => {
      stalls.push(stall);
      const choice = choices.shift();
      return choice === undefined ? new Promise(() => {}) : Promise.resolve(choice);
    },
  };
  return { reader, stalls, views };
}

it('with a reader, a late expectation keeps waiting and the lesson continues when it holds', async () => {
  const { reader, stalls } = readerOf();
  const text = '  - do: kill leader\n    expect: new leader within 100ms\n  - do: heal';
  const { outcomes, lines } = await take(text, clusterOf(), reader);
  expect(stalls).toMatchObject([{ isWaiting: true, unmet: [{ instead: 'there is no leader' }] }]);
  expect(outcomes).toMatchObject([{ held: true, afterMs: 300 }]);
  expect(lines).toEqual(['kill leader', 'heal']);
});

it('Retry checks a violated expectation from the present state and does not repeat the fault', async () => {
  const { reader, stalls } = readerOf('retry');
  const { outcomes, lines } = await take(
    '  - do: kill leader\n    expect: no election for 1s',
    clusterOf(),
    reader,
  );
  expect(stalls).toMatchObject([{ isWaiting: false }]);
  expect(outcomes).toMatchObject([{ held: true, afterMs: 1000 }]);
  expect(lines).toEqual(['kill leader']);
});

it('Retry repeats a failed command or one with a wrong reply, and Skip continues', async () => {
  const { reader } = readerOf('retry', 'skip', 'retry', 'skip');
  const text = '  - do: [at n1 get x, get y]\n    expect: answer blue\n  - do: heal';
  const { outcomes, lines } = await take(text, clusterOf(), reader);
  expect(lines).toEqual(['at n1 get x', 'at n1 get x', 'get y', 'get y', 'heal']);
  expect(outcomes).toMatchObject([{ held: false, isSkipped: true }]);
});

it('shows the reader the view of each step', async () => {
  const { reader, views } = readerOf();
  await take('  - { show: log, say: a }\n  - say: b\n  - { show: $leader, say: c }', clusterOf(), reader);
  expect(views).toEqual(['log', 'n1']);
});

it('runs later commands while a background command waits, and fails with its reply', async () => {
  for (const ok of [true, false]) {
    let restart = () => {};
    const restarted = new Promise((resolve) => {
      restart = resolve;
    });
    const execute = async (line) => {
      if (line === 'restart n2') restart();
      else await restarted;
      return { ok: ok || line === 'restart n2', lines: [] };
    };
    const lesson = parseLesson('title: x\nsteps:\n  - do: [set a 1, restart n2]\n    background: 1');
    const events = [];
    const tell = ({ type, line }) => void events.push(`${type} ${line}`);
    expect(await runLesson(lesson, clusterOf(0, { execute }).cluster, tell)).toBe(ok);
    expect(events).toEqual(['sent set a 1', 'done restart n2', 'done set a 1']);
  }
  expect(() => parseLesson('title: x\nsteps:\n  - do: set a 1\n    background: 1')).toThrow(
    'positions in "do"',
  );
});
