// The buttons at the foot of a node's card. Redrawn when they change, not with every status of their node.
import { MoreHorizontal, RotateCcw } from 'lucide-react';
import { type MouseEvent, memo, useEffect, useRef } from 'react';
import type { ProcessView } from '../../../../engine/protocol/control/process-view.ts';
import { Button } from '../../components/button.tsx';
import { MenuButton, type MenuEntry } from '../../components/menu.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { useActions, useCan, useCanOn } from '../../store/panel-context.tsx';
import { LeadHere } from '../attach/lead-here.tsx';

const SMALL = { size: 'small', kind: 'quiet' } as const;

export interface NodeButtonsProps {
  process: ProcessView;
  entries: readonly MenuEntry[];
}

export const NodeButtons = memo(function NodeButtons({ process, entries }: NodeButtonsProps) {
  const name = nodeName(process.nodeId);
  const down = process.state === 'crashed' || process.state === 'stopped';
  const footer = useKeptFocus(down);
  const canKillSome = useCan('processes');
  const canKill = useCanOn(process.nodeId, 'processes');
  return (
    <footer ref={footer} className="node-buttons" onClickCapture={dropSecondClick}>
      {canKill ? down ? <StartAgain process={process} /> : <Actions process={process} /> : null}
      {canKillSome && !canKill ? <span className="truncate text-dim">started by hand</span> : null}
      <LeadHere process={process} />
      {entries.length === 0 ? null : (
        <MenuButton label={`Actions and faults of ${name}`} entries={entries} align="end">
          <Button {...SMALL} data-shape="icon" className="ml-auto" aria-label={`More for ${name}`}>
            <MoreHorizontal size={15} />
          </Button>
        </MenuButton>
      )}
    </footer>
  );
});

/** After the first click of a double click, the button that undoes it is under the pointer. */
function dropSecondClick(event: MouseEvent): void {
  if (event.detail > 1) event.stopPropagation();
}

/** Killing a node takes the button away that had the keyboard: it goes to the first one that is there then. */
function useKeptFocus(down: boolean) {
  const footer = useRef<HTMLElement>(null);
  const hadFocus = useRef(false);
  useEffect(() => {
    const note = (event: FocusEvent) => {
      hadFocus.current = event.target instanceof Node && footer.current?.contains(event.target) === true;
    };
    document.addEventListener('focusin', note);
    return () => document.removeEventListener('focusin', note);
  }, []);
  const was = useRef(down);
  useEffect(() => {
    if (was.current === down) return;
    was.current = down;
    const lost = document.activeElement === null || document.activeElement === document.body;
    if (hadFocus.current && lost) footer.current?.querySelector('button')?.focus();
  }, [down]);
  return footer;
}

function StartAgain({ process }: { process: ProcessView }) {
  const actions = useActions();
  return (
    <Button
      size="small"
      aria-label={`Restart ${nodeName(process.nodeId)}`}
      onClick={() => void actions.restart(process.nodeId)}
    >
      <RotateCcw size={13} /> Restart
    </Button>
  );
}

function Actions({ process }: { process: ProcessView }) {
  const actions = useActions();
  const { nodeId, state } = process;
  const name = nodeName(nodeId);
  return (
    <>
      <Button
        size="small"
        kind="danger"
        aria-label={`Kill ${name}`}
        onClick={() => void actions.kill(nodeId)}
      >
        Kill
      </Button>
      {state === 'paused' ? (
        <Button {...SMALL} aria-label={`Resume ${name}`} onClick={() => void actions.resume(nodeId)}>
          Resume
        </Button>
      ) : (
        <Button
          {...SMALL}
          aria-label={`Pause ${name}`}
          disabled={state !== 'running'}
          onClick={() => void actions.pause(nodeId)}
        >
          Pause
        </Button>
      )}
      <Button
        {...SMALL}
        className="node-restart"
        aria-label={`Restart ${name}`}
        disabled={state === 'starting'}
        onClick={() => void actions.restart(nodeId)}
      >
        Restart
      </Button>
    </>
  );
}
