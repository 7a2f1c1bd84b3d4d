// Asks a process that was started as a spare to close its node, so that another node can use it.
import type { ChildProcess } from 'node:child_process';
import type { Socket } from 'node:net';
import { isSpareReturned, SPARE_RECALL } from '../../../engine/protocol/control/spare.ts';

/** A process that takes longer is killed, so that a stuck node does not delay the stop of its cluster. */
const RECALL_MS_MAX = 1000;

/** Calls `onReturned` when the node has closed and all its output has arrived. Otherwise the process exits. */
export function recallSpare(child: ChildProcess, onReturned: () => void): void {
  const stderr = child.stderr as Socket;
  let errorBytes = Infinity;
  const check = (): void => {
    if (child.killed || stderr.bytesRead < errorBytes) return;
    stopWaiting();
    onReturned();
  };
  const receive = (message: unknown): void => {
    if (!isSpareReturned(message)) return;
    errorBytes = message.returnedAfterErrorBytes;
    check();
  };
  const stopWaiting = (): void => {
    clearTimeout(deadline);
    child.off('message', receive).off('exit', stopWaiting);
    stderr.off('data', check);
  };
  const deadline = setTimeout(() => child.kill('SIGKILL'), RECALL_MS_MAX);
  child.on('message', receive).on('exit', stopWaiting);
  stderr.on('data', check);
  child.send(SPARE_RECALL, () => undefined);
}
