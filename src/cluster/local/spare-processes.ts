// Holds node processes that have loaded their code and wait for their arguments. A spare does not keep this process alive,
// and like a node it exits when its channel to this process closes.
import type { ChildProcess } from 'node:child_process';
import { statSync } from 'node:fs';
import type { Socket } from 'node:net';
import { parse } from 'node:path';
import { SPARE_FLAG, SPARE_TAKEN } from '../../../engine/protocol/control/spare.ts';
import { forkNode, type NodeCommand } from './node-command.ts';

/** Enough for a cluster of five nodes and one restart. */
export const SPARES_MAX = 6;

export class SpareProcesses {
  /** The next to be taken comes first: those that have run a node, whose code is compiled, and then the oldest. */
  #spares: ChildProcess[] = [];
  /** The command and the program's file with which each process was started. */
  readonly #identities = new WeakMap<ChildProcess, string>();

  /** Returns the number of spares for this command, and discards all others. */
  count(command: NodeCommand): number {
    const wanted = identityOf(command);
    this.#discard((child) => this.#identities.get(child) !== wanted);
    return this.#spares.length;
  }

  /** Starts a spare. Calls `onLoaded` when it has loaded its code, unless it has been taken or discarded by then. */
  add(command: NodeCommand, onLoaded?: () => void): void {
    const identity = identityOf(command);
    // If no process can start, the node that needs one reports it.
    const child = orNull(() => forkNode({ ...command, cwd: startDirectoryOf(command) }, [SPARE_FLAG]));
    if (child === null) return;
    const forget = (): void => {
      this.#spares = this.#spares.filter((spare) => spare !== child);
    };
    child.on('error', forget).on('exit', forget);
    if (child.pid === undefined) return;
    this.#identities.set(child, identity);
    this.#spares.push(child);
    child.once('message', () => this.#spares.includes(child) && onLoaded?.());
    for (const handle of handlesOf(child)) handle?.unref();
  }

  /** Passes the arguments to a spare, or else to a new process, and calls `use` with that process. */
  start(command: NodeCommand, args: string[], use: (child: ChildProcess) => void): void {
    if (this.count(command) === 0) this.add(command);
    this.#take(command, args, use);
  }

  /** Returns whether the process was started as a spare, and can therefore be recalled. */
  owns(child: ChildProcess): boolean {
    return this.#identities.has(child);
  }

  /** Takes back a process that has closed its node. */
  giveBack(child: ChildProcess): void {
    for (const handle of handlesOf(child)) handle?.unref();
    this.#spares.unshift(child);
    this.#discard((_, position) => position >= SPARES_MAX);
  }

  discardAll(): void {
    this.#discard(() => true);
  }

  /** A spare may have died unnoticed, so it counts only when it has confirmed the arguments. */
  #take(command: NodeCommand, args: string[], use: (child: ChildProcess) => void): void {
    const child = this.count(command) > 0 ? this.#spares.shift() : undefined;
    if (child === undefined) {
      // If the program cannot start, this process reports why.
      use(forkNode(command, args));
      return;
    }
    for (const handle of handlesOf(child)) handle?.ref();
    const retry = (): void => {
      child.off('message', confirm);
      this.#take(command, args, use);
    };
    const confirm = (message: unknown): void => {
      if (message !== SPARE_TAKEN) return;
      child.off('message', confirm).off('exit', retry);
      use(child);
    };
    child.on('message', confirm).once('exit', retry);
    child.send(args, () => undefined);
  }

  #discard(isUnwanted: (child: ChildProcess, position: number) => boolean): void {
    const unwanted = this.#spares.filter(isUnwanted);
    this.#spares = this.#spares.filter((child) => !unwanted.includes(child));
    for (const child of unwanted) child.kill('SIGKILL');
  }
}

/**
 * A spare holds no directory of the user's, because Windows could not delete it. However, Node.js resolves the modules in
 * NODE_OPTIONS from the working directory, so such a spare leaves it only when it has loaded.
 */
function startDirectoryOf({ env }: NodeCommand): string | undefined {
  return env.NODE_OPTIONS ? (orNull(() => process.cwd()) ?? undefined) : parse(process.execPath).root;
}

/**
 * Returns a text that changes with the command, the directory in which it starts or the program's file, which every build
 * and installation rewrites. The file or the directory may have been deleted.
 */
function identityOf(command: NodeCommand): string {
  const changedAt = orNull(() => statSync(command.program).ctimeMs);
  return JSON.stringify([command, startDirectoryOf(command), changedAt]);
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
