// The Disk tab's subject Group commit: the equation of the leader's throughput, its newest fsync calls, and the controls.
import { profileOf, reports, supports } from '../../../../engine/protocol/control/engine-profile.ts';
import type { NodeStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { RecentSyncs } from '../../../../engine/protocol/control/recent-syncs.ts';
import { leaderOf } from '../../../analysis/model/leader.ts';
import { profileOfMode } from '../../../shared/mode.ts';
import { useIsSandbox, useIsSimulated, useMode, useStateOf, useView } from '../../hooks/panel-context.tsx';
import { nodeName } from '../../model/text/appearance.ts';
import { count, latency, milliseconds, UNKNOWN } from '../../model/text/format.ts';
import { DISK_STATE } from '../../store/disk-state.ts';
import { CommitControls } from './commit-controls.tsx';
import { CompareModesButton, ModeComparison } from './mode-comparison.tsx';
import { SyncChart } from './sync-chart.tsx';
import './group-commit.css';

export function GroupCommitView() {
  const mode = useMode();
  const { host, time, hasOwnCluster, isAutoplay } = mode;
  const isComparingModes = useStateOf(DISK_STATE, (state) => state.isComparingModes);
  const canCompare =
    host !== 'page' &&
    hasOwnCluster &&
    supports(profileOfMode(mode), 'otherClusters') &&
    !isAutoplay &&
    time !== 'past';
  return (
    <section className="group-commit" aria-label="Group commit" data-testid="group-commit">
      {isComparingModes && canCompare ? (
        <ModeComparison />
      ) : (
        <>
          <LeaderSyncs />
          <div className="commit-controls">
            <CommitControls />
            {canCompare && <CompareModesButton />}
          </div>
        </>
      )}
    </section>
  );
}

function LeaderSyncs() {
  const status = useView((view) => leaderOf(view)?.status);
  if (useIsSandbox())
    return (
      <Notice text="Time does not pass in a sandbox, so it has no fsync rates. Close the sandbox to see them." />
    );
  if (!status) return <Notice text="There is no leader. This view shows the leader’s fsync calls." />;
  const { recent, syncInFlightMs } = status.disk;
  if (recent === undefined) return <Notice text={unavailableText(status)} />;
  const name = nodeName(status.nodeId);
  const pending = syncInFlightMs > 0 ? ` A write has been pending for ${milliseconds(syncInFlightMs)}.` : '';
  return (
    <>
      <Equation recent={recent} writeMs={status.clients.recentWriteMs ?? 0} />
      {recent.listed.length === 0 ? (
        <Notice text={`${name} has completed no fsync in the last two seconds.${pending}`} />
      ) : (
        <SyncChart recent={recent} name={name} />
      )}
    </>
  );
}

function unavailableText(status: NodeStatus): string {
  const { isPartial, label } = profileOf(status);
  if (isPartial) return `The recording of ${label} does not contain their fsync calls.`;
  if (reports(status, 'groupCommit'))
    return 'Nodes before version 0.13 do not report the writes in each fsync.';
  const { syncsTotal, syncP50Ms } = status.disk;
  const median = syncP50Ms > 0 ? `, and its recent median is ${milliseconds(syncP50Ms)}` : '';
  return `${label} does not report the writes in each fsync. ${nodeName(status.nodeId)} has called fsync ${count(syncsTotal)} times${median}.`;
}

function Notice({ text }: { text: string }) {
  return <p className="m-auto text-center text-dim">{text}</p>;
}

function Equation({ recent, writeMs }: { recent: RecentSyncs; writeMs: number }) {
  const { periodMs, syncs, entries, meanMs } = recent;
  const perSecond = (total: number): string => factor((total * 1000) / periodMs);
  const period = `Last ${Number((periodMs / 1000).toFixed(1))} s${useIsSimulated() ? ', simulated' : ''}`;
  return (
    <div className="commit-figures">
      <p className="commit-equation" data-testid="commit-equation">
        <Term value={perSecond(entries)} unit="writes/s" />
        <span className="commit-operator"> = </span>
        <Term value={perSecond(syncs)} unit="fsyncs/s" lane="syncs" />
        <span className="commit-operator"> × </span>
        <Term
          value={syncs === 0 ? UNKNOWN : factor(entries / syncs)}
          unit="writes per fsync"
          lane="entries"
        />
      </p>
      <p className="commit-times">
        <Term value={latency(meanMs)} unit="mean fsync time" />
        <Term
          value={latency(writeMs)}
          unit="median latency"
          title="From the arrival of a client’s write at the leader to its reply"
        />
        <span className="text-small text-dim">{period}</span>
      </p>
    </div>
  );
}

function Term({ value, unit, lane, title }: { value: string; unit: string; lane?: string; title?: string }) {
  return (
    <span className="commit-term" title={title}>
      <b data-lane={lane}>{value}</b> <span>{unit}</span>
    </span>
  );
}

/** Keeps three digits, so that the displayed factors multiply to the displayed product within about 1%. */
function factor(value: number): string {
  return value >= 100 ? count(value) : String(Number(value.toPrecision(3)));
}
