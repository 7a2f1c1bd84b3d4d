// Returns the lesson that has the right column.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { useCluster, usePanel, useView } from '../store/panel-context.tsx';

/** A past view may contain a lesson that has been closed since, for which this returns null. */
export function useOpenLesson(): ClusterView['lesson'] {
  const { cluster } = usePanel();
  const openTitle = useCluster(() => cluster.lesson?.title);
  return useView((view) => (view.lesson?.title === openTitle ? view.lesson : null));
}

/** The lesson for a reader who has never heard of Raft. */
export const OPENING_LESSON = 'why-raft';
