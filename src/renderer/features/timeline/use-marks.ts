// The marks that fit the condition in the timeline's filter.
import { useMemo, useState } from 'react';
import { type MarkFacts, markFacts, parseCondition } from '../../../analysis/timeline/filter.ts';
import type { OutlineMark } from '../../../analysis/timeline/outline.ts';
import { useTape } from '../../store/panel-context.tsx';

export interface Marks {
  condition: string;
  setCondition: (condition: string) => void;
  /** What is wrong with the condition, and what would be right; then all marks are shown. */
  mistake: string | null;
  /** In order of time. */
  fitting: readonly MarkFacts[];
  fits: (mark: OutlineMark) => boolean;
}

export function useMarks(): Marks {
  const outline = useTape((state) => state.outline);
  const names = useTape(({ recording }) => recording?.names);
  const [condition, setCondition] = useState('');
  const facts = useMemo(() => (outline === null ? [] : markFacts(outline)), [outline]);
  return useMemo(() => {
    const all = { condition, setCondition, mistake: null, fitting: facts, fits: () => true };
    try {
      const fitting = facts.filter(parseCondition(condition, names));
      const marks = new Set(fitting.map(({ mark }) => mark));
      return { ...all, fitting, fits: (mark) => marks.has(mark) };
    } catch (error) {
      return { ...all, mistake: error instanceof Error ? error.message : String(error) };
    }
  }, [facts, condition, names]);
}
