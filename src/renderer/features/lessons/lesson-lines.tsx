// The lines of a lesson: texts, questions, commands and checked expectations.

import { Check, SkipForward, TriangleAlert, X } from 'lucide-react';
import { type Choice, choiceText, isCorrectChoice, optionsOf } from '../../../analysis/model/choice.ts';
import type { LessonLine } from '../../../analysis/model/cluster-view.ts';
import { parseExpectation } from '../../../shared/lessons/expectation.ts';
import { Prose } from '../../components/prose.tsx';
import { useInterface } from '../../hooks/panel-context.tsx';
import { milliseconds } from '../../model/text/format.ts';

/** What was true when it was first looked at took no time. */
const AT_ONCE_MS = 10;

type QuestionLine = Extract<LessonLine, { kind: 'question' }>;

export function expectationLabel(text: string): string {
  const parsed = parseExpectation(text);
  return 'error' in parsed ? text.replace(/^the /, 'The ') : parsed.label;
}

/** The explanations that were revealed after the line at `position`. */
export function Explanations({ lines, position }: { lines: readonly LessonLine[]; position: number }) {
  return lines.map((line, own) =>
    line.kind === 'question' && line.answer !== null && (line.answer.afterLine ?? own) === position ? (
      <Prose key={line.at} className="lesson-because">
        <strong>{verdictOf(line, line.answer.option)}</strong> {line.answer.because}
      </Prose>
    ) : null,
  );
}

function verdictOf({ chosen, options }: QuestionLine, correct: Choice): string {
  if (isCorrectChoice(chosen, correct)) return 'Correct.';
  return `${chosen === null ? '' : 'Not quite. '}The answer is "${choiceText(correct, options)}".`;
}

/** `isTimed` adds the time after which an expectation held. */
export function Line({ line, isTimed }: { line: LessonLine; isTimed: boolean }) {
  switch (line.kind) {
    case 'said':
      return <Prose className="lesson-said">{line.text}</Prose>;
    case 'question':
      return (
        <Question ask={line.ask} options={line.options} chosen={line.chosen} correct={line.answer?.option} />
      );
    case 'did':
      return (
        <p className="lesson-did" translate="no" data-ok={line.ok}>
          <code translate="no">{line.line}</code>
          {line.reply === '' ? null : <span>{line.reply}</span>}
        </p>
      );
    case 'expected': {
      // The lesson expects the violation, but a check mark would present it as a good result.
      const isViolation = line.held && /^\s*violates\s/i.test(line.text);
      return (
        <p
          className="lesson-expected"
          translate="no"
          data-held={line.held}
          data-skipped={line.isSkipped}
          data-violation={isViolation}
        >
          {isViolation ? (
            <TriangleAlert size={13} aria-label="Safety violation" />
          ) : line.held ? (
            <Check size={13} aria-label="Passed" />
          ) : line.isSkipped ? (
            <SkipForward size={13} aria-hidden />
          ) : (
            <X size={13} aria-label="Failed" />
          )}
          <span>
            {expectationLabel(line.text)}
            {line.held ? '' : line.isSkipped ? ' (skipped)' : `. Observed: ${line.instead}`}
          </span>
          {!isTimed || line.afterMs < AT_ONCE_MS || line.isSkipped ? null : (
            <span className="text-faint">{milliseconds(line.afterMs)}</span>
          )}
        </p>
      );
    }
  }
}

interface QuestionProps {
  ask: string;
  options: readonly string[];
  chosen: Choice | null;
  correct?: Choice | undefined;
  /** Without it, the options are disabled. */
  onChoose?: ((choice: number) => void) | undefined;
}

export function Question({ ask, options, chosen, correct, onChoose }: QuestionProps) {
  const hasKeys = useInterface(({ isPresenting }) => isPresenting) && onChoose !== undefined;
  const isChosen = (number: number): boolean => optionsOf(chosen).includes(number);
  const verdict = (number: number) =>
    optionsOf(correct).includes(number)
      ? 'right'
      : correct !== undefined && isChosen(number)
        ? 'wrong'
        : undefined;
  return (
    <fieldset className="lesson-question">
      <Prose as="legend">{ask}</Prose>
      {options.map((option, position) => (
        <Prose
          as="button"
          key={option}
          type="button"
          className="lesson-option"
          disabled={onChoose === undefined}
          aria-pressed={isChosen(position + 1)}
          data-verdict={verdict(position + 1)}
          onClick={() => onChoose?.(position + 1)}
        >
          {hasKeys ? (
            <kbd translate="no" className="kbd float-right ml-2">
              key {position + 1}
            </kbd>
          ) : null}{' '}
          {option}
        </Prose>
      ))}
    </fieldset>
  );
}
