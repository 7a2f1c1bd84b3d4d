// The properties of the logs' drawing. They compare it with the nodes' statuses, without the code in src/drawings/logs.
import type { RaftStatus } from '../../../../engine/protocol/control/node-status.ts';
import type { ClusterView } from '../../../../src/analysis/model/cluster-view.ts';
import { type LogLayout, layOutLogs } from '../../../../src/drawings/logs/log-columns.ts';
import { compareLogs } from '../../../../src/drawings/logs/log-differences.ts';
import { logsSentences } from '../../../../src/renderer/features/log/logs-text.ts';

export interface Frame extends LogLayout {
  view: ClusterView;
  title: string;
}

export function frameOf(view: ClusterView, widthMax: number): Frame {
  const logs = compareLogs(view);
  return { ...layOutLogs(logs, widthMax), view, title: logsSentences(logs).join(' ') };
}

function reportedLogs({ nodes }: ClusterView): Map<number, RaftStatus> {
  const statuses = nodes.flatMap(({ status, lastWords }) => status ?? lastWords ?? []);
  return new Map(statuses.map(({ nodeId, raft }) => [nodeId, raft]));
}

/** Returns undefined where the log has no entry, and 0 for an unknown term. */
function reportedTerm({ firstIndex, lastIndex, logTerms }: RaftStatus, index: number): number | undefined {
  if (index < firstIndex || index > lastIndex) return undefined;
  return logTerms.findLast(([first]) => first <= index)?.[1] ?? 0;
}

/** Every run, gap and named write matches the node's reported log. */
export function* mismatches({ view, rows, columns }: Frame): Generator<string> {
  const reported = reportedLogs(view);
  const commitIndex = Math.max(...[...reported.values()].map((raft) => raft.commitIndex));
  for (const { log, runs, gap } of rows) {
    const raft = reported.get(log.nodeId);
    let next = 1;
    for (const { first, last, column, span, state, terms, write } of runs) {
      if (first !== next) yield 'runs are not contiguous';
      next = last + 1;
      if (
        column < columns.length &&
        (first !== columns[column].first || last > columns[column + span - 1].last)
      )
        yield 'a run is outside its columns';
      if ((state === 'snapshot') !== last < raft.firstIndex) yield 'a snapshot is wrong';
      if (state === 'snapshot') continue;
      const ends = [Math.max(first, raft.firstIndex), last].map((index) => reportedTerm(raft, index));
      if (terms[0] !== ends[0] || terms.at(-1) !== ends[1]) yield 'a run has the wrong terms';
      if (state === 'committed' && last > commitIndex) yield 'a run is committed too early';
      const attempts = view.writes?.find(({ id }) => id === write?.id)?.attempts ?? [];
      if (write && !attempts.some(({ index, term }) => index === first && index === last && term === ends[0]))
        yield 'a named write is not in the log';
    }
    if (next !== (raft?.lastIndex ?? 0) + 1) yield 'the runs do not end with the log';
    if (gap && (gap.first !== next || gap.last !== commitIndex)) yield 'a gap is wrong';
  }
}

/** Committed entries are drawn as unsynced on at most a minority of the voters. */
export function* unsyncedCommits({ view, rows }: Frame): Generator<string> {
  const [newest] = [...reportedLogs(view).values()].sort(
    (a, b) => b.configurationIndex - a.configurationIndex,
  );
  const voters = newest?.configuration.voters ?? [];
  const marked = rows.filter(
    ({ log, runs }) =>
      voters.includes(log.nodeId) &&
      runs.some(({ state, risk }) => state === 'committed' && risk === 'unsynced'),
  );
  if (!view.step && 2 * marked.length > voters.length) yield 'committed entries are unsynced on a majority';
}

/** An entry that will be replaced is never committed. `doomed` collects the first such entry of each run. */
export function* wrongPredictions(
  { view, rows }: Frame,
  doomed: Map<string, [number, number]>,
): Generator<string> {
  for (const { state, first, terms } of rows.flatMap(({ runs }) => runs))
    if (state === 'doomed') doomed.set(`${first} ${terms[0]}`, [first, terms[0]]);
  if (view.dataLoss) return;
  for (const raft of reportedLogs(view).values())
    for (const [index, term] of doomed.values())
      if (index <= raft.commitIndex && reportedTerm(raft, index) === term)
        yield 'a doomed entry is committed';
}

/** If a doomed or replaced write has a committed retry, the title reports the retry. */
export function* hiddenRetries({ view, rows, title }: Frame): Generator<string> {
  for (const { runs, replaced } of rows) {
    const write =
      runs.findLast((run) => run.state === 'doomed' && run.write)?.write ?? replaced?.writes.at(-1);
    const attempts = view.writes?.find(({ id }) => id === write?.id)?.attempts;
    if (attempts?.some(({ fate }) => fate === 'committed') && !title.includes('retry is committed'))
      yield 'a retried write appears to be lost';
  }
}

/** A write with a committed entry is not drawn only as doomed or replaced. */
export function* hiddenSurvivors({ view, rows }: Frame): Generator<string> {
  const runs = rows.flatMap((row) => row.runs);
  const logs = [...reportedLogs(view).values()];
  for (const { id, attempts } of view.writes ?? []) {
    const hasSurvived = attempts.some(
      ({ index, term, fate }) =>
        fate === 'committed' ||
        (index !== undefined &&
          logs.some((raft) => index <= raft.commitIndex && reportedTerm(raft, index) === term)),
    );
    const isDiscarded = runs.some(
      ({ state, write, replaced }) =>
        (state === 'doomed' && write?.id === id) || replaced?.writes.some((each) => each.id === id),
    );
    if (
      hasSurvived &&
      isDiscarded &&
      !runs.some(({ state, write }) => state === 'committed' && write?.id === id)
    )
      yield 'a committed write is drawn only as discarded';
  }
}

/** A node that has reported its log keeps its row, also while it restarts. `known` collects those nodes. */
export function* blankRows({ view, rows }: Frame, known: Set<number>): Generator<string> {
  for (const { process } of view.nodes)
    if (rows.some(({ log }) => log.nodeId === process.nodeId)) known.add(process.nodeId);
    else if (known.has(process.nodeId)) yield 'a row is blank';
}
