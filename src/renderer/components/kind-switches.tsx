// One switch for each kind of event.

const LABELS = {
  election: 'Elections',
  members: 'Members',
  vote: 'Votes',
  log: 'Log',
  process: 'Processes',
  fault: 'Faults',
  you: 'Actions',
};

interface KindSwitchesProps<Kind> {
  kinds: readonly (Kind & keyof typeof LABELS)[];
  hidden: readonly Kind[];
  onChange: (hidden: Kind[]) => void;
}

export function KindSwitches<Kind extends string>({ kinds, hidden, onChange }: KindSwitchesProps<Kind>) {
  return kinds.map((kind) => {
    const isShown = !hidden.includes(kind);
    return (
      <button
        key={kind}
        type="button"
        aria-pressed={isShown}
        className={`h-6 rounded-full px-2 ${isShown ? 'bg-hover text-text' : 'text-faint line-through hover:text-text'}`}
        onClick={() => onChange(isShown ? [...hidden, kind] : hidden.filter((other) => other !== kind))}
      >
        {LABELS[kind]}
      </button>
    );
  });
}
