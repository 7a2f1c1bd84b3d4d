// How long a link fault, or a full or slow disk, lasts if no command removes it.

/**
 * - `process`: until the node's process exits.
 * - `run`: across restarts of the node, until a change of timing restarts all nodes. This is the default.
 * - `lesson`: also across a change of timing.
 */
export type FaultLifetime = 'process' | 'run' | 'lesson';

/** Returns the lifetime of the faults that a lesson's lines inject. Lessons up to format 3 rely on a restart to end them. */
export function lifetimeInLesson(format: number): FaultLifetime {
  return format < 4 ? 'process' : 'lesson';
}
