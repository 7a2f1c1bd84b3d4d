// The running lesson, in the place of the inspector. The arrow keys go through its steps: at an earlier one, the whole window
// shows that moment again.
import { ArrowLeft, ArrowRight, History, LoaderCircle, Maximize2, Minimize2, X } from 'lucide-react';
import { useEffect, useRef } from 'react';
import type { LessonLine, LessonView } from '../../../../engine/analysis/model/cluster-view.ts';
import { tallyWords } from '../../../../engine/analysis/model/lesson-text.ts';
import { Button, IconButton } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { useActions, useCluster, useInterface, usePanel } from '../../store/panel-context.tsx';
import { isTaken } from '../top-bar/shortcuts.ts';
import { Line } from './lesson-lines.tsx';
import { rememberLesson } from './taken-lessons.ts';

export function LessonPanel({ lesson }: { lesson: LessonView }) {
  const scroller = useRef<HTMLElement>(null);
  const count = lesson.lines.length;
  const step = useSteps(lesson);
  useAnswerKeys(lesson);
  const hasEnded = lesson.ended !== null;
  useEffect(() => {
    const element = scroller.current;
    if (element !== null && (count > 0 || hasEnded)) element.scrollTop = element.scrollHeight;
  }, [count, hasEnded]);
  const answered = lesson.lines.filter((line) => line.kind === 'question' && line.answer !== null).length;
  useEffect(() => {
    // The answer appears at its question, above the lines that came after it.
    const answer =
      answered === 0 ? undefined : [...(scroller.current?.querySelectorAll('.lesson-question') ?? [])].at(-1);
    answer?.scrollIntoView?.({ block: 'start' });
  }, [answered]);
  useEffect(() => {
    if (lesson.ended?.held) rememberLesson(lesson.title);
  }, [lesson]);
  return (
    <aside className="lesson" aria-label="Lesson" data-testid="lesson">
      <LessonHead lesson={lesson} />
      <ScrollRegion ref={scroller} label="The lesson so far" className="lesson-lines selectable">
        {count === 0 && !hasEnded ? (
          <p className="text-dim">The cluster gets ready: one leads, all follow.</p>
        ) : null}
        {lesson.lines.map((line, position) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: lines are only added
          <Line key={position} line={line} isOpen={lesson.waitsFor === 'answer' && position === count - 1} />
        ))}
        {lesson.ended === null ? null : <Ending lesson={lesson} />}
      </ScrollRegion>
      <footer className="lesson-foot">
        <IconButton
          kind="quiet"
          name="Back"
          hint="Back (←)"
          icon={<ArrowLeft size={15} />}
          onClick={step.back}
        />
        <span className="text-faint">
          {lesson.step} of {lesson.steps}
        </span>
        <NextButton lesson={lesson} onNext={step.next} />
      </footer>
    </aside>
  );
}

function LessonHead({ lesson }: { lesson: LessonView }) {
  const { ui } = usePanel();
  const isLarge = useInterface((state) => state.isPresenting);
  const endLesson = useEndLesson();
  return (
    <header className="lesson-head">
      <h2 className="min-w-0 flex-1 truncate text-figure font-semibold">{lesson.title}</h2>
      <IconButton
        kind="quiet"
        name={isLarge ? 'Leave presenter mode' : 'Presenter mode'}
        hint={isLarge ? 'Back to the usual size' : 'Large, for the last row of a room'}
        icon={isLarge ? <Minimize2 size={14} /> : <Maximize2 size={14} />}
        onClick={() => ui.setState({ isPresenting: !isLarge })}
      />
      <IconButton
        kind="quiet"
        name="End the lesson"
        hint="End the lesson; what it broke is healed"
        icon={<X size={15} />}
        onClick={endLesson}
      />
    </header>
  );
}

function useEndLesson(): () => void {
  const { ui } = usePanel();
  const actions = useActions();
  return () => {
    ui.setState({ isPresenting: false });
    void actions.endLesson();
  };
}

function NextButton({ lesson, onNext }: { lesson: LessonView; onNext: () => void }) {
  const endLesson = useEndLesson();
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  if (isPast) {
    return (
      <Button kind="primary" onClick={onNext}>
        Go on <ArrowRight size={14} />
      </Button>
    );
  }
  if (lesson.ended !== null) return <Button onClick={endLesson}>Close</Button>;
  if (lesson.waitsFor === null) {
    return (
      <Button disabled>
        <LoaderCircle size={13} className="animate-spin" /> Watch
      </Button>
    );
  }
  return (
    <Button kind="primary" disabled={lesson.waitsFor === 'answer'} onClick={onNext}>
      {lesson.waitsFor === 'answer' ? 'Choose an answer' : 'Go on'} <ArrowRight size={14} />
    </Button>
  );
}

