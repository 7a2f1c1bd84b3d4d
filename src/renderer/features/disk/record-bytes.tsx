// The bytes of one record, field by field, with the result of its checksum.
import type { DiskAnchor, RecordDetail, RecordField } from '../../../../engine/protocol/control/disk-page.ts';
import { indexOf } from '../../model/cluster/disk-records.ts';
import { count } from '../../model/text/format.ts';
import { DAMAGE_LABELS, recordTitle, removalOf } from './disk-text.ts';

const hex = (value: number, digits: number): string => value.toString(16).padStart(digits, '0');

interface RecordBytesProps {
  name: string;
  detail: RecordDetail;
  onNavigate: (anchor: DiskAnchor) => void;
}

export function RecordBytes({ name, detail, onNavigate }: RecordBytesProps) {
  const { record, fields, flippedBit } = detail;
  const isDamaged = record.kind === 'bad' && record.damage !== 'writing';
  const restBytes = fields.reduce((rest, field) => rest - field.lengthBytes, record.lengthBytes);
  const removal = removalOf(record);
  const index = indexOf(record);
  return (
    <div className="disk-bytes selectable flex min-w-0 flex-col gap-1" data-testid="record-bytes">
      <div className="flex flex-wrap items-baseline gap-x-2">
        <h3 className="text-title font-semibold">
          {recordTitle(record)} on {name}
        </h3>
        <p className="text-dim">
          {record.file}, offset {count(record.offsetBytes)}
        </p>
        {removal && <p className="font-medium text-warn">This record was {removal}.</p>}
        {removal && index !== null ? (
          <button type="button" className="disk-link" onClick={() => onNavigate({ kind: 'index', index })}>
            Find its replacement
          </button>
        ) : null}
      </div>
      <p className={isDamaged ? 'font-medium text-bad' : 'text-dim'}>{verdictOf(detail)}</p>
      <FlippedBit detail={detail} />
      {isDamaged && record.copy?.isBatchValid ? (
        <p>
          The batch is valid, because its entries and its {record.copy.kind === 'head' ? 'trailer' : 'head'}{' '}
          are intact.
        </p>
      ) : null}
      <dl className="disk-fields">
        {fields.map((field) => (
          <Field
            key={`${field.offsetBytes} ${field.label}`}
            field={field}
            isDamaged={isDamaged}
            flippedOffset={flippedBit?.offsetBytes}
          />
        ))}
      </dl>
      {isDamaged && restBytes > 0 ? (
        <p className="text-dim">The {count(restBytes)} bytes after this record are not decoded.</p>
      ) : null}
    </div>
  );
}

function verdictOf({ record, checksum }: RecordDetail): string {
  if (record.kind === 'bad' && record.damage === 'writing') return 'The node has not finished this write.';
  if (checksum && checksum.stored !== checksum.computed)
    return `The checksum does not match: ${hex(checksum.stored, 8)} is stored, and the bytes give ${hex(checksum.computed, 8)}.`;
  if (record.kind === 'bad') return `The record is ${DAMAGE_LABELS[record.damage]}: ${record.reason}.`;
  return checksum ? `The checksum matches: ${hex(checksum.stored, 8)}.` : '';
}

function Field({
  field,
  isDamaged,
  flippedOffset = -1,
}: {
  field: RecordField;
  isDamaged: boolean;
  flippedOffset: number | undefined;
}) {
  const digits = field.bytes.map((byte) => `${hex(byte, 2)} `);
  const position = flippedOffset - field.offsetBytes;
  const flipped = digits[position];
  const omitted = field.lengthBytes - digits.length;
  return (
    <div data-role={field.role} data-bad={isDamaged && (field.role === 'checksum' || field.role === 'zeros')}>
      <dt>{field.label}</dt>
      <dd>
        {flipped === undefined ? (
          digits.join('')
        ) : (
          <>
            {digits.slice(0, position).join('')}
            <mark>{flipped.trim()}</mark> {digits.slice(position + 1).join('')}
          </>
        )}
        {omitted > 0 ? `… ${count(omitted)} more` : null}
      </dd>
    </div>
  );
}

function FlippedBit({ detail: { fields, flippedBit } }: { detail: RecordDetail }) {
  if (flippedBit === null) return null;
  const { offsetBytes, bit } = flippedBit;
  const [stored] = fields.flatMap((field) => field.bytes[offsetBytes - field.offsetBytes] ?? []);
  if (stored === undefined) return null;
  const binary = (byte: number) => {
    const digits = byte.toString(2).padStart(8, '0');
    return (
      <code className="font-mono">
        {digits.slice(0, 7 - bit)}
        <mark>{digits[7 - bit]}</mark>
        {digits.slice(8 - bit)}
      </code>
    );
  };
  return (
    <p data-testid="flipped-bit">
      Bit {bit} at offset {count(offsetBytes)} is flipped: the byte is {binary(stored)}, and the checksum
      requires {binary(stored ^ (1 << bit))}.
    </p>
  );
}
