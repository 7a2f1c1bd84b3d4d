// Sends a last signal to another process when this one ends, however it ends. A small shell waits on a pipe from here, and sends
// the signal when the pipe ends without a word.
//
// A node ends itself when its parent process dies, but not while it is paused by SIGSTOP: then it has to be woken. etcd does not
// end by itself at all.
import { spawn } from 'node:child_process';

export interface ProcessGuard {
  /** To be called when the other process needs no signal any more, or has ended. Another process may get its pid. */
  release(): void;
}

/** Does nothing on Windows, which terminates a child that is not detached when its parent exits. */
export function guardProcess(pid: number, signal: 'CONT' | 'KILL'): ProcessGuard {
  if (process.platform === 'win32') return { release: () => {} };
  // Detached, so that a signal to the process group, such as Ctrl-C, does not end the shell too.
  const shell = spawn('/bin/sh', ['-c', `read line || kill -${signal} "$0"`, String(pid)], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  shell.on('error', () => undefined);
  shell.stdin.on('error', () => undefined);
  shell.unref();
  return {
    release: () => {
      // After a line, `read` succeeds and the shell ends without sending a signal.
      shell.stdin.end('released\n');
    },
  };
}
