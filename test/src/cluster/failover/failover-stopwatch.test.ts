import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import type { FailoverGap } from '../../../../src/analysis/model/cluster-view.ts';
import { FailoverStopwatch, type ProbeAnswer } from '../../../../src/cluster/failover/failover-stopwatch.ts';
import { roleEvent, sampleProcess } from '../../../src/backend/sample-values.ts';

/** A stopwatch on a clock that the test turns, and a cluster that acknowledges probes when the test says so. */
function setUp() {
  const gaps: FailoverGap[] = [];
  const probes: {
    resolve: (answer: ProbeAnswer) => void;
    reject: (error: Error) => void;
    startedAt: number;
  }[] = [];
  const stopwatch = new FailoverStopwatch({
    now: () => Date.now(),
    probe: () => new Promise((resolve, reject) => probes.push({ resolve, reject, startedAt: Date.now() })),
    onFailover: (gap) => gaps.push(gap),
  });
  const acknowledge = (nodeId: number, term: number, startedAt = Date.now() - 1) =>
    stopwatch.acknowledged({ startedAt, at: Date.now(), nodeId, term });
  const elect = (nodeId: number, term: number) =>
    stopwatch.event(roleEvent(nodeId, { from: 'candidate', to: 'leader', term }));
  const campaign = (nodeId: number, term: number) =>
    stopwatch.event({
      nodeId,
      sequence: 1,
      at: 0,
      event: {
        type: 'electionStarted',
        term,
        preVote: true,
        logEnd: { index: 9, term: 1 },
        reason: 'timeout',
        rule: 'E2',
      },
    });
  return { gaps, probes, stopwatch, acknowledge, elect, campaign };
}

beforeEach(() => {
  vi.useFakeTimers({ now: 1_000_000 });
});
afterEach(() => {
  vi.useRealTimers();
});

describe('while clients write', () => {
  it('a restart of all is no failover, and does not leave one open that had begun', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    stopwatch.allRestart();
    stopwatch.process(sampleProcess(1, 'crashed'));
    elect(2, 4);
    acknowledge(2, 4);
    expect(gaps).toEqual([]);
    stopwatch.process(sampleProcess(2, 'crashed'));
    stopwatch.allRestart();
    vi.advanceTimersByTime(900);
    elect(3, 5);
    acknowledge(3, 5);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 900 });
  });

  it.each([true, false])(
    'an old reply of a re-elected leader does not move the start of the gap (known: %s)',
    (isKnown) => {
      const { gaps, stopwatch, acknowledge, elect } = setUp();
      elect(1, 3);
      acknowledge(1, 3);
      stopwatch.withoutMajority([1]);
      vi.advanceTimersByTime(1000);
      stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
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
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(10);
    stopwatch.process(
      sampleProcess(1, 'crashed', {
        exit: { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL', at: 0 },
      }),
    );
    expect(gaps).toMatchObject([
      { id: 1, gapMs: null, firstAcknowledgedAt: null, fromLeader: 1, fromTerm: 3 },
    ]);
    expect(gaps[0]?.cause).toContain('killed by SIGKILL');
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

  it('writes that waited are counted, and tell since when nobody was served', () => {
    const { gaps, probes, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    const waitingSince = Date.now() + 1;
    // Cut off, a leader notices late that it leads nobody.
    vi.advanceTimersByTime(1400);
    stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    vi.advanceTimersByTime(600);
    elect(2, 4);
    probes[0]?.resolve({ startedAt: Date.now() - 5, at: Date.now(), nodeId: 2 });
    return vi.advanceTimersByTimeAsync(0).then(() => {
      expect(gaps.at(-1)).toMatchObject({ gapMs: 600, measuredFrom: 'loss' });
      vi.advanceTimersByTime(3);
      acknowledge(2, 4, waitingSince);
      acknowledge(2, 4, waitingSince + 4);
      acknowledge(2, 4);
      stopwatch.unanswered(0);
      vi.advanceTimersByTime(1000);
      expect(gaps.at(-1)).toMatchObject({
        ...{ id: 1, gapMs: 1999, measuredFrom: 'acknowledgement', writes: { done: 2, unknown: 1 } },
      });
      // One that hears late belongs to it, one that was sent afterwards does not.
      for (const startedAt of [0, Number.MAX_SAFE_INTEGER]) stopwatch.unanswered(startedAt);
      vi.advanceTimersByTime(1000);
      expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 1999, writes: { done: 2, unknown: 2 } });
      acknowledge(2, 4, waitingSince + 8);
      vi.advanceTimersByTime(1000);
      expect(gaps.at(-1)?.writes).toEqual({ done: 3, unknown: 2 });
      stopwatch.unanswered(0, 'failed');
      vi.advanceTimersByTime(1000);
      expect(gaps.at(-1)?.writes).toEqual({ done: 3, unknown: 2, failed: 1 });
    });
  });

  it('writes that were given up one after the other belong to the gap, however late the leader is replaced', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    for (let wave = 0; wave < 3; wave++) {
      vi.advanceTimersByTime(5000);
      stopwatch.unanswered(Date.now() - 5000);
    }
    vi.advanceTimersByTime(2000);
    elect(2, 4);
    acknowledge(2, 4, Date.now() - 2000);
    vi.advanceTimersByTime(1000);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 17_000, writes: { done: 1, unknown: 3 } });
  });

  it('a read that has failed before the loss does not make the gap longer', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(5000);
    stopwatch.unanswered(Date.now() - 3000, 'failed');
    vi.advanceTimersByTime(10);
    stopwatch.process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(50);
    elect(2, 4);
    acknowledge(2, 4);
    vi.advanceTimersByTime(1000);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 50, measuredFrom: 'loss' });
  });

  it('a reply of the old leader that was under way moves the start, and does not end the gap', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(10);
    stopwatch.process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(2);
    acknowledge(1, 3);
    vi.advanceTimersByTime(100);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 100 });
  });

  it('a repeated write that the old leader had committed ends the gap when the new one answers it', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    stopwatch.process(sampleProcess(1, 'crashed'));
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
    // A moment for the old leader to tell what happened to it.
    vi.advanceTimersByTime(100);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 200, fromTerm: 3, toTerm: 4 });
  });
});

