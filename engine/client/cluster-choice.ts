// Which cluster a client uses. Another one may take the port of a node that died, and its leader would acknowledge anything; or all
// ports, after a reset. So an address that the caller named may bring another cluster, but only when no node of the present one is left.
import type { NodeLink } from './node-link.ts';

/** Null: the node does not tell, or does not know yet. */
interface Cluster {
  id: string | null;
  origin: number | null;
  /** The highest commit index that was told. */
  committed: number;
  /** Of a founder that knows no origin yet: where its log ends. Null for any other node. */
  foundedUpTo: number | null;
}

export interface ClusterChoiceOptions {
  /** Returns the cluster ID that the caller requires. Null accepts any cluster. */
  wantedId: (() => string) | null;
  links(): Iterable<NodeLink>;
  isNamed(link: NodeLink): boolean;
  /** Requests a status on the link, which either responds or closes. */
  ask(link: NodeLink): void;
}

export class ClusterChoice {
  /** Increases each time the client switches clusters. */
  generation = 0;
  readonly #options: ClusterChoiceOptions;
  #present: Cluster | null = null;
  /** It follows when none of `untried` leads to the present one. */
  #next: { cluster: Cluster; untried: Set<NodeLink> } | null = null;
  /** The links that were accepted on their current connection. */
  readonly #accepted = new Set<NodeLink>();

  constructor(options: ClusterChoiceOptions) {
    this.#options = options;
  }

  /** True once a cluster is selected. Nodes must then be checked before use. */
  get isMade(): boolean {
    return this.#options.wantedId !== null || (this.#present?.id ?? null) !== null;
  }

  /** Returns false if the caller requires a cluster ID other than the one in this status. */
  isWanted(status: Readonly<Record<string, unknown>>): boolean {
    const { wantedId } = this.#options;
    return wantedId === null || status.cluster_id === wantedId();
  }

  /** Returns true if the node that returned this status may be used. */
  accepts(link: NodeLink, status: Readonly<Record<string, unknown>>): boolean {
    const { wantedId, links, isNamed, ask } = this.#options;
    const told = clusterOf(status);
    if (!this.isWanted(status)) return false;
    // A lagging initial member has no cluster UID, and its status looks like that of a new cluster with the same ID. But an
    // open connection still leads to the process that was accepted.
    if (this.#accepted.has(link) && told.foundedUpTo !== null && status.role !== 'leader') return true;
    const present = this.#present;
    if (present !== null && isSame(present, told)) {
      present.origin ??= told.origin;
      present.committed = Math.max(present.committed, told.committed);
      this.#next = null;
    } else if (wantedId !== null && present?.id !== told.id) {
      this.#choose(told);
    } else if (isNamed(link)) {
      this.#next ??= { cluster: told, untried: new Set(this.isMade ? links() : []) };
      for (const other of [...this.#next.untried]) if (other !== link) ask(other);
      this.tried(link);
    }
    const isAccepted = this.#present !== null && isSame(this.#present, told);
    if (isAccepted && link.state === 'open') this.#accepted.add(link);
    return isAccepted;
  }

  /** Returns the reason why the node that returned this status was not accepted. */
  describeRejection(status: Readonly<Record<string, unknown>>): string {
    const { id, origin } = clusterOf(status);
    return origin === null && id === this.#present?.id
      ? 'the node has not received the cluster UID yet, so its cluster cannot be verified'
      : 'the node belongs to a different cluster';
  }

  /** Records that the link does not connect to the current cluster. */
  tried(link: NodeLink): void {
    this.#accepted.delete(link);
    this.#next?.untried.delete(link);
    if (this.#next?.untried.size === 0) this.#choose(this.#next.cluster);
  }

  #choose(cluster: Cluster): void {
    this.generation++;
    this.#accepted.clear();
    this.#present = cluster;
    this.#next = null;
  }
}

function clusterOf(status: Readonly<Record<string, unknown>>): Cluster {
  const { cluster_id: id, origin, founding, commitIndex, lastIndex } = status;
  return {
    id: typeof id === 'string' ? id : null,
    origin: typeof origin === 'number' ? origin : null,
    committed: Number(commitIndex ?? 0),
    foundedUpTo: founding === true ? Number(lastIndex) : null,
  };
}

function isSame(present: Cluster, told: Cluster): boolean {
  if (present.id !== told.id) return false;
  if (present.origin === null) return true;
  if (told.origin !== null) return told.origin === present.origin;
  // A founder of ours may never have heard the origin, if the first leader died at once. But if it leads, it has all entries.
  return told.foundedUpTo === null || told.foundedUpTo >= Math.max(1, present.committed);
}
