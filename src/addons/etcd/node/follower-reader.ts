// What the other members have applied. etcd's leader does not tell, so each of them is asked.
import type { EtcdMember, StatusAnswer } from './answers.ts';
import { type EtcdEndpoint, EtcdGateway } from './gateway.ts';

const DEADLINE_MS = 1_000;

interface Follower {
  gateway: EtcdGateway;
  isAsked: boolean;
  applied: number;
}

export class FollowerReader {
  readonly #endpoint: EtcdEndpoint;
  /** By the id of the member. */
  readonly #followers = new Map<string, Follower>();

  /** `endpoint`: the leader's, whose certificates are used for the others too. */
  constructor(endpoint: EtcdEndpoint) {
    this.#endpoint = endpoint;
  }

  /** What it said last; the next answer comes later. 0: not known. */
  ask(member: EtcdMember): number {
    const follower = this.#followerOf(member);
    if (follower === null) return 0;
    if (!follower.isAsked) void this.#ask(follower);
    return follower.applied;
  }

  /** Keeps the answers current while a former leader follows, because it may lead again. */
  refresh(): void {
    for (const follower of this.#followers.values()) if (!follower.isAsked) void this.#ask(follower);
  }

  close(): void {
    for (const { gateway } of this.#followers.values()) gateway.close();
  }

  async #ask(follower: Follower): Promise<void> {
    follower.isAsked = true;
    try {
      const status = await follower.gateway.call<StatusAnswer>('/v3/maintenance/status', {}, DEADLINE_MS);
      follower.applied = Number(status.raftAppliedIndex ?? 0);
    } catch {
      // `applied` stays as it is, so the follower's lag grows.
    }
    follower.isAsked = false;
  }

  /** Null while it has not told where it serves clients. */
  #followerOf({ ID, clientURLs }: EtcdMember): Follower | null {
    const url = clientURLs?.[0];
    const known = this.#followers.get(ID);
    if (known !== undefined || url === undefined) return known ?? null;
    const follower = { gateway: new EtcdGateway({ ...this.#endpoint, url }), isAsked: false, applied: 0 };
    this.#followers.set(ID, follower);
    return follower;
  }
}
