// Repeats Kill leader, and plots each outage as a dot in the row of its timing.
import type { ConsoleCommand } from '../../../shared/console/command.ts';
import { ROUNDS_DEFAULT, seriesOf } from '../../../shared/failover-experiment.ts';
import { ActionButton } from '../../components/action-button.tsx';
import { useIsSimulated, useView } from '../../hooks/panel-context.tsx';
import { milliseconds } from '../../model/text/format.ts';
import { type CompareRow, compareRows, type Kill, logAxis } from './compare-rows.ts';
import './compare.css';
import { counted } from '../../../analysis/model/counted.ts';

const REPEAT: ConsoleCommand = { type: 'killLeaderRepeat', rounds: ROUNDS_DEFAULT };

export function CompareView() {
  const rows = compareRows(useView(({ results }) => results) ?? []);
  const isSimulated = useIsSimulated();
  const progress = useView((view) => {
    const series = seriesOf(view);
    return series && `Round ${series.round} of ${series.rounds}`;
  });
  return (
    <section className="flex h-full min-h-0 flex-col px-4 py-2" aria-label="Compare" data-testid="comparison">
      <div className="flex items-center gap-3">
        <h2 className="flex-1 font-semibold">
          {isSimulated ? 'Simulated time' : 'Time'} without writes after a leader is killed
        </h2>
        <span className="text-dim">{progress}</span>
        <ActionButton command={progress ? { type: 'killLeaderStop' } : REPEAT}>
          {progress ? 'Cancel' : 'Repeat ten times'}
        </ActionButton>
      </div>
      {rows.length === 0 ? (
        <p className="m-auto text-dim">Each Kill leader adds a dot, and each timing has its own row.</p>
      ) : (
        <Plot rows={rows} />
      )}
    </section>
  );
}

function Plot({ rows }: { rows: readonly CompareRow[] }) {
  const { ticks, left } = logAxis(rows.flatMap(({ kills }) => kills.map(({ outageMs }) => outageMs)));
  return (
    <div className="compare-plot">
      {rows.map(({ label, kills, medianMs }) => (
        <div key={label} className="compare-row max-h-20 flex-1" data-testid="compare-row">
          <span>
            {label} <span className="text-dim">· {counted(kills.length, 'kill')}</span>
          </span>
          <div className="compare-track" role="img" aria-label={kills.map(killText).join('; ')}>
            {ticks.map((ms) => (
              <span key={ms} className="h-full w-px bg-line" style={{ left: left(ms) }} />
            ))}
            <span className="h-5 w-0.5 bg-accent" style={{ left: left(medianMs) }} />
            {kills.map((kill) => (
              <span
                key={kill.id}
                className={`size-3 ${kill.hasLoss ? 'bg-bad' : 'rounded-full bg-current opacity-45'}`}
                style={{ left: left(kill.outageMs) }}
                title={killText(kill)}
              />
            ))}
          </div>
          <strong className="text-right font-semibold">
            <span className="sr-only">Median </span>
            {milliseconds(medianMs)}
          </strong>
        </div>
      ))}
      <div className="compare-row sticky bottom-0 bg-surface text-small text-dim" aria-hidden>
        <span>Log scale</span>
        <div className="compare-track">
          {ticks.map((ms) => (
            <span key={ms} style={{ left: left(ms) }}>
              {ms < 1000 ? `${ms} ms` : `${ms / 1000} s`}
            </span>
          ))}
        </div>
        <span className="text-right">Median</span>
      </div>
    </div>
  );
}

function killText({ outageMs, terms, hasLoss }: Kill): string {
  const elections = terms === null ? '' : `, ${counted(terms, 'new term')}`;
  return `${milliseconds(outageMs)}${elections}${hasLoss ? ', data loss' : ''}`;
}
