// Describes a log entry in one line, for `wal dump` and the Disk tab.
import { DecodeError } from '../../protocol/bytes/decode-error.ts';
import type { Proposal } from '../../protocol/operations/command.ts';
import { decodeProposal } from '../../protocol/operations/command-codec.ts';
import type { InspectedRecord } from './log-inspect.ts';

export function describeEntry(
  { entryKind, data }: Extract<InspectedRecord, { kind: 'entry' }>,
  describeProposal: (proposal: Proposal) => string,
): string {
  if (entryKind === 'noop') return 'no-op entry';
  if (entryKind === 'configuration') return `configuration, ${data.length} bytes`;
  try {
    return describeProposal(decodeProposal(data));
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return `${data.length}-byte command that this version cannot decode (${error.message})`;
  }
}
