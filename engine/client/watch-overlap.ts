// A watch resumes at the revision of its last event, so the node sends a part of the history again. If that overlap differs
// from what the watch received, the cluster was rolled back and has reused revisions. [K10]

export class WatchOverlap {
  /** The revision of the last event, or a later one without events. Null until the watch has a position. */
  #revision: number | null = null;
  /** The number of events received at that revision. */
  #eventCount = 0;
  #lastLine = '';
  /**
   * True if those events include a deletion. etcd can omit the deletions of the revision at which it compacted, without
   * an error. The request then starts one revision earlier, so that etcd reports the compaction.
   */
  #startsEarlier = false;
  /** The number of those events that the current connection has not repeated yet. */
  #pendingCount = 0;

  get isPending(): boolean {
    return this.#pendingCount > 0;
  }

  /** Starts the comparison for a new connection, and returns the revision to request. */
  begin(nextRevision: number | null): number | null {
    this.#revision ??= nextRevision;
    this.#pendingCount = this.#eventCount;
    return this.#startsEarlier && this.#revision !== null ? Math.max(1, this.#revision - 1) : this.#revision;
  }

  /** Classifies an event, and records it if it is new. */
  accept(
    { revision, isDeletion }: { revision: number; isDeletion: boolean },
    line: string,
    nextRevision: number,
  ): 'new' | 'repeated' | 'conflict' {
    if (this.isPending) {
      if (this.#startsEarlier && revision + 1 === this.#revision) return 'repeated';
      if (revision !== this.#revision) return 'conflict';
      this.#pendingCount--;
      return this.isPending || changeOf(line) === changeOf(this.#lastLine) ? 'repeated' : 'conflict';
    }
    if (revision < nextRevision) return 'conflict';
    this.#startsEarlier = isDeletion || (this.#startsEarlier && revision === this.#revision);
    this.#eventCount = revision === this.#revision ? this.#eventCount + 1 : 1;
    this.#revision = revision;
    this.#lastLine = line;
    return 'new';
  }

  /** Excludes the revisions before `nextRevision` from later requests. */
  discardBefore(nextRevision: number | null): void {
    this.#startsEarlier = false;
    if (nextRevision === this.#revision) return;
    this.#revision = nextRevision;
    this.#eventCount = 0;
    this.#lastLine = '';
  }
}

/** Returns the fields of an event that are equal on all nodes. The expiry depends on the node's clock. */
function changeOf(line: string): string {
  const { event, key, value } = JSON.parse(line) as Record<string, unknown>;
  return JSON.stringify([event, key, value]);
}
