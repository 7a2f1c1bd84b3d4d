// The rule that chooses between entries and a snapshot, which the window also uses to predict how a node catches up.

/** Returns whether a leader must send a snapshot to continue a follower's log at `nextIndex`. [S7] */
export function needsSnapshot(log: { readonly lastIncludedIndex: number }, nextIndex: number): boolean {
  return nextIndex <= log.lastIncludedIndex;
}
