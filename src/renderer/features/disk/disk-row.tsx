// One node's row in the Disk tab: a frame for each batch, its records, and the end of the durable part.
import { type KeyboardEvent, useId } from 'react';
import type { DiskAnchor, DiskBatch, DiskRecord } from '../../../../engine/protocol/control/disk-page.ts';
import { NodeTag } from '../../components/node-tag.tsx';
import { usePresentedText } from '../../hooks/use-presentation.ts';
import { indexOf, isAt } from '../../model/cluster/disk-records.ts';
import { isDown, nodeName } from '../../model/text/appearance.ts';
import { describeDamage } from '../../model/text/damage.ts';
import { count } from '../../model/text/format.ts';
import { batchSummary, commandOf, pageNote, recordText, recordTitle, removalOf } from './disk-text.ts';
import { foldBatches } from './fold-batches.ts';
import { damagePlaceOf, isSummarized, type NodeDisk, recordsOf } from './read-disks.ts';

interface DiskRowProps {
  disk: NodeDisk;
  isSelected: boolean;
  selectedRecord: DiskRecord | undefined;
  onSelectNode: () => void;
  onSelectRecord: (record: DiskRecord) => void;
  onNavigate: (anchor: DiskAnchor) => void;
}

export function DiskRow({
  disk,
  isSelected,
  selectedRecord,
  onSelectNode,
  onSelectRecord,
  onNavigate,
}: DiskRowProps) {
  const { process, view, error } = disk;
  const name = nodeName(process.nodeId);
  const selectedId = useId();
  const records = recordsOf(disk);
  const position = records.findIndex((record) => isAt(record, selectedRecord));
  const onKeyDown = (event: KeyboardEvent): void => {
    const step = { ArrowLeft: -1, ArrowRight: 1 }[event.key];
    if (step === undefined) return;
    event.preventDefault();
    const next = position < 0 ? records.at(-1) : records[position + step];
    if (next) onSelectRecord(next);
    else if (selectedRecord) onNavigate({ kind: 'around', place: selectedRecord });
  };
  const durable = view?.durable;
  return (
    <div className="disk-row" data-testid={`disk-row-${process.nodeId}`}>
      <button
        type="button"
        className="disk-node"
        aria-pressed={isSelected}
        title={`Show the recovery and files of ${name}`}
        onClick={onSelectNode}
      >
        <NodeTag nodeId={process.nodeId} />
        {isDown(disk) ? <small className="text-bad">down</small> : null}
      </button>
      {view === null || records.length === 0 ? (
        <p className="text-dim">{error === null ? 'No records.' : `Could not read the log: ${error}`}</p>
      ) : (
        <div
          role="listbox"
          tabIndex={0}
          className="disk-batches"
          aria-label={`Records of ${name}`}
          aria-orientation="horizontal"
          aria-activedescendant={position < 0 ? undefined : selectedId}
          onKeyDown={onKeyDown}
        >
          {foldBatches(view, selectedRecord).map(({ batch, number, length }) => (
            <div
              key={`${batch.file} ${batch.offsetBytes}`}
              className="disk-batch"
              data-damage={batch.damage}
              data-pending={durable && number >= durable.batches ? durable.rest : undefined}
              data-durable-end={
                number + 1 === durable?.batches &&
                (number + 1 < view.page.batches.length || view.page.newer === null)
              }
            >
              {batch.records.map((record) => (
                <RecordCell
                  key={record.offsetBytes}
                  record={record}
                  selectedId={record === records[position] ? selectedId : undefined}
                  summary={
                    record.kind === 'entry' && isSummarized(disk, batch) ? batchSummary(view, number) : null
                  }
                  onSelect={onSelectRecord}
                />
              ))}
              {!isSummarized(disk, batch) && <BatchSize batch={batch} />}
              {length > 1 && <span className="disk-batch-size">{length} empty</span>}
            </div>
          ))}
        </div>
      )}
      <RowNote disk={disk} onNavigate={onNavigate} />
    </div>
  );
}

interface RecordCellProps {
  record: DiskRecord;
  /** The element's ID if the record is selected. */
  selectedId: string | undefined;
  /** Set if the record represents its whole batch. */
  summary: [writes: string, fsync: string] | null;
  onSelect: (record: DiskRecord) => void;
}

function RecordCell({ record, selectedId, summary, onSelect }: RecordCellProps) {
  const removal = removalOf(record);
  const label = (summary ?? [recordTitle(record), recordText(record), removal]).filter(Boolean).join(', ');
  return (
    // biome-ignore lint/a11y/useFocusableInteractive lint/a11y/useKeyWithClickEvents: the listbox has the focus and handles the keys.
    <div
      role="option"
      id={selectedId}
      className="disk-record"
      aria-selected={selectedId !== undefined}
      aria-label={label}
      title={label}
      data-kind={record.kind === 'bad' ? record.damage : record.kind}
      data-removed={removal !== null}
      // Under load, the record may be gone before the button is released.
      onMouseDown={() => onSelect(record)}
      onClick={() => onSelect(record)}
    >
      {summary ? (
        <>
          <b>{summary[0]},</b> <span className="whitespace-nowrap">{summary[1]}</span>
        </>
      ) : (
        <RecordText record={record} />
      )}
    </div>
  );
}

function RecordText({ record }: { record: DiskRecord }) {
  const index = indexOf(record);
  const text = recordText(record);
  const shownText = usePresentedText(text);
  const command = commandOf(text);
  return (
    <>
      {index === null ? null : (
        <b>
          {count(index)} {command?.verb !== 'set' && command?.verb}
        </b>
      )}
      {command ? (
        <div className="disk-key">
          <span>
            <bdi>{command.key}</bdi>
          </span>
        </div>
      ) : (
        text && <span>{shownText}</span>
      )}
    </>
  );
}

/** Gives the size of a batch that continues beyond the page. Entries after damage cannot be counted. */
function BatchSize({ batch }: { batch: DiskBatch }) {
  const shown = batch.records.filter(({ kind }) => kind === 'entry').length;
  return shown === 0 || shown >= batch.entries ? null : (
    <span className="disk-batch-size">
      batch
      <b>
        of {count(batch.entries)}
        {batch.damage === null ? '' : '+'}
      </b>
    </span>
  );
}

function RowNote({ disk, onNavigate }: Pick<DiskRowProps, 'disk' | 'onNavigate'>) {
  const { process, view } = disk;
  const note = view && pageNote(view, disk.isFull);
  const { damage } = process;
  const place = damagePlaceOf(disk);
  return damage && place && !note?.tone ? (
    <button
      type="button"
      className="disk-note min-h-6 underline"
      data-tone="bad"
      onClick={() => onNavigate({ kind: 'around', place })}
    >
      {describeDamage(damage, nodeName(process.nodeId)).badge}
    </button>
  ) : (
    <p className="disk-note" data-tone={note?.tone}>
      {note?.text}
    </p>
  );
}
