// The Overview's drawing of a typed write, or of any log entry whose times are known.
import { memo } from 'react';
import type { ClientRequest } from '../../../analysis/model/client-request.ts';
import type { ClusterView } from '../../../analysis/model/cluster-view.ts';
import type { TypedWrite } from '../../../analysis/model/typed-write.ts';
import { drawWrite } from '../../../drawings/diagram/write-diagram.ts';
import { termAt } from '../../../drawings/logs/node-logs.ts';
import { timedLeader } from '../../../drawings/write/entry-life.ts';
import { writeOfRequest } from '../../../drawings/write/request-write.ts';
import {
  entryProgress,
  hasEntry,
  typedProgress,
  type WriteProgress,
} from '../../../drawings/write/write-progress.ts';
import type { TimedEntry } from '../../../drawings/write/write-stages.ts';
import { useCluster, useInterface, useIsSimulated, useView } from '../../hooks/panel-context.tsx';
import { useEntryHistory } from '../../hooks/use-entry.ts';
import { useLogs } from '../../hooks/use-logs.ts';
import { count, milliseconds } from '../../model/text/format.ts';
import type { WriteTarget } from '../../store/interface-store.ts';
import { LaneCanvas } from './lane-canvas.tsx';
import { writeLabels, writeNotes, writeTitle } from './write-text.ts';

/** Fills its parent. */
export function WriteView() {
  const target = useInterface(({ shownWrite }) => shownWrite);
  const json = useView((view) => {
    const write = view.writes?.findLast((each) => isTarget(each, target));
    return write && JSON.stringify(typedProgress(view, write));
  });
  if (json !== undefined) return <WriteDrawing json={json} />;
  if (target !== null && 'index' in target)
    return <EntryWrite key={`${target.index} ${target.term}`} {...target} />;
  return <p className="election-notice">A typed write, such as “set color blue”, appears here.</p>;
}

function isTarget(write: TypedWrite, target: WriteTarget | null): boolean {
  if (target === null) return true;
  return 'writeId' in target ? write.id === target.writeId : hasEntry(write, target.index, target.term);
}

function EntryWrite({ index, term, request }: { index: number; term: number; request?: ClientRequest }) {
  const logs = useLogs();
  const { entry, history, author } = useEntryHistory(logs, index, term, true);
  const json = useView((view) => {
    const write = request === undefined ? null : writeOfRequest(request);
    if (history === null || history.firstAt === null || request?.entry?.fate === 'replaced')
      return write && JSON.stringify(typedProgress(view, write));
    const log = logs.nodes.find((each) => index <= each.committedUpTo && termAt(each, index));
    let fate: TimedEntry['fate'] = log && (termAt(log, index) === term ? 'committed' : 'replaced');
    if (history.committed !== undefined) fate ??= 'committed';
    fate ??= request?.entry?.fate;
    const voters = hasSameVotersSince(view, index) ? logs.voters : [];
    const leaderId = timedLeader(history, author);
    return JSON.stringify(entryProgress(view, { index, term, history, leaderId, voters, fate }, write));
  });
  if (json !== null) return <WriteDrawing json={json} />;
  if (entry === undefined) return null;
  return <p className="election-notice">The times of entry {count(index)} are unavailable.</p>;
}

function hasSameVotersSince({ nodes }: ClusterView, index: number): boolean {
  return nodes
    .flatMap(({ status }) => status?.raft ?? [])
    .every((raft) => raft.configurationIndex <= index && raft.configuration.votersOutgoing.length === 0);
}

/** Takes the progress as JSON, which compares by value, so that an unrelated report causes no repaint. */
const WriteDrawing = memo(function WriteDrawing({ json }: { json: string }) {
  const progress: WriteProgress = JSON.parse(json);
  const { state, write } = progress;
  const isSimulated = useIsSimulated();
  const waitedSeconds = useCluster(({ view, pastAt }) =>
    write?.outcome === null ? Math.floor(((pastAt ?? view?.at ?? 0) - write.sentAt) / 1000) : 0,
  );
  return (
    <fieldset className="election" data-testid="write-sequence" data-state={state} aria-label="Write">
      <p className="election-title" translate="no">
        {writeTitle(progress)}{' '}
        <span className="font-normal text-dim">
          {writeNotes(progress)} {isSimulated ? 'The disks and the network are simulated.' : ''}
        </span>
      </p>
      <LaneCanvas
        draw={(frame) => drawWrite(progress, writeLabels(progress, waitedSeconds), frame)}
        describe={({ route, stage: { durationMs } }) =>
          durationMs === null ? route.label : `${route.label}: about ${milliseconds(durationMs)}`
        }
      />
    </fieldset>
  );
});
