// Returns the lesson that has the right column, and what it withholds from its reader.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { LessonPart } from '../../analysis/model/lesson-view.ts';
import { useCluster, useInterface, usePanel, useView } from './panel-context.tsx';

/** A past view may contain a lesson that has been closed since, for which this returns null. */
export function useOpenLesson(): ClusterView['lesson'] {
  const { cluster } = usePanel();
  const openTitle = useCluster(() => cluster.lesson?.title);
  return useView((view) => (view.lesson?.title === openTitle ? view.lesson : null));
}

/** Follows the live lesson, so that a replay does not enable the aids that would answer its question. */
export function useHasOpenQuestion(): boolean {
  const { cluster } = usePanel();
  return useCluster(() => cluster.lesson?.hasOpenQuestion === true);
}

const NOTHING: readonly LessonPart[] = [];

/** Returns the parts that the lesson has not introduced yet. A reader who makes moves sees everything. */
export function useHiddenParts(): readonly LessonPart[] {
  const showsEverything = useInterface((state) => state.showsEverything);
  return useView(({ lesson }) => {
    const stop = lesson?.stop;
    return showsEverything || stop === undefined || stop.ownMoves > 0 || stop.prompt.kind === 'challenge'
      ? NOTHING
      : (stop.hidden ?? NOTHING);
  });
}
