// The `rule` command.
import type { StepCommand } from '../../../../engine/protocol/control/stepping.ts';
import { shownValue } from '../quoting.ts';

/** Returns the console line that switches or edits a rule. */
export function ruleLine({
  rule,
  isOn,
  expression,
}: Omit<Extract<StepCommand, { type: 'rule' }>, 'type'>): string {
  if (expression === undefined) return `rule ${rule} ${isOn ? 'on' : 'off'}`;
  return `rule ${rule} = ${shownValue(expression)}`;
}
