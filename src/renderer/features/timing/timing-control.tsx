// The Timing button of the top bar. Its label names every setting that differs from the default.
import { ChevronDown } from 'lucide-react';
import { Popover } from 'radix-ui';
import { useState } from 'react';
import { describeTiming, presetOf } from '../../../../engine/protocol/control/election-timing.ts';
import { paceOf, timingOf } from '../../../analysis/model/cluster-view.ts';
import { CAUSE_IS_HIDDEN } from '../../../shared/console/refusal.ts';
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { useView } from '../../hooks/panel-context.tsx';

const TimingForm = deferred('TimingForm');

export function TimingControl() {
  const [isOpen, setOpen] = useState(false);
  const isStepping = useView(({ step }) => step !== undefined);
  const isConcealed = useView((view) => view.isConcealed === true);
  // The form starts again from the cluster's settings whenever they change.
  const formKey = useView((view) => `${paceOf(view)} ${describeTiming(timingOf(view))}`);
  return (
    <Popover.Root open={isOpen && !isConcealed} onOpenChange={setOpen}>
      <Popover.Trigger asChild>
        <Button data-testid="timing" disabled={isConcealed} title={isConcealed ? CAUSE_IS_HIDDEN : undefined}>
          Timing {isStepping ? <span className="timing-label">Step</span> : <TimingLabel />}
          <ChevronDown size={13} />
        </Button>
      </Popover.Trigger>
      <Popover.Portal>
        <Popover.Content
          className="floating timing"
          align="end"
          sideOffset={6}
          collisionPadding={8}
          aria-label="Timing"
        >
          <TimingForm key={formKey} onDone={() => setOpen(false)} />
        </Popover.Content>
      </Popover.Portal>
    </Popover.Root>
  );
}

/** Names a changed timing, so that a slow failover is not taken for the default behavior. */
export function TimingLabel() {
  const pace = useView(paceOf);
  const preset = useView((view) => presetOf(timingOf(view)));
  const name = preset?.name === 'default' ? null : (preset?.label ?? 'Custom');
  if (name === null && pace === undefined) return null;
  return (
    <span className="timing-label narrow:grid narrow:leading-3">
      {name}
      {name !== null && pace !== undefined ? ', ' : null}
      {pace === undefined ? null : <span data-testid="pace">{pace}× slower</span>}
    </span>
  );
}
