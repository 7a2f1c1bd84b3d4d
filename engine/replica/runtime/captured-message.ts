// Converts peer messages to and from the form in which the parent process holds them in step mode.
import { bytesFromByteString, readByteString } from '../../protocol/bytes/byte-string.ts';
import type { CapturedMessage } from '../../protocol/control/step-request.ts';
import { decodeMessage } from '../../protocol/peer/decoder.ts';
import { encodeMessage } from '../../protocol/peer/frames.ts';
import type { Entry, Message } from '../../raft/types.ts';
import { type UnframedFields, unframedFieldsOf } from '../../raft/unframed-fields.ts';
import { joinBuffers } from '../../storage/files/file-system.ts';

const ENTRIES_SHOWN_MAX = 4;

export function capture(message: Message): CapturedMessage {
  const { from, to, type, term } = message;
  const chunks: Uint8Array[] = [];
  encodeMessage(message, chunks);
  const frame = btoa(readByteString(joinBuffers(chunks)));
  const unframed = unframedFieldsOf(message);
  return {
    from,
    to,
    type,
    term,
    fields: fieldsOf(message),
    frame: unframed === null ? frame : `${frame} ${JSON.stringify(unframed)}`,
  };
}

export function messageOf(frame: string): Message {
  const [base64 = '', unframed] = frame.split(' ');
  // Only a sandbox sends unframed fields. Without its consistency check, the terms in a log can decrease.
  const message = decodeMessage(bytesFromByteString(atob(base64)), unframed === undefined);
  return unframed === undefined ? message : Object.assign(message, JSON.parse(unframed) as UnframedFields);
}

/** Request IDs and clocks are left out: they differ from run to run. */
function fieldsOf(message: Message): CapturedMessage['fields'] {
  switch (message.type) {
    case 'PreVote':
    case 'RequestVote':
      return {
        candidateId: message.from,
        lastLogIndex: message.lastLogIndex,
        lastLogTerm: message.lastLogTerm,
      };
    case 'PreVoteResponse':
    case 'RequestVoteResponse':
      return { voteGranted: message.voteGranted };
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
      return { prevLogIndex, prevLogTerm, entries: entriesText(entries), leaderCommit };
    }
    case 'AppendEntriesResponse': {
      const { success, matchIndex, conflictIndex, conflictTerm } = message;
      if (message.hasNoHint) return { success };
      return success ? { success, matchIndex } : { success, conflictIndex, conflictTerm };
    }
    case 'Heartbeat':
      return { leaderCommit: message.leaderCommit };
    case 'InstallSnapshot': {
      const { lastIncludedIndex, lastIncludedTerm, offset, data, done } = message;
      return { lastIncludedIndex, lastIncludedTerm, offset, data: `${data.length} bytes`, done };
    }
    case 'InstallSnapshotResponse':
      return { offset: message.offset, installed: message.installed };
    case 'ReadIndexResponse':
      return { readIndex: message.readIndex };
    case 'Propose':
      return { commands: message.entries.length };
    case 'ProposeResponse':
      return { firstIndex: message.firstIndex };
    case 'HeartbeatResponse':
    case 'TimeoutNow':
    case 'ReadIndex':
      return {};
  }
}

function entriesText(entries: readonly Entry[]): string {
  const isLong = entries.length > ENTRIES_SHOWN_MAX;
  const shown = isLong ? [...entries.slice(0, 1), ...entries.slice(-1)] : entries;
  return `[${shown.map(({ index, term }) => `${index}@${term}`).join(isLong ? ' … ' : ', ')}]`;
}
