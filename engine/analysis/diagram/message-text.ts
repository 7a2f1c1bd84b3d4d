// Puts a message into words, as one node would say it to the other.
import type { RecordedField } from '../../protocol/control/recorded-message.ts';
import type { MessageType } from '../../raft/types.ts';
import type { TapeMessage } from '../timeline/messages.ts';

const WHOLE = new Intl.NumberFormat('en-US');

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
  const index = (field: RecordedField) => WHOLE.format(number(field));
  switch (type) {
    case 'PreVote':
      return 'may I ask for votes?';
    case 'RequestVote':
      return term === 0 ? 'vote' : `vote, term ${term}`;
    case 'PreVoteResponse':
    case 'RequestVoteResponse':
      return body.voteGranted === true ? 'yes' : 'no';
    case 'AppendEntries':
      return entriesWords(body.prevLogIndex, number('entries'));
    case 'AppendEntriesResponse':
      if (body.success === true)
        return body.matchIndex === undefined ? 'synced' : `synced ${index('matchIndex')}`;
      if (body.prevLogIndex === undefined) return 'no';
      // Every log agrees at 0, so the sender's term is over.
      if (body.prevLogIndex === 0) return `no, it is term ${term}`;
      // The same, or the log is empty.
      return body.conflictIndex === 0 ? 'no' : `not after ${index('prevLogIndex')}`;
    case 'Heartbeat':
      return 'I lead';
    case 'HeartbeatResponse':
      return 'I follow';
    case 'InstallSnapshot':
      return `snapshot, ${percent(number('offset'), number('totalBytes'))}`;
    case 'InstallSnapshotResponse':
      return body.installed === true ? 'snapshot installed' : 'go on';
    case 'TimeoutNow':
      return 'take over';
    case 'ReadIndex':
      return 'what is committed?';
    case 'ReadIndexResponse':
      return number('readIndex') === 0 ? 'I cannot say' : `up to ${index('readIndex')}`;
    case 'Propose':
      return number('entries') === 1 ? 'please write this' : `please write these ${index('entries')}`;
    case 'ProposeResponse':
      return number('firstIndex') === 0 ? 'not now' : `it is ${index('firstIndex')}`;
    default:
      // A type that only nodes of other programs send.
      return type;
  }
}

/** `before`: the index of the entry before them, if the message names it. */
function entriesWords(before: number | boolean | undefined, entries: number): string {
  if (before === undefined) return entries === 1 ? '1 entry' : `${WHOLE.format(entries)} entries`;
  const first = Number(before) + 1;
  if (entries === 0) return `have you ${WHOLE.format(first - 1)}?`;
  const last = first + entries - 1;
  return entries === 1
    ? `entry ${WHOLE.format(first)}`
    : `entries ${WHOLE.format(first)}–${WHOLE.format(last)}`;
}

function percent(part: number, whole: number): string {
  return `${whole === 0 ? 0 : Math.floor((100 * part) / whole)} %`;
}
