// Everything that a lesson has said, asked and done so far, for its reader. It is part of the ClusterView, and so of the tape.

import { type Choice, optionsOf } from '../../analysis/model/choice.ts';
import {
  BEFORE_FIRST_STOP,
  type LessonLine,
  type LessonNotice,
  type LessonStop,
  type LessonView,
} from '../../analysis/model/lesson-view.ts';
import { type GoalResult, isOpen } from '../../analysis/model/work-summary.ts';
import { wallClockMs } from '../../cluster/local/wall-clock.ts';
import { hidesConditions, type Lesson } from '../../shared/lessons/lesson.ts';
import { repliedLines } from '../../shared/lessons/replied-lines.ts';
import type { LessonEvent, ScriptStop } from '../../shared/lessons/run-types.ts';
import { countStops, hiddenAt, scriptOf } from '../../shared/lessons/script.ts';
import type { GoalChecker } from './goal-result.ts';
import { gradeAnswers } from './grade-answers.ts';
import type { ReaderWork } from './reader-work.ts';
import type { WorkRecord } from './work-record.ts';

/** Pauses are at least a minute apart, so this covers more than the charts show. */
const CLIENT_PAUSES_MAX = 100;

export class LessonTranscript {
  readonly #work: ReaderWork | undefined;
  readonly #record: WorkRecord | undefined;
  readonly #onChange: (lesson: LessonView) => void;
  readonly #lesson: Lesson;
  #goals: readonly GoalResult[] = [];
  #view: LessonView;
  /** Whether the reader has seen the details, so that the next command replaces them. */
  #areDetailsSeen = false;
  #hasSkips = false;
  /** The step that began the lanes' period. */
  #periodStep = 0;
  /** The views that were shown after a skip. */
  readonly #afterSkip = new WeakSet<LessonView>();
  #isClosed = false;
  /** The steps whose question the reader has seen but not answered. Going back does not close one. */
  readonly #openQuestions = new Set<number>();

  /** Only a transcript with a `reader` has stops. `name` is that of a built-in lesson. */
  constructor(
    lesson: Lesson,
    onChange: (lesson: LessonView) => void,
    reader?: { name: string | null; work?: ReaderWork; onOwnCluster?: boolean },
  ) {
    const { title, about, steps } = lesson;
    this.#lesson = lesson;
    this.#onChange = onChange;
    this.#work = reader?.work;
    this.#record = reader?.work?.record;
    const nothing = { lines: [], waitsFor: null, ended: null };
    this.#view = { at: wallClockMs(), title, about, step: 1, steps: steps.length, ...nothing };
    if (lesson.labels !== undefined) this.#view.labels = lesson.labels;
    if (reader?.onOwnCluster) this.#view.onOwnCluster = true;
    const script = scriptOf(lesson);
    const stop: LessonStop = { ...BEFORE_FIRST_STOP, count: countStops(script), ...hiddenAt(script, -1) };
    this.show({ ...(reader && { stop }), ...(reader?.name && { name: reader.name }) });
  }

  get view(): LessonView {
    return this.#view;
  }

