// The buttons at the foot of a node's card. Redrawn when they change, not with every status of their node.
import { ChevronDown, MoreHorizontal, Skull } from 'lucide-react';
import { memo } from 'react';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { Button, dropSecondClick } from '../../components/button.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { useMode } from '../../hooks/panel-context.tsx';
import { mainAction } from '../../model/actions/node-actions.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { LeadHere } from './lead-here.tsx';
import { type StepAction, StepButton } from './node-step-buttons.tsx';

export interface NodeButtonsProps {
  process: ProcessView;
  entries: readonly MenuEntry[];
  diskEntries: readonly MenuEntry[];
  /** Null outside step mode. They replace the Disk fault button, whose entries are also in the menu. */
  stepActions: readonly StepAction[] | null;
  /** False if the card has room only for the icons of the step actions. */
  hasLabels: boolean;
}

/** Returns the node's name, process ID and client address. The text ends with the port. */
export function processTitle({ nodeId, pid, clientAddress, isSimulated }: ProcessView): string {
  if (isSimulated) return `${nodeName(nodeId)} (simulated)`;
  return [nodeName(nodeId), pid !== 0 && `PID ${pid}`, clientAddress].filter(Boolean).join(', ');
}

export const NodeButtons = memo(function NodeButtons({
  process,
  entries,
  diskEntries,
  stepActions,
  hasLabels,
}: NodeButtonsProps) {
  const mode = useMode();
  const { nodeId, state, isElsewhere } = process;
  const name = nodeName(nodeId);
  const down = state === 'crashed' || state === 'stopped';
  const isBrief = !hasLabels && (stepActions?.length ?? 0) > 0;
  const { label, description, command } = mainAction(mode, nodeId, down);
  return (
    <footer className="node-buttons" onClickCapture={dropSecondClick}>
      {stepActions?.map((action) => (
        <StepButton key={action.label} action={action} hasLabel={hasLabels} />
      ))}
      {isElsewhere ? null : (
        <ActionButton
          size="small"
          kind={down ? 'primary' : 'danger'}
          className="node-main"
          command={command}
          aria-label={`${label} ${name}`}
          title={description ?? `${label} ${processTitle(process)}`}
        >
          {isBrief ? <Skull size={13} /> : label}
        </ActionButton>
      )}
      {isElsewhere && mode.cluster === 'own' ? <span className="text-small text-dim">unmanaged</span> : null}
      {diskEntries.length === 0 || stepActions !== null ? null : (
        <MenuButton label={`Disk faults of ${name}`} entries={diskEntries}>
          <Button size="small" aria-label={`Disk fault on ${name}`}>
            Disk fault <ChevronDown size={12} className="node-chevron" />
          </Button>
        </MenuButton>
      )}
      <LeadHere process={process} />
      {entries.length === 0 ? null : (
        <MenuButton label={`Actions and faults of ${name}`} entries={entries} align="end">
          <Button size="small" data-shape="icon" className="node-more" aria-label={`More for ${name}`}>
            <MoreHorizontal size={14} />
          </Button>
        </MenuButton>
      )}
    </footer>
  );
});
