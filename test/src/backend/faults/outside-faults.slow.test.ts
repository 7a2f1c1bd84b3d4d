// The incidents of exits and silences that no command explains, on production nodes in memory and in virtual time.

import { expect, it } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { incidentStatus } from '../../../../src/analysis/incident/status.ts';
import { readTape } from '../../../../src/analysis/recording/reader.ts';
import { episodesOf } from '../../../../src/analysis/timeline/episodes.ts';
import type { NodeProcess } from '../../../../src/cluster/local/node-launcher.ts';
import { currentElection, electionContext } from '../../../../src/drawings/election/current-election.ts';
import { Playback } from '../../../../src/playback/playback.ts';
import { excerptOf } from '../../../../src/playback/trim-recording.ts';
import { compareRows } from '../../../../src/renderer/features/compare/compare-rows.ts';
import { replayStripOf, stripOf } from '../../../../src/renderer/features/results/strip-content.ts';
import { type Delivery, deliver } from '../../window/delivery.ts';
import { whyOf } from '../../window/texts.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { batches, host, leaderId, run, view, watch } from '../watch-backend.ts';

/** Covers the detection of a silence, an election and a read-back. */
const SETTLE_MS = 5000;

function withCluster(
  lines: string[],
  test: (processes: Map<number, NodeProcess>) => Promise<void>,
  delivery: Delivery | null = null,
) {
  return inVirtualTime(1, async () => {
    const { launch, launcher } = persistentMemoryCluster();
    const processes = new Map<number, NodeProcess>();
    const launchNode = launcher.launch;
    launcher.launch = (request) => {
      const process = launchNode({ ...request, listener: deliver(request.listener, () => delivery) });
      processes.set(request.settings.nodeId, process);
      return process;
    };
    await watch(await launch());
    for (const line of ['load stop', ...lines]) {
      await run(line);
      await sleep(SETTLE_MS);
    }
    await test(processes).finally(() => host.close());
  });
}

const freeze = (process?: NodeProcess) => process?.pause(async () => {});

it('gives an outside kill of the leader both verdicts, and leaves it out of Compare', () =>
  withCluster(['load 20 --clients 1'], async (processes) => {
    const leader = leaderId();
    processes.get(leader)?.kill();
    await sleep(SETTLE_MS);
    expect(stripOf(view)).toMatchObject({
      headline: `Leader n${leader} exited on SIGKILL. n${leaderId()} took over.`,
      verdict: { availability: { kind: 'gap', count: 1 }, loss: { kind: 'checked', lost: 0 } },
    });
    expect(view.results).toHaveLength(1);
    expect(compareRows(view.results ?? [])).toEqual([]);
  }));

it('reports an exit with its code once', () =>
  withCluster([], async (processes) => {
    const follower = (leaderId() % 3) + 1;
    processes.get(follower)?.send({ type: 'stop', requestId: 0 });
    await sleep(SETTLE_MS);
    const { headline } = stripOf(view);
    expect(headline).toBe(`n${follower} exited with code 0. n${leaderId()} is still the leader.`);
    expect(whyOf(view)).toEqual([
      expect.stringMatching(`^n${follower} is down`),
      expect.stringMatching('^Now: '),
    ]);
  }));

const terminate = (process?: NodeProcess) => process?.send({ type: 'stop', requestId: 0 });
const exitAfter =
  (delayMs: number): Delivery =>
  (what) =>
    what.type === 'exit' ? delayMs : 0;
const isElectionEarlier = () => currentElection(episodesOf(view.feed), electionContext(view))?.isEarlier;

it.each([
  ['load 20 --clients 1', 2000, 'gap'],
  ['set key 1', 600, 'noWrites'],
])(
  'after "%s", includes the transfer of a leader that exits %i ms after its shutdown',
  (line, delayMs, kind) =>
    withCluster(
      [line],
      async (processes) => {
        const [leader, from] = [leaderId(), view.at];
        terminate(processes.get(leader));
        await sleep(SETTLE_MS);
        const expected = {
          headline: `Leader n${leader} exited with code 0. n${leaderId()} took over.`,
          verdict: { availability: { kind } },
        };
        expect(stripOf(view)).toMatchObject(expected);
        expect(isElectionEarlier()).toBe(false);
        const texts = await excerptOf((at) => host.call('tape:chunk', { at }), { from, to: view.at });
        const replayed = new Playback(readTape(texts.join(''))).viewAt(view.at);
        expect(replayStripOf(replayed, view.at)).toMatchObject(expected);
        for (const shown of [view, replayed])
          expect(whyOf(shown).join(' ')).toContain(`n${leader} transferred leadership to n${leaderId()}.`);

        await run('heal');
        await sleep(SETTLE_MS);
        expect(stripOf(view).headline).toContain(expected.headline);
        await run(`kill n${leader}`);
        await sleep(SETTLE_MS);
        expect(isElectionEarlier()).toBe(true);
      },
      exitAfter(delayMs),
    ),
);

it.each([
  ['a fault on another node', (leader: number) => `fault n${(leader % 3) + 1} sync-delay 5`],
  ["the app's own kill", (leader: number) => `kill n${leader}`],
])('includes the transfer if %s comes before the exit of the leader', (_name, lineOf) =>
  withCluster(
    ['load 20 --clients 1'],
    async (processes) => {
      const leader = leaderId();
      terminate(processes.get(leader));
      await sleep(1000);
      await run(lineOf(leader));
      await sleep(SETTLE_MS);
      const { headline, figures } = stripOf(view);
      expect(headline).not.toContain('still the leader');
      expect(whyOf(view).join(' ')).toContain(`n${leader} transferred leadership to n${leaderId()}.`);
      expect(figures[0]).toMatchObject({
        label: 'Simulated outage',
        value: expect.stringMatching(/\d/),
      });
    },
    exitAfter(2000),
  ),
);

