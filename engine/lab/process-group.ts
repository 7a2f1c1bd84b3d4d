// Runs a user's command so that it ends, with its descendants, when this process ends.
//
// On POSIX systems the command leads a new session and process group, so Ctrl-C does not reach it: the caller decides when
// to stop it. A watchdog shell waits on a pipe from this process and kills the group when the pipe closes, which also
// happens after SIGKILL. On Linux it also finds a descendant in another session, by a variable in its environment.
// On Windows, taskkill ends the tree.
import { type ChildProcessWithoutNullStreams, spawn, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { PassThrough, type Readable, type Writable } from 'node:stream';
import { invocationOf } from './windows-command.ts';

const IS_WINDOWS = process.platform === 'win32';
/** How long the output may stay open after the command has exited. */
const OUTPUT_GRACE_MS = 2000;
/** The environment variable that descendants of the command inherit. */
const MARKER = 'LAB_PROCESS_GROUP';
/** Kills the group, the rest of its session (such as children of `timeout`), and every process with the marker. */
const WATCHDOG = `read line; kill -KILL "-$0"; pkill -KILL -s "$0"
kill -KILL $(grep -lsxz "${MARKER}=$1" /proc/[0-9]*/environ | cut -d/ -f3)`;

export interface GroupExit {
  code: number | null;
  signal: NodeJS.Signals | null;
  /** Why the command could not be started, such as `ENOENT`; null if it started. */
  error: NodeJS.ErrnoException | null;
}

export interface ProcessGroup {
  /** Undefined if the command could not be started. */
  readonly pid: number | undefined;
  /** Write errors are ignored. Call `end()` for a command that gets no input. */
  readonly stdin: Writable;
  /** The caller must consume both output streams. */
  readonly stdout: Readable;
  readonly stderr: Readable;
  /** Resolves when the command has exited, its descendants are killed and its output is read. Never rejects. */
  readonly exited: Promise<GroupExit>;
  /** Sends a signal to the whole group. Returns false if the group has ended, and always on Windows. */
  signal(signal: NodeJS.Signals): boolean;
  /** Kills the whole group. It is synchronous and can be called repeatedly. */
  kill(): void;
}

const running = new Set<ProcessGroup>();

function killAll(): void {
  for (const group of running) group.kill();
}

/** Starts `command`, a program and its arguments, without shell expansion. A failure to start is reported by `exited`. */
export function startProcessGroup(
  command: readonly string[],
  options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
): ProcessGroup {
  const marker = randomUUID();
  const env = { ...(options.env ?? process.env), [MARKER]: marker };
  let child: ChildProcessWithoutNullStreams;
  try {
    const { program, args, isVerbatim } = invocationOf(command, { cwd: options.cwd, env });
    child = spawn(program, args, {
      ...options,
      env,
      detached: !IS_WINDOWS,
      windowsHide: true,
      windowsVerbatimArguments: isVerbatim,
    });
  } catch (error) {
    // Node.js throws some errors instead of emitting them, for example for a script on Windows.
    return failedGroup(error as NodeJS.ErrnoException);
  }
  const { pid, stdin, stdout, stderr } = child;
  stdin.on('error', () => undefined);
  const watchdog = pid === undefined || IS_WINDOWS ? null : startWatchdog(pid, marker);
  let isOver = pid === undefined;
  const signal = (name: NodeJS.Signals): boolean => {
    if (isOver || pid === undefined || IS_WINDOWS) return false;
    try {
      return process.kill(-pid, name);
    } catch {
      return false;
    }
  };
  const kill = (): void => {
    if (isOver) return;
    if (!IS_WINDOWS) signal('SIGKILL');
    else if (child.exitCode === null)
      spawnSync('taskkill', ['/pid', String(pid), '/T', '/F'], { stdio: 'ignore', windowsHide: true });
    isOver = true;
    watchdog?.trigger();
  };
  const exited = exitOf(child, kill).then(async (exit) => {
    await watchdog?.finished;
    running.delete(group);
    if (running.size === 0) process.off('exit', killAll);
    return exit;
  });
  const group: ProcessGroup = { pid, stdin, stdout, stderr, exited, signal, kill };
  if (running.size === 0) process.on('exit', killAll);
  running.add(group);
  return group;
}

function failedGroup(error: NodeJS.ErrnoException): ProcessGroup {
  return {
    pid: undefined,
    stdin: new PassThrough().resume(),
    stdout: new PassThrough().end(),
    stderr: new PassThrough().end(),
    exited: Promise.resolve({ code: null, signal: null, error }),
    signal: () => false,
    kill: () => {},
  };
}

function startWatchdog(pid: number, marker: string): { trigger(): void; finished: Promise<unknown> } {
  const shell = spawn('/bin/sh', ['-c', WATCHDOG, String(pid), marker], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.stdin.on('error', () => undefined);
  return {
    trigger: () => void shell.stdin.destroy(),
    finished: new Promise((resolve) => shell.on('exit', resolve).on('error', resolve)),
  };
}

function exitOf(child: ChildProcessWithoutNullStreams, killDescendants: () => void): Promise<GroupExit> {
  return new Promise((resolve) => {
    child.on('error', (error) => {
      if (child.pid === undefined) resolve({ code: null, signal: null, error });
    });
    child.on('exit', (code, signal) => {
      killDescendants();
      const timer = setTimeout(() => {
        child.stdout.destroy();
        child.stderr.destroy();
      }, OUTPUT_GRACE_MS);
      child.on('close', () => {
        clearTimeout(timer);
        resolve({ code, signal, error: null });
      });
    });
  });
}
