// When to read keys again, and a value that is read again then.
import { useEffect, useRef, useState } from 'react';
import { useInterface, useView } from '../../hooks/panel-context.tsx';

const READ_AGAIN_MS = 400;

/** Returns a text that changes after each write of this window, and at most every READ_AGAIN_MS when a node changes. */
export function useChanges(): string {
  const keyLooks = useInterface((state) => state.keyLooks);
  const facts = useView(({ nodes }) =>
    nodes.map(({ process, status }) => `${process.state} ${status?.keyspace.revision}`).join(),
  );
  const [told, setTold] = useState(facts);
  const newest = useRef(facts);
  newest.current = facts;
  const isOld = facts !== told;
  // biome-ignore lint/correctness/useExhaustiveDependencies: what is told now may be old again already.
  useEffect(() => {
    if (!isOld) return;
    const timer = setTimeout(() => setTold(newest.current), READ_AGAIN_MS);
    return () => clearTimeout(timer);
  }, [isOld, told]);
  return `${keyLooks} ${told}`;
}

export type Answer<T> = { state: 'asked' } | { state: 'here'; value: T } | { state: 'failed'; why: string };

/**
 * What `ask` gives, asked again whenever `changes` differs; one question at a time. For another question the component needs
 * another `key`.
 */
export function useAnswer<T>(ask: () => Promise<T>, changes: string): Answer<T> {
  const [answer, setAnswer] = useState<Answer<T>>({ state: 'asked' });
  const latest = useRef({ ask, changes, isAsking: false, isGone: false });
  Object.assign(latest.current, { ask, changes });
  useEffect(() => {
    const now = latest.current;
    now.isGone = false;
    return () => {
      now.isGone = true;
    };
  }, []);
  // biome-ignore lint/correctness/useExhaustiveDependencies: it is asked because they changed.
  useEffect(() => {
    const now = latest.current;
    if (now.isAsking) return;
    now.isAsking = true;
    const askOn = async () => {
      for (let answered: string | null = null; answered !== now.changes && !now.isGone; ) {
        answered = now.changes;
        const next: Answer<T> = await now.ask().then(
          (value) => ({ state: 'here', value }),
          (error: unknown) => ({
            state: 'failed',
            why: error instanceof Error ? error.message : String(error),
          }),
        );
        if (!now.isGone) setAnswer(next);
      }
      now.isAsking = false;
    };
    void askOn();
  }, [changes]);
  return answer;
}