  add(event: LessonEvent): void {
    const at = wallClockMs();
    switch (event.type) {
      case 'said':
        this.#line(event.step, { at, kind: 'said', text: event.text });
        return;
      case 'asked': {
        const { ask, options } = event.question;
        this.#line(event.step, { at, kind: 'question', ask, options, chosen: null, answer: null });
        return;
      }
      case 'answered': {
        const { answer: option, because } = event.question;
        this.changeQuestion({ answer: { option, because, afterLine: this.#view.lines.length - 1 } });
        return;
      }
      case 'sent':
        this.#beginPeriod(event.step);
        return;
      case 'done': {
        this.#beginPeriod(event.step);
        const reply = repliedLines(event)
          .map(({ text }) => text)
          .join('\n');
        const { line, ok, receipt } = event;
        this.#line(
          event.step,
          { at: event.at, kind: 'did', line, ok, reply, ...(receipt && { receipt }) },
          at,
        );
        return;
      }
      case 'expected':
        this.#line(event.step, { at: event.at, kind: 'expected', ...event.outcome }, at);
    }
  }

  /** The view last changed just before the step's first command. */
  #beginPeriod(step: number): void {
    if (this.#lesson.steps[step - 1]?.period === undefined || step === this.#periodStep) return;
    this.#periodStep = step;
    this.#view = { ...this.#view, periodFrom: this.#view.at };
  }

  /** Waits for the reader before the first step. */
  showNotice(notice: LessonNotice): void {
    this.add({ step: 1, type: 'said', text: notice.text });
    this.stopAt({ number: 0, happened: null, prompt: { kind: 'note', ...notice }, upcoming: [] });
  }

  stopAt(stop: ScriptStop, canGoBack = false): void {
    const chosen = this.#view.lines.findLast((line) => line.kind === 'question')?.chosen ?? null;
    const prompt = stop.prompt.kind === 'answer' ? { ...stop.prompt, chosen } : stop.prompt;
    const canContinue = prompt.kind === 'challenge' ? prompt.solvedBy !== null : prompt.kind !== 'end';
    if (prompt.kind === 'question') this.#openQuestions.add(this.#view.step);
    this.#areDetailsSeen = true;
    this.changeStop(
      { ...stop, prompt, canGoBack },
      { waitsFor: prompt.kind === 'question' ? 'answer' : canContinue ? 'next' : null },
    );
  }

  /** Returns whether the reader can continue with `choice`, which it records, or else with the recorded answer. Throws if there is no such option. */
  accept(choice: Choice | 'skip' | undefined): boolean {
    const prompt = this.#view.stop?.prompt;
    if (prompt?.kind !== 'question') return this.#view.waitsFor !== null;
    if (choice === 'skip') {
      this.skipQuestion(false);
      return true;
    }
    const chosen = choice ?? this.#view.answering?.recorded ?? null;
    if (chosen === null) return false;
    if (Array.isArray(choice) && !prompt.multiple) throw new Error('This question takes only one option.');
    const unknown = optionsOf(chosen).find((number) => number > prompt.options.length);
    if (unknown !== undefined)
      throw new Error(`There is no option ${unknown}. Choose one from 1 to ${prompt.options.length}.`);
    this.#openQuestions.delete(this.#view.step);
    if (choice !== undefined) this.#record?.addAnswer(this.#view.step, choice);
    this.changeQuestion({ chosen });
    return true;
  }

  /** Passes the open question. While work is restored, it shows the recorded choice. */
  skipQuestion(isRestoring: boolean): void {
    const { step, stop } = this.#view;
    this.#openQuestions.delete(step);
    if (stop?.prompt.kind !== 'question') return;
    this.#record?.skip(step, 'question', isRestoring);
    if (isRestoring) this.changeQuestion({ chosen: this.#record?.answering(step).recorded ?? null });
  }

  /** Runs the grader on the recorded moves. The next change of the view includes the results. */
  async gradeGoals(check: GoalChecker | undefined): Promise<void> {
    if (check && this.#lesson.steps.some(({ challenge }) => challenge))
      this.#goals = await check(this.#lesson, this.#record?.placed.goals ?? {});
  }

  leaveStop(canGoBack = false): void {
    this.changeStop(
      { prompt: { kind: 'running' }, happened: null, upcoming: [], ownMoves: 0, canGoBack },
      { waitsFor: null },
    );
  }

  changeStop(changes: Partial<LessonStop>, others: Partial<LessonView> = {}): void {
    const { stop } = this.#view;
    this.show({ ...others, ...(stop && { stop: { ...stop, ...changes } }) });
  }

  /** A lesson in which the reader has skipped something has not held. */
  end(ended: NonNullable<LessonView['ended']>): void {
    const hasSkips = ended.held && this.#hasSkips;
    this.changeStop(
      { prompt: { kind: 'end' } },
      { ended: hasSkips ? { ...ended, held: false, hasSkips } : ended, waitsFor: null },
    );
  }

  noteClientPause(isPaused: boolean): void {
    const changes = [...(this.#view.clientPauses ?? []), { at: wallClockMs(), isPaused }];
    this.show({ clientPauses: changes.slice(-CLIENT_PAUSES_MAX) });
  }

  noteSkip(): void {
    this.#hasSkips = true;
  }

  /** Returns to an earlier view. */
  restore(view: LessonView): void {
    this.#hasSkips = this.#afterSkip.has(view);
    this.#view = view;
    if (view.stop?.prompt.kind === 'question') this.#openQuestions.add(view.step);
    this.#areDetailsSeen = true;
    this.show({});
  }

  /** No later change is published. */
  close(): void {
    this.#isClosed = true;
  }

  /** Changes the last question. */
  changeQuestion(changes: Partial<Extract<LessonLine, { kind: 'question' }>>): void {
    const position = this.#view.lines.findLastIndex(({ kind }) => kind === 'question');
    const question = this.#view.lines[position];
    if (question?.kind !== 'question') return;
    this.show({ lines: this.#view.lines.with(position, { ...question, ...changes }) });
  }

  show(changes: Partial<LessonView>, at = wallClockMs()): void {
    const hasOpenQuestion = this.#openQuestions.size > 0;
    this.#view = this.#withWork({
      ...this.#view,
      ...changes,
      ...this.#work?.describe(),
      at,
      hasOpenQuestion,
    });
    if (this.#hasSkips) this.#afterSkip.add(this.#view);
    if (!this.#isClosed) this.#onChange(this.#withoutSecrets(this.#view));
  }

  /** Removes hidden conditions, so that neither a window nor a recording receives them. */
  #withoutSecrets(view: LessonView): LessonView {
    const { stop } = view;
    if (stop?.prompt.kind !== 'challenge' || !hidesConditions(this.#lesson)) return view;
    return { ...view, stop: { ...stop, prompt: { ...stop.prompt, checks: [] } } };
  }

  /** Sets the fields that follow from the work record, which does not go back with the view. */
  #withWork({ answering: _, ...view }: LessonView): LessonView {
    const record = this.#record;
    if (record && view.waitsFor === 'answer') return { ...view, answering: record.answering(view.step) };
    if (!record || view.ended === null) return view;
    const summary = { answers: gradeAnswers(this.#lesson, record.placed), goals: this.#goals };
    const skippedGoals = this.#goals.filter(isOpen).length || undefined;
    return { ...view, summary, ended: { ...view.ended, skippedGoals } };
  }

  /** `toldAt`: a line may tell of an earlier moment, but the lesson has it from now on. */
  #line(step: number, line: LessonLine, toldAt = line.at): void {
    let { stop } = this.#view;
    if (stop !== undefined && (line.kind === 'did' || line.kind === 'expected')) {
      stop = { ...stop, details: [...(this.#areDetailsSeen ? [] : stop.details), line] };
      this.#areDetailsSeen = false;
    }
    this.show({ step, lines: [...this.#view.lines, line], ...(stop && { stop }) }, toldAt);
  }
}
