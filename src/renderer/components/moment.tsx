// A time of day that takes the whole window there.
import { clockTime } from '../model/text/format.ts';
import { usePanel } from '../store/panel-context.tsx';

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
