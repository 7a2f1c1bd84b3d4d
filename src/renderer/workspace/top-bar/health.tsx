// The health of the cluster in a few words.
import { CircleAlert, CircleCheck, History, LoaderCircle, StepForward, TriangleAlert } from 'lucide-react';
import type { ReactNode } from 'react';
import { useMode, useView } from '../../hooks/panel-context.tsx';
import { usePast } from '../../hooks/use-past.ts';
import { useToldFaults } from '../../hooks/use-told-faults.ts';
import { type Health, healthOf } from '../../model/cluster/health.ts';

const HEALTH_ICONS: Record<Health['level'], ReactNode> = {
  good: <CircleCheck size={15} />,
  warn: <TriangleAlert size={15} />,
  bad: <CircleAlert size={15} />,
  waiting: <LoaderCircle size={15} className="animate-spin" />,
  stepping: <StepForward size={15} />,
};

const HEALTH_COLOURS: Record<Health['level'], string> = {
  good: 'text-good',
  warn: 'text-warn',
  bad: 'text-bad',
  waiting: 'text-dim',
  stepping: 'text-accent',
};

const DEGRADED = 'Degraded: ';

export function HealthSummary() {
  const told = useToldFaults();
  const isPast = useMode().time === 'past';
  const words = useView((view) => healthOf(view, told, isPast).words);
  const level = useView((view) => healthOf(view, told, isPast).level);
  const past = usePast();
  return (
    <output
      data-testid="health"
      data-level={level}
      data-past={past !== null}
      // The result announces each fault once, whereas this text changes with every count.
      aria-live="off"
      className={`flex min-h-7 py-0.5 max-w-105 min-w-25 items-center gap-1.5 font-semibold ${HEALTH_COLOURS[level]}`}
      title={words}
    >
      <span className="shrink-0" aria-hidden="true">
        {past === null ? HEALTH_ICONS[level] : <History size={15} className="text-accent" />}
      </span>
      {past === null ? null : (
        // Hidden from screen readers, because it changes all the time.
        <span className="flex shrink-0 text-accent narrow:hidden" aria-hidden="true">
          <span className="max-w-40 truncate">{past.when}</span>:
        </span>
      )}
      <span className="line-clamp-2 leading-3.5">
        {past === null ? null : <span className="sr-only">Replay: </span>}
        {/* The colour says it, too, and a narrow window has room for little. */}
        <span className="narrow:hidden">{words.startsWith(DEGRADED) ? DEGRADED : ''}</span>
        {words.replace(DEGRADED, '')}
      </span>
    </output>
  );
}
