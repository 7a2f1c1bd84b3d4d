// Finds the leader by asking every node for its `status`. The leader is the node that says that it leads, and of several the
// one with the highest term. A redirect's word is used until then. This also keeps the links to all nodes; which requests go
// over them is decided by the Dispatcher.

import type { OkReply, Reply } from '../protocol/json-lines/client.ts';
import { backoffMs } from './backoff.ts';
import { ClusterChoice } from './cluster-choice.ts';
import { EndpointSurvey } from './endpoint-survey.ts';
import type { FailureCause, FailureCauses } from './failure-cause.ts';
import { type Exchange, NodeLink, type NodeLinkListener, type NodeLinkOptions } from './node-link.ts';
import { type Timer, unref } from './timer.ts';
import { describeIfAllRejected } from './tls/tls-rejections.ts';

/** Time between two rounds of questions while no leader is known. Short at first: an election takes a few milliseconds. */
const ROUND_MS_BASE = 5;
const ROUND_MS_MAX = 20;
/** After so many rounds, about a second, the time between them rises to SLOW_ROUND_MS_MAX. */
const QUICK_ROUNDS = 60;
const SLOW_ROUND_MS_MAX = 200;
/** Nodes tell the addresses of others. No more than this many are kept. */
const ADDRESSES_MAX = 64;

/** So often one node is asked who the members are now: when the leader dies, it may have been the last one that was known. */
const MEMBERS_EVERY_MS = 3_000;

const PROBE_QUIET_MS_MAX = 2_000;
const PROBE_LINE = '{"command":"status"}';

export interface LeaderFinderListener {
  /** Called when a leader is found and can receive requests. */
  leaderFound(link: NodeLink): void;
  /** Called when a link opens and can carry requests that any node may serve. */
  linkReady(link: NodeLink): void;
  /** Called when a link closes, after `lost` has been called for each of its requests. */
  linkDown(link: NodeLink): void;
  /** Called when no node can be selected, because of the password or TLS, or because the addresses belong to different clusters. */
  denied(code: 'UNAUTHENTICATED' | 'CLUSTER_MISMATCH' | 'TLS_FAILED', message: string): void;
  /** Returns how long the waiting requests can wait for the status of a silent node. */
  graceMs(): number;
  /** Returns true while requests are waiting for a node. The search stops otherwise. */
  isWanted(): boolean;
  /** Returns true while the link has requests that no other node can serve. It stays open until their deadlines. */
  isNeeded(link: NodeLink): boolean;
}

export class LeaderFinder implements NodeLinkListener {
  readonly cluster: ClusterChoice;
  readonly survey: EndpointSurvey;
  readonly #links = new Map<string, NodeLink>();
  readonly #listener: LeaderFinderListener;
  readonly #random: () => number;
  readonly #linkOptions: NodeLinkOptions;
  readonly #forward: boolean;
  readonly #onLeads: (address: string, term: number) => void;
  readonly #probing = new Set<NodeLink>();
  /** Those that the caller gave. */
  readonly #named: ReadonlySet<NodeLink>;
  /** Named, or of the same cluster by their own word: no others are tried. */
  readonly #ours: Set<NodeLink>;
  /** What each node has last said about its state, for error messages. */
  readonly #lastStates = new Map<NodeLink, string>();
  readonly #membersTimer = unref(setInterval(() => this.#askForMembers(), MEMBERS_EVERY_MS));
  #leader: NodeLink | null = null;
  #leaderTerm = 0;
  #roundTimer: Timer | null = null;
  #rounds = 0;
  #rotation = 0;
  #closed = false;

