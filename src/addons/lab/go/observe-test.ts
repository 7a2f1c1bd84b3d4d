// Turns the trace of one test into observations. It omits what crashed servers do: their goroutines keep running.

import type { TapeHeader, TapeLine } from '../../../analysis/model/recording-line.ts';
import type { Observation } from '../inference/observation.ts';
import { findCluster, type Incarnation, nodeName } from './incarnations.ts';
import type { TraceEvent } from './trace-reader.ts';

export interface ObservedTest {
  nodes: readonly string[];
  /** A Unix time in milliseconds. */
  startedAt: number;
  durationMs: number;
  observations: Observation[];
  /** The evidence beyond calls and saves that the recorder could see in this test. */
  observed: NonNullable<TapeHeader['observed']>;
  /** The node of each Raft structure by its address, as a stack trace prints it. */
  addresses: ReadonlyMap<string, string>;
  calls: number;
  hasSeveralGroups: boolean;
  /** Some saved bytes could not be matched with values, so the observations contain no saves. */
  hasUnreadableSaves: boolean;
}

type SaveEvent = Extract<TraceEvent, { disk: string; digest: string }>;

interface Call {
  /** Null if the sender had crashed. */
  id: number | null;
  sender: Incarnation;
  receiver?: Incarnation | undefined;
  isAnswered: boolean;
}

/** The tester changes links one at a time. Changes that are this close together become one `cut` line. */
const LINK_BURST_MS = 2;
const FAULTS = { unreliable: 'unreliable network', reordering: 'delayed replies' } as const;

export function observeTest(events: readonly TraceEvent[]): ObservedTest {
  const { nodes, incarnations, hasSeveralGroups } = findCluster(events);
  const origin = events[0]?.t ?? 0;
  const observer = new Observer(hasSeveralGroups ? [] : incarnations);
  for (const [position, event] of events.entries()) observer.read(event, position, (event.t - origin) / 1000);
  observer.flushLinks();
  const { calls, hasUnreadableSaves, t: durationMs } = observer;
  const startedAt = Math.floor(origin / 1000);
  const observed = hasSeveralGroups ? [] : observedIn(events);
  // Without all applies or all waits, the recorded ones could be misread.
  const observations = observer.observations.filter(
    ({ kind }) =>
      !(kind === 'save' && hasUnreadableSaves) &&
      !(kind === 'apply' && !observed.includes('applies')) &&
      !(kind === 'wait' && !observed.includes('waits')),
  );
  return {
    nodes,
    startedAt,
    durationMs,
    observations,
    observed,
    addresses: addressesIn(events, incarnations),
    calls,
    hasSeveralGroups,
    hasUnreadableSaves,
  };
}

function addressesIn(
  events: readonly TraceEvent[],
  incarnations: readonly Incarnation[],
): Map<string, string> {
  const addresses = new Map<string, string>();
  for (const event of events) {
    if (event.k !== 'service' || event.address === undefined) continue;
    const owner = incarnations.find(({ service }) => service === event.service);
    if (owner !== undefined) addresses.set(event.address, owner.node);
  }
  return addresses;
}

function observedIn(events: readonly TraceEvent[]): ObservedTest['observed'] {
  const hooks = events.find((event) => event.k === 'make')?.hooks ?? [];
  const has = (kind: TraceEvent['k']): boolean => events.some(({ k }) => k === kind);
  const isSeen = {
    applies: has('listen'),
    starts: hooks.includes('starts'),
    // The tester of a key-value lab uses the same Raft, but not its waits.
    waits: hooks.includes('waits') && has('wait'),
  };
  return (['applies', 'starts', 'waits'] as const).filter((evidence) => isSeen[evidence]);
}

class Observer {
  readonly observations: Observation[] = [];
  calls = 0;
  hasUnreadableSaves = false;
  t = 0;
  #position = 0;
  readonly #starts = new Map<number, Incarnation>();
  readonly #owners = new Map<string, Incarnation>();
  readonly #links = new Map<string, { sender: Incarnation; to: string }>();
  /** By node. An incarnation stays here after its crash until its last effective save. */
  readonly #running = new Map<string, Incarnation>();
  readonly #calls = new Map<string, Call>();
  readonly #waits = new Map<string, number>();
  readonly #lastSaves = new Map<string, SaveEvent>();
  readonly #enabled = new Set<string>();
  readonly #faults = new Set<string>();
  /** No link counts as cut until the tester first connects the servers. */
  #wasConnected = false;
  #linksChangedAt: number | null = null;
  #cut = '[]';

  constructor(incarnations: readonly Incarnation[]) {
    for (const sender of incarnations) {
      this.#starts.set(sender.start, sender);
      for (const key of [sender.service, sender.disk]) if (key !== '') this.#owners.set(key, sender);
      for (const [index, end] of sender.ends.entries()) this.#links.set(end, { sender, to: nodeName(index) });
    }
  }

