// Explains why a lesson cannot continue by itself. The panel's footer holds Retry and Skip.

import type { LessonStall } from '../../../analysis/model/cluster-view.ts';
import { Prose } from '../../components/prose.tsx';
import { ScrollRegion } from '../../components/scroll-region.tsx';
import { expectationLabel } from './lesson-lines.tsx';

export function StallNotice({ stall }: { stall: LessonStall }) {
  const { title, details, advice } = describe(stall);
  return (
    <ScrollRegion label="Lesson notice" className="lesson-stall selectable">
      <div role="status" data-testid="lesson-stall">
        <Prose as="strong">{title}</Prose>
        {[...new Set(details)].map((detail) => (
          <Prose key={detail}>{detail}</Prose>
        ))}
        <Prose className="text-dim">{advice}</Prose>
      </div>
    </ScrollRegion>
  );
}

function describe(stall: LessonStall): { title: string; details: readonly string[]; advice: string } {
  const waiting = 'The machine may be busy. The lesson keeps waiting.';
  switch (stall.kind) {
    case 'start':
      return { title: 'The cluster is not ready yet', details: [], advice: waiting };
    case 'command':
      return {
        title: `The command "${stall.line}" failed`,
        details: [stall.error],
        advice: 'Retry runs the command again. Skip continues without it.',
      };
    case 'hidden':
      return {
        title: stall.isWaiting
          ? 'This step is taking longer than expected'
          : 'This step had an unexpected result',
        details: ['The details would reveal the cause, so they are hidden.'],
        advice: stall.isWaiting ? waiting : 'Retry tries again. Skip continues, but the symptoms may differ.',
      };
    case 'expectations':
      return {
        title: stall.isWaiting
          ? 'This step is taking longer than expected'
          : 'This step had an unexpected result',
        details: stall.unmet.map(
          ({ text, instead }) =>
            `Expected: ${expectationLabel(text)}. Observed: ${instead.replace(/\.$/, '')}.`,
        ),
        advice: stall.isWaiting ? waiting : 'Retry checks again. Skip continues with the next step.',
      };
  }
}
