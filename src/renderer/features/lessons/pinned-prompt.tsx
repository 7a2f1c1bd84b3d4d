// On a phone, repeats the question or the goal above the lesson's buttons while the original is below the screen.
import { ChevronDown } from 'lucide-react';
import { type RefObject, useEffect, useState } from 'react';
import type { LessonPrompt } from '../../../analysis/model/lesson-view.ts';
import { focusInPage, scrollInPage } from '../../components/host-page.ts';
import { useLayout } from '../../components/use-layout.ts';

/** The height of the lesson's buttons, which cover the bottom of the screen. */
const FOOT_HEIGHT = 57;
const ORIGINAL = '.lesson-question legend, .lesson-lead';

interface PinnedPromptProps {
  prompt: LessonPrompt;
  column: RefObject<HTMLElement | null>;
}

export function PinnedPrompt({ prompt, column }: PinnedPromptProps) {
  const text = useLayout() === 'stacked' ? taskOf(prompt) : null;
  const [isBelow, setBelow] = useState(false);
  useEffect(() => {
    const workspace = column.current?.closest('.workspace');
    if (text === null || !workspace) return;
    const measure = (): void => {
      const bottom = column.current?.querySelector(ORIGINAL)?.getBoundingClientRect().bottom ?? 0;
      setBelow(bottom > window.innerHeight - FOOT_HEIGHT);
    };
    const observer = new ResizeObserver(measure);
    for (const element of [workspace, ...workspace.children]) observer.observe(element);
    workspace.addEventListener('scroll', measure);
    return () => {
      observer.disconnect();
      workspace.removeEventListener('scroll', measure);
    };
  }, [text, column]);
  if (text === null || !isBelow) return null;
  const reveal = (): void => {
    const part = column.current?.querySelector(ORIGINAL)?.closest('.lesson-part');
    scrollInPage(part);
    focusInPage(part?.closest<HTMLElement>('.lesson-step'));
  };
  return (
    <button key={text} type="button" className="pinned-prompt" data-testid="pinned-prompt" onClick={reveal}>
      <span>{text}</span>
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
