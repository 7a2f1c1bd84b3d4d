// Describes the faults that have ended with a node's process.
import { diskFaultName, type NodeFaults } from '../../../engine/protocol/control/faults.ts';
import { PACE_FAULT } from '../../../engine/protocol/control/pace.ts';

/** Returns null if every active fault is a lasting one. */
export function describeClearedFaults(name: string, active: NodeFaults, lasting: NodeFaults): string | null {
  const lastingIds = [...lasting.disk, ...lasting.links].map(({ id }) => id);
  const isCleared = ({ id }: { id: string }): boolean =>
    !id.startsWith(PACE_FAULT) && !lastingIds.includes(id);
  if (![...active.disk, ...active.links].some(isCleared)) return null;
  const kind = lasting.links.length > 0 ? 'disk faults' : 'faults';
  const except = lasting.disk.length > 0 ? `, except: ${lasting.disk.map(diskFaultName).join(', ')}` : '';
  return `The ${kind} on ${name} were cleared when its process exited${except}`;
}
