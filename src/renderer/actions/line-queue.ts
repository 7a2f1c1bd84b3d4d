// Runs the lines of the console. Commands on keys and pasted lines run one after another. Other typed commands run at once,
// because the ones before may be waiting for just that, such as a `heal`. The backend orders the commands of a named client.
import { holdsFor } from '../../analysis/model/client-fault.ts';
import { findAnyCommand } from '../../shared/console/dialects.ts';
import { prefixesOf } from '../../shared/console/line.ts';
import type { ClusterFeed } from '../store/cluster-store.ts';

export class LineQueue {
  readonly #run: (line: string) => Promise<void>;
  readonly #onChange: () => void;
  #lines: string[] = [];
  #busy = false;

  constructor(run: (line: string) => Promise<void>, onChange: () => void) {
    this.#run = run;
    this.#onChange = onChange;
  }

  /** Lines that have not begun. */
  get waiting(): number {
    return this.#lines.length;
  }

  /** A line that was typed. */
  submit(line: string): void {
    if (isAboutKeys(line) && prefixesOf(line).clientName === undefined) this.add([line]);
    else void this.#run(line);
  }

  /** Lines in their order: the next starts when the one before has its answer. */
  add(lines: readonly string[]): void {
    this.#lines = [...this.#lines, ...lines];
    void this.#drain();
    this.#onChange();
  }

  clear(): void {
    this.#lines = [];
    this.#onChange();
  }

  async #drain(): Promise<void> {
    if (this.#busy) return;
    this.#busy = true;
    for (let line = this.#lines.shift(); line !== undefined; line = this.#lines.shift()) {
      this.#onChange();
      await this.#run(line);
    }
    this.#busy = false;
  }
}

/** Resolves when the line has `ended`, or when a fault holds a request of its named client, which a later line may release. */
export function untilEndedOrHeld(
  line: string,
  ended: Promise<void>,
  { store }: Pick<ClusterFeed, 'store'>,
): Promise<void> {
  const { clientName } = prefixesOf(line);
  if (clientName === undefined) return ended;
  return new Promise((resolve) => {
    const finish = (): void => {
      unsubscribe();
      resolve();
    };
    const unsubscribe = store.subscribe(({ view }) => {
      if (view !== null && holdsFor(view, clientName, 'clientFault') > 0) finish();
    });
    void ended.then(finish);
  });
}

export function isFault(line: string): boolean {
  const [name = ''] = line.trim().split(/\s/, 1);
  return findAnyCommand(name)?.group === 'faults';
}

function isAboutKeys(line: string): boolean {
  const [name = ''] = line.trim().split(/\s/, 1);
  if (name.startsWith('{')) return true;
  return findAnyCommand(name)?.group === 'keys' && name.toLowerCase() !== 'unwatch';
}
