// Makes the processes of a test that hangs print their goroutines.
import { spawnSync } from 'node:child_process';
import { setTimeout } from 'node:timers/promises';
import type { ProcessGroup } from '../../../cluster/local/process-group.ts';
import { trySignal } from '../../../cluster/local/process-guard.ts';

const POLL_MS = 100;
/** The time that one process gets to print its goroutines. */
const POLLS_MAX = 20;
const PROCESSES_MAX = 16;

/** Returns the test programs of a process group, each after the servers that it started. `table` comes from ps. */
export function findTestProcesses(table: string, group: number): number[] {
  const members = [...table.matchAll(/^ *(\d+) +(\d+) +(\d+) +(\S+)/gm)]
    .filter(([, , , owner]) => Number(owner) === group)
    .map(([, pid, parent, , program = '']) => ({ pid: Number(pid), parent: Number(parent), program }));
  return members
    .filter(({ program }) => program.endsWith('.test'))
    .flatMap((test) => [...members.filter(({ parent }) => parent === test.pid), test])
    .map(({ pid }) => pid)
    .slice(-PROCESSES_MAX);
}

/**
 * Sends SIGQUIT to one process at a time. If the whole group received it, the servers would mix their stacks, and the
 * exit of make or a shell would end the group before anything was printed. `outputSize` grows with the output.
 */
export async function printStacks(
  group: ProcessGroup,
  outputSize: () => number,
  ended: AbortSignal,
): Promise<void> {
  if (group.pid === undefined || process.platform === 'win32') return;
  const columns = ['pid=', 'ppid=', 'pgid=', 'args='].flatMap((column) => ['-o', column]);
  const { stdout } = spawnSync('ps', ['-A', '-ww', ...columns], { encoding: 'utf8', timeout: 5000 });
  const pids = findTestProcesses(stdout ?? '', group.pid);
  // The others must not react to the exit of a server.
  for (const pid of pids) trySignal(pid, 'SIGSTOP');
  for (const pid of pids) {
    if (ended.aborted) return;
    const start = outputSize();
    if (!trySignal(pid, 'SIGQUIT') || !trySignal(pid, 'SIGCONT')) continue;
    for (let polls = 0, size = start; polls < POLLS_MAX && !ended.aborted; polls++) {
      await setTimeout(POLL_MS);
      if (size > start && size === outputSize()) break;
      size = outputSize();
    }
  }
}
