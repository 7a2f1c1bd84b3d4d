// Searches for a counterexample and confirms it. The search blocks the calling thread.
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { searchSchedule } from '../../sandbox/search/search.ts';
import type { SearchRequest } from '../../sandbox/search/types.ts';
import type { SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import type { SearchMessage, WhatIfProgress, WhatIfReport } from '../../shared/what-if/report.ts';
import { confirmFinding } from './confirm-finding.ts';
import { describeFinding, describeNothingFound, describeSettings, summarySteps } from './summary-text.ts';

const PROGRESS_INTERVAL_MS = 100;

/** `end` is the sandbox after a counterexample's `moves`. Rejects if the sandbox does not confirm a finding. */
export async function runSearch(
  request: SearchRequest,
  onProgress: (progress: WhatIfProgress) => void,
): Promise<{ report: WhatIfReport; end?: ClusterView; moves?: readonly SavedMove[] }> {
  const search = searchSchedule(request);
  let next = search.next();
  for (let reportAt = 0; !next.done; next = search.next()) {
    if (performance.now() < reportAt) continue;
    reportAt = performance.now() + PROGRESS_INTERVAL_MS;
    onProgress(next.value);
  }
  const result = next.value;
  const searched = { request, searchedMoves: result.moves, settings: describeSettings(request) };
  if (result.verdict === 'nothingFound')
    return { report: { verdict: result.verdict, ...describeNothingFound(result), ...searched } };
  onProgress({ phase: 'confirming', moves: result.moves, budgetMoves: request.budgetMoves });
  const { end, moves, ...confirmed } = await confirmFinding(request, result);
  const steps = summarySteps(result).map(({ text, move }) => ({ text, move: move + confirmed.setupMoves }));
  const description = describeFinding(result, confirmed.setupMoves, end);
  return {
    report: { verdict: result.verdict, ...description, ...searched, steps, ...confirmed },
    end,
    moves,
  };
}

/** Sends the progress, and then a report or an error. */
export function serveSearch(request: SearchRequest, send: (message: SearchMessage) => void): Promise<void> {
  return runSearch(request, (progress) => send({ progress })).then(
    ({ report }) => send({ report }),
    ({ message }: Error) => send({ error: message }),
  );
}
