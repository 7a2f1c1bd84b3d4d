import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { initialView, reduceBatch } from '../../../../src/analysis/reducer/reduce.ts';
import { FaultTracker } from '../../../../src/cluster/failover/fault-tracker.ts';
import { batchOf, roleEvent, sampleProcess, sampleStatus } from '../../backend/sample-values.ts';

const NODES = [1, 2, 3];
const STATUS_AT = 1_000_000;

/** Returns a view in which n1 leads, and the nodes in `isolated` have lost all their links. */
function viewOf(isolated = []) {
  const statuses = NODES.map((id) => {
    const status = sampleStatus(id, {
      role: id === 1 ? 'leader' : 'follower',
      term: 3,
      leaderId: 1,
      at: STATUS_AT,
    });
    const peers = isolated.includes(id) ? NODES.filter((peer) => peer !== id) : [];
    const links = peers.map((peer) => ({
      id: `cut${peer}`,
      peer,
      direction: 'both',
      effect: { kind: 'cut' },
    }));
    return { type: 'status', status: { ...status, faults: { disk: [], links } } };
  });
  const processes = NODES.map((id) => sampleProcess(id));
  return reduceBatch(initialView({ clusterId: 'c', at: 0, processes }), batchOf(1, statuses));
}

/** Runs the reducer on a fake clock. A probe is answered only when the test resolves it. */
function setUp() {
  const gaps = [];
  const probes = [];
  let view = viewOf();
  const tracker = new FaultTracker({
    isEnabled: true,
    view: () => view,
    now: () => Date.now(),
    probe: (deadlineMs) =>
      new Promise((resolve, reject) => probes.push({ resolve, reject, deadlineMs, startedAt: Date.now() })),
    record: (item) => item.type === 'failover' && gaps.push(item.failover),
  });
  tracker.report();
  const event = (event) => tracker.step({ type: 'event', event });
  /** Sends a write, and returns the function that ends it. */
  const send = () => {
    const sentAt = Date.now();
    tracker.step({ type: 'attempt', stage: 'sent' });
    return (stage, receipt) =>
      tracker.step({ type: 'attempt', stage, latencyMs: Date.now() - sentAt, receipt });
  };
  return {
    gaps,
    probes,
    tracker,
    event,
    send,
    process: (process) => tracker.step({ type: 'process', process }),
    acknowledge: (nodeId, term, end = send()) => end('acknowledged', { nodeId, term }),
    elect: (nodeId, term) => event(roleEvent(nodeId, { from: 'candidate', to: 'leader', term })),
    campaign: (nodeId, term) => event({ nodeId, event: { type: 'electionStarted', term, preVote: true } }),
    kill: (nodeId) =>
      tracker.step({
        type: 'action',
        action: { id: 1, kind: 'kill', nodeIds: [nodeId], outcome: 'running' },
      }),
    setStep: (step) => {
      view = { ...view, step };
      tracker.report();
    },
    isolate: (...nodeIds) => {
      view = { ...viewOf(nodeIds), step: view.step };
      tracker.report();
    },
  };
}

