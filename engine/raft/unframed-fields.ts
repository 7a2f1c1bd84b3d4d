// The message fields that peer frames omit because a real node never sets them. Step mode and the simulator carry them
// beside the frame.
import type { AppendEntriesResponse, Message } from './types.ts';

export type UnframedFields = Pick<AppendEntriesResponse, 'rpc' | 'hasNoHint'>;

/** Returns null if the frame holds the whole message. */
export function unframedFieldsOf(message: Message): UnframedFields | null {
  if (message.type !== 'AppendEntries' && message.type !== 'AppendEntriesResponse') return null;
  const { rpc, hasNoHint }: UnframedFields = message;
  return rpc || hasNoHint ? { ...(rpc && { rpc }), ...(hasNoHint && { hasNoHint }) } : null;
}
