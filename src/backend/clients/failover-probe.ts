// Performs the probes that the incident reducer requests: it finds out whether the cluster works again, without a write.

import type { Receipt } from '../../../engine/client/call.ts';
import { sleep } from '../../../engine/client/timer.ts';
import { durationsOf } from '../../../engine/protocol/control/durations.ts';
import type { EngineProfile } from '../../../engine/protocol/control/engine-profile.ts';
import type { ProbeReply } from '../../analysis/incident/reports.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { leaderOf } from '../../analysis/model/leader.ts';

const LOOK_INTERVAL_MS = 20;
/** By then a new leader has committed an entry, over a slow link too. */
const SETTLED_MS = 2000;

export interface FailoverProbeOptions {
  profile: Pick<EngineProfile, 'stallsEarlyReads'>;
  read: (key: string, deadlineMs: number) => Promise<{ receipt: Receipt }>;
  view: () => Pick<ClusterView, 'nodes'>;
  /** Milliseconds since 1970. */
  now: () => number;
}

export class FailoverProbe {
  readonly #options: FailoverProbeOptions;
  /** The term of the leader that was seen last, and since when. */
  #seen = { term: 0, at: 0 };

  constructor(options: FailoverProbeOptions) {
    this.#options = options;
  }

  /** Rejects when nothing shows within the time that the cluster works. `lostTerm`: that of the leader who is missed. */
  ask(deadlineMs: number, lostTerm: number): Promise<ProbeReply> {
    const { profile, view, now } = this.#options;
    if (!profile.stallsEarlyReads) return this.#read(deadlineMs);
    // etcd 3.4 drops a read that reaches a new leader before its first commit, and holds back all others for seven seconds.
    const term = leaderOf(view())?.status?.raft.currentTerm;
    if (term !== undefined && term !== this.#seen.term) this.#seen = { term, at: now() };
    const settledMs = SETTLED_MS + durationsOf(view().nodes[0]?.process).roundTripMs;
    const mayRead = term === lostTerm || (term !== undefined && now() - this.#seen.at >= settledMs);
    return Promise.any([this.#nextCommit(deadlineMs), ...(mayRead ? [this.#read(deadlineMs)] : [])]);
  }

  async #read(deadlineMs: number): Promise<ProbeReply> {
    const { read, now } = this.#options;
    const startedAt = now();
    // Reads of one key are passed to etcd one after the other, and would all be late.
    const { receipt } = await read(`probe at ${startedAt}`, deadlineMs);
    return { startedAt, at: now(), nodeId: receipt.nodeId };
  }

  /** As exact as statuses are frequent. */
  async #nextCommit(deadlineMs: number): Promise<ProbeReply> {
    const { view, now } = this.#options;
    const startedAt = now();
    const before = Math.max(
      ...view().nodes.map(({ status, lastWords }) => (status ?? lastWords)?.raft.commitIndex ?? 0),
    );
    for (let waitedMs = 0; waitedMs < deadlineMs; waitedMs += LOOK_INTERVAL_MS) {
      await sleep(LOOK_INTERVAL_MS, { ref: false });
      const leader = leaderOf(view())?.status;
      if (leader && leader.raft.commitIndex > before)
        return { startedAt, at: leader.at, nodeId: leader.nodeId };
    }
    throw new Error('nothing was committed');
  }
}
