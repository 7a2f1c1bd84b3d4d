// Lets a reload of the playground return to the moves that the reader has made in a sandbox.
import { rememberTabFragment } from '../../store/lesson-progress.ts';
import type { Panel } from '../../store/panel-context.tsx';

/** Browsers limit the rate at which a tab's history entry can change. */
const DELAY_MS = 300;

/** Returns a function to call when the window switches clusters. An open lesson keeps its moves in its work instead. */
export function keepSandbox({ cluster, actions }: Panel): () => void {
  let count: number | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const keep = (): void => {
    timer = undefined;
    // Moves that exceed a link's limit leave the last fragment in place.
    actions.createLink().then(rememberTabFragment, () => {});
  };
  const unsubscribe = cluster.store.subscribe(({ view }) => {
    const before = count;
    count = view?.lesson === null ? view.step?.moves?.count : undefined;
    if (before !== undefined && count !== undefined && count !== before) timer ??= setTimeout(keep, DELAY_MS);
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
    if (count !== undefined) rememberTabFragment(undefined);
  };
}