beforeEach(() => {
  vi.useFakeTimers({ now: STATUS_AT });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('while clients write', () => {
  it('a restart of all is no failover, and does not leave one open that had begun', () => {
    const { gaps, tracker, process, acknowledge, elect } = setUp();
    elect(1, 3);
    tracker.step({ type: 'interrupt' });
    process(sampleProcess(1, 'crashed'));
    elect(2, 4);
    acknowledge(2, 4);
    expect(gaps).toEqual([]);
    process(sampleProcess(2, 'crashed'));
    tracker.step({ type: 'interrupt' });
    vi.advanceTimersByTime(900);
    elect(3, 5);
    acknowledge(3, 5);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 900 });
  });

  it.each([true, false])(
    'an old reply of a re-elected leader does not move the start of the gap (known: %s)',
    (isKnown) => {
      const { gaps, event, acknowledge, elect, isolate } = setUp();
      elect(1, 3);
      acknowledge(1, 3);
      isolate(1);
      vi.advanceTimersByTime(1000);
      event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
      vi.advanceTimersByTime(isKnown ? 100 : 2000);
      if (isKnown) elect(1, 4);
      acknowledge(1, 3);
      elect(1, 4);
      vi.advanceTimersByTime(30);
      acknowledge(1, 4);
      expect(gaps.at(-1)?.gapMs).toBe(isKnown ? 1100 : 3030);
    },
  );

  it('a gap runs from the last acknowledgement before to the first one after', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(10);
    process(
      sampleProcess(1, 'crashed', {
        exit: { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL', at: 0 },
      }),
    );
    expect(gaps).toMatchObject([
      { id: 1, gapMs: null, firstAcknowledgedAt: null, fromLeader: 1, fromTerm: 3 },
    ]);
    vi.advanceTimersByTime(150);
    elect(2, 4);
    vi.advanceTimersByTime(40);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({
      id: 1,
      gapMs: 200,
      toLeader: 2,
      toTerm: 4,
      measuredFrom: 'acknowledgement',
    });
    vi.advanceTimersByTime(5);
    acknowledge(2, 4);
    expect(gaps.length).toBe(2);
  });

  it('writes that waited are counted, and the gap includes their wait', async () => {
    const { gaps, probes, event, send, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    await vi.advanceTimersByTimeAsync(5000);
    const waiting = Array.from({ length: 5 }, send);
    // An isolated leader steps down late.
    await vi.advanceTimersByTimeAsync(1400);
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    await vi.advanceTimersByTimeAsync(600);
    elect(2, 4);
    probes[0].resolve({ startedAt: Date.now() - 5, at: Date.now(), nodeId: 2 });
    await vi.advanceTimersByTimeAsync(3);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 2000, measuredFrom: 'acknowledgement' });
    acknowledge(2, 4, waiting.pop());
    acknowledge(2, 4, waiting.pop());
    acknowledge(2, 4);
    waiting.pop()('unknown');
    await vi.advanceTimersByTimeAsync(1000);
    expect(gaps.map(({ writes }) => writes)).toEqual([undefined, undefined, { done: 2, unknown: 1 }]);
    // A write that ends late belongs to the gap, unlike one that was sent after it.
    waiting.pop()('unknown');
    waiting.pop()('failed');
    send()('unknown');
    await vi.advanceTimersByTimeAsync(1000);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 2000, writes: { done: 2, unknown: 2, failed: 1 } });
  });

  it('writes that timed out one after the other belong to the gap, however late the leader is replaced', () => {
    const { gaps, send, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    for (let wave = 0; wave < 3; wave++) {
      const end = send();
      vi.advanceTimersByTime(5000);
      end('unknown');
    }
    const last = send();
    vi.advanceTimersByTime(2000);
    elect(2, 4);
    acknowledge(2, 4, last);
    vi.advanceTimersByTime(1000);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 17_000, writes: { done: 1, unknown: 3 } });
  });

  it('a write that failed long before the loss does not belong to the gap', () => {
    const { gaps, tracker, process, send, acknowledge, elect } = setUp();
    elect(1, 3);
    send()('failed');
    vi.advanceTimersByTime(5000);
    tracker.report();
    process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(50);
    elect(2, 4);
    acknowledge(2, 4);
    vi.advanceTimersByTime(1000);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 50, measuredFrom: 'loss' });
    expect(gaps.at(-1).writes).toBeUndefined();
  });

  it('a reply of the old leader that was in flight moves the start, and does not end the gap', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(10);
    process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(2);
    acknowledge(1, 3);
    vi.advanceTimersByTime(100);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 100 });
  });

  it('a repeated write that the old leader had committed ends the gap when the new one answers it', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(200);
    elect(2, 4);
    vi.advanceTimersByTime(20);
    acknowledge(2, 3);
    vi.advanceTimersByTime(7);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 220, toLeader: 2, toTerm: 4 });
  });

  it('a leader that was cut off is noticed by its successor', () => {
    const { gaps, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(200);
    elect(2, 4);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 200, fromTerm: 3, toTerm: 4 });
  });
});

