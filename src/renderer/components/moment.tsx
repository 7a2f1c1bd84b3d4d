// A time of day that takes the whole window there.
import { usePanel } from '../hooks/panel-context.tsx';
import { clockTime } from '../model/text/format.ts';

/** `at`: milliseconds since 1970. */
export function Moment({ at, format = clockTime }: { at: number; format?: (at: number) => string }) {
  const { tape } = usePanel();
  const words = clockTime(at);
  return (
    <button
      type="button"
      className="moment"
      aria-label={`Show ${words}`}
      title={`Replay from ${words}`}
      onClick={() => void tape.goTo(at)}
    >
      <time dateTime={new Date(at).toISOString()}>{format(at)}</time>
    </button>
  );
}
