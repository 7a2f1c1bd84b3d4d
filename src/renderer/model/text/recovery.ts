// What a node has found on its disk at its start: a short headline, and the details.
import type { FeedItem, RecoveryNote } from '../../../analysis/model/cluster-view.ts';
import { bytes, count } from './format.ts';

/** By the rule of docs/internals/rules.md that decided. */
const HEADLINES: Record<string, (lostBytes: number, isCovered?: true) => string> = {
  W7: (lostBytes) => `Truncated a torn record of ${bytes(lostBytes)}`,
  W8: (_, isCovered) =>
    isCovered ? 'Skipped damage that needs no repair' : 'Found a corrupt log and kept the intact entries',
  W1: () => 'Started with an empty data directory',
  E14: () => 'Detected the loss of its data',
  W9: () => 'Set aside unusable files',
  S3: () => 'Skipped a corrupt snapshot',
};

export function recoveryWords({ message, lostBytes, rule, isCovered }: RecoveryNote): {
  headline: string;
  detail: string;
} {
  const headline = HEADLINES[rule.replace(/^\[|\]$/g, '')]?.(lostBytes, isCovered) ?? 'Recovered its log';
  return { headline, detail: `${message[0]?.toUpperCase() ?? ''}${message.slice(1)}.` };
}

/** Whether the item reports corruption that a node found in its log at startup. [W8] */
export function isCorruptionFound(item: FeedItem): boolean {
  if (item.source !== 'node' || item.event.type !== 'recovery') return false;
  return item.event.rule === 'W8' && !item.event.isCovered;
}

/** Whether the item reports that a node has received its lost entries again. [E11] */
export function isLogRepaired(item: FeedItem): boolean {
  return item.source === 'node' && item.event.type === 'alarmCleared' && item.event.alarm === 'refetching';
}

/** `Recovering 41–97`; the end is unknown to a node that lost its whole memory until a leader has told it. */
export function refetchWords({ from, to }: { from: number; to: number }): string {
  if (to === 0) return 'Waiting for the other nodes’ state';
  return from >= to ? `Recovering ${count(to)}` : `Recovering ${count(from)}–${count(to)}`;
}
