// The blocks of one node, in the order of its log: the snapshots, the entries that they cover, and the entries after them.
import type { ReactNode } from 'react';
import type { DiskSnapshot, NodeStatus } from '../../../../../engine/protocol/control/node-status.ts';
import { bytes, count, entryCount } from '../../../model/text/format.ts';
import type { CatchUp } from './catch-ups.ts';
import { entriesIn, type LogPart, logPartsOf } from './log-parts.ts';

/** Why a node keeps entries that its snapshot covers. */
export const REASONS = {
  stored: 'Only in files: kept for the older snapshot, or until a whole segment is covered.',
  retained: 'In memory: kept for followers.',
} as const;

export function NodeBlocks({
  status,
  isDown,
  transfer,
}: { status: NodeStatus; isDown: boolean } & Pick<CatchUp, 'transfer'>): ReactNode {
  const [newest, older] = status.disk.snapshots;
  const parts = logPartsOf(status);
  const covered = (['stored', 'retained'] as const).filter((name) => entriesIn(parts[name]) > 0);
  return (
    <>
      <Cell column="newest" label="Snapshot">
        {transfer ? (
          <Block
            part="snapshot"
            heading="Receiving…"
            detail={`${bytes(transfer.sentBytes)} so far`}
            filled={transfer.sentBytes / transfer.totalBytes}
          />
        ) : (
          <Snapshot snapshot={newest} writtenBytes={status.disk.snapshotWrittenBytes} />
        )}
      </Cell>
      <Cell column="older" label="Older snapshot">
        <Snapshot snapshot={older} />
      </Cell>
      <Cell column="covered" label="Log up to the snapshot">
        {covered.length === 0 && <span className="snapshots-empty">{newest ? 'deleted' : 'none'}</span>}
        {covered.map((name) => (
          <Covered key={name} name={name} part={parts[name]} isDown={isDown} />
        ))}
      </Cell>
      <Cell column="tail" label="Log after the snapshot">
        <Tail tail={parts.tail} intervalBytes={status.compaction?.intervalBytes} />
      </Cell>
    </>
  );
}

function Cell({
  column,
  label,
  children,
}: {
  column: string;
  label: string;
  children: ReactNode;
}): ReactNode {
  return (
    <div className="snapshots-cell" data-column={column}>
      <span className="sr-only">{label}: </span>
      {children}
    </div>
  );
}

function Snapshot(props: { snapshot: DiskSnapshot | undefined; writtenBytes?: number | null }): ReactNode {
  const { snapshot, writtenBytes = null } = props;
  if (snapshot === undefined)
    return <span className="snapshots-empty">{writtenBytes === null ? 'none' : 'writing…'}</span>;
  const detail = `${bytes(snapshot.sizeBytes)}${writtenBytes === null ? '' : ', renewing…'}`;
  return <Block part="snapshot" heading={`up to ${count(snapshot.index)}`} detail={detail} />;
}

function Covered({
  name,
  part,
  isDown,
}: {
  name: keyof typeof REASONS;
  part: LogPart;
  isDown: boolean;
}): ReactNode {
  const size = part.bytes === null ? '' : `${bytes(part.bytes)} `;
  return (
    <Block
      part={isDown ? 'stored' : name}
      title={isDown ? rangeOf(part) : `${rangeOf(part)}. ${REASONS[name]}`}
      heading={entryCount(entriesIn(part))}
      detail={name === 'stored' || isDown ? 'only in files' : `${size}in memory`}
    />
  );
}

/** The block fills up as the next automatic snapshot approaches. */
function Tail({ tail, intervalBytes }: { tail: LogPart; intervalBytes: number | undefined }): ReactNode {
  const entries = entryCount(entriesIn(tail));
  const common = { part: 'tail', title: rangeOf(tail) };
  if (tail.bytes === null || intervalBytes === undefined)
    return <Block {...common} heading={entries} detail="size not reported" />;
  const heading = `${entries}, ${bytes(tail.bytes)}`;
  if (intervalBytes === 0) return <Block {...common} heading={heading} detail="no automatic snapshot" />;
  const leftBytes = intervalBytes - tail.bytes;
  const detail = leftBytes > 0 ? `next snapshot in ${bytes(leftBytes)}` : 'next snapshot is due';
  return <Block {...common} heading={heading} detail={detail} filled={tail.bytes / intervalBytes} />;
}

interface BlockProps {
  part: string;
  heading: string;
  detail: string;
  title?: string | undefined;
  /** The filled fraction of the block's width. */
  filled?: number;
}

function Block({ part, heading, detail, title, filled = 1 }: BlockProps): ReactNode {
  const style = { ['--filled' as string]: `${100 * Math.min(1, filled)}%` };
  return (
    <span className="snapshots-block" data-part={part} title={title} style={style}>
      <b>{heading}</b> <span>{detail}</span>
    </span>
  );
}

function rangeOf(part: LogPart): string | undefined {
  return entriesIn(part) === 0 ? undefined : `Index ${count(part.first)} to ${count(part.last)}`;
}
