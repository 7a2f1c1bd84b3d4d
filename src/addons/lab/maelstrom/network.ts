// Decides whether a message between two nodes is delivered, delayed, held or lost.
import { requireMessage } from '../../../../engine/protocol/control/message-choice.ts';
import type {
  HeldMessage,
  MessageChoice,
  NextMessage,
  OneMessage,
} from '../../../../engine/protocol/control/stepping.ts';
import type { Packet } from './calls.ts';
import type { Link, NameOf, Report, Untimed } from './types.ts';

const HELD_MAX = 500;
const DELAYED_MAX = 5000;
/** Of the held and the delayed messages together. */
const WAITING_BYTES_MAX = 64 * 1024 * 1024;

interface NetworkOptions {
  nodeIds: readonly number[];
  nameOf: NameOf;
  random(): number;
  deliver(packet: Packet): void;
  observe(observation: Untimed): void;
  report: Report;
  onHeldChange(): void;
}

export class Network {
  isHoldingAll = false;
  readonly #options: NetworkOptions;
  #groups: readonly (readonly number[])[] = [];
  readonly #links = new Map<string, Link>();
  #waitingHolds: readonly NextMessage[] = [];
  readonly #held = new Map<number, Packet>();
  readonly #delayed = new Set<NodeJS.Timeout>();
  #waitingBytes = 0;
  #lastHeldId = 0;
  #recordedFaults: readonly string[] = [];
  #recordedCut = '[]';

  constructor(options: NetworkOptions) {
    this.#options = options;
  }

