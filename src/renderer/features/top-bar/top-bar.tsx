// The top bar: the state of the cluster in words and figures, and the actions on the whole cluster.

import {
  Cable,
  CircleAlert,
  CircleCheck,
  CircleQuestionMark,
  Command,
  GraduationCap,
  History,
  LoaderCircle,
  Moon,
  Sun,
  SunMoon,
  TriangleAlert,
  Wand2,
} from 'lucide-react';
import type { ReactNode } from 'react';
import { type ClusterView, paceOf } from '../../../../engine/analysis/model/cluster-view.ts';
import { followedLeader } from '../../../../engine/analysis/model/membership.ts';
import { Button, IconButton } from '../../components/button.tsx';
import { Hint } from '../../components/hint.tsx';
import { useNow } from '../../components/use-now.ts';
import { usePast } from '../../components/use-past.ts';
import { useToldFaults } from '../../components/use-told-faults.ts';
import { currentLeader, type Health, healthOf } from '../../model/cluster/health.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { atPace, count, milliseconds, shortCount, UNKNOWN } from '../../model/text/format.ts';
import type { Theme } from '../../store/interface-store.ts';
import {
  useActions,
  useCan,
  useCluster,
  useInterface,
  usePanel,
  useTape,
  useView,
} from '../../store/panel-context.tsx';
import { showsOwnCluster } from '../../store/tape-cursor.ts';
import { JudgementBadge } from './judgement-badge.tsx';
import { LoadPopover } from './load-popover.tsx';

export function TopBar() {
  const isPresenting = useInterface((state) => state.isPresenting);
  const title = useTape(({ recording }) => recording?.title);
  const hasNodes = useView(({ nodes }) => nodes.length > 0);
  return (
    <header className="flex h-12 shrink-0 items-center gap-4 narrow:gap-3 border-b border-line bg-surface px-3">
      <Mark />
      {hasNodes ? <HealthWords /> : <p className="truncate font-semibold">{title}</p>}
      <div className="flex flex-[1_0_auto] items-center gap-5 narrow:gap-4">
        {hasNodes ? (
          <>
            <LeaderFigure />
            <PaceFigure />
            <RateFigure />
            <GapFigure />
          </>
        ) : null}
      </div>
      {hasNodes || title !== undefined ? <JudgementBadge /> : null}
      {isPresenting ? null : <TopActions />}
    </header>
  );
}

/** Without the actions on the cluster while a recording is shown. */
function TopActions() {
  const { ui } = usePanel();
  const isOwn = useTape(showsOwnCluster);
  const isLive = useTape(({ at }) => at === null);
  const canKill = useCan('processes');
  return (
    <div className="flex items-center gap-1.5">
      {isOwn && canKill ? <ClusterActions /> : null}
      {isOwn ? (
        <IconButton
          kind="quiet"
          name="Attach to a cluster"
          hint="Attach to a cluster that runs elsewhere: etcd, or nodes of ours"
          icon={<Cable size={15} />}
          onClick={() => ui.setState({ overlay: 'attach' })}
        />
      ) : null}
      <IconButton
        kind="quiet"
        name="Command palette"
        hint="Command palette (Ctrl K or ⌘ K)"
        icon={<Command size={14} />}
        onClick={() => ui.setState({ overlay: 'palette' })}
      />
      <IconButton
        kind="quiet"
        name="Keyboard shortcuts"
        hint="Keyboard shortcuts (?)"
        icon={<CircleQuestionMark size={15} />}
        onClick={() => ui.setState({ overlay: 'shortcuts' })}
      />
      <ThemeButton />
      {isLive && canKill ? <DeleteButton /> : null}
    </div>
  );
}

function ClusterActions() {
  const { ui } = usePanel();
  const actions = useActions();
  return (
    <>
      <LoadPopover />
      <Button onClick={() => ui.setState({ overlay: 'lessons' })}>
        <GraduationCap size={14} className="narrow:hidden" /> Lessons
      </Button>
      <Hint text="Remove every fault, resume paused nodes and start dead ones">
        <Button onClick={() => void actions.healAll()}>
          <Wand2 size={14} className="narrow:hidden" /> Heal all
        </Button>
      </Hint>
    </>
  );
}

function DeleteButton() {
  const { ui } = usePanel();
  return (
    <>
      <div aria-hidden="true" className="mx-1.5 h-5 border-l border-line" />
      <Hint text="Deletes every key and the whole log, and starts a new cluster">
        <Button kind="danger" onClick={() => ui.setState({ overlay: 'reset' })}>
          Delete all data…
        </Button>
      </Hint>
    </>
  );
}

