// The search field and the category toggles of the event log.
import { emptiedByEscape } from '../../components/emptied-by-escape.ts';
import type { EventKind } from '../../model/text/events.ts';
import { useInterface, usePanel } from '../../store/panel-context.tsx';

const KINDS: readonly { kind: EventKind; label: string }[] = [
  { kind: 'election', label: 'Elections' },
  { kind: 'members', label: 'Members' },
  { kind: 'vote', label: 'Votes' },
  { kind: 'log', label: 'Log' },
  { kind: 'process', label: 'Processes' },
  { kind: 'fault', label: 'Faults' },
  { kind: 'you', label: 'Actions' },
];

export function EventFilters({ search, onSearch }: { search: string; onSearch: (search: string) => void }) {
  const { ui } = usePanel();
  const hidden = useInterface((state) => state.hiddenKinds);
  return (
    <div className="flex shrink-0 flex-wrap gap-1 px-4 pb-2 text-small">
      <input
        className="field w-full"
        placeholder="Search, for example n2 or snapshot"
        aria-label="Filter events"
        // biome-ignore lint/a11y/noAutofocus: the field appears only when the user asks for it.
        autoFocus
        maxLength={1000}
        value={search}
        onChange={(event) => onSearch(event.target.value)}
        {...emptiedByEscape(search, onSearch)}
      />
      {KINDS.map(({ kind, label }) => {
        const isShown = !hidden.includes(kind);
        const hiddenKinds = isShown ? [...hidden, kind] : hidden.filter((other) => other !== kind);
        return (
          <button
            key={kind}
            type="button"
            aria-pressed={isShown}
            className={`h-6 rounded-full px-2 ${isShown ? 'bg-hover text-text' : 'text-faint line-through hover:text-text'}`}
            onClick={() => ui.setState({ hiddenKinds })}
          >
            {label}
          </button>
        );
      })}
    </div>
  );
}
