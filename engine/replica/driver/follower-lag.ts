// For how many milliseconds each follower has been behind. The core knows by how many entries; this remembers when the
// leader's log reached which index.
import type { CoreStatus } from '../../raft/status.ts';
import type { NodeId } from '../../raft/types.ts';

/** With ten a second, enough for ten minutes. A follower that is further behind is shown with that much. */
const MILESTONES_MAX = 6000;

export class FollowerLag {
  /** At the time `at`, the leader's log had grown to `index`. Both rise. */
  #milestones: { index: number; at: number }[] = [];

  /** Called with each status, several times a second. */
  observe(status: CoreStatus, now: number): void {
    if (status.role !== 'leader') {
      this.#milestones = [];
      return;
    }
    const newest = this.#milestones[this.#milestones.length - 1];
    if (newest === undefined || status.lastIndex > newest.index) {
      this.#milestones.push({ index: status.lastIndex, at: now });
    }
    const slowest = Math.min(status.lastIndex, ...status.progress.map((follower) => follower.matchIndex));
    let done = 0;
    while (
      done < this.#milestones.length - 1 &&
      (this.#milestones[done] as { index: number }).index <= slowest
    )
      done++;
    done = Math.max(done, this.#milestones.length - MILESTONES_MAX);
    if (done > 0) this.#milestones.splice(0, done);
  }

  /** Milliseconds since the leader's log grew beyond `matchIndex`; 0 for a follower that has all of it. */
  lagMs(follower: { id: NodeId; matchIndex: number }, lastIndex: number, now: number): number {
    if (follower.matchIndex >= lastIndex) return 0;
    const missed = this.#milestones.find((milestone) => milestone.index > follower.matchIndex);
    return missed === undefined ? 0 : Math.max(0, now - missed.at);
  }
}
