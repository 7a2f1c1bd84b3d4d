// For how long a follower has lacked an entry of the leader's log.

/** A lag that is longer than what is remembered counts as this long. */
const REMEMBERED_MS = 60_000;

export class FollowerLag {
  /** When the leader's commit index was first seen to be so high, oldest first. */
  #commits: { at: number; index: number }[] = [];

  note(commitIndex: number): void {
    const at = performance.now();
    if (commitIndex > (this.#commits.at(-1)?.index ?? -1)) this.#commits.push({ at, index: commitIndex });
    const oldest = this.#commits.findIndex((commit) => commit.at >= at - REMEMBERED_MS);
    if (oldest > 0) this.#commits.splice(0, oldest);
  }

  msBehind(applied: number): number {
    const missed = this.#commits.find(({ index }) => index > applied);
    return missed === undefined ? 0 : performance.now() - missed.at;
  }
}
