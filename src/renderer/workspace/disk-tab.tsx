// The Disk tab: the component of each subject, and the buttons that choose one.
import { type ComponentType, createElement } from 'react';
import { DISK_SUBJECT_IDS, DISK_SUBJECTS, type DiskSubjectId } from '../../shared/disk-subjects.ts';
import { hasDiskFiles, profileOfMode } from '../../shared/mode.ts';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { useInterface, useMode, usePanel } from '../hooks/panel-context.tsx';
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
  const reason = profileOfMode(mode).unsupported.entries;
  if (!useHasLogs() && reason !== undefined) return <p className="p-4 text-center text-dim">{reason}.</p>;
  return hasDiskFiles(mode) && mode.time !== 'past' ? <DiskPanel /> : <LogPanel />;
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
