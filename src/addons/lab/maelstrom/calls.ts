// Pairs the requests and replies between nodes, and reports each step of a call to the recorder.
import { createHash } from 'node:crypto';
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import type { TapeLine } from '../../../analysis/model/recording-line.ts';
import { type Body, excerpt, idText, type Message, parseMessage, UNTYPED } from './message.ts';
import type { Delivery, NameOf, Report, Untimed } from './types.ts';

const OPEN_CALLS_MAX = 10_000;
const COPIES_MAX = 100;
const RAFT_REQUESTS = ['RequestVote', 'AppendEntries', 'InstallSnapshot'];
/** The recorded type of a reply that belongs to no known request. */
const UNPAIRED_REPLY = 'unpaired reply';
const CLIENT_TYPE = /^(read|write|cas)(_ok)?$/;
const RAFT_REPLY_TYPE = /(vote|append|snapshot|heartbeat).*(res|resp|response|reply|result|ok|ack)$/i;
const RAFT_REPLY_FIELD = /success|granted/i;

/** A message between two nodes. */
export interface Packet extends Delivery {
  readonly from: number;
  readonly to: number;
  /** Whether the receiver is expected to reply. */
  readonly isRequest: boolean;
  readonly view: Omit<HeldMessage, 'id'>;
  copy(): Packet;
}

interface Sent {
  from: number;
  to: number;
  message: Message;
  text: string;
}

interface Call {
  id: number;
  from: number;
  to: number;
  type: string;
  /** Of the sender. A later incarnation reuses message IDs, so it must not receive the reply. */
  incarnation: number;
  digest: string;
}

export class Calls {
  readonly #observe: (observation: Untimed) => readonly TapeLine[];
  readonly #report: Report;
  readonly #nameOf: NameOf;
  /** The requests that have arrived and have no reply yet, by link and `msg_id`. Copies share a key. */
  readonly #open = new Map<string, Call[]>();
  readonly #incarnations = new Map<number, number>();
  #lastId = 0;

  constructor(observe: (observation: Untimed) => readonly TapeLine[], report: Report, nameOf: NameOf) {
    this.#nameOf = nameOf;
    this.#observe = observe;
    this.#report = report;
  }

