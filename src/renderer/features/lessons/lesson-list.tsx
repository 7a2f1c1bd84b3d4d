// The course: the built-in lessons in order, with the completed ones marked. It also opens lesson files.

import { Check, Download, FolderOpen } from 'lucide-react';
import { Dialog } from 'radix-ui';
import { useEffect, useRef, useState } from 'react';
import type { LessonBrief } from '../../../shared/contract.ts';
import { Button } from '../../components/button.tsx';
import { focusInPage, scrollInPage } from '../../components/host-page.ts';
import { Modal } from '../../components/modal.tsx';
import { Prose } from '../../components/prose.tsx';
import { pickFile } from '../../store/files.ts';
import { useActions, useCluster, useInterface, useMode, usePanel } from '../../store/panel-context.tsx';
import { takenLessons } from './taken-lessons.ts';
import { useEndLesson } from './use-end-lesson.ts';
import { useLessons } from './use-lessons.ts';

export function LessonList() {
  const { ui } = usePanel();
  const open = useInterface((state) => state.overlay === 'lessons');
  const isPage = useMode().host === 'page';
  const close = () => ui.setState({ overlay: null });
  if (!open) return null;
  return (
    <Modal onClose={close} className="lesson-list" translate="yes">
      <Dialog.Title className="text-figure font-semibold">Lessons</Dialog.Title>
      <Dialog.Description className="mt-1 text-dim">
        The course follows the Raft paper in a simulated sandbox, one message at a time. The last two sections
        cover storage and failures, mostly on{' '}
        {isPage ? 'simulated nodes that run in real time' : 'real nodes'}.
      </Dialog.Description>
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
  const list = useRef<HTMLDivElement>(null);
  const [failure, setFailure] = useState<string | null>(null);
  const taken = takenLessons();
  const [pace, setPace] = useState('');
  const [isStarting, setStarting] = useState(false);
  // While a temporary cluster is shown, the size of the user's cluster is unknown.
  const ownNodes = useCluster(({ info, view }) => (info?.isStandIn ? undefined : view?.nodes.length));
  useEffect(() => {
    if (lessons.length === 0) return;
    const next = list.current?.querySelector<HTMLElement>('[data-next="true"]');
    focusInPage(next);
    scrollInPage(next);
  }, [lessons]);
  const start = async (which: Parameters<typeof actions.startLesson>[0], isSandbox = false) => {
    const slower = pace === '' || isSandbox ? {} : { pace: Number(pace) };
    setStarting(true);
    tape.live();
    const ending = runningTitle === null || endLesson();
    // The end of a temporary cluster replaces this component and its bridge, so both requests must be sent now.
    const isFree = cluster.store.getState().info?.isStandIn === true || (await ending);
    if (isFree && (await actions.startLesson({ ...which, ...slower }))) close();
    setStarting(false);
  };
  const startFile = async (file: File) => {
    const text = await actions.readLessonFile(file);
    if (text === null) return;
    // An invalid file must not end the running lesson.
    const problem = runningTitle === null ? null : await parseError(text);
    setFailure(problem);
    if (problem === null) await start({ text });
  };
  const isTaken = ({ name, title }: LessonBrief) => taken.includes(name) || taken.includes(title);
  const upNext = lessons.find((lesson) => !isTaken(lesson) && lesson.refusal === null);
  const choice = (lesson: LessonBrief) => {
    const { name, sandbox, title, about, nodes, refusal } = lesson;
    return (
      <li key={name}>
        <button
          type="button"
          className="lesson-choice"
          data-lesson={name}
          data-next={lesson === upNext}
          disabled={refusal !== null || isStarting}
          onClick={() => void start({ name }, sandbox)}
        >
          <span className="lesson-number" translate="no" data-taken={isTaken(lesson)}>
            {isTaken(lesson) ? <Check size={14} aria-label="Completed" /> : lessons.indexOf(lesson) + 1}
          </span>
          <span className="font-semibold">{title}</span>
          <Prose as="span" className="text-small text-accent">
            {lesson === upNext ? 'Up next' : ''}
          </Prose>
          <Prose as="span" className="col-span-2 text-dim">
            {about}
          </Prose>
          {refusal !== null ? (
            <Prose as="span" className="col-span-2 text-dim">
              Unavailable: {refusal}.
            </Prose>
          ) : !sandbox && (ownNodes ?? nodes) !== nodes ? (
            <Prose as="span" className="col-span-2 text-dim">
              Runs on a temporary {nodes}-node cluster.
            </Prose>
          ) : null}
        </button>
      </li>
    );
  };
  const section = (heading: string) => {
    const members = lessons.filter((lesson) => lesson.section === heading);
    return (
      <section key={heading} aria-label={heading} className="not-first:mt-4">
        <div className="mb-1.5 flex items-baseline gap-2">
          <Prose as="h3" className="text-title font-semibold">
            {heading}
          </Prose>
          <Prose as="span" className="text-dim">
            {members.filter(isTaken).length} of {members.length} completed
          </Prose>
          {members.some(({ sandbox }) => !sandbox) ? (
            <label className="ml-auto flex items-center gap-2 whitespace-nowrap text-dim">
              Cluster speed
              <select
                className="field min-w-0"
                value={pace}
                onChange={(event) => setPace(event.target.value)}
              >
                <option value="">Lesson default</option>
                <option value="1">Real time</option>
                <option value="5">5 times slower</option>
                <option value="20">20 times slower (shows each vote)</option>
                <option value="50">50 times slower</option>
              </select>
            </label>
          ) : null}
        </div>
        <ol>{members.map(choice)}</ol>
      </section>
    );
  };
  return (
    <>
      {(failure ?? error) === null ? null : <Prose className="mt-3 text-bad">{failure ?? error}</Prose>}
      <div ref={list} className="lesson-course" data-testid="lessons">
        {[...new Set(lessons.map((lesson) => lesson.section))].map(section)}
      </div>
      <p role="status" translate="no" className="mb-2 min-h-5 truncate text-dim">
        {isStarting ? 'Starting…' : runningTitle === null ? '' : `Starting a lesson ends "${runningTitle}".`}
      </p>
      <div className="flex flex-wrap items-center gap-2">
        <Button onClick={() => pickFile((file) => void startFile(file), '.yaml,.yml')}>
          <FolderOpen size={13} /> Open a file…
        </Button>
        <Button onClick={() => void actions.saveLesson()}>
          <Download size={13} /> Save console commands
        </Button>
        <Button className="ml-auto" onClick={close}>
          Close
        </Button>
      </div>
    </>
  );
}

/** Returns why the text is not a valid lesson, or null if it is. */
async function parseError(text: string): Promise<string | null> {
  const { parseLesson } = await import('../../../shared/lessons/parse-lesson.ts');
  try {
    parseLesson(text);
    return null;
  } catch (error) {
    return (error as Error).message;
  }
}
