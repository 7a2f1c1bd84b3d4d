// Takes a recording or a lesson that is dropped anywhere on the window, and says how far a file is read or saved.
import { Clapperboard } from 'lucide-react';
import { useEffect, useState } from 'react';
import { Button } from '../../components/button.tsx';
import { useActions, useInterface, usePanel, useTape } from '../../hooks/panel-context.tsx';

/** What is done faster shows no progress. */
const PROGRESS_AFTER_MS = 300;

export function DropArea() {
  const isOver = useDrop();
  const work = useInterface((state) => state.fileWork);
  if (isOver) {
    return (
      <div className="drop-area" aria-hidden="true">
        <Clapperboard size={28} />
        <p className="text-figure font-semibold">Drop a recording to play it, or a lesson to start it</p>
      </div>
    );
  }
  return work === null ? null : <FileWork key={work.words} {...work} />;
}

function FileWork({ words, share }: { words: string; share: number }) {
  const { ui } = usePanel();
  const [isLong, setLong] = useState(false);
  // A page that carries a recording has nothing else to show.
  const canCancel = useTape(({ hasLive, recording }) => hasLive || recording !== null);
  useEffect(() => {
    const timer = setTimeout(() => setLong(true), PROGRESS_AFTER_MS);
    return () => clearTimeout(timer);
  }, []);
  if (!isLong) return null;
  return (
    <div className="drop-area" role="status">
      <p className="text-figure font-semibold">{words}</p>
      <progress className="file-progress" aria-label={words} max={1} value={share} />
      {canCancel ? <Button onClick={() => ui.setState({ fileWork: null })}>Cancel</Button> : null}
    </div>
  );
}

/** True while a file is over the window. */
function useDrop(): boolean {
  const actions = useActions();
  const [isOver, setOver] = useState(false);
  useEffect(() => {
    const holdsFile = (event: DragEvent) => event.dataTransfer?.types.includes('Files') === true;
    const onOver = (event: DragEvent) => {
      if (!holdsFile(event)) return;
      // Else the browser opens the file in place of the window.
      event.preventDefault();
      setOver(true);
    };
    const onLeave = (event: DragEvent) => {
      if (event.relatedTarget === null) setOver(false);
    };
    const onDrop = (event: DragEvent) => {
      if (!holdsFile(event)) return;
      event.preventDefault();
      setOver(false);
      const file = event.dataTransfer?.files[0];
      if (file !== undefined) void actions.openFile(file);
    };
    window.addEventListener('dragenter', onOver);
    window.addEventListener('dragover', onOver);
    window.addEventListener('dragleave', onLeave);
    window.addEventListener('drop', onDrop);
    return () => {
      window.removeEventListener('dragenter', onOver);
      window.removeEventListener('dragover', onOver);
      window.removeEventListener('dragleave', onLeave);
      window.removeEventListener('drop', onDrop);
    };
  }, [actions]);
  return isOver;
}