function Mark() {
  const isTemporary = useCluster(({ info }) => info?.ephemeral === true && info.attached === null);
  const isOwn = useTape(showsOwnCluster);
  const version = useView(({ nodes }) => nodes.find(({ status }) => status?.etcd)?.status?.etcd?.version);
  return (
    <div className="flex items-center gap-2">
      <svg width="20" height="20" viewBox="0 0 20 20" aria-hidden="true">
        <path d="M10 4.5 4 14.5h12z" fill="none" stroke="var(--line-strong)" strokeWidth="1.4" />
        <circle cx="10" cy="4.8" r="3.3" fill="var(--leader)" />
        <circle cx="4.2" cy="14.6" r="2.7" fill="var(--follower)" />
        <circle cx="15.8" cy="14.6" r="2.7" fill="var(--follower)" />
      </svg>
      <h1 className="text-title font-semibold narrow:sr-only">Quorumlab</h1>
      {version === undefined ? null : <span className="whitespace-nowrap text-dim">etcd {version}</span>}
      {isTemporary && isOwn ? (
        <Hint text="Its data is deleted when it ends">
          <span className="text-dim narrow:sr-only">temporary</span>
        </Hint>
      ) : null}
    </div>
  );
}

const HEALTH_ICONS: Record<Health['level'], ReactNode> = {
  good: <CircleCheck size={15} />,
  warn: <TriangleAlert size={15} />,
  bad: <CircleAlert size={15} />,
  waiting: <LoaderCircle size={15} className="animate-spin" />,
};

const HEALTH_COLOURS: Record<Health['level'], string> = {
  good: 'text-good',
  warn: 'text-warn',
  bad: 'text-bad',
  waiting: 'text-dim',
};

const DEGRADED = 'Degraded: ';

function HealthWords() {
  const told = useToldFaults();
  const words = useView((view) => healthOf(view, told).words);
  const level = useView((view) => healthOf(view, told).level);
  const past = usePast();
  return (
    <output
      data-testid="health"
      data-level={level}
      data-past={past !== null}
      aria-live="polite"
      className={`flex min-h-7 py-0.5 max-w-105 min-w-25 items-center gap-1.5 rounded-full bg-sunken px-3 font-semibold ring-1 ring-line ring-inset ${HEALTH_COLOURS[level]}`}
      title={words}
    >
      <span className="shrink-0" aria-hidden="true">
        {past === null ? HEALTH_ICONS[level] : <History size={15} className="text-accent" />}
      </span>
      {past === null ? null : (
        // Hidden from screen readers, because it changes all the time.
        <span className="flex shrink-0 text-accent" aria-hidden="true">
          <span className="max-w-40 truncate">{past.when}</span>:
        </span>
      )}
      <span className="line-clamp-2 leading-3.5">
        {past === null ? null : <span className="sr-only">In the past: </span>}
        {/* The colour says it, too, and a narrow window has room for little. */}
        <span className="narrow:hidden">{words.startsWith(DEGRADED) ? DEGRADED : ''}</span>
        {words.replace(DEGRADED, '')}
      </span>
    </output>
  );
}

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

function LeaderFigure() {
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

function RateFigure() {
  const words = useView((view) => {
    const sample = view.samples.at(-1);
    // Tapes of other programs have none.
    if (sample === undefined) return UNKNOWN;
    if (view.at - sample.at > 3000) return '0';
    return shortCount(Math.round(sample.writesPerSecond + sample.readsPerSecond));
  });
  // A narrow window has no room for this figure beside that of the pace.
  const isSlowed = useView(paceOf) !== undefined;
  return (
    <div className={isSlowed ? 'narrow:hidden' : undefined}>
      <Figure label="Operations/s" short="Ops/s" testId="operations">
        {words}
      </Figure>
    </div>
  );
}

/** Without it, a failover of seconds would pass for what Raft needs. */
function PaceFigure() {
  const pace = useView(paceOf);
  return pace === undefined ? null : (
    <Figure
      label="Pace"
      testId="pace"
      title="The cluster is slowed on purpose. In the console, pace 1 ends that"
    >
      {pace}× slower
    </Figure>
  );
}

function GapFigure() {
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

const NEXT_THEME: Record<Theme, Theme> = { system: 'dark', dark: 'light', light: 'system' };
const THEME_ICONS: Record<Theme, ReactNode> = {
  system: <SunMoon size={14} />,
  dark: <Moon size={14} />,
  light: <Sun size={14} />,
};

function ThemeButton() {
  const { ui } = usePanel();
  const theme = useInterface((state) => state.theme);
  return (
    <IconButton
      kind="quiet"
      name={`Theme: ${theme}`}
      hint={`Theme: ${theme === 'system' ? 'as the system' : theme}. Click for ${NEXT_THEME[theme]}`}
      icon={THEME_ICONS[theme]}
      onClick={() => ui.setState({ theme: NEXT_THEME[theme] })}
    />
  );
}
