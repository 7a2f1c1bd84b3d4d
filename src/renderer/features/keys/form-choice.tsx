// Whether a value is shown, or written, as text, JSON or hex.
import type { ValueForm } from '../../model/text/keys.ts';

const FORMS: readonly (readonly [ValueForm, string])[] = [
  ['text', 'Text'],
  ['json', 'JSON'],
  ['hex', 'Hex'],
];

export function FormChoice(props: {
  form: ValueForm;
  isPossible: (form: ValueForm) => boolean;
  onChoose: (form: ValueForm) => void;
}) {
  return (
    <div className="flex rounded-md bg-raised ring-1 ring-line">
      {FORMS.map(([form, label]) => (
        <button
          key={form}
          type="button"
          aria-pressed={props.form === form}
          disabled={!props.isPossible(form)}
          className="form-choice"
          onClick={() => props.onChoose(form)}
        >
          {label}
        </button>
      ))}
    </div>
  );
}
