// Decides which injected faults hit a file-system call, and makes it wait or hang. faulty-file-system.ts does the rest.
import {
  DISK_EFFECTS,
  type DiskErrorCode,
  type DiskFault,
  type DiskOperation,
} from '../../protocol/control/faults.ts';
import type { Random } from './torn-write.ts';

/** What must go wrong with a call, after its delays are over. */
export interface InjectedFault {
  error: DiskErrorCode | null;
  /** The operation that the error names. */
  failed: DiskOperation;
  shortWrite: boolean;
  bitFlip: boolean;
  lyingSync: boolean;
}

export interface FaultInjectorOptions {
  random: Random;
  wait: (ms: number) => Promise<void>;
  /** A fault has reached its `countMax` and was removed. */
  onFaultsChanged: (faults: readonly DiskFault[]) => void;
}

const DELAY_STEP_MS = 1000;

/** An ENOSPC that is restricted to a path applies to every write there, as on a copy-on-write file system. */
function fillsDisk({ effect, pathContains }: DiskFault): boolean {
  return effect.kind === 'error' && effect.code === 'ENOSPC' && pathContains === undefined;
}

export class FaultInjector {
  readonly #options: FaultInjectorOptions;
  #faults: readonly DiskFault[] = [];
  readonly #hits = new Map<string, number>();
  /** Calls that hang, by the id of the fault. */
  readonly #hanging = new Map<string, (() => void)[]>();

  constructor(options: FaultInjectorOptions) {
    this.#options = options;
  }

  get faults(): readonly DiskFault[] {
    return this.#faults;
  }

  /** Replaces the faults in force. Calls that hang because of a removed fault go on. A fault that stays keeps its count. */
  setFaults(faults: readonly DiskFault[]): void {
    this.#faults = [...faults];
    const kept = new Set(faults.map((fault) => fault.id));
    for (const id of this.#hits.keys()) if (!kept.has(id)) this.#hits.delete(id);
    for (const [id, releases] of this.#hanging) {
      if (kept.has(id)) continue;
      this.#hanging.delete(id);
      for (const release of releases) release();
    }
  }

  /** A durable write is two operations, `write` and `sync`: each of them can be hit. A write `inPlace` needs no space. */
  async inject(operations: readonly DiskOperation[], path: string, inPlace: boolean): Promise<InjectedFault> {
    const injected: InjectedFault = {
      error: null,
      failed: operations[0] ?? 'write',
      shortWrite: false,
      bitFlip: false,
      lyingSync: false,
    };
    for (const operation of operations) {
      for (const fault of this.#faults) {
        if ((inPlace && fillsDisk(fault)) || !this.#hitBy(fault, operation, path)) continue;
        const { effect } = fault;
        if (effect.kind === 'delay') await this.#delay(fault, effect.delayMs);
        else if (effect.kind === 'hang') await this.#hang(fault.id);
        else if (effect.kind === 'bitFlip') injected.bitFlip = true;
        else if (effect.kind === 'lyingSync') injected.lyingSync = true;
        else if (effect.kind === 'error' || effect.kind === 'shortWrite') {
          injected.error = effect.kind === 'error' ? effect.code : 'EIO';
          injected.shortWrite = effect.kind === 'shortWrite';
          injected.failed = operation;
          return injected;
        } else effect satisfies never;
      }
    }
    return injected;
  }

  #hitBy(fault: DiskFault, operation: DiskOperation, path: string): boolean {
    if (!fault.operations.includes(operation)) return false;
    if (fault.pathContains !== undefined && !path.includes(fault.pathContains)) return false;
    if (!DISK_EFFECTS[fault.effect.kind].fits.includes(operation)) return false;
    if (fault.probability !== undefined && this.#options.random() >= fault.probability) return false;
    if (fault.countMax === undefined) return true;
    const hits = (this.#hits.get(fault.id) ?? 0) + 1;
    if (hits > fault.countMax) return false;
    this.#hits.set(fault.id, hits);
    if (hits === fault.countMax) this.#retire(fault);
    return true;
  }

  /** A fault that hangs stays in the list, because its call goes on only when somebody removes it. */
  #retire(fault: DiskFault): void {
    if (fault.effect.kind === 'hang') return;
    this.#faults = this.#faults.filter((other) => other !== fault);
    this.#options.onFaultsChanged(this.#faults);
  }

  /** A long one ends with its fault, so that a disk which was healed is well. */
  async #delay({ id, countMax }: DiskFault, delayMs: number): Promise<void> {
    for (let leftMs = delayMs; leftMs > 0; leftMs -= DELAY_STEP_MS) {
      await this.#options.wait(Math.min(leftMs, DELAY_STEP_MS));
      const { effect } = this.#faults.find((fault) => fault.id === id) ?? {};
      if (countMax === undefined && (effect?.kind !== 'delay' || effect.delayMs < delayMs)) return;
    }
  }

  #hang(id: string): Promise<void> {
    return new Promise((resolve) => {
      const releases = this.#hanging.get(id);
      if (releases === undefined) this.#hanging.set(id, [resolve]);
      else releases.push(resolve);
    });
  }
}
