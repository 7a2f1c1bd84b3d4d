import type { HostEvent } from '../../protocol/control/node-status.ts';
import type { RecoveryVerdict } from '../../storage/types.ts';

/** The rule of docs/internals/rules.md behind each verdict. */
const RULES: Record<RecoveryVerdict['kind'], string> = {
  tornTail: 'W7',
  corruption: 'W8',
  snapshotCorrupt: 'S3',
  folderEmpty: 'W1',
  memoryLost: 'E14',
  leftover: 'W9',
};

/** Tells people what recovery found on the disk. */
export function recoveryEvent({ kind, message, lostBytes, isCovered }: RecoveryVerdict): HostEvent {
  return { type: 'recovery', message, lostBytes, rule: RULES[kind], ...(isCovered && { isCovered }) };
}
