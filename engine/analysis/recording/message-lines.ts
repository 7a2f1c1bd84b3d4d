// Translates the messages of other programs' tapes (`send`, `recv`, `reply` and `lost`, joined by an id) into the event that
// Quorumlab's own nodes report.
import type { RecordedMessage } from '../../protocol/control/recorded-message.ts';
import type { MessageType, NodeId } from '../../raft/types.ts';
import type { ClusterItem } from '../model/cluster-view.ts';
import type { SentMessage, TapeLine, UnderWay } from '../model/recording-line.ts';

/** Sent messages that are remembered until their receivers report them. */
const OPEN_MAX = 10_000;
const UNDER_WAY_MAX = 500;

export class MessageLines {
  /** Oldest first. Where each node counts its own messages, an id has one for each sender. */
  readonly #sent = new Map<string | number, readonly SentMessage[]>();

  /** The last messages that were sent: another reader can go on with them. */
  underWay(): readonly UnderWay[] {
    const last = [...this.#sent].slice(-UNDER_WAY_MAX);
    return last.flatMap(([id, messages]) => messages.map((message): UnderWay => [id, message]));
  }

  continueFrom(underWay: readonly UnderWay[]): void {
    for (const [id, message] of underWay) this.#keep(id, message);
  }

  /** Null for a line that is about no message, or about one that nobody sent. `at`: milliseconds since 1970. */
  item(line: TapeLine, at: number, idOf: (name: string) => NodeId): ClusterItem | null {
    if (line.send !== undefined) {
      if (line.n === undefined || line.to === undefined) return null;
      const message = { ...messageOf(line), from: idOf(line.n), to: idOf(line.to), sentAt: at };
      this.#keep(line.send, message);
      return told(message.from, message, { at, direction: 'sent', peer: message.to, lost: false });
    }
    const { reply } = line;
    const named = this.#sent.get(line.recv ?? reply ?? line.lost ?? '') ?? [];
    const isOwn = ({ from, to }: SentMessage) =>
      line.n !== undefined && idOf(line.n) === (line.recv === undefined ? from : to);
    const message = (named.length > 1 && named.findLast(isOwn)) || named.at(-1);
    if (message === undefined) return null;
    const { from, to, type, term, sentAt } = message;
    if (reply === undefined) {
      const lost = line.lost !== undefined;
      return told(to, message, { at, direction: 'received', peer: from, lost, sentAt });
    }
    const answer = { ...messageOf(line), type: `${type}Response` as MessageType };
    return told(
      from,
      { ...answer, term: answer.term || term },
      { at, direction: 'received', peer: to, lost: false },
    );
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
  end: Pick<RecordedMessage, 'at' | 'direction' | 'peer' | 'lost' | 'sentAt'>,
): ClusterItem {
  const event = { type: 'messages', messages: [{ type, term, body, ...end }], dropped: 0 } as const;
  return { type: 'event', event: { nodeId, sequence: 0, at: end.at, event } };
}
