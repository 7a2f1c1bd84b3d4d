// Runs a user's command so that it ends, with its descendants, when this process ends.
//
// On POSIX systems the command leads a new session and process group, so Ctrl-C does not reach it: the caller decides when
// to stop it.
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { PassThrough, type Readable, type Writable } from 'node:stream';
import { GROUP_MARKER, guardGroup, trySignal } from './process-guard.ts';
import { invocationOf } from './windows-command.ts';

const IS_WINDOWS = process.platform === 'win32';
/** How long the output may stay open after the command has exited. */
const OUTPUT_GRACE_MS = 2000;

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

/** Starts `command`, a program and its arguments, without shell expansion. A failure to start is reported by `exited`. */
export function startProcessGroup(
  command: readonly string[],
  options: { cwd?: string; env?: NodeJS.ProcessEnv } = {},
): ProcessGroup {
  const marker = randomUUID();
  const env = { ...(options.env ?? process.env), [GROUP_MARKER]: marker };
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
  const guard = guardGroup(child, marker);
  let isOver = false;
  const signal = (name: NodeJS.Signals): boolean =>
    !isOver && pid !== undefined && !IS_WINDOWS && trySignal(-pid, name);
  const kill = (): void => {
    isOver = true;
    void guard.kill();
  };
  const exited = exitOf(child, kill).then(async (exit) => {
    await guard.kill();
    return exit;
  });
  return { pid, stdin, stdout, stderr, exited, signal, kill };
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
