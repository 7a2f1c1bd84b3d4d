// Finds the faults of clients' links that a lesson armed and that never struck, as one for a misspelled name does.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { targetWords } from '../../shared/client-fault-text.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';

export class UnstruckFaults {
  readonly #lesson: Lesson;
  /** By the ID of the action that armed the fault. It is null once the fault has struck. */
  readonly #warnings = new Map<number, string | null>();

  constructor(lesson: Lesson) {
    this.#lesson = lesson;
  }

  get warnings(): string[] {
    return [...this.#warnings.values()].filter((warning) => warning !== null);
  }

  /** Call this after each command, because the event log drops its oldest actions. `step` counts from 1. */
  observe({ feed }: ClusterView, step: number): void {
    for (const action of feed.flatMap((item) => (item.source === 'action' ? item.action : []))) {
      if (action.kind === 'clientFault') for (const id of action.ends ?? []) this.#warnings.set(id, null);
      if (action.kind !== 'armClientFault' || this.#warnings.has(action.id)) continue;
      const line = this.#lesson.steps[step - 1]?.line;
      const text = `"${action.fault}" never struck. It waited for ${targetWords(action)}. Check its client and keys`;
      this.#warnings.set(action.id, `line ${line}: ${text}`);
    }
  }
}
