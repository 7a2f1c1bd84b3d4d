import { profilesIn } from '../../../analysis/model/reported.ts';
import { Button } from '../../components/button.tsx';
import { deferred } from '../../components/deferred.tsx';
import { Hint } from '../../components/hint.tsx';
import { FaultControls } from '../../features/faults/fault-controls.tsx';
import { LoadControl } from '../../features/load/load-control.tsx';
import { SaveAsPage } from '../../features/sharing/save-as-page.tsx';
import { JudgementBadge } from '../../features/timeline/judgement-badge.tsx';
import { TimingControl, TimingLabel } from '../../features/timing/timing-control.tsx';
import { WhatIfButton } from '../../features/what-if/what-if-button.tsx';
import {
  useCluster,
  useInterface,
  useIsSandbox,
  useIsSimulated,
  useMode,
  usePanel,
  useTape,
  useView,
} from '../../hooks/panel-context.tsx';
import { useAddonParts } from '../../hooks/use-addon-parts.ts';
import { useLayout } from '../../hooks/use-layout.ts';
import { useOpenLesson } from '../../hooks/use-open-lesson.ts';
import { closeInspector } from '../../store/interface-store.ts';
import { HealthSummary } from './health.tsx';
import { MoreMenu } from './more-menu.tsx';
import { TestSummary } from './test-summary.tsx';

const CopyLink = deferred('CopyLink');

export function TopBar() {
  const { ui } = usePanel();
  const isPresenting = useInterface((state) => state.isPresenting);
  const title = useTape(({ recording }) => recording?.title);
  const test = useTape(({ recording }) => (recording?.isTest ? recording : null));
  const hasNodes = useView(({ nodes }) => nodes.length > 0);
  const { cluster, time } = useMode();
  const hasLesson = useOpenLesson() !== null;
  const isFull = useLayout() === 'full';
  const togglePresenting = (): void => {
    closeInspector(ui);
    ui.setState({ isPresenting: !isPresenting });
  };
  return (
    <header
      translate="no"
      className={`top-bar flex ${isPresenting ? 'min-h-9' : isFull ? 'min-h-12' : ''} shrink-0 flex-wrap items-center gap-x-4 narrow:gap-x-3 border-b border-line bg-surface px-3`}
    >
      <div className="flex min-w-0 has-[>[data-level]]:min-w-min flex-1 items-center gap-4 narrow:gap-3">
        <Mark />
        {test !== null ? (
          <TestSummary title={test.title} outcome={test.outcome} />
        ) : hasNodes ? (
          <HealthSummary />
        ) : (
          <p className="truncate font-semibold">{title}</p>
        )}
      </div>
      <FaultControls />
      <div className="flex flex-[1_0_0] narrow:flex-none items-center justify-end gap-1.5">
        {hasNodes ? null : <JudgementBadge />}
        <LoadControl />
        {isPresenting ? null : <CopyLink />}
        {time !== 'past' && !isPresenting && !hasLesson ? <SaveAsPage /> : null}
        <TimeControl />
        {isPresenting ? null : <WhatIfButton />}
        {!isPresenting && (cluster === 'own' || cluster === 'sandbox') ? (
          <Button onClick={() => ui.setState({ overlay: 'lessons' })}>Lessons</Button>
        ) : null}
        {hasNodes && (isFull || isPresenting) ? (
          <Button onClick={togglePresenting} aria-label={isPresenting ? 'Exit presentation' : undefined}>
            {isPresenting ? 'Exit' : 'Present'}
          </Button>
        ) : null}
        <MoreMenu />
      </div>
    </header>
  );
}

function TimeControl() {
  const { cluster, addon } = useMode();
  const parts = useAddonParts(addon?.profile);
  if (parts === null) return null;
  if (parts.TimeControl) return <parts.TimeControl />;
  return cluster === 'own' ? <TimingControl /> : <TimingLabel />;
}

function Mark() {
  const { cluster, host } = useMode();
  const isTemporary = useCluster(({ info }) => info?.ephemeral === true);
  const isSandbox = useIsSandbox();
  const isSimulated = useIsSimulated();
  // The page has its own notice of the simulation.
  const isPage = host === 'page';
  const Badge = useAddonParts(useView((view) => profilesIn(view)[0]))?.Badge;
  return (
    <div className="flex items-center gap-2">
      <svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">
        <path d="M10 4.5 4 14.5h12z" fill="none" stroke="var(--line-strong)" strokeWidth="1.4" />
        <circle cx="10" cy="4.8" r="3.3" fill="var(--leader)" />
        <circle cx="4.2" cy="14.6" r="2.7" fill="var(--follower)" />
        <circle cx="15.8" cy="14.6" r="2.7" fill="var(--follower)" />
      </svg>
      <h1 className="text-title font-semibold narrow:sr-only">Quorumlab</h1>
      {Badge === undefined ? null : <Badge />}
      {isPage ? null : isSandbox ? (
        <span className="chip" data-tone="info">
          <span>
            {isSimulated ? 'Sandbox · simulated' : 'Sandbox'}
            {isSimulated ? <span className="narrow:sr-only"> time, network and disks</span> : null}
          </span>
        </span>
      ) : isTemporary && cluster === 'own' ? (
        <Hint text="The data of this cluster is deleted when Quorumlab exits">
          <span className="text-dim narrow:sr-only">temporary</span>
        </Hint>
      ) : null}
    </div>
  );
}
