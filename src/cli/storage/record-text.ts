// Describes a record of a log file as text and as JSON, for `wal dump` and `wal verify`.

import { DecodeError } from '../../../engine/protocol/bytes/decode-error.ts';
import type { Proposal } from '../../../engine/protocol/operations/command.ts';
import { decodeProposal } from '../../../engine/protocol/operations/command-codec.ts';
import { commandMembers, describeCommand } from '../../../engine/protocol/operations/command-text.ts';
import { sessionName } from '../../../engine/protocol/operations/session-name.ts';
import { describeEntry } from '../../../engine/storage/log/entry-text.ts';
import { hexView, type InspectedRecord } from '../../../engine/storage/log/log-inspect.ts';
import { entriesEndOf, trailerBytesOf } from '../../../engine/storage/log/segment-format.ts';
import { pc } from '../common/colours.ts';

type Kind = InspectedRecord['kind'];
type RecordOf<K extends Kind> = Extract<InspectedRecord, { kind: K }>;

/** A line of JSON shows at most so many bytes of a damaged region, which may be a whole segment. */
const HEX_BYTES_MAX = 4096;
const OFFSET_WIDTH = 10;
const GIVEN_UP = ' [discarded by recovery]';

/** One line with the record's offset in the file and its content. A damaged record has further lines with its bytes. */
export function recordLines(record: InspectedRecord): string[] {
  const offset = String(record.offsetBytes).padStart(OFFSET_WIDTH);
  const line = `${offset}  ${describeRecord(record)}${record.givenUp && record.kind !== 'blank' ? GIVEN_UP : ''}`;
  if (record.kind !== 'bad') return [record.kind === 'entry' && !record.givenUp ? line : pc.dim(line)];
  const hex = hexView(record.bytes, record.offsetBytes);
  return [
    record.givenUp ? pc.dim(line) : pc.red(line),
    ...hex.map((row) => `${' '.repeat(OFFSET_WIDTH + 2)}${row}`),
  ];
}

function describeRecord(record: InspectedRecord): string {
  switch (record.kind) {
    case 'segmentHeader': {
      const { sequence, previousSequence, previousEndBytes, baseIndex } = record;
      const from =
        previousSequence === 0
          ? 'start of the log'
          : `continues segment ${previousSequence} at ${previousEndBytes}`;
      return `segment ${sequence}: ${from}, after entry ${baseIndex}`;
    }
    case 'batch': {
      const { batchSequence, batchBytes, hardState, refetchIndex } = record;
      const { currentTerm, votedFor, commitIndex } = hardState;
      const vote = votedFor === 0 ? 'no vote' : `voted for n${votedFor}`;
      const refetch = refetchIndex === 0 ? '' : `, refetching up to ${refetchIndex}`;
      const trailer =
        trailerBytesOf(record) === 0 ? '' : `, trailer at ${entriesEndOf(record, record.offsetBytes)}`;
      return `batch ${batchSequence}, ${batchBytes} bytes${trailer}: term ${currentTerm}, ${vote}, commit ${commitIndex}${refetch}`;
    }
    case 'trailer':
      return `trailer of batch ${record.batchSequence}`;
    case 'entry':
      return `entry ${record.index}, term ${record.term}: ${describeEntry(record, describeProposal)}`;
    case 'bad':
      return `BAD, ${record.lengthBytes} bytes from 0x${record.offsetBytes.toString(16)}: ${record.reason}`;
    case 'blank':
      return `zeros to the end, ${record.lengthBytes} bytes`;
  }
}

/** Returns the fields that identify a write for deduplication. */
function identityOf({ session, client }: Proposal): Record<string, string | number> {
  if (session !== null) return { session: sessionName(session.session), seq: session.sequence };
  if (client === undefined) return {};
  const hex = Buffer.from(client.client, 'latin1').toString('hex');
  return { client: hex.replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-'), seq: client.sequence };
}

function describeProposal(proposal: Proposal): string {
  const by = Object.entries(identityOf(proposal)).flat().join(' ');
  return `${describeCommand(proposal.command)}${by === '' ? '' : ` · ${by}`}`;
}

/** The members of a line of JSON. Sizes and offsets are in bytes. */
export function recordMembers(record: InspectedRecord): Record<string, unknown> {
  const { kind, file, offsetBytes, lengthBytes } = record;
  return {
    record: kind,
    file,
    offsetBytes,
    lengthBytes,
    ...ownMembers(record),
    ...(record.givenUp ? { givenUp: true } : {}),
  };
}

function ownMembers(record: InspectedRecord): Record<string, unknown> {
  switch (record.kind) {
    case 'segmentHeader': {
      const { format, entryVersion, sequence, previousSequence, previousEndBytes, baseIndex } = record;
      return { format, entryVersion, sequence, previousSequence, previousEndBytes, baseIndex };
    }
    case 'batch': {
      const { batchSequence, batchBytes, hardState, refetchIndex, zeroSectors } = record;
      return { batchSequence, batchBytes, ...hardState, refetchIndex, zeroSectors };
    }
    case 'trailer':
      return { batchSequence: record.batchSequence, zeroSectors: record.zeroSectors };
    case 'entry':
      return { index: record.index, term: record.term, kind: record.entryKind, ...entryMembers(record) };
    case 'bad':
      return badMembers(record);
    case 'blank':
      return {};
  }
}

export function badMembers({ reason, bytes }: RecordOf<'bad'>): { reason: string; hex: string } {
  return { reason, hex: Buffer.from(bytes.subarray(0, HEX_BYTES_MAX)).toString('hex') };
}

function entryMembers({ entryKind, data }: RecordOf<'entry'>): Record<string, unknown> {
  if (entryKind === 'noop') return {};
  if (entryKind === 'configuration') return { hex: Buffer.from(data).toString('hex') };
  try {
    const proposal = decodeProposal(data);
    return { command: commandMembers(proposal.command), ...identityOf(proposal) };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return { unreadable: error.message, hex: Buffer.from(data.subarray(0, HEX_BYTES_MAX)).toString('hex') };
  }
}
