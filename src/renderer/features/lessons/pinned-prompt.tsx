// On a phone, leads to the question, the options or the goal while they are below the screen.
import { ChevronDown } from 'lucide-react';
import { type RefObject, useEffect, useState } from 'react';
import type { LessonPrompt } from '../../../analysis/model/lesson-view.ts';
import { focusInPage, scrollInPage } from '../../browser/host-page.ts';
import { useLayout } from '../../hooks/use-layout.ts';

/** The height of the lesson's buttons, which cover the bottom of the screen. */
const FOOT_HEIGHT = 57;
/** The height of this prompt with one line. It repeats a question that it would cover. */
const PROMPT_HEIGHT = 46;
const ORIGINAL = '.lesson-question legend, .lesson-lead';
const LAST_OPTION = '.lesson-question .lesson-option:last-of-type';

interface PinnedPromptProps {
  prompt: LessonPrompt;
  column: RefObject<HTMLElement | null>;
}

export function PinnedPrompt({ prompt, column }: PinnedPromptProps) {
  const text = useLayout() === 'stacked' ? taskOf(prompt) : null;
  const [below, setBelow] = useState<'task' | 'options' | null>(null);
  useEffect(() => {
    const workspace = column.current?.closest('.workspace');
    if (text === null || !workspace) return;
    const isBelow = (selector: string, margin = 0): boolean => {
      const bottom = column.current?.querySelector(selector)?.getBoundingClientRect().bottom ?? 0;
      return bottom + margin > window.innerHeight - FOOT_HEIGHT;
    };
    const measure = (): void => {
      if (isBelow(LAST_OPTION)) setBelow(isBelow(ORIGINAL, PROMPT_HEIGHT) ? 'task' : 'options');
      else setBelow(isBelow(ORIGINAL) ? 'task' : null);
    };
    const observer = new ResizeObserver(measure);
    for (const element of [workspace, ...workspace.children]) observer.observe(element);
    workspace.addEventListener('scroll', measure);
    return () => {
      observer.disconnect();
      workspace.removeEventListener('scroll', measure);
    };
  }, [text, column]);
  if (text === null || below === null) return null;
  const reveal = (): void => {
    const part = column.current?.querySelector(ORIGINAL)?.closest('.lesson-part');
    scrollInPage(below === 'task' ? part : part?.querySelector(LAST_OPTION));
    focusInPage(part?.closest<HTMLElement>('.lesson-step'));
  };
  return (
    <button key={text} type="button" className="pinned-prompt" data-testid="pinned-prompt" onClick={reveal}>
      <span key={below}>{below === 'task' ? text : 'Show all options'}</span>
      <small>
        <span>{prompt.kind === 'question' ? 'Answer' : 'Goal'}</span>
        <ChevronDown size={14} />
      </small>
    </button>
  );
}

function taskOf(prompt: LessonPrompt): string | null {
  if (prompt.kind === 'question') return prompt.ask;
  return prompt.kind === 'challenge' && prompt.solvedBy === null ? prompt.goal : null;
}
