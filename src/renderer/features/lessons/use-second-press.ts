// Confirms an action with a second press of a forward key, because a clicker cannot answer a dialog.
import { useEffect, useState } from 'react';
import { directionOf } from '../../browser/clicker-keys.ts';

/** A faster press is part of a series, so the user has not read the question. */
export const SECOND_PRESS_MS_MIN = 700;

export interface SecondPress {
  isAsking: boolean;
  /** Registers a press, and returns whether it confirms an earlier one. */
  press: () => boolean;
}

/** A click, another key or a change of `subject` withdraws the question. */
export function useSecondPress(subject: string): SecondPress {
  const [first, setFirst] = useState<{ subject: string; at: number } | null>(null);
  if (first !== null && first.subject !== subject) setFirst(null);
  useEffect(() => {
    const withdraw = (event: Event): void => {
      if (!(event instanceof KeyboardEvent && directionOf(event.key) === 'forward')) setFirst(null);
    };
    const types = ['click', 'keydown'];
    for (const type of types) window.addEventListener(type, withdraw, { capture: true });
    return () => {
      for (const type of types) window.removeEventListener(type, withdraw, { capture: true });
    };
  }, []);
  return {
    isAsking: first !== null,
    press: () => {
      const at = performance.now();
      const isConfirmed = first !== null && at - first.at >= SECOND_PRESS_MS_MIN;
      setFirst(isConfirmed ? null : { subject, at });
      return isConfirmed;
    },
  };
}
