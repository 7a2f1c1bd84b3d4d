// Classifies the exit of a node's process.
import { ExitCode } from '../../../engine/protocol/control/control.ts';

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
