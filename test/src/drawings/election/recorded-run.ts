// Runs console commands on the memory host in virtual time, and returns what a window receives.
import { sleep } from '../../../../engine/client/timer.ts';
import { Random } from '../../../../engine/platform/random.ts';
import type { ClusterBatch, ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { movedTo } from '../../../../src/analysis/model/recording-line.ts';
import type { NodeLauncher } from '../../../../src/cluster/local/node-launcher.ts';
import { persistentMemoryCluster } from '../../backend/memory-launches.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';

export const LATE_MS_MAX = 80;
export const SKEW_MS_MAX = 16;
/** The time after each command at normal speed. It covers a few election timeouts. */
const WAIT_MS = 900;

export interface Plan {
  seed: number;
  nodes: number;
  pace: number;
  /** Whether reports are delayed and the clocks of the nodes disagree. */
  isLate: boolean;
  /** Each is followed by a wait. Commands that are separated by a newline run without one. */
  lines: readonly string[];
}

export interface RecordedRun {
  plan: Plan;
  first: ClusterView;
  batches: readonly ClusterBatch[];
}

export function randomPlan(seed: number): Plan {
  const { next } = new Random(seed);
  const pick = <Choice>(...choices: Choice[]): Choice => choices[Math.floor(next() * choices.length)];
  const nodes = [3, 5, 7][seed % 3];
  const fault = (): string[] =>
    pick(
      ['kill leader'],
      ['pause leader'],
      ['partition leader'],
      ['step-down'],
      ['kill follower'],
      ['restart leader'],
      ['slow n1 n2 120ms 60', 'lose n2 n3 40%', 'kill leader'],
      ['cut n1 n2 --one-way', 'slow n1 n3 200ms', 'step-down'],
      ['partition follower', 'set key 1', 'kill leader'],
      [...Array((nodes - 1) / 2).fill('kill follower'), pick('kill leader', 'kill follower')],
    );
  const timing = pick([], [], ['timing paper'], ['timing split-vote']);
  const lines = [...timing, ...fault(), 'heal', ...fault(), 'heal'];
  return { seed, nodes, pace: pick(1, 2), isLate: next() < 0.75, lines };
}

export function recordRun(plan: Plan): Promise<RecordedRun> {
  const { seed, nodes, pace, isLate, lines } = plan;
  return inVirtualTime(seed, async () => {
    const cluster = persistentMemoryCluster(nodes, {}, seed);
    if (isLate) delayReports(cluster.launcher, new Random(seed));
    const host = await cluster.launch();
    const batches: ClusterBatch[] = [];
    host.onBatch((batch) => batches.push(batch));
    const first = await host.call('cluster:view', undefined);
    await host.started;
    for (const line of [pace === 1 ? 'load stop' : `pace ${pace}`, ...lines]) {
      // A command can fail, for example without a leader. The tests check which situations occurred.
      for (const part of line.split('\n'))
        await host.call('console:execute', { line: part, confirmed: true });
      await sleep(WAIT_MS * pace);
    }
    const received = batches.filter(({ sequence }) => sequence > first.sequence);
    await host.close();
    return { plan, first, batches: received };
  });
}

/** Gives each process a clock error, and delays its reports without changing their order. */
function delayReports(launcher: NodeLauncher, { next }: Random): void {
  const { launch } = launcher;
  launcher.launch = ({ listener, ...request }) => {
    const skewMs = [0, next(), 1][Math.floor(3 * next())] * SKEW_MS_MAX;
    const delayMsMax = next() * LATE_MS_MAX;
    const queue: (() => void)[] = [];
    const delay = (deliver: () => void): void => {
      queue.push(deliver);
      setTimeout(() => queue.shift()?.(), next() * delayMsMax);
    };
    const onMessage: typeof listener.onMessage = (message) => {
      if (message.type === 'events')
        message.events = message.events.map((each) => movedTo(each, each.at + skewMs));
      if (message.type === 'status') message.status.at += skewMs;
      delay(() => listener.onMessage(message));
    };
    return launch({
      ...request,
      listener: { ...listener, onMessage, onExit: (end) => delay(() => listener.onExit(end)) },
    });
  };
}
