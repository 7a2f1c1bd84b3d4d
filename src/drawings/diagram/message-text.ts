// Labels a message with its name in the Raft paper. Details follow after a comma, so a caller can omit them.

import { groupDigits } from '../../../engine/protocol/bytes/group-digits.ts';
import type { RecordedField } from '../../../engine/protocol/control/recorded-message.ts';
import type { MessageType } from '../../../engine/raft/types.ts';
import type { TapeMessage } from '../../analysis/timeline/messages.ts';

/** What a message of this type says is in this field. Messages of other programs may lack it. */
const SAYING: Partial<Record<MessageType, RecordedField>> = {
  ...{ PreVoteResponse: 'voteGranted', RequestVoteResponse: 'voteGranted' },
  ...{ AppendEntries: 'entries', AppendEntriesResponse: 'success' },
  ...{ InstallSnapshot: 'totalBytes', InstallSnapshotResponse: 'installed' },
  ...{ ReadIndexResponse: 'readIndex', Propose: 'entries', ProposeResponse: 'firstIndex' },
};

export function messageWords({ type, term, body }: Pick<TapeMessage, 'type' | 'term' | 'body'>): string {
  const saying = SAYING[type];
  if (saying !== undefined && body[saying] === undefined) return type;
  const number = (field: RecordedField) => Number(body[field] ?? 0);
  const index = (field: RecordedField) => groupDigits(number(field));
  switch (type) {
    case 'PreVote':
      return 'PreVote';
    case 'RequestVote':
      return term === 0 ? type : `${type}, term ${term}`;
    case 'PreVoteResponse':
      return body.voteGranted === true ? 'PreVote granted' : 'PreVote denied';
    case 'RequestVoteResponse':
      return body.voteGranted === true ? 'Vote granted' : 'Vote denied';
    case 'AppendEntries':
      return `${type}, ${entriesWords(body.prevLogIndex, number('entries'))}`;
    case 'AppendEntriesResponse':
      if (body.success === true) return body.matchIndex === undefined ? 'ack' : `ack ${index('matchIndex')}`;
      if (body.prevLogIndex === undefined) return 'Rejected';
      // Every log agrees at 0, so the sender's term is over.
      if (body.prevLogIndex === 0) return `Rejected, term is ${term}`;
      // The same, or the log is empty.
      return body.conflictIndex === 0 ? 'Rejected' : `Rejected, mismatch at ${index('prevLogIndex')}`;
    case 'Heartbeat':
      return 'Heartbeat';
    case 'HeartbeatResponse':
      return 'Heartbeat ack';
    case 'InstallSnapshot':
      return `InstallSnapshot, ${percent(number('offset'), number('totalBytes'))}`;
    case 'InstallSnapshotResponse':
      return body.installed === true ? 'Snapshot installed' : 'Snapshot ack';
    case 'TimeoutNow':
      return 'TimeoutNow';
    case 'ReadIndex':
      return 'ReadIndex';
    case 'ReadIndexResponse':
      return number('readIndex') === 0 ? 'ReadIndex rejected' : `ReadIndex ack, ${index('readIndex')}`;
    case 'Propose':
      return `Propose, ${entriesWords(undefined, number('entries'))}`;
    case 'ProposeResponse':
      return number('firstIndex') === 0 ? 'Propose rejected' : `Propose ack, index ${index('firstIndex')}`;
    default:
      // A type that only nodes of other programs send.
      return type;
  }
}

/** `before`: the index of the entry before them, if the message names it. */
function entriesWords(before: number | boolean | undefined, entries: number): string {
  if (before === undefined) return entries === 1 ? '1 entry' : `${groupDigits(entries)} entries`;
  const first = Number(before) + 1;
  if (entries === 0) return `probe at ${groupDigits(first - 1)}`;
  const last = first + entries - 1;
  return entries === 1 ? groupDigits(first) : `${groupDigits(first)}–${groupDigits(last)}`;
}

function percent(part: number, whole: number): string {
  return `${whole === 0 ? 0 : Math.floor((100 * part) / whole)}%`;
}
