// The Overview tab: the election above the log strip, the comparison of results, or a sandbox's large logs.
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { DrawingGuard } from '../../components/drawing-guard.tsx';
import { showComparison } from '../../store/interface-store.ts';
import { useInterface, useIsSandbox, useMode, usePanel } from '../../store/panel-context.tsx';
import { LogCells } from '../log/log-cells.tsx';

const CompareView = deferred('CompareView');
const ElectionActions = deferred('ElectionActions');
const ElectionView = deferred('ElectionView');
const LargeLogs = deferred('LargeLogs');

function useContent(): 'logs' | 'comparison' | 'election' {
  const isComparing = useInterface((state) => state.isComparing);
  const { cluster } = useMode();
  if (useIsSandbox()) return 'logs';
  return isComparing && cluster === 'own' ? 'comparison' : 'election';
}

export function Overview() {
  const content = useContent();
  if (content === 'comparison') return <CompareView />;
  return (
    <div className="overview">
      {content === 'election' ? (
        <div className="overview-election">
          <DrawingGuard>
            <ElectionView />
          </DrawingGuard>
        </div>
      ) : null}
      <DrawingGuard isBar>{content === 'logs' ? <LargeLogs /> : <LogCells />}</DrawingGuard>
    </div>
  );
}

export function OverviewActions() {
  const { ui } = usePanel();
  const { cluster } = useMode();
  const content = useContent();
  const toggle = (): void =>
    content === 'comparison' ? ui.setState({ isComparing: false }) : showComparison(ui);
  return (
    <>
      {content === 'election' ? <ElectionActions /> : null}
      {cluster === 'own' ? (
        <Button kind="quiet" size="small" onClick={toggle}>
          {content === 'comparison' ? 'Back to the election' : 'Compare'}
        </Button>
      ) : null}
    </>
  );
}
