// The strips and the top bar's switch for the programs of `quorumlab lab`, whose timers cannot be stopped.
import type { StepView } from '../../../../engine/protocol/control/stepping.ts';
import { Hint } from '../../../renderer/components/hint.tsx';
import { OutcomeStrip } from '../../../renderer/components/outcome-strip.tsx';
import { useActions, useMode, useView } from '../../../renderer/hooks/panel-context.tsx';

export const PARTS = { HeadStrip, TimeControl: HoldControl };

function HeadStrip() {
  const holds = useView(({ step }) => step?.holds);
  return holds === undefined ? <LabStrip /> : <HoldStrip holds={holds} />;
}

function LabStrip() {
  const command = useMode().addon?.nodeCommand;
  return (
    <OutcomeStrip data-testid="lab-strip">
      <div className="experiment-words">
        <div className="truncate font-semibold" title={command}>
          Each node runs <code>{command}</code>
        </div>
        <p className="text-dim">
          State is inferred from messages. The timers cannot be stopped. Click a link to hold a message.
        </p>
      </div>
    </OutcomeStrip>
  );
}

function HoldStrip({ holds }: { holds: NonNullable<StepView['holds']> }) {
  return (
    <OutcomeStrip data-testid="step-outcome">
      <div role="status" className="experiment-words">
        <p className="font-semibold">The programs' timers cannot be stopped.</p>
        <p className="text-dim">
          {holds.all
            ? 'Messages between nodes are held, up to a limit. The nodes still time out and start elections.'
            : 'Only the selected messages are held. The others flow, so a held message arrives late.'}
        </p>
      </div>
    </OutcomeStrip>
  );
}

function HoldControl() {
  const { perform } = useActions();
  const disabled = useMode().time === 'past';
  const holdsAll = useView(({ step }) => step?.holds?.all === true);
  return (
    <fieldset className="segments" aria-label="Message delivery" disabled={disabled}>
      <button
        type="button"
        aria-pressed={!holdsAll}
        onClick={() => holdsAll && perform({ type: 'step', isOn: false })}
      >
        Real time
      </button>
      <Hint text="Holds messages, up to a limit, until you deliver or drop them. The programs' timers cannot be stopped or slowed.">
        <button
          type="button"
          aria-pressed={holdsAll}
          onClick={() => holdsAll || perform({ type: 'step', isOn: true })}
        >
          Hold all
        </button>
      </Hint>
    </fieldset>
  );
}