describe('news that comes late', () => {
  it('a new leader that answers before anybody hears of the loss ends a gap that began with the old one', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(30);
    acknowledge(2, 4);
    vi.advanceTimersByTime(1);
    acknowledge(2, 4);
    const exit = { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL', at: 0 };
    process(sampleProcess(1, 'crashed', { exit }));
    elect(2, 4);
    vi.advanceTimersByTime(500);
    expect(gaps.at(-1)).toMatchObject({
      id: 1,
      gapMs: 30,
      toLeader: 2,
      toTerm: 4,
    });
  });

  it('an old reply from a new leader, which looks like that of a follower, does not hide the gap', () => {
    const { gaps, process, send, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    const repeated = send();
    vi.advanceTimersByTime(30);
    acknowledge(2, 3, repeated);
    process(sampleProcess(1, 'crashed'));
    elect(2, 4);
    acknowledge(2, 4);
    vi.advanceTimersByTime(500);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 30, toLeader: 2, toTerm: 4 });
  });

  it('a silence that is detected after its failover moves the start of the gap to the last status', () => {
    const { gaps, tracker, acknowledge, elect } = setUp();
    elect(1, 3);
    vi.setSystemTime(STATUS_AT + 1100);
    elect(2, 4);
    acknowledge(2, 4);
    vi.advanceTimersByTime(1900);
    tracker.step({ type: 'action', action: { id: 1, kind: 'silence', nodeIds: [1], outcome: 'running' } });
    expect(gaps.map(({ gapMs }) => gapMs)).toEqual([null, 0, 1100]);
  });

  it.each(['before', 'after'])('a kill point that is reported %s the election starts the gap', (order) => {
    const { gaps, tracker, acknowledge, elect } = setUp();
    elect(1, 3);
    const action = { id: 1, kind: 'killAt', nodeIds: [1], since: STATUS_AT + 300, outcome: 'running' };
    vi.setSystemTime(STATUS_AT + 340);
    if (order === 'before') tracker.step({ type: 'action', action });
    elect(2, 4);
    acknowledge(2, 4);
    if (order === 'after') tracker.step({ type: 'action', action });
    expect(gaps.at(-1).gapMs).toBe(40);
  });

  it('a long gap that nobody told of begins when the write that ended it was sent, at the latest', () => {
    const { gaps, send, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(10);
    const waiting = send();
    vi.advanceTimersByTime(390);
    acknowledge(2, 4, waiting);
    vi.advanceTimersByTime(500);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 400, measuredFrom: 'acknowledgement' });
  });

  it('on an idle cluster the gap begins with the strike, not with the exit event', () => {
    const { gaps, process, acknowledge, elect, kill } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    kill(1);
    vi.advanceTimersByTime(25);
    process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(40);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 65, measuredFrom: 'loss' });
  });
});

