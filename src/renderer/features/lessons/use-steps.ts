// Moves through a lesson with buttons and keys. In a sandbox, Back undoes moves; on real nodes, it replays the recording.

import { useEffect, useRef, useState } from 'react';
import { type Choice, optionsOf } from '../../../analysis/model/choice.ts';
import {
  BEFORE_FIRST_STOP,
  hasRecordedWork,
  type LessonStop,
  type LessonView,
} from '../../../analysis/model/lesson-view.ts';
import { directionOf, isClickerKey } from '../../browser/clicker-keys.ts';
import { closeMenu, isPrompt, isTaken } from '../../browser/focus-console.ts';
import {
  useActions,
  useInterface,
  useMode,
  usePanel,
  useStateOf,
  useStoreOf,
  useTape,
} from '../../hooks/panel-context.tsx';
import { motionStore, skipMotion, useIsMotionPlaying } from '../../store/motion-store.ts';
import { pause } from '../../store/play-store.ts';
import type { StateDefinition } from '../../store/stores.ts';
import { type Forfeit, forfeitAt } from './forfeit.tsx';
import { useOffers } from './use-offers.ts';
import { useSecondPress } from './use-second-press.ts';

export interface Steps {
  /** While `isRunning`, this is the stop that the reader has just left. */
  stop: LessonStop;
  /** Whether the lesson's commands are running, or their motion has not ended. */
  isRunning: boolean;
  /** What the reader has chosen at `stop`. */
  choice: Choice | null;
  canAnswer: boolean;
  /** Whether `next` leaves the stop. At a question, it submits the selected options or keeps the recorded answer. */
  canContinue: boolean;
  canGoBack: boolean;
  back: () => void;
  next: () => void;
  /** Like `next`, but also passes an unanswered question, an unsolved challenge and a stalled step. */
  pass: () => void;
  /** Set while `pass` waits for a second press, because the reader would lose this. */
  pendingForfeit: Forfeit | null;
  /** Submits the selected options, and returns to the summary. */
  toSummary: () => Promise<void>;
  answer: (choice: number) => void;
}

export function useSteps(lesson: LessonView): Steps {
  const { tape } = usePanel();
  const actions = useActions();
  const mode = useMode();
  const isSandbox = mode.cluster === 'sandbox';
  const isPast = mode.time === 'past';
  const isPlaying = useIsMotionPlaying();
  const { stop, isRunning } = useShownStop(lesson.stop ?? BEFORE_FIRST_STOP, isPlaying);
  const replay = useReplay(lesson, isPast);
  const [chosen, setChosen] = useState<{ number: number; choice: Choice } | null>(null);
  const isMultiple = stop.prompt.kind === 'question' && stop.prompt.multiple === true;
  const choice =
    chosen?.number === stop.number && (isRunning || isPlaying || isMultiple) ? chosen.choice : null;
  const selected = optionsOf(choice);
  const canAnswer =
    lesson.waitsFor === 'answer' && !isPast && !isRunning && !isPlaying && stop.ownMoves === 0;
  const canSubmit = canAnswer && isMultiple && selected.length > 0;
  const forfeit = forfeitAt(stop.prompt, lesson, mode);
  const secondPress = useSecondPress(`${stop.number} ${isRunning}`);
  const isConfirmed = (): boolean => forfeit === null || secondPress.press();
  const steps: Steps = {
    stop,
    isRunning,
    choice,
    canAnswer,
    canContinue: canSubmit || lesson.waitsFor === 'next' || hasRecordedWork(lesson),
    canGoBack: isSandbox ? lesson.stop?.canGoBack === true : replay.canGoBack,
    back: () => {
      if (!steps.canGoBack) return;
      if (!isSandbox) return replay.back();
      pause();
      tape.live();
      void actions.backInLesson();
    },
    next: () => {
      if (isPast) return isSandbox ? tape.live() : replay.forward();
      pause();
      skipMotion();
      if (stop.ownMoves > 0) void actions.returnToLesson();
      else if (canSubmit) void actions.nextInLesson(selected);
      else if (!isPlaying && steps.canContinue) void actions.nextInLesson();
    },
    pass: () => {
      const { prompt, ownMoves } = stop;
      if (isPast || isPlaying || ownMoves > 0 || steps.canContinue) steps.next();
      else if (lesson.stall !== undefined) void actions.resolveLessonStall('skip');
      else if (canAnswer && isConfirmed()) void actions.nextInLesson('skip');
      else if (!isRunning && prompt.kind === 'challenge' && isConfirmed()) void actions.playSolution();
    },
    pendingForfeit: secondPress.isAsking ? forfeit : null,
    toSummary: async () => {
      if (!canSubmit || (await actions.nextInLesson(selected))) await actions.returnToSummary();
    },
    answer: (option) => {
      const toggled = selected.includes(option)
        ? selected.filter((each) => each !== option)
        : [...selected, option];
      setChosen({ number: stop.number, choice: isMultiple ? toggled : option });
      if (!isMultiple) void actions.nextInLesson(option);
    },
  };
  const { startFollowing } = useOffers(lesson);
  const hasEnded = stop.prompt.kind === 'end' && lesson.ended !== null && stop.ownMoves === 0;
  useKeys(steps, hasEnded && !isPast && !isRunning && !isPlaying ? startFollowing : null);
  return steps;
}

