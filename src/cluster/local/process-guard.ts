// Sends a last signal to another process, or kills a process group, when this process ends for any reason.
//
// On a normal exit, this process sends the signal itself. A signal such as SIGKILL leaves no time for that, so on POSIX
// systems a watchdog shell waits on a pipe from this process, and sends the signal if the pipe closes without a line.
// Windows needs no watchdog, because it terminates a child that is not detached when its parent exits.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';

export interface ProcessGuard {
  /** Removes the guard without sending the signal. Call it when the process has exited, because its pid can be reused. */
  release(): void;
}

export interface GroupGuard {
  /** Kills the group synchronously, and resolves when the other descendants are killed too. Can be called repeatedly. */
  kill(): Promise<void>;
}

/** The environment variable by which the watchdog finds descendants that have left the session, on Linux. */
export const GROUP_MARKER = 'LAB_PROCESS_GROUP';

/** Kills the group, the rest of its session (such as children of `timeout`), and every process with the marker. */
const KILL_DESCENDANTS = `kill -KILL "-$0"; pkill -KILL -s "$0"
kill -KILL $(grep -lsxz "${GROUP_MARKER}=$1" /proc/[0-9]*/environ | cut -d/ -f3)`;

const exitActions = new Set<() => void>();

/** Sends `signal` to the process `pid` when this process ends. */
export function guardProcess(pid: number, signal: 'CONT' | 'TERM' | 'KILL'): ProcessGuard {
  const watchdog = startWatchdog(`kill -${signal} "$0"`, [String(pid)]);
  const release = (): void => {
    if (removeExitAction(send)) watchdog.cancel();
  };
  const send = (): void => {
    trySignal(pid, `SIG${signal}`);
    // A second SIGTERM would interrupt a clean shutdown.
    release();
  };
  addExitAction(send);
  return { release };
}

/** Sends `signal` to `child` if it is still running when this process ends. Returns `child`. */
export function endWithThisProcess<Child extends ChildProcess>(
  child: Child,
  signal: 'TERM' | 'KILL' = 'TERM',
): Child {
  if (child.pid !== undefined) child.once('exit', guardProcess(child.pid, signal).release);
  return child;
}

/**
 * Kills `leader` and its descendants when this process ends. On POSIX systems, `leader` must be detached, and its
 * environment must have `marker` as the value of `GROUP_MARKER`.
 */
export function guardGroup(leader: ChildProcess, marker: string): GroupGuard {
  const { pid } = leader;
  if (pid === undefined) return { kill: () => Promise.resolve() };
  const watchdog = startWatchdog(KILL_DESCENDANTS, [String(pid), marker]);
  const kill = (): Promise<void> => {
    if (removeExitAction(kill)) {
      if (process.platform !== 'win32') trySignal(-pid, 'SIGKILL');
      else if (leader.exitCode === null)
        spawnSync('taskkill', ['/pid', String(pid), '/T', '/F'], { stdio: 'ignore', windowsHide: true });
    }
    return watchdog.trigger();
  };
  addExitAction(kill);
  return { kill };
}

/** Removes a directory after this process has ended, on POSIX systems. The second removal covers children that end later. */
export function removeAfterExit(directory: string): ProcessGuard {
  return { release: startWatchdog('rm -rf -- "$0"; sleep 1; rm -rf -- "$0"', [directory]).cancel };
}

/** Returns false if the signal could not be sent, usually because the process has exited. */
export function trySignal(pid: number, signal: NodeJS.Signals): boolean {
  try {
    return process.kill(pid, signal);
  } catch {
    return false;
  }
}

function addExitAction(action: () => void): void {
  if (exitActions.size === 0) process.on('exit', runExitActions);
  exitActions.add(action);
}

/** Returns false if the action was already removed. */
function removeExitAction(action: () => void): boolean {
  const wasPresent = exitActions.delete(action);
  if (exitActions.size === 0) process.off('exit', runExitActions);
  return wasPresent;
}

function runExitActions(): void {
  for (const action of exitActions) action();
}

interface Watchdog {
  /** Ends the shell without running its script. */
  cancel(): void;
  /** Runs the script now, and resolves when it has finished. */
  trigger(): Promise<void>;
}

function startWatchdog(script: string, args: readonly string[]): Watchdog {
  if (process.platform === 'win32') return { cancel: () => {}, trigger: () => Promise.resolve() };
  // The shell is detached, so that a signal to this process group, such as Ctrl-C, does not end it too.
  const shell = spawn('/bin/sh', ['-c', `read line && exit; ${script}`, ...args], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  const finished = new Promise<void>((resolve) => {
    shell.on('exit', () => resolve()).on('error', () => resolve());
  });
  shell.stdin.on('error', () => undefined);
  shell.unref();
  return {
    cancel: () => void shell.stdin.end('released\n'),
    trigger: () => {
      shell.ref();
      shell.stdin.destroy();
      return finished;
    },
  };
}
