// Describes the conflicting histories that a merge has found, for `quorumlab recover` and the app's Repair.
import { shellWord } from '../../engine/protocol/bytes/shell-word.ts';
import type { DiscardedHistory, HistoryConflict } from '../../engine/protocol/control/control.ts';

/** `entry 7`, `entries 7 to 9` */
export function entryRange(from: number, to: number): string {
  return from === to ? `entry ${from}` : `entries ${from} to ${to}`;
}

/** `entries 7 to 9 of n3 (fenced against n1)` */
export function describeDiscarded(
  { folder, from, to, divergedFrom }: DiscardedHistory,
  nameOf: (folder: string) => string,
): string {
  const fence = divergedFrom === 0 ? '' : ` (fenced against n${divergedFrom})`;
  return `${entryRange(from, to)} of ${nameOf(folder)}${fence}`;
}

/** Returns two lines for each choice: what it keeps and discards, and its command. */
export function describeChoices(
  { choices }: HistoryConflict,
  nameOf: (folder: string) => string,
  commandOf: (folders: readonly string[]) => string,
): string[] {
  return choices.flatMap(({ folders, discarded }) => [
    `To keep the history of ${folders.map(nameOf).join(', ')} and discard ${discarded.map((each) => describeDiscarded(each, nameOf)).join(', ')}:`,
    `  ${commandOf(folders)}`,
  ]);
}

/** Returns the command that recovers from node directories. With `isCluster`, the app can open NEW_DIR. */
export function recoverCommand(
  paths: readonly string[],
  { isCluster, isWindows }: { isCluster: boolean; isWindows: boolean },
): string {
  const sources = paths.map((path) => shellWord(path, isWindows)).join(' ');
  return `quorumlab recover ${sources} ${isCluster ? '--id 1 --to NEW_DIR/n1' : '--to NEW_DIR'}`;
}
