// Lets a reload of the playground return to the moves that the reader has made in a sandbox.
import type { Panel } from '../../actions/panel.ts';
import { rememberInTab } from '../../store/tab-state.ts';
import { useWhatIf } from '../../store/what-if-store.ts';

/** Browsers limit the rate at which a tab's history entry can change. */
const DELAY_MS = 300;

/** Returns a function to call when the window switches clusters. An open lesson keeps its moves in its work instead. */
export function keepSandbox({ cluster, actions }: Panel): () => void {
  let count: number | undefined;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const keep = (): void => {
    timer = undefined;
    const { saved, loaded } = useWhatIf.getState();
    // A counterexample has no move of the reader, so a reload returns to the sandbox that it has replaced.
    const own = loaded === null ? undefined : saved.at(-1);
    if (own !== undefined)
      rememberInTab({ fragment: `sandbox=${own.link}`, position: own.position, saved: saved.slice(0, -1) });
    // Moves that exceed a link's limit leave the last fragment in place.
    else
      actions.createLink().then(
        (fragment) => rememberInTab({ fragment, position: undefined, saved }),
        () => {},
      );
  };
  const unsubscribe = cluster.store.subscribe(({ view }) => {
    const before = count;
    count = view?.lesson === null ? view.step?.moves?.count : undefined;
    if (count === undefined || count === before) return;
    const { saved, loaded } = useWhatIf.getState();
    if (before !== undefined) timer ??= setTimeout(keep, DELAY_MS);
    // An empty sandbox, or a counterexample that has replaced nothing, leaves the reload to the address.
    else if ((loaded === null && count > 0) || saved.length > 0) keep();
  });
  return () => {
    unsubscribe();
    clearTimeout(timer);
    if (count !== undefined) rememberInTab({ fragment: undefined, position: undefined });
  };
}
