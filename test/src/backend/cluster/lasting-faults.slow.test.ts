// Which faults outlast a restart or a change of timing, when a user or a lesson injects them.
import { expect, test } from 'vitest';
import { sleep } from '../../../../engine/client/timer.ts';
import { NAMED_DISK_FAULTS } from '../../../../engine/protocol/control/faults.ts';
import { assess, isRealDiskFull } from '../../../../src/analysis/model/assessment.ts';
import { isOpen } from '../../../../src/analysis/model/fault.ts';
// The backend loads the parser on demand, and virtual time does not wait for that.
import '../../../../src/shared/lessons/parse-lesson.ts';
import { inVirtualTime } from '../../window/virtual-time.ts';
import { persistentMemoryCluster } from '../memory-launches.ts';
import { allUp, host, run, view, watch } from '../watch-backend.ts';

function onCluster(use: () => Promise<void>): Promise<void> {
  return inVirtualTime(1, async () => {
    await watch(await persistentMemoryCluster().launch());
    try {
      await allUp();
      await run('load stop');
      await use();
    } finally {
      await host.close();
    }
  });
}

/** Runs the lines, also if one fails, and lets the nodes report after each. */
async function attempt(lines: string): Promise<void> {
  for (const line of lines.split(', ')) {
    await host.call('console:execute', { line, confirmed: true });
    await sleep(1000);
  }
}

const n2 = () => view.nodes[1];
const reportedFaults = (): string[] =>
  [...n2().status.faults.disk, ...n2().status.faults.links].map(({ id }) => id);
const openFaults = (): string[] =>
  view.faults.flatMap(({ parts }) => parts.filter(isOpen).map(({ fault }) => fault.id));

test.each(Object.keys(NAMED_DISK_FAULTS))('%s outlasts a restart unless its hint excludes that', (name) =>
  onCluster(async () => {
    await attempt(`fault n2 ${name}, restart n2`);
    const expected = ['disk-full', 'sync-delay'].includes(name) ? [name] : [];
    expect(reportedFaults()).toEqual(expected);
    expect(openFaults()).toEqual(expected);
    expect(NAMED_DISK_FAULTS[name].hint.includes('restart')).toBe(expected.length === 0);
  }),
);

test('a restarted node still cannot write to its full disk, and still waits for its slow one', () =>
  onCluster(async () => {
    await attempt('fill n2, fault n3 sync-delay 300, restart n2, restart n3, set a 1');
    const [first, full, slow] = view.nodes.map(({ status }) => status);
    expect(full.alarms).toContain('noSpace');
    expect(full.disk.syncedIndex).toBeLessThan(first.disk.syncedIndex);
    expect(isRealDiskFull(view)).toBe(false);
    expect(slow.disk.syncP50Ms).toBeGreaterThanOrEqual(300);
  }));

const ENDS = [
  'restart n2',
  'kill n2',
  'kill n2, restart n2',
  'power-cut n2, restart n2',
  'corrupt n2, restart n2',
  'wipe n2, restart n2',
  'kill all, restart n1, restart n2, restart n3',
];

test.each(
  ['fill n2', 'fault n2 sync-delay 60000'].flatMap((fault) => ENDS.map((end) => `${fault}, set b 2, ${end}`)),
)('Heal all recovers from: %s', (lines) =>
  onCluster(async () => {
    await attempt(`set a 1, ${lines}`);
    expect(n2().disk).toHaveLength(1);
    expect(isRealDiskFull(view)).toBe(false);
    await attempt('heal --repair, set c 3');
    expect(assess(view).problems).toEqual([]);
    expect(openFaults()).toEqual([]);
    expect(await run('at n2 get --stale a')).toContain('1');
    expect(await run('at n2 get --stale c')).toContain('3');
  }),
);

test.each(['fault n2 clear', 'fault n2 clear --disk', 'fault n2 clear disk-full', 'pace 2'])(
  '"%s" ends the full disk of a node that is down',
  (line) =>
    onCluster(async () => {
      await attempt(`fill n2, kill n2, ${line}`);
      expect([n2().disk, openFaults()]).toEqual([[], []]);
      await attempt('restart n2');
      expect(reportedFaults()).toEqual([]);
    }),
);

test.each([
  [3, 'restart n2', []],
  [3, 'timing etcd', []],
  [4, 'restart n2', ['disk-full', 'delay-n1']],
  [4, 'timing etcd', ['disk-full', 'delay-n1']],
  [4, 'pace 2', ['disk-full', 'delay-n1']],
  [4, 'heal', []],
])('in a lesson of format %i, "%s" leaves the faults %j', (format, line, expected) =>
  onCluster(async () => {
    const text = `title: Faults\nformat: ${format}\nsteps:\n  - do: [fill n2, slow n2 n1 10, ${line}]\n  - say: Done.`;
    await host.call('lesson:start', { onOwnCluster: true, text });
    await host.call('lesson:next', {});
    await sleep(3000);
    expect(view.lesson.lines.at(-2)).toMatchObject({ line });
    expect(reportedFaults()).toEqual(expected);
    expect(openFaults()).toEqual(expected);
    if (expected.length > 0) expect(n2().links[0].effect.delayMs).toBe(line === 'pace 2' ? 20 : 10);

    await host.call('lesson:stop', undefined);
    await sleep(3000);
    expect(reportedFaults()).toEqual([]);
  }),
);
