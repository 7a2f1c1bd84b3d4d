// The Overview tab: an election, a write, the logs or the clients, the comparison of results, or a sandbox's large logs.
import type { Subject } from '../../drawings/overview/subject.ts';
import { hasDiskFiles } from '../../shared/mode.ts';
import { Button } from '../components/button.tsx';
import { deferred } from '../components/deferred.tsx';
import { DrawingGuard } from '../components/drawing-guard.tsx';
import { compactLogsHeight, LogsView } from '../features/log/logs-view.tsx';
import {
  useInterface,
  useIsSandbox,
  useMode,
  usePanel,
  useStateOf,
  useView,
} from '../hooks/panel-context.tsx';
import { useIsFirstScreen } from '../hooks/use-first-screen.ts';
import { useHasLogs } from '../hooks/use-logs.ts';
import { useHasRequests } from '../hooks/use-requests.ts';
import { useSize } from '../hooks/use-size.ts';
import { showComparison } from '../store/interface-store.ts';
import { SubjectButtons } from './subject-buttons.tsx';
import { SUBJECT_STATE } from './use-automatic-tab.ts';

const ClientsView = deferred('ClientsView');
const CompareView = deferred('CompareView');
const ElectionActions = deferred('ElectionActions');
const ElectionView = deferred('ElectionView');
const LargeLogs = deferred('LargeLogs');
const WriteView = deferred('WriteView');

const LABELS: Record<Subject, string> = {
  election: 'Election',
  write: 'Write',
  logs: 'Logs',
  clients: 'Clients',
};
/** The height that a readable drawing needs for its title and captions, and for each lane. */
const [TEXT_PX, LANE_PX] = [62, 26];

/** Returns the subjects that this mode can show. */
function useSubjects(): Subject[] {
  const mode = useMode();
  const hasWrites = useView(({ writes = [] }) => writes.length > 0);
  const hasEntry = useInterface(({ shownWrite }) => shownWrite !== null);
  const isRequested = useView(({ lesson }) => lesson?.show?.view === 'clients');
  const clients: Subject[] = useHasRequests() || isRequested ? ['clients'] : [];
  if (!useHasLogs()) return ['election', ...clients];
  const write: Subject[] = hasDiskFiles(mode) || hasWrites || hasEntry ? ['write'] : [];
  return ['election', ...write, 'logs', ...clients];
}

function useContent(): Subject | 'sandbox' | 'comparison' {
  const isComparing = useInterface((state) => state.isComparing);
  const automaticSubject = useStateOf(SUBJECT_STATE, (state) => state.automaticSubject);
  const subject = useInterface((state) => state.chosenSubject) ?? automaticSubject;
  const subjects = useSubjects();
  const { cluster } = useMode();
  if (useIsSandbox()) return 'sandbox';
  if (isComparing && cluster === 'own') return 'comparison';
  return subjects.includes(subject) ? subject : 'election';
}

export function Overview() {
  const content = useContent();
  if (content === 'comparison') return <CompareView />;
  if (content !== 'sandbox') return <SubjectView subject={content} />;
  return (
    <div className="overview">
      <LargeLogs />
    </div>
  );
}

/** Outside Present, compact logs appear below an election or a write if they fit. */
function SubjectView({ subject }: { subject: Subject }) {
  const { ref, size } = useSize<HTMLDivElement>();
  const nodeCount = useView(({ nodes }) => nodes.length);
  const isPresenting = useInterface((state) => state.isPresenting);
  // The client's lane counts for both subjects, so that a write does not move the boundary.
  const spareHeight = size.height - TEXT_PX - (nodeCount + 1) * LANE_PX;
  const hasRoom = !isPresenting && subject !== 'clients' && spareHeight >= compactLogsHeight(nodeCount);
  const Drawing = subject === 'clients' ? ClientsView : subject === 'write' ? WriteView : ElectionView;
  return (
    <div ref={ref} className="overview" data-testid="overview" data-subject={subject}>
      {subject === 'logs' ? null : (
        <div className="overview-drawing">
          <DrawingGuard key={subject}>
            <Drawing />
          </DrawingGuard>
        </div>
      )}
      <DrawingGuard isBar>
        {subject === 'logs' || hasRoom ? <LogsView isCompact={subject !== 'logs'} /> : null}
      </DrawingGuard>
    </div>
  );
}

export function OverviewActions() {
  const { ui } = usePanel();
  const { cluster } = useMode();
  const content = useContent();
  const subjects = useSubjects();
  const isFirstScreen = useIsFirstScreen();
  const choose = (chosenSubject: Subject): void =>
    ui.setState({ chosenSubject, isComparing: false, shownWrite: null });
  const toggle = (): void => (content === 'comparison' ? choose('election') : showComparison(ui));
  if (content === 'sandbox') return null;
  return (
    <>
      {content === 'election' && !isFirstScreen ? <ElectionActions /> : null}
      {cluster === 'own' && !isFirstScreen && (content === 'election' || content === 'comparison') ? (
        <Button kind="quiet" size="small" onClick={toggle}>
          {content === 'comparison' ? 'Back to the election' : 'Compare'}
        </Button>
      ) : null}
      <SubjectButtons subjects={subjects} current={content} labelOf={(id) => LABELS[id]} onChoose={choose} />
    </>
  );
}
