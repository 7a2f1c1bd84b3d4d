// The markers of the timeline whose kinds are switched on.
import { useMemo } from 'react';
import { create } from 'zustand';
import type { MarkKind, OutlineMark } from '../../../analysis/timeline/outline.ts';
import { useTape } from '../../hooks/panel-context.tsx';

export interface Marks {
  hidden: readonly MarkKind[];
  setHidden: (kinds: readonly MarkKind[]) => void;
  /** In order of time. */
  fitting: readonly OutlineMark[];
  fits: (mark: OutlineMark) => boolean;
}

const useHiddenKinds = create<readonly MarkKind[]>(() => []);
const setHidden: Marks['setHidden'] = (kinds) => useHiddenKinds.setState(kinds, true);

export function useMarks(): Marks {
  const marks = useTape(({ outline }) => outline?.marks);
  const hidden = useHiddenKinds();
  return useMemo(() => {
    const fits = ({ kind }: OutlineMark): boolean => !hidden.includes(kind);
    const fitting = (marks ?? []).filter(fits).sort((left, right) => left.at - right.at);
    return { hidden, setHidden, fitting, fits };
  }, [marks, hidden]);
}
