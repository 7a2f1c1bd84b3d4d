// Pauses a node without SIGSTOP, which Windows lacks. The node blocks its event loop, so its timers and sockets are not
// served, while the operating system keeps its connections open. A blocked node cannot receive messages. It therefore
// polls a marker file, which its parent process deletes to resume it.
import { existsSync } from 'node:fs';
import { processExists } from '../process/process-exists.ts';

const POLL_MS = 5;
/** The parent at startup. Windows never assigns a new parent to an orphan, so the value is not used there. */
const FIRST_PARENT_PID = process.platform === 'win32' ? null : process.ppid;

/** Blocks while the file `markerPath` exists. Kills this process if the process `parentPid` exits in the meantime. */
export function blockEventLoop({ markerPath, parentPid }: { markerPath: string; parentPid: number }): void {
  const neverNotified = new Int32Array(new SharedArrayBuffer(4));
  while (existsSync(markerPath)) {
    if (hasExited(parentPid)) process.kill(process.pid, 'SIGKILL');
    Atomics.wait(neverNotified, 0, 0, POLL_MS);
  }
}

function hasExited(parentPid: number): boolean {
  // A zombie still accepts signals, but its children already have a new parent.
  if (FIRST_PARENT_PID !== null && process.ppid !== FIRST_PARENT_PID) return true;
  return !processExists(parentPid);
}
