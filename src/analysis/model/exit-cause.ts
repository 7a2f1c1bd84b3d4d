// Classifies the exit of a node's process.
import { ExitCode } from '../../../engine/protocol/control/control.ts';
import { type DiskErrorCode, INJECTED_DETAIL } from '../../../engine/protocol/control/faults.ts';
import type { ProcessView } from '../../../engine/protocol/control/process-view.ts';

const CAUSES = {
  [ExitCode.stopped]: 'stopped',
  [ExitCode.badConfiguration]: 'unusableData',
  [ExitCode.dataLost]: 'dataLost',
  [ExitCode.programmerError]: 'assertion',
  [ExitCode.diskFailed]: 'diskError',
  [ExitCode.powerCut]: 'powerCut',
} as const;

/** `unusableData`: the node could not start. `dataLost`: its directory disappeared while it was running. */
export type ExitCause = (typeof CAUSES)[keyof typeof CAUSES] | 'killed' | 'other';

export function exitCause({ code, signal }: { code: number | null; signal?: string | null }): ExitCause {
  const causes: Partial<Record<number, ExitCause>> = CAUSES;
  return signal === 'SIGKILL' ? 'killed' : (causes[code ?? -1] ?? 'other');
}

/**
 * Returns whether the node is down because of this system error. A process passes it only in its last line of stderr,
 * which is also all that a recording keeps.
 */
export function crashedWith(
  { state, exit }: ProcessView,
  code: DiskErrorCode | 'EACCES' | 'EPERM' | 'EADDRINUSE',
): boolean {
  return state === 'crashed' && exit !== null && new RegExp(`\\b${code}\\b`).test(exit.reason);
}

/** Returns whether a process's report of a disk error comes from an injected fault. */
export function isInjectedError(report: string): boolean {
  return report.includes(`(${INJECTED_DETAIL})`);
}

/** Returns whether the node could not start because it lacks a permission. Its data may be intact. */
export function lacksPermission(process: ProcessView): boolean {
  const isDenied = crashedWith(process, 'EACCES') || crashedWith(process, 'EPERM');
  return isDenied && process.exit?.code === ExitCode.badConfiguration;
}
