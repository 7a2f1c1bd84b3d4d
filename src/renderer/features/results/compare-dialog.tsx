// Lists the results of this launch with the settings under which they were measured.
import { Dialog } from 'radix-ui';
import { describeTiming, presetOf } from '../../../../engine/protocol/control/election-timing.ts';
import { RESULTS_MAX, type ResultSummary } from '../../../analysis/model/result-history.ts';
import { counted } from '../../../shared/console/counted.ts';
import { Button } from '../../components/button.tsx';
import { Modal } from '../../components/modal.tsx';
import { TableHead } from '../../components/table-head.tsx';
import { UNKNOWN } from '../../model/text/format.ts';
import { useCluster, useInterface, useIsSimulated, usePanel } from '../../store/panel-context.tsx';
import { faultHeadline } from './fault-text.ts';
import { availabilityFigure, type Figure, lossFigure } from './verdict-text.ts';

type Cell = Omit<Figure, 'label'>;

const INTERRUPTED: Cell = { value: 'Unknown', note: 'measurement interrupted', tone: 'unknown' };
const ONGOING: Cell = { value: 'Ongoing', note: 'not recovered yet', tone: 'bad' };
const LOST_ENTRIES: Cell = { value: 'Data loss', note: 'committed entries are gone', tone: 'bad' };

export function CompareDialog() {
  return useInterface(({ overlay }) => overlay === 'compare') ? <Comparison /> : null;
}

function Comparison() {
  const { ui } = usePanel();
  const results = useCluster(({ view }) => view?.results) ?? [];
  const currentId = useCluster(({ view }) => view?.faultResult?.id);
  const outage = useIsSimulated() ? 'Simulated outage' : 'Writes unavailable for';
  const longestMs = Math.max(1, ...results.map(outageMs));
  return (
    <Modal className="compare" onClose={() => ui.setState({ overlay: null })}>
      <div className="flex items-center justify-between">
        <Dialog.Title className="text-figure font-semibold">Compare results</Dialog.Title>
        <Dialog.Close asChild>
          <Button>Close</Button>
        </Dialog.Close>
      </div>
      <Dialog.Description className="text-dim">
        {results.length === 0
          ? 'There are no results yet. Each fault on your own cluster adds one.'
          : results.length === 1
            ? 'Change the timing and repeat the fault to add a row.'
            : 'Each row is one measurement, newest first. Results vary, so repeat a fault several times.'}
        {results.length === RESULTS_MAX ? ` Only the last ${RESULTS_MAX} are kept.` : null}
      </Dialog.Description>
      <table data-testid="comparison">
        <TableHead
          columns={['#', 'Fault', 'Timing', outage, 'New terms', 'Acknowledged writes lost']}
          textColumns={6}
        />
        <tbody>
          {results.toReversed().map((result) => (
            <Row key={result.id} result={result} isCurrent={result.id === currentId} longestMs={longestMs} />
          ))}
        </tbody>
      </table>
    </Modal>
  );
}

function Row({
  result,
  isCurrent,
  longestMs,
}: {
  result: ResultSummary;
  isCurrent: boolean;
  longestMs: number;
}) {
  const { timing, pace, nodes } = result.setup;
  const preset = timing && presetOf(timing);
  const share = outageMs(result) / longestMs;
  return (
    <tr>
      <td className="text-faint">{result.id}</td>
      <td>
        {faultHeadline(result)} <small>{counted(nodes, 'node')}</small>
      </td>
      <td className="compare-timing">
        {timing === null ? 'etcd nodes' : preset ? `${preset.label} preset` : 'Custom'}
        {pace === 1 ? null : `, ${pace}× slower`} <small>{timing && describeTiming(timing)}</small>
      </td>
      <td className="compare-outage">
        <Value cell={availabilityCell(result, isCurrent)} />
        {share === 0 ? null : <div className="compare-bar" style={{ width: `${100 * share}%` }} />}
      </td>
      <td>{result.terms ?? UNKNOWN}</td>
      <td>
        <Value cell={lossCell(result, isCurrent)} />
      </td>
    </tr>
  );
}

function Value({ cell }: { cell: Cell }) {
  return (
    <>
      <strong data-tone={cell.tone}>{cell.value}</strong> <small>{cell.note}</small>
    </>
  );
}

function outageMs({ verdict: { availability } }: ResultSummary): number {
  return availability.kind === 'gap' ? availability.totalMs : 0;
}

function availabilityCell({ verdict: { availability } }: ResultSummary, isCurrent: boolean): Cell {
  if (availability.kind === 'unavailable') return isCurrent ? ONGOING : INTERRUPTED;
  const figure = availabilityFigure(availability, false, 0);
  const isLeaderless = availability.kind === 'noWrites' && availability.leaderlessMs !== undefined;
  return isLeaderless ? { ...figure, note: `without a leader; ${figure.note}` } : figure;
}

function lossCell({ verdict: { loss, hasLostEntries } }: ResultSummary, isCurrent: boolean): Cell {
  if (hasLostEntries && !(loss.kind === 'checked' && loss.lost > 0)) return LOST_ENTRIES;
  return (loss.kind === 'pending' && !isCurrent ? null : lossFigure(loss, null)) ?? INTERRUPTED;
}