describe('news that comes late', () => {
  it('a new leader that answers before anybody hears of the loss ends a gap that began with the old one', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(30);
    acknowledge(2, 4);
    vi.advanceTimersByTime(1);
    acknowledge(2, 4);
    expect(gaps).toEqual([]);
    const exit = { code: null, signal: 'SIGKILL', reason: 'killed by SIGKILL', at: 0 };
    stopwatch.process(sampleProcess(1, 'crashed', { exit }));
    elect(2, 4);
    vi.advanceTimersByTime(500);
    expect(gaps).toMatchObject([
      { id: 1, gapMs: 30, cause: 'n1: killed by SIGKILL', toLeader: 2, toTerm: 4 },
    ]);
  });

  it('an old reply from a new leader, which looks like that of a follower, does not hide the gap', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(30);
    acknowledge(2, 3, Date.now() - 30);
    stopwatch.process(sampleProcess(1, 'crashed'));
    elect(2, 4);
    acknowledge(2, 4);
    vi.advanceTimersByTime(500);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 30, toLeader: 2, toTerm: 4 });
  });

  it('without any news of the cause it is reported a moment later all the same', () => {
    const { gaps, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(30);
    acknowledge(2, 4);
    vi.advanceTimersByTime(200);
    expect(gaps).toMatchObject([{ gapMs: 30, cause: 'n2 took over' }]);
  });

  it('a long gap that nobody told of begins when the write that ended it was sent, at the latest', () => {
    const { gaps, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    vi.advanceTimersByTime(400);
    acknowledge(2, 4, Date.now() - 390);
    vi.advanceTimersByTime(500);
    expect(gaps[0]).toMatchObject({ gapMs: 400, measuredFrom: 'acknowledgement' });
  });

  it('on an idle cluster the gap begins with the strike, not with the exit event', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    stopwatch.disrupted(1);
    vi.advanceTimersByTime(25);
    stopwatch.process(sampleProcess(1, 'crashed'));
    vi.advanceTimersByTime(40);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 65, measuredFrom: 'loss' });
  });
});

