// What a lesson has said, asked, done and found true.
import { Check, X } from 'lucide-react';
import type { LessonLine } from '../../../../engine/analysis/model/cluster-view.ts';
import { milliseconds } from '../../model/text/format.ts';
import { useActions } from '../../store/panel-context.tsx';

/** What was true when it was first looked at took no time. */
const AT_ONCE_MS = 10;

export function Line({ line, isOpen }: { line: LessonLine; isOpen: boolean }) {
  switch (line.kind) {
    case 'said':
      return <p className="lesson-said">{line.text}</p>;
    case 'question':
      return <Question question={line} isOpen={isOpen} />;
    case 'did':
      return (
        <p className="lesson-did" data-ok={line.ok}>
          <code>{line.line}</code>
          {line.reply === '' ? null : <span>{line.reply}</span>}
        </p>
      );
    case 'expected':
      return (
        <p className="lesson-expected" data-held={line.held}>
          {line.held ? (
            <Check size={13} aria-label="as expected" />
          ) : (
            <X size={13} aria-label="not as expected" />
          )}
          <span>
            {line.text}
            {line.held ? '' : `: ${line.instead}`}
          </span>
          {line.afterMs < AT_ONCE_MS ? null : (
            <span className="text-faint">{milliseconds(line.afterMs)}</span>
          )}
        </p>
      );
  }
}

function Question({
  question,
  isOpen,
}: {
  question: Extract<LessonLine, { kind: 'question' }>;
  isOpen: boolean;
}) {
  const actions = useActions();
  const { ask, options, chosen, answer } = question;
  return (
    <fieldset className="lesson-question">
      <legend>{ask}</legend>
      {options.map((option, position) => {
        const number = position + 1;
        const verdict =
          answer === null
            ? undefined
            : number === answer.option
              ? 'right'
              : number === chosen
                ? 'wrong'
                : undefined;
        return (
          <button
            key={option}
            type="button"
            className="lesson-option"
            disabled={!isOpen}
            aria-pressed={number === chosen}
            data-verdict={verdict}
            onClick={() => void actions.nextInLesson(number)}
          >
            <span className="text-faint">{number}</span> {option}
          </button>
        );
      })}
      {answer === null ? null : (
        <p className="lesson-because">
          <strong>{chosen === answer.option ? 'Right.' : `It is ${answer.option}.`}</strong> {answer.because}
        </p>
      )}
    </fieldset>
  );
}
