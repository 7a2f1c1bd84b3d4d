// The buttons at the foot of a node's card. Redrawn when they change, not with every status of their node.
import { ChevronDown, MoreHorizontal } from 'lucide-react';
import { type MouseEvent, memo } from 'react';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { RESTART_LOSES_DISK } from '../../../shared/lab.ts';
import { Button } from '../../components/button.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { useActions, useCan, useCanOn, useView } from '../../store/panel-context.tsx';
import { LeadHere } from '../attach/lead-here.tsx';
import { useLab } from '../step/use-lab.ts';
import { useStepControls } from '../step/use-step.ts';

export interface NodeButtonsProps {
  process: ProcessView;
  entries: readonly MenuEntry[];
  diskEntries: readonly MenuEntry[];
  /** Time out replaces the Disk fault button, whose entries are also in the menu. */
  isStepping: boolean;
}

export const NodeButtons = memo(function NodeButtons({
  process,
  entries,
  diskEntries,
  isStepping,
}: NodeButtonsProps) {
  const actions = useActions();
  const { nodeId, state } = process;
  const name = nodeName(nodeId);
  const down = state === 'crashed' || state === 'stopped';
  const canKillSome = useCan('processes');
  const canKill = useCanOn(nodeId, 'processes');
  const losesDisk = useLab() !== null && down;
  const canTimeOut = useView(({ step }) => step?.holds === undefined);
  const verb = losesDisk ? 'Wipe and restart' : down ? 'Restart' : 'Kill';
  return (
    <footer data-no-image className="node-buttons" onClickCapture={dropSecondClick}>
      {isStepping && canTimeOut && !down ? <TimeOutButton process={process} /> : null}
      {canKill ? (
        <Button
          size="small"
          kind={down ? 'primary' : 'danger'}
          aria-label={`${verb} ${name}`}
          title={losesDisk ? RESTART_LOSES_DISK : undefined}
          onClick={() => void (down ? actions.restart(nodeId) : actions.kill(nodeId))}
        >
          {verb}
        </Button>
      ) : null}
      {canKillSome && !canKill ? <span className="text-small text-dim">unmanaged</span> : null}
      {diskEntries.length === 0 || isStepping ? null : (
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

function TimeOutButton({ process: { nodeId, state } }: { process: ProcessView }) {
  const { disabled, perform } = useStepControls();
  return (
    <Button
      size="small"
      className="node-timeout"
      aria-label={`Time out ${nodeName(nodeId)}`}
      title="A leader sends heartbeats. Any other node starts an election."
      disabled={disabled || state !== 'running'}
      onClick={() => perform({ type: 'timeout', nodeId })}
    >
      Time out
    </Button>
  );
}

/** After the first click of a double click, the button that undoes it is under the pointer. */
function dropSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}
