// Reads from the recording what happened to the cluster during a demonstration, and which command caused it.

import type { Action } from '../../analysis/model/action.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import type { TimedItem } from '../../analysis/model/recording-line.ts';
import { actionText } from '../../shared/action-text.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { COMMAND_TABLE } from '../../shared/console/command-table.ts';
import type { OmittedAction } from '../../shared/lessons/typed-line.ts';

export interface IssuedCommand {
  command: ConsoleCommand;
  from: number;
  before: ClusterView;
  /** The `lastActionId` at the reply. Absent while the command waits. */
  lastActionId?: number;
}

/** Returns the ID of the action that began last, or 0. */
export function lastActionId({ feed }: ClusterView): number {
  return Math.max(0, ...feed.map((item) => (item.source === 'action' ? item.action.id : 0)));
}

/** Returns the actions of each command, and the actions and faults that belong to none. */
export function attributeActions(
  commands: readonly IssuedCommand[],
  items: readonly TimedItem[],
): { byCommand: Action[][]; unattributed: OmittedAction[] } {
  const lines = items.flatMap(({ item }) => (item.type === 'clusterAction' ? item.action : []));
  const actions = [...new Map(lines.map((action) => [action.id, action])).values()];
  const startIds = commands.map(({ before }) => lastActionId(before));
  const byCommand = commands.map(({ command: { type }, lastActionId: replyId }, position) => {
    if (COMMAND_TABLE[type].isClient) return [];
    // The failover test continues after its reply.
    const endId = type === 'killLeader' || type === 'killLeaderRepeat' ? startIds[position + 1] : replyId;
    return actions.filter(({ id }) => id > (startIds[position] ?? 0) && id <= (endId ?? Infinity));
  });
  const attributed = new Set(byCommand.flat());
  // The draft repeats the command that has armed a kill point.
  const others = actions
    .filter((action) => !attributed.has(action) && action.kind !== 'killAt')
    .map((action) => ({ at: action.at, text: actionText(action), canDisturb: true }));
  const startedAt = commands[0]?.from ?? Infinity;
  return { byCommand, unattributed: [...others, ...outsideFaults(items)].filter(({ at }) => at > startedAt) };
}

/** Returns the faults that no action explains, such as a kill from a shell. */
function outsideFaults(items: readonly TimedItem[]): OmittedAction[] {
  const found = new Map<string, OmittedAction>();
  for (const { at: reportedAt, item } of items) {
    if (item.type !== 'faultResult') continue;
    for (const { nodeId, at, observed, killPoint } of item.faultResult?.faults ?? []) {
      const key = `${nodeId} ${at}`;
      if (observed === undefined || killPoint !== undefined || found.has(key)) continue;
      const isSilence = observed === 'silence';
      const text = `n${nodeId} ${isSilence ? 'stopped responding' : 'exited'} without a command`;
      // An exit is reported immediately, but is dated to the node's last status.
      found.set(key, { at: isSilence ? at : reportedAt, text, canDisturb: true });
    }
  }
  return [...found.values()];
}
