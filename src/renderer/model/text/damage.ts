// Describes damage to a node's files.
import type { NodeDamage } from '../../../../engine/protocol/control/process-view.ts';
import { count } from './format.ts';

interface DamageText {
  badge: string;
  /** A clause for the header. */
  summary: string;
  /** A sentence about the consequence. */
  detail: string;
}

export function describeDamage(
  { cause, isDetected, isLost, isAssumed, index }: NodeDamage,
  name: string,
): DamageText {
  const text = (badge: string, summary: string, detail: string): DamageText => ({ badge, summary, detail });
  if (cause === 'diverged')
    return text(
      'log diverged',
      `${name}'s log has diverged`,
      `${name} accepts no entries until its log is replaced or a leader has the same history.`,
    );
  if (isDetected || cause === 'wipe' || cause === 'unknown')
    return text(
      'lost entries',
      `${name} lost entries`,
      `${name} cannot vote until a leader restores the lost entries.`,
    );
  if (cause === 'unsynced' && isAssumed)
    return text(
      'possible loss',
      `${name} may have lost data`,
      `${name} did not report what its power cut discarded.`,
    );
  if (cause === 'unsynced' && isLost)
    return text('lost data', `${name} lost data`, `${name} lost data that fsync did not write.`);
  if (cause === 'unsynced')
    return text(
      'unsynced data',
      `${name} has unsynced data`,
      `${name} acknowledged data that fsync did not write.`,
    );
  const detail = `${name} has not detected the damage, because it reads its log only at startup.`;
  if (cause === 'bitFlip') return text('flipped bit', `${name} has a damaged file`, detail);
  return text(
    index === undefined ? 'corrupt log' : `entry ${count(index)} corrupt`,
    `${name}'s log is corrupt`,
    detail,
  );
}
