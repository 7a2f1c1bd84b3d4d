// The strips above the nodes in step mode: the outcome of the last step, and the safety violations.
import { ChevronDown, ShieldAlert } from 'lucide-react';
import { useState } from 'react';
import type { StepView } from '../../../../engine/protocol/control/stepping.ts';
import { Button } from '../../components/button.tsx';
import { InInspector } from '../../components/inspector-slot.tsx';
import { MenuButton } from '../../components/menu.tsx';
import { count, listed } from '../../model/text/format.ts';
import { messageTitle } from '../../model/text/held-messages.ts';
import { RULE_TEXTS } from '../../model/text/sandbox-rules.ts';
import { useActions } from '../../store/panel-context.tsx';
import { HoldStrip } from './lab-controls.tsx';
import { sandboxEntries } from './sandbox-menu.ts';

export function StepStrip({ step: { outcomes, rules, holds } }: { step: StepView }) {
  const actions = useActions();
  const [isOpen, setOpen] = useState(false);
  if (holds !== undefined) return <HoldStrip holds={holds} />;
  const last = outcomes.at(-1);
  return (
    <div className="experiment step-outcome" data-testid="step-outcome">
      <div role="status" className="experiment-words">
        {last === undefined ? (
          <>
            <p className="font-semibold">Raft time is stopped.</p>
            <p className="text-dim">Choose Time out on a node, then deliver or drop each message.</p>
          </>
        ) : (
          <p title={last.text}>
            <span className="font-semibold">{last.text}</span>{' '}
            {last.rule === null ? null : <span className="text-accent">{last.rule}</span>}
          </p>
        )}
      </div>
      <div className="result-actions" data-no-image>
        {last === undefined ? null : (
          <Button size="small" onClick={() => setOpen(true)}>
            {outcomes.length === 1 ? 'Details' : `All ${count(outcomes.length)} outcomes`}
          </Button>
        )}
        {rules === null ? (
          <MenuButton label="Open a sandbox" align="end" entries={sandboxEntries(actions)}>
            <Button size="small" title="A temporary cluster in which you can turn off Raft's rules">
              Open a sandbox <ChevronDown size={12} className="-mx-0.5" />
            </Button>
          </MenuButton>
        ) : null}
      </div>
      {isOpen ? (
        <InInspector title="Outcomes of the last step" onClose={() => setOpen(false)}>
          <ol className="selectable grid gap-2.5">
            {outcomes.map(({ message, text, rule }, position) => (
              // biome-ignore lint/suspicious/noArrayIndexKey: the list is replaced as a whole.
              <li key={position}>
                <p className="eyebrow">{message === null ? 'Timeout' : messageTitle(message)}</p>
                <p>{text}</p>
                {rule === null ? null : <p className="text-accent">{rule}</p>}
              </li>
            ))}
          </ol>
        </InInspector>
      ) : null}
    </div>
  );
}

export function ViolationStrip({ violations }: Pick<StepView, 'violations'>) {
  const [isOpen, setOpen] = useState(false);
  const latest = violations.at(-1);
  if (latest === undefined) return null;
  return (
    <div className="step-violation" data-testid="step-violation">
      <ShieldAlert size={16} className="shrink-0 text-bad" aria-hidden="true" />
      <div role="alert" className="min-w-0 flex-1">
        <p className="line-clamp-2 font-semibold text-bad" title={latest.message}>
          Safety violation: {latest.message}
        </p>
        <p className="truncate">{causeOf(latest)}</p>
      </div>
      <Button size="small" data-no-image onClick={() => setOpen(true)}>
        {violations.length === 1 ? 'Show violation' : `All ${count(violations.length)} violations`}
      </Button>
      {isOpen ? (
        <InInspector title="Safety violations" onClose={() => setOpen(false)}>
          <ol className="selectable grid gap-2.5">
            {violations.map((violation) => (
              <li key={`${violation.rule} ${violation.message}`}>
                <p className="eyebrow">{violation.rule}</p>
                <p className="text-bad">{violation.message}</p>
                <p>{causeOf(violation)}</p>
              </li>
            ))}
          </ol>
        </InInspector>
      ) : null}
    </div>
  );
}

function causeOf({ allowedBy }: StepView['violations'][number]): string {
  if (allowedBy.length === 0) return 'No safety rule was turned off.';
  const names = allowedBy.map((rule) => `"${RULE_TEXTS[rule].label}" (${RULE_TEXTS[rule].source})`);
  return `Allowed by turning off ${listed(names)}.`;
}
