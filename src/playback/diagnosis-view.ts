// Prepares the explanation of a failed test for the window: each link becomes a finding with its witnesses.

import type { DiagnosisView, LinkView } from '../analysis/model/finding-view.ts';
import type { TapeHeader, TestOutcome } from '../analysis/model/recording-line.ts';
import { type NumberedLine, TapeReader } from '../analysis/recording/reader.ts';
import { diagnose } from '../checkers/diagnosis/diagnose.ts';
import { describeLinks, describeUndecided, describeWait } from '../checkers/diagnosis/diagnosis-text.ts';
import { describeEvent, describeRestart, historyHeading } from '../checkers/diagnosis/history-text.ts';
import { judgeLines } from '../checkers/recording/check-recording.ts';
import { FindingLog } from './finding-log.ts';

/** Whether a recording is that of a failed test, or of a run of Maelstrom nodes, which has no outcome. */
export function mayNeedDiagnosis({ source }: TapeHeader, outcome: TestOutcome | undefined): boolean {
  return outcome === undefined ? source === 'quorumlab lab' : outcome.result !== 'passed';
}

/** `lines` are in order of time. Returns null if there is no failure to explain. */
export function viewDiagnosis(header: TapeHeader, lines: readonly NumberedLine[]): DiagnosisView | null {
  const diagnosis = diagnose(header, lines, judgeLines(header, lines).findings);
  if (diagnosis === null) return null;
  const reader = new TapeReader(header);
  const log = new FindingLog(reader);
  const wanted = new Set(diagnosis.links.flatMap(({ witnesses }) => witnesses));
  reader.begin();
  for (const numbered of lines) {
    log.add(numbered, reader.items(numbered.line));
    if (wanted.has(numbered.number)) log.retain(numbered.number);
  }
  const rows = describeLinks(diagnosis);
  // A link without a row of its own is described in the row before it. An election that held is implied by the next row.
  const numbers = rows.map((): number[] => []);
  let position = -1;
  for (const { link, witnesses } of diagnosis.links) {
    if (rows[position + 1]?.link === link) position += 1;
    else if (link === 'campaign' || link === 'election') continue;
    numbers[position]?.push(...witnesses);
  }
  // A missing apply is visible at the end of the wait, when the other nodes have applied the entry.
  const isApplyMissing =
    diagnosis.broken?.link === 'apply' && diagnosis.broken.evidence.kind !== 'applyViolation';
  const links = rows.map(({ link, status, text, node, at: t }, row): LinkView => {
    const witnesses = log.witnesses(numbers[row] ?? []);
    const at = reader.timeOf({ t: status === 'broken' && isApplyMissing ? diagnosis.wait.to : t });
    return {
      rule: `link:${link}`,
      status,
      isHint: status !== 'broken',
      title: text,
      section: null,
      sentences: [],
      nodeId: log.nodeId(node),
      // A row that held describes the state after all of its evidence.
      at: status === 'held' ? Math.max(at, witnesses.at(-1)?.at ?? at) : at,
      count: 1,
      index: diagnosis.wait.index ?? null,
      witnesses,
    };
  });
  return {
    wait: describeWait(diagnosis),
    links,
    histories: (diagnosis.histories ?? []).map((history) => ({
      heading: historyHeading(history),
      events: history.events.map((event) => ({
        line: event.line,
        at: reader.timeOf({ t: event.t }),
        text: describeEvent(event),
      })),
      sentences: describeRestart(history),
    })),
    undecided: describeUndecided(diagnosis),
    otherRules: diagnosis.others.map(({ rule }) => rule),
    causeRule: diagnosis.cause?.rule ?? null,
  };
}
