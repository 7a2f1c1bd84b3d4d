// Asks the reader whether stored work that the page cannot attribute belongs to the open lesson.
import type { LessonView } from '../../../analysis/model/lesson-view.ts';
import { Button } from '../../components/button.tsx';
import { Prose } from '../../components/prose.tsx';
import { useActions } from '../../hooks/panel-context.tsx';
import { Part } from './lesson-part.tsx';

const ORIGIN_TEXT = {
  release: 'Stored by an earlier version',
  page: 'From a page at another address',
  link: 'Changed after opening a link',
};

export function EarlierWork({ offers }: { offers: NonNullable<LessonView['offers']> }) {
  const actions = useActions();
  return (
    <div className="mb-4" data-testid="earlier-work">
      <Part label="Is this your work on this lesson?" tone="warn">
        {offers.map(({ origin, text }, index) => (
          // biome-ignore lint/suspicious/noArrayIndexKey: the list is replaced as a whole
          <div key={index} className="mb-2">
            <Prose className="lesson-aside">
              {ORIGIN_TEXT[origin]}: {text}
            </Prose>
            <Button size="small" onClick={() => void actions.adoptWork(index)}>
              Use this work
            </Button>
          </div>
        ))}
        <div>
          <Button size="small" onClick={() => void actions.adoptWork(null)}>
            No, leave it out
          </Button>
        </div>
      </Part>
    </div>
  );
}
