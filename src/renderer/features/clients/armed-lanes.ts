// Finds the lanes whose clients have an armed fault.
import type { ClientFault } from '../../../../engine/protocol/control/client-fault.ts';
import type { PendingClientFault } from '../../../analysis/model/client-fault.ts';
import type { ArmedLane } from '../../../drawings/clients/lane-model.ts';
import { ANY_CLIENT } from '../../model/actions/client-actions.ts';

const TEXTS: Record<ClientFault, string> = {
  'lose-request': 'will lose a request',
  'lose-reply': 'will lose a reply',
  'hold-request': 'will hold a request',
};

export function armedLanes(pending: readonly PendingClientFault[] = []): ArmedLane[] {
  const armed = pending.filter(({ kind }) => kind === 'armClientFault');
  const lanes = new Map<string, ArmedLane>();
  for (const { client = ANY_CLIENT, fault, at } of armed)
    lanes.set(client, { client, at, text: lanes.has(client) ? 'several faults armed' : TEXTS[fault] });
  return [...lanes.values()];
}
