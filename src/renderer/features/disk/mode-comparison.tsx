// Runs the comparison of durability modes, and shows its table. The backend keeps the results.
import { useLayoutEffect } from 'react';
import {
  COMPARISON_COLUMNS,
  COMPARISON_METHOD,
  type ComparisonStage,
  DURABILITY_MODE_IDS,
  DURABILITY_MODES,
  type ModeResult,
  resultCells,
} from '../../../shared/durability-comparison.ts';
import { Button } from '../../components/button.tsx';
import { useActions, useStoreOf } from '../../hooks/panel-context.tsx';
import { DISK_STATE } from '../../store/disk-state.ts';
import { usePolled } from './use-polled.ts';

const STAGES: Record<ComparisonStage, string> = {
  starting: 'Waiting for the nodes…',
  writing: 'Writing…',
  restarting: 'Restarting after the power cut…',
  reading: 'Reading the keys back…',
};

function useErrorReport(): (error: Error) => void {
  const { notify } = useActions();
  return ({ message }) => notify('Could not compare the modes', message);
}

let mountedTables = 0;

/** Waits for the current render, because a change of layout, such as Present, replaces the table with a new one. */
function cancelUnlessShown(cancel: () => Promise<unknown>): void {
  setTimeout(() => {
    // Without a connection, there is no comparison to cancel or no way to do so.
    if (mountedTables === 0) cancel().catch(() => {});
  });
}

/** Cancels the comparison when the user leaves its table or the page. */
function useCancelOnLeave(): void {
  const { cancelComparison } = useActions();
  useLayoutEffect(() => {
    const cancel = (): void => void cancelComparison().catch(() => {});
    mountedTables += 1;
    window.addEventListener('pagehide', cancel);
    return () => {
      mountedTables -= 1;
      window.removeEventListener('pagehide', cancel);
      cancelUnlessShown(cancelComparison);
    };
  }, [cancelComparison]);
}

/** Opens the table, and starts a comparison unless the last one is complete. */
export function CompareModesButton() {
  const store = useStoreOf(DISK_STATE);
  const { startComparison, comparisonProgress, cancelComparison } = useActions();
  const report = useErrorReport();
  const open = async (): Promise<void> => {
    const { results } = await comparisonProgress();
    if (results.length < DURABILITY_MODE_IDS.length) await startComparison();
    store.setState({ isComparingModes: true });
    // The user may have left while the comparison was starting.
    cancelUnlessShown(cancelComparison);
  };
  return (
    <Button
      title="Measures the speed and the loss in a power cut, with and without group commit and fsync"
      onClick={() => void open().catch(report)}
    >
      Compare modes
    </Button>
  );
}

export function ModeComparison() {
  const store = useStoreOf(DISK_STATE);
  const { startComparison, comparisonProgress, cancelComparison } = useActions();
  const { value: progress, error } = usePolled(comparisonProgress);
  const report = useErrorReport();
  useCancelOnLeave();
  const { results = [], stage = null, failure = error } = progress ?? {};
  const fastest = Math.max(...results.map(({ writesPerSecond }) => writesPerSecond));
  return (
    <>
      <table className="mode-table" aria-label="Comparison of modes" data-testid="mode-comparison">
        <thead>
          <tr>
            {COMPARISON_COLUMNS.map((column) => (
              <th key={column} scope="col">
                {column}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {DURABILITY_MODE_IDS.map((mode, position) => (
            <tr key={mode}>
              <th scope="row">{DURABILITY_MODES[mode]}</th>
              {results[position] ? (
                <ResultCells result={results[position]} fastest={fastest} />
              ) : (
                <td colSpan={3} className="text-dim">
                  {stage !== null && position === results.length ? STAGES[stage] : null}
                </td>
              )}
            </tr>
          ))}
        </tbody>
      </table>
      <div className="commit-controls">
        <p className="min-w-60 flex-1 text-dim">
          <span role="status" className="font-medium text-warn">
            {failure}
          </span>{' '}
          {COMPARISON_METHOD}
        </p>
        <div className="flex gap-2">
          <Button
            onClick={() => void (stage === null ? startComparison() : cancelComparison()).catch(report)}
          >
            {stage === null ? 'Run again' : 'Cancel'}
          </Button>
          <Button kind="quiet" onClick={() => store.setState({ isComparingModes: false })}>
            Back
          </Button>
        </div>
      </div>
    </>
  );
}

function ResultCells({ result, fastest }: { result: ModeResult; fastest: number }) {
  const [rate, latency, loss] = resultCells(result);
  return (
    <>
      <td>
        <div className="mode-rate">
          <b>{rate}</b>
          <span style={{ width: `${(result.writesPerSecond / fastest) * 100}%` }} />
        </div>
      </td>
      <td>
        <b>{latency}</b>
      </td>
      <td className={result.lost > 0 ? 'text-bad' : 'text-good'}>
        <b>{loss}</b>
      </td>
    </>
  );
}
