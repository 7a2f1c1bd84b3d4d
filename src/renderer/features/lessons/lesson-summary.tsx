// Lists each question and goal of a finished lesson as it will be graded.
import { History } from 'lucide-react';
import { choiceText } from '../../../analysis/model/choice.ts';
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import {
  type AnswerResult,
  answerText,
  GOAL_TEXT,
  type GoalResult,
  isOpen,
  SOLUTION_TEXT,
} from '../../../analysis/model/work-summary.ts';
import { Button } from '../../components/button.tsx';
import { Prose } from '../../components/prose.tsx';
import { useMode, usePanel } from '../../hooks/panel-context.tsx';

const GOAL_CHANGED =
  'The lesson or its checks have changed, and your earlier moves do not reach this goal. Solve it again, or leave these moves for your teacher to review.';

export function Summary({ lesson: { summary, lines } }: { lesson: LessonView }) {
  const { tape, actions } = usePanel();
  const { cluster, time } = useMode();
  const questions = lines.filter((line) => line.kind === 'question');
  // Only the transcript has the texts with their variables filled in.
  const answers = questions.flatMap(({ ask, options }, index): AnswerResult[] => {
    const graded = summary?.answers[index];
    return graded ? [{ ...graded, ask, options }] : [];
  });
  const items = [...answers, ...(summary?.goals ?? [])].sort((left, right) => left.step - right.step);
  if (items.length === 0) return null;
  const canReturn = cluster === 'sandbox' && time !== 'past';
  // The first command after a question shows its answer.
  const replay = (askedAt: number) =>
    tape.goTo(lines.find(({ kind, at }) => kind === 'did' && at > askedAt)?.at ?? askedAt);
  const review = (item: AnswerResult) => {
    const number = answers.indexOf(item) + 1;
    const question = questions[number - 1];
    return item.result === 'correct' || !question?.answer ? null : (
      <details className="lesson-aside">
        <summary>Review question {number}</summary>
        <Prose className="lesson-because my-1">
          <strong>{choiceText(question.answer.option, question.options)}.</strong> {question.answer.because}
        </Prose>
        {cluster === 'sandbox' ? null : (
          <Button onClick={() => void replay(question.at)}>
            <History size={13} /> Replay question {number}
          </Button>
        )}
      </details>
    );
  };
  return (
    <>
      {answers.some(({ correct }) => correct !== null) ? (
        <Prose className="lesson-lead">{scoreText(answers)}</Prose>
      ) : null}
      <ol className="my-1 grid gap-3" data-testid="lesson-summary">
        {items.map((item) => (
          <li key={item.step} data-result={item.result}>
            <Prose className="lesson-aside">{'ask' in item ? item.ask : `Goal: ${item.goal}`}</Prose>
            <Prose className={['correct', 'reached', 'recorded'].includes(item.result) ? '' : 'text-warn'}>
              {'ask' in item ? answerText(item) : goalText(item)}
            </Prose>
            {item.result === 'needsReview' ? (
              <Prose className="lesson-aside">{'ask' in item ? item.reason : GOAL_CHANGED}</Prose>
            ) : null}
            {'ask' in item ? review(item) : <Attempts attempts={item.attempts} />}
            {canReturn && (isOpen(item) || item.result === 'recorded') ? (
              <Button size="small" onClick={() => void actions.backInLesson({ step: item.step })}>
                {'ask' in item ? 'Return to the question' : 'Return to the goal'}
              </Button>
            ) : null}
          </li>
        ))}
      </ol>
    </>
  );
}

function Attempts({ attempts = [] }: { attempts: GoalResult['attempts'] }) {
  return attempts.map(({ goal, moves }, index) => (
    // biome-ignore lint/suspicious/noArrayIndexKey: attempts have no identity, and the list is replaced as a whole.
    <div key={index} className="my-1">
      <Prose className="lesson-aside">
        {goal === null ? 'Your earlier moves:' : `Your moves for: ${goal}`}
      </Prose>
      <pre className="lesson-aside whitespace-pre-wrap wrap-anywhere font-mono" translate="no">
        {moves.join('\n')}
      </pre>
    </div>
  ));
}

function scoreText(answers: readonly AnswerResult[]): string {
  if (answers.every(({ result }) => result === 'skipped'))
    return answers.length === 1 ? '1 question skipped.' : `${answers.length} questions skipped.`;
  return `${answers.filter(({ result }) => result === 'correct').length} of ${answers.length} correct.`;
}

function goalText({ result, solution }: GoalResult): string {
  return solution === 'unseen' ? GOAL_TEXT[result] : `${GOAL_TEXT[result]}: ${SOLUTION_TEXT[solution]}`;
}
