// tape: judges the recording of a cluster. src/analysis does the work.

import { createReadStream } from 'node:fs';
import type { Command } from 'commander';
import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../analysis/model/counted.ts';
import type { TestOutcome } from '../../analysis/model/recording-line.ts';
import { TapeError } from '../../analysis/recording/parse-line.ts';
import { type Tape, TapeParser } from '../../analysis/recording/reader.ts';
import { readLines } from '../../backend/read-lines.ts';
import { isShownBy } from '../../checkers/diagnosis/cause.ts';
import { diagnose } from '../../checkers/diagnosis/diagnose.ts';
import type { Diagnosis } from '../../checkers/diagnosis/diagnosis.ts';
import { judgeTape, partForJudges, type TapeVerdict } from '../../checkers/recording/check-recording.ts';
import {
  APPLY_RULES,
  type Finding,
  type Hint,
  MESSAGE_RULES,
  RULE_TEXTS,
  RULES,
} from '../../checkers/recording/rules.ts';
import { mayNeedDiagnosis } from '../../playback/diagnosis-view.ts';
import { UsageError } from '../../shared/usage-error.ts';
import { printJson, printLine, remark } from '../common/terminal.ts';
import { describeDiagnosis } from './describe-diagnosis.ts';
import { describeFinding } from './describe-finding.ts';
import { readRecords } from './read-records.ts';

const EXIT_CODES = { ok: 0, violation: 1, undecided: 2 } as const;

export function addTape(program: Command): void {
  const tape = program
    .command('recording')
    .description('check, play and export recordings of a Raft cluster');
  const rules = Object.entries(RULES).map(([rule, what]) => `  ${rule.padEnd(20)}${what}`);
  const messageRules = Object.entries(MESSAGE_RULES).map(([rule, what]) => `  ${rule.padEnd(30)}${what}`);
  const applyRules = Object.entries(APPLY_RULES).map(([rule, what]) => `  ${rule.padEnd(22)}${what}`);
  tape
    .command('check')
    .argument('<file>', 'recording file or name of a built-in recording; - reads standard input')
    .description('check a recording for violations of the safety properties of Raft')
    .option('--json', 'print the verdict as one line of JSON')
    .addHelpText(
      'after',
      `
A recording has one JSON object per line. A minimal recording contains only terms and roles:
  {"tape":1,"nodes":["1","2","3"]}
  {"t":0.5,"n":"1","term":3,"role":"leader"}
See docs/reference/recording-format.md for the full format.

Rules:
${rules.join('\n')}

Rules for a recording with "answer" lines, such as one from "quorumlab lab":
${messageRules.join('\n')}

Rules for a recording with "apply" lines:
${applyRules.join('\n')}

Examples:
  quorumlab recording check cluster.tape.jsonl

Exit codes:
  0  ok: no rule is violated; rules that lack the data for a check are listed
  1  violation: the rule and the lines that violate it are printed
  2  the check is undecided, or the file is invalid; the reason is printed`,
    )
    .action(async (file: string, { json }: { json?: boolean }) => {
      try {
        const parser = new TapeParser();
        const tape = await readParts(file, parser);
        const notices = parser.notices();
        for (const notice of notices) remark(notice);
        const checked = judgeTape(tape);
        const verdict = withPlainFindings(checked);
        const diagnosis = mayNeedDiagnosis(tape.header, outcomeOf(tape))
          ? diagnose(tape.header, tape.lines, checked.findings)
          : null;
        const exitCode = EXIT_CODES[verdict.verdict];
        process.exitCode = exitCode;
        if (json)
          printJson({
            ...toJson(verdict),
            ...(diagnosis !== null && { diagnosis }),
            ...(notices.length > 0 && { notices }),
            exitCode,
          });
        else for (const line of describe(verdict, tape, diagnosis)) printLine(printable(line));
      } catch (error) {
        if (!(error instanceof TapeError)) throw error;
        process.exitCode = 2;
        if (json) printJson({ verdict: 'invalid', reason: error.message, exitCode: 2 });
        else printLine(`invalid recording: ${error.message}`);
      }
    });
}

