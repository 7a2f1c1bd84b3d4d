// Applies the rules of the window's controls to a user's command. The stored lines of lessons and links skip them.

import { sleep } from '../../../engine/client/timer.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { sameJson } from '../../analysis/reducer/reduce.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import { confirmationOf } from '../../shared/console/confirmation.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import { refusalOf } from '../../shared/console/refusal.ts';
import type { AppInfo, Confirmed, ConsoleReply } from '../../shared/contract.ts';
import { modeOf } from '../../shared/mode.ts';
import { failed, needlessStart } from './replies.ts';

/** The time in which even a busy node reports the effect of a command. */
const REPORT_MS = 250;

const OUTDATED =
  'The command was not run, because its target or its risk changed while the confirmation was open. Repeat the command.';

type Interceptor = (
  command: ConsoleCommand,
  source: Confirmed,
  run: (command: ConsoleCommand) => Promise<ConsoleReply>,
) => Promise<ConsoleReply>;

/**
 * Returns a function that runs a command unless it is intercepted. A command is not refused for an outdated report: it
 * waits briefly for the next one, and the commands after it wait their turn.
 */
export function createInterceptor(info: AppInfo, view: () => ClusterView): Interceptor {
  let reportedAt = 0;
  let waiting: Promise<void> | null = null;
  const expectReport = (): void => {
    reportedAt = performance.now() + REPORT_MS;
  };
  return async (command, source, run) => {
    while (waiting !== null) await waiting;
    let reply = interceptCommand(command, source, info, view());
    const waitMs = reportedAt - performance.now();
    // In step mode, every command already waits for the reports.
    if (
      reply?.code === 'WRONG_STATE' &&
      COMMAND_TABLE[command.type].readsReports &&
      waitMs > 0 &&
      !view().step
    ) {
      waiting = sleep(waitMs);
      await waiting;
      waiting = null;
      reply = interceptCommand(command, source, info, view());
    }
    if (reply !== null) return reply;
    expectReport();
    return run(withResolvedTarget(command, view())).finally(expectReport);
  };
}

/** Returns the reply to a command that is needless, refused or unconfirmed, or null if it may run. */
export function interceptCommand(
  command: ConsoleCommand,
  { confirmed, shownWarning }: Confirmed,
  info: AppInfo,
  view: ClusterView,
): ConsoleReply | null {
  const needless = needlessStart(command, view);
  if (needless !== null) return needless;
  const refusal = refusalOf(command, modeOf(info, view), view);
  // A pasted schedule may settle or drop when no message is held, which changes nothing.
  if (refusal !== null && refusal.code !== 'NOTHING_HELD') return failed(refusal.code, refusal.reason);
  const warning = confirmationOf(command, view);
  if (shownWarning !== undefined && !sameJson(shownWarning, warning)) return failed('UNCONFIRMED', OUTDATED);
  if (confirmed || warning === null) return null;
  const text = `${warning.title} ${warning.description} To continue, repeat the call with "confirmed": true.`;
  return { ...failed('UNCONFIRMED', text), warning };
}

/** Replaces `leader` or `follower` with its node, so that the command runs on the node that was checked. */
function withResolvedTarget(command: ConsoleCommand, view: ClusterView): ConsoleCommand {
  if (!('target' in command) || !command.target) return command;
  const nodeId = findTarget(view, command.target)?.process.nodeId;
  return nodeId === undefined ? command : { ...command, target: { kind: 'node', nodeId } };
}
