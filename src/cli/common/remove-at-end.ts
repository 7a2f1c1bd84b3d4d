// Deletes a command's temporary files when it ends, also when it is interrupted.
import { removeTree } from '../../../engine/node/disk/remove-path.ts';
import { raise, stopSignals } from './stop-signals.ts';

export function removeAtEnd(path: string): void {
  const remove = () => removeTree(path);
  process.once('exit', remove);
  for (const signal of stopSignals()) {
    process.once(signal, () => {
      remove();
      // There is no listener any more, so this time the signal ends the process.
      raise(signal);
    });
  }
}