  /** Records a message that node `from` wrote, whatever its `src` is. */
  packetOf(sent: Sent): Packet {
    const { body } = sent.message;
    const call = this.#takeCall(sent);
    if (call !== null) return this.#reply(sent, call);
    const isRaftReply =
      body.type !== UNTYPED &&
      (RAFT_REPLY_TYPE.test(body.type.slice(0, 100)) ||
        Object.keys(body).some((name) => RAFT_REPLY_FIELD.test(name)) ||
        (Boolean(body.in_reply_to) && body.term !== undefined));
    if (isRaftReply)
      this.#recordGap(
        sent.from,
        `"${excerpt(body.type)}" without an "in_reply_to" that identifies one request`,
      );
    // Some encoders write `"in_reply_to": 0` in a request.
    const isReply = isRaftReply || Boolean(body.in_reply_to);
    const isForClient = CLIENT_TYPE.test(body.type) || body.type === 'error';
    return this.#request(
      sent,
      isReply && !isForClient ? null : body.type,
      this.#incarnationOf(sent.from),
      false,
    );
  }

  /** Ends the calls that a dead node can no longer answer. */
  nodeEnded(nodeId: number): void {
    for (const [key, calls] of this.#open) if (calls[0]?.to === nodeId) this.#abandon(key);
  }

  nodeRestarted(nodeId: number): void {
    this.#incarnations.set(nodeId, this.#incarnationOf(nodeId) + 1);
  }

  #incarnationOf(nodeId: number): number {
    return this.#incarnations.get(nodeId) ?? 0;
  }

  /** `method` is null for a reply that belongs to no known request. */
  #request(sent: Sent, method: string | null, incarnation: number, isCopy: boolean): Packet {
    const { from, to, text } = sent;
    const { src, body } = sent.message;
    const id = ++this.#lastId;
    const names = { from: this.#nameOf(from), to: this.#nameOf(to) };
    const name = excerpt(method ?? UNPAIRED_REPLY, 60);
    const lines = this.#observe({ kind: 'send', id, ...names, method: name, args: body, isCopy });
    const line = lines.find(({ send }) => send === id);
    const type = line?.type ?? name;
    // The reply to a request that is forwarded under a client's name goes to that client.
    const messageId = method === null || body.in_reply_to || src !== names.from ? null : idText(body.msg_id);
    const key = messageId === null ? null : keyOf(from, to, messageId, CLIENT_TYPE.test(body.type));
    if (key === null && RAFT_REQUESTS.includes(type))
      this.#recordGap(from, `"${name}" without a "msg_id", or with another node's name in "src"`);
    return this.#requestPacket({ id, from, to, type, incarnation, digest: '' }, key, text, {
      method,
      view: viewOf(from, to, type, line),
    });
  }

  /** Is separate from `#request` so that a waiting packet retains its text but not the parsed message. */
  #requestPacket(
    call: Call,
    key: string | null,
    text: string,
    { method, view }: { method: string | null; view: Packet['view'] },
  ): Packet {
    const { id, from, to, incarnation } = call;
    return {
      from,
      to,
      text,
      view,
      isRequest: key !== null,
      arrive: () => {
        this.#observe({ kind: 'arrive', id });
        if (key !== null)
          this.#expect(key, { ...call, digest: createHash('sha1').update(text).digest('hex') });
        return true;
      },
      lose: () => void this.#observe({ kind: 'lose', id }),
      copy: () =>
        this.#request({ from, to, text, message: parseMessage(text) as Message }, method, incarnation, true),
    };
  }

  #reply({ from, to, text, message: { body } }: Sent, { id, type, incarnation }: Call): Packet {
    const line = this.#observe({ kind: 'answer', id, reply: body }).find(({ answer }) => answer === id);
    // The call ends with the first copy that arrives, or with the loss of all copies.
    let copies = 1;
    let hasArrived = false;
    const packet: Packet = {
      from,
      to,
      text,
      view: viewOf(from, to, `${type}Response`, line),
      isRequest: false,
      arrive: () => {
        if (incarnation !== this.#incarnationOf(to)) {
          packet.lose();
          return false;
        }
        if (!hasArrived) this.#observe({ kind: 'deliver', id });
        hasArrived = true;
        return true;
      },
      lose: () => {
        if (--copies === 0 && !hasArrived) this.#observe({ kind: 'lose', id });
      },
      copy: () => {
        copies += 1;
        return packet;
      },
    };
    return packet;
  }

  #expect(key: string, call: Call): void {
    if ((this.#open.get(key)?.length ?? 0) >= COPIES_MAX) this.#abandon(key);
    this.#open.set(key, [...(this.#open.get(key) ?? []), call]);
    if (this.#open.size <= OPEN_CALLS_MAX) return;
    const [oldest = key] = this.#open.keys();
    this.#abandon(oldest);
  }

  #abandon(key: string): void {
    for (const { id } of this.#open.get(key) ?? []) this.#observe({ kind: 'lose', id });
    this.#open.delete(key);
  }

  /** Returns the request that this message answers, or null if there is none or the ID is ambiguous. */
  #takeCall({ from, to, message: { body } }: Sent): Call | null {
    const messageId = idText(body.in_reply_to);
    if (messageId === null) return null;
    const key = keysOfReply(to, from, messageId, body).find((candidate) => this.#open.has(candidate)) ?? '';
    const [call, ...others] = this.#open.get(key) ?? [];
    if (call === undefined) return null;
    if (others.some(({ digest }) => digest !== call.digest)) {
      this.#abandon(key);
      return null;
    }
    if (others.length === 0) this.#open.delete(key);
    else this.#open.set(key, others);
    return call;
  }

  /** A vote or an acknowledgment is missing from the recording, so its absence must not count against a node. */
  #recordGap(nodeId: number, what: string): void {
    const name = this.#nameOf(nodeId);
    this.#observe({ kind: 'line', line: { n: name, dropped: 1 } });
    this.#report(
      'unpairedReply',
      `${name} sent ${what}, so Raft's requests and replies cannot all be paired, and elections and replication were not fully checked. Give each request its own "msg_id", and reply once with that value in "in_reply_to".`,
    );
  }
}

/** A forwarded client request may keep the client's `msg_id`, which can equal one of the node's own. */
function keyOf(asker: number, responder: number, messageId: string, isForwarded: boolean): string {
  return `${asker} ${responder} ${isForwarded} ${messageId}`;
}

function keysOfReply(asker: number, responder: number, messageId: string, { type }: Body): string[] {
  const kinds = type === 'error' ? [true, false] : [CLIENT_TYPE.test(type)];
  return kinds.map((isForwarded) => keyOf(asker, responder, messageId, isForwarded));
}

function viewOf(from: number, to: number, type: string, line: TapeLine | undefined): Packet['view'] {
  const { term, entryTerms, ...body } = (line?.body ?? {}) as Record<string, unknown>;
  const fields: Record<string, number | boolean | string> = {};
  for (const [name, value] of Object.entries(body))
    if (typeof value === 'number' || typeof value === 'boolean') fields[name] = value;
  if (typeof body.entries === 'number' && typeof body.prevLogIndex === 'number' && Array.isArray(entryTerms))
    fields.entries = entriesText(entryTerms, body.prevLogIndex + body.entries);
  return { from, to, type: type as HeldMessage['type'], term: typeof term === 'number' ? term : 0, fields };
}

/** `[2@1, 3-5@2]`: the runs of entries as index@term. */
function entriesText(runs: readonly (readonly [number, number])[], lastIndex: number): string {
  const texts = runs.slice(0, 4).map(([first, term], at) => {
    const last = (runs[at + 1]?.[0] ?? lastIndex + 1) - 1;
    return `${first}${last > first ? `-${last}` : ''}@${term}`;
  });
  return `[${texts.join(', ')}${runs.length > texts.length ? ', …' : ''}]`;
}
