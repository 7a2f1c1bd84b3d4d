// Offers the challenge that follows a completed lesson.
import { Button } from '../../components/button.tsx';
import { Prose } from '../../components/prose.tsx';
import { useActions } from '../../store/panel-context.tsx';
import { Part } from './lesson-part.tsx';
import { useLessons } from './use-lessons.ts';

export function ChallengeOffer({ name }: { name: string }) {
  const actions = useActions();
  const challenge = useLessons().lessons.find(({ follows, refusal }) => follows === name && refusal === null);
  return challenge === undefined ? null : (
    <Part label="Try it yourself">
      <Prose className="lesson-lead">{challenge.title}</Prose>
      <Button onClick={() => void actions.startLesson({ name: challenge.name })}>Start the challenge</Button>
    </Part>
  );
}
