// The console's commands that arm a fault of a client's link, or release held requests.

import { printable } from '../../../engine/protocol/bytes/printable.ts';
import { counted } from '../../analysis/model/counted.ts';
import { armedFaultText } from '../../shared/client-fault-text.ts';
import type { ConsoleCommand } from '../../shared/console/command.ts';
import type { ClientFaults } from '../cluster/client-faults.ts';

type ClientFaultCommand = Extract<ConsoleCommand, { type: 'clientFault' | 'releaseRequest' }>;

/** Resolves to the reply. */
export async function performClientFault(command: ClientFaultCommand, faults: ClientFaults): Promise<string> {
  if (command.type === 'clientFault') {
    const { type: _, ...request } = command;
    await faults.arm(request);
    const next = request.fault === 'hold-request' ? '"release-request" to execute it' : '"heal" to cancel';
    return `${armedFaultText(request)}. Run ${next}`;
  }
  const count = await faults.release(command.client);
  if (count > 0) return `Released ${counted(count, 'request')}`;
  const owner = command.client === undefined ? '' : ` of ${printable(command.client)}`;
  throw new Error(`No request${owner} is held. Run "hold-request", and then send a request.`);
}