  send(packet: Packet): void {
    const { delayMs = 0, lossRate = 0 } = this.#links.get(linkKey(packet.from, packet.to)) ?? {};
    if (this.#isCut(packet.from, packet.to)) packet.lose();
    else if (this.#takeHold(packet) || this.isHoldingAll) this.#hold(packet);
    else if (lossRate > 0 && this.#options.random() < lossRate) packet.lose();
    else if (delayMs > 0) this.#delay(packet, delayMs);
    else this.#options.deliver(packet);
  }

  partition(groups: readonly (readonly number[])[]): void {
    const rest = this.#options.nodeIds.filter((nodeId) => !groups.some((group) => group.includes(nodeId)));
    this.#groups = [...groups, rest].filter((group) => group.length > 0);
    const names = this.#groups.map((group) => group.map(this.#options.nameOf).join(', '));
    this.#note(names.length > 1 ? `partition ${names.join(' | ')}` : 'heal the network');
    this.#recordFaults();
  }

  setLinks(links: readonly Link[]): void {
    for (const link of links) this.#links.set(linkKey(link.from, link.to), link);
    this.#recordFaults();
  }

  heal(): void {
    this.#links.clear();
    this.partition([]);
  }

  holdNext(next: NextMessage): void {
    this.#waitingHolds = [...this.#waitingHolds.filter((other) => !selects(other, next)), next];
    this.#note(`hold the next ${describeMessage(next, this.#options.nameOf)}`);
    this.#options.onHeldChange();
  }

  cancelHolds(): void {
    this.#waitingHolds = [];
    this.#options.onHeldChange();
  }

  get waitingHolds(): readonly NextMessage[] {
    return this.#waitingHolds;
  }

  get held(): HeldMessage[] {
    return [...this.#held].map(([id, { view }]) => ({ ...view, id }));
  }

  /** A message on a cut link is lost even if it is delivered. */
  release(choice: MessageChoice, fate: 'deliver' | 'drop'): HeldMessage[] {
    const chosen = this.#choose(choice);
    const [first] = chosen;
    if (first === undefined) return [];
    this.#note(
      `${fate} the held ${chosen.length > 1 ? `${chosen.length} messages` : describeMessage(first[1].view, this.#options.nameOf)}`,
    );
    for (const [id, packet] of chosen) {
      this.#held.delete(id);
      this.#waitingBytes -= packet.text.length;
      if (fate === 'drop') packet.lose();
      else this.#forward(packet);
    }
    this.#options.onHeldChange();
    return chosen.map(([id, { view }]) => ({ ...view, id }));
  }

  /** Returns the original and its copy. */
  duplicate(choice: OneMessage): [original: HeldMessage, copy: HeldMessage] {
    const original = requireMessage(this.held, choice, this.#options.nameOf);
    const packet = this.#held.get(original.id) as Packet;
    if (!this.#hasRoom(this.#held.size, HELD_MAX))
      throw new Error('No more messages can be held. Deliver or drop some first.');
    this.#note(`duplicate the held ${describeMessage(packet.view, this.#options.nameOf)}`);
    this.#hold(packet.copy());
    return [original, { ...original, id: this.#lastHeldId }];
  }

  close(): void {
    for (const timer of this.#delayed) clearTimeout(timer);
  }

  #note(action: string): void {
    this.#options.observe({ kind: 'line', line: { action } });
  }

  #choose(choice: MessageChoice): [number, Packet][] {
    const all = [...this.#held];
    if (choice === 'all') return all;
    const chosen = requireMessage(this.held, choice, this.#options.nameOf);
    return all.filter(([id]) => id === chosen.id);
  }

  #takeHold({ view }: Packet): boolean {
    if (!this.#waitingHolds.some((next) => selects(next, view))) return false;
    this.#waitingHolds = this.#waitingHolds.filter((next) => !selects(next, view));
    return true;
  }

  #hold(packet: Packet): void {
    if (!this.#admit(packet, this.#held.size, HELD_MAX)) return;
    this.#held.set(++this.#lastHeldId, packet);
    this.#options.onHeldChange();
  }

  #delay(packet: Packet, delayMs: number): void {
    if (!this.#admit(packet, this.#delayed.size, DELAYED_MAX)) return;
    const timer = setTimeout(() => {
      this.#delayed.delete(timer);
      this.#waitingBytes -= packet.text.length;
      this.#forward(packet);
    }, delayMs);
    this.#delayed.add(timer);
  }

  #hasRoom(count: number, countMax: number): boolean {
    return count < countMax && this.#waitingBytes < WAITING_BYTES_MAX;
  }

  #admit(packet: Packet, count: number, countMax: number): boolean {
    if (this.#hasRoom(count, countMax)) {
      this.#waitingBytes += packet.text.length;
      return true;
    }
    packet.lose();
    this.#options.report(
      'overflow',
      'Too many messages are held or delayed, so further ones are lost. Deliver or drop the held messages, or shorten the delay.',
    );
    return false;
  }

  #forward(packet: Packet): void {
    if (this.#isCut(packet.from, packet.to)) packet.lose();
    else this.#options.deliver(packet);
  }

  #isCut(from: number, to: number): boolean {
    if (this.#links.get(linkKey(from, to))?.isCut) return true;
    return this.#groups.some((group) => group.includes(from) !== group.includes(to));
  }

  #recordFaults(): void {
    const { nodeIds, nameOf, observe } = this.#options;
    const faults = [...this.#links.values()].flatMap((link) => describeLink(link, nameOf));
    for (const fault of this.#recordedFaults)
      if (!faults.includes(fault)) observe({ kind: 'line', line: { fault, over: true } });
    for (const fault of faults)
      if (!this.#recordedFaults.includes(fault)) observe({ kind: 'line', line: { fault } });
    this.#recordedFaults = faults;
    const cut = nodeIds.flatMap((from) =>
      nodeIds.filter((to) => this.#isCut(from, to)).map((to) => [nameOf(from), nameOf(to)] as const),
    );
    if (JSON.stringify(cut) !== this.#recordedCut) observe({ kind: 'line', line: { cut } });
    this.#recordedCut = JSON.stringify(cut);
  }
}

function linkKey(from: number, to: number): string {
  return `${from} ${to}`;
}

function selects(
  { from, to, type }: NextMessage,
  message: Pick<HeldMessage, 'from' | 'to' | 'type'>,
): boolean {
  return from === message.from && to === message.to && type === message.type;
}

function describeMessage(
  { from, to, type }: Pick<HeldMessage, 'from' | 'to' | 'type'>,
  nameOf: NameOf,
): string {
  return `${type} from ${nameOf(from)} to ${nameOf(to)}`;
}

/** A cut is recorded in a `cut` line instead. */
function describeLink({ from, to, delayMs, lossRate }: Link, nameOf: NameOf): string[] {
  const link = `from ${nameOf(from)} to ${nameOf(to)}`;
  return [
    ...(delayMs ? [`${delayMs} ms delay ${link}`] : []),
    ...(lossRate ? [`${Math.round(lossRate * 100)}% loss ${link}`] : []),
  ];
}
