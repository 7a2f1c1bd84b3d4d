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

/** Returns the actions of each command, and the actions that belong to none. */
export function attributeActions(
  commands: readonly IssuedCommand[],
  items: readonly TimedItem[],
): { byCommand: Action[][]; unattributed: OmittedAction[] } {
  const lines = items.flatMap(({ item }) => (item.type === 'clusterAction' ? item.action : []));
  const actions = [...new Map(lines.map((action) => [action.id, action])).values()];
  const commanded = actions.filter(({ kind }) => kind !== 'exit' && kind !== 'silence');
  const startIds = commands.map(({ before }) => lastActionId(before));
  const byCommand = commands.map(({ command: { type }, lastActionId: replyId }, position) => {
    if (COMMAND_TABLE[type].isClient) return [];
    // The failover test continues after its reply.
    const endId = type === 'killLeader' || type === 'killLeaderRepeat' ? startIds[position + 1] : replyId;
    return commanded.filter(({ id }) => id > (startIds[position] ?? 0) && id <= (endId ?? Infinity));
  });
  const attributed = new Set(byCommand.flat());
  // The draft repeats the command that has armed a kill point or a fault of a client's link.
  const others = actions
    .filter((action) => !attributed.has(action) && action.kind !== 'killAt' && action.kind !== 'clientFault')
    .map((action) => ({
      at: action.kind === 'silence' ? (action.since ?? action.at) : action.at,
      text: actionText(action),
      canDisturb: true,
    }));
  const startedAt = commands[0]?.from ?? Infinity;
  return { byCommand, unattributed: others.filter(({ at }) => at > startedAt) };
}
