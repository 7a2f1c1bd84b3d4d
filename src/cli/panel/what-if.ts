// Runs the search of `quorumlab what-if` and prints its report.

import { DEFAULT_RULES, hasSwitch, type SafetyRule } from '../../../engine/protocol/control/stepping.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { UnconfirmedError } from '../../backend/what-if/confirm-finding.ts';
import { runSearch } from '../../backend/what-if/run-search.ts';
import { writePrivateFile } from '../../cluster/local/private-file.ts';
import { editWarnings } from '../../sandbox/rule-language/compile-rule.ts';
import { RULE_DEFINITIONS } from '../../sandbox/rule-language/editable-rules.ts';
import { ruleLine } from '../../shared/console/commands/rule.ts';
import { parseConsoleLine } from '../../shared/console/grammar.ts';
import { draftText } from '../../shared/lessons/draft.ts';
import { draftSandboxLesson, type SavedMove } from '../../shared/lessons/draft-sandbox-lesson.ts';
import { counterexampleFragment } from '../../shared/link-format.ts';
import { UsageError } from '../../shared/usage-error.ts';
import {
  type Counterexample,
  searchRequestOf,
  type WhatIfReport,
  type WhatIfRequest,
} from '../../shared/what-if/report.ts';
import { CliExitCode, UnavailableError } from '../common/exit-code.ts';
import { printJson, printLine, remark, showProgress } from '../common/terminal.ts';

export interface WhatIfFlags {
  seed: number;
  out?: string;
  json?: true;
}

export async function whatIf(
  rule: SafetyRule,
  expression: string | undefined,
  { seed, out, json }: WhatIfFlags,
): Promise<void> {
  const request = searchRequestOf({ ...changeOf(rule, expression), seed });
  for (const warning of editWarnings(request.edits)) remark(warning);
  const progress = showProgress();
  const {
    report,
    end,
    moves = [],
  } = await runSearch(request, ({ moves }) => progress.show(`Searched ${counted(moves, 'move')}`))
    .catch((error: unknown) => {
      throw error instanceof UnconfirmedError ? new UnavailableError(error.message) : error;
    })
    .finally(() => progress.end());
  if (!json) printLine(reportText(report));
  if (out !== undefined) {
    if (report.verdict === 'nothingFound' || end === undefined)
      remark(`${out} was not written, because there is no counterexample.`);
    else await writeLesson(out, report, moves, end);
  }
  if (json) printJson(reportJson(report));
  if (report.verdict !== 'nothingFound') process.exitCode = CliExitCode.negative;
}

function changeOf(rule: SafetyRule, expression: string | undefined): WhatIfRequest {
  if (expression === undefined && !hasSwitch(rule)) {
    const examples = RULE_DEFINITIONS[rule].mistakes.map(
      (mistake) => `\n  '${mistake.expression}'  ${mistake.label}`,
    );
    throw new UsageError(`${rule} cannot be turned off. Give an expression, such as:${examples.join('')}`);
  }
  if (expression === undefined) return { rules: { ...DEFAULT_RULES, [rule]: false }, edits: {} };
  const parsed = parseConsoleLine(ruleLine({ rule, isOn: true, expression }));
  if (parsed.ok) return { rules: DEFAULT_RULES, edits: { [rule]: expression } };
  throw new UsageError(
    expression === 'off' && hasSwitch(rule)
      ? `to turn the rule off, omit the expression: quorumlab what-if ${rule}`
      : parsed.message,
  );
}

async function writeLesson(
  path: string,
  { headline, detail, steps }: Counterexample,
  moves: readonly SavedMove[],
  end: ClusterView,
): Promise<void> {
  try {
    await writePrivateFile(
      path,
      draftText(draftSandboxLesson(moves, end, 'paper', { title: headline, about: detail, steps })),
    );
  } catch (error) {
    throw new UsageError(`cannot write ${path}: ${(error as Error).message}`);
  }
  remark(`Wrote ${path}. Open it in the app, or run it with "quorumlab lesson".`);
}

function reportText(report: WhatIfReport): string {
  const { headline, detail, settings } = report;
  if (report.verdict === 'nothingFound') return [headline, detail, settings].join('\n');
  const { move, outcome, paperOutcome } = report.divergence ?? {};
  return [
    headline,
    '',
    ...report.steps.map(({ text }, index) => `  ${index + 1}. ${text}`),
    '',
    detail,
    ...(outcome && paperOutcome && outcome.text !== paperOutcome.text
      ? [`Move ${move}: ${outcome.text}`, `With the paper's rule: ${paperOutcome.text}`]
      : []),
    '',
    `Confirmed in a simulated cluster of ${report.nodes} nodes.`,
    settings,
  ].join('\n');
}

/** Selects the fields that are part of the command's stable output. */
function reportJson(report: WhatIfReport): object {
  const { verdict, headline, detail, searchedMoves, request } = report;
  const common = { verdict, headline, detail, searchedMoves, request };
  if (report.verdict === 'nothingFound') return common;
  const { nodes, lines, steps, link } = report;
  return { ...common, nodes, lines, steps, link, fragment: counterexampleFragment(report) };
}
