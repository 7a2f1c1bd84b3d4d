// The life of a spare process, which runs one node after another. It learns from its parent which node it is.
import { parse } from 'node:path';
import { SPARE_LOADED, SPARE_RECALL, SPARE_TAKEN, type SpareReturned } from '../../protocol/control/spare.ts';
import type { RunningNode } from '../node.ts';
import { NodeScope } from '../process/node-scope.ts';
import { unsentRequestMessages } from './control-channel.ts';

/** A process with more resident memory is replaced, because it would hold that memory and report it for the next node. */
const RESIDENT_BYTES_MAX = 192 * 1024 * 1024;

/** Starts the node that `process.argv` describes. */
type StartNode = (scope: NodeScope) => Promise<RunningNode>;

/** Runs nodes until the process ends. Rejects if a node cannot start. */
export async function runSpare(start: StartNode): Promise<never> {
  // Windows cannot delete the working directory of a process.
  process.chdir(parse(process.execPath).root);
  const ownArguments = process.argv;
  let announcement: typeof SPARE_LOADED | SpareReturned = SPARE_LOADED;
  for (;;) {
    const received = new Promise<string[]>((resolve) => process.once('message', resolve));
    await send(announcement);
    process.argv = [...ownArguments, ...(await received)];
    await runUntilRecalled(start);
    process.argv = ownArguments;
    announcement = { returnedAfterErrorBytes: process.stderr.bytesWritten };
  }
}

/** Ends the process unless the node closes cleanly. Only this function refers to the node, so that its memory is freed. */
async function runUntilRecalled(start: StartNode): Promise<void> {
  const scope = new NodeScope();
  await send(SPARE_TAKEN);
  const node = await start(scope);
  await new Promise<void>((resolve) => {
    process.on('message', (message) => message === SPARE_RECALL && resolve());
  });
  if (!(await closeCleanly(node, scope))) process.kill(process.pid, 'SIGKILL');
}

/** Returns whether the process is fit for another node. */
async function closeCleanly(node: RunningNode, scope: NodeScope): Promise<boolean> {
  // A disk fault can delay the close for any time.
  if (node.hasFailed || node.status().faults.disk.length > 0) return false;
  await node.close();
  if (node.diskHangs || !(await scope.close())) return false;
  return unsentRequestMessages().length === 0 && process.memoryUsage.rss() <= RESIDENT_BYTES_MAX;
}

/** Ignores a failure, because the process ends when its parent is gone. */
function send(message: string | SpareReturned): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, undefined, undefined, resolve));
}