describe('on an idle cluster', () => {
  it('a leader that has lost its majority is timed from then, whoever notices later', () => {
    const { gaps, stopwatch, acknowledge, campaign, elect } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    stopwatch.withoutMajority([1]);
    vi.advanceTimersByTime(900);
    stopwatch.withoutMajority([1, 3]);
    vi.advanceTimersByTime(300);
    campaign(2, 4);
    elect(2, 4);
    vi.advanceTimersByTime(5);
    acknowledge(2, 4);
    vi.advanceTimersByTime(100);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 1205, measuredFrom: 'loss', fromLeader: 1, toLeader: 2 });
  });

  it('a leader that was cut off and then killed is timed from the cut', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    stopwatch.withoutMajority([1]);
    vi.advanceTimersByTime(800);
    stopwatch.disrupted(1);
    stopwatch.process(sampleProcess(1, 'crashed'));
    stopwatch.withoutMajority([]);
    vi.advanceTimersByTime(100);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 900 });
  });

  it('elections of a node that is cut off say nothing about the leader of the others', async () => {
    const { probes, stopwatch, campaign, elect } = setUp();
    elect(1, 3);
    stopwatch.withoutMajority([3]);
    campaign(3, 4);
    await vi.advanceTimersByTimeAsync(100);
    expect(probes).toEqual([]);
  });

  it('a majority that came back, or elected the node, leaves no trace of the time without', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    stopwatch.withoutMajority([1, 2]);
    vi.advanceTimersByTime(400);
    stopwatch.withoutMajority([2]);
    vi.advanceTimersByTime(5000);
    stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    elect(2, 4);
    vi.advanceTimersByTime(70);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 70 });
    vi.advanceTimersByTime(5000);
    stopwatch.event(roleEvent(2, { from: 'leader', to: 'follower', term: 4 }));
    elect(3, 5);
    vi.advanceTimersByTime(80);
    acknowledge(3, 5);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 80, fromLeader: 2 });
  });

  it('probes from the loss until one is acknowledged, and says where it measured from', async () => {
    const { gaps, probes, stopwatch, elect } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(5000);
    expect(probes.length).toBe(0);
    stopwatch.process(sampleProcess(1, 'crashed'));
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

  it('an election that leads nowhere is no failover: the old leader still answers', async () => {
    const { gaps, probes, elect, campaign } = setUp();
    elect(1, 3);
    vi.advanceTimersByTime(1000);
    campaign(2, 4);
    await vi.advanceTimersByTimeAsync(100);
    expect(probes.length).toBe(1);
    const probe = probes.at(-1);
    probe?.resolve({ startedAt: probe.startedAt, at: Date.now(), nodeId: 1 });
    await vi.advanceTimersByTimeAsync(0);
    expect(gaps).toEqual([]);
    const count = probes.length;
    await vi.advanceTimersByTimeAsync(1000);
    expect(probes.length).toBe(count);
  });

  it('the lost leader ends the gap only once it is elected again', async () => {
    const { gaps, probes, stopwatch, elect } = setUp();
    const answer = async () => {
      const probe = probes.at(-1);
      probe?.resolve({ startedAt: probe.startedAt, at: Date.now(), nodeId: 1 });
      await vi.advanceTimersByTimeAsync(0);
    };
    elect(1, 3);
    vi.advanceTimersByTime(1000);
    stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 3 }));
    await vi.advanceTimersByTimeAsync(50);
    await answer();
    expect(gaps.at(-1)?.gapMs).toBeNull();
    await vi.advanceTimersByTimeAsync(50);
    elect(1, 4);
    await answer();
    expect(gaps.at(-1)).toMatchObject({ gapMs: 100, measuredFrom: 'loss', toLeader: 1, toTerm: 4 });
  });

  it('never has more than forty probes under way, and asks less often the longer it lasts', async () => {
    const { probes, stopwatch, elect } = setUp();
    elect(1, 3);
    stopwatch.process(sampleProcess(1, 'crashed'));
    await vi.advanceTimersByTimeAsync(60_000);
    expect(probes.length).toBe(40);
    for (const probe of probes) probe.reject(new Error('no leader'));
    const before = probes.length;
    await vi.advanceTimersByTimeAsync(1000);
    expect(probes.length - before).toBeLessThan(12);
    stopwatch.close();
  });
});

describe('a paused leader', () => {
  it('that is woken early ends the gap in its own term', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(1, 3);
    stopwatch.process(sampleProcess(1, 'paused'));
    vi.advanceTimersByTime(60);
    acknowledge(1, 3);
    expect(gaps.at(-1)?.gapMs).toBeNull();
    vi.advanceTimersByTime(20);
    stopwatch.process(sampleProcess(1, 'running'));
    acknowledge(1, 3);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 20, toLeader: 1, toTerm: 3 });
  });

  it('that was replaced does not end the gap when it wakes', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    stopwatch.process(sampleProcess(1, 'paused'));
    elect(2, 4);
    vi.advanceTimersByTime(300);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ toLeader: 2, gapMs: 300 });
    stopwatch.process(sampleProcess(1, 'running'));
    stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 4 }));
    expect(gaps.length).toBe(2);
  });
});

