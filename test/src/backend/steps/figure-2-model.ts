// A transcription of Figure 2 of the Raft paper that shares no code with the engine. A log is a list of terms.
// Comments mark the choices that the figure leaves open.

type Request =
  | { type: 'RequestVote'; lastLogIndex: number; lastLogTerm: number }
  | {
      type: 'AppendEntries';
      prevLogIndex: number;
      prevLogTerm: number;
      entries: number[];
      leaderCommit: number;
    };
type Body = Request | { type: 'reply'; ok: boolean; request: Request & { term: number } };
export type Rpc = Body & { from: number; to: number; term: number };

export class Server {
  role: 'follower' | 'candidate' | 'leader' = 'follower';
  currentTerm = 0;
  votedFor = 0;
  readonly log: number[] = [];
  commitIndex = 0;
  followers: { id: number; nextIndex: number; matchIndex: number }[] = [];
  readonly outbox: Rpc[] = [];
  readonly id: number;
  readonly #peers: number[];
  #votes = new Set<number>();
  #unanswered = new Set<number>();

  constructor(id: number, ids: number[]) {
    this.id = id;
    this.#peers = ids.filter((other) => other !== id);
  }

  restart(): void {
    this.#becomeFollower();
    this.commitIndex = 0;
  }

  timeout(): void {
    if (this.role === 'leader') {
      this.#broadcast();
      return;
    }
    this.role = 'candidate';
    this.currentTerm += 1;
    this.votedFor = this.id;
    this.#votes = new Set([this.id]);
    this.#unanswered = new Set(this.#peers);
    for (const to of this.#peers) this.requestVote(to);
  }

  /** Choice: an unanswered request is retried (§5.1) when its receiver restarts. */
  requestVote(to: number): void {
    if (this.role !== 'candidate' || !this.#unanswered.has(to)) return;
    this.#send(to, { type: 'RequestVote', lastLogIndex: this.log.length, lastLogTerm: this.log.at(-1) ?? 0 });
  }

  write(): void {
    if (this.role !== 'leader') return;
    this.log.push(this.currentTerm);
    this.#broadcast();
  }

  receive(rpc: Rpc): void {
    if (rpc.term > this.currentTerm) {
      this.currentTerm = rpc.term;
      this.votedFor = 0;
      this.#becomeFollower();
    }
    if (rpc.type === 'reply' && rpc.request.type === 'RequestVote' && rpc.term === this.currentTerm) {
      this.#unanswered.delete(rpc.from);
    }
    if (rpc.type !== 'reply') {
      const ok =
        rpc.term === this.currentTerm && (rpc.type === 'RequestVote' ? this.#vote(rpc) : this.#append(rpc));
      this.#send(rpc.from, { type: 'reply', ok, request: rpc });
    } else if (rpc.request.term === this.currentTerm) {
      if (rpc.request.type === 'AppendEntries') this.#handleReply(rpc.from, rpc.request, rpc.ok);
      else if (rpc.ok) this.#countVote(rpc.from);
    }
  }

  #vote({ from, lastLogIndex, lastLogTerm }: Rpc & { type: 'RequestVote' }): boolean {
    const ownTerm = this.log.at(-1) ?? 0;
    const isUpToDate = lastLogTerm > ownTerm || (lastLogTerm === ownTerm && lastLogIndex >= this.log.length);
    if (!isUpToDate || (this.votedFor !== 0 && this.votedFor !== from)) return false;
    this.votedFor = from;
    return true;
  }

  #countVote(from: number): void {
    if (this.role !== 'candidate' || !this.#isMajority(this.#votes.add(from).size)) return;
    this.role = 'leader';
    this.followers = this.#peers.map((id) => ({ id, nextIndex: this.log.length + 1, matchIndex: 0 }));
    this.#broadcast();
  }

  #append({
    prevLogIndex,
    prevLogTerm,
    entries,
    leaderCommit,
  }: Request & { type: 'AppendEntries' }): boolean {
    this.#becomeFollower();
    if (prevLogIndex > 0 && this.log[prevLogIndex - 1] !== prevLogTerm) return false;
    for (const [offset, term] of entries.entries()) {
      if (this.log[prevLogIndex + offset] !== term) this.log.splice(prevLogIndex + offset, Infinity, term);
    }
    this.commitIndex = Math.max(this.commitIndex, Math.min(leaderCommit, prevLogIndex + entries.length));
    return true;
  }

  #handleReply(
    from: number,
    { prevLogIndex, entries }: Request & { type: 'AppendEntries' },
    ok: boolean,
  ): void {
    const follower = this.followers.find(({ id }) => id === from);
    const index = ok ? prevLogIndex + entries.length : prevLogIndex;
    // Choice: a reply about an index that is already acknowledged is ignored.
    if (follower === undefined || index <= follower.matchIndex) return;
    // Choice: so is a rejection of an earlier nextIndex.
    if (!ok && index !== follower.nextIndex - 1) return;
    if (ok) follower.matchIndex = index;
    follower.nextIndex = ok ? index + 1 : follower.nextIndex - 1;
    for (let n = this.commitIndex + 1; n <= this.log.length; n++) {
      const copies = 1 + this.followers.filter(({ matchIndex }) => matchIndex >= n).length;
      if (this.#isMajority(copies) && this.log[n - 1] === this.currentTerm) this.commitIndex = n;
    }
    if (this.log.length >= follower.nextIndex) this.#replicate(from, follower.nextIndex);
  }

  #broadcast(): void {
    for (const { id, nextIndex } of this.followers) this.#replicate(id, nextIndex);
  }

  #replicate(to: number, nextIndex: number): void {
    this.#send(to, {
      type: 'AppendEntries',
      prevLogIndex: nextIndex - 1,
      prevLogTerm: this.log[nextIndex - 2] ?? 0,
      entries: this.log.slice(nextIndex - 1),
      leaderCommit: this.commitIndex,
    });
  }

  #becomeFollower(): void {
    this.role = 'follower';
    this.followers = [];
  }

  #isMajority(count: number): boolean {
    return 2 * count > this.#peers.length + 1;
  }

  #send(to: number, body: Body): void {
    this.outbox.push({ ...body, from: this.id, to, term: this.currentTerm });
  }
}
