// Replaces the top bar during autoplay. It shows the product's name and the tally, and the fault controls for a visitor.
import type { ReactNode } from 'react';
import { useEffect } from 'react';
import type { AutoplayTally } from '../../../shared/autoplay.ts';
import { useInterface, useIsSimulated, usePanel } from '../../hooks/panel-context.tsx';
import { count } from '../../model/text/format.ts';
import { useAutoplay } from '../../store/autoplay.ts';
import './autoplay.css';

/** `controls` appear while a visitor has paused autoplay. */
export function AutoplayBar({ controls }: { controls: ReactNode }) {
  const { ui } = usePanel();
  const state = useAutoplay();
  const isSimulated = useIsSimulated();
  const isPresenting = useInterface((each) => each.isPresenting);
  useEffect(() => {
    if (!isPresenting) ui.setState({ isPresenting: true });
  }, [isPresenting, ui]);
  if (state === null) return null;
  const { resumesInMs, tally, loops, failedSteps } = state;
  const isPaused = resumesInMs !== null;
  return (
    <header
      className="autoplay-bar"
      data-region="autoplay"
      data-testid="autoplay"
      data-paused={isPaused}
      data-loops={loops}
      data-failed-steps={failedSteps}
    >
      <h1 translate="no">Quorumlab</h1>
      <div className="flex-1">
        {isPaused ? (
          controls
        ) : (
          <p>{isSimulated ? 'A simulated Raft cluster' : 'A Raft cluster of real processes'}</p>
        )}
      </div>
      <Tally tally={tally} />
      <p className="autoplay-hint">
        {isPaused ? `Resumes in ${Math.ceil(resumesInMs / 1000)} s` : 'Click to try it'}
      </p>
    </header>
  );
}

function Tally({
  tally: { faults, leadersKilled, acknowledged, lost, unverified },
}: {
  tally: AutoplayTally;
}) {
  return (
    <dl>
      <Count label="Faults" value={faults} />
      <Count label="Leaders killed" value={leadersKilled} />
      <Count label="Acknowledged writes" value={acknowledged} />
      <Count label="Writes lost" value={lost} tone={lost > 0 ? 'bad' : undefined} />
      {unverified > 0 ? <Count label="Unverified writes" value={unverified} tone="warn" /> : null}
    </dl>
  );
}

function Count({ label, value, tone }: { label: string; value: number; tone?: 'bad' | 'warn' | undefined }) {
  return (
    <div data-tone={tone}>
      <dt>{label}</dt>
      <dd>{count(value)}</dd>
    </div>
  );
}
