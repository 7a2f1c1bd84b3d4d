// The buttons in the tab bar that choose the subject of a tab.

interface SubjectButtonsProps<Id> {
  subjects: readonly Id[];
  /** No button is pressed if this is not one of the subjects. */
  current: string;
  labelOf: (subject: Id) => string;
  onChoose: (subject: Id) => void;
}

export function SubjectButtons<Id extends string>({
  subjects,
  current,
  labelOf,
  onChoose,
}: SubjectButtonsProps<Id>) {
  if (subjects.length < 2) return null;
  return (
    <fieldset className="segments" aria-label="Subject">
      {subjects.map((subject) => (
        <button
          key={subject}
          type="button"
          aria-pressed={subject === current}
          onClick={() => onChoose(subject)}
        >
          {labelOf(subject)}
        </button>
      ))}
    </fieldset>
  );
}
