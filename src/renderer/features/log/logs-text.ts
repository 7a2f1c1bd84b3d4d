// The title and the labels of the logs' drawing.

import type { IndexRange } from '../../../../engine/protocol/control/node-status.ts';
import type { RiskRange } from '../../../drawings/logs/durability.ts';
import type { LogRow, LogRun } from '../../../drawings/logs/log-columns.ts';
import {
  contains,
  type LagCause,
  type LogComparison,
  type LogDifference,
  type NamedEntry,
  type Replacement,
} from '../../../drawings/logs/log-differences.ts';
import { firstConflict, isCommitted, type Logs, termAt } from '../../../drawings/logs/node-logs.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count, listed, UNKNOWN } from '../../model/text/format.ts';
import { inlineText } from '../../model/text/keys.ts';
import { riskText } from './entry-text.ts';

const CAUSES: Readonly<Record<LagCause, string>> = {
  down: 'it is down',
  unreachable: 'it is unreachable',
  paused: 'it is paused',
  unresponsive: 'it is unresponsive',
  partitioned: 'it is partitioned',
  diverged: 'its log has diverged',
  cutLink: 'its link to the leader is cut',
  slowDisk: 'its disk is slow',
  blockedDisk: 'its disk does not accept writes',
  slowLink: 'its link from the leader is slow',
  lossyLink: 'its link from the leader loses messages',
};

export function rangeText({ first, last }: IndexRange): string {
  return first === last ? count(first) : `${count(first)}–${count(last)}`;
}

export function sizeText({ first, last }: IndexRange): string {
  return first === last ? '1 entry' : `${count(last - first + 1)} entries`;
}

export function entriesText(range: IndexRange): string {
  return `${range.first === range.last ? 'entry' : 'entries'} ${rangeText(range)}`;
}

export function writeText({ command, key, keyCount, value }: NamedEntry): string {
  if (keyCount > 1) return `${command}, ${count(keyCount)} keys`;
  const name = inlineText(key);
  return command === 'set' && value !== undefined ? `${name} = ${inlineText(value)}` : `${command} ${name}`;
}

export function runText(run: LogRun, { snapshotSender }: LogRow): string {
  if (run.risk === 'damaged') return run.first === run.last ? '✕ damaged' : '✕ 1 damaged';
  if (run.write) return writeText(run.write);
  if (run.state === 'snapshot')
    return snapshotSender === null ? 'snapshot' : `snapshot from ${nodeName(snapshotSender)}`;
  if (run.risk === 'unsynced') return 'unsynced';
  if (run.risk === 'unwritten') return 'not durable';
  if (run.hasSnapshot) return 'snapshot, log';
  const [first, last] = [run.terms[0], run.terms.at(-1)];
  if (!first || !last) return sizeText(run);
  return `${first === last ? 'term' : 'terms'} ${rangeText({ first, last })}`;
}

/** Gives the range of the replaced entries if they extend beyond the labeled run, and otherwise their number. */
export function replacedText(replaced: Replacement, run: IndexRange): string {
  const entries = replaced.last > run.last ? rangeText(replaced) : sizeText(replaced);
  return [entries, ...replaced.writes.slice(-1).map(writeText)].join(', with ');
}

export function commitText(logs: Logs): string {
  const { nodes, commitIndex } = logs;
  const mayBeHigher = nodes.some(
    (log) => log.lastIndex > commitIndex && isCommitted(logs, log, commitIndex + 1) === null,
  );
  return commitIndex === 0 ? UNKNOWN : `${mayBeHigher ? '≥ ' : ''}${count(commitIndex)}`;
}

