// The start of a spare process, which learns from its parent which node it is.
import { SPARE_LOADED, SPARE_TAKEN } from '../../protocol/control/spare.ts';

/** Waits for the node's arguments, and appends them to `process.argv`. */
export async function receiveArguments(): Promise<void> {
  const received = new Promise<string[]>((resolve) => process.once('message', resolve));
  await send(SPARE_LOADED);
  process.argv.push(...(await received));
  await send(SPARE_TAKEN);
}

/** Ignores a failure, because the process ends when its parent is gone. */
function send(message: string): Promise<unknown> {
  return new Promise((resolve) => process.send?.(message, undefined, undefined, resolve));
}
