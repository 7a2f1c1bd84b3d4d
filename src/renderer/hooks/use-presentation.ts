// Returns the state of Present that decides what the window shows.
import { isChartId } from '../../shared/charts.ts';
import { withShortValues } from '../model/text/short-values.ts';
import type { FigureId } from '../store/interface-store.ts';
import { useInterface, useIsSandbox, useView } from './panel-context.tsx';
import { useLayout } from './use-layout.ts';

/** Whether the window has the layout of Present. A phone has no room for it. */
export function useIsPresented(): boolean {
  const isPresenting = useInterface((state) => state.isPresenting);
  return useLayout() !== 'stacked' && isPresenting;
}

/** Present wraps a text that would otherwise end in an ellipsis, so it shortens the text's long values. */
export function usePresentedText(text: string): string {
  return useIsPresented() ? withShortValues(text) : text;
}

/** Returns the figure that fills the window. An open inspector suspends that, because it needs the right column. */
export function useEnlarged(): FigureId | null {
  const isPresented = useIsPresented();
  const isSandbox = useIsSandbox();
  const isStepping = useView(({ step }) => step !== undefined);
  const enlarged = useInterface(({ enlarged, selectedNode, why, detailsId }) =>
    (selectedNode ?? why ?? detailsId) === null ? enlarged : null,
  );
  const lacksChart = (isSandbox || isStepping) && isChartId(enlarged);
  return isPresented && !lacksChart ? enlarged : null;
}
