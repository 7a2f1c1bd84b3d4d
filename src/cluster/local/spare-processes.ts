// Holds node processes that have loaded their code and wait for their arguments. Each is used once. A spare does not keep
// this process alive, and like a node it exits when its channel to this process closes.
import type { ChildProcess } from 'node:child_process';
import { statSync } from 'node:fs';
import type { Socket } from 'node:net';
import { SPARE_FLAG, SPARE_LOADED, SPARE_TAKEN } from '../../../engine/protocol/control/spare.ts';
import { forkNode, type NodeCommand } from './node-command.ts';

interface Spare {
  /** The command, the working directory and the program's file with which it was started. */
  readonly identity: string;
  isLoaded: boolean;
}

export class SpareProcesses {
  /** The oldest comes first. */
  readonly #spares = new Map<ChildProcess, Spare>();

  /** Returns the number of spares for this command, and discards all others. */
  count(command: NodeCommand): number {
    const wanted = identityOf(command);
    this.#discard(({ identity }) => identity !== wanted);
    return this.#spares.size;
  }

  /** Starts a spare. Calls `onLoaded` when it has loaded its code, unless it has been taken or discarded by then. */
  add(command: NodeCommand, onLoaded?: () => void): void {
    const spare: Spare = { identity: identityOf(command), isLoaded: false };
    // If no process can start, the node that needs one reports it.
    const child = orNull(() => forkNode(command, [SPARE_FLAG]));
    if (child === null) return;
    const forget = (): void => void this.#spares.delete(child);
    child.on('error', forget).on('exit', forget);
    if (child.pid === undefined) return;
    this.#spares.set(child, spare);
    child.once('message', (message) => {
      spare.isLoaded = message === SPARE_LOADED;
      if (this.#spares.has(child)) onLoaded?.();
    });
    for (const handle of handlesOf(child)) handle?.unref();
  }

  /**
   * Passes the arguments to a spare, or else to a new process, and calls `use` with that process. A spare may have died
   * unnoticed, so it counts only when it has confirmed the arguments.
   */
  start(command: NodeCommand, args: string[], use: (child: ChildProcess) => void): void {
    const [child] = this.count(command) > 0 ? this.#spares.keys() : [];
    if (child === undefined) {
      use(forkNode(command, args));
      return;
    }
    this.#spares.delete(child);
    for (const handle of handlesOf(child)) handle?.ref();
    const retry = (): void => {
      child.off('message', confirm);
      this.start(command, args, use);
    };
    const confirm = (message: unknown): void => {
      if (message !== SPARE_TAKEN) return;
      child.off('message', confirm).off('exit', retry);
      use(child);
    };
    child.on('message', confirm).once('exit', retry);
    child.send(args, () => undefined);
  }

  /** Discards the spares that still use the CPU. */
  discardLoading(): void {
    this.#discard(({ isLoaded }) => !isLoaded);
  }

  discardAll(): void {
    this.#discard(() => true);
  }

  #discard(isUnwanted: (spare: Spare) => boolean): void {
    for (const [child, spare] of this.#spares) {
      if (!isUnwanted(spare)) continue;
      this.#spares.delete(child);
      child.kill('SIGKILL');
    }
  }
}

/**
 * Returns a text that changes with the command, the working directory or the program's file, which every build and
 * installation rewrites. The file or the directory may have been deleted.
 */
function identityOf(command: NodeCommand): string {
  const changedAt = orNull(() => statSync(command.program).ctimeMs);
  return JSON.stringify([command, orNull(() => process.cwd()), changedAt]);
}

/** Spares start from timers, where an error would end this process. */
function orNull<T>(attempt: () => T): T | null {
  try {
    return attempt();
  } catch {
    return null;
  }
}

/** Returns what keeps this process alive while the child runs. */
function handlesOf(child: ChildProcess): (Pick<ChildProcess, 'ref' | 'unref'> | null | undefined)[] {
  return [child, child.channel, child.stdout as Socket | null, child.stderr as Socket | null];
}
