// Describes whether an entry is committed and durable.
import { type LogAtRisk, type RiskKind, riskAt } from '../../../drawings/logs/durability.ts';
import { type Chosen, isCommitted, type Logs, termAt } from '../../../drawings/logs/node-logs.ts';
import { nodeName } from '../../model/text/appearance.ts';
import { count } from '../../model/text/format.ts';

export function committedWords(committed: boolean | null): string {
  return committed === null ? 'possibly committed' : committed ? 'committed' : 'not committed';
}

/** For screen readers: `118 on n2: term 4, committed`. */
export function entryWords(logs: Logs, { nodeId, index }: Chosen): string {
  const log = logs.nodes.find((other) => other.nodeId === nodeId);
  const term = log === undefined ? null : termAt(log, index);
  const where = `${count(index)} on ${nodeName(nodeId)}`;
  if (log === undefined) return `${where}: no entry`;
  const risk = riskAt(log, index);
  const durability = risk === undefined ? '' : `, ${riskText(risk, log)}`;
  if (term === null) return `${where}: no entry${durability}`;
  return `${where}: ${term === 0 ? 'term unknown' : `term ${term}`}, ${committedWords(isCommitted(logs, log, index))}${durability}`;
}

/** A node that is down may have synced more entries after its last status. */
export function riskText(kind: RiskKind, { isDead }: Pick<LogAtRisk, 'isDead'>): string {
  if (kind === 'damaged') return 'damaged on disk';
  if (kind === 'repairing') return 'awaiting repair';
  if (kind === 'unwritten') return 'only reported as durable';
  return isDead ? 'not synced when last reported' : 'only in memory';
}

export const RISK_EXPLANATIONS: Readonly<Record<RiskKind, string>> = {
  unsynced: 'Hatched entries have not been synced to disk, so a power cut can discard them.',
  unwritten: 'The fsync of these entries succeeded without writing, so a power cut can discard them.',
  damaged:
    'The crossed entry is corrupt on disk. The node detects this when it next starts and reads its log.',
  repairing: 'The node lost the dotted entries. It does not vote until it has received them from a leader.',
};
