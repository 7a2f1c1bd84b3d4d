// The text of an editable rule, with its inputs, its starting points and the place of an error.
import { ChevronDown } from 'lucide-react';
import { useId } from 'react';
import type { EditableRule } from '../../../../engine/protocol/control/stepping.ts';
import { editWarnings, type RuleError } from '../../../sandbox/rule-language/compile-rule.ts';
import { inputsOf, RULE_DEFINITIONS } from '../../../sandbox/rule-language/editable-rules.ts';
import { Button } from '../../components/button.tsx';
import { MenuButton } from '../../components/menu.tsx';

/** An error shows at most this many characters on each side of its start. */
const EXCERPT_CHARS = 40;

interface RuleEditorProps {
  rule: EditableRule;
  source: string;
  error: RuleError | null;
  onChange: (source: string) => void;
  onSubmit: () => void;
}

export function RuleEditor({ rule, source, error, onChange, onSubmit }: RuleEditorProps) {
  const id = useId();
  const { prompt, note, paper, mistakes } = RULE_DEFINITIONS[rule];
  return (
    <>
      <label htmlFor={id}>{prompt}</label>
      <textarea
        id={id}
        className="what-if-code"
        rows={4}
        value={source}
        spellCheck={false}
        autoCapitalize="off"
        autoCorrect="off"
        aria-invalid={error !== null}
        aria-describedby={`${id}-help`}
        onChange={(event) => onChange(event.target.value)}
        onKeyDown={({ key, ctrlKey, metaKey }) => {
          if (key === 'Enter' && (ctrlKey || metaKey)) onSubmit();
        }}
      />
      <div id={`${id}-help`} className="selectable" aria-live="polite">
        {error === null ? (
          <p className="text-warn">{editWarnings({ [rule]: source }).join(' ')}</p>
        ) : (
          <ErrorPlace source={source} error={error} />
        )}
        <p className="what-if-note">
          Inputs: {inputsOf(rule).join(', ')}. {note}
        </p>
      </div>
      <div className="what-if-row">
        <MenuButton
          label="Common mistakes"
          entries={mistakes.map(({ label, expression }) => ({
            kind: 'item',
            label,
            onSelect: () => onChange(expression),
          }))}
        >
          <Button size="small">
            Common mistakes <ChevronDown size={12} className="-mx-0.5" />
          </Button>
        </MenuButton>
        <Button size="small" onClick={() => onChange(paper)}>
          Paper's rule
        </Button>
      </div>
    </>
  );
}

function ErrorPlace({ source, error: { start, end, problem } }: { source: string; error: RuleError }) {
  const lines = source.slice(0, start).split('\n');
  const before = lines.at(-1) ?? '';
  const [rest = ''] = source.slice(start, start + EXCERPT_CHARS).split('\n');
  return (
    <div className="mb-1.5 grid gap-1" data-testid="rule-error">
      <p className="text-bad">
        Line {lines.length}, column {before.length + 1}: {problem}
      </p>
      <p className="what-if-code">
        {before.slice(-EXCERPT_CHARS)}
        <mark>{rest.slice(0, end - start) || ' '}</mark>
        {rest.slice(end - start)}
      </p>
    </div>
  );
}
