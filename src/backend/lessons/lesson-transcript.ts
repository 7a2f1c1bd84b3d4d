// Everything that a lesson has said, asked and done so far, for its reader. It is part of the ClusterView, and so of the tape.

import type { LessonLine, LessonView } from '../../../engine/analysis/model/cluster-view.ts';
import { wallClockMs } from '../../../engine/cluster/local/wall-clock.ts';
import type { Lesson } from '../../shared/lessons/lesson.ts';
import { repliedLines } from '../../shared/lessons/replied-lines.ts';
import type { LessonEvent } from '../../shared/lessons/run-lesson.ts';

export class LessonTranscript {
  readonly #onChange: (lesson: LessonView) => void;
  #view: LessonView;

  constructor({ title, about, steps }: Lesson, onChange: (lesson: LessonView) => void) {
    this.#onChange = onChange;
    const nothing = { lines: [], waitsFor: null, ended: null };
    this.#view = { at: wallClockMs(), title, about, step: 1, steps: steps.length, ...nothing };
    this.show({});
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
      case 'done': {
        const reply = repliedLines(event)
          .map(({ text }) => text)
          .join('\n');
        this.#line(event.step, { at: event.at, kind: 'did', line: event.line, ok: event.ok, reply }, at);
        return;
      }
      case 'expected':
        this.#line(event.step, { at: event.at, kind: 'expected', ...event.outcome }, at);
    }
  }

  /** Changes the last question. */
  changeQuestion(changes: Partial<Extract<LessonLine, { kind: 'question' }>>): void {
    const position = this.#view.lines.findLastIndex(({ kind }) => kind === 'question');
    const question = this.#view.lines[position];
    if (question?.kind !== 'question') return;
    this.show({ lines: this.#view.lines.with(position, { ...question, ...changes }) });
  }

  show(changes: Partial<LessonView>, at = wallClockMs()): void {
    this.#view = { ...this.#view, ...changes, at };
    this.#onChange(this.#view);
  }

  /** `toldAt`: a line may tell of an earlier moment, but the lesson has it from now on. */
  #line(step: number, line: LessonLine, toldAt = line.at): void {
    this.show({ step, lines: [...this.#view.lines, line] }, toldAt);
  }
}