it('does not call a node the leader if it transferred its leadership before its shutdown', () =>
  withCluster(
    [],
    async (processes) => {
      const former = leaderId();
      await run('step-down');
      terminate(processes.get(former));
      await sleep(SETTLE_MS);
      expect(stripOf(view).headline).toMatch(new RegExp(`^n${former} exited with code 0`));
    },
    exitAfter(600),
  ));

it('does not call a node the leader if it was replaced while it was frozen, and then shuts down', () =>
  withCluster([], async (processes) => {
    const former = leaderId();
    await freeze(processes.get(former));
    await sleep(2300);
    terminate(processes.get(former));
    processes.get(former)?.resume();
    await sleep(SETTLE_MS);
    expect(stripOf(view).headline).toBe(`n${former} exited with code 0. n${leaderId()} is still the leader.`);
  }));

it('includes the election that preceded the detection of a frozen leader', () =>
  withCluster(['set key 1'], async (processes) => {
    const leader = leaderId();
    await freeze(processes.get(leader));
    await sleep(SETTLE_MS);
    expect(stripOf(view).headline).toBe(`Leader n${leader} became unresponsive. n${leaderId()} took over.`);
    const { startedAt, elections, verdict } = incidentStatus(view);
    expect(verdict.loss).toMatchObject({ kind: 'checked', acknowledged: 1, lost: 0 });
    // The bound includes the election timeout, during which no node had noticed anything.
    const { leaderlessMs = 0 } = verdict.availability.kind === 'noWrites' ? verdict.availability : {};
    expect(leaderlessMs).toBeGreaterThanOrEqual((elections[0]?.at ?? Infinity) - startedAt);
  }));

it('reports the power cut of a frozen node only once the node has executed it', () =>
  withCluster([], async (processes) => {
    const follower = (leaderId() % 3) + 1;
    await freeze(processes.get(follower));
    const cut = run(`power-cut n${follower}`).catch(String);
    await sleep(1000);
    const pending = { headline: `The power cut of n${follower} is pending.`, figures: [] };
    expect([stripOf(view), replayStripOf(view, view.at)]).toMatchObject([pending, pending]);
    for (const waitMs of [3000, SETTLE_MS]) {
      await sleep(waitMs);
      expect(stripOf(view).headline).not.toContain('lost power');
    }
    expect(await cut).toContain('did not reply');
    processes.get(follower)?.resume();
    await sleep(SETTLE_MS);
    expect(stripOf(view).headline).toContain(`n${follower} lost power.`);
  }));

it('keeps the failover of a frozen leader whose power cut is pending', () =>
  withCluster(['load 20 --clients 1'], async (processes) => {
    const leader = leaderId();
    await freeze(processes.get(leader));
    expect(await run(`power-cut n${leader}`).catch(String)).toContain('did not reply');
    await sleep(SETTLE_MS);
    expect(stripOf(view).headline).toBe(`Leader n${leader} became unresponsive. n${leaderId()} took over.`);
    processes.get(leader)?.resume();
    await sleep(SETTLE_MS);
    expect(stripOf(view)).toMatchObject({
      headline: expect.stringContaining(`n${leader} lost power. n${leaderId()} is the leader.`),
      verdict: { availability: { kind: 'gap', count: 1 } },
    });
  }));

it('does not call the successor of a frozen and killed leader still the leader', () =>
  withCluster([], async (processes) => {
    const leader = leaderId();
    await freeze(processes.get(leader));
    await sleep(SETTLE_MS);
    await run(`kill n${leader}`);
    await sleep(SETTLE_MS);
    expect(stripOf(view).headline).toContain(`n${leader} was killed. n${leaderId()} is the leader.`);
  }));

it('leaves a result when a leader leads again after a freeze of 11 s', () =>
  withCluster(['load 20 --clients 1'], async (processes) => {
    const leader = leaderId();
    const followers = [...processes].filter(([nodeId]) => nodeId !== leader).map(([, process]) => process);
    for (const process of processes.values()) await freeze(process);
    await sleep(11_000);
    for (const process of [processes.get(leader), ...followers]) process?.resume();
    await sleep(SETTLE_MS);
    const { kind, tone, verdict } = stripOf(view);
    expect({ kind, tone, loss: verdict?.loss }).toMatchObject({
      kind: 'fault',
      tone: 'good',
      loss: { lost: 0 },
    });
    expect(verdict?.availability).toMatchObject({ kind: 'gap', totalMs: expect.closeTo(11_500, -3.3) });
  }));

it.each([
  ['Timing', ['timing paper', 'pace 2']],
  ['a reset', ['reset']],
  [
    'Repair',
    [
      'set key 1',
      'set key 2',
      'kill n1',
      'kill n2',
      'corrupt n1 2',
      'corrupt n2 2',
      'restart n1',
      'restart n2',
      'repair',
    ],
  ],
  ["a member's removal", ['member add', 'member remove n4', 'member remove leader']],
  ['a failing fsync', ['fault follower sync-fails', 'set key 1', 'heal']],
  ['a restart or stop', ['restart leader', 'stop leader', 'heal']],
  ['a restart that needs SIGKILL', ['fault n1 sync-hangs', 'set key 1', 'restart n1']],
  ['Heal all', ['pause n1', 'kill n2', 'heal']],
])('counts neither %s nor quitting as an outside fault', (_name, lines) =>
  withCluster(lines, async () => {
    await host.close();
    const faults = batches
      .flatMap(({ items }) => items)
      .flatMap((item) => (item.type === 'faultResult' ? (item.faultResult?.faults ?? []) : []));
    expect(faults.filter(({ kind }) => kind === 'exit' || kind === 'silence')).toEqual([]);
  }),
);
