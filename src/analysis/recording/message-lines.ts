// Translates the messages of other programs' tapes (`send`, `recv`, `answer`, `reply` and `lost`, joined by an id) into the event that
// Quorumlab's own nodes report.
import type { RecordedMessage } from '../../../engine/protocol/control/recorded-message.ts';
import type { MessageType, NodeId } from '../../../engine/raft/types.ts';
import type { ClusterItem } from '../model/cluster-view.ts';
import type { SentMessage, TapeLine, UnderWay } from '../model/recording-line.ts';
import { callUpdate } from './call-lines.ts';

/** Sent messages that are remembered until their receivers report them. */
const OPEN_MAX = 10_000;
const UNDER_WAY_MAX = 500;

const DEPARTURE = { direction: 'sent', lost: false, isLossUntimed: true } as const;

type End = Omit<RecordedMessage, 'type' | 'term' | 'body'>;

export class MessageLines {
  /** Oldest first. Where each node counts its own messages, an id has one for each sender. */
  readonly #sent = new Map<string | number, readonly SentMessage[]>();

  /** The last messages that were sent: another reader can go on with them. */
  underWay(): readonly UnderWay[] {
    const open = [...this.#sent].filter(([, messages]) => messages.some(({ stage }) => stage !== 'closed'));
    const last = open.slice(-UNDER_WAY_MAX);
    return last.flatMap(([id, messages]) => messages.map((message): UnderWay => [id, message]));
  }

  continueFrom(underWay: readonly UnderWay[]): void {
    for (const [id, message] of underWay) this.#keep(id, message);
  }

  /** Empty for a line that is about no message, or about one that was never sent. `at`: milliseconds since 1970. */
  items(line: TapeLine, at: number, idOf: (name: string) => NodeId): ClusterItem[] {
    if (line.send !== undefined) {
      if (line.n === undefined || line.to === undefined) return [];
      const message = { ...messageOf(line), from: idOf(line.n), to: idOf(line.to), sentAt: at };
      this.#keep(line.send, message);
      return [
        told(message.from, message, { ...DEPARTURE, at, peer: message.to }),
        { type: 'call', call: callUpdate(line, message, at) },
      ];
    }
    const id = line.recv ?? line.answer ?? line.reply ?? line.lost ?? '';
    const named = this.#sent.get(id) ?? [];
    const isAtReceiver = line.recv !== undefined || line.answer !== undefined;
    const isOwn = ({ from, to }: SentMessage) =>
      line.n !== undefined && idOf(line.n) === (isAtReceiver ? to : from);
    const message = (named.length > 1 && named.findLast(isOwn)) || named.at(-1);
    if (message === undefined) return [];
    const next: SentMessage = { ...message, stage: isAtReceiver ? 'received' : 'closed' };
    if (line.answer !== undefined) next.answer = { ...responseOf(line, message), sentAt: at };
    this.#sent.set(id, named.with(named.indexOf(message), next));
    return [...endsOf(line, message, at), { type: 'call', call: callUpdate(line, message, at) }];
  }

  #keep(id: string | number, message: SentMessage): void {
    const others = this.#sent.get(id)?.filter(({ from }) => from !== message.from) ?? [];
    this.#sent.delete(id);
    this.#sent.set(id, [...others, message]);
    if (this.#sent.size <= OPEN_MAX) return;
    for (const oldest of this.#sent.keys()) {
      this.#sent.delete(oldest);
      break;
    }
  }
}

/** Returns the ends of messages that a line about `request` reports. */
function endsOf(line: TapeLine, request: SentMessage, at: number): ClusterItem[] {
  const { from, to, sentAt, answer, stage } = request;
  const arrival = { at, direction: 'received', lost: false } as const;
  const requestEnd = (end: Partial<End>) => told(to, request, { ...arrival, peer: from, sentAt, ...end });
  if (line.recv !== undefined) return [requestEnd({})];
  if (line.answer !== undefined) {
    const response = told(to, responseOf(line, request), { ...DEPARTURE, at, peer: from });
    return stage === undefined ? [requestEnd({}), response] : [response];
  }
  const loss = line.lost === undefined ? {} : ({ lost: true, isLossUntimed: true } as const);
  if (answer !== undefined)
    return [told(from, answer, { ...arrival, peer: to, sentAt: answer.sentAt, ...loss })];
  if (line.lost === undefined) return [told(from, responseOf(line, request), { ...arrival, peer: to })];
  // A request that has arrived was not lost itself.
  return stage === undefined ? [requestEnd(loss)] : [];
}

function responseOf(line: TapeLine, request: SentMessage): Pick<RecordedMessage, 'type' | 'term' | 'body'> {
  const { term, body } = messageOf(line);
  return { type: `${request.type}Response` as MessageType, term: term || request.term, body };
}

/**
 * Message types that Quorumlab does not have are shown as they are. Of its fields, numbers and yes or no are kept, and of
 * lists their length. Go's `VoteGranted` is `voteGranted`.
 */
function messageOf({
  type = 'message',
  body = {},
}: TapeLine): Pick<RecordedMessage, 'type' | 'term' | 'body'> {
  const fields: Record<string, number | boolean> = {};
  for (const [name, said] of Object.entries(body)) {
    const value: unknown = Array.isArray(said) ? said.length : said;
    if (typeof value !== 'number' && typeof value !== 'boolean') continue;
    fields[name.charAt(0).toLowerCase() + name.slice(1)] = value;
  }
  return { type: type as MessageType, term: Number(fields.term ?? 0), body: fields };
}

function told(
  nodeId: NodeId,
  { type, term, body }: Pick<RecordedMessage, 'type' | 'term' | 'body'>,
  end: End,
): ClusterItem {
  const event = { type: 'messages', messages: [{ type, term, body, ...end }], dropped: 0 } as const;
  return { type: 'event', event: { nodeId, sequence: 0, at: end.at, event } };
}
