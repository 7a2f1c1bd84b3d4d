// Explains the fills and borders of the runs in the Overview's logs.
import type { LogRow, LogRun } from '../../../drawings/logs/log-columns.ts';

interface Mark {
  label: string;
  state: LogRun['state'];
  risk?: LogRun['risk'];
}

/** These marks come and go with every write, so they are always listed. */
const USUAL_MARKS: readonly Mark[] = [
  { label: 'Known committed', state: 'committed' },
  { label: 'Stored', state: 'uncommitted' },
  { label: 'Not fsynced', state: 'uncommitted', risk: 'unsynced' },
];

const RARE_MARKS: readonly Mark[] = [
  { label: 'Will be replaced', state: 'doomed' },
  { label: 'fsync did not write', state: 'uncommitted', risk: 'unwritten' },
  { label: 'Damaged', state: 'uncommitted', risk: 'damaged' },
];

export function LogsLegend({ rows }: { rows: readonly LogRow[] }) {
  const runs = rows.flatMap((row) => row.runs);
  const rareMarks = RARE_MARKS.filter(({ state, risk }) =>
    runs.some((run) => (risk === undefined ? run.state === state : run.risk === risk)),
  );
  return (
    <ul className="logs-legend" aria-label="Legend of the logs">
      {[...USUAL_MARKS, ...rareMarks].map(({ label, state, risk }) => (
        <li key={label}>
          <i className="logs-swatch" data-state={state} data-risk={risk} /> {label}
        </li>
      ))}
    </ul>
  );
}
