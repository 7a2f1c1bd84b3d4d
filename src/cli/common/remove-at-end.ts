// Deletes a command's temporary files when it ends, also when it is interrupted.
import { rmSync } from 'node:fs';
import { raise, stopSignals } from './stop-signals.ts';

export function removeAtEnd(path: string): void {
  const remove = () => rmSync(path, { recursive: true, force: true });
  process.once('exit', remove);
  for (const signal of stopSignals()) {
    process.once(signal, () => {
      remove();
      // There is no listener any more, so this time the signal ends the process.
      raise(signal);
    });
  }
}
