// The dialog that starts a lesson of the course or from a file, and the one that saves a draft.

import { Download, Eraser, FolderOpen } from 'lucide-react';
import { useState } from 'react';
import { pickFile } from '../../actions/files.ts';
import { Button } from '../../components/button.tsx';
import { Confirm } from '../../components/confirm.tsx';
import { Modal, ModalHeading } from '../../components/modal.tsx';
import { Prose } from '../../components/prose.tsx';
import { useActions, useCluster, useInterface, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { eraseProgress } from '../../store/lesson-progress.ts';
import { DraftDialog } from './draft-dialog.tsx';
import { Course } from './lesson-course.tsx';
import { useEndLesson } from './use-end-lesson.ts';
import { useLessons } from './use-lessons.ts';

export function LessonList() {
  return (
    <>
      <CourseDialog />
      <DraftDialog />
    </>
  );
}

function CourseDialog() {
  const { ui } = usePanel();
  const open = useInterface((state) => state.overlay === 'lessons');
  const isPage = useMode().host === 'page';
  const close = () => ui.setState({ overlay: null });
  if (!open) return null;
  return (
    <Modal onClose={close} className="lesson-list" translate="yes">
      <ModalHeading title="Lessons">
        The course follows the extended Raft paper, by Ongaro and Ousterhout, in a simulated sandbox. Storage,
        Applications and Operations run mostly on {isPage ? 'simulated nodes in real time' : 'real nodes'}, in
        a temporary cluster.
      </ModalHeading>
      <Lessons close={close} />
    </Modal>
  );
}

function Lessons({ close }: { close: () => void }) {
  const actions = useActions();
  const { cluster, tape } = usePanel();
  const endLesson = useEndLesson();
  const runningTitle = useCluster(() => (cluster.lesson?.ended === null ? cluster.lesson.title : null));
  const { lessons, error } = useLessons();
  const [isErasing, setErasing] = useState(false);
  const [pace, setPace] = useState('');
  const [isStarting, setStarting] = useState(false);
  const start = async (which: Parameters<typeof actions.startLesson>[0], isSandbox = false) => {
    const slower = pace === '' || isSandbox ? {} : { pace: Number(pace) };
    setStarting(true);
    tape.live();
    if (await actions.startLesson({ ...which, ...slower, replace: true })) close();
    setStarting(false);
  };
  const startFile = async (file: File) => {
    const text = await actions.readLessonFile(file);
    if (text !== null) await start({ text, fileName: file.name });
  };
  const erasure = {
    title: 'Erase your work?',
    description:
      'This erases your answers, moves, hints and completed lessons on this page, and closes the open lesson. Links that you have copied still contain your work.',
    confirm: 'Erase',
    onConfirm: (): void => {
      if (cluster.lesson !== null) void endLesson();
      eraseProgress();
      // The address would restore the work of a link on the next reload.
      if (location.hash.includes('work')) history.replaceState(null, '', location.href.replace(/#.*/s, ''));
    },
  };
  return (
    <>
      {error === null ? null : <Prose className="mt-3 text-bad">{error}</Prose>}
      <Course
        lessons={lessons}
        isDisabled={isStarting}
        onChoose={({ name, sandbox }) => void start({ name }, sandbox)}
      />
      {isErasing ? <Confirm confirmation={erasure} onClose={() => setErasing(false)} /> : null}
      <p role="status" translate="no" className="mb-1 min-h-4.5 truncate text-dim">
        {isStarting ? 'Starting…' : runningTitle === null ? '' : `Starting a lesson ends "${runningTitle}".`}
      </p>
      <div className="flex flex-wrap items-center gap-2">
        <Button onClick={() => pickFile((file) => void startFile(file), '.yaml,.yml')}>
          <FolderOpen size={13} /> Open a file…
        </Button>
        <Button onClick={() => void actions.saveLesson()}>
          <Download size={13} /> Save console commands
        </Button>
        <Button onClick={() => setErasing(true)}>
          <Eraser size={13} /> Erase my work…
        </Button>
        <label
          className="ml-auto flex items-center gap-2 whitespace-nowrap text-dim"
          title="For lessons that run in real time, except drills"
        >
          Cluster speed
          <select className="field min-w-0" value={pace} onChange={(event) => setPace(event.target.value)}>
            <option value="">Lesson default</option>
            <option value="1">Real time</option>
            <option value="5">5 times slower</option>
            <option value="20">20 times slower (shows each vote)</option>
            <option value="50">50 times slower</option>
          </select>
        </label>
        <Button onClick={close}>Close</Button>
      </div>
    </>
  );
}
