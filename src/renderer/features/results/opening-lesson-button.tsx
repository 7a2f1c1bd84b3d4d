// Starts the lesson for a reader who has never heard of Raft.
import { useState } from 'react';
import { PROFILES } from '../../../../engine/protocol/control/engine-profile.ts';
import { Button } from '../../components/button.tsx';
import { useActions, useMode } from '../../hooks/panel-context.tsx';

const OPENING_LESSON = 'why-raft';

export function OpeningLessonButton() {
  const actions = useActions();
  const [isStarting, setStarting] = useState(false);
  // The lesson runs in a sandbox, which needs step mode.
  if (PROFILES[useMode().engine].unsupported.steps !== undefined) return null;
  const start = async (): Promise<void> => {
    setStarting(true);
    await actions.startLesson({ name: OPENING_LESSON });
    setStarting(false);
  };
  return (
    <Button title="A three-minute lesson for beginners" disabled={isStarting} onClick={() => void start()}>
      Why Raft?
    </Button>
  );
}