describe('on an idle cluster', () => {
  it('a leader that has lost its majority is timed from that loss, and not from the election', () => {
    const { gaps, acknowledge, elect, campaign, isolate } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    isolate(1);
    vi.advanceTimersByTime(900);
    isolate(1, 3);
    vi.advanceTimersByTime(300);
    campaign(2, 4);
    elect(2, 4);
    vi.advanceTimersByTime(5);
    acknowledge(2, 4);
    vi.advanceTimersByTime(100);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 1205, measuredFrom: 'loss', fromLeader: 1, toLeader: 2 });
  });

  it('a leader that was isolated in step mode is timed from the end of step mode', () => {
    const { gaps, acknowledge, elect, isolate, setStep } = setUp();
    elect(1, 3);
    setStep({});
    isolate(1);
    vi.advanceTimersByTime(20_000);
    setStep(undefined);
    vi.advanceTimersByTime(1100);
    elect(2, 4);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 1100 });
  });

  it('a leader that was cut off and then killed is timed from the cut', () => {
    const { gaps, process, acknowledge, elect, kill, isolate } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    isolate(1);
    vi.advanceTimersByTime(800);
    kill(1);
    process(sampleProcess(1, 'crashed'));
    isolate();
    vi.advanceTimersByTime(100);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 900 });
  });

  it.each([
    ['counts from the first campaign', 300, () => {}],
    ['ignores the campaign of an isolated node', 100, ({ isolate }) => isolate(3)],
    [
      'ignores a campaign that has failed',
      100,
      () => {},
      ({ event }) => event(roleEvent(3, { from: 'preCandidate', to: 'follower', term: 3, leaderId: 1 })),
    ],
    ['ignores an old campaign', 100, () => {}, () => vi.advanceTimersByTime(5000)],
  ])('the gap of a silent leader %s', (_, gapMs, before, after) => {
    const cluster = setUp();
    const { gaps, acknowledge, campaign, elect } = cluster;
    elect(1, 3);
    before(cluster);
    campaign(3, 4);
    after?.(cluster);
    vi.advanceTimersByTime(200);
    campaign(2, 4);
    vi.advanceTimersByTime(100);
    elect(2, 4);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs, measuredFrom: 'loss' });
  });

  it('a majority that came back, or elected the node, leaves no trace of the time without', () => {
    const { gaps, event, acknowledge, elect, isolate } = setUp();
    elect(1, 3);
    isolate(1);
    vi.advanceTimersByTime(400);
    isolate(2);
    vi.advanceTimersByTime(5000);
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    elect(2, 4);
    vi.advanceTimersByTime(70);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 70 });
    vi.advanceTimersByTime(5000);
    event(roleEvent(2, { from: 'leader', to: 'follower', term: 4 }));
    elect(3, 5);
    vi.advanceTimersByTime(80);
    acknowledge(3, 5);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 80, fromLeader: 2 });
  });

  it('probes from the loss until one is acknowledged, and says where it measured from', async () => {
    const { gaps, probes, process, elect } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    expect(probes.length).toBe(0);
    process(sampleProcess(1, 'crashed'));
    await vi.advanceTimersByTimeAsync(100);
    expect(probes.length).toBeGreaterThan(8);
    for (const probe of probes.slice(0, 5)) probe.reject(new Error('no leader'));
    elect(3, 4);
    const last = probes.at(-1);
    last?.resolve({ startedAt: last.startedAt, at: Date.now(), nodeId: 3 });
    await vi.advanceTimersByTimeAsync(0);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 100, measuredFrom: 'loss', toLeader: 3 });
    const count = probes.length;
    await vi.advanceTimersByTimeAsync(1000);
    expect(probes.length).toBe(count);
  });

  it('a campaign alone is no failover', async () => {
    const { gaps, probes, elect, campaign } = setUp();
    elect(1, 3);
    campaign(2, 4);
    await vi.advanceTimersByTimeAsync(5000);
    expect([gaps, probes]).toEqual([[], []]);
  });

  it('the lost leader ends the gap only once it is elected again', async () => {
    const { gaps, probes, event, elect } = setUp();
    const answer = async () => {
      const probe = probes.at(-1);
      probe?.resolve({ startedAt: probe.startedAt, at: Date.now(), nodeId: 1 });
      await vi.advanceTimersByTimeAsync(0);
    };
    elect(1, 3);
    vi.advanceTimersByTime(1000);
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    await vi.advanceTimersByTimeAsync(50);
    await answer();
    expect(gaps.at(-1)?.gapMs).toBeNull();
    await vi.advanceTimersByTimeAsync(50);
    elect(1, 4);
    await answer();
    expect(gaps.at(-1)).toMatchObject({ gapMs: 100, measuredFrom: 'loss', toLeader: 1, toTerm: 4 });
  });

  it('keeps about forty probes in flight, and sends them less often the longer the outage lasts', async () => {
    const { probes, process, elect } = setUp();
    elect(1, 3);
    process(sampleProcess(1, 'crashed'));
    for (const waitMs of [300, 2000, 60_000]) {
      await vi.advanceTimersByTimeAsync(waitMs);
      const inFlight = probes.filter(({ startedAt, deadlineMs }) => startedAt + deadlineMs > Date.now());
      expect(inFlight.length).toBeGreaterThan(20);
      expect(inFlight.length).toBeLessThanOrEqual(41);
    }
    expect(probes.filter(({ startedAt }) => startedAt > Date.now() - 1000).length).toBe(8);
  });
});

describe('a paused leader', () => {
  it('that is killed and restarted is not the leader again', async () => {
    const { gaps, probes, process, elect } = setUp();
    elect(1, 3);
    for (const state of ['paused', 'crashed', 'starting', 'running']) process(sampleProcess(1, state));
    probes[0].resolve({ startedAt: Date.now(), at: Date.now(), nodeId: 1 });
    await vi.advanceTimersByTimeAsync(0);
    expect(gaps.at(-1).gapMs).toBeNull();
  });

  it('that is woken early ends the gap in its own term', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    process(sampleProcess(1, 'paused'));
    vi.advanceTimersByTime(60);
    acknowledge(1, 3);
    expect(gaps.at(-1)?.gapMs).toBeNull();
    vi.advanceTimersByTime(20);
    process(sampleProcess(1, 'running'));
    acknowledge(1, 3);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 20, toLeader: 1, toTerm: 3 });
  });

  it('that was replaced does not end the gap when it wakes', () => {
    const { gaps, event, process, acknowledge, elect } = setUp();
    elect(1, 3);
    process(sampleProcess(1, 'paused'));
    elect(2, 4);
    vi.advanceTimersByTime(300);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ toLeader: 2, gapMs: 300 });
    process(sampleProcess(1, 'running'));
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 4 }));
    expect(gaps.length).toBe(2);
  });
});

