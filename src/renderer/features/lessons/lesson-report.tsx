// A rehearsal in a recording: its verdict and each step with its time. A click shows the cluster at that moment.
import { X } from 'lucide-react';
import type { LessonView } from '../../../analysis/model/cluster-view.ts';
import { tallyWords } from '../../../analysis/model/lesson-text.ts';
import { successText } from '../../../shared/lessons/success-text.ts';
import { Button, IconButton } from '../../components/button.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { usePanel, useTape } from '../../hooks/panel-context.tsx';
import { milliseconds } from '../../model/text/format.ts';
import { Explanations, Line } from './lesson-lines.tsx';

const STOPS_SHOWN_MAX = 5;

export function LessonReport({ lesson: { title, lines, ended } }: { lesson: LessonView }) {
  const { tape } = usePanel();
  const shown = useTape(({ at }) => lines.findLastIndex((line) => line.at <= (at ?? 0)));
  const start = lines[0]?.at ?? 0;
  const longestStops = (ended?.tally?.stops ?? [])
    .toSorted((left, right) => right.ms - left.ms)
    .slice(0, STOPS_SHOWN_MAX);
  const close = () => {
    const { recording } = tape.store.getState();
    if (recording !== null) tape.store.setState({ recording: { ...recording, lesson: null } });
  };
  return (
    <aside className="lesson" aria-label="Lesson report" data-testid="rehearsal">
      <header className="lesson-head">
        <h2 className="min-w-0 flex-1 truncate text-figure font-semibold">{title}</h2>
        <IconButton
          size="normal"
          name="Close"
          hint="Close the report"
          icon={<X size={15} />}
          onClick={close}
        />
      </header>
      <ScrollRegion label="Steps of the lesson" className="lesson-lines selectable">
        <p className="lesson-ending" data-held={ended?.held ?? false}>
          {ended === null
            ? 'The lesson did not finish.'
            : ended.held
              ? successText(lines.filter(({ kind }) => kind === 'expected').length, null)
              : ended.hasSkips
                ? 'Some checks were skipped.'
                : 'The lesson failed.'}
        </p>
        {ended?.tally === undefined ? null : <p>{tallyWords(ended.tally)}</p>}
        {longestStops.map(({ from, ms }) => (
          <Button key={from} onClick={() => void tape.goTo(from)}>
            No write acknowledged for {milliseconds(ms)}
          </Button>
        ))}
        <ol>
          {lines.map((line, position) => (
            <li
              // biome-ignore lint/suspicious/noArrayIndexKey: they do not change
              key={position}
              className="report-line"
              aria-current={position === shown ? 'step' : undefined}
            >
              <button type="button" className="report-time" onClick={() => void tape.goTo(line.at)}>
                {((line.at - start) / 1000).toFixed(1)} s
              </button>
              <div>
                <Line line={line} isTimed />
                <Explanations lines={lines} position={position} />
              </div>
            </li>
          ))}
        </ol>
      </ScrollRegion>
    </aside>
  );
}
