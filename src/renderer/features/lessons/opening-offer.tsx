// The banner on the playground's first screen, which introduces Raft and offers the opening lesson.
import { X } from 'lucide-react';
import { useState } from 'react';
import { recall, remember } from '../../browser/remember.ts';
import { Button, IconButton } from '../../components/button.tsx';
import { useInterface, useMode, usePanel } from '../../hooks/panel-context.tsx';
import { useOpenLesson } from '../../hooks/use-open-lesson.ts';
import { isCompleted } from '../../store/lesson-progress.ts';

/** The lesson for a reader who has never heard of Raft. */
const OPENING_LESSON = 'why-raft';
const DISMISSED = 'opening-offer-dismissed';

export function OpeningOffer() {
  const { actions, tape } = usePanel();
  const { host, cluster } = useMode();
  const hasLesson = useOpenLesson() !== null;
  const isPresenting = useInterface((state) => state.isPresenting);
  const [isStarting, setStarting] = useState(false);
  const [isDismissed, setDismissed] = useState(
    () => recall(DISMISSED, (value) => value === true, false) || isCompleted({ name: OPENING_LESSON }),
  );
  const isFirstScreen = host === 'page' && cluster !== 'sandbox' && cluster !== 'recording' && !hasLesson;
  if (!isFirstScreen || isPresenting || isDismissed) return null;
  const start = async (): Promise<void> => {
    setStarting(true);
    tape.live();
    await actions.startLesson({ name: OPENING_LESSON });
    setStarting(false);
  };
  const dismiss = (): void => {
    remember(DISMISSED, true);
    setDismissed(true);
  };
  return (
    <section
      aria-label="Introduction"
      className="flex flex-wrap items-center justify-between gap-x-2 gap-y-1 border-b border-line bg-accent/10 px-3 py-1.5"
    >
      <p className="flex-1 basis-80 text-title">
        <strong>New to Raft?</strong> It is an algorithm that keeps the same data on several servers, so that
        a service survives when one fails.
      </p>
      <Button kind="primary" disabled={isStarting} onClick={() => void start()}>
        Start the 3-minute introduction
      </Button>
      <IconButton name="Hide the introduction" icon={<X size={14} />} onClick={dismiss} />
    </section>
  );
}
