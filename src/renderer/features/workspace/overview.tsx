// The Overview tab: the election above the log strip, the comparison of results, or a sandbox's large logs.
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { DrawingGuard } from '../../components/drawing-guard.tsx';
import { useOpenLesson } from '../../components/use-open-lesson.ts';
import { useSize } from '../../components/use-size.ts';
import { showComparison } from '../../store/interface-store.ts';
import { useInterface, useIsSandbox, useMode, usePanel, useView } from '../../store/panel-context.tsx';
import { LogCells, logStripHeight } from '../log/log-cells.tsx';

const CompareView = deferred('CompareView');
const ElectionActions = deferred('ElectionActions');
const ElectionView = deferred('ElectionView');
const LargeLogs = deferred('LargeLogs');

/** The height that a readable election needs for its title and captions, and for each lane. */
const [ELECTION_TEXT_PX, ELECTION_LANE_PX] = [62, 26];

function useContent(): 'logs' | 'comparison' | 'election' {
  const isComparing = useInterface((state) => state.isComparing);
  const { cluster } = useMode();
  if (useIsSandbox()) return 'logs';
  return isComparing && cluster === 'own' ? 'comparison' : 'election';
}

export function Overview() {
  const content = useContent();
  if (content === 'comparison') return <CompareView />;
  if (content === 'election') return <ElectionAndLog />;
  return (
    <div className="overview">
      <LargeLogs />
    </div>
  );
}

/** In Present, or if both do not fit, shows only the election, or only the log if a lesson asks for it. */
function ElectionAndLog() {
  const { ref, size } = useSize<HTMLDivElement>();
  const nodeCount = useView(({ nodes }) => nodes.length);
  const isPresenting = useInterface((state) => state.isPresenting);
  const prefersLog = useOpenLesson()?.show?.view === 'log';
  const spareHeight = size.height - ELECTION_TEXT_PX - nodeCount * ELECTION_LANE_PX;
  const showsBoth = !isPresenting && spareHeight >= logStripHeight(nodeCount);
  return (
    <div ref={ref} className="overview">
      {showsBoth || !prefersLog ? (
        <div className="overview-election">
          <DrawingGuard>
            <ElectionView />
          </DrawingGuard>
        </div>
      ) : null}
      <DrawingGuard isBar>
        {showsBoth || prefersLog ? <LogCells fillHeight={showsBoth ? 0 : size.height} /> : null}
      </DrawingGuard>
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