/** Keeps the previous stop until the picture shows the state that the new stop describes. */
function useShownStop(latest: LessonStop, isPlaying: boolean): Pick<Steps, 'stop' | 'isRunning'> {
  const [settled, setSettled] = useState(isPlaying ? BEFORE_FIRST_STOP : latest);
  const isReady = latest.prompt.kind !== 'running' && (!isPlaying || latest.ownMoves > 0);
  if (isReady && settled !== latest) setSettled(latest);
  if (isReady) return { stop: latest, isRunning: false };
  // After Back or Restart, the previous stop does not describe what is running.
  if (latest.number < settled.number)
    return { stop: { ...latest, prompt: { kind: 'running' } }, isRunning: true };
  return { stop: settled, isRunning: latest.prompt.kind === 'running' || latest.number !== settled.number };
}

/** When the running lesson waited for its reader. The times stay while an earlier moment is shown. */
const STOPS_STATE: StateDefinition<{ lessonStops: readonly number[] }> = { initial: { lessonStops: [] } };

/** Goes back and forth between the moments at which the lesson waited. */
function useReplay(lesson: LessonView, isPast: boolean) {
  const { tape } = usePanel();
  const store = useStoreOf(STOPS_STATE);
  const moments = useStateOf(STOPS_STATE, (state) => state.lessonStops);
  const shownAt = useTape(({ at }) => at);
  const { stop, at } = lesson;
  const isWaiting = stop !== undefined && stop.prompt.kind !== 'running';
  const number = stop?.number ?? 0;
  useEffect(() => {
    if (isPast) return;
    const known = store.getState().lessonStops.slice(0, number);
    if (isWaiting && number > 0) known[number - 1] = at + 1;
    store.setState({ lessonStops: known });
  }, [isPast, isWaiting, number, at, store]);
  const now = shownAt ?? (isWaiting ? at : Number.POSITIVE_INFINITY);
  const previous = moments.findLast((moment) => moment < now);
  return {
    canGoBack: previous !== undefined,
    back: () => {
      if (previous !== undefined) void tape.goTo(previous);
    },
    forward: () => {
      const following = moments.find((moment) => moment > now);
      if (following === undefined || following === moments.at(-1)) tape.live();
      else void tape.goTo(following);
    },
  };
}

/** Outside Present, these keys scroll or browse the command history. */
const SCROLL_KEYS: readonly string[] = ['ArrowUp', 'ArrowDown'];

/**
 * The arrow keys move between stops. In Present, they pass every stop, and 1 to 9 choose an answer. `startFollowing` is
 * set at the lesson's end, where Page Down calls it.
 */
function useKeys(
  { stop: { prompt }, canAnswer, back, next, pass, answer }: Steps,
  startFollowing: (() => Promise<void>) | null,
): void {
  const isPresenting = useInterface((state) => state.isPresenting);
  const optionCount = isPresenting && canAnswer && prompt.kind === 'question' ? prompt.options.length : 0;
  const motionEndedAt = useRef(Number.NEGATIVE_INFINITY);
  useEffect(
    () =>
      motionStore.subscribe(({ isPlaying }, before) => {
        if (before.isPlaying && !isPlaying) motionEndedAt.current = performance.now();
      }),
    [],
  );
  useEffect(() => {
    // Neither a held key nor the key that skipped the motion may pass a stop that has not been read.
    const isTooEarly = (event: KeyboardEvent) => event.repeat || event.timeStamp <= motionEndedAt.current;
    const isIgnored = (event: KeyboardEvent) =>
      isTooEarly(event) ||
      event.altKey ||
      event.ctrlKey ||
      event.metaKey ||
      isTaken(passesPrompt(event) ? null : event.target);
    const move = ({ key }: KeyboardEvent) => {
      if (directionOf(key) === 'back') back();
      else if (key === 'PageDown' && startFollowing !== null) void startFollowing();
      else if (isPresenting) pass();
      else next();
    };
    const onArrow = (event: KeyboardEvent) => {
      if (event.defaultPrevented || isIgnored(event) || isElsewhere(event.target)) return;
      if (directionOf(event.key) === undefined || (!isPresenting && SCROLL_KEYS.includes(event.key))) return;
      event.preventDefault();
      move(event);
    };
    // A clicker must work wherever the focus is, so its keys reach no other part of the window.
    const onClicker = (event: KeyboardEvent) => {
      if (!isPresenting || !isClickerKey(event)) return;
      event.preventDefault();
      event.stopPropagation();
      closeMenu();
      if (isPrompt(event.target)) event.target.blur();
      if (!isTooEarly(event)) move(event);
    };
    const onDigit = (event: KeyboardEvent) => {
      const choice = Number(event.key);
      if (!(choice >= 1 && choice <= optionCount) || isIgnored(event)) return;
      event.preventDefault();
      answer(choice);
    };
    document.addEventListener('keydown', onArrow);
    // Before the window's own handler, which gives all text to the console.
    document.addEventListener('keydown', onDigit, { capture: true });
    document.addEventListener('keydown', onClicker, { capture: true });
    return () => {
      document.removeEventListener('keydown', onClicker, { capture: true });
      document.removeEventListener('keydown', onArrow);
      document.removeEventListener('keydown', onDigit, { capture: true });
    };
  });
}

/** The prompt keeps the focus after a command. While it is empty, it reserves only the arrow keys. */
function passesPrompt({ target, key }: KeyboardEvent): boolean {
  return isPrompt(target) && target.value === '' && !key.startsWith('Arrow');
}

/** Whether the target is in another part of the window that uses the arrow keys. */
function isElsewhere(target: EventTarget | null): boolean {
  const part = target instanceof Element ? target.closest('[tabindex="0"]') : null;
  return part !== null && part.closest('.lesson') === null && !part.matches('button');
}
