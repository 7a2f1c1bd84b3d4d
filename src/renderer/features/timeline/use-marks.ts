// The markers of the timeline whose kinds are switched on.
import { useMemo, useState } from 'react';
import type { MarkKind, OutlineMark } from '../../../analysis/timeline/outline.ts';
import { useTape } from '../../store/panel-context.tsx';

export interface Marks {
  hidden: readonly MarkKind[];
  setHidden: (kinds: readonly MarkKind[]) => void;
  /** In order of time. */
  fitting: readonly OutlineMark[];
  fits: (mark: OutlineMark) => boolean;
}

export function useMarks(): Marks {
  const marks = useTape(({ outline }) => outline?.marks);
  const [hidden, setHidden] = useState<readonly MarkKind[]>([]);
  return useMemo(() => {
    const fits = ({ kind }: OutlineMark): boolean => !hidden.includes(kind);
    const fitting = (marks ?? []).filter(fits).sort((left, right) => left.at - right.at);
    return { hidden, setHidden, fitting, fits };
  }, [marks, hidden]);
}
