import type { ReactNode } from 'react';
import { type ClusterView, paceOf } from '../../../../engine/analysis/model/cluster-view.ts';
import { followedLeader } from '../../../../engine/analysis/model/membership.ts';
import { useNow } from '../../components/use-now.ts';
import { currentLeader } from '../../model/cluster/health.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { atPace, count, milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { useView } from '../../store/panel-context.tsx';

interface FigureProps {
  label: string;
  /** In place of the label in a narrow window. */
  short?: string;
  testId?: string;
  title?: string;
  children: ReactNode;
}

function Figure(props: FigureProps) {
  return (
    <div className="min-w-0" title={props.title}>
      <div className="text-small leading-3.5 whitespace-nowrap text-faint">
        <span className="narrow:sr-only">{props.label}</span>
        <span className="hidden narrow:inline" aria-hidden="true">
          {props.short ?? props.label}
        </span>
      </div>
      <div className="text-title leading-4.5 font-semibold whitespace-nowrap" data-testid={props.testId}>
        {props.children}
      </div>
    </div>
  );
}

export function LeaderFigure() {
  const words = useView((view) => {
    const leader = currentLeader(view);
    const term = leader?.status?.raft.currentTerm;
    // It may be out of reach from here, and lead all the same.
    const followed = followedLeader(view)?.process.nodeId ?? null;
    if (leader === null && followed !== null) return nodeName(followed);
    return leader === null || term === undefined
      ? UNKNOWN
      : `${nodeName(leader.process.nodeId)}, term ${count(term)}`;
  });
  return (
    <Figure label="Leader" testId="leader">
      {words}
    </Figure>
  );
}

export function GapFigure() {
  const last = useView((view) => view.failovers.at(-1) ?? null);
  const open = last !== null && last.gapMs === null;
  const pace = useView(paceOf);
  const now = useNow(100, open);
  if (last === null) {
    return (
      <Figure
        label="Last failover gap"
        short="Last gap"
        testId="failover-gap"
        title="From the last write acknowledged before to the first after"
      >
        {UNKNOWN}
      </Figure>
    );
  }
  const gapMs = last.gapMs ?? Math.max(0, now - last.lastAcknowledgedAt);
  const then = last.pace === pace ? null : `Gap${atPace({ pace: last.pace ?? 1 })}`;
  return (
    <Figure
      label={open ? 'No writes for' : (then ?? 'Last failover gap')}
      short={open ? 'No writes' : (then ?? 'Last gap')}
      testId="failover-gap"
      title={gapTitle(last)}
    >
      <span className={open ? 'text-bad' : ''}>{milliseconds(gapMs)}</span>
    </Figure>
  );
}

function gapTitle(last: ClusterView['failovers'][number]): string {
  const to = last.toLeader === null ? '' : ` to ${nodeName(last.toLeader)}, term ${last.toTerm}`;
  const from =
    last.measuredFrom === 'loss'
      ? 'No client was writing, so it is measured from the loss of the leader.'
      : 'From the last write acknowledged before to the first after.';
  return `From ${nodeName(last.fromLeader)}, term ${last.fromTerm}${to}: ${last.cause}. ${from}`;
}
