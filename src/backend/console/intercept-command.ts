// Applies the rules of the window's controls to a user's command. The stored lines of lessons and links skip them.

import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { type ConsoleCommand, findTarget } from '../../shared/console/command.ts';
import { confirmationOf } from '../../shared/console/confirmation.ts';
import { refusalOf } from '../../shared/console/refusal.ts';
import { NOTHING_HELD } from '../../shared/console/state-obstacle.ts';
import type { AppInfo, Confirmed, ConsoleReply } from '../../shared/contract.ts';
import { modeOf } from '../../shared/mode.ts';
import { done } from './console.ts';
import { failed, succeeded } from './replies.ts';

/** Returns the reply to a command that is needless, refused or unconfirmed, or null if it may run. */
export function interceptCommand(
  command: ConsoleCommand,
  { confirmed }: Confirmed,
  info: AppInfo,
  view: ClusterView,
): ConsoleReply | null {
  const needless = needlessStart(command, view);
  if (needless !== null) return needless;
  const refusal = refusalOf(command, modeOf(info, view), view);
  // A pasted schedule may settle or drop when no message is held, which changes nothing.
  if (refusal !== null && refusal.reason !== NOTHING_HELD) return failed(refusal.code, refusal.reason);
  const warning = confirmed ? null : confirmationOf(command, view);
  if (warning === null) return null;
  const text = `${warning.title} ${warning.description} To continue, repeat the call with "confirmed": true.`;
  return { ...failed('UNCONFIRMED', text), warning };
}

/** Returns the reply to a user's `start` of a node that is not down, and null for any other command. */
function needlessStart(command: ConsoleCommand, view: ClusterView): ConsoleReply | null {
  if (command.type !== 'restart' || !command.ifDown) return null;
  const { nodeId, state } = findTarget(view, command.target)?.process ?? {};
  if (state !== 'running' && state !== 'paused' && state !== 'starting') return null;
  const verb = state === 'paused' ? 'resume' : 'restart';
  return succeeded(done(`n${nodeId} is already ${state}. Run "${verb} n${nodeId}" to ${verb} it`));
}
