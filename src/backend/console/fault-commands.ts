// Performs the commands that apply and remove disk and link faults, and assigns the IDs of those faults.

import type { LinkFault } from '../../../engine/protocol/control/faults.ts';
import type { NodeId } from '../../../engine/raft/types.ts';
import type { ClusterView } from '../../analysis/model/cluster-view.ts';
import { counted } from '../../analysis/model/counted.ts';
import { listed } from '../../checkers/messages/sentences.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import { predefinedName } from '../../shared/console/commands/faults.ts';
import { findTarget } from '../../shared/console/node-target.ts';
import { eligibleNodes, removesLinkFault } from '../../shared/console/state-obstacle.ts';
import type { FaultFilter } from '../cluster/fault-injection.ts';
import { canApplyFault } from '../cluster/link-faults.ts';
import type { Supervisor } from '../cluster/supervisor.ts';
import { nodeOf } from './console.ts';

type FaultCommand = Extract<
  ConsoleCommand,
  { type: 'partition' | 'healLinks' | 'link' | 'fault' | 'faultClear' }
>;

/** Resolves to the text of the reply. A fault replaces an active one with the same ID. */
export async function performFault(
  command: FaultCommand,
  supervisor: Supervisor,
  view: ClusterView,
): Promise<string> {
  switch (command.type) {
    case 'partition':
      await supervisor.faults.partition(
        command.groups.map((group) => group.map((target) => nodeOf(view, target))),
        { lifetime: command.lifetime, removes: linkFilter(command, view) },
      );
      return 'Partitioned. Run "heal" to restore the links';
    case 'healLinks':
      for (const end of typeof command.links === 'string' ? [] : command.links)
        if (!findTarget(view, end)) throw new Error(`There is no n${nodeOf(view, end)}.`);
      return `Removed ${counted(await supervisor.faults.clearLinks(linkFilter(command, view)), 'link fault')}`;
    case 'link': {
      const { direction, effect } = command;
      const [from, to] = [nodeOf(view, command.from), nodeOf(view, command.to)];
      const runs = (id: NodeId): boolean => canApplyFault(supervisor.processes(), id);
      const apply = (nodeId: NodeId, fault: LinkFault): Promise<void> =>
        supervisor.faults.applyLinks([{ nodeId, fault }], command.lifetime);
      if (runs(from) || !runs(to) || supervisor.outsiders.includes(from))
        await apply(from, { id: `${effect.kind}-n${to}`, peer: to, direction, effect });
      else if (direction === 'both')
        await apply(to, { id: `${effect.kind}-n${from}`, peer: from, direction, effect });
      else await apply(to, { id: `${effect.kind}-from-n${from}`, peer: from, direction: 'inbound', effect });
      return `Applied a fault to the link n${from} – n${to}. Run "heal" to remove it`;
    }
    case 'fault': {
      const nodeIds = targetsOf(command, view);
      const active = nodeIds.flatMap((nodeId) => supervisor.faultsOf(nodeId).disk);
      let number = 1;
      while (active.some(({ id }) => id === `custom-${number}`)) number += 1;
      const id = predefinedName(command.fault) ?? `custom-${number}`;
      await supervisor.faults.applyDisk(nodeIds, { ...command.fault, id }, command.lifetime);
      return `${id} is active on ${namesOf(nodeIds)}`;
    }
    case 'faultClear':
      return clearFaults(command, supervisor, targetsOf(command, view));
  }
}

function targetsOf(command: Extract<FaultCommand, { target: unknown }>, view: ClusterView): NodeId[] {
  const nodeIds = command.target === null ? eligibleNodes(command, view) : [nodeOf(view, command.target)];
  if (nodeIds.length === 0) throw new Error('No node is running.');
  return nodeIds;
}

function namesOf(nodeIds: readonly NodeId[]): string {
  return listed(nodeIds.map((nodeId) => `n${nodeId}`));
}

async function clearFaults(
  { faultId, diskOnly }: Extract<FaultCommand, { type: 'faultClear' }>,
  supervisor: Supervisor,
  nodeIds: readonly NodeId[],
): Promise<string> {
  if (faultId !== undefined) {
    const holders = nodeIds.filter((nodeId) => {
      const { disk, links } = supervisor.faultsOf(nodeId);
      return nodeIds.length === 1 || [...disk, ...links].some(({ id }) => id === faultId);
    });
    if (holders.length === 0) throw new Error(`No running node has the fault ${faultId}.`);
    await supervisor.faults.remove(holders, faultId);
    return `Removed the fault ${faultId} from ${namesOf(holders)}`;
  }
  await supervisor.faults.clear(nodeIds, diskOnly ? 'disk' : 'all');
  return `Removed all ${diskOnly ? 'disk ' : ''}faults from ${namesOf(nodeIds)}`;
}

/** Selects the link faults that the command removes. */
function linkFilter(command: FaultCommand, view: ClusterView): FaultFilter {
  return (nodeId, fault) => 'peer' in fault && removesLinkFault(command, view, nodeId, fault);
}
