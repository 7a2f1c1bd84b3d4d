// The controls for the cause that a hidden step injects.
import { History } from 'lucide-react';
import { Button } from '../../components/button.tsx';
import { usePanel } from '../../hooks/panel-context.tsx';

/** A replay begins this long before the cause. */
const LEAD_IN_MS = 1000;

/** The folded part of a file's list of commands. */
export function HiddenCommands({ lines }: { lines: readonly string[] }) {
  return (
    <details>
      <summary>Hidden commands, which reveal the answer</summary>
      <p translate="no" className="whitespace-pre-line">
        {lines.map((line) => `› ${line}`).join('\n')}
      </p>
    </details>
  );
}

/** `at` is the Unix time in milliseconds at which the hidden step began. */
export function ReplayCause({ at }: { at: number }) {
  const { tape } = usePanel();
  const replay = async (): Promise<void> => {
    await tape.goTo(at - LEAD_IN_MS);
    tape.play(1);
  };
  return (
    <Button
      className="replay-cause"
      title="Replay the incident from just before its cause"
      onClick={() => void replay()}
    >
      <History size={14} /> Replay
    </Button>
  );
}