  constructor(
    addresses: readonly string[],
    listener: LeaderFinderListener,
    options: {
      random: () => number;
      link: NodeLinkOptions;
      forward: boolean;
      clusterId: (() => string) | null;
      /** Called each time a node reports that it is the leader. */
      onLeads: (address: string, term: number) => void;
    },
  ) {
    this.#forward = options.forward;
    this.#onLeads = options.onLeads;
    this.#listener = listener;
    this.#random = options.random;
    this.#linkOptions = options.link;
    const named = new Set(addresses.map((address) => this.link(address)));
    this.#named = named;
    this.#ours = new Set(named);
    const ask = (link: NodeLink): void => (link.state === 'open' ? this.#approach(link) : link.connect());
    this.survey = new EndpointSurvey({
      links: named,
      ask,
      graceMs: () => listener.graceMs(),
      mismatched: (message) => listener.denied('CLUSTER_MISMATCH', message),
      passed: (replies) => {
        for (const [link, reply] of replies) this.#heard(link, reply);
        for (const link of replies.keys()) if (link.state === 'open') this.#ready(link);
      },
    });
    this.cluster = new ClusterChoice({
      wantedId: options.clusterId,
      links: () => this.#links.values(),
      isNamed: (link) => named.has(link),
      ask,
    });
  }

  /** The last known leader. Its link may still be connecting. */
  get leader(): NodeLink | null {
    if (this.survey.isOpen) return null;
    return this.#leader !== null && this.#ours.has(this.#leader) ? this.#leader : null;
  }

  get links(): IterableIterator<NodeLink> {
    return this.#links.values();
  }

  /** Returns the link to an address, creating it if necessary. Throws a TypeError for an invalid address. */
  link(address: string): NodeLink {
    let link = this.#links.get(address);
    if (link === undefined) {
      link = new NodeLink(address, this, this.#linkOptions);
      this.#links.set(address, link);
    }
    return link;
  }

  /** Returns the addresses in order: the leader, connected nodes, then the rest. Also starts member discovery. */
  addressesByUse(): string[] {
    if (!this.#closed) for (const link of this.#links.values()) this.#approach(link);
    const rank = (link: NodeLink) => (link === this.#leader ? 0 : link.state === 'open' ? 1 : 2);
    return [...this.#ours].sort((a, b) => rank(a) - rank(b)).map((link) => link.address);
  }

  /** True while a node has neither responded nor failed, so `addressesByUse` may still gain addresses. */
  get isAsking(): boolean {
    const mayAnswer = (link: NodeLink) =>
      link.failure === null && link.quietMs(performance.now()) <= PROBE_QUIET_MS_MAX;
    return [...this.#links.values()].some((link) => !this.#lastStates.has(link) && mayAnswer(link));
  }

  /** Returns the next open link in round-robin order, or null if none is open. */
  anyOpenLink(): NodeLink | null {
    if (this.survey.isOpen) return null;
    const links = [...this.#links.values()];
    for (let i = 0; i < links.length; i++) {
      const link = links[(this.#rotation + i) % links.length];
      if (link?.state === 'open' && this.#ours.has(link)) {
        this.#rotation = (this.#rotation + i + 1) % links.length;
        return link;
      }
    }
    return null;
  }

  /** Starts a search for the leader, unless one is in progress. */
  search(): void {
    if (this.#closed || this.#roundTimer !== null) return;
    this.#rounds = 0;
    this.#round();
  }

  #stopSearch(): void {
    if (this.#roundTimer !== null) clearTimeout(this.#roundTimer);
    this.#roundTimer = null;
  }

  /** Uses the address from a redirect as the leader until a node's status contradicts it. */
  followHint(address: string): void {
    const link = this.#learn(address);
    if (link === null) return;
    this.#leader = link;
    this.#leaderTerm = 0;
    link.connect();
  }

  /** Records that the node is not the leader. */
  forget(link: NodeLink): void {
    if (this.#leader !== link) return;
    this.#leader = null;
    if (this.#listener.isWanted()) this.search();
  }

  /** Queries the other nodes for a new leader. The current leader remains in use until one is found. */
  suspect(): void {
    for (const link of this.#links.values()) if (link !== this.#leader) this.#approach(link);
  }

  /** Describes each node's last known state, such as `127.0.0.1:7001: connection refused`. */
  describe(): string {
    const words = [];
    for (const link of this.#links.values()) {
      // A node that was connected again, but has not answered yet, is described by its last failure.
      const said = this.#lastStates.get(link) ?? link.failure;
      words.push(`${link.address}: ${said ?? (link.state === 'open' ? 'no response' : link.state)}`);
    }
    return words.join('; ');
  }

  /** Returns the causes of the states that `describe` reports. */
  causes(): FailureCauses {
    const causeOf = (link: NodeLink): FailureCause | undefined => {
      if (this.#lastStates.has(link)) return undefined;
      return link.failure === null && link.state === 'open' ? 'silent' : link.failureCause;
    };
    return Object.fromEntries(Array.from(this.#links.values(), (link) => [link.address, causeOf(link)]));
  }

  close(reason: string): void {
    this.#closed = true;
    this.survey.close();
    clearInterval(this.#membersTimer);
    this.#stopSearch();
    for (const link of this.#links.values()) link.abandon(reason);
  }

  linkOpened(link: NodeLink): void {
    if (this.#closed) return;
    // Another cluster may have taken the port of a node that died.
    this.#probe(link, { isGate: this.cluster.isMade });
    this.#ready(link);
  }

  #ready(link: NodeLink): void {
    this.#listener.linkReady(link);
    // A leader that a redirect has named is used whatever its status says: if it does not lead, it redirects again.
    if (link === this.leader) this.#listener.leaderFound(link);
  }

  linkClosed(link: NodeLink): void {
    this.#lastStates.delete(link);
    this.cluster.tried(link);
    this.survey.exclude(link);
    if (link === this.#leader) {
      // Begins a new search with short times between its rounds.
      this.#stopSearch();
      this.#leader = null;
    }
    if (this.#closed) return;
    this.#listener.linkDown(link);
    const rejected = describeIfAllRejected(
      [...this.#links.keys()],
      (address) => this.link(address).tlsRejection,
    );
    if (rejected !== null) this.#listener.denied('TLS_FAILED', rejected);
    if (this.#listener.isWanted()) this.search();
  }

  #round(): void {
    this.#roundTimer = null;
    if (this.#closed || !this.#listener.isWanted()) return;
    const maxMs = this.#rounds < QUICK_ROUNDS ? ROUND_MS_MAX : SLOW_ROUND_MS_MAX;
    const delayMs = backoffMs(this.#random, { attempt: this.#rounds++, baseMs: ROUND_MS_BASE, maxMs });
    // Set before the nodes are asked, because that may call `search` again, which must see that one is under way.
    this.#roundTimer = setTimeout(() => this.#round(), delayMs);
    for (const link of this.#links.values()) this.#approach(link);
  }

  #askForMembers(): void {
    const link = this.leader ?? this.anyOpenLink();
    if (link?.state === 'open') this.#probe(link);
    // A client that is rarely used would not notice that its node is back.
    else if (this.cluster.isMade) for (const each of this.#links.values()) this.#approach(each);
  }

  #approach(link: NodeLink): void {
    if (link.state === 'open') {
      const isSilent = link !== this.#leader && link.quietMs(performance.now()) > PROBE_QUIET_MS_MAX;
      if (isSilent && !this.#listener.isNeeded(link)) {
        // When a machine fails, its connections stay open on this side.
        link.abandonAsSilent(PROBE_QUIET_MS_MAX);
      } else this.#probe(link);
    } else if (link.state === 'closed' && performance.now() >= link.retryAt) link.connect();
  }

  #probe(link: NodeLink, { isGate } = { isGate: false }): void {
    if (this.#probing.has(link)) return;
    this.#probing.add(link);
    const probe: Exchange = {
      line: PROBE_LINE,
      isGate,
      answered: (reply) => {
        this.#probing.delete(link);
        this.#heard(link, reply);
      },
      lost: () => {
        this.#probing.delete(link);
      },
    };
    link.send(probe);
  }

  #heard(link: NodeLink, reply: Reply): void {
    if (reply.status === 'error' && reply.code === 'UNAUTHENTICATED') {
      this.#listener.denied('UNAUTHENTICATED', `${link.address}: ${reply.message}`);
    }
    if (reply.status !== 'ok') {
      this.#lastStates.set(link, reply.status === 'error' ? reply.message : 'redirected the request');
      this.survey.exclude(link);
      return;
    }
    if (this.survey.isOpen && this.#named.has(link) && this.cluster.isWanted(reply.fields)) {
      this.survey.record(link, reply);
      return;
    }
    const { role, currentTerm, leaderAddress, members } = readProbe(link, reply);
    if (!this.#isOurs(link, reply)) {
      if (this.cluster.isMade) link.abandon(this.cluster.describeRejection(reply.fields));
      return;
    }
    this.#lastStates.set(link, `${role} in term ${currentTerm}, ${leaderAddress ?? 'no leader'}`);
    if (leaderAddress !== null) this.#learn(leaderAddress);
    // The nodes that the caller listed may all be replaced in time, so the present members are remembered.
    for (const address of members) this.#learn(address);
    const leads = role === 'leader';
    if (!leads && !(this.#forward && this.#isOutOfReach(leaderAddress))) {
      this.forget(link);
      return;
    }
    // One that only passes requests on gives way to any leader.
    const term = leads ? currentTerm : 0;
    // Terms are compared only when two nodes say that they lead. A new leader may have a lower term than one that is gone,
    // because a cluster that was reset begins at term 1 again.
    if (this.#leader !== null && this.#leader !== link && term <= this.#leaderTerm) return;
    this.#leader = link;
    this.#leaderTerm = term;
    this.#stopSearch();
    if (leads) this.#onLeads(link.address, term);
    this.#listener.leaderFound(link);
  }

  #isOutOfReach(address: string | null): boolean {
    const link = this.#links.get(address ?? '');
    if (link === undefined) return false;
    // Through a tunnel it may be a node of another cluster.
    return link.state === 'open' ? !this.#ours.has(link) : link.failure !== null;
  }

  /** Through a tunnel, the address that a node tells of another one may lead to a cluster on this machine. */
  #isOurs(link: NodeLink, status: OkReply): boolean {
    if (!this.cluster.accepts(link, status.fields)) {
      // A watch may find the next cluster at a named address.
      if (!this.#named.has(link)) this.#ours.delete(link);
      return false;
    }
    if (!this.#ours.has(link)) {
      this.#ours.add(link);
      this.#ready(link);
    }
    return true;
  }

  /** Remembers an address. Null when it is malformed, or when there are too many. */
  #learn(address: string): NodeLink | null {
    if (!this.#links.has(address) && this.#links.size >= ADDRESSES_MAX) return null;
    try {
      return this.link(address);
    } catch {
      return null;
    }
  }
}

function readProbe(
  link: NodeLink,
  reply: OkReply,
): {
  role: string;
  currentTerm: number;
  leaderAddress: string | null;
  members: readonly string[];
} {
  const { node_id: nodeId, role, currentTerm, leader, members } = reply.fields;
  if (typeof nodeId === 'number') link.nodeId = nodeId;
  return {
    role: typeof role === 'string' ? role : 'unknown',
    currentTerm: typeof currentTerm === 'number' ? currentTerm : 0,
    leaderAddress: typeof leader === 'string' ? leader : null,
    members: Array.isArray(members) ? members.flatMap(clientAddressOf) : [],
  };
}

function clientAddressOf(member: unknown): string[] {
  const { client } = (member ?? {}) as { client?: unknown };
  return typeof client === 'string' && client !== '' ? [client] : [];
}