/** Keeps only what the judges need of each line. */
async function readParts(file: string, parser: TapeParser): Promise<Tape> {
  try {
    const rows = readLines(file === '-' ? process.stdin : createReadStream(file), 'recording');
    return await readRecords(rows, parser, partForJudges);
  } catch (error) {
    if (error instanceof TapeError) throw error;
    throw new UsageError(`cannot read ${file}: ${error instanceof Error ? error.message : error}`);
  }
}

/** Without `answer` lines, the output has only the rule, the message and the witnesses of a finding. */
function withPlainFindings(verdict: TapeVerdict): TapeVerdict {
  if (verdict.hasAnswers) return verdict;
  return {
    ...verdict,
    findings: verdict.findings.map(({ rule, witnesses, message }) => ({ rule, witnesses, message })),
  };
}

function toJson({ findings, hints, hasAnswers: _hasAnswers, reason, ...rest }: TapeVerdict): object {
  const titled = (found: Finding | Hint): object => ({
    ...found,
    ...(found.at !== undefined && RULE_TEXTS[found.rule]),
  });
  const [first, ...others] = findings.map(titled);
  return {
    ...rest,
    ...first,
    ...(others.length > 0 && { others }),
    ...(hints.length > 0 && { hints: hints.map(titled) }),
    ...(reason !== null && { reason }),
  };
}

function outcomeOf({ lines }: Tape): TestOutcome | undefined {
  return lines.findLast(({ line }) => line.outcome !== undefined)?.line.outcome;
}

function describe(verdict: TapeVerdict, tape: Tape, diagnosis: Diagnosis | null): string[] {
  const { findings, hints, notSeen, operations, dropped, reason } = verdict;
  const lines = [`${verdict.verdict}${reason === null ? '' : `: ${reason}`}`];
  const witnesses = new Set([...findings, ...hints].flatMap((finding) => finding.witnesses));
  const shown = tape.lines.filter(({ number }) => witnesses.has(number));
  const texts = new Map(shown.map(({ number, line }) => [number, line]));
  if (diagnosis !== null) lines.push('', ...describeDiagnosis(diagnosis, outcomeOf(tape)));
  const cause = findings.find(({ rule }) => rule === diagnosis?.cause?.rule);
  const symptom = findings.find((finding) => diagnosis?.broken && isShownBy(diagnosis.broken, finding));
  const others = findings.filter((finding) => finding !== cause && finding !== symptom);
  if (cause !== undefined) lines.push('', 'Cause:', ...describeFinding(cause, texts));
  if (symptom !== undefined) lines.push('', 'Symptom:', ...describeFinding(symptom, texts));
  if (diagnosis?.broken && others.length > 0) lines.push('', 'Also found:');
  for (const finding of others) lines.push('', ...describeFinding(finding, texts));
  if (hints.length > 0) lines.push('', 'hints (not proven; a correct program can also cause them):');
  for (const hint of hints) lines.push('', ...describeFinding(hint, texts));
  if (findings.length + hints.length > 0 || diagnosis !== null) lines.push('');
  const clients = tape.lines.some(({ line }) => line.process !== undefined)
    ? `${counted(operations, 'client operation')} checked`
    : 'no client history';
  lines.push(`${counted(tape.lines.length, 'line')}, ${clients}`);
  if (notSeen.length > 0) lines.push(`not checked (insufficient data): ${notSeen.join(', ')}`);
  if (tape.doubt !== undefined && tape.doubt !== reason) lines.push(`not understood: ${tape.doubt}`);
  if (dropped > 0)
    lines.push(
      `${counted(dropped, 'line')} dropped during recording; state that may have changed in a gap was not checked`,
    );
  return lines;
}
