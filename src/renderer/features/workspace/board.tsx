// The stage and the logs below it.

import { deferred } from '../../components/deferred.tsx';
import { DrawingGuard } from '../../components/drawing-guard.tsx';
import { useIsSandbox } from '../../store/panel-context.tsx';
import { useIsDiskOpen } from '../disk/disk-slot.tsx';
import { LogCells } from '../log/log-cells.tsx';
import { Stage } from './stage.tsx';

const LargeLogs = deferred('LargeLogs');

export function Board() {
  const isSandbox = useIsSandbox();
  const isDiskOpen = useIsDiskOpen();
  const logs = isSandbox ? <LargeLogs /> : <LogCells />;
  return (
    <div className="board">
      <div className="min-h-0 flex-1">
        <DrawingGuard>
          <Stage />
        </DrawingGuard>
      </div>
      {isDiskOpen ? null : <DrawingGuard isBar>{logs}</DrawingGuard>}
    </div>
  );
}
