// The name and the outcome of a recorded test. They replace the health, because a test injects faults all the time.
import type { TestOutcome } from '../../../analysis/model/recording-line.ts';

const COLORS: Record<TestOutcome['result'], string> = {
  passed: 'text-good',
  failed: 'text-bad',
  unfinished: 'text-warn',
};

export function TestSummary({ title, outcome }: { title: string; outcome: TestOutcome | undefined }) {
  return (
    <p className="flex min-w-0 items-center gap-2 font-semibold" data-testid="test">
      <span className="truncate" title={title}>
        {title}
      </span>{' '}
      {outcome === undefined ? null : <span className={COLORS[outcome.result]}>{outcome.result}</span>}
    </p>
  );
}