it('losing a follower opens nothing; a reset forgets an open gap', () => {
  const { gaps, tracker, process, acknowledge, elect } = setUp();
  elect(1, 3);
  process(sampleProcess(2, 'crashed'));
  expect(gaps).toEqual([]);
  process(sampleProcess(1, 'crashed'));
  tracker.forget();
  elect(2, 1);
  acknowledge(2, 1);
  expect(gaps.length).toBe(1);
});

it('a leader of a repeated term ends the gap only if a node has restarted', () => {
  const { gaps, event, process, acknowledge, elect } = setUp();
  elect(1, 3);
  process(sampleProcess(1, 'crashed'));
  elect(2, 2);
  acknowledge(2, 2);
  expect(gaps.at(-1).gapMs).toBeNull();
  event({ nodeId: 3, event: { type: 'started' } });
  elect(3, 3);
  acknowledge(3, 3);
  expect(gaps.at(-1)).toMatchObject({ gapMs: 0, fromTerm: 3, toLeader: 3, toTerm: 3 });
});

it('two leaders lost before a write succeeds are one gap', () => {
  const { gaps, process, acknowledge, elect } = setUp();
  elect(1, 3);
  acknowledge(1, 3);
  process(sampleProcess(1, 'crashed'));
  vi.advanceTimersByTime(200);
  elect(2, 4);
  process(sampleProcess(2, 'crashed'));
  vi.advanceTimersByTime(500);
  elect(3, 6);
  acknowledge(3, 6);
  expect(gaps.map(({ id }) => id)).toEqual([1, 1]);
  expect(gaps.at(-1)).toMatchObject({ gapMs: 700, fromLeader: 1, toLeader: 3, toTerm: 6 });
});

it('a handover without clients lasts from its beginning', async () => {
  const { gaps, event, acknowledge, elect, campaign } = setUp();
  elect(1, 3);
  event({ nodeId: 1, event: { type: 'transferStarted', term: 3, target: 2 } });
  vi.advanceTimersByTime(200);
  campaign(2, 4);
  await vi.advanceTimersByTimeAsync(100);
  elect(2, 4);
  acknowledge(2, 4);
  await vi.advanceTimersByTimeAsync(200);
  expect(gaps.at(-1)).toMatchObject({ gapMs: 300, measuredFrom: 'loss' });
});

describe('a follower that passes writes on', () => {
  it('is no new leader, and does not shorten the gap of the real one', () => {
    const { gaps, process, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(2, 3);
    vi.advanceTimersByTime(200);
    expect(gaps).toEqual([]);
    acknowledge(2, 3);
    process(sampleProcess(1, 'crashed'));
    acknowledge(2, 3);
    vi.advanceTimersByTime(1200);
    elect(3, 4);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 1200, fromLeader: 1, toLeader: 3, toTerm: 4 });
  });

  it('is not taken for the leader when it answers before the election is known', () => {
    const { gaps, event, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 4);
    expect(gaps.at(-1)).toMatchObject({ toLeader: null, toTerm: 4 });
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 4 }));
    elect(3, 4);
    expect(gaps.at(-1)).toMatchObject({ id: 1, fromLeader: 1, toLeader: 3 });
  });

  it('ends the gap after its own leadership by answering a probe', async () => {
    const { gaps, probes, event, elect } = setUp();
    elect(1, 3);
    event(roleEvent(1, { from: 'leader', to: 'follower', term: 4 }));
    elect(2, 4);
    probes[0]?.resolve({ startedAt: Date.now(), at: Date.now() + 20, nodeId: 1 });
    await vi.advanceTimersByTimeAsync(200);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 20, toLeader: 2, toTerm: 4 });
  });
});
