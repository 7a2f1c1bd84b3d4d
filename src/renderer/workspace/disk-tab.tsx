// The Disk tab: the component of each subject, and the buttons that choose one.
import { type ComponentType, createElement } from 'react';
import { CAUSE_IS_HIDDEN } from '../../shared/console/refusal.ts';
import { DISK_SUBJECT_IDS, DISK_SUBJECTS, type DiskSubjectId } from '../../shared/disk-subjects.ts';
import { hasDiskFiles, profileOfMode } from '../../shared/mode.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { useInterface, useMode, usePanel, useView } from '../hooks/panel-context.tsx';
import { useHasLogs } from '../hooks/use-logs.ts';
import { showDiskSubject } from '../store/interface-store.ts';
import { SubjectButtons } from './subject-buttons.tsx';

const DiskPanel = deferred('DiskPanel');
const LogPanel = deferred('LogPanel');

const BODIES: Record<DiskSubjectId, ComponentType> = {
  disk: Records,
  'group-commit': deferred('GroupCommitView'),
  snapshots: deferred('SnapshotsView'),
};

export function DiskTab() {
  const subject = useInterface(({ diskSubject }) => diskSubject);
  return <DrawingGuard key={subject}>{createElement(BODIES[subject])}</DrawingGuard>;
}

/** Shows the nodes' files, or their log entries where there are no files. */
function Records() {
  const mode = useMode();
  const isConcealed = useView((view) => view.isConcealed);
  const reason = profileOfMode(mode).unsupported.entries;
  if (!useHasLogs() && reason !== undefined) return <p className="p-4 text-center text-dim">{reason}.</p>;
  if (!hasDiskFiles(mode) || mode.time === 'past') return <LogPanel />;
  return isConcealed ? <p className="p-4 text-center text-dim">{CAUSE_IS_HIDDEN}</p> : <DiskPanel />;
}

export function DiskActions() {
  const { ui } = usePanel();
  const subject = useInterface(({ diskSubject }) => diskSubject);
  return (
    <SubjectButtons
      subjects={DISK_SUBJECT_IDS}
      current={subject}
      labelOf={(id) => DISK_SUBJECTS[id].label}
      onChoose={(id) => showDiskSubject(ui, id)}
    />
  );
}
