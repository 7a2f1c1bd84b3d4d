// A random number that a cluster gets with its first entry, and that every node keeps beside its log. People give clusters the same
// name again, and the log of an earlier one would pass for this one's wherever index and term agree.
//
// Only one node ever draws it: the leader that wrote the first entry, when that is committed. The others hear it from their leader.
// If the first leader dies in between, the cluster has no origin, and is known by its name alone.
//
// Until then a founder cannot tell a node of an earlier cluster from one that was quicker. But that node can: it has met the founder's
// id in its own cluster.

import type { Logger } from '../../platform/log.ts';
import type { NodeId } from '../../raft/types.ts';
import type { OriginStatus } from '../driver/status-builder.ts';
import type { DirectoryMarkers } from './directory-markers.ts';

export const ORIGIN_UNKNOWN = 0;
/** What a founder tells until its cluster has one. */
const ORIGIN_TO_COME = 1;
/** A cluster UID is drawn from [min, max). */
export const CLUSTER_UID_RANGE = [ORIGIN_TO_COME + 1, 2 ** 48] as const;

/** A number that tells clusters of the same name apart. */
export interface Origin {
  /** As it is told to peers. */
  readonly told: number;
  /** Why a peer that tells this one is refused; null when it is not. */
  objection(peer: NodeId, theirs: number): string | null;
  /** From a peer that was not refused. */
  heard(peer: NodeId, theirs: number): void;
}

/** Returns false for the two values that a node sends while it has no cluster UID. */
export function isClusterUid(origin: number): boolean {
  return origin > 1;
}

export function isRecoveredClusterId(clusterId: string): boolean {
  return /^recovered-[0-9a-f]{12}$/.test(clusterId);
}

/** Throws an error that says what to do when the snapshot at `path` in a node's folder has another origin than that node. */
export function refuseForeignSnapshot(
  markers: Pick<DirectoryMarkers, 'readOwner'>,
  path: string,
  origin = ORIGIN_UNKNOWN,
): void {
  const own = markers.readOwner()?.origin;
  if (origin === ORIGIN_UNKNOWN || own === undefined || own === origin) return;
  throw new Error(
    `${path} is a snapshot of another cluster. Remove it from this data directory. Never start a member from an old copy; quorumlab recover creates a new cluster from one. To move keys between clusters, use quorumlab backup and quorumlab restore`,
  );
}

export interface ClusterOriginOptions {
  nodeId: NodeId;
  /** After `claimFolder`. */
  markers: DirectoryMarkers;
  /** Returns a random integer in [min, max). */
  randomInt(min: number, max: number): number;
  /** It was started as a founder of a new cluster, with an empty log. */
  isFounding: boolean;
  /** 0 for none. */
  leaderId(): NodeId;
  log: Logger;
}

export class ClusterOrigin implements Origin {
  /** 0 while it is not known. */
  value: number;
  readonly #options: ClusterOriginOptions;
  readonly #met: Set<NodeId>;

  constructor(options: ClusterOriginOptions) {
    const owner = options.markers.readOwner();
    this.#options = options;
    this.value = owner?.origin ?? ORIGIN_UNKNOWN;
    this.#met = new Set(owner?.met);
  }

  get told(): number {
    return this.value === ORIGIN_UNKNOWN && this.#options.isFounding ? ORIGIN_TO_COME : this.value;
  }

  /** For clients. */
  get status(): OriginStatus {
    if (this.value !== ORIGIN_UNKNOWN) return { origin: this.value };
    return this.#options.isFounding ? { founding: true } : {};
  }

  objection(peer: NodeId, theirs: number): string | null {
    const { nodeId } = this.#options;
    if (theirs === ORIGIN_TO_COME && this.#met.has(peer))
      return `node ${peer} is bootstrapping a new cluster, but it is already a member of the cluster of node ${nodeId}. If node ${peer} lost its data, stop it, empty its data directory and restart it with --was-member. Reset node ${nodeId} as well only if you want to discard all existing data`;
    if (theirs <= ORIGIN_TO_COME || this.value === ORIGIN_UNKNOWN || theirs === this.value) return null;
    return `the data directories of node ${peer} and node ${nodeId} belong to different clusters with the same name. Restart the node that has the earlier cluster's data with the correct directory or an empty one`;
  }

  heard(peer: NodeId, theirs: number): void {
    if (theirs <= ORIGIN_TO_COME || this.#met.has(peer)) return;
    if (this.value === ORIGIN_UNKNOWN && peer !== this.#options.leaderId()) return;
    this.#met.add(peer);
    this.#keep(theirs);
  }

  /** To be called by the leader whose first entry of the log is committed. */
  draw(): void {
    if (this.value === ORIGIN_UNKNOWN) this.#keep(this.#options.randomInt(...CLUSTER_UID_RANGE));
  }

  #keep(origin: number): void {
    const { markers, log } = this.#options;
    this.value = origin;
    try {
      const owner = markers.readOwner();
      if (owner !== null) markers.writeOwner({ ...owner, origin, met: [...this.#met] });
    } catch (error) {
      log.warn({ error: String(error) }, 'failed to save the cluster UID in the data directory');
    }
  }
}