  read(event: TraceEvent, position: number, t: number): void {
    if (this.#linksChangedAt !== null && t > this.#linksChangedAt + LINK_BURST_MS) this.flushLinks();
    this.t = Math.max(this.t, t);
    this.#position = position;
    this.#observe(event);
    const started = this.#starts.get(position);
    for (const incarnation of this.#running.values()) {
      const { node, stop, lastSave } = incarnation;
      if (position < Math.max(stop, lastSave) && started?.node !== node) continue;
      this.#running.delete(node);
      this.observations.push({ kind: 'stop', t: this.t, node, reason: 'crashed by the tester' });
      this.#linksChangedAt = this.t;
    }
    if (started === undefined) return;
    this.#running.set(started.node, started);
    this.observations.push({ kind: 'start', t: this.t, node: started.node });
    this.#linksChangedAt = this.t;
  }

  flushLinks(): void {
    this.#linksChangedAt = null;
    if (!this.#wasConnected) return;
    const cut = [...this.#running.values()]
      .sort((a, b) => a.node.localeCompare(b.node))
      .flatMap(({ node, ends }) =>
        ends.flatMap((end, index): [string, string][] => {
          const to = nodeName(index);
          return to !== node && this.#running.has(to) && !this.#enabled.has(end) ? [[node, to]] : [];
        }),
      );
    if (JSON.stringify(cut) === this.#cut) return;
    this.#cut = JSON.stringify(cut);
    this.#line({ cut });
  }

  #observe(event: TraceEvent): void {
    if (event.k === 'send') this.#send(event);
    else if (event.k === 'save') this.#save(event);
    else if (event.k === 'apply' || event.k === 'submit') this.#applyOrSubmit(event);
    else if (event.k === 'wait' || event.k === 'waited') this.#wait(event);
    else if (event.k === 'stall') this.#line({ stalledMs: Math.min(event.ms, Math.floor(this.t)) });
    else if ('id' in event) this.#continueCall(event);
    else if (event.k === 'enable') {
      if (event.isOn) this.#enabled.add(event.end);
      else this.#enabled.delete(event.end);
      this.#wasConnected ||= event.isOn;
      this.#linksChangedAt = this.t;
    } else if ('isOn' in event && event.isOn !== this.#faults.has(event.k)) {
      if (event.isOn) this.#faults.add(event.k);
      else this.#faults.delete(event.k);
      this.#line(event.isOn ? { fault: FAULTS[event.k] } : { fault: FAULTS[event.k], over: true });
    }
  }

  #isRunning(incarnation: Incarnation | undefined): incarnation is Incarnation {
    return incarnation !== undefined && this.#running.get(incarnation.node) === incarnation;
  }

  #send({ id: key, end, method, args }: Extract<TraceEvent, { k: 'send' }>): void {
    const link = this.#links.get(end);
    // The call is from a client of a key-value lab.
    if (link === undefined) return;
    const { sender, to } = link;
    const id = this.#isRunning(sender) ? ++this.calls : null;
    this.#calls.set(key, { id, sender, isAnswered: false });
    if (id !== null)
      this.observations.push({ kind: 'send', t: this.t, id, from: sender.node, to, method, args });
  }

  #continueCall(event: Exclude<Extract<TraceEvent, { id: string }>, { k: 'send' }>): void {
    const call = this.#calls.get(event.id);
    if (call === undefined) return;
    const { id, sender } = call;
    const { t } = this;
    if (event.k === 'arrive') {
      call.receiver = this.#owners.get(event.service);
      if (!this.#isRunning(call.receiver)) return;
      if (id === null) this.#gap(call.receiver, `received a request from the crashed ${sender.node}`);
      else this.observations.push({ kind: 'arrive', t, id });
    } else if (id === null) return;
    else if (event.k === 'answer') {
      call.isAnswered = this.#isRunning(call.receiver);
      if (call.isAnswered) this.observations.push({ kind: 'answer', t, id, reply: event.reply });
    } else {
      const isDelivered = event.k === 'deliver' && this.#isRunning(sender);
      if (isDelivered && !call.isAnswered) this.#gap(sender, 'received a reply from a crashed server');
      this.observations.push({ kind: isDelivered && call.isAnswered ? 'deliver' : 'lose', t, id });
    }
  }

  #applyOrSubmit(event: Extract<TraceEvent, { k: 'apply' | 'submit' }>): void {
    const owner = this.#links.get(event.end)?.sender;
    if (!this.#isRunning(owner)) return;
    const { index, command } = event;
    const common = { t: this.t, node: owner.node, index, command };
    this.observations.push(
      event.k === 'apply'
        ? { kind: 'apply', ...common, isSnapshot: event.isSnapshot === true, bytes: event.bytes }
        : { kind: 'submit', ...common, term: event.term, isLeader: event.isLeader },
    );
  }

  #wait(event: Extract<TraceEvent, { k: 'wait' | 'waited' }>): void {
    // The links that the tester changed before the wait belong before it.
    if (this.#linksChangedAt !== null) this.flushLinks();
    const id = this.#waits.get(event.wait) ?? this.#waits.size + 1;
    this.#waits.set(event.wait, id);
    const { k: _kind, t: _time, net: _net, wait: _key, ...wait } = event;
    this.observations.push({ kind: 'wait', t: this.t, wait: { id, ...wait } });
  }

  /** Some testers reconnect the ends of crashed servers. The checker must know that a running node saw more. */
  #gap({ node }: Incarnation, what: string): void {
    this.#line({ n: node, dropped: 1, action: `${node} ${what}` });
  }

  #save(event: SaveEvent): void {
    const { disk, digest, snapshotBytes } = event;
    const owner = this.#owners.get(disk);
    if (owner === undefined) return;
    const { node } = owner;
    if (this.#position !== owner.lastSave && !this.#isRunning(owner)) return;
    const previous = this.#lastSaves.get(node);
    if (previous === undefined && digest.startsWith('0-')) return;
    const isSameState = digest === previous?.digest;
    if (isSameState && snapshotBytes === previous.snapshotBytes) return;
    const values = isSameState ? previous.values : event.values;
    this.#lastSaves.set(node, { ...event, ...(values && { values }) });
    if (values === undefined) this.hasUnreadableSaves = true;
    else this.observations.push({ kind: 'save', t: this.t, node, values, snapshotBytes });
  }

  #line(line: Omit<TapeLine, 't'>): void {
    this.observations.push({ kind: 'line', t: this.t, line: { ...line } });
  }
}
