// The labels of the messages that step mode holds.
import type { HeldMessage } from '../../../../engine/protocol/control/stepping.ts';
import { nodeName } from './appearance.ts';

const REPLY_NAMES: Partial<Record<HeldMessage['type'], string>> = {
  RequestVoteResponse: 'Vote reply',
  AppendEntriesResponse: 'Append reply',
  InstallSnapshotResponse: 'Snapshot reply',
};

/** Returns a title such as `RequestVote n5 → n2`. */
export function messageTitle({ type, from, to }: Pick<HeldMessage, 'type' | 'from' | 'to'>): string {
  return `${REPLY_NAMES[type] ?? type.replace(/Response$/, ' reply')} ${nodeName(from)} → ${nodeName(to)}`;
}

/** Returns the messages that have a field named in the text. Plain words, such as `entries`, do not count. */
export function messagesNamedIn(text: string, held: readonly HeldMessage[]): HeldMessage[] {
  const names: string[] = text.match(/\b[a-z]+[A-Z]\w*/g) ?? [];
  return held.filter(({ fields }) => names.some((name) => Object.hasOwn(fields, name)));
}

/** Returns the term and the other fields, such as `['term 3', 'voteGranted true']`. */
export function messageFields({ term, fields }: HeldMessage): string[] {
  return Object.entries({ term, ...fields }).map(([name, value]) => `${name} ${value}`);
}
