// Classifies the exit of a node's process.
import { ExitCode } from '../../../engine/protocol/control/control.ts';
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

/** Returns whether the node could not start because it lacks a permission. Its data may be intact. */
export function lacksPermission({ state, exit }: ProcessView): boolean {
  return (
    state === 'crashed' && exit?.code === ExitCode.badConfiguration && /\b(EACCES|EPERM)\b/.test(exit.reason)
  );
}
