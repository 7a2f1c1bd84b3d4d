// The console commands that a lesson cannot run.
import type { ConsoleCommand } from '../console/command.ts';
import { COMMAND_TABLE } from '../console/command-table.ts';

/** Returns the reason why a lesson cannot run the command, or null. `text` is its line. */
export function forbiddenCommand({ type }: ConsoleCommand, text: string, isSandbox: boolean): string | null {
  if (type === 'watch') return 'a lesson cannot use watch; use get after the change';
  if (type === 'reset') return 'a lesson cannot reset the cluster, because a reset ends the lesson';
  if (type === 'sandboxOpen' || type === 'sandboxClose')
    return 'a lesson cannot open or close a sandbox. Add "sandbox: paper" to the lesson';
  if (!isSandbox && COMMAND_TABLE[type].needsSandbox)
    return `"${text}" works only in a sandbox. Add "sandbox: paper" to the lesson`;
  return null;
}