it('losing a follower opens nothing; a reset forgets an open gap', () => {
  const { gaps, stopwatch, acknowledge, elect } = setUp();
  elect(1, 3);
  stopwatch.process(sampleProcess(2, 'crashed'));
  expect(gaps).toEqual([]);
  stopwatch.process(sampleProcess(1, 'crashed'));
  stopwatch.forget();
  elect(2, 1);
  acknowledge(2, 1);
  expect(gaps.length).toBe(1);
});

it('two leaders lost before a write succeeds are one gap', () => {
  const { gaps, stopwatch, acknowledge, elect } = setUp();
  elect(1, 3);
  acknowledge(1, 3);
  stopwatch.process(sampleProcess(1, 'crashed'));
  vi.advanceTimersByTime(200);
  elect(2, 4);
  stopwatch.process(sampleProcess(2, 'crashed'));
  vi.advanceTimersByTime(500);
  elect(3, 6);
  acknowledge(3, 6);
  expect(gaps.map(({ id }) => id)).toEqual([1, 1]);
  expect(gaps.at(-1)).toMatchObject({ gapMs: 700, fromLeader: 1, toLeader: 3, toTerm: 6 });
});

it('a handover without clients lasts from its beginning, whatever reads the old leader still answers', async () => {
  const { gaps, probes, stopwatch, acknowledge, elect, campaign } = setUp();
  elect(1, 3);
  const event = { type: 'transferStarted', term: 3, target: 2, rule: 'E10' } as const;
  stopwatch.event({ nodeId: 1, sequence: 1, at: 0, event });
  vi.advanceTimersByTime(200);
  campaign(2, 4);
  probes[0]?.resolve({ startedAt: Date.now(), at: Date.now() + 1, nodeId: 1 });
  await vi.advanceTimersByTimeAsync(100);
  elect(2, 4);
  acknowledge(2, 4);
  await vi.advanceTimersByTimeAsync(200);
  expect(gaps.at(-1)).toMatchObject({ gapMs: 300, measuredFrom: 'loss' });
});

describe('a follower that passes writes on', () => {
  it('is no new leader, and does not shorten the gap of the real one', () => {
    const { gaps, stopwatch, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(2, 3);
    vi.advanceTimersByTime(200);
    expect(gaps).toEqual([]);
    acknowledge(2, 3);
    stopwatch.process(sampleProcess(1, 'crashed'));
    acknowledge(2, 3);
    vi.advanceTimersByTime(1200);
    elect(3, 4);
    acknowledge(2, 4);
    expect(gaps.at(-1)).toMatchObject({ id: 1, gapMs: 1201, fromLeader: 1, toLeader: 3, toTerm: 4 });
  });

  it('does not stay the leader because it answered before the election was known', () => {
    const { gaps, acknowledge, elect } = setUp();
    elect(1, 3);
    acknowledge(2, 4);
    elect(3, 4);
    vi.advanceTimersByTime(200);
    expect(gaps).toMatchObject([{ fromLeader: 1, toLeader: 3 }]);
  });

  it('makes no failover of an election that led nowhere by answering the probe', async () => {
    const { gaps, probes, campaign, elect } = setUp();
    elect(1, 3);
    campaign(3, 4);
    probes[0]?.resolve({ startedAt: Date.now(), at: Date.now(), nodeId: 2 });
    await vi.advanceTimersByTimeAsync(200);
    expect(gaps).toEqual([]);
  });

  it('ends the gap after its own leadership by answering a probe', async () => {
    const { gaps, probes, stopwatch, elect } = setUp();
    elect(1, 3);
    stopwatch.event(roleEvent(1, { from: 'leader', to: 'follower', term: 4 }));
    elect(2, 4);
    probes[0]?.resolve({ startedAt: Date.now(), at: Date.now() + 20, nodeId: 1 });
    await vi.advanceTimersByTimeAsync(200);
    expect(gaps.at(-1)).toMatchObject({ gapMs: 20, toLeader: 2, toTerm: 4 });
  });
});