/** Returns the sentences of the title, most important first. */
export function logsSentences(logs: LogComparison): string[] {
  const { differences, nodeIds, nodes } = logs;
  const doomed = differences.filter((own) => own.doomed !== null);
  const others = differences.filter((own) => own.doomed === null);
  const conflict = doomed.length === 0 ? firstConflict(logs) : null;
  const unknown = nodeIds.filter((id) => !nodes.some(({ nodeId }) => nodeId === id));
  const findings = [
    ...differences
      .filter(({ isOutdated }) => isOutdated)
      .map(({ log }) => `${nodeName(log.nodeId)} may have lost entries shown here, because its fsync lied.`),
    ...doomed.flatMap((own) => uncommittedSentence(own, logs)),
    ...(conflict === null ? [] : [`The logs conflict from entry ${count(conflict)}.`]),
    ...unwrittenSentence(differences),
    ...differences.flatMap((own) => riskSentences(own, ({ kind }) => kind !== 'unsynced' || own.isSyncHeld)),
    ...others.flatMap((own) => uncommittedSentence(own, logs)),
    ...others.filter(({ cause }) => cause !== null).flatMap(gapSentence),
    ...others.filter(({ cause }) => cause === null).flatMap(gapSentence),
    ...(unknown.length === 0 ? [] : [`No log is known for ${listed(unknown.map(nodeName))}.`]),
  ];
  const repairs = differences.flatMap(repairSentences);
  if (findings.length > 0) return [...findings, ...repairs];
  if (nodes.some(({ runs }) => runs.at(-1)?.term === 0)) return ['The terms of the entries are unknown.'];
  if (repairs.length > 0) return ['The logs match again.', ...repairs];
  return ['The logs match.', ...differences.flatMap((own) => riskSentences(own, () => true))];
}

function uncommittedSentence({ log, doomed, stalled, writes }: LogDifference, logs: Logs): string[] {
  const range = doomed ?? stalled;
  if (range === null) return [];
  const term = termAt(log, range.first);
  const ofTerm = term && term === termAt(log, range.last) ? ` of term ${term}` : '';
  const state = isCommitted(logs, log, range.first) === false ? 'committed' : 'known to be committed';
  const fate = doomed ? 'will be replaced' : `${range.first === range.last ? 'is' : 'are'} not ${state}`;
  const write = writes.findLast(({ index }) => contains(range, index));
  const subject = write?.retryIndex === undefined ? 'your write' : 'an attempt of your write';
  const including = write ? `${range.first === range.last ? ':' : ', including'} ${subject}` : '';
  return [
    `${nodeName(log.nodeId)} has ${sizeText(range)}${ofTerm} that ${fate}${including}.`,
    ...retrySentence(write),
  ];
}

function retrySentence(write: NamedEntry | undefined): string[] {
  return write?.retryIndex === undefined
    ? []
    : [`Your write's retry is committed at ${count(write.retryIndex)}.`];
}

function unwrittenSentence(differences: readonly LogDifference[]): string[] {
  const names = differences
    .filter(({ log, isOutdated }) => !isOutdated && log.risks.some(({ kind }) => kind === 'unwritten'))
    .map(({ log }) => nodeName(log.nodeId));
  return names.length === 0 ? [] : [`${listed(names)} reported entries as durable that fsync did not write.`];
}

function riskSentences(
  { log, cause, hasLag }: LogDifference,
  isIncluded: (risk: RiskRange) => boolean,
): string[] {
  const name = nodeName(log.nodeId);
  const risks = log.risks.filter((risk) => risk.kind !== 'unwritten' && isIncluded(risk));
  return risks.map((risk) => {
    const state = riskText(risk.kind, log);
    if (risk.kind === 'damaged') return `Entry ${count(risk.first)} of ${name} is ${state}.`;
    if (risk.kind === 'repairing') return `The log of ${name} is ${state} from entry ${count(risk.first)}.`;
    const reason = cause === 'slowDisk' || cause === 'blockedDisk' ? `, because ${CAUSES[cause]}` : '';
    return `${name} has ${hasLag ? 'entries' : sizeText(risk)} ${state}${reason}.`;
  });
}

function gapSentence({ log, gap, cause, hasLag, isReceivingSnapshot }: LogDifference): string[] {
  if (gap === null) return [];
  const name = nodeName(log.nodeId);
  // A node that this app cannot reach may still receive entries.
  if (cause === 'unreachable')
    return [`${name} last reported entry ${count(log.lastIndex)}; ${CAUSES[cause]}.`];
  const reason = cause
    ? `, because ${CAUSES[cause]}`
    : isReceivingSnapshot
      ? ' and is receiving a snapshot'
      : '';
  return [`${name} is ${hasLag ? '' : `${sizeText(gap)} `}behind${reason}.`];
}

function repairSentences({ log, replaced, snapshotSender }: LogDifference): string[] {
  const name = nodeName(log.nodeId);
  return [
    ...(replaced
      ? [`${name} replaced ${entriesText(replaced)}.`, ...retrySentence(replaced.writes.at(-1))]
      : []),
    ...(snapshotSender === null ? [] : [`${name} received a snapshot.`]),
  ];
}