/** Goes back and forth between the texts and questions. Forward from the last one continues the lesson. */
function useSteps(lesson: LessonView): { back: () => void; next: () => void } {
  const { tape, ui } = usePanel();
  const actions = useActions();
  const stops = useInterface((state) => state.lessonStops);
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  useEffect(() => {
    if (!isPast) ui.setState({ lessonStops: stopsOf(lesson) });
  }, [isPast, lesson, ui]);
  const back = () => {
    const now = tape.store.getState().at ?? stops.at(-1) ?? 0;
    const at = stops.findLast((stop) => stop < now);
    if (at !== undefined) void tape.goTo(at);
  };
  const next = () => {
    const now = tape.store.getState().at;
    const at = now === null ? undefined : stops.find((stop) => stop > now);
    if (now === null) {
      if (lesson.waitsFor === 'next') void actions.nextInLesson();
    } else if (at === undefined || at === stops.at(-1)) tape.live();
    else void tape.goTo(at);
  };
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      // A key that is held down would go through steps that nobody has read.
      if (event.defaultPrevented || event.repeat || isTaken(event.target) || isElsewhere(event.target))
        return;
      if (event.altKey || event.ctrlKey || event.metaKey) return;
      if (event.key === 'ArrowRight' || event.key === 'PageDown') next();
      else if (event.key === 'ArrowLeft' || event.key === 'PageUp') back();
      else return;
      event.preventDefault();
    };
    document.addEventListener('keydown', onKey);
    return () => document.removeEventListener('keydown', onKey);
  });
  return { back, next };
}

/** In presenter mode there is no console to take them, and a clicker has no pointer: 1 to 9 choose an answer. */
function useAnswerKeys({ waitsFor, lines }: LessonView): void {
  const actions = useActions();
  const isPast = useCluster(({ pastAt }) => pastAt !== null);
  const isOpen = useInterface((state) => state.isPresenting) && !isPast && waitsFor === 'answer';
  const question = lines.at(-1);
  const count = isOpen && question?.kind === 'question' ? question.options.length : 0;
  useEffect(() => {
    const onKey = (event: KeyboardEvent) => {
      const choice = Number(event.key);
      if (!(choice >= 1 && choice <= count) || event.repeat || isTaken(event.target)) return;
      if (event.altKey || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      void actions.nextInLesson(choice);
    };
    // Before the window's own keyboard, which gives all text to the console.
    document.addEventListener('keydown', onKey, { capture: true });
    return () => document.removeEventListener('keydown', onKey, { capture: true });
  }, [count, actions]);
}

/** In a part that the keys scroll or step through, and that is not the lesson. */
function isElsewhere(target: EventTarget | null): boolean {
  const part = target instanceof Element ? target.closest('[tabindex="0"]') : null;
  return part !== null && part.closest('.lesson') === null && !part.matches('button');
}

/** Each moment at which the reader was asked to go on; the last one is now. */
function stopsOf({ lines }: LessonView): readonly number[] {
  const isStop = ({ kind }: LessonLine) => kind === 'said' || kind === 'question';
  const stops = lines.filter(isStop).map(({ at }) => at + 1);
  const last = lines.at(-1);
  return last === undefined || isStop(last) ? stops : [...stops, Number.POSITIVE_INFINITY];
}

function Ending({ lesson: { ended, lines } }: { lesson: LessonView }) {
  const { tape } = usePanel();
  if (ended === null) return null;
  if (!ended.held) {
    const isMarked = lines.some((line) => line.kind === 'expected' && !line.held);
    return (
      <p className="lesson-ending" data-held="false">
        {ended.why ??
          (isMarked
            ? 'The cluster did something else than the lesson expects: the line marked ✗ says what. The tape shows when.'
            : 'The last command was refused.')}
      </p>
    );
  }
  const questions = lines.filter((line) => line.kind === 'question');
  const wrong = questions.filter(({ chosen, answer }) => chosen !== answer?.option);
  return (
    <div className="lesson-ending" data-held="true">
      That was it.
      {questions.length === 0
        ? ''
        : ` You foresaw ${questions.length - wrong.length} of ${questions.length}.`}
      {wrong.map((question) => (
        <Button
          key={question.at}
          // What the lesson did next gave the answer.
          onClick={() =>
            void tape.goTo(
              lines.find(({ kind, at }) => kind === 'did' && at > question.at)?.at ?? question.at,
            )
          }
        >
          <History size={13} /> Watch again: {question.ask}
        </Button>
      ))}
      {ended.tally === undefined ? null : (
        <p className="mt-2 font-normal text-dim">{tallyWords(ended.tally)}</p>
      )}
    </div>
  );
}
